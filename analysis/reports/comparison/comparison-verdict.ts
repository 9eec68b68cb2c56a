/** The wording of a comparison: the verdict first, then the result for each primary metric. */

import { plural } from '../../formatting/format.ts'
import {
  changeClause,
  changeIntervalText,
  changeText,
  marginText,
  sizeText,
} from '../../formatting/metric-text.ts'
import { failuresText } from '../../judgement/failures/failed-runs.ts'
import { isRequiredMetric } from '../../judgement/sections/checks.ts'
import { caveatsOf, rule } from '../../judgement/verdicts/comparison.ts'
import { countsForVerdict } from '../../metrics/comparison/compare-sides.ts'
import { BLOCKS_MIN } from '../../metrics/comparison/judge.ts'
import { isOnlyNotWorse, leaningOf, reachesMargin } from '../../metrics/comparison/leaning.ts'
import type {
  Comparison,
  ComparisonDecision,
  MetricComparison,
  Verdict,
} from '../../records/comparison.ts'
import type { Cost } from '../../records/cost.ts'
import { asSentence } from '../document.ts'
import { changeSentence } from './change-summary.ts'
import { costSentences } from './cost-text.ts'
import { leadingChange } from './leading-change.ts'
import { sectionSentences } from './section-blocks.ts'

export const VERDICT_WORDS: Readonly<Record<Verdict, string>> = {
  regression: 'Regression',
  improvement: 'Improvement',
  equivalent: 'Equivalent',
  inconclusive: 'Inconclusive',
}

export const IDLE_NOTE = 'No application updates were published; --updates adds them'

const COST_NOTE = 'What a member spends in a large cluster was not counted; --cost does that'

/** The stored decision. Comparisons of earlier releases and of `compareSides` have none, and are decided now. */
export function decisionOf(comparison: Comparison): ComparisonDecision {
  if (comparison.decision) return comparison.decision
  const label = labelOf(comparison)
  return { ...rule(comparison, headline(comparison)), ...(label && { label }) }
}

/** Replaces the verdict's word where that would contradict the sentence after it. */
function labelOf(comparison: Comparison): string | undefined {
  const { verdict, metrics } = comparison
  const leading = leadingChange(comparison)
  if (leading?.isFirst) return `Secondary ${leading.change.verdict}`
  const seemsBetter = metrics.some((one) => isRequiredMetric(one.metric) && isOnlyNotWorse(one))
  return verdict === 'equivalent' && seemsBetter ? 'No regression' : undefined
}

/** One sentence per primary metric, starting with those that decided the verdict. Never empty. */
export function verdictSentences(comparison: Comparison): string[] {
  const { metrics, verdict, reason, failures, sections } = comparison
  if (sections) return sectionSentences(sections, metrics).map((text) => `${asSentence(text)}.`)
  if (comparison.cost) return resultSentences(comparison).map((text) => `${asSentence(text)}.`)
  if (failures && isDecidedByFailures({ failures, reason }))
    return [`${asSentence(failuresText(failures))}.`]
  if (reason !== undefined) {
    const measured = metrics.filter(({ change }) => change !== null)
    const lacksMetrics = measured.length > 0 && measured.every(({ role }) => role !== 'primary')
    return [lacksMetrics ? `${asSentence(reason)}.` : `There are too few valid runs: ${reason}.`]
  }
  const primary = metrics.filter(({ role }) => role === 'primary')
  const decisive = primary.filter((metric) => metric.verdict === verdict)
  const others = primary.filter((metric) => metric.verdict !== verdict)
  if (primary.length === 0) return ['None of the primary metrics was measured.']
  return [...decisive, ...others].map(sentence)
}

/** The text after the label, such as "Regression". It starts with the most important thing that is established. */
export function headline(comparison: Comparison): string {
  const sameProgram = comparison.flaws?.find(({ kind }) => kind === 'shared-file')
  if (sameProgram) return `The change was not measured: ${sameProgram.message}`
  return [...resultSentences(comparison), ...scopeSentences(comparison)].join('. ')
}

