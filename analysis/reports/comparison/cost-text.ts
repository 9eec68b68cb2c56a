/** The wording of `compare --cost`: its headline, and its values and functions as text. */
import { formatBytes, formatCount, formatDuration, formatNumber } from '../../formatting/format.ts'
import { changeText } from '../../formatting/metric-text.ts'
import { costClause, culpritOf, shortName } from '../../judgement/cost/describe-change.ts'
import { type CostCell, cellsOf, leadingCell } from '../../judgement/cost/judge-cost.ts'
import { MEASURES, mainMeasure, PHASES } from '../../metrics/cost/measures.ts'
import type { Verdict } from '../../records/comparison.ts'
import type { Cost, CostFunction, CostMeasure } from '../../records/cost.ts'
import { asSentence } from '../document.ts'

/** The sentences of the headline, without full stops. The first continues the verdict's label. */
export function costSentences(cost: Cost, verdict: Verdict): string[] {
  const size = `at ${formatCount(cost.members)} members`
  const [worse, better] = [leadingCell(cost, 'regression'), leadingCell(cost, 'improvement')]
  const leading = verdict === 'improvement' ? better : worse
  if (leading !== undefined && verdict !== 'inconclusive') {
    const culprit = culpritOf(cost, leading)
    return [
      `${costClause(leading)}, ${size}`,
      ...(culprit === undefined ? [] : [`The largest change is in ${culprit}`]),
      ...(better && leading === worse ? [`In return, ${costClause(better)}`] : []),
    ]
  }
  const undecided = cellsOf(cost).filter((cell) => cell.verdict === 'inconclusive')
  const main = MEASURES[mainMeasure(cost)].noun
  if (verdict === 'equivalent') {
    const isMainOpen = undecided.some(({ measure }) => measure === mainMeasure(cost))
    const caveat = `${formatCount(undecided.length)} of the values, marked ?, varied too much to show a small change`
    return [
      `${isMainOpen ? `an idle probe cycle takes the same ${main}` : `every phase takes the same ${main}`} within the margin, ${size}`,
      ...(undecided.length > 0 ? [asSentence(caveat)] : []),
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

export function valueText(measure: CostMeasure, value: number): string {
  const { unit } = MEASURES[measure]
  if (unit === 'seconds') return value === 0 ? '0' : formatDuration(value)
  if (unit === 'bytes') return formatBytes(Math.round(value))
  if (value >= 999_500) return `${formatNumber(value / 1e6)} M`
  if (value >= 999.5) return `${formatNumber(value / 1e3)} k`
  return value === 0 ? '0' : formatNumber(value)
}

export function ratioText(change: number): string {
  return changeText({ scale: 'ratio', unit: 'number' }, change)
}

export function intervalText({ interval }: CostCell): string {
  return interval.map(ratioText).join(' … ')
}

/** `(*Memberlist).recount  state.go:1290  0 → 196 k per replaced peer`. */
export function functionText(changed: CostFunction): string {
  const { name, phase, base, candidate, unit, file, line, caller } = changed
  const levels = [base, candidate].map((value) =>
    valueText(unit === 'seconds' ? 'cpuS' : 'instructions', value),
  )
  return [
    shortName(name),
    ...(file === undefined ? [] : [`(${file}:${line})`]),
    ...(caller === undefined ? [] : [`from ${shortName(caller)}`]),
  ]
    .join(' ')
    .concat(`: ${levels.join(' → ')}${unit === 'calls' ? ' calls' : ''} per ${PHASES[phase].per}`)
}

/** An undecided main measure keeps the verdict open. Any other does so only if it has probably changed. */
function openness(cost: Cost, { measure, change, interval: [low, high] }: CostCell): number {
  return Math.abs(change) / (high - low) + (measure === mainMeasure(cost) ? 0.2 : 0)
}
