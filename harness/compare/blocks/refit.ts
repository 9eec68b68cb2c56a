/** Decides whether a first round is kept, and otherwise with which options it is measured again. Each change is made at most once. */
import { findingOf } from '../../../analysis/judgement/findings/assess-run.ts'
import { isFailedRun } from '../../../analysis/judgement/findings/invalid-runs.ts'
import { assumptionsIn } from '../../../analysis/metrics/latency/rtt-assumptions.ts'
import { samplesFor } from '../../../analysis/metrics/undecidable.ts'
import type { RttSource } from '../../../analysis/records/round-trip.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { BlockRunOptions } from '../../measurements/block-run-options.ts'
import { SIDES, type SideName } from '../../measurements/side-names.ts'
import type { WarmUpRun } from './block-set.ts'
import { failedAlone, type Sides } from './block-trials.ts'
import { isOverloaded, type Load, ROUND_SIZES } from './capacity.ts'
import type { BlockResults, MeasuredRound, Pairing } from './round.ts'
import { asksForTail, durationForMetrics, type Fitting, sampleRateOf } from './sizing.ts'

/** How a first round is measured, and why not as before. */
export type Choice = {
  readonly runOptions: BlockRunOptions
  readonly blocksMax: number
  readonly mayShield: boolean
  /** Whether the cluster may still get more members. */
  readonly mayGrow: boolean
  readonly reason?: string | undefined
  /** The failures of the round before count against their sides, unless this round clears them of a conflict. */
  readonly hasEvidence?: boolean
  readonly suspectsConflict?: boolean
  /** What to return to if this was a guess, and proves wrong. */
  readonly fallback?: Choice | undefined
}

export type Tried = {
  readonly choice: Choice
  readonly pairing: Pairing
  readonly round: MeasuredRound
  /** Every attempt, also those that were repeated. */
  readonly attempts: readonly WarmUpRun[]
  /** The runs of the complete blocks. */
  readonly records: readonly RunRecord[]
  readonly load: Load | undefined
}

/** If one side never starts, nothing can be timed. The other's runs only have to show that it does start. */
const START_ONLY = { durationMs: 500, ignoresJoins: true } as const
/** Blocks that cannot overlap get their samples from more members, if they have too few for a p99 in 20 s and start quickly. */
const LARGER = { nodes: 16, samplesPerS: 20, overheadMs: 5000 }

export function firstChoice(sides: Sides, fitting: Fitting): Choice {
  const { runOptions } = sides
  const usual = { runOptions, blocksMax: ROUND_SIZES[0], mayShield: true, mayGrow: true }
  return failedAlone(sides).length === 1 ? forStartsOnly(usual, fitting) : usual
}

/** Undefined if the round is kept. */
export function refit(tried: Tried, fitting: Fitting): Choice | undefined {
  const { reason: _r, hasEvidence: _e, suspectsConflict: _c, fallback, ...same } = tried.choice
  const { runOptions } = tried.pairing
  const failed = tried.round.blocks.filter((block) => hasFailure(block, tried.round.blocks.length))
  if (fallback !== undefined && isWrongGuess(tried, fallback)) return fallback
  if (failed.length > 0 && 2 * failed.length >= tried.round.blocks.length)
    return withFewerClusters(tried, { ...same, runOptions, fallback }, fitting)
  const steps = [withLessLoad, withCommonSource, withEnoughSamples]
  const first: Choice = { ...same, runOptions }
  const next = steps.reduce((choice, step) => step(choice, tried, fitting) ?? choice, first)
  return next === first ? undefined : { ...next, hasEvidence: true }
}

/** A lone block has failed if its repeat has too. Among several, the repeats have fewer neighbours, so each first attempt counts. */
function hasFailure(block: BlockResults, blocks: number): boolean {
  return block.some(({ problem, rejected }) =>
    (blocks > 1 ? rejected : [problem]).some(isFailedRun),
  )
}

function neverStarts({ attempts }: Tried, side: SideName): boolean {
  return attempts.every((run) => run.side !== side || run.failure?.isAtStart)
}

function forStartsOnly(choice: Choice, { sizing }: Fitting): Choice {
  if (!sizing.includes('durationMs') || choice.fallback) return choice
  return { ...choice, runOptions: { ...choice.runOptions, ...START_ONLY }, fallback: choice }
}

/** Whether a side has started after all, or a larger cluster has not worked. */
function isWrongGuess(tried: Tried, fallback: Choice): boolean {
  const { pairing, attempts, records, load } = tried
  if (pairing.runOptions.nodes === fallback.runOptions.nodes)
    return !SIDES.some((side) => neverStarts(tried, side))
  const isIsolated = records.some((record) => findingOf(record, 'members-isolated'))
  const hasFailed = attempts.some(({ failure }) => failure !== null)
  return hasFailed || isIsolated || load === undefined || isOverloaded(pairing, load, 1)
}