function resultSentences(comparison: Comparison): string[] {
  const { verdict, metrics, sections } = comparison
  const caveats = caveatsOf(comparison).map(asSentence)
  const findings = findingSentences(comparison)
  const sentences = verdict === 'regression' ? [...findings, ...caveats] : [...caveats, ...findings]
  const leading = leadingChange(comparison)
  if (leading === undefined) {
    const byChance = 'Other measurements differ, although both sides ran one program'
    return hasOtherRegressions(comparison) ? [...sentences, byChance] : sentences
  }
  const change = changeSentence(leading.change, metrics)
  if (!leading.isFirst) return sentences.toSpliced(1, 0, change)
  const ofVerdict = `The ${sections ? 'sections' : 'primary metrics'} are ${verdict}`
  return [change, ofVerdict, ...sentences.map(asSentence)]
}

/** What a result without a regression does not cover. */
function scopeSentences({ verdict, reason, unjudged, isIdle, cost }: Comparison): string[] {
  if (verdict === 'regression' || reason !== undefined) return []
  if (unjudged === undefined) return isIdle ? [IDLE_NOTE] : []
  const suggestsCost = cost === undefined && verdict !== 'improvement'
  return [
    `Not judged: ${unjudged.join(', ')}; --all judges them`,
    ...(suggestsCost ? [COST_NOTE] : []),
  ]
}

function findingSentences(comparison: Comparison): string[] {
  const { failures, metrics, sections, verdict, cost } = comparison
  if (cost !== undefined && sections === undefined) return costFindings(comparison, cost)
  if (sections !== undefined) {
    const ofFailures = failures && verdict !== 'regression' ? [failuresText(failures)] : []
    const [first = '', ...rest] = [...ofFailures, ...sectionSentences(sections, metrics)]
    return [
      comparison.flaws && verdict !== 'regression' ? asSentence(first) : first,
      ...rest.map(asSentence),
    ]
  }
  if (failures === undefined) return metricSentences(comparison)
  const decided = metrics.filter(
    ({ role, verdict }) => role === 'primary' && verdict !== 'inconclusive',
  )
  const [first, ...rest] = isDecidedByFailures(comparison)
    ? decided.map((metric) => changeClause(metric))
    : metricSentences(comparison)
  // Runs that did not carry their updates keep their timings.
  const hasKept = failures.base.undelivered || failures.candidate.undelivered
  const ofOthers = first ? [`${hasKept ? 'With those runs' : 'In the other runs'}, ${first}`] : []
  return [asSentence(failuresText(failures)), ...ofOthers, ...rest]
}

function costFindings({ failures, verdict, reason, flaws }: Comparison, cost: Cost): string[] {
  if (failures?.blamed === 'candidate') return [failuresText(failures)]
  if (reason !== undefined) return [reason]
  // More runs would not make the values of different work comparable.
  const isLessWork = verdict === 'inconclusive' && flaws?.some(({ kind }) => kind === 'less-work')
  const isOpposite = flaws?.some(({ kind }) => kind === 'cost-opposite')
  const [first, ...rest] = isLessWork
    ? []
    : costSentences(cost, isOpposite ? 'improvement' : verdict)
  const ofFailures = failures ? [asSentence(failuresText(failures))] : []
  if (first === undefined) return ofFailures
  // A finding comes first, unless the verdict is a regression.
  return [flaws && verdict !== 'regression' ? asSentence(first) : first, ...rest, ...ofFailures]
}

function isDecidedByFailures({
  failures,
  reason,
}: Pick<Comparison, 'failures' | 'reason'>): boolean {
  return failures?.blamed === 'candidate' || reason !== undefined
}

