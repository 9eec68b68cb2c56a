/** The wording of `compare --cost`: its headline, and its values and functions as text. */
import { formatCount } from '../../formatting/format.ts'
import { changeText } from '../../formatting/metric-text.ts'
import { type CostCell, cellsOf, isListed, leadingCell } from '../../judgement/cost/cost-cells.ts'
import {
  costClause,
  culpritOf,
  shortName,
  valueText,
} from '../../judgement/cost/describe-change.ts'
import { coverageClause } from '../../judgement/cost/describe-coverage.ts'
import { isUsuallyZero, MEASURES, mainMeasure, PHASES } from '../../metrics/cost/measures.ts'
import type { Verdict } from '../../records/comparison.ts'
import type { Cost, CostFunction, CostMeasure } from '../../records/cost.ts'
import { asSentence } from '../document.ts'

/** These vary by more than the margin, or are usually zero, so the summary has them only if they have changed. */
const SECONDARY: readonly CostMeasure[] = ['cpuS', 'residentBytes', 'syscalls']
const UNIT_MEASURES = {
  seconds: 'cpuS',
  calls: 'allocations',
  bytes: 'liveBytes',
  goroutines: 'goroutines',
} as const

/** The cells of the summary. The others are only in the table of all costs. */
export function summaryCells(cost: Cost): CostCell[] {
  const cells = cellsOf(cost)
  const changed = new Set(cells.filter(isListed).map(({ measure }) => measure))
  return cells.filter(
    ({ measure }) =>
      measure === mainMeasure(cost) ||
      changed.has(measure) ||
      !(SECONDARY.includes(measure) || isUsuallyZero(measure)),
  )
}

/** The sentences of the headline, without full stops. The first continues the verdict's label. */
export function costSentences(cost: Cost, verdict: Verdict): string[] {
  const size = `at ${formatCount(cost.members)} members`
  const [worse, better] = [leadingCell(cost, 'regression'), leadingCell(cost, 'improvement')]
  const coverage = [coverageClause(cost) ?? []].flat().map(asSentence)
  const leading = verdict === 'improvement' ? better : worse
  if (leading !== undefined && verdict !== 'inconclusive') {
    const culprit = culpritOf(cost, leading)
    return [
      `${costClause(leading)}, ${size}`,
      ...(culprit
        ? [`${culprit.hasMost ? 'Most of that' : 'The largest change'} is in ${culprit.name}`]
        : []),
      ...(verdict === 'improvement' ? coverage : []),
      ...(better && leading === worse ? [`In return, ${costClause(better)}`] : []),
    ]
  }
  const undecided = cellsOf(cost).filter((cell) => cell.verdict === 'inconclusive')
  const main = MEASURES[mainMeasure(cost)].noun
  if (verdict === 'equivalent') {
    const isMainOpen = undecided.some(({ measure }) => measure === mainMeasure(cost))
    const marked = summaryCells(cost).filter(
      (cell) => cell.verdict === 'inconclusive' && !isListed(cell),
    )
    const caveat = `${formatCount(marked.length)} of the values, marked ?, varied too much to show a small change`
    return [
      `${isMainOpen ? `an idle probe cycle takes the same ${main}` : `every phase takes the same ${main}`} within ${precisionText(cost)}, ${size}`,
      ...coverage,
      ...(marked.length > 0 ? [asSentence(caveat)] : []),
    ]
  }
  const [widest] = undecided.toSorted((a, b) => openness(cost, b) - openness(cost, a))
  if (widest === undefined) return better ? [`${costClause(better)}, ${size}`] : []
  const { subject } = PHASES[widest.phase]
  const { noun } = MEASURES[widest.measure]
  return [
    `the runs differ too much to tell, ${size}: for ${subject}, the change in ${noun} is ${ratioText(widest.change)} (${intervalText(widest)})`,
    'Try more --blocks, or a wider --margin',
  ]
}

export function ratioText(change: number): string {
  return changeText({ scale: 'ratio', unit: 'number' }, change)
}

/** The interval that decided the cell: a change needs 99.9 %, and equivalence 90 %. Waiting and leaks show their range. */
export function intervalText({
  measure,
  verdict,
  interval,
  equivalenceInterval,
}: CostCell): string {
  const text = (bounds: readonly number[]): string => bounds.map(ratioText).join(' … ')
  if (isUsuallyZero(measure)) return `${text(interval)} in all runs`
  const isEquivalence =
    equivalenceInterval !== undefined &&
    (verdict === 'equivalent' ||
      (verdict === 'inconclusive' && equivalenceInterval[0] * equivalenceInterval[1] <= 0))
  return isEquivalence ? `${text(equivalenceInterval)} at 90 %` : `${text(interval)} at 99.9 %`
}

/** The widest bound of the main measure's equivalent cells, rounded up to a whole percent. */
function precisionText(cost: Cost): string {
  const cells = cellsOf(cost).filter(
    ({ measure, verdict }) => measure === mainMeasure(cost) && verdict === 'equivalent',
  )
  const bounds = cells.flatMap(({ equivalenceInterval, margin }) => equivalenceInterval ?? [margin])
  return `${Math.ceil(100 * Math.max(0, ...bounds.map(Math.abs)) - 1e-9)} %`
}

/** `(*Memberlist).recount (state.go:1290, changed by this commit): 0 → 196 k per replaced peer`. */
export function functionText(changed: CostFunction): string {
  const { name, phase, base, candidate, unit, file, line, caller, isChanged, hasFeatures } = changed
  const levels = [base, candidate].map((value) =>
    valueText(unit ? UNIT_MEASURES[unit] : 'instructions', value),
  )
  const { per } = PHASES[phase]
  const where = [
    shortName(name),
    ...(file === undefined
      ? []
      : [`(${file}:${line}${isChanged ? ', changed by this commit' : ''})`]),
    ...(caller === undefined || isChanged ? [] : [`from ${shortName(caller)}`]),
  ]
  const amount = [
    levels.join(' → '),
    ...(unit === 'calls' || unit === 'goroutines'
      ? [candidate === 1 ? unit.slice(0, -1) : unit]
      : []),
    per === undefined ? 'retained' : `per ${per}`,
    ...(hasFeatures ? ['with optional features'] : []),
  ]
  return `${where.join(' ')}: ${amount.join(' ')}`
}

/** An undecided main measure keeps the verdict open. Any other does so only if it has probably changed. */
function openness(cost: Cost, { measure, change, interval: [low, high] }: CostCell): number {
  return Math.abs(change) / (high - low) + (measure === mainMeasure(cost) ? 0.2 : 0)
}
