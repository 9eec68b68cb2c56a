/**
 * Fits the runs of a steady-state comparison to its subjects: fast probes, and both sides at once. Options that the user set are
 * never changed. `first-round.ts` corrects the choices that the first round proves wrong, and `window.ts` ends each round.
 */

import { getPriority } from 'node:os'
import { samplesFor } from '../../../analysis/metrics/undecidable.ts'
import type { RunFootprint } from '../../../analysis/records/run-footprint.ts'
import { clamp } from '../../../analysis/statistics/clamp.ts'
import { busySettings } from '../../capture/target/target-or-cluster.ts'
import { takesProbeInterval } from '../../cluster/processes/cluster-options.ts'
import { mustTakeTurns } from '../../cluster/recipe/choose-network.ts'
import { readKept } from '../../cluster/recipe/kept-recipes.ts'
import { findCpuQuota, isWithinQuota, usableCores } from '../../machine/cpu-quota.ts'
import { readText } from '../../machine/process-info.ts'
import type { BlockRunOptions, Sizing } from '../../measurements/block-run-options.ts'
import type { Values } from '../../measurements/experiment/storage.ts'
import { SIDES } from '../../measurements/side-names.ts'
import { settingsOfSide } from '../../measurements/sides/side-settings.ts'
import { swimbench } from '../../subjects/own-agent.ts'
import { chooseSettings, type SettingsRequest } from '../../subjects/settings.ts'
import type { Sides } from './block-trials.ts'
import type { WindowGoal } from './window.ts'

/** At this interval, four members collect enough samples for a p99 in five seconds. */
const PROBE_INTERVAL_MS = 50
const WARMUP_MS = 1000
/** At the usual length, four members that probe every 100 ms have a p99. */
const DURATION_MS = { min: 5000, usual: 10_000 }
/** A run's count of samples varies by a few percent. A metric that the user named must never be missing. */
const SAMPLES_SPARE = { forP99: 1.05, forNamed: 1.25 }
const SAMPLES_FOR_P99 = SAMPLES_SPARE.forP99 * samplesFor('rtt.p99')
/** The error of a run's median is then about as large as the scatter between starts, which only fresh clusters reduce. */
const SAMPLES_FOR_MEDIAN = 100
/** The two processes of the background traffic use a tenth of a core, which must stay within a quarter of a CPU quota. */
const CORES_FOR_TRAFFIC = 0.4

export type Fitting = {
  readonly sizing: Sizing
  /** The metrics that the user named. Each run must give enough samples for them. */
  readonly metrics: readonly string[]
  /** Nothing but the median RTT will be judged. */
  readonly ignoresTail?: boolean
  /** A round ends as soon as it has a p99, unless a row looks worse. */
  readonly isShort?: boolean
}

/** What `chooseSurroundings` and the first round choose, besides the options of `Sizing`. */
const CHOSEN = [
  'isRttFromPackets',
  'timedChoice',
  'backgroundTraffic',
  'shield',
  'defersTelemetry',
  'ignoresJoins',
] as const satisfies (keyof BlockRunOptions)[]

/**
 * Under load the subjects keep their own timing, because faster probes would also carry the updates faster. So they do
 * among scripted peers, where faster probes would dilute the costs that depend on the cluster's size.
 */
export function withFastProbes(
  { updates, peers }: Pick<BlockRunOptions, 'updates' | 'peers'>,
  settings: SettingsRequest = {},
): SettingsRequest {
  if (updates !== undefined || peers !== undefined) return settings
  return {
    ...settings,
    preferred: (subject) =>
      busySettings(subject, subject.facts?.comparedIntervalMs ?? PROBE_INTERVAL_MS, 'tracing'),
  }
}

/** What the last `run` in this folder has measured, if both sides have its command and its workload. */
export function keptFootprint({
  builds: { base, candidate },
  runOptions,
}: Sides): RunFootprint | undefined {
  const { scenario, weather, updates, peers, hosts } = runOptions
  const isPlain = scenario === 'steady' && !weather && !updates && !peers && !hosts
  const isOneCommand = base.program.typedCommand === candidate.program.typedCommand
  return isPlain && isOneCommand ? readKept(base.program).footprint : undefined
}

/** The options that follow from the request alone. `settings` apply to both sides. */
export function beforeSizing(
  options: BlockRunOptions,
  sizing: Sizing,
  { preferred, ...settings }: SettingsRequest = {},
): BlockRunOptions {
  const fastSettings = { ...settings, preferred: { probeIntervalMs: PROBE_INTERVAL_MS } }
  return {
    ...options,
    isSized: true,
    ...(preferred !== undefined && { protocol: chooseSettings(swimbench, fastSettings).protocol }),
    ...(options.isDefaultWarmup === true && { warmupMs: WARMUP_MS }),
    ...(sizing.includes('durationMs') && { durationMs: DURATION_MS.usual }),
    ...(sizing.includes('bareRtt') && { bareRtt: false }),
    ...(sizing.includes('isDuet') && { isDuet: true }),
  }
}

