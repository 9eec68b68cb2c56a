/**
 * Fits the runs of a steady-state comparison to its subjects: fast probes, enough members and samples, both sides at
 * once, and several blocks at once. A discarded trial run shows what the subjects allow. Options that the user set are never changed.
 */

import { availableParallelism, getPriority } from 'node:os'
import { FIRST_LOOK } from '../../../analysis/compare/metrics/sequential.ts'
import { findingOf } from '../../../analysis/judgement/findings/assess-run.ts'
import { omitsJoins } from '../../../analysis/metrics/detection/reported-states.ts'
import { assumptionsIn } from '../../../analysis/metrics/latency/rtt-assumptions.ts'
import { samplesFor } from '../../../analysis/metrics/undecidable.ts'
import type { RttSource } from '../../../analysis/records/round-trip.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { busySettings } from '../../capture/target/target-or-cluster.ts'
import { mustTakeTurns } from '../../cluster/choose-network.ts'
import { takesProbeInterval } from '../../cluster/processes/cluster-options.ts'
import { findCpuQuota, usableCores } from '../../machine/cpu-quota.ts'
import { interrupted, UserError } from '../../machine/errors.ts'
import { readText } from '../../machine/process-info.ts'
import type { BlockRunOptions, Sizing } from '../../measurements/block-run-options.ts'
import type { Context } from '../../measurements/experiment/engine.ts'
import type { Values } from '../../measurements/experiment/storage.ts'
import { SIDES } from '../../measurements/side-names.ts'
import { swimbench } from '../../subjects/own-agent.ts'
import { chooseSettings, type SettingsRequest } from '../../subjects/settings.ts'
import type { Sides } from './block-trials.ts'
import {
  blocksAtOnceFor,
  hasRoomForTraffic,
  hasRoomForUntimed,
  isIdleDuet,
  isTooBusy,
  probesSlowly,
  sampleRateOf,
  type TestedOptions,
  wasShielded,
} from './capacity.ts'
import { type EarlierSizing, earlierSizing } from './earlier-sizing.ts'
import { hasSideThatNeverStarts, requireOneStart } from './failed-starts.ts'
import { hadConflict, WARMING_UP, type WarmUpResult, warmUp } from './warm-up.ts'

export type Sized = Pick<WarmUpResult, 'warmUps'> & {
  readonly runOptions: BlockRunOptions
  /** The expected duration of a block, or its share of the time of those that overlap. */
  readonly blockMs: number
  /** The same if no cluster has to wait for gossip or for a CPU, which a single trial run can overrate many times. */
  readonly blockMsMin: number
  readonly blocksAtOnce: number
  /** The clusters of the untimed trials may run beside the blocks. */
  readonly hasRoomForUntimed: boolean
  /** For the next comparison with this base. */
  readonly reusable: EarlierSizing | undefined
}

/** At this interval, four members collect enough samples for a p99 in five seconds. */
const PROBE_INTERVAL_MS = 50
const WARMUP_MS = 1000
const DURATION_MS_MIN = 5000
/**
 * The longest run, unless a metric that the user named needs more samples. Beyond this duration, more blocks reduce the
 * noise better than longer blocks.
 */
const DURATION_MS_MAX = 10_000
/** A run lasts at least this part of the time that its start took, unless it has twice the samples wanted by then. */
const RUN_PER_START = 0.5
/** A run that is short of samples lasts as long as its start took, up to this. */
const SLOW_START_DURATION_MS_MAX = 20_000
const SAMPLES_WANTED = samplesFor('rtt.p99') * 1.05
const SAMPLES_SPARE = 1.25
/**
 * Members that give few samples get a larger cluster, if they start quickly. If even 16 would have no p99, eight are better,
 * because all blocks up to the first verdict can then overlap.
 */
const LARGER_NODES = { forP99: 16, forOverlap: 8 }
const SLOW_SAMPLES_PER_S = 20
const QUICK_SETUP_MS = 5000
/** Beyond this, starting twice the members in eight blocks takes longer than timing the fewer twice as long. */
const CHEAP_SETUP_CPU_MS = 1250
/** A conflict over a file shows when the members start. */
const CONFLICT_TEST_MS = 500
/** If one side never starts, nothing can be timed. The other's runs only have to show that it does start. */
const START_ONLY = { durationMs: 500, ignoresJoins: true } as const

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

/** The options before any trial run. `settings` apply to both sides. */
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
    ...(sizing.includes('bareRtt') && { bareRtt: false }),
    ...(sizing.includes('isDuet') && { isDuet: true }),
  }
}

