/**
 * Fits the runs of a steady-state comparison to its subjects: fast probes, enough members and samples, both sides at
 * once, and several blocks at once. A discarded trial run shows what the subjects allow. Options that the user set are never changed.
 */

import { availableParallelism, getPriority } from 'node:os'
import { sum } from 'simple-statistics'
import { findingOf } from '../../../analysis/judgement/findings/assess-run.ts'
import { useOfRun } from '../../../analysis/judgement/findings/use-of-run.ts'
import { omitsJoins } from '../../../analysis/metrics/detection/reported-states.ts'
import { assumptionsIn } from '../../../analysis/metrics/latency/rtt-assumptions.ts'
import { samplesFor } from '../../../analysis/metrics/undecidable.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { busySettings } from '../../capture/target/target-or-cluster.ts'
import { mustTakeTurns } from '../../cluster/choose-network.ts'
import { takesProbeInterval } from '../../cluster/processes/cluster-options.ts'
import { findCpuQuota, usableCores } from '../../machine/cpu-quota.ts'
import { interrupted, UserError } from '../../machine/errors.ts'
import { readAvailableBytes } from '../../machine/memory/limits.ts'
import { readText } from '../../machine/process-info.ts'
import {
  type BlockRunOptions,
  type Sizing,
  startsSlowly,
} from '../../measurements/block-run-options.ts'
import type { Context } from '../../measurements/experiment/engine.ts'
import type { Values } from '../../measurements/experiment/storage.ts'
import { swimbench } from '../../subjects/own-agent.ts'
import { chooseSettings, type SettingsRequest } from '../../subjects/settings.ts'
import type { Sides } from './block-trials.ts'
import { WARMING_UP, type WarmUpResult, warmUp } from './warm-up.ts'

