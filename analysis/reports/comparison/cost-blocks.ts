/** The cost of a member in a comparison's report: one row for each phase, then the cause, then every value. */
import { ABSENT, formatCount } from '../../formatting/format.ts'
import { shellWord } from '../../formatting/shell-word.ts'
import { type CostCell, cellsOf, isListed, leadingCell } from '../../judgement/cost/judge-cost.ts'
import { MEASURES, mainMeasure, PHASES } from '../../metrics/cost/measures.ts'
import type { Comparison } from '../../records/comparison.ts'
import { COST_MEASURES, type Cost, type CostMeasure } from '../../records/cost.ts'
import { asideOf, type Block, type Cell, type Fact, part, presentOf, tableOf } from '../document.ts'
import { functionText, intervalText, ratioText, valueText } from './cost-text.ts'
import { VERDICT_TONES } from './verdict-tones.ts'

const FUNCTIONS_SHOWN = { leading: 3, other: 1 }

/** With `commits`, the report suggests a `bisect` command. */
export function costBlocks(
  cost: Cost,
  { commits, bisectFlags = [] }: Pick<Comparison, 'commits' | 'bisectFlags'>,
): Block[] {
  const cells = cellsOf(cost)
  const leading = leadingCell(cost, 'regression') ?? leadingCell(cost, 'improvement')
  const facts = [...functionFacts(cost, leading), ...growthFacts(cost, cells)]
  if (leading !== undefined && commits !== undefined) {
    const words = ['swimbench', 'bisect', ...commits, '--cost', ...bisectFlags]
    facts.push(['Find', words.map(shellWord).join(' ')])
  }
  const hasUndecided = cells.some((cell) => markOf(cell) === '?')
  return presentOf([
    phaseTable(cost, cells, leading),
    asideOf(
      cells.length === 0
        ? ''
        : `~ is no change beyond the spread of the runs${hasUndecided ? ', and ? a spread that is wider than the margin' : ''}.`,
    ),
    facts.length === 0 ? undefined : { kind: 'facts', facts },
    part('detail', 'cost', 'All costs', [valueTable(cells)]),
  ])
}

/** Only the main measure and that of the headline have their values here, so that the table fits a terminal. */
function phaseTable(
  cost: Cost,
  cells: readonly CostCell[],
  leading: CostCell | undefined,
): Block | undefined {
  const measures = COST_MEASURES.filter((one) => cells.some(({ measure }) => measure === one))
  const hasValues = (measure: CostMeasure): boolean =>
    measure === mainMeasure(cost) || measure === leading?.measure
  const isChanged = (measure: CostMeasure): boolean =>
    cells.some((cell) => cell.measure === measure && isListed(cell))
  const rows = cost.phases.map(({ name }): Cell[] => [
    name,
    PHASES[name].per?.split(' ').at(-1) ?? 'member',
    ...measures.map((measure) => {
      const cell = cells.find((one) => one.phase === name && one.measure === measure)
      return cell === undefined ? ABSENT : cellOf(cell, hasValues(measure))
    }),
  ])
  const columns = ['phase', 'per', ...measures.map((measure) => MEASURES[measure].heading)]
  const ranks = measures.map((one, index) => (hasValues(one) || isChanged(one) ? 0 : 1 + index))
  return tableOf(
    'Cost of one member',
    { columns, rows },
    { texts: [0, 1], ranks: [0, 0, ...ranks] },
  )
}

function cellOf(cell: CostCell, hasValues: boolean): Cell {
  const [before, after] = [cell.base, cell.candidate].map((one) => valueText(cell.measure, one))
  const values = isListed(cell) ? `${before} → ${after}  ` : `${after}  `
  const text = `${hasValues ? values : ''}${markOf(cell)}`
  const hasChanged = cell.verdict === 'regression' || cell.verdict === 'improvement'
  return hasChanged ? { text, tone: VERDICT_TONES[cell.verdict] } : text
}

function markOf(cell: CostCell): string {
  if (isListed(cell)) return ratioText(cell.change)
  return cell.verdict === 'inconclusive' ? '?' : '~'
}

/** A function that changed in several phases is named once. */
function functionFacts({ functions }: Cost, leading: CostCell | undefined): Fact[] {
  const shown = [...Map.groupBy(functions, ({ phase }) => phase)].flatMap(([phase, ofPhase]) =>
    ofPhase.slice(0, FUNCTIONS_SHOWN[phase === leading?.phase ? 'leading' : 'other']),
  )
  return shown
    .filter(({ name }, index) => shown.findIndex((one) => one.name === name) === index)
    .map((changed) => ['Where', functionText(changed)])
}

function growthFacts({ growth, members }: Cost, cells: readonly CostCell[]): Fact[] {
  const cell = cells.find((one) => one.phase === growth?.phase && one.measure === growth.measure)
  if (growth === undefined || cell === undefined) return []
  const smaller = `${ratioText(growth.change)} at ${formatCount(growth.members)} members`
  return [['Growth', `${smaller}, ${ratioText(cell.change)} at ${formatCount(members)}`]]
}

function valueTable(cells: readonly CostCell[]): Block | undefined {
  const rows = cells.map((cell): Cell[] => [
    cell.phase,
    MEASURES[cell.measure].heading,
    valueText(cell.measure, cell.base),
    valueText(cell.measure, cell.candidate),
    ratioText(cell.change),
    intervalText(cell),
    { text: cell.verdict, tone: VERDICT_TONES[cell.verdict] },
  ])
  const columns = ['phase', 'measure', 'base', 'candidate', 'change', '99.9 % interval', 'verdict']
  const look = { texts: [0, 1, 6], ranks: [0, 0, 0, 0, 0, 1, 2], rowsShort: rows.length }
  return tableOf('All costs', { columns, rows }, look)
}
