/** The question that a history answers: has any metric become worse for good? */

import type { Question } from '../judgement/decide.ts'
import { evidenceFor } from '../records/evidence.ts'
import { denying } from '../records/findings/finding.ts'
import type { History } from './history.ts'
import { lastingChanges } from './overall.ts'
import { POINTS_MIN } from './steps.ts'

const NO_DIRECTION = evidenceFor('which direction is better', false, {
  reason: 'write LABEL:higher=FILE or LABEL:lower=FILE',
})

export function historyQuestion({ series, points, newestFailure, warnings }: History): Question {
  const searched = series.filter(({ considered }) => considered >= POINTS_MIN)
  const newest = points.at(-1)?.label
  const isUnjudged = series.some((one) => one.isDirectionUnknown && lastingChanges(one).length > 0)
  return {
    evidence: [
      ...searched.map(({ id, spreads }) =>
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
