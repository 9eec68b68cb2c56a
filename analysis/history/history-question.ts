/** The question that a history answers: has any metric become worse for good? */

import type { Question } from '../judgement/decide.ts'
import { evidenceFor } from '../records/evidence.ts'
import { denying } from '../records/findings/finding.ts'
import type { History, HistorySeries } from './history.ts'
import { isGone, isSuite } from './history-text.ts'
import { lastingChanges } from './overall.ts'
import { POINTS_MIN } from './steps.ts'

const NO_DIRECTION = evidenceFor('which direction is better', false, {
  reason: 'write LABEL:higher=FILE or LABEL:lower=FILE',
})

/** The series that are long enough to show that nothing changed. A few long ones do not speak for a suite. */
export function searchedSeries(history: History): HistorySeries[] {
  const long = history.series.filter(({ considered }) => considered >= POINTS_MIN)
  const current = history.series.filter((one) => !isGone(history, one))
  return isSuite(history) && long.length < current.length / 2 ? [] : long
}

export function historyQuestion(history: History): Question {
  const { series, points, newestFailure, warnings } = history
  const searched = searchedSeries(history)
  // A suite's benchmarks come and go.
  const current = searched.filter(({ spreads }) => spreads.at(-1)?.runs)
  const needed = isSuite(history) && current.length > 0 ? current : searched
  const newest = points.at(-1)?.label
  const isUnjudged =
    !warnings.some(({ code }) => code === 'order-unknown') &&
    series.some((one) => one.isDirectionUnknown && lastingChanges(one).length > 0)
  return {
    evidence: [
      ...needed.map(({ id, spreads }) =>
        evidenceFor(`a value of ${id} at ${newest}`, spreads.at(-1)?.runs ?? 0),
      ),
      ...(isUnjudged ? [NO_DIRECTION] : []),
    ],
    findings: [
      series.flatMap(lastingChanges).some(({ direction }) => direction === 'worse') && 'got-worse',
      series.some(({ departure }) => departure) && 'newest-departs',
      newestFailure !== undefined && 'newest-failed',
      denying(warnings, 'compare').length > 0 && 'doubtful-runs',
    ],
  }
}
