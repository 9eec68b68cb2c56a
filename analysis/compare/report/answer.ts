/** The five answers of a comparison. */
import type { Answer, Comparison, ComparisonDecision } from '../../records/comparison.ts'
import type { FindingKind } from '../../records/findings/finding.ts'
import { hasOneProgram } from '../judgement/comparison.ts'
import { looksWorse, rulesOutRegression } from '../judgement/timing-rules.ts'
import { rowsOf } from './rows.ts'
import { isOnlyMoved } from './series-statement.ts'

export const ANSWER_WORDS: Readonly<Record<Answer, string>> = {
  regression: 'Regression',
  improvement: 'Improvement',
  'no-regression': 'No regression',
  'not-measured': 'Not measured',
  inconclusive: 'Inconclusive',
}

/** The findings of counts that neither show nor rule out a regression. */
const OPEN_COUNTS: readonly FindingKind[] = ['cost-undecided', 'less-work', 'cost-opposite']

export function answerOf(comparison: Comparison, mark: ComparisonDecision['mark']): Answer {
  const { verdict, failures, reason, flaws = [], extraRows = [], timingBound } = comparison
  const has = (kind: FindingKind): boolean => flaws.some((flaw) => flaw.kind === kind)
  if (has('shared-file')) return 'not-measured'
  if (failures?.blamed === 'both' && verdict !== 'regression') return 'inconclusive'
  if (mark === 'bad') return 'regression'
  if (has('cost-unreached') && !failures && !reason) return 'not-measured'
  const isOpen = verdict === 'inconclusive' && !rulesOutRegression(comparison, timingBound)
  if (isOpen || OPEN_COUNTS.some(has) || extraRows.some(looksWorse)) return 'inconclusive'
  if (verdict === 'improvement') return isOnlyMoved(comparison) ? 'inconclusive' : 'improvement'
  // Beside a warning, a saving may only mean that the candidate does less work.
  const isTrusted = mark === 'good' && !hasOneProgram(comparison)
  const isBetter = isTrusted && rowsOf(comparison).some((row) => row.verdict === 'improvement')
  return isBetter ? 'improvement' : 'no-regression'
}
