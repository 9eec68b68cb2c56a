/**
 * The wording of a comparison. Its headline is one sentence: the most important result, and the next step unless all is
 * well. Whatever else is established follows in the details, or in the table.
 */

import { costNextStep, costSentences } from '../../cost/report/cost-text.ts'
import { asSentence } from '../../documents/document.ts'
import { plural } from '../../formatting/format.ts'
import {
  boundClause,
  changeClause,
  changeIntervalText,
  changeText,
  marginText,
  sizeText,
} from '../../formatting/metric-text.ts'
import { failuresText } from '../../judgement/failures/failed-runs.ts'
import type {
  Change,
  Comparison,
  ComparisonDecision,
  MetricComparison,
  Verdict,
} from '../../records/comparison.ts'
import type { Cost } from '../../records/cost.ts'
import { ruleOnStored } from '../judgement/former-comparison.ts'
import { type JudgedStages, rulesOutRegression } from '../judgement/judge-stages.ts'
import { countsForVerdict } from '../metrics/compare-sides.ts'
import { beyondMargin, isNotWorse, isOnlyNotWorse } from '../metrics/leaning.ts'
import { isSuite, runsNeeded } from '../metrics/series-rules.ts'
import { isRequiredMetric } from '../sections/checks.ts'
import { caveatsOf } from './caveats.ts'
import { changeSentence, secondaryChanges, suspectClause } from './change-summary.ts'
import { isCostAlone, withCounts } from './counted-statement.ts'
import { identicalStatement } from './identical-text.ts'
import { leadingChange } from './leading-change.ts'
import { sectionHeadline, sectionSentences } from './section-blocks.ts'
import { isOnlyMoved, seriesStatement } from './series-statement.ts'
import { fromSentences, type Statement, sentencesOf } from './statement.ts'

export const VERDICT_WORDS: Readonly<Record<Verdict, string>> = {
  regression: 'Regression',
  improvement: 'Improvement',
  equivalent: 'Equivalent',
  inconclusive: 'Inconclusive',
}

export const IDLE_NOTE = 'No application updates were published; --updates adds them'

const INSTRUCTION =
  /^(?:add|build|check|choose|compare|continue|correct|find|fix|give|if|install|look|lower|make|measure|name|pass|raise|remove|run|set|stop|to|try|use)\b/i
const SEE_ALL = '--full has the details'

/** The stored decision. Comparisons of earlier releases and of `compareSides` have none, and are decided now. */
export function decisionOf(comparison: Comparison): ComparisonDecision {
  return comparison.decision ?? worded({ comparison, ruling: ruleOnStored(comparison) })
}

/** The comparison as it is stored: with its decision in words. */
export function withDecision(judged: JudgedStages): Comparison {
  return { ...judged.comparison, decision: worded(judged) }
}

function worded({ comparison, ruling }: JudgedStages): ComparisonDecision {
  const { sentence: missing, ...decision } = ruling
  const { label, result, nextStep = SEE_ALL, details } = statementOf(comparison)
  return {
    ...decision,
    sentence: decision.mark === 'good' ? result : `${result}; ${nextStep}`,
    details: [...details, missing].filter((text) => text !== '').map(asSentence),
    ...(label && { label }),
  }
}

/** The verdict of the timed runs, for the time until the explanation is ready. It has no mark, which that may still change. */
export function interimText(comparison: Comparison): string {
  const { label = VERDICT_WORDS[comparison.verdict], result } = statementOf(comparison)
  return `${label}: ${result}.`
}

function statementOf(comparison: Comparison): Statement {
  return withCounts({ ...qualifiedStatement(comparison), label: labelOf(comparison) }, comparison)
}

function labelOf(comparison: Comparison): string | undefined {
  const { verdict, metrics } = comparison
  if (comparison.isIdentical) return 'Nothing to compare'
  if (isOnlyMoved(comparison)) return 'Changed'
  const leading = leadingChange(comparison)
  if (leading?.isFirst) return `Secondary ${leading.change.verdict}`
  if (verdict === 'inconclusive') return labelOfIntervals(comparison)
  const seemsBetter = metrics.some((one) => isRequiredMetric(one.metric) && isOnlyNotWorse(one))
  return verdict === 'equivalent' && seemsBetter ? 'No regression' : undefined
}