/**
 * Clusters may fail because they share a file or a port. If some block has worked, only those of one side conflict, and otherwise the
 * two sides may. Failures that go on with one cluster at a time are the subject's own.
 */
function withFewerClusters(tried: Tried, choice: Choice, fitting: Fitting): Choice | undefined {
  const { pairing, records, round } = tried
  const neverStarting = SIDES.filter((side) => neverStarts(tried, side))
  // Nothing has ever started, so there is no conflict to rule out.
  if ([neverStarting, failedAlone(pairing)].every(({ length }) => length === SIDES.length))
    return undefined
  const fewer = (one: Choice): Choice => ({
    ...one,
    blocksMax: 1,
    runOptions: { ...one.runOptions, ...(records.length === 0 && { isDuet: undefined }) },
  })
  const isSingleFailure = round.blocks.flat().flatMap(({ rejected }) => rejected).length < 2
  const next = { ...fewer(choice), fallback: choice.fallback && fewer(choice.fallback) }
  const shortened = neverStarting.length > 0 ? forStartsOnly(next, fitting) : next
  const suspectsConflict = pairing.runOptions.isDuet === true
  if (isSingleFailure || (!suspectsConflict && shortened === next)) return undefined
  return { ...shortened, hasEvidence: true, suspectsConflict }
}

function withLessLoad(
  choice: Choice,
  { pairing, round, records, load }: Tried,
): Choice | undefined {
  const { length } = round.blocks
  if (load && isOverloaded(pairing, load, 1)) {
    const reason = 'The two clusters use too much CPU to run at once, so they take turns.'
    return { ...choice, runOptions: { ...choice.runOptions, isDuet: undefined }, reason }
  }
  const hasLostShield = records.some((record) => findingOf(record, 'realtime-lost'))
  if (length > 1 && (hasLostShield || (load && isOverloaded(pairing, load, length)))) {
    const reason = 'The clusters use too much CPU together, so half as many run at once.'
    return { ...choice, blocksMax: Math.floor(length / 2), reason }
  }
  if (!hasLostShield || !choice.runOptions.shield) return undefined
  const reason = 'The members are too busy for real-time priority, so they are timed without it.'
  return { ...choice, mayShield: false, reason }
}

/** A member's own RTT includes its wake-up, and can be twice that of its packets, so the sides must share one source. */
function withCommonSource(choice: Choice, { records }: Tried): Choice | undefined {
  const { runOptions } = choice
  const sourceOf = ({ measuredUnder, rttWithheld }: RunRecord): RttSource | undefined =>
    measuredUnder.rttSource ?? (rttWithheld === undefined ? undefined : 'inferred')
  const sources = new Set(records.flatMap((record) => sourceOf(record) ?? []))
  const isReported = sources.has('events') || sources.has('log')
  if (runOptions.isRttFromPackets || runOptions.updates || !isReported || sources.size < 2)
    return undefined
  const reason = 'Only one side reports its probes, so both are timed from their packets.'
  return { ...choice, runOptions: { ...runOptions, isRttFromPackets: true }, reason }
}

function withEnoughSamples(choice: Choice, tried: Tried, fitting: Fitting): Choice | undefined {
  const { runOptions } = choice
  const { records, round } = tried
  const { sizing, metrics } = fitting
  const samplesPerS = sampleRateOf(records)
  const cannotOverlap = !tried.pairing.runOptions.isDuet || asksForTail(metrics)
  const isSlow =
    runOptions.nodes < LARGER.nodes && samplesPerS > 0 && samplesPerS < LARGER.samplesPerS
  const isQuick = round.overheadMs < SIDES.length * LARGER.overheadMs
  if (sizing.includes('nodes') && choice.mayGrow && cannotOverlap && isSlow && isQuick) {
    const isPresumed = assumptionsIn(records).includes('probe')
    const reason = `Members ${isPresumed ? 'send few requests' : 'probe slowly'}, so each cluster has ${LARGER.nodes}; --nodes sets another size.`
    const fallback = { ...choice, mayGrow: false, reason: 'The larger clusters did not work.' }
    return { ...fallback, runOptions: { ...runOptions, nodes: LARGER.nodes }, reason, fallback }
  }
  const durationMs = durationForMetrics(records, metrics)
  const needed = Math.max(0, ...metrics.map(samplesFor))
  const isLacking = records.some(({ rtt }) => (rtt?.count ?? 0) < needed)
  if (!sizing.includes('durationMs') || !isLacking || durationMs <= runOptions.durationMs)
    return undefined
  const reason = `${metrics.join(' and ')} needs more samples, so the runs are made longer.`
  return { ...choice, runOptions: { ...runOptions, durationMs }, reason }
}
