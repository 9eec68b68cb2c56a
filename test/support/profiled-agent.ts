/** Starts a two-member cluster of the built-in agent from this process, and briefly profiles one member. */
import assert from 'node:assert/strict'
import { relative } from 'node:path'
import type { Profile } from '../../analysis/stacks/profile.ts'
import { waitWithProgress } from '../../harness/capture/capture-progress.ts'
import type { Target } from '../../harness/capture/target/target.ts'
import { openTargetOrCluster } from '../../harness/capture/target/target-or-cluster.ts'
import { thisMachine } from '../../harness/machine/doctor/examine.ts'
import type { Backend, Profiled } from '../../harness/profiles/backend.ts'
import { temporaryFolder } from './temporary-folder.ts'

const NEVER = new AbortController().signal
const SHOWN: Profiled = { profiles: [], raw: [], warnings: [] }

export type Watching = {
  readonly target: Target
  readonly watched: Profiled
  /** The profiler's output folder. */
  readonly folder: string
  /** All functions that were seen, as `agent/protocol/probing.ts:acked`. */
  readonly functions: readonly string[]
  /** The seconds from the start of the profiler until it was asked to stop, and until it had stopped. */
  readonly stoppingS: number
  readonly stoppedS: number
}

/** Profiles one of two members, and calls `check` while that member is still running. */
export async function watchAgent(
  backend: Backend,
  { isOffCpu = false }: { readonly isOffCpu?: boolean },
  check: (watching: Watching) => void | Promise<void>,
): Promise<void> {
  await using whole = await temporaryFolder()
  // Use a relative path, as the commands do by default with `--out .`.
  const folder = relative('.', whole.path)
  const request = {}
  const pair = { request, join: [], nodes: 2, probeIntervalMs: 2, signal: NEVER }
  await using target = await openTargetOrCluster(pair, { tool: backend, folder })
  const watchOptions = { frequencyHz: 997, isOffCpu, folder, signal: NEVER }
  const startMs = performance.now()
  const elapsedS = () => (performance.now() - startMs) / 1000
  let [watched, stoppingS] = [SHOWN, 0]
  {
    await using watch = await backend.watch(target, watchOptions)
    const isOver = () => watch.ended !== undefined || !target.isAlive()
    const observer = { progress() {} }
    await waitWithProgress({
      phase: 'test',
      plannedMs: 3000,
      signal: NEVER,
      isOver,
      observer,
    })
    stoppingS = elapsedS()
    watched = await watch.stop()
  }
  const functions = watched.profiles.flatMap(functionsOf)
  await check({ target, watched, folder, functions, stoppingS, stoppedS: elapsedS() })
}

export function functionsOf({ frames }: Pick<Profile, 'frames'>): string[] {
  return frames.map(({ file, name }) => `${file}:${name}`)
}

/** Asserts that the profile names functions of the protocol, the transport and the runtime. */
export function assertAgentIsSeen(functions: readonly string[]): void {
  for (const part of [/^agent\/protocol\/.*:\S/, /^agent\/transport\/.*:\S/, /^agent\/runtime\//]) {
    assert.ok(
      functions.some((one) => part.test(one)),
      `${part} is not among ${functions.join(', ')}`,
    )
  }
}

/** The reason to skip the test, with the remedy, or false. CI requires every backend. */
export async function backendMissing(backend: Backend): Promise<string | false> {
  const available = await backend.availability(thisMachine())
  if (available.ok || process.env['CI'] !== undefined) return false
  return `${available.reason}: ${available.advice}`
}