/** An open verdict whose intervals say more than "inconclusive". A doubt about the runs is also one about their intervals. */
function labelOfIntervals(comparison: Comparison): string | undefined {
  const { reason, failures, sections, metrics, options } = comparison
  if (reason || failures || caveatsOf(comparison).length > 0) return undefined
  // The intervals of a suite are not adjusted for their number.
  if (isSuite(metrics) || metrics[0]?.series?.isDirectionUnknown) return undefined
  if (rulesOutRegression(comparison)) return 'No regression'
  const directions = metrics
    .filter((one) => countsForVerdict(one, options) && one.verdict === 'inconclusive')
    .map(beyondMargin)
  if (directions.includes('regression')) return 'Probable regression'
  const isBetter = directions.length > 0 && directions.every((one) => one === 'improvement')
  return isBetter && !sections ? 'Probable improvement' : undefined
}

/** One sentence per primary metric, starting with those that decided the verdict. Never empty. */
export function verdictSentences(comparison: Comparison): string[] {
  const { metrics, verdict, reason, failures, sections } = comparison
  if (comparison.isIdentical) return [`${asSentence(statementOf(comparison).result)}.`]
  if (sections) return sectionSentences(sections, metrics).map((text) => `${asSentence(text)}.`)
  if (isCostAlone(comparison)) {
    const { result, details } = statementOf(comparison)
    return [result, ...details].map((text) => `${asSentence(text)}.`)
  }
  if (failures && isDecidedByFailures({ failures, reason }))
    return [`${asSentence(failuresText(failures))}.`]
  if (reason !== undefined) {
    const measured = metrics.filter(({ change }) => change !== null)
    const lacksMetrics = measured.length > 0 && measured.every(({ role }) => role !== 'primary')
    const isUntimed = metrics.length === 0 && comparison.cost !== undefined
    return [
      lacksMetrics || isUntimed
        ? `${asSentence(reason)}.`
        : `There are too few valid runs: ${reason}.`,
    ]
  }
  const primary = metrics.filter(({ role }) => role === 'primary')
  const decisive = primary.filter((metric) => metric.verdict === verdict)
  const others = primary.filter((metric) => metric.verdict !== verdict)
  if (primary.length === 0) return ['None of the primary metrics was measured.']
  return [...decisive, ...others].map(sentence)
}

/** What a result without a regression does not cover, for a line below the table. Empty if there is nothing. */
export function scopeText(comparison: Comparison): string {
  if (comparison.isIdentical) return ''
  const { reason, unjudged, isIdle, cost } = comparison
  if (decisionOf(comparison).mark === 'bad' || reason !== undefined) return ''
  const ofAll = unjudged && [...unjudged, ...(cost ? [] : ['the cost in a large cluster'])]
  const parts = [
    ...(cost?.unjudged ?? []),
    ...(ofAll ? [`${new Intl.ListFormat('en-GB').format(ofAll)} (--all judges these)`] : []),
  ]
  if (parts.length > 0) return `Not judged: ${parts.join('; ')}.`
  return isIdle ? `${IDLE_NOTE}.` : ''
}

