/** Decides whether a first round is kept, and otherwise with which options it is measured again. No change is ever made twice. */
import { findingOf } from '../../../analysis/judgement/findings/assess-run.ts'
import { isFailedRun } from '../../../analysis/judgement/findings/invalid-runs.ts'
import { TOO_FEW_MESSAGES } from '../../../analysis/metrics/inference/cycles-by-time.ts'
import { samplesFor } from '../../../analysis/metrics/undecidable.ts'
import type { RttSource } from '../../../analysis/records/round-trip.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { footprintOf } from '../../../analysis/run/footprint-of.ts'
import type { BlockRunOptions } from '../../measurements/block-run-options.ts'
import { failedAlone } from './block-trials.ts'
import { carriesLarger, isOverloaded, type Load } from './capacity.ts'
import { type MeasuredRound, type Pairing, recordsOf } from './round.ts'
import {
  asksForTail,
  DURATION_MS,
  durationForMedian,
  durationForMetrics,
  type Fitting,
  meanSampleRateOf,
  sampleRateOf,
} from './sizing.ts'

/** How a first round is measured. */
export type Choice = {
  readonly runOptions: BlockRunOptions
  readonly blocksMax: number
  readonly mayShield: boolean
  /** The size before the cluster was made larger. */
  readonly grownFrom?: number
  readonly hasMoreMessages?: true
  readonly isLengthened?: true
}

/** Without a `reason`, clusters may have failed only because they ran at once. The next round shows whether they did. */
export type Refit = { readonly choice: Choice; readonly reason?: string }

export type Tried = Fitting & {
  readonly choice: Choice
  readonly pairing: Pairing
  readonly round: MeasuredRound
  readonly load: Load | undefined
}

/** Blocks that cannot overlap get their samples from more members, if they have too few for a p99 in 20 s and start quickly. */
const LARGER = { nodes: 16, samplesPerS: 20, overheadMs: 10_000 }

/** If fewer runs lack their RTT, their blocks are replaced sooner than the round is repeated. */
const LACKING_SHARE_MAX = 1 / 8

/** Undefined if the round is kept. */
export function refit(tried: Tried): Refit | undefined {
  const records = recordsOf(tried.round)
  for (const step of [
    formerSize,
    fewerClusters,
    lessLoad,
    commonSource,
    moreMessages,
    moreSamples,
  ]) {
    const next = step(tried, records)
    if (next !== undefined) return next
  }
  return undefined
}

function changed({ choice }: Tried, options: Partial<BlockRunOptions>): Choice {
  return { ...choice, runOptions: { ...choice.runOptions, ...options } }
}

function formerSize(tried: Tried, records: readonly RunRecord[]): Refit | undefined {
  const { choice, pairing, load } = tried
  const { grownFrom: nodes = choice.runOptions.nodes } = choice
  const isIsolated = records.some((record) => findingOf(record, 'members-isolated'))
  const hasWorked = load !== undefined && !isIsolated && !isOverloaded(pairing, load, 1)
  if (nodes === choice.runOptions.nodes || hasWorked) return undefined
  return { choice: changed(tried, { nodes }), reason: 'The larger clusters did not work.' }
}

/** Clusters fail if they share a file or a port. If some block has worked, only those of one side conflict. Otherwise the sides may. */
function fewerClusters(tried: Tried, records: readonly RunRecord[]): Refit | undefined {
  const { pairing, round } = tried
  const { length } = round.blocks
  // Among several blocks, a repeat has fewer neighbours, so each first attempt counts.
  const failed = round.blocks.map((block) =>
    block.filter(({ problem, rejected }) => (length > 1 ? rejected : [problem]).some(isFailedRun)),
  )
  const count = failed.filter((runs) => runs.length > 0).length
  const sides = new Set(failed.flat().map(({ trial }) => trial.arm))
  // A side that fails in every block, or without any neighbour, fails by itself. A lock lets exactly one of its clusters run.
  const isSuspect =
    length === 1
      ? count === 1 && !failedAlone(pairing).some((side) => sides.has(side))
      : (sides.size > 1 && 2 * count >= length) || (length > 2 && count === length - 1)
  if (!pairing.runOptions.isDuet || !isSuspect) return undefined
  const choice = records.length > 0 ? tried.choice : changed(tried, { isDuet: undefined })
  return { choice: { ...choice, blocksMax: 1 } }
}