/** Applies the options that sizing chose for a stored measurement, in order to resume or reuse that measurement. */
export function asSizedBefore(
  options: BlockRunOptions,
  sizing: Sizing,
  stored: Values,
): BlockRunOptions {
  const chosen = [
    ...sizing,
    'isRttFromPackets',
    'backgroundTraffic',
    'shield',
    'defersTelemetry',
    'ignoresJoins',
  ]
  return { ...options, ...Object.fromEntries(chosen.map((key) => [key, stored[key]])) }
}

/**
 * Chooses the adjustable options from trial runs. Each run must give enough samples for the `metrics` that the user
 * named. `overlaps`: the caller can measure several blocks at once.
 */
export async function sizeRuns(
  sides: Sides,
  sizing: Sizing,
  metrics: readonly string[],
  context: Context,
  overlaps = false,
): Promise<Sized> {
  context.observer.note(WARMING_UP)
  const takesTurns = await mustTakeTurns(Object.values(sides.builds).map(({ program }) => program))
  const firstOptions: BlockRunOptions = {
    ...sides.runOptions,
    ...(takesTurns && { isDuet: undefined }),
    ...(wantsShield(sides.runOptions) && { shield: true }),
  }
  // Members of overlapping blocks now and then wait for each other, which blurs the tail of the RTT but not its median.
  const asksForTail = metrics.some((id) => samplesFor(id) > samplesFor('rtt.p50'))
  const mayOverlap = overlaps && !asksForTail
  const first = { ...sides, runOptions: firstOptions }
  const isReusable = mayOverlap && sizing.includes('nodes') && !areKnown(sides)
  const reused = isReusable ? await confirmEarlier(first, context) : NOT_REUSED
  const chosen = reused.tested ?? (await chooseCluster(first, sizing, mayOverlap, context))
  const tested = withSurroundings(sides, chosen, asksForTail)
  const fitting = { ...tested, blocksAtOnce: mayOverlap ? blocksAtOnceFor(sides, tested) : 1 }
  const { blocksAtOnce, warmUps } = reused.tested
    ? fitting
    : await tryOverlap(sides, fitting, context)
  if (context.signal.aborted) throw interrupted('interrupted before anything was measured')
  const { setupMs, runOptions } = tested
  return {
    ...withTimes(sides, tested, blocksAtOnce, sizing, metrics),
    blocksAtOnce,
    // A conflict that the full trials have found also explains these failures.
    warmUps: hadConflict(warmUps) ? warmUps : [...reused.warmUps, ...warmUps],
    hasRoomForUntimed: hasRoomForUntimed(sides, tested, blocksAtOnce),
    reusable: isReusable && blocksAtOnce > 1 ? { nodes: runOptions.nodes, setupMs } : undefined,
  }
}

/** `tested` is undefined unless an earlier sizing still fits. `warmUps` has the failures of the attempt. */
type Reused = Pick<Sized, 'warmUps'> & { readonly tested: TestedOptions | undefined }

const NOT_REUSED: Reused = { tested: undefined, warmUps: [] }

/**
 * An edit can make a member spin, lock a file or stop logging, so the candidate always gets a trial run. With the base's size
 * known, two overlapping blocks show all of that at once, and need not wait for gossip.
 */
async function confirmEarlier(sides: Sides, context: Context): Promise<Reused> {
  const earlier = sides.runOptions.isDuet && (await earlierSizing(sides))
  if (!earlier) return NOT_REUSED
  const runOptions = { ...sides.runOptions, nodes: earlier.nodes }
  const brief = { ...sides, runOptions: { ...runOptions, ignoresJoins: true as const } }
  const trial = await tryWarmUp(brief, context, 2)
  if (trial === undefined) return NOT_REUSED
  const records = trial.records.slice(0, SIDES.length)
  const tested = { ...trial, records, runOptions, setupMs: earlier.setupMs }
  const fits = blocksAtOnceFor(sides, tested) > 1 && !isTooBusy(tested)
  return { tested: fits ? withCommonSource(tested, context) : undefined, warmUps: trial.warmUps }
}

async function chooseCluster(
  sides: Sides,
  sizing: Sizing,
  overlaps: boolean,
  context: Context,
): Promise<TestedOptions> {
  const small = withCommonSource(await chooseDuet(sides, context), context)
  const nodes = sizing.includes('nodes') ? largerNodes(sides, small, overlaps) : undefined
  if (nodes === undefined || context.signal.aborted) return small
  return await chooseNodes(sides, small, nodes, context)
}

/** Settles the members' priority, and whether other traffic keeps the machine awake. */
function withSurroundings(sides: Sides, trial: TestedOptions, asksForTail: boolean): TestedOptions {
  const tested = wasShielded(trial) ? trial : withoutShield(sides, trial)
  const hasFixedInterval = !Object.values(sides.builds).every(takesProbeInterval)
  if (!hasFixedInterval || asksForTail || !hasRoomForTraffic(tested)) return tested
  return { ...tested, runOptions: { ...tested.runOptions, backgroundTraffic: true } }
}