/** Qualifies what the verdict rests on with the caveats, and with the most important change in another measurement. */
function qualifiedStatement(comparison: Comparison): Statement {
  if (comparison.isIdentical) return identicalStatement(comparison)
  const sameProgram = comparison.flaws?.find(({ kind }) => kind === 'shared-file')
  if (sameProgram) {
    const result = `the change was not measured, because ${sameProgram.message}`
    return { result, nextStep: asNextStep(sameProgram.advice), details: [] }
  }
  const main = mainStatement(comparison)
  const caveats = caveatsOf(comparison)
  const leading = leadingChange(comparison)
  if (leading?.isFirst) {
    return {
      result: changeSentence(leading.change, comparison.metrics),
      nextStep:
        main.nextStep && leading.change.verdict === 'improvement'
          ? main.nextStep
          : stepFor(leading.change, comparison),
      details: [...caveats, main.result, ...main.details],
    }
  }
  if (comparison.verdict === 'regression' && !isOnlyMoved(comparison)) {
    const nextStep = leading ? `look at ${suspectClause(leading.change)}` : main.nextStep
    return { ...main, nextStep, details: [...main.details, ...caveats] }
  }
  const change = leading && changeSentence(leading.change, comparison.metrics)
  if (leading?.change.verdict === 'regression' && comparison.failures === undefined) {
    const result = `${main.result}, but ${change}`
    return {
      result,
      nextStep: stepFor(leading.change, comparison),
      details: [...caveats, ...main.details],
    }
  }
  const byChance = 'other measurements differ by chance, although both sides ran one program'
  const isChance = leading === undefined && hasOtherRegressions(comparison)
  const explained = change ? { ...main, result: `${main.result}, and ${change}` } : main
  return withCaveats(explained, [...caveats, ...(isChance ? [byChance] : [])], comparison)
}

/** A caveat qualifies a verdict. Without a verdict it comes first, because it is the likely reason. */
function withCaveats(
  main: Statement,
  [caveat, ...others]: readonly string[],
  { verdict, flaws = [], warnings = [] }: Comparison,
): Statement {
  if (caveat === undefined) return main
  const [first = caveat, ...rest] = sentencesOf(caveat)
  const { advice } = [...flaws, ...warnings].find(({ message }) => message === caveat) ?? {}
  const nextStep = asNextStep(advice) ?? main.nextStep
  const details = [...rest, ...others]
  if (verdict === 'inconclusive' || main.result === '')
    return { result: first, nextStep, details: [...details, main.result, ...main.details] }
  return {
    result: `${main.result}, but ${first}`,
    nextStep,
    details: [...details, ...main.details],
  }
}

/** What the verdict rests on: failed runs, the sections of `--all`, the cost, or the primary metrics. */
function mainStatement(comparison: Comparison): Statement {
  const { failures, sections, verdict, cost } = comparison
  if (cost !== undefined && isCostAlone(comparison))
    return {
      ...fromSentences(costAnswer(comparison, cost)),
      nextStep: costNextStep(comparison, cost),
    }
  const main = sections
    ? sectionStatement(comparison, sections)
    : (seriesStatement(comparison) ?? metricStatement(comparison))
  if (failures === undefined || (sections && verdict === 'regression')) return main
  const { result, details } = fromSentences([failuresText(failures)])
  const nextStep =
    failures.blamed === null
      ? 'measure again, with more --blocks'
      : "read the members' output in the traces folder"
  if (sections) return { result, nextStep, details: [...details, main.result] }
  const decided = comparison.metrics.filter(
    ({ role, verdict }) => role === 'primary' && verdict !== 'inconclusive',
  )
  const others = isDecidedByFailures(comparison) ? clausesOf(decided) : main.result
  // Runs that did not carry their updates keep their timings.
  const hasKept = failures.base.undelivered || failures.candidate.undelivered
  const ofOthers = others && `${hasKept ? 'With those runs' : 'In the other runs'}, ${others}`
  return { result, nextStep, details: [...details, ofOthers] }
}

function sectionStatement(
  { metrics, verdict, commits }: Comparison,
  sections: NonNullable<Comparison['sections']>,
): Statement {
  const nextSteps: Partial<Record<Verdict, string>> = {
    regression: commits ? 'the bisect command below finds the commit' : SEE_ALL,
    inconclusive: 'the table says why, and a longer --budget may decide',
  }
  const { result } = fromSentences([sectionHeadline(sections, metrics, verdict)])
  return { result, nextStep: nextSteps[verdict], details: [] }
}

function costAnswer({ failures, verdict, reason, flaws }: Comparison, cost: Cost): string[] {
  if (failures?.blamed === 'candidate') return [failuresText(failures)]
  if (reason !== undefined) return [reason]
  // More runs would not make the values of different work comparable.
  const isLessWork = verdict === 'inconclusive' && flaws?.some(({ kind }) => kind === 'less-work')
  const isOpposite = flaws?.some(({ kind }) => kind === 'cost-opposite')
  return [
    ...(isLessWork ? [] : costSentences(cost, isOpposite ? 'improvement' : verdict)),
    ...(failures ? [failuresText(failures)] : []),
  ]
}