export type Sized = Pick<WarmUpResult, 'warmUps'> & {
  readonly runOptions: BlockRunOptions
  /** The expected duration of a block, or its share of the time of those that overlap. */
  readonly blockMs: number
  readonly blocksAtOnce: number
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
const SAMPLES_WANTED = samplesFor('rtt.p99') * 1.05
const SAMPLES_SPARE = 1.25
/** Members that probe slowly get a larger cluster, if they start quickly. */
const LARGER_NODES = 16
const SLOW_SAMPLES_PER_S = 20
const QUICK_SETUP_MS = 5000
/**
 * The largest share of all cores that two simultaneous clusters may use. Busier clusters would take CPU from each
 * other.
 */
const DUET_CPU_SHARE_MAX = 0.25
/**
 * Shielded members do not wait for background threads or the harness, so a few blocks may use more. With eight such blocks, the
 * clusters that have formed leave too little CPU for starting the others. A library's collector keeps its priority, so that four
 * blocks of memberlist have twice the slow probes of two.
 */
const SHIELDED = { cpuShare: 0.5, blocksAtOnce: { agent: 4, library: 2, other: 1 } }
/** The numbers of blocks that may overlap, largest first. All their clusters together keep to the CPU shares above. */
const BLOCKS_AT_ONCE = [8, 4, 2]
/** One event loop reads the output of all members. */
const MEMBERS_AT_ONCE_MAX = 64
/** Probes at a fixed interval need about 3 ms each. Otherwise the jitter of the members' starts makes some coincide for a whole run. */
const FIXED_PROBES_PER_S_MAX = 340
/** What the two processes of the background traffic use together. */
const TRAFFIC_CORES = 0.1
const MEMORY_SHARE_MAX = 0.5
/** Beside other work that keeps all cores this busy, the harness gets too little CPU time to sample many clusters. */
const FULL_MACHINE = { cpuShare: 0.9, blocksAtOnce: 2 }
/** A conflict over a file shows when the members start. */
const CONFLICT_TEST_MS = 500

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
  const chosen = [...sizing, 'isRttFromPackets', 'backgroundTraffic', 'shield', 'defersTelemetry']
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
  let tested = await chooseDuet({ ...sides, runOptions: firstOptions }, context)
  if (hasDifferentSources(tested)) {
    context.observer.note('Only one side reports its probes, so both are timed from their packets.')
    tested = { ...tested, runOptions: { ...tested.runOptions, isRttFromPackets: true } }
  }
  const isSlow = sampleRateOf(tested) < SLOW_SAMPLES_PER_S && tested.setupMs < QUICK_SETUP_MS
  if (sizing.includes('nodes') && isSlow && tested.warmUps.length === 0 && !context.signal.aborted)
    tested = await chooseNodes(sides, tested, context)
  if (!wasShielded(tested)) tested = withoutShield(sides, tested)
  // Members of overlapping blocks now and then wait for each other, which blurs the tail of the RTT but not its median.
  const asksForTail = metrics.some((id) => samplesFor(id) > samplesFor('rtt.p50'))
  const hasFixedInterval = !Object.values(sides.builds).every(takesProbeInterval)
  if (hasFixedInterval && !asksForTail && hasRoomForTraffic(tested))
    tested = { ...tested, runOptions: { ...tested.runOptions, backgroundTraffic: true } }
  const { blocksAtOnce, warmUps } =
    overlaps && !asksForTail
      ? await chooseOverlap(sides, tested, context)
      : { ...tested, blocksAtOnce: 1 }
  if (context.signal.aborted) throw interrupted('interrupted before anything was measured')
  const { setupMs } = tested
  const durationMs = durationFor(sampleRateOf(tested), metrics, setupMs * blocksAtOnce)
  const runOptions = sizing.includes('durationMs')
    ? { ...tested.runOptions, durationMs }
    : tested.runOptions
  const runMs = runOptions.warmupMs + runOptions.durationMs
  // Blocks start one after the other, even if they then measure at once.
  const blockMs = setupMs + ((runOptions.isDuet ? 1 : 2) * runMs) / blocksAtOnce
  return { runOptions, blockMs, blocksAtOnce, warmUps }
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

function wasShielded({ records }: WarmUpResult): boolean {
  return records.length > 0 && records.every(({ measuredUnder }) => measuredUnder.realtime)
}

/** At ordinary priority, the telemetry threads of many young agents delay several percent of each other's probes. */
function withoutShield({ builds }: Sides, tested: TestedOptions): TestedOptions {
  const { shield: _, ...runOptions } = tested.runOptions
  const canDefer = Object.values(builds).every(({ agent }) => agent?.defaults?.['--report-ms'])
  const defers = canDefer && isIdleDuet(runOptions)
  return { ...tested, runOptions: { ...runOptions, ...(defers && { defersTelemetry: true }) } }
}

/** Two clusters of one side share its checkout, so a user's program must first show that they do not conflict there. */
async function chooseOverlap(
  sides: Sides,
  tested: TestedOptions,
  context: Context,
): Promise<Pick<Sized, 'blocksAtOnce' | 'warmUps'>> {
  const blocksAtOnce = blocksAtOnceFor(sides, tested)
  const isKnown = Object.values(sides.builds).every(
    ({ program }) => program.isOurs || program.isBuiltIn,
  )
  if (blocksAtOnce === 1 || isKnown) return { blocksAtOnce, warmUps: tested.warmUps }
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

/** Whether more can run beside a duet. Under updates or among scripted peers, the harness itself would become the limit. */
function hasCpuToSpare(tested: TestedOptions): boolean {
  const { runOptions, records, warmUps } = tested
  // Without the check for a CPU shortage, nothing would show that the machine carries more.
  const hadCpu = records.every(({ cpuDelay }) => cpuDelay?.isShort === false)
  return isIdleDuet(runOptions) && warmUps.length === 0 && (hadCpu || wasShielded(tested))
}

function isIdleDuet({ isDuet, updates, peers }: BlockRunOptions): boolean {
  return isDuet === true && updates === undefined && peers === undefined
}

/** The trial run had no background traffic, so it cannot show that the traffic would use up a small CPU quota. */
function hasRoomForTraffic(tested: TestedOptions): boolean {
  const coresMax = DUET_CPU_SHARE_MAX * usableCores(findCpuQuota(readText))
  return hasCpuToSpare(tested) && coresOf(tested.records) + TRAFFIC_CORES <= coresMax
}

/**
 * Idle members mostly sleep, so further blocks can measure in the same time. Each has its own processes, and so remains one
 * observation.
 */
function blocksAtOnceFor({ builds }: Sides, tested: TestedOptions): number {
  const { records } = tested
  const { nodes, backgroundTraffic } = tested.runOptions
  const isKnown = records.every(
    ({ cpu, memory }) => cpu.perAgent !== null && memory.rssBytesPerAgent !== null,
  )
  // Members whose RTT is withheld may probe at any rate, and the failed inference costs swimbench itself much CPU time.
  const isRttWithheld = records.some(({ rttWithheld }) => rttWithheld !== undefined)
  if (!hasCpuToSpare(tested) || !isKnown) return 1
  const bytes = nodes * sum(records.map(({ memory }) => memory.rssBytesPerAgent ?? 0))
  const isShielded = wasShielded(tested)
  const blocksWithin = (share: number) => (share * availableParallelism()) / coresOf(records)
  const withShield = Math.min(
    ...Object.values(builds).map(shieldedBlocksMax),
    blocksWithin(SHIELDED.cpuShare),
  )
  const carried = Math.min(
    Math.max(blocksWithin(DUET_CPU_SHARE_MAX), isShielded ? withShield : 0),
    (MEMORY_SHARE_MAX * readAvailableBytes()) / bytes,
    MEMBERS_AT_ONCE_MAX / (records.length * nodes),
    backgroundTraffic
      ? FIXED_PROBES_PER_S_MAX / (records.length * sampleRateOf(tested))
      : Number.POSITIVE_INFINITY,
    isRttWithheld || (!isShielded && records.some(isMachineFull))
      ? FULL_MACHINE.blocksAtOnce
      : Number.POSITIVE_INFINITY,
  )
  return BLOCKS_AT_ONCE.find((count) => count <= carried) ?? 1
}

/**
 * The trial run shows the CPU use of warm members. A cold JVM needs several times that, and if its probes then time out, the
 * suspicions keep the machine full. A user's program may be of that kind too.
 */
function shieldedBlocksMax({ program }: Sides['builds']['base']): number {
  const { isOurs, isBuiltIn } = program
  const { agent, library, other } = SHIELDED.blocksAtOnce
  if (isOurs) return agent
  return isBuiltIn && !startsSlowly(program) ? library : other
}

/** Options with the trial run that was made with them. */
type TestedOptions = WarmUpResult & Pick<Sides, 'runOptions'>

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
  const hasDuetRun: boolean = hasRun(duet)
  if (hasRun(duet) && !isTooBusy(duet)) return duet
  const runOptions = { ...sides.runOptions, isDuet: undefined }
  const serial = await warmUp({ ...sides, runOptions }, context)
  const duetWarmUps = duet?.warmUps ?? []
  const tested = { ...serial, runOptions, warmUps: [...duetWarmUps, ...serial.warmUps] }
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

async function chooseNodes(
  sides: Sides,
  small: TestedOptions,
  context: Context,
): Promise<TestedOptions> {
  const runOptions = { ...small.runOptions, nodes: LARGER_NODES }
  const large = await tryWarmUp({ ...sides, runOptions }, context)
  // The user did not ask for this size, so a failure to converge is not reported. An unexpected exit is.
  if (large?.warmUps.some(({ failure }) => failure?.name === 'exit'))
    return { ...small, warmUps: large.warmUps }
  const hasFormed = large?.records.every(
    (record) =>
      record.convergenceS !== null ||
      (omitsJoins(record) && large.warmUps.length === 0 && !findingOf(record, 'members-isolated')),
  )
  if (!large || !hasFormed || sampleRateOf(large) <= 2 * sampleRateOf(small) || isTooBusy(large))
    return small
  const isPresumed = assumptionsIn(large.records).includes('probe')
  context.observer.note(
    `Members ${isPresumed ? 'send few requests' : 'probe slowly'}, so each cluster has ${LARGER_NODES}; --nodes sets another size.`,
  )
  return large
}

/** Whether one side printed its probes, and the packet observer had to look for those of the other. */
function hasDifferentSources({ records, warmUps }: WarmUpResult): boolean {
  const isObserved = ({ measuredUnder: { rttSource }, rttWithheld }: RunRecord): boolean =>
    rttSource === undefined ? rttWithheld !== undefined : rttSource !== 'events'
  const isReported = ({ measuredUnder, updates }: RunRecord): boolean =>
    measuredUnder.rttSource === 'events' && !updates
  return warmUps.length === 0 && records.some(isReported) && records.some(isObserved)
}

/** RTT samples per second of the side that has fewer, unless it failed. */
function sampleRateOf({ records }: WarmUpResult): number {
  const rates = records
    .filter((record) => !useOfRun(record, 'compare').failure)
    .map(({ rtt, durationS }) => (rtt?.count ?? 0) / (durationS || 1))
  return rates.length === 0 ? 0 : Math.min(...rates)
}

function isTooBusy({ records }: WarmUpResult): boolean {
  return coresOf(records) > DUET_CPU_SHARE_MAX * availableParallelism()
}

function isMachineFull({ machineCpu, durationS }: RunRecord): boolean {
  return (machineCpu?.usedS ?? 0) > FULL_MACHINE.cpuShare * availableParallelism() * durationS
}

function coresOf(records: readonly RunRecord[]): number {
  return sum(records.map(({ cpu, config }) => (cpu.perAgent ?? 0) * config.nodes))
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
    ...metricDurationsMs,
  )
}
