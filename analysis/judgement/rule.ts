/**
 * The one rule that judges a difference between two sides. Counts, timings, traces and other tools' samples each have their
 * own estimator, which says how large a change is and whether chance is ruled out. The *margin* is the smallest change that matters.
 *
 * - regression, improvement: the change is established, and its estimate reaches the margin.
 * - equivalent: the whole interval lies within the margin. Too little data cannot cause this, because it widens the interval.
 * - inconclusive: neither.
 *
 * Only the estimate has to reach the margin. Requiring that of the whole interval would miss half of all 10 % changes at ten blocks.
 */
import { onScaleOf } from '../metrics/scale.ts'
import type { Row, Verdict } from '../records/comparison.ts'

/** All values are on a scale on which zero is no change, such as the logarithm of a ratio. */
export type Estimate = {
  readonly change: number
  /** The changes that are not ruled out. Null if the estimator cannot bound them. */
  readonly interval: readonly number[] | null
  readonly margin: number
  /** The estimator's test rules out chance. */
  readonly isEstablished: boolean
  /** Default: lower. */
  readonly better?: Row['better']
}

export function verdictOf(estimate: Estimate): Verdict {
  const { change, interval, margin, isEstablished, better = 'lower' } = estimate
  if (isEstablished && change !== 0 && Math.abs(change) >= margin)
    return change > 0 === (better === 'lower') ? 'regression' : 'improvement'
  return interval?.every((end) => Math.abs(end) <= margin) ? 'equivalent' : 'inconclusive'
}

export function judgedRow(row: Omit<Row, 'verdict'>, isEstablished: boolean): Row {
  const onScale = onScaleOf(row.scale)
  const verdict = verdictOf({
    change: onScale(row.change ?? 0),
    interval: row.interval?.map(onScale) ?? null,
    margin: onScale(row.margin),
    isEstablished,
    better: row.better,
  })
  return { ...row, verdict }
}

export function isChange(verdict: Verdict): verdict is 'regression' | 'improvement' {
  return verdict === 'regression' || verdict === 'improvement'
}

const BY_SEVERITY = ['regression', 'inconclusive', 'unmeasured', 'improvement', 'equivalent']

/** The verdict of several rows or sections together. Undefined if there are none. */
export function worstOf<One extends Verdict | 'unmeasured'>(
  verdicts: readonly One[],
): One | undefined {
  return verdicts.toSorted((a, b) => BY_SEVERITY.indexOf(a) - BY_SEVERITY.indexOf(b))[0]
}
