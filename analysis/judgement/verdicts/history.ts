/** The question that a history answers: has any metric become worse for good? */
import { evidenceFor } from '../../records/evidence.ts'
import { denyingCodes } from '../../records/findings/finding.ts'
import type { History } from '../history/history.ts'
import { POINTS_MIN } from '../history/steps.ts'
import type { Question } from './decide.ts'

export function historyQuestion({ series, points, newestFailure, warnings }: History): Question {
  const steps = series.flatMap((one) => one.steps).filter(({ isSlight }) => !isSlight)
  const isSearched = series.some(({ considered }) => considered >= POINTS_MIN)
  const newestValues = series.filter(({ spreads }) => spreads.at(-1)?.runs).length
  return {
    evidence: isSearched ? [evidenceFor(`a value at ${points.at(-1)?.label}`, newestValues)] : [],
    findings: [
      steps.some(({ direction }) => direction === 'worse') && 'got-worse',
      newestFailure !== undefined && 'newest-failed',
      ...denyingCodes(warnings, 'compare'),
    ],
  }
}