function isDecidedByFailures({
  failures,
  reason,
}: Pick<Comparison, 'failures' | 'reason'>): boolean {
  return failures?.blamed === 'candidate' || reason !== undefined
}

/** States the metrics that have the comparison's verdict. The table has the others. */
function metricStatement(comparison: Comparison): Statement {
  const { metrics, verdict, reason, options, flaws = [], warnings = [] } = comparison
  const primary = metrics.filter((metric) => countsForVerdict(metric, options))
  if (reason !== undefined || primary.length === 0) {
    const [text = ''] = verdictSentences(comparison)
    const [first = '', ...rest] = sentencesOf(text.replace(/\.$/, ''))
    const advice =
      reason === undefined ? 'choose others with --primary' : (rest.at(-1) ?? warnings[0]?.advice)
    const details = rest.filter((one) => one !== advice || !INSTRUCTION.test(one))
    return { result: first, nextStep: asNextStep(advice), details }
  }
  // A finding already says why these are unknown.
  const isExplained = flaws.some(({ isUnmeasured }) => isUnmeasured)
  const stated = primary.filter(({ change }) => change !== null || !isExplained)
  const decisive = stated.filter((metric) => metric.verdict === verdict)
  const result = clausesOf(decisive.length > 0 ? decisive : stated)
  if (verdict !== 'inconclusive' || rulesOutRegression(comparison)) return { result, details: [] }
  return { result, nextStep: stepToDecide(decisive, options), details: [] }
}

function clausesOf(metrics: readonly MetricComparison[]): string {
  const clauseOf = (metric: MetricComparison): string =>
    metric.verdict === 'inconclusive' && metric.interval !== null && isNotWorse(metric)
      ? boundClause(metric, metric.interval)
      : changeClause(metric)
  return metrics.map(clauseOf).join(', and ')
}

/** Whether any measurement regressed although the overall verdict is not a regression. */
function hasOtherRegressions({ verdict, changes, metrics }: Comparison): boolean {
  return (
    verdict !== 'regression' &&
    secondaryChanges(changes, metrics).some((one) => one.verdict === 'regression')
  )
}

/** Says how many blocks would decide all of these metrics. */
function stepToDecide(
  undecided: readonly MetricComparison[],
  { design, sequential }: Comparison['options'],
): string | undefined {
  const measured = undecided.filter(({ change }) => change !== null)
  const [first] = measured
  if (first === undefined) return undefined
  const needed = measured.flatMap(({ blocksToDecide }) => blocksToDecide ?? [])
  const hasTooFew = Math.min(first.base.runs, first.candidate.runs) < runsNeeded(first)
  if (hasTooFew && needed.length < measured.length)
    return `measure at least ${runsNeeded(first)} runs of each side`
  if (needed.length < measured.length)
    return `more runs would hardly decide at the margin of ${marginText(first)}, so choose another --margin`
  const blocks = Math.max(...needed)
  if (design !== 'interleaved') return `about ${plural(blocks, 'run')} per side should decide`
  return `--measure --blocks ${blocks}${sequential ? ', or a larger --budget,' : ''} should decide`
}

/** What to do about a change outside the primary metrics. */
function stepFor({ kind, name, unit, per }: Change, { metrics }: Comparison): string {
  if (kind === 'function') return "look at it in the report's flame graph"
  const isOfRuns =
    kind === 'metric' &&
    metrics[0]?.series?.kind !== 'benchmark' &&
    per === undefined &&
    unit !== 'bare-rtts'
  return isOfRuns ? `confirm that with --primary ${name}` : 'check whether the commit intends that'
}

/** The first instruction in a finding's advice, as the end of a headline. Advice may begin with an explanation. */
function asNextStep(advice: string | null | undefined): string | undefined {
  const step = sentencesOf(advice?.replace(/\.$/, '') ?? '').find((one) => INSTRUCTION.test(one))
  return step?.replace(/^[A-Z]/, (letter) => letter.toLowerCase())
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