/** Where we set the probe interval, a p99 may need less than the usual length. */
export function withFirstDuration({ builds, runOptions }: Sides, sizing: Sizing): BlockRunOptions {
  const { nodes, protocol, updates, peers } = runOptions
  const sides = SIDES.map((side) => settingsOfSide(builds, side, protocol))
  const isRateKnown = sides.every(takesProbeInterval) && !updates && !peers
  if (!sizing.includes('durationMs') || !isRateKnown) return runOptions
  const intervalMs = Math.max(...sides.map((side) => side.protocol.probeIntervalMs))
  const neededMs = (SAMPLES_FOR_P99 * intervalMs) / nodes
  const durationMs = clamp(1000 * Math.ceil(neededMs / 1000), {
    min: DURATION_MS.min,
    max: DURATION_MS.usual,
  })
  return { ...runOptions, durationMs }
}

/**
 * `undecided`: nothing has been judged yet. `suspect`: a row looks worse, which may take the tail or a leak to confirm. `median`: only
 * the median is open, and its noise belongs to the start, so many short rounds decide it soonest. `fixed-count`: no verdict ends the blocks.
 */
export type TimingState = 'undecided' | 'suspect' | 'median' | 'fixed-count'

/** Undefined if the length is fixed. Under load it is, and a look would make agents deliver the telemetry that they have put off. */
export function goalOf(
  { durationMs, updates, peers, defersTelemetry }: BlockRunOptions,
  { sizing, metrics, ignoresTail, isShort }: Fitting,
  state: TimingState,
): WindowGoal | undefined {
  const hasOwnLength = !sizing.includes('durationMs') || updates || peers
  if (hasOwnLength || (defersTelemetry && !asksForTail(metrics))) return undefined
  const isAboutMedian = metrics.every((id) => id === 'rtt.p50')
  const isForMedian = isAboutMedian && (state === 'median' || ignoresTail)
  const forTail = isShort && state === 'undecided' ? SAMPLES_FOR_P99 : Number.POSITIVE_INFINITY
  return {
    usualMs: durationMs,
    samplesNeeded: asksForTail(metrics)
      ? SAMPLES_SPARE.forNamed * Math.max(...metrics.map(samplesFor))
      : 0,
    samplesEnough: isForMedian ? SAMPLES_FOR_MEDIAN : forTail,
    leastMs: isForMedian ? 0 : DURATION_MS.min,
    leavesEarly: isAboutMedian && state === 'undecided',
  }
}

/** Applies the options that were chosen for a stored measurement, in order to resume that measurement. */
export function asSizedBefore(
  options: BlockRunOptions,
  sizing: Sizing,
  stored: Values,
): BlockRunOptions {
  const chosen = [...sizing, ...CHOSEN].map((key) => [key, stored[key]])
  return { ...options, ...Object.fromEntries(chosen) }
}

/** Members of overlapping blocks now and then wait for each other, which blurs the tail of the RTT but not its median. */
function asksForTail(metrics: readonly string[]): boolean {
  return metrics.some((id) => samplesFor(id) > samplesFor('rtt.p50'))
}

/** Whether more can run beside a duet. Under updates or among scripted peers, the harness itself would become the limit. */
function isIdleDuet({ isDuet, updates, peers }: BlockRunOptions): boolean {
  return isDuet === true && updates === undefined && peers === undefined
}

export function mayOverlap(options: BlockRunOptions, metrics: readonly string[]): boolean {
  return isIdleDuet(options) && !asksForTail(metrics)
}

/** The time of a block whose runs take `runMs` each. */
export function runsMsOf({ isDuet }: Pick<BlockRunOptions, 'isDuet'>, runMs: number): number {
  return isDuet ? runMs : 2 * runMs
}

/** Settles whether the sides run at once, with which priority, and whether other traffic keeps the machine awake. */
export async function chooseSurroundings(
  { builds, runOptions }: Sides,
  metrics: readonly string[],
  isShielded: boolean,
): Promise<BlockRunOptions> {
  const programs = Object.values(builds).map(({ program }) => program)
  const takesTurns = await mustTakeTurns(programs, runOptions.basePort)
  const options = { ...runOptions, ...(takesTurns && { isDuet: undefined }) }
  // At ordinary priority, the telemetry threads of many young agents delay several percent of each other's probes.
  const canDefer = Object.values(builds).every(({ agent }) => agent?.defaults?.['--report-ms'])
  const hasTraffic =
    mayOverlap(options, metrics) &&
    !Object.values(builds).every(takesProbeInterval) &&
    usableCores(findCpuQuota(readText)) >= CORES_FOR_TRAFFIC
  return {
    ...options,
    shield: isShielded || undefined,
    defersTelemetry: (!isShielded && canDefer && isIdleDuet(options)) || undefined,
    backgroundTraffic: hasTraffic || undefined,
  }
}

/**
 * Busy members would only lose the priority, and a baseline RTT without it would not be theirs. A CPU quota does not limit
 * real-time threads, and a user who has lowered our priority wants other work to come first.
 */
export function wantsShield({ realtime, updates, peers, bareRtt }: BlockRunOptions): boolean {
  const isPlain = [realtime, updates, peers].every((option) => option === undefined) && !bareRtt
  return isPlain && !isWithinQuota() && getPriority() <= 0
}
