/** Decides whether a first round is kept, and otherwise with which options it is measured again. No change is ever made twice. */
import { findingOf } from '../../../analysis/judgement/findings/assess-run.ts'
import { isFailedRun } from '../../../analysis/judgement/findings/invalid-runs.ts'
import type { RttSource } from '../../../analysis/records/round-trip.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { BlockRunOptions } from '../../measurements/block-run-options.ts'
import { failedAlone } from './block-trials.ts'
import { isOverloaded, type Load } from './capacity.ts'
import { type MeasuredRound, type Pairing, recordsOf } from './round.ts'

/** How a first round is measured. */
export type Choice = {
  readonly runOptions: BlockRunOptions
  readonly blocksMax: number
  readonly mayShield: boolean
}

/** Without a `reason`, clusters may have failed only because they ran at once. The next round shows whether they did. */
export type Refit = { readonly choice: Choice; readonly reason?: string }

export type Tried = {
  readonly choice: Choice
  readonly pairing: Pairing
  readonly round: MeasuredRound
  readonly load: Load | undefined
  /** The number of blocks that started. */
  readonly admitted: number
}

export const SWAMPED = 'The machine is overloaded, so half as many clusters run at once.'

/** Undefined if the round is kept. */
export function refit(tried: Tried): Refit | undefined {
  const records = recordsOf(tried.round)
  return fewerClusters(tried, records) ?? lessLoad(tried, records) ?? commonSource(tried, records)
}

function changed({ choice }: Tried, options: Partial<BlockRunOptions>): Choice {
  return { ...choice, runOptions: { ...choice.runOptions, ...options } }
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
  const { choice, pairing, round, load, admitted } = tried
  const { length } = round.blocks
  if (round.endedBy === 'overload' && admitted > 1)
    return { choice: { ...choice, blocksMax: Math.floor(admitted / 2) }, reason: SWAMPED }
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
