/** `swimbench flamegraph`: where a process's time goes, function by function, as a profiler sees it. */

import { reportProfiles } from '../../../analysis/figures/profiles/report-profiles.ts'
import type { Profile } from '../../../analysis/readers/profiles/profile.ts'
import type { CaptureRecord } from '../../../analysis/records/capture-record.ts'
import { shortCommand } from '../../../analysis/reports/captures/short-command.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import { UserError } from '../../machine/errors.ts'
import { requireAvailable } from '../../machine/tools/tool.ts'
import { renderCapture } from '../../records/render-capture.ts'
import type { CaptureObserver } from '../capture/let-pass.ts'
import {
  type Captured,
  type CaptureOptions,
  type Capturing,
  recordCapture,
  type Watched,
} from '../capture/record-capture.ts'
import { findRunning, type Target, type TargetRequest } from '../target/target.ts'
import { parseTargetAddress } from '../target/target-address.ts'
import { openTargetOrCluster, type TargetOrClusterOptions } from '../target/target-or-cluster.ts'
import type { Backend, BackendName, Profiled } from './backend.ts'
import { BACKENDS } from './backends.ts'
import { hasSamples } from './has-samples.ts'
import { isNode } from './node-executable.ts'
import { writeProfile } from './write-profile.ts'

export type ProfileOptions = CaptureOptions &
  TargetOrClusterOptions & {
    /** Undefined: what suits the process. */
    readonly backend: BackendName | undefined
    /** Undefined: what suits the backend. */
    readonly frequencyHz: number | undefined
    readonly isOffCpu: boolean
    /** Measure a moment without the profiler first, to tell what it costs. */
    readonly hasControl: boolean
  }

export type ProfileRecord = CaptureRecord & { readonly kind: 'flamegraph' }

/** A prime number, so that samples do not keep step with timers. */
const FREQUENCY_HZ = 997
const CONTROL_MS_MAX = 3000

export async function recordProfile(
  options: ProfileOptions,
  observer: CaptureObserver,
): Promise<Captured<ProfileRecord>> {
  const backend = BACKENDS[options.backend ?? (await backendFor(options.request))]
  const frequencyHz = frequencyFor(backend, options)
  const version = requireAvailable(await backend.availability(thisMachine()))
  return recordCapture('flamegraph', options, observer, async (capture) => {
    const { title, seen, ...facts } = await profile(capture, backend, { ...options, frequencyHz })
    requireSamples(seen.profiles, facts, backend)
    const profiles = seen.profiles.map((one) => ({ ...one, title }))
    const flags = [`--frequency ${frequencyHz}`, ...(options.isOffCpu ? ['--off-cpu'] : [])]
    await writeProfile(capture.folders.traces, title, { ...seen, profiles })
    const record: ProfileRecord = {
      ...capture.head,
      ...facts,
      kind: 'flamegraph',
      tool: { name: backend.name, version, options: flags },
      files: capture.files(),
      warnings: [...seen.warnings],
      profile: reportProfiles(profiles, frequencyHz),
    }
    await renderCapture(record, capture.folders.results, profiles)
    return record
  })
}

/** What is not there will be an agent of ours. */
export async function backendFor({ pid, address }: TargetRequest): Promise<BackendName> {
  if (pid === undefined && address === undefined) return 'inspector'
  const wanted = address === undefined ? undefined : parseTargetAddress(address)
  const found = await findRunning(pid, wanted)
  return found === undefined || isNode(found.pid) ? 'inspector' : 'perf'
}

/** When this returns, the profiler has let go of the process, and what was started for it has ended. */
async function profile(
  capture: Capturing,
  backend: Backend,
  options: ProfileOptions & { readonly frequencyHz: number },
): Promise<Watched<Profiled> & { readonly title: string }> {
  const folder = capture.folders.traces
  await using target = await openTargetOrCluster(options, { tool: backend, folder })
  backend.requireWatchable?.(target.pid)
  await capture.warmUp(target)
  const hasControl = options.hasControl && backend.attaches
  const control = hasControl ? await capture.leaveAlone(target, CONTROL_MS_MAX) : undefined
  const attach = () => backend.watch(target, { ...options, folder })
  const watched = await capture.watch('profiling', target, attach, control)
  return { ...watched, title: titleOf(target) }
}

function frequencyFor(backend: Backend, { frequencyHz, isOffCpu }: ProfileOptions): number {
  if (isOffCpu && !backend.seesOffCpu) {
    throw new UserError(`the ${backend.name} backend cannot measure off-CPU time`, {
      suggestion: 'Use --off-cpu with --backend perf.',
      exitCode: 2,
    })
  }
  const fixedHz = backend.fixedFrequencyHz
  if (fixedHz === undefined) return frequencyHz ?? FREQUENCY_HZ
  if (frequencyHz === undefined || frequencyHz === fixedHz) return fixedHz
  throw new UserError(`${backend.name} always samples ${fixedHz} times a second`, {
    suggestion: 'Omit --frequency.',
    exitCode: 2,
  })
}

function requireSamples(
  profiles: readonly Profile[],
  { target: { pid }, outcome }: Pick<CaptureRecord, 'target' | 'outcome'>,
  backend: Backend,
): void {
  if (hasSamples(profiles)) return
  if (outcome === 'target-ended' && backend.name === 'inspector') {
    throw new UserError(`process ${pid} exited before its profile could be read`, {
      suggestion: 'Use --backend perf, which keeps the samples if the process exits.',
    })
  }
  throw new UserError(`no samples: process ${pid} was idle during the capture`, {
    suggestion:
      'Increase --duration, put the process under load, or use --off-cpu to see where it waits.',
  })
}

function titleOf({ address, pid, isOurs, command, cluster }: Target): string {
  const where = address === undefined ? `process ${pid}` : address
  if (cluster !== undefined) return `agent ${where}, one of ${cluster.nodes}`
  return isOurs ? `agent ${where}` : `${where}: ${shortCommand(command)}`
}
