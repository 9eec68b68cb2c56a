/** The decision of a comparison in words, and the sentences about its primary metrics that the library exports. */

import { asSentence } from '../../documents/document.ts'
import { plural } from '../../formatting/format.ts'
import {
  changeIntervalText,
  changeText,
  differencePhrase,
  marginText,
} from '../../formatting/metric-text.ts'
import { failuresText } from '../../judgement/failures/failed-runs.ts'
import { isChange } from '../../judgement/rule.ts'
import type {
  Answer,
  Comparison,
  ComparisonDecision,
  MetricComparison,
  Verdict,
} from '../../records/comparison.ts'
import { hasOneProgram, isCostAlone } from '../judgement/comparison.ts'
import type { Decided } from '../judgement/decide-comparison.ts'
import { ruleOnStored } from '../judgement/former-comparison.ts'
import { shortfallClause, statementOf } from './headline.ts'
import { sectionSentences } from './section-blocks.ts'

export const VERDICT_WORDS: Readonly<Record<Verdict | Answer, string>> = {
  regression: 'Regression',
  improvement: 'Improvement',
  equivalent: 'Equivalent',
  inconclusive: 'Inconclusive',
  'no-regression': 'No regression',
  'not-measured': 'Not measured',
}

export const IDLE_NOTE = 'No application updates were published; --updates adds them'

/** The stored decision. Comparisons of earlier releases and of `compareSides` have none, and are decided now. */
export function decisionOf(comparison: Comparison): ComparisonDecision {
  return comparison.decision ?? worded({ comparison, ruling: ruleOnStored(comparison) })
}

/** The comparison as it is stored: with its decision in words. */
export function withDecision(judged: Decided): Comparison {
  return { ...judged.comparison, decision: worded(judged) }
}

function worded({ comparison, ruling }: Decided): ComparisonDecision {
  const { sentence: missing, answer, ...decision } = ruling
  const { result, details, nextStep } = statementOf(comparison, answer)
  return {
    ...decision,
    answer,
    sentence: decision.mark === 'good' || !nextStep ? result : `${result}; ${nextStep}`,
    // Advice ends with a full stop, and a stored detail does not.
    details: [...details, comparison.rttPreventedBy ? '' : missing]
      .filter(Boolean)
      .map((text) =>
        (startsWithName(text, comparison) ? text : asSentence(text)).replace(/\.$/, ''),
      ),
    ...(answer !== comparison.verdict && { label: VERDICT_WORDS[answer] }),
  }
}

/** A name from the user's file keeps its case. */
function startsWithName(text: string, { metrics = [] }: Comparison): boolean {
  return metrics.some(({ series, title }) => series && text.startsWith(`${title} `))
}

/** The answer of the timed runs, for the time until the explanation is ready. It has no mark, which that may still change. */
export function interimText(comparison: Comparison): string {
  const { answer } = ruleOnStored(comparison)
  return `${VERDICT_WORDS[answer]}: ${statementOf(comparison, answer).result}.`
}

/** One sentence per primary metric, starting with those that decided the verdict. Never empty. */
export function verdictSentences(comparison: Comparison): string[] {
  const { metrics, verdict, reason, failures, sections } = comparison
  if (comparison.isIdentical || isCostAlone(comparison)) {
    const { answer } = ruleOnStored(comparison)
    return [`${asSentence(statementOf(comparison, answer).result)}.`]
  }
  if (sections) return sectionSentences(comparison).map((text) => `${asSentence(text)}.`)
  if (failures && (failures.blamed === 'candidate' || reason !== undefined))
    return [`${asSentence(failuresText(failures))}.`]
  if (reason !== undefined) return [`${asSentence(shortfallClause(comparison, reason))}.`]
  const primary = metrics.filter(({ role }) => role === 'primary')
  const decisive = primary.filter((metric) => metric.verdict === verdict)
  const others = primary.filter((metric) => metric.verdict !== verdict)
  if (primary.length === 0) return ['None of the primary metrics was measured.']
  return [...decisive, ...others].map((metric) =>
    sentence(hasOneProgram(comparison) ? { ...metric, blocksToDecide: null } : metric),
  )
}

function sentence(metric: MetricComparison): string {
  const { title, verdict, interval, change, reason, blocksToDecide } = metric
  if (change === null) return `${title} is ${verdict}: ${reason}.`
  const ofEstimate = `${verdict} at ${changeText(metric, change)}`
  const notes = [
    interval && `95 % interval: ${changeIntervalText(metric, interval)}`,
    `margin ${marginText(metric)}`,
    reason,
    blocksToDecide && `about ${plural(blocksToDecide, 'block')} in total should be enough`,
  ]
  const result = isChange(verdict) ? differencePhrase(metric, false) : ofEstimate
  return `${title} is ${result} (${notes.filter(Boolean).join('; ')}).`
}