function withTimes(
  sides: Sides,
  tested: TestedOptions,
  blocksAtOnce: number,
  sizing: Sizing,
  metrics: readonly string[],
): Pick<Sized, 'runOptions' | 'blockMs' | 'blockMsMin'> {
  const { setupMs, setupCpuMs } = tested
  // Blocks that overlap share their waits, but not their CPU time.
  const startMs = setupMs + (blocksAtOnce - 1) * setupCpuMs
  const length = hasSideThatNeverStarts(sides, tested)
    ? START_ONLY
    : { durationMs: durationFor(sampleRateOf(tested), metrics, startMs) }
  const runOptions = { ...tested.runOptions, ...(sizing.includes('durationMs') && length) }
  const runsMs = (runOptions.isDuet ? 1 : 2) * (runOptions.warmupMs + runOptions.durationMs)
  return {
    runOptions,
    blockMs: (startMs + runsMs) / blocksAtOnce,
    blockMsMin: setupCpuMs + runsMs / blocksAtOnce,
  }
}

/**
 * Busy members would only lose the priority, and a baseline RTT without it would not be theirs. A CPU quota does not limit
 * real-time threads, and a user who has lowered our priority wants other work to come first.
 */
function wantsShield({ realtime, updates, peers, bareRtt }: BlockRunOptions): boolean {
  const isPlain = [realtime, updates, peers].every((option) => option === undefined) && !bareRtt
  const hasQuota = usableCores(findCpuQuota(readText)) < availableParallelism()
  return isPlain && !hasQuota && getPriority() <= 0
}

/** At ordinary priority, the telemetry threads of many young agents delay several percent of each other's probes. */
function withoutShield({ builds }: Sides, tested: TestedOptions): TestedOptions {
  const { shield: _, ...runOptions } = tested.runOptions
  const canDefer = Object.values(builds).every(({ agent }) => agent?.defaults?.['--report-ms'])
  const defers = canDefer && isIdleDuet(runOptions)
  return { ...tested, runOptions: { ...runOptions, ...(defers && { defersTelemetry: true }) } }
}

function areKnown({ builds }: Sides): boolean {
  return Object.values(builds).every(({ program }) => program.isOurs || program.isBuiltIn)
}

/** Two clusters of one side share its checkout, so a user's program must first show that they do not conflict there. */
async function tryOverlap(
  sides: Sides,
  tested: TestedOptions & Pick<Sized, 'blocksAtOnce'>,
  context: Context,
): Promise<Pick<Sized, 'blocksAtOnce' | 'warmUps'>> {
  const { blocksAtOnce } = tested
  if (blocksAtOnce === 1 || areKnown(sides)) return { blocksAtOnce, warmUps: tested.warmUps }
  const runOptions = { ...tested.runOptions, warmupMs: 0, durationMs: CONFLICT_TEST_MS }
  const overlapped = await tryWarmUp({ ...sides, runOptions }, context, 2)
  if (overlapped?.warmUps.length === 0) return { blocksAtOnce, warmUps: [] }
  const runs = overlapped?.warmUps ?? []
  const failedSides = new Set(runs.flatMap(({ side, failure }) => (failure ? side : [])))
  // A failure of one side alone may be the commit's doing, and counts as any other.
  const warmUps =
    failedSides.size > 1 ? runs.map((run) => ({ ...run, isConflict: true as const })) : runs
  return { blocksAtOnce: 1, warmUps }
}

/** Makes a trial run with these options. Returns undefined if the run ended with an error. */
async function tryWarmUp(
  sides: Sides,
  context: Context,
  blocks = 1,
): Promise<TestedOptions | undefined> {
  try {
    return { ...(await warmUp(sides, context, blocks)), runOptions: sides.runOptions }
  } catch (error) {
    if (!(error instanceof UserError) || context.signal.aborted) throw error
    return undefined
  }
}

