/** The first block of a first round starts alone. Its load decides how many others are admitted beside it. */
import { availableParallelism } from 'node:os'
import { sum } from 'simple-statistics'
import { FIRST_LOOK, LARGE_CHANGE } from '../../../analysis/compare/metrics/sequential.ts'
import { readCpuTime } from '../../machine/cpu-time.ts'
import { DEFAULT_TICKS_PER_SECOND, readTreeRssBytes } from '../../machine/process-sampler.ts'
import { readTreeTimes } from '../../machine/thread-times.ts'
import { waitFor } from '../../machine/wait.ts'
import { SIDES } from '../../measurements/side-names.ts'
import type { StartedMembers } from '../../run/run-options.ts'
import { blocksAtOnceFor, type Load, ROUND_SIZES } from './capacity.ts'
import type { Pairing } from './round.ts'

type Admission = {
  /** Takes a cluster whose members listen, or nothing when a run has ended. */
  watch(members?: StartedMembers): void
  admits(trial: { readonly block: number }): Promise<boolean>
  readonly admitted: Promise<number>
}

/** More blocks than the first look needs pay only if each has few probes, and if they start within half of a run. */
const BEYOND_FIRST_LOOK = { packetsPerS: 80, startS: 5 }
/** Beside other work that keeps the cores this busy, clusters start slowly, so the round has only those that decide a large change. */
const FULL_MACHINE_SHARE = 0.9
/** A small program is calm at once. One that compiles its code, or is still joining, gets longer to calm down. */
const WINDOWS_MS = [250, 500, 1000, 1000]

type Totals = Record<'atS' | 'cpuS' | 'packets' | 'machineS', number>

/** `startCpuS` is the members' CPU time until they listened. `machineShare` is the share of all cores that any program uses. */
type StartLoad = Load & { readonly startCpuS: number; readonly machineShare: number }

export function admitting(
  pairing: Pairing,
  blocksMax: number,
  announce: ((pairing: Pairing, blocks: number) => void) | undefined,
  signal: AbortSignal,
): Admission {
  const clusters: StartedMembers[] = []
  const listening = Promise.withResolvers<readonly StartedMembers[]>()
  const wanted = Math.min(blocksMax, FIRST_LOOK)
  const isLight = (load: Load): boolean => blocksAtOnceFor(pairing, load) >= wanted
  const admit = async (): Promise<number> => {
    const first = blocksMax > 1 ? await listening.promise : undefined
    const load = first && (await watchLoad(first, isLight, signal))
    const blocks = load ? Math.min(blocksMax, firstBlocksFor(pairing, load)) : 1
    announce?.(pairing, blocks)
    return blocks
  }
  const admitted = admit()
  return {
    admitted,
    admits: async ({ block }) => block === 1 || block <= (await admitted),
    watch(members) {
      if (members === undefined) listening.resolve([])
      else if (clusters.push(members) === SIDES.length) listening.resolve([...clusters])
    },
  }
}

function firstBlocksFor(pairing: Pairing, load: StartLoad): number {
  const programs = Object.values(pairing.builds).map(({ program }) => program)
  const startS = (ROUND_SIZES[0] * load.startCpuS) / availableParallelism()
  const isCheap =
    load.packetsPerS < BEYOND_FIRST_LOOK.packetsPerS && startS < BEYOND_FIRST_LOOK.startS
  const isStarved = !pairing.runOptions.shield && load.machineShare > FULL_MACHINE_SHARE
  const wanted = isStarved ? LARGE_CHANGE.blocks : isCheap ? ROUND_SIZES[0] : FIRST_LOOK
  const blocks = Math.min(blocksAtOnceFor(pairing, load), wanted)
  if (programs.every(({ isOurs, isBuiltIn }) => isOurs || isBuiltIn)) return blocks
  // Later rounds may overlap once the members have calmed down. A second block shows whether a side's clusters can share a checkout.
  return Math.max(blocks, Math.min(2, blocksAtOnceFor(pairing, { ...load, cores: 0 })))
}

/** Returns the load of the first window that `isLight` accepts, or else of the last. Undefined if a member has exited. */
async function watchLoad(
  clusters: readonly StartedMembers[],
  isLight: (load: Load) => boolean,
  signal: AbortSignal,
): Promise<StartLoad | undefined> {
  let before = await readTotals(clusters)
  const startCpuS = before?.cpuS ?? 0
  const pids = clusters.flatMap((cluster) => cluster.pids)
  let load: StartLoad | undefined
  for (const windowMs of before ? WINDOWS_MS : []) {
    await waitFor(windowMs, signal)
    const after = await readTotals(clusters)
    if (!before || !after || clusters.some((one) => one.brokenBy) || signal.aborted)
      return undefined
    const windowS = after.atS - before.atS
    load = {
      cores: Math.max(0, after.cpuS - before.cpuS) / windowS,
      bytes: readTreeRssBytes(pids),
      packetsPerS: (after.packets - before.packets) / windowS,
      startCpuS,
      machineShare: (after.machineS - before.machineS) / windowS / availableParallelism(),
    }
    if (isLight(load)) break
    before = after
  }
  return load
}

async function readTotals(clusters: readonly StartedMembers[]): Promise<Totals | undefined> {
  // The run itself reports a network that has failed.
  const traffic = await Promise.all(clusters.map((one) => one.traffic?.().catch(() => []) ?? []))
  const times = clusters.flatMap(({ pids }) => pids.map(readTreeTimes))
  if (times.length === 0 || times.includes(undefined)) return undefined
  return {
    atS: performance.now() / 1000,
    cpuS: sum(times.map((one) => one?.usedS ?? 0)),
    packets: sum(traffic.flat().map(({ udp, tcp }) => udp.packets + tcp.packets)),
    machineS: readCpuTime(DEFAULT_TICKS_PER_SECOND)?.usedS ?? 0,
  }
}