/** Conclusive results come before inconclusive ones. */
function metricSentences(comparison: Comparison): string[] {
  const { metrics, verdict, reason, options, flaws = [] } = comparison
  const primary = metrics.filter(({ role }) => role === 'primary')
  if (reason !== undefined || primary.length === 0)
    return verdictSentences(comparison).map((text) => text.replace(/\.$/, ''))
  // A finding already says why these are unknown.
  const isExplained = flaws.some(({ isUnmeasured }) => isUnmeasured)
  const stated = primary.filter(({ change }) => change !== null || !isExplained)
  const order: readonly Verdict[] = ['regression', 'improvement', 'equivalent', 'inconclusive']
  const undecided = primary.filter(
    (metric) => metric.verdict === 'inconclusive' && countsForVerdict(metric, options),
  )
  // While another metric keeps the verdict open, one that need not be settled is left to the table.
  const isBlocked = verdict === 'inconclusive' && undecided.length > 0
  const clauses = order
    .flatMap((one) => stated.filter((metric) => metric.verdict === one))
    .filter((metric) => !isBlocked || countsForVerdict(metric, options))
  return [
    ...clauses.map((metric) => asSentence(changeClause(metric))),
    ...(verdict === 'inconclusive' ? advice(undecided, options) : []),
  ]
}

/** Whether any measurement regressed although the overall verdict is not a regression. */
function hasOtherRegressions({ verdict, changes = [] }: Comparison): boolean {
  return verdict !== 'regression' && changes.some((one) => one.verdict === 'regression')
}

/** Explains why the first inconclusive metric is undecided, and how many blocks would decide them all. */
function advice(undecided: readonly MetricComparison[], options: Comparison['options']): string[] {
  const measured = undecided.filter(({ change }) => change !== null)
  const [first] = measured
  if (!first?.reason) return []
  const hasTooFew = Math.min(first.base.runs, first.candidate.runs) < BLOCKS_MIN
  const reason = hasTooFew ? first.reason : whyUndecided(first)
  const needed = measured.flatMap(({ blocksToDecide }) => blocksToDecide ?? [])
  if (needed.length < measured.length) return [asSentence(reason)]
  const blocks = Math.max(...needed)
  const remedy =
    options.design === 'interleaved'
      ? `--measure --blocks ${blocks}${options.sequential ? ', or a larger --budget,' : ''}`
      : `about ${plural(blocks, 'run')} per side`
  return [`${asSentence(reason)}; ${remedy} should decide`]
}

function whyUndecided(metric: MetricComparison): string {
  return leaningOf(metric) !== undefined && reachesMargin(metric)
    ? 'There are too few runs to confirm that'
    : `That is not precise enough for the margin of ${marginText(metric)}`
}

function sentence(metric: MetricComparison): string {
  const interval =
    metric.interval === null
      ? ''
      : `95 % interval: ${changeIntervalText(metric, metric.interval)}; margin ${marginText(metric)}`
  switch (metric.verdict) {
    case 'regression':
    case 'improvement':
      return `${metric.title} ${changePhrase(metric)} (${interval}).`
    case 'equivalent':
      return `${metric.title} is the same within the margin: ${changeText(metric, metric.change)} (${interval}).`
    case 'inconclusive': {
      const why = metric.reason ?? 'the interval extends beyond the margin'
      const blocksNote =
        metric.blocksToDecide === null
          ? ''
          : `; about ${plural(metric.blocksToDecide, 'block')} in total should be enough`
      const intervalNote = interval === '' ? '' : ` (${interval})`
      const estimate =
        metric.change === null ? '' : `${changeText(metric, metric.change)}${intervalNote}, `
      return `${metric.title} is inconclusive: ${estimate}${why}${blocksNote}.`
    }
  }
}

function changePhrase({ change, scale, unit }: MetricComparison): string {
  if (change === null) return 'moved'
  const isHigher = change > 0
  if (scale === 'difference') {
    return `changed by ${changeText({ scale, unit }, change)}`
  }
  if (change >= 9) return `is ${sizeText(change)} as high`
  return `is ${sizeText(change)} ${isHigher ? 'higher' : 'lower'}`
}