async function chooseDuet(sides: Sides, context: Context): Promise<TestedOptions> {
  const hasRun = (tested: TestedOptions | undefined): tested is TestedOptions =>
    tested?.records.every(({ outcome }) => outcome !== 'failed') === true
  const duet = sides.runOptions.isDuet ? await tryWarmUp(sides, context) : undefined
  if (duet && hasSideThatNeverStarts(sides, duet)) return duet
  const hasDuetRun: boolean = hasRun(duet)
  if (hasRun(duet) && !isTooBusy(duet)) return duet
  const runOptions = { ...sides.runOptions, isDuet: undefined }
  const serial = await warmUp({ ...sides, runOptions }, context)
  const duetWarmUps = duet?.warmUps ?? []
  const tested = { ...serial, runOptions, warmUps: [...duetWarmUps, ...serial.warmUps] }
  if (duet && !context.signal.aborted) requireOneStart(sides, [duet, serial])
  if (!sides.runOptions.isDuet || context.signal.aborted) return tested
  const noteSerialRuns = (reason: string): void =>
    context.observer.note(`The two clusters ${reason}, so they take turns.`)
  if (hasDuetRun) noteSerialRuns('use too much CPU to run at once')
  if (hasDuetRun || serial.warmUps.length > 0) return tested
  // The subject may fail at random, so the two clusters conflict only if they fail together again.
  const secondDuet = await tryWarmUp(sides, context)
  if (hasRun(secondDuet))
    return isTooBusy(secondDuet)
      ? tested
      : { ...secondDuet, warmUps: [...duetWarmUps, ...secondDuet.warmUps] }
  noteSerialRuns('failed when they ran at once')
  return { ...tested, warmUps: duetWarmUps.map((run) => ({ ...run, isConflict: true })) }
}

/** The size of a cluster that is worth a trial run, if any. */
function largerNodes(sides: Sides, small: TestedOptions, overlaps: boolean): number | undefined {
  const isSlow = sampleRateOf(small) < SLOW_SAMPLES_PER_S && small.setupMs < QUICK_SETUP_MS
  if (!isSlow || small.warmUps.length > 0) return undefined
  const fillsFirstLook = overlaps && blocksAtOnceFor(sides, small) >= FIRST_LOOK
  if (!fillsFirstLook || !probesSlowly(small)) return LARGER_NODES.forP99
  return small.setupCpuMs < CHEAP_SETUP_CPU_MS ? LARGER_NODES.forOverlap : undefined
}

async function chooseNodes(
  sides: Sides,
  small: TestedOptions,
  nodes: number,
  context: Context,
): Promise<TestedOptions> {
  const runOptions = { ...small.runOptions, nodes }
  const large = await tryWarmUp({ ...sides, runOptions }, context)
  // The user did not ask for this size, so a failure to converge is not reported. An unexpected exit is.
  if (large?.warmUps.some(({ failure }) => failure?.name === 'exit'))
    return { ...small, warmUps: large.warmUps }
  const hasFormed = large?.records.every(
    (record) =>
      record.convergenceS !== null ||
      (omitsJoins(record) && large.warmUps.length === 0 && !findingOf(record, 'members-isolated')),
  )
  const rateMin = Math.sqrt(nodes / small.runOptions.nodes) * sampleRateOf(small)
  if (!large || !hasFormed || sampleRateOf(large) <= rateMin || isTooBusy(large)) return small
  const isPresumed = assumptionsIn(large.records).includes('probe')
  context.observer.note(
    `Members ${isPresumed ? 'send few requests' : 'probe slowly'}, so each cluster has ${nodes}; --nodes sets another size.`,
  )
  return large
}

/** A member's own RTT includes its wake-up, and can be twice that of its packets, so the sides must share one source. */
function withCommonSource(tested: TestedOptions, { observer }: Context): TestedOptions {
  const { records, warmUps, runOptions } = tested
  const sourceOf = ({ measuredUnder, rttWithheld }: RunRecord): RttSource | undefined =>
    measuredUnder.rttSource ?? (rttWithheld === undefined ? undefined : 'inferred')
  const sources = new Set(records.flatMap((record) => sourceOf(record) ?? []))
  const isReported = sources.has('events') || sources.has('log')
  if (warmUps.length > 0 || runOptions.updates || !isReported || sources.size < 2) return tested
  observer.note('Only one side reports its probes, so both are timed from their packets.')
  return { ...tested, runOptions: { ...runOptions, isRttFromPackets: true } }
}

/** `startMs` is the time to start the clusters that measure together. The longer that takes, the cheaper a longer run is. */
export function durationFor(samplesPerS: number, metrics: readonly string[], startMs = 0): number {
  if (samplesPerS === 0) return DURATION_MS_MAX
  const timeFor = (samples: number): number => 1000 * Math.ceil(samples / samplesPerS)
  const forStartMs = 1000 * Math.floor((RUN_PER_START * startMs) / 1000)
  const metricDurationsMs = metrics.map((id) => timeFor(samplesFor(id) * SAMPLES_SPARE))
  return Math.max(
    DURATION_MS_MIN,
    Math.min(DURATION_MS_MAX, timeFor(SAMPLES_WANTED)),
    Math.min(DURATION_MS_MAX, timeFor(2 * SAMPLES_WANTED), forStartMs),
    Math.min(
      SLOW_START_DURATION_MS_MAX,
      timeFor(SAMPLES_WANTED),
      1000 * Math.floor(startMs / 1000),
    ),
    ...metricDurationsMs,
  )
}
