/** What a sweep was made for, as questions. `judge-sweep.ts` adds what every sweep must show. */
import type { Question } from '../judgement/decide.ts'
import { updateProblems } from '../metrics/updates.ts'
import { evidenceFor } from '../records/evidence.ts'
import type { Standing } from './advising/search.ts'
import type { MeasuredPoint } from './survey.ts'
import type { Capacity } from './update-capacity.ts'

export const UNCLEAR: Question = { evidence: [], findings: ['goal-unclear'] }
export const MISSED: Question = { evidence: [], findings: ['goal-missed'] }

/** For recommended settings. Runs without a false death prove little until they are long enough. */
export function adviceQuestion(standing: Standing): Question {
  const more = { reason: 'more runs are needed' }
  return {
    evidence: [evidenceFor('a bound on the false positive rate', standing === 'good', more)],
  }
}

export function detectionQuestion(
  points: readonly MeasuredPoint[],
  isOneBetter: boolean,
): Question {
  const measured = points.filter(({ crashes }) => crashes > 0).length
  return {
    evidence: [evidenceFor('detection times', measured)],
    findings: [!isOneBetter && 'goal-unclear'],
  }
}

export function capacityQuestion(
  points: readonly MeasuredPoint[],
  capacities: readonly Capacity[],
  isDetectionUnclear: boolean,
): Question {
  const isClean =
    !isDetectionUnclear &&
    points.every(({ records }) => records.flatMap(updateProblems).length === 0)
  const judged = capacities.filter(
    ({ highest, exceeded }) => highest || exceeded?.problem === 'unjudged',
  ).length
  return {
    evidence: [evidenceFor('an update rate that was judged', judged)],
    findings: [!isClean && (judged > 0 ? 'goal-unclear' : 'goal-missed')],
  }
}

/** `trends` counts the series in which a cost was followed over several sizes. */
export function growthQuestion(trends: number, scalesWithoutDoubt: boolean): Question {
  return trends > 0 && scalesWithoutDoubt ? { evidence: [evidenceFor('a trend', trends)] } : UNCLEAR
}
