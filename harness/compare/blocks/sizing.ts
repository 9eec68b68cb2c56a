/**
 * Fits the runs of a steady-state comparison to its subjects: fast probes, both sides at once, and long enough. Options that the user
 * set are never changed. `first-round.ts` corrects the choices that the first round proves wrong.
 */

import { getPriority } from 'node:os'
import { mean, median } from 'simple-statistics'
import { BETWEEN_STARTS, medianErrorOf } from '../../../analysis/compare/metrics/block-weights.ts'
import { PAIRS_MIN } from '../../../analysis/metrics/inference/inferred-cycle.ts'
import { samplesFor } from '../../../analysis/metrics/undecidable.ts'
import type { RunFootprint } from '../../../analysis/records/run-footprint.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { busySettings } from '../../capture/target/target-or-cluster.ts'
import { takesProbeInterval } from '../../cluster/processes/cluster-options.ts'
import { mustTakeTurns } from '../../cluster/recipe/choose-network.ts'
import { readKept } from '../../cluster/recipe/kept-recipes.ts'
import { findCpuQuota, isWithinQuota, usableCores } from '../../machine/cpu-quota.ts'
import { readText } from '../../machine/process-info.ts'
import type { BlockRunOptions, Sizing } from '../../measurements/block-run-options.ts'
import { settingsOfSide } from '../../measurements/building/side-settings.ts'
import type { Values } from '../../measurements/experiment/storage.ts'
import { SIDES } from '../../measurements/side-names.ts'
import { swimbench } from '../../subjects/own-agent.ts'
import { chooseSettings, type SettingsRequest } from '../../subjects/settings.ts'
import type { Sides } from './block-trials.ts'

/** At this interval, four members collect enough samples for a p99 in five seconds. */
const PROBE_INTERVAL_MS = 50
const WARMUP_MS = 1000
/** At the first length, four members that probe every 100 ms have a p99. The longest leaves the default budget several rounds. */
export const DURATION_MS = { min: 5000, first: 10_000, max: 30_000 }
/** A run's count of samples varies by a few percent. A metric that the user named must never be missing. */
const SAMPLES_SPARE = { forP99: 1.05, forNamed: 1.25 }
/** With fewer probes, a run may have no RTT, because they cannot be told from other messages. */
const PROBES_MIN = 3 * PAIRS_MIN
/**
 * A p50 needs six samples. If ten are expected, one run in 15 has fewer even if the probes come at random. Runs that take turns cost
 * twice the time, and make do with eight. Either may exceed `DURATION_MS.max`, up to the time for which the inference keeps its messages.
 */
const FOR_MEDIAN = { samples: 10, samplesInTurns: 8, msMax: 110_000 }
/** A verdict waits for the end of its round. Runs of this share of the best length need at most 5 % more time for the same precision. */
const SHARE_OF_BEST = 2 / 3
/** The two processes of the background traffic use a tenth of a core, which must stay within a quarter of a CPU quota. */
const CORES_FOR_TRAFFIC = 0.4

export type Fitting = {
  readonly sizing: Sizing
  /** The metrics that the user named. Each run must give enough samples for them. */
  readonly metrics: readonly string[]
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
    ...(sizing.includes('durationMs') && { durationMs: DURATION_MS.first }),
    ...(sizing.includes('bareRtt') && { bareRtt: false }),
    ...(sizing.includes('isDuet') && { isDuet: true }),
  }
}

/**
 * The rate of samples is known before the first round where we set the probe interval, or where `run` has measured it. The round
 * then lasts for a p99 if that is quick, and in any case for a p50.
 */
export function withFirstDuration(
  { builds, runOptions }: Sides,
  sizing: Sizing,
  footprint?: RunFootprint,
): BlockRunOptions {
  const { nodes, protocol, updates, peers } = runOptions
  const sides = SIDES.map((side) => settingsOfSide(builds, side, protocol))
  const isRateKnown = sides.every(takesProbeInterval) && !updates && !peers
  if (!sizing.includes('durationMs')) return runOptions
  if (!isRateKnown) {
    const neededMs = durationForMedian(runOptions, nodes * (footprint?.perMember.samplesPerS ?? 0))
    return { ...runOptions, durationMs: Math.max(runOptions.durationMs, neededMs) }
  }
  const intervalMs = Math.max(...sides.map((side) => side.protocol.probeIntervalMs))
  return { ...runOptions, durationMs: durationForP99((1000 * nodes) / intervalMs) }
}

