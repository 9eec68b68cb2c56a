/** Reads the answer of the finished blocks: can further blocks still change it? */
import { type Settled, settle } from '../../../analysis/compare/judgement/comparison.ts'
import type { Decided } from '../../../analysis/compare/judgement/decide-comparison.ts'
import { hintsAtRegression, looksWorse } from '../../../analysis/compare/judgement/timing-rules.ts'
import { hintsAtChange } from '../../../analysis/compare/metrics/bound.ts'
import { changedByMuch, countsForVerdict } from '../../../analysis/compare/metrics/compare-sides.ts'
import { isNoisy } from '../../../analysis/compare/metrics/confirmation.ts'
import { isNotWorse } from '../../../analysis/compare/metrics/leaning.ts'
import { caveatsOf } from '../../../analysis/compare/report/caveats.ts'
import { mayHideRise } from '../../../analysis/compare/tail/judge-tail.ts'
import { type PairedRuns, tailPairs } from '../../../analysis/compare/tail/slow-shares.ts'
import type { FailureCounts } from '../../../analysis/judgement/failures/failed-runs.ts'
import { isMostlySpoiled } from '../../../analysis/judgement/findings/assess-sides.ts'
import { heldRows } from '../../../analysis/judgement/findings/held-table.ts'
import { isBroken } from '../../../analysis/judgement/findings/share-row.ts'
import { worstOf } from '../../../analysis/judgement/rule.ts'
import type { Comparison, MetricComparison, Verdict } from '../../../analysis/records/comparison.ts'

const TAIL_METRICS = ['rtt.p95', 'rtt.p99', 'rtt.mean']

export type Look = {
  readonly timings: Comparison
  /** The verdict on the primary metrics that both sides have, whatever else stands in the way of a ✓. */
  readonly verdict: Verdict
  /** The candidate falls short of its base's table of exchanges, so no RTT can earn it a ✓. */
  readonly hasBrokenExchange: boolean
  /** A row has regressed, and needs no later round to confirm it. */
  readonly hasRegression: boolean
  /** A row looks worse, or has a regression that a later round must confirm. */
  readonly hasSuspicion: boolean
  /** A tail or a leak may be worse, which only longer runs can show. */
  readonly suspectsMoreThanMedian: boolean
  /** A tail or a leak is so suspect that it denies the ✓. */
  readonly blamesMoreThanMedian: boolean
  /** A metric that must be shown no worse may have changed, in either direction. */
  readonly hasHint: boolean
  /** Each of those metrics is within its bound. */
  readonly isNotWorse: boolean
  /** Nothing but the width of an interval stands in the way of a ✓. */
  readonly mayPass: boolean
}

/** `runs` are those of the complete blocks. */
export function lookAt({ comparison: timings, ruling }: Decided, runs: PairedRuns): Look {
  const { options, extraRows = [] } = timings
  const regressed = timings.metrics.filter(({ verdict }) => verdict === 'regression')
  const hasRegressedRow = extraRows.some(({ verdict }) => verdict === 'regression')
  const hasSuspectRow = extraRows.some(looksWorse)
  const isWorse = regressed.length > 0 || hasRegressedRow
  const [firstLook, nextLook] = options.sequential?.looks ?? []
  const isFirstRound = runs.base.length <= (firstLook ?? 0) && nextLook !== undefined
  // A higher p99 gets its size and its cause from the row of slow probes, so it waits for that.
  const awaitsRow =
    hasSuspectRow &&
    regressed.length > 0 &&
    regressed.every(({ metric }) => TAIL_METRICS.includes(metric))
  const broken = heldRows(runs).filter(isBroken)
  const hasRegression = isFirstRound
    ? broken.some(({ verdict }) => verdict === 'regression') ||
      regressed.some((one) => !isNoisy(one, options))
    : isWorse && !awaitsRow
  const hints = timings.metrics.filter((one) => one.role === 'primary' && hintsAtRegression(one))
  const isSlower = [...regressed, ...hints].some(({ metric }) => metric === 'rtt.p50')
  const isTailOpen = !isWorse && mayHideRise(tailPairs(runs))
  // More blocks will not decide a metric that swimbench failed to measure in most runs of a side.
  const decisive = timings.metrics.filter(
    (one) =>
      countsForVerdict(one, options) && one.change !== null && !isMostlySpoiled(runs, one.metric),
  )
  const needsEquivalence = ({ metric }: MetricComparison): boolean =>
    !options.bounded?.includes(metric)
  const isNoMedian = (one: MetricComparison): boolean =>
    one.role !== 'primary' || !needsEquivalence(one)
  const goesBeyondMedian = (suspects: readonly MetricComparison[]): boolean =>
    hasRegressedRow || hasSuspectRow || [...regressed, ...suspects].some(isNoMedian)
  const hasHint = options.bound && decisive.filter(needsEquivalence).some(hintsAtChange)
  const isOpen = ruling.answer === 'inconclusive' && !timings.rttPreventedBy
  return {
    timings,
    verdict: worstOf(decisive.map(({ verdict }) => verdict)) ?? 'inconclusive',
    hasHint: hasHint === true,
    isNotWorse: decisive.length > 0 && decisive.every(isNotWorse),
    mayPass: ruling.mark === 'good' || (isOpen && caveatsOf(timings).length === 0),
    // A slower reply may be the cause of fewer probes, and is then the answer.
    hasBrokenExchange: broken.some(({ verdict }) => verdict === 'regression' || !isSlower),
    hasRegression,
    hasSuspicion: (isWorse && !hasRegression) || hints.length > 0 || isTailOpen || hasSuspectRow,
    suspectsMoreThanMedian: isTailOpen || goesBeyondMedian(hints),
    blamesMoreThanMedian: goesBeyondMedian(decisive.filter((one) => !isNotWorse(one))),
  }
}

/** Whether no primary metric is worse by its bound, although it may be open whether one is better. */
export function rulesOutWorse({ isNotWorse, hasSuspicion, hasHint }: Look): boolean {
  return isNotWorse && !hasSuspicion && !hasHint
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
  const { timings, verdict, hasBrokenExchange, hasRegression, hasSuspicion } = look
  if (hasBrokenExchange) return true
  const settled = settle<Settled>({ verdict }, { failures })
  // More blocks cannot help once the failures have been attributed.
  if (verdict !== 'inconclusive' && settled.failures?.blamed) return true
  const isFarWorse =
    timings.options.bounded !== undefined &&
    timings.metrics.some((one) => one.verdict === 'regression' && changedByMuch(one))
  if ((settled.verdict === 'regression' || isFarWorse) && hasRegression) return true
  return settled.verdict !== 'inconclusive' && !hasSuspicion
}