function lessLoad(tried: Tried, records: readonly RunRecord[]): Refit | undefined {
  const { choice, pairing, round, load } = tried
  const { length } = round.blocks
  if (load && isOverloaded(pairing, load, 1)) {
    const reason = 'The two clusters use too much CPU to run at once, so they take turns.'
    return { choice: changed(tried, { isDuet: undefined }), reason }
  }
  const hasLostShield = records.some((record) => findingOf(record, 'realtime-lost'))
  if (length > 1 && (hasLostShield || (load && isOverloaded(pairing, load, length)))) {
    const reason = 'The clusters use too much CPU together, so half as many run at once.'
    return { choice: { ...choice, blocksMax: Math.floor(length / 2) }, reason }
  }
  if (!hasLostShield || !pairing.runOptions.shield) return undefined
  const reason = 'The members are too busy for real-time priority, so they are timed without it.'
  return { choice: { ...choice, mayShield: false }, reason }
}

/** A member's own RTT includes its wake-up, and can be twice that of its packets, so the sides must share one source. */
function commonSource(tried: Tried, records: readonly RunRecord[]): Refit | undefined {
  const { isRttFromPackets, updates } = tried.choice.runOptions
  const sourceOf = ({ measuredUnder, rttWithheld }: RunRecord): RttSource | undefined =>
    measuredUnder.rttSource ?? (rttWithheld === undefined ? undefined : 'inferred')
  const sources = new Set(records.flatMap((record) => sourceOf(record) ?? []))
  const isReported = sources.has('events') || sources.has('log')
  if (isRttFromPackets || updates || !isReported || sources.size < 2) return undefined
  const reason = 'Only one side reports its probes, so both are timed from their packets.'
  return { choice: changed(tried, { isRttFromPackets: true }), reason }
}

/**
 * Members that probe every few seconds have no median RTT in a short run, or their probes cannot be recognized in it. If some of the
 * base's runs have recognized them, all later runs time that kind.
 */
function moreMessages(tried: Tried, records: readonly RunRecord[]): Refit | undefined {
  const { choice, sizing, round } = tried
  const { durationMs, timedChoice } = choice.runOptions
  const isUntimed = timedChoice !== undefined && 'withheld' in timedChoice
  if (!sizing.includes('durationMs') || choice.hasMoreMessages || isUntimed) return undefined
  const shareOf = (holds: (record: RunRecord) => unknown): number =>
    records.filter(holds).length / records.length
  const areUnrecognized =
    shareOf(({ rttWithheld }) => rttWithheld === TOO_FEW_MESSAGES) > LACKING_SHARE_MAX
  const lackMedian =
    shareOf(({ rtt }) => rtt && rtt.count < samplesFor('rtt.p50')) > LACKING_SHARE_MAX
  const longerMs = Math.max(
    areUnrecognized ? DURATION_MS.max : 0,
    lackMedian ? durationForMedian(choice.runOptions, meanSampleRateOf(records)) : 0,
  )
  if (longerMs <= durationMs) return undefined
  const ofBase = round.blocks
    .flat()
    .flatMap(({ trial, record }) => (trial.arm === 'base' && record) || [])
  const [found] = ofBase.flatMap((record) => (record.rtt && footprintOf(record)?.timed) || [])
  const options = { durationMs: longerMs, timedChoice: timedChoice ?? found }
  const reason = 'The members probe too seldom for runs of this length, so they are made longer.'
  return { choice: { ...changed(tried, options), hasMoreMessages: true }, reason }
}

function moreSamples(tried: Tried, records: readonly RunRecord[]): Refit | undefined {
  const { choice, pairing, round, sizing, metrics, load } = tried
  const { nodes, isDuet } = pairing.runOptions
  const samplesPerS = sampleRateOf(records)
  if (samplesPerS === 0) return undefined
  const mayGrow = sizing.includes('nodes') && !choice.grownFrom && nodes < LARGER.nodes
  const isWorthIt = samplesPerS < LARGER.samplesPerS && round.overheadMs < LARGER.overheadMs
  const isCarried = load !== undefined && carriesLarger(pairing, load, LARGER.nodes)
  if (mayGrow && isWorthIt && isCarried && (!isDuet || asksForTail(metrics))) {
    const reason = `Members give few samples, so each cluster has ${LARGER.nodes}; --nodes sets another size.`
    return { choice: { ...changed(tried, { nodes: LARGER.nodes }), grownFrom: nodes }, reason }
  }
  const needed = Math.max(0, ...metrics.map(samplesFor))
  const isLacking = records.some(({ rtt }) => (rtt?.count ?? 0) < needed)
  const durationMs = durationForMetrics(records, metrics)
  const mayLengthen = sizing.includes('durationMs') && !choice.isLengthened
  if (!mayLengthen || !isLacking || durationMs <= choice.runOptions.durationMs) return undefined
  const reason = `The runs are too short for ${metrics.join(' and ')}, so they are made longer.`
  return { choice: { ...changed(tried, { durationMs }), isLengthened: true }, reason }
}
