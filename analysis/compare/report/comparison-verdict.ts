/** The decision of a comparison in words. */

import { leadingCell } from '../../cost/judgement/cost-cells.ts'
import { cellClause, sameCostClause, stepAfter } from '../../cost/report/cost-text.ts'
import { asSentence } from '../../documents/document.ts'
import type { Answer, Comparison, ComparisonDecision, Verdict } from '../../records/comparison.ts'
import type { CountedStage } from '../judgement/counted-stage.ts'
import { ANSWERS, type Decided } from '../judgement/decide-comparison.ts'
import { ruleOnStored } from '../judgement/former-comparison.ts'
import { statementOf } from './headline.ts'

export const VERDICT_WORDS: Readonly<Record<Verdict | Answer, string>> = {
  regression: 'Regression',
  improvement: 'Improvement',
  equivalent: 'Equivalent',
  inconclusive: 'Inconclusive',
  'no-regression': 'No regression',
  'not-measured': 'Not measured',
}

export const IDLE_NOTE = 'No application updates were published; --updates adds them'

/** The stored decision. Comparisons of early releases have none, and are decided now. */
export function decisionOf(comparison: Comparison): ComparisonDecision {
  return comparison.decision ?? worded({ comparison, ruling: ruleOnStored(comparison) })
}

/** The comparison as it is stored: with its decision in words, and the verdict of its answer. */
export function withDecision(judged: Decided): Comparison {
  const { verdict } = ANSWERS[judged.ruling.answer]
  return { ...judged.comparison, verdict, decision: worded(judged) }
}

function worded({ comparison, ruling }: Decided): ComparisonDecision {
  const { sentence: missing, because: _, ...decision } = ruling
  const { result, details, nextStep } = statementOf(comparison, ruling)
  return {
    ...decision,
    sentence: decision.mark === 'good' || !nextStep ? result : `${result}; ${nextStep}`,
    // Advice ends with a full stop, and a stored detail does not.
    details: [...details, comparison.rttPreventedBy ? '' : missing]
      .filter(Boolean)
      .map((text) =>
        (startsWithName(text, comparison) ? text : asSentence(text)).replace(/\.$/, ''),
      ),
    label: VERDICT_WORDS[ruling.answer],
  }
}

/** A name from the user's file keeps its case. */
function startsWithName(text: string, { metrics = [] }: Comparison): boolean {
  return metrics.some(({ series, title }) => series && text.startsWith(`${title} `))
}

/** The answer of the timed runs, for the time until the explanation is ready. It has no mark, which that may still change. */
export function interimText({ comparison, ruling }: Decided): string {
  return `${VERDICT_WORDS[ruling.answer]}: ${statementOf(comparison, ruling).result}.`
}

/** The same for the counts, which come before the timed runs. */
export function countsText({ cost, verdict, changes, findings: [finding] }: CountedStage): string {
  const leading = leadingCell(cost, verdict)
  if (verdict === 'regression') {
    const isNamed = cost.functions.length > 0 && changes.every(({ kind }) => kind !== 'failure')
    return `Regression: ${finding?.message}${leading && isNamed ? `; ${stepAfter(cost, leading)}` : ''}.`
  }
  const clause =
    leading && verdict === 'improvement' ? cellClause(cost, leading) : sameCostClause(cost)
  return `So far, ${finding?.message ?? clause}.`
}
