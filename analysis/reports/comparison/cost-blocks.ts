/** The cost of a member in a comparison's report: the cause and its picture, one row for each phase, and then every value. */
import { ABSENT, formatCount } from '../../formatting/format.ts'
import { shellWord } from '../../formatting/shell-word.ts'
import {
  type CostCell,
  cellsOf,
  findCell,
  isListed,
  leadingCell,
} from '../../judgement/cost/cost-cells.ts'
import { valueText } from '../../judgement/cost/describe-change.ts'
import { namesOf } from '../../judgement/cost/describe-coverage.ts'
import { isUsuallyZero, MEASURES, mainMeasure, PHASES } from '../../metrics/cost/measures.ts'
import type { ProfileDiff } from '../../metrics/profiles/diff-profiles.ts'
import type { Comparison } from '../../records/comparison.ts'
import { COST_MEASURES, type Cost, type CostMeasure } from '../../records/cost.ts'
import { asideOf, type Block, type Cell, type Fact, part, presentOf, tableOf } from '../document.ts'
import { diffSheetOf } from '../flamegraph/graph-sheet.ts'
import { functionText, intervalText, ratioText, summaryCells } from './cost-text.ts'
import { VERDICT_TONES } from './verdict-tones.ts'

const FUNCTIONS_SHOWN = { leading: 3, other: 1 }

/** With `commits`, the report suggests a `bisect` command. */
export function costBlocks(
  cost: Cost,
  { commits, bisectFlags = [] }: Pick<Comparison, 'commits' | 'bisectFlags'>,
  picture?: ProfileDiff,
): Block[] {
  const cells = summaryCells(cost)
  const leading = leadingCell(cost, 'regression') ?? leadingCell(cost, 'improvement')
  const facts = [...functionFacts(cost, leading), ...growthFacts(cost), ...coverageFacts(cost)]
  if (leading !== undefined && commits !== undefined) {
    const words = ['swimbench', 'bisect', ...commits, '--cost', ...bisectFlags]
    facts.push(['Find', words.map(shellWord).join(' ')])
  }
  const hasUndecided = cells.some((cell) => markOf(cell) === '?')
  const legend = `~ is no change beyond the spread of the runs${hasUndecided ? ', and ? a spread that is wider than the margin' : ''}.`
  const features = Object.keys(cost.secondProfile?.features ?? {}).join(', ')
  return presentOf([
    facts.length === 0 ? undefined : { kind: 'facts', facts },
    picture && {
      kind: 'graph',
      sheets: [{ ...diffSheetOf(picture), label: picture.title }],
      inWords: [],
    },
    phaseTable(cost, cells, leading),
    asideOf(
      cells.length === 0
        ? ''
        : `${legend}${features && ` Phases with + had these features: ${features}.`}`,
    ),
    part('detail', 'changed', 'Changed functions', [changedTable(cost)]),
    part('detail', 'cost', 'All costs', valueBlocks(cellsOf(cost))),
  ])
}

function phaseLabel({ phase, hasFeatures }: CostCell): string {
  return hasFeatures ? `${phase} +` : phase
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
  const rows = [...Map.groupBy(cells, phaseLabel)].map(([label, ofPhase]): Cell[] => [
    label,
    PHASES[ofPhase[0]?.phase ?? 'retained'].per?.split(' ').at(-1) ?? 'member',
    ...measures.map((measure) => {
      const cell = ofPhase.find((one) => one.measure === measure)
      return cell === undefined ? ABSENT : cellOf(cell, hasValues(measure))
    }),
  ])
  const columns = ['phase', 'per', ...measures.map((measure) => MEASURES[measure].heading)]
  // A narrow terminal loses the units of work first, and then unchanged measures from the right.
  const ranks = measures.map((one, index) => (hasValues(one) || isChanged(one) ? 0 : 1 + index))
  return tableOf(
    'Cost of one member',
    { columns, rows },
    { texts: [0, 1], ranks: [0, measures.length + 1, ...ranks] },
  )
}

function cellOf(cell: CostCell, hasValues: boolean): Cell {
  const [before = '', after = ''] = [cell.base, cell.candidate].map((one) =>
    valueText(cell.measure, one),
  )
  const values = isListed(cell) ? `${before} → ${after}` : after
  // A ratio to zero means nothing.
  const text = isUsuallyZero(cell.measure)
    ? isListed(cell)
      ? values
      : markOf(cell)
    : `${hasValues ? `${values}  ` : ''}${markOf(cell)}`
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

function growthFacts(cost: Cost): Fact[] {
  const { growth, members } = cost
  const cell = growth && findCell(cost, growth)
  // The least value that counts depends on the size, and so would such a ratio.
  if (growth === undefined || cell === undefined || isUsuallyZero(cell.measure)) return []
  const smaller = `${ratioText(growth.change)} at ${formatCount(growth.members)} members`
  return [['Growth', `${smaller}, ${ratioText(cell.change)} at ${formatCount(members)}`]]
}

/** If no changed function ran, the headline names them. */
function coverageFacts({ changed = [] }: Cost): Fact[] {
  if (!changed.some(({ ran }) => ran)) return []
  const unreached = changed.filter(({ ran }) => !ran)
  const partly = changed.flatMap(({ unreachedLines: [line] = [], ...one }) =>
    line === undefined ? [] : [{ ...one, line }],
  )
  return presentOf<Fact>([
    unreached.length === 0 ? undefined : ['Not run', namesOf(unreached)],
    partly.length === 0 ? undefined : ['Partly run', namesOf(partly)],
  ])
}

function changedTable({ changed = [] }: Cost): Block | undefined {
  const rows = changed.map(({ name, file, line, ran, unreachedLines }): Cell[] => [
    name,
    `${file}:${line}`,
    unreachedLines
      ? `except line ${unreachedLines.join(', ')}`
      : ran
        ? 'yes'
        : { text: 'no', tone: 'attention' },
  ])
  return tableOf(
    'Changed functions',
    { columns: ['function', 'place', 'ran'], rows },
    { texts: [0, 1, 2] },
  )
}

/** Most members never block or leak, so those measures would fill a third of the table with zeros. */
function valueBlocks(cells: readonly CostCell[]): (Block | undefined)[] {
  const isZero = ({ base, candidate, verdict }: CostCell): boolean =>
    base === 0 && candidate === 0 && verdict === 'equivalent'
  const zeros = [...Map.groupBy(cells, ({ measure }) => measure)]
    .filter(([, ofMeasure]) => ofMeasure.every(isZero))
    .map(([measure]) => measure)
  const names = zeros.map((measure) => MEASURES[measure].heading).join(', ')
  return [
    valueTable(cells.filter(({ measure }) => !zeros.includes(measure))),
    asideOf(names && `Zero on both sides in every phase: ${names}.`),
  ]
}

function valueTable(cells: readonly CostCell[]): Block | undefined {
  const rows = cells.map((cell): Cell[] => [
    phaseLabel(cell),
    MEASURES[cell.measure].heading,
    valueText(cell.measure, cell.base),
    valueText(cell.measure, cell.candidate),
    ratioText(cell.change),
    intervalText(cell),
    { text: cell.verdict, tone: VERDICT_TONES[cell.verdict] },
  ])
  const columns = ['phase', 'measure', 'base', 'candidate', 'change', 'interval', 'verdict']
  const look = { texts: [0, 1, 6], ranks: [0, 0, 0, 0, 0, 1, 2], rowsShort: rows.length }
  return tableOf('All costs', { columns, rows }, look)
}
