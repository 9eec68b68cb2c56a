/** The cost of a member in a comparison's report: the cause and its picture, one row for each phase, and then every value. */

import {
  asideOf,
  type Block,
  type Cell,
  type Fact,
  part,
  presentOf,
  tableOf,
} from '../../documents/document.ts'
import { VERDICT_TONES } from '../../documents/verdict-tones.ts'
import { ABSENT, formatBytes, formatCount, plural } from '../../formatting/format.ts'
import { shellWord } from '../../formatting/shell-word.ts'
import type { Comparison } from '../../records/comparison.ts'
import {
  type ChangedFunction,
  COST_MEASURES,
  type Cost,
  type CostMeasure,
} from '../../records/cost.ts'
import type { ProfileDiff } from '../../stacks/diff-profiles.ts'
import { diffSheetOf } from '../../stacks/graph/graph-sheet.ts'
import { type CostCell, cellsOf, findCell, isListed, leadingCell } from '../judgement/cost-cells.ts'
import { costClause, valueText } from '../judgement/describe-change.ts'
import { isUnreached } from '../judgement/describe-coverage.ts'
import { isUsuallyZero, MEASURES, mainMeasure, PHASES } from '../metrics/measures.ts'
import { functionPlace, functionText, intervalText, ratioText, summaryCells } from './cost-text.ts'

const FUNCTIONS_SHOWN = { leading: 3, other: 1 }
/** Why a changed function did not run in a phase. */
const COVERAGE_LABELS: Readonly<Record<NonNullable<ChangedFunction['because']>, string>> = {
  'start-up': 'Start-up only',
  absent: 'Not in member',
  unloaded: 'Not loaded',
}

/** The cause of a change, and its picture. With `commits`, the report suggests a `bisect` command. */
export function costBlocks(
  cost: Cost,
  { commits, bisectFlags = [] }: Pick<Comparison, 'commits' | 'bisectFlags'>,
  picture?: ProfileDiff,
): Block[] {
  const leading = leadingCell(cost, 'regression') ?? leadingCell(cost, 'improvement')
  const facts = [
    ...functionFacts(cost, leading),
    ...tradeFacts(cost, leading),
    ...soakFacts(cost, leading),
    ...growthFacts(cost),
  ]
  if (leading !== undefined && commits !== undefined) {
    const words = ['swimbench', 'bisect', ...commits, '--cost', ...bisectFlags]
    facts.push(['Find', words.map(shellWord).join(' ')])
  }
  return presentOf([
    facts.length === 0 ? undefined : { kind: 'facts', facts },
    picture && {
      kind: 'graph',
      sheets: [{ ...diffSheetOf(picture), label: picture.title }],
      inWords: [],
    },
  ])
}

/** Every phase, every changed function and every value. */
export function costDetails(cost: Cost): Block[] {
  const cells = summaryCells(cost)
  const leading = leadingCell(cost, 'regression') ?? leadingCell(cost, 'improvement')
  const hasUndecided = cells.some((cell) => markOf(cell) === '?')
  const legend = `~ is no change beyond the spread of the runs${hasUndecided ? ', and ? a spread that is wider than the margin' : ''}.`
  const features = Object.keys(cost.secondProfile?.features ?? {}).join(', ')
  const table = phaseTable(cost, cells, leading)
  return presentOf([
    part('detail', 'member-cost', 'Cost by phase', [
      table,
      table && asideOf(`${legend}${features && ` Phases with + had these features: ${features}.`}`),
    ]),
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

/**
 * A function that changed in several phases is named once. Leaked bytes are traced in a short, sampled run, whose figure
 * would contradict the soak's in the headline.
 */
function functionFacts({ functions }: Cost, leading: CostCell | undefined): Fact[] {
  const shown = [...Map.groupBy(functions, ({ phase }) => phase)].flatMap(([phase, ofPhase]) =>
    ofPhase.slice(0, FUNCTIONS_SHOWN[phase === leading?.phase ? 'leading' : 'other']),
  )
  return shown
    .filter(({ name }, index) => shown.findIndex((one) => one.name === name) === index)
    .map((changed) => {
      const isLeak = leading?.measure === 'leakedBytes' && changed.phase === leading.phase
      return ['Where', isLeak ? functionPlace(changed) : functionText(changed)]
    })
}

/** What has moved against the headline's change. */
function tradeFacts(cost: Cost, leading: CostCell | undefined): Fact[] {
  const cells = cellsOf(cost)
  const better = leading?.verdict === 'regression' ? leadingCell(cost, 'improvement') : undefined
  const [priced] = cells
    .filter((cell) => cell.pricedChange !== undefined && isListed(cell))
    .toSorted((a, b) => b.change - a.change)
  const reused = cells.find(({ isReused }) => isReused)
  const texts = presentOf([
    better && costClause(better),
    priced &&
      `${costClause(priced)}, which is ${ratioText(priced.pricedChange ?? 0)} with the work of the garbage collector`,
    reused && `${costClause(reused)}, which is less than it no longer allocates`,
  ])
  return texts.map((text) => ['In return', text])
}

/** For how long a leak was followed, and what stopped growing. */
function soakFacts(cost: Cost, leading: CostCell | undefined): Fact[] {
  const workOf = ({ soakedWork = 0, phase }: CostCell): string =>
    plural(soakedWork, PHASES[phase].each)
  // One cache fills in the soak of every phase, so each resource is named once, with its largest size.
  const bySize = cellsOf(cost).toSorted((a, b) => (b.size ?? 0) - (a.size ?? 0))
  const sizes = [...Map.groupBy(bySize, ({ measure }) => measure).values()].flatMap(
    ([cell]): Fact[] => {
      if (cell?.size === undefined) return []
      const amount = `${(cell.measure === 'leakedBytes' ? formatBytes : formatCount)(cell.size)} more ${MEASURES[cell.measure].noun}`
      return [['Size', `${amount} after ${workOf(cell)}, which has levelled off and is no leak`]]
    },
  )
  const isLeak = leading?.verdict === 'regression' && leading.soakedWork !== undefined
  return isLeak ? [['Growth', `still growing after ${workOf(leading)}`], ...sizes] : sizes
}

function growthFacts(cost: Cost): Fact[] {
  const { growth, members } = cost
  const cell = growth && findCell(cost, growth)
  // The least value that counts depends on the size, and so would such a ratio.
  if (growth === undefined || cell === undefined || isUsuallyZero(cell.measure)) return []
  const smaller = `${ratioText(growth.change)} at ${formatCount(growth.members)} members`
  return [['Growth', `${smaller}, ${ratioText(cell.change)} at ${formatCount(members)}`]]
}

function changedTable({ changed = [] }: Cost): Block | undefined {
  const ranOf = (one: ChangedFunction): Cell => {
    if (one.unreachedLines) return `except line ${one.unreachedLines.join(', ')}`
    const text = one.ran ? 'yes' : one.because ? COVERAGE_LABELS[one.because].toLowerCase() : 'no'
    return isUnreached(one) ? { text, tone: 'attention' } : text
  }
  const rows = changed.map((one): Cell[] => [one.name, `${one.file}:${one.line}`, ranOf(one)])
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
