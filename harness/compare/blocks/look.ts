/** Judges the finished blocks at a planned look: can further blocks still change the answer? */
import { settle } from '../../../analysis/compare/judgement/comparison.ts'
import { extraRowsOf } from '../../../analysis/compare/judgement/extra-rows.ts'
import {
  hintsAtRegression,
  looksWorse,
  rulesOutRegression,
} from '../../../analysis/compare/judgement/timing-rules.ts'
import { changedByMuch, compareSides } from '../../../analysis/compare/metrics/compare-sides.ts'
import { isNoisy } from '../../../analysis/compare/metrics/confirmation.ts'
import { mayHideRise } from '../../../analysis/compare/tail/judge-tail.ts'
import { tailPairs } from '../../../analysis/compare/tail/slow-shares.ts'
import type { FailureCounts } from '../../../analysis/judgement/failures/failed-runs.ts'
import { heldExchange } from '../../../analysis/judgement/findings/held-exchange.ts'
import type { CompareOptions, Comparison, Side } from '../../../analysis/records/comparison.ts'
import type { SideName } from '../../measurements/side-names.ts'
import { comparedRuns, type MeasuredBlock, runsOf } from './block-set.ts'

const TAIL_METRICS = ['rtt.p95', 'rtt.p99', 'rtt.mean']

type Look = {
  readonly timings: Comparison
  /** The candidate loses replies or sends another type, so no RTT can earn it a ✓. */
  readonly hasBrokenExchange: boolean
  /** A row has regressed, and needs no later round to confirm it. */
  readonly hasRegression: boolean
  /** A row looks worse, or has a regression that a later round must confirm. */
  readonly hasSuspicion: boolean
  readonly suspectsMoreThanMedian: boolean
}

export function lookAt(complete: readonly MeasuredBlock[], options: CompareOptions): Look {
  const sideOf = (label: SideName): Side => ({
    label,
    runs: runsOf(complete, label).map(({ values }) => values),
  })
  const timings = compareSides(sideOf('base'), sideOf('candidate'), options, {})
  const extraRows = extraRowsOf(comparedRuns(complete), options)
  const regressed = timings.metrics.filter(({ verdict }) => verdict === 'regression')
  const isWorse = regressed.length > 0 || extraRows.some(({ verdict }) => verdict === 'regression')
  const [firstLook, nextLook] = options.sequential?.looks ?? []
  const isFirstRound = complete.length <= (firstLook ?? 0) && nextLook !== undefined
  // A higher p99 gets its size and its cause from the row of slow probes, so it waits for that.
  const awaitsRow =
    extraRows.some(looksWorse) &&
    regressed.length > 0 &&
    regressed.every(({ metric }) => TAIL_METRICS.includes(metric))
  const exchange = heldExchange(comparedRuns(complete))?.state
  const hasRegression = isFirstRound
    ? exchange === 'fewer' || regressed.some((one) => !isNoisy(one, options))
    : isWorse && !awaitsRow
  const hints = timings.metrics.filter((one) => one.role === 'primary' && hintsAtRegression(one))
  const isTailOpen = !isWorse && mayHideRise(tailPairs(comparedRuns(complete)))
  const hasExtraSuspect = isTailOpen || extraRows.some(looksWorse)
  return {
    timings,
    hasBrokenExchange: exchange === 'fewer' || exchange === 'other',
    hasRegression,
    hasSuspicion: (isWorse && !hasRegression) || hints.length > 0 || hasExtraSuspect,
    suspectsMoreThanMedian:
      hasExtraSuspect ||
      extraRows.some(({ verdict }) => verdict === 'regression') ||
      [...regressed, ...hints].some(({ metric }) => metric !== 'rtt.p50'),
  }
}

/** Whether no primary metric is worse by its margin, although it may be open whether one is better. */
export function rulesOutWorse({ timings, hasSuspicion }: Look): boolean {
  return !hasSuspicion && rulesOutRegression(timings)
}

/** Whether a primary metric that is still open is nearer to a gain by its margin than to no change. */
export function hintsAtGain({ timings }: Look): boolean {
  return timings.metrics.some(
    ({ role, verdict, change, margin }) =>
      role === 'primary' && verdict === 'inconclusive' && (change ?? 0) <= -margin / 2,
  )
}

/** Whether something looks worse, or a primary metric would probably get its verdict within so many blocks. */
export function mayDecideWith({ timings, hasSuspicion }: Look, blocks: number): boolean {
  return (
    hasSuspicion ||
    timings.metrics.some(
      ({ role, blocksToDecide }) => role === 'primary' && (blocksToDecide ?? Infinity) <= blocks,
    )
  )
}

/**
 * Whether the primary metrics have shown a change, or have ruled out the margin while no row looks worse. Unless the user has named them,
 * a large and confirmed regression in another metric, such as CPU use, decides too, because no RTT could lift that ✗.
 */
export function isDecided(look: Look, failures: FailureCounts): boolean {
  const { timings, hasBrokenExchange, hasRegression, hasSuspicion } = look
  if (hasBrokenExchange) return true
  const settled = settle(timings, { failures })
  // More blocks cannot help once the failures have been attributed.
  if (timings.verdict !== 'inconclusive' && settled.failures?.blamed) return true
  const isFarWorse =
    timings.options.bounded !== undefined &&
    timings.metrics.some((one) => one.verdict === 'regression' && changedByMuch(one))
  if ((settled.verdict === 'regression' || isFarWorse) && hasRegression) return true
  return settled.verdict !== 'inconclusive' && !hasSuspicion
}