/** 0 without samples. */
export function durationForMedian(
  { isDuet }: Pick<BlockRunOptions, 'isDuet'>,
  samplesPerS: number,
): number {
  if (samplesPerS === 0) return 0
  const samples = isDuet ? FOR_MEDIAN.samples : FOR_MEDIAN.samplesInTurns
  return Math.min(FOR_MEDIAN.msMax, 1000 * Math.round(samples / samplesPerS))
}

function durationForP99(samplesPerS: number): number {
  const neededMs = 1000 * Math.ceil((SAMPLES_SPARE.forP99 * samplesFor('rtt.p99')) / samplesPerS)
  return Math.max(DURATION_MS.min, Math.min(DURATION_MS.first, neededMs))
}

/** Applies the options that were chosen for a stored measurement, in order to resume or reuse that measurement. */
export function asSizedBefore(
  options: BlockRunOptions,
  sizing: Sizing,
  stored: Values,
): BlockRunOptions {
  const chosen = [...sizing, ...CHOSEN].map((key) => [key, stored[key]])
  return { ...options, ...Object.fromEntries(chosen) }
}

/** Members of overlapping blocks now and then wait for each other, which blurs the tail of the RTT but not its median. */
export function asksForTail(metrics: readonly string[]): boolean {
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

/** RTT samples per second of the run that has the fewest. */
export function sampleRateOf(records: readonly RunRecord[]): number {
  const rates = records.map(({ rtt, durationS }) => (rtt?.count ?? 0) / (durationS || 1))
  return rates.length === 0 ? 0 : Math.min(...rates)
}

/** The same for all runs that have an RTT together. Among runs with few samples, the fewest are a matter of chance. */
export function meanSampleRateOf(records: readonly RunRecord[]): number {
  const rates = records.flatMap(({ rtt, durationS }) => (rtt?.count ? rtt.count / durationS : []))
  return rates.length === 0 ? 0 : mean(rates)
}

/** How long a run must be for the `metrics` that the user named. 0 if there are no samples. */
export function durationForMetrics(
  records: readonly RunRecord[],
  metrics: readonly string[],
): number {
  const samples = SAMPLES_SPARE.forNamed * Math.max(0, ...metrics.map(samplesFor))
  const samplesPerS = sampleRateOf(records)
  return samplesPerS === 0 ? 0 : 1000 * Math.ceil(samples / samplesPerS)
}

/**
 * The length of the runs after `all`, whose round took `overheadMs` to start and stop.
 *
 * A block of T seconds has the variance b² + w²/T, where b is the scatter between starts and w the sampling error of one second. A
 * round takes S + T. Their product, the time to a given precision, is least at T = √S · w/b. So programs that probe slowly or start
 * slowly get longer runs, up to `longestMs`. The lengths do not depend on the difference between the sides, and so leave its test valid.
 */
export function nextDurationMs(
  options: BlockRunOptions,
  all: readonly RunRecord[],
  overheadMs: number,
  metrics: readonly string[],
  longestMs = DURATION_MS.max,
): number {
  const { durationMs, timedChoice } = options
  const records = all.filter(({ rtt }) => rtt?.count)
  const samplesPerS = sampleRateOf(records)
  if (samplesPerS === 0) return durationMs
  const errorOfSecond = median(
    records.map((record) => (medianErrorOf(record) ?? 1) * Math.sqrt(2 * record.durationS)),
  )
  const bestS = (Math.sqrt(overheadMs / 1000) * errorOfSecond) / BETWEEN_STARTS
  const wantedS = Math.max(SHARE_OF_BEST * bestS, timedChoice ? 0 : PROBES_MIN / samplesPerS)
  return Math.max(
    durationForP99(samplesPerS),
    durationForMedian(options, meanSampleRateOf(records)),
    Math.min(DURATION_MS.max, longestMs, 1000 * Math.round(wantedS)),
    durationForMetrics(records, metrics),
  )
}
