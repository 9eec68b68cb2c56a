/** The wording of a comparison: the verdict first, then the result for each primary metric. */

import { plural } from '../../formatting/format.ts'
import {
  changeClause,
  changeIntervalText,
  changeText,
  sizeText,
} from '../../formatting/metric-text.ts'
import { failuresText } from '../../metrics/comparison/blame.ts'
import { countsForVerdict } from '../../metrics/comparison/compare-sides.ts'
import { flawsOf, rule } from '../../metrics/comparison/decide.ts'
import { BLOCKS_MIN } from '../../metrics/comparison/judge.ts'
import {
  type Comparison,
  type Decision,
  type MetricComparison,
  SAME_PROGRAM,
  type Verdict,
} from '../../records/comparison.ts'
import { asSentence } from '../document.ts'
import { sectionSentences } from './section-blocks.ts'

export const VERDICT_WORDS: Readonly<Record<Verdict, string>> = {
  regression: 'Regression',
  improvement: 'Improvement',
  equivalent: 'Equivalent',
  inconclusive: 'Inconclusive',
}

export const IDLE_NOTE = 'This holds for an idle cluster; --updates adds load'

/** The stored decision. Comparisons of earlier releases and of `compareSides` have none, and are decided now. */
export function decisionOf(comparison: Comparison): Decision {
  return comparison.decision ?? { ...rule(comparison), sentence: headline(comparison) }
}

/** One sentence per primary metric, starting with those that decided the verdict. Never empty. */
export function verdictSentences(comparison: Comparison): string[] {
  const { metrics, verdict, reason, failures, sections } = comparison
  if (sections) return sectionSentences(sections).map((text) => `${asSentence(text)}.`)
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

/** The text after the verdict label, such as "Regression": what changed or is ruled out, and then the caveats. */
export function headline(comparison: Comparison): string {
  const { verdict, unjudged } = comparison
  const flaws = flawsOf(comparison)
  const sameProgram = flaws.find(({ kind }) => kind === SAME_PROGRAM)
  if (sameProgram) return `The change was not measured: ${sameProgram.message}`
  const caveats = flaws.map(({ message }) => asSentence(message))
  const findings = findingSentences(comparison)
  const isOpen = verdict !== 'regression' && comparison.reason === undefined
  const idleNote = comparison.isIdle ? [IDLE_NOTE] : []
  return [
    ...(verdict === 'regression' ? [...findings, ...caveats] : [...caveats, ...findings]),
    ...(!isOpen
      ? []
      : unjudged
        ? [`Not judged: ${unjudged.join(', ')}; --all judges them`]
        : idleNote),
    ...(hasOtherRegressions(comparison) ? ['Other measurements got worse:'] : []),
  ].join('. ')
}

function findingSentences(comparison: Comparison): string[] {
  const { failures, metrics, sections, verdict } = comparison
  if (sections !== undefined) {
    const ofFailures = failures && verdict !== 'regression' ? [failuresText(failures)] : []
    const [first = '', ...rest] = [...ofFailures, ...sectionSentences(sections)]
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
  // A flaw already says why these are unknown.
  const isExplained = flaws.some(({ isUnmeasured }) => isUnmeasured)
  const stated = primary.filter(({ change }) => change !== null || !isExplained)
  const order: readonly Verdict[] = ['regression', 'improvement', 'equivalent', 'inconclusive']
  const clauses = order.flatMap((one) => stated.filter((metric) => metric.verdict === one))
  const undecided = primary.filter(
    (metric) => metric.verdict === 'inconclusive' && countsForVerdict(metric, options),
  )
  return [
    ...clauses.map((metric) => asSentence(changeClause(metric))),
    ...(verdict === 'inconclusive' ? advice(undecided, options) : []),
  ]
}

/** Whether any measurement regressed although the overall verdict is not a regression. */
export function hasOtherRegressions({ verdict, changes = [] }: Comparison): boolean {
  return verdict !== 'regression' && changes.some((one) => one.verdict === 'regression')
}

/** Explains why the first inconclusive metric is undecided, and how many blocks would decide them all. */
function advice(undecided: readonly MetricComparison[], options: Comparison['options']): string[] {
  const measured = undecided.filter(({ change }) => change !== null)
  const [first] = measured
  if (!first?.reason) return []
  const hasTooFew = Math.min(first.base.runs, first.candidate.runs) < BLOCKS_MIN
  const reason = hasTooFew
    ? first.reason
    : `A change of ${marginText(first)} is neither shown nor ruled out`
  const needed = measured.flatMap(({ blocksToDecide }) => blocksToDecide ?? [])
  if (needed.length < measured.length) return [asSentence(reason)]
  const blocks = Math.max(...needed)
  const remedy =
    options.design === 'interleaved'
      ? `--measure --blocks ${blocks}${options.sequential ? ', or a larger --budget,' : ''}`
      : `about ${plural(blocks, 'run')} per side`
  return [`${asSentence(reason)}; ${remedy} should decide`]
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

function marginText({ scale, unit, margin }: MetricComparison): string {
  const text = changeText({ scale, unit }, margin).replace(/^[+−]/, '')
  return `±${text.replace(/\.0 %$/, ' %')}`
}
