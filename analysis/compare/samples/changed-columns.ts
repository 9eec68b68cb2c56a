/**
 * Checks a layout against both sides of a comparison. One file cannot show whether a round number was chosen or measured,
 * so a column that is not compared, but differs between the sides, is measured after all or reported.
 */

import { quantile } from 'simple-statistics'
import { getOrInsert } from '../../records/get-or-insert.ts'
import { isConstant, isLooped, isRising } from './cell-patterns.ts'
import { isEvidentResult, isNamedResult } from './column-context.ts'
import { isHeaded } from './headings.ts'
import { layoutsOf, mayBeMeasured } from './layout.ts'
import { cellsIn } from './row-groups.ts'
import type { Series } from './series.ts'
import {
  columnsNamed,
  columnsWith,
  marksRuns,
  namesOf,
  type TableColumn,
  type TableLayout,
} from './table-column.ts'
import { meaningOf } from './units.ts'
import { isNumber, loneNumber } from './written-numbers.ts'

/** `measure`: compare it. `warn`: deny the ✓. `mention`: name it in the layout line. */
type Response = 'measure' | 'warn' | 'mention'
/** A column's numbers for one benchmark. */
type Sides = readonly [base: number[], candidate: number[]]

/** Noise hardly puts all of five values this far beyond all of five others, or a quartile of twenty beyond the other side's. */
const CLEAR_RATIO = 1.2
const RUNS_MIN = 5
const QUARTILE_RUNS_MIN = 20
/** The default margin of a comparison. */
const NOTABLE_RATIO = 1.05

/** Takes the series that are compared on each side. Returns the names of the other columns that differ. */
export function changedColumns(
  base: readonly Series[],
  candidate: readonly Series[],
): Record<Response, string[]> {
  const changed: Record<Response, string[]> = { measure: [], warn: [], mention: [] }
  const sides = [base, candidate].map(layoutsOf)
  const [one, other] = sides.map(([first]) => first)
  if (!one || !other || one.isOneColumn || other.isOneColumn) return changed
  const compared = [...new Set([...base, ...candidate].flatMap((own) => own.columnName ?? []))]
  const by = namesOf([...one.by, ...other.by])
  const names = columnsWith('key', one.columns).filter(
    ({ cells }) => !cells.some(isNumber) && !isConstant(cells),
  )
  for (const column of one.columns) {
    const { name, role } = column
    if (compared.includes(name) || (column.decidedBy === 'user' && role === 'key')) continue
    // Two kinds of row in one table are meant to differ in their settings.
    if (one.selecting && (column === one.selecting || !isNamedResult(column))) continue
    // A column that divides the rows may only repeat a column of names.
    const divides = by.includes(name)
    const keys = divides ? [...by, ...namesOf(names)].filter((key) => key !== name) : by
    const known = new Map<string, Map<string, Sides>>()
    const numbersOf = (own: string): Map<string, Sides> =>
      getOrInsert(known, own, () => numbersByKeys(own, keys, sides))
    const isAccompanied = (key: string, sign: number): boolean =>
      compared.some((own) => {
        const shift = shiftOf(numbersOf(own).get(key), 0.5, NOTABLE_RATIO)
        return shift === (areOpposed(name, own) ? -sign : sign)
      })
    const response = responseTo(column, numbersOf(name), divides, isAccompanied)
    if (response) changed[response].push(name)
  }
  return changed
}

function responseTo(
  column: TableColumn,
  benchmarks: ReadonlyMap<string, Sides>,
  divides: boolean,
  isAccompanied: (benchmark: string, sign: number) => boolean,
): Response | false {
  const all = [...benchmarks.values()]
  const isNamed = isNamedResult(column)
  if (!all.some(([one, other]) => lacksSome(one, other) || lacksSome(other, one))) return false
  if (isHeaded(column, 'repetitions', 'derived')) return !column.known && 'mention'
  const isMislabelled = wasMeasured(column, all)
  if (describesRuns(column) && !isMislabelled) return false
  const isOpen = isMislabelled || mayBeMeasured(column)
  const isDetail = isHeaded(column, 'spread', 'extreme') && column.role !== 'key'
  const isFixed = all.flat().every((values) => new Set(values).size === 1)
  if (isFixed && isOpen && !isDetail && !column.known && (isNamed || column.role === 'key'))
    return 'measure'
  // A sweep may gain or lose values. If it exchanges them, they may be results.
  if (divides)
    return (
      isOpen &&
      all.some(([one, other]) => lacksSome(other, one) && (isNamed || lacksSome(one, other))) &&
      'warn'
    )
  if (!isOpen && column.cells.some(isNumber)) return 'mention'
  const { better } = meaningOf(column.name)
  const harmless =
    better === 'higher' ? 1 : better === 'lower' || isHeaded(column, 'spread') ? -1 : 0
  const isWorse = ([benchmark, values]: [string, Sides]): boolean => {
    const sign = clearShiftOf(values, isFixed)
    // A maximum that rises with its mean says nothing new.
    return sign !== 0 && sign !== harmless && !isAccompanied(benchmark, sign)
  }
  return [...benchmarks].some(isWorse) ? 'warn' : isFixed && !isDetail && 'mention'
}

/** Such a column is expected to differ between two files. */
function describesRuns(column: TableColumn): boolean {
  if (isHeaded(column, 'date', 'note')) return true
  return marksRuns(column) && (!isNamedResult(column) || isHeaded(column, 'clock'))
}

/** Below `build`, `release` or `parse_date_ms` there may be times. Unlike a run's number or version, those go up and down. */
function wasMeasured(column: TableColumn, benchmarks: readonly Sides[]): boolean {
  const isClock = isHeaded(column, 'clock') || /stamp|^ts$/.test(column.words)
  if (!describesRuns(column) || column.known || isClock) return false
  if (!isEvidentResult(column) && !isHeaded(column, 'duration')) return false
  const wavers = (cells: string[]): boolean =>
    !isRising(cells) && !isRising(cells.toReversed()) && !isLooped(cells)
  return benchmarks.flat().some((values) => wavers(values.map(String)))
}

/** A time falls when a rate rises. A bare `max` goes with either. */
function areOpposed(detail: string, compared: string): boolean {
  const [one, other] = [meaningOf(detail), meaningOf(compared)]
  return one.unit !== undefined && (one.better === 'higher') !== (other.better === 'higher')
}

export function lacksSome<T>(values: readonly T[], wanted: readonly T[]): boolean {
  const own = new Set(values)
  return wanted.some((one) => !own.has(one))
}

function clearShiftOf(sides: Sides, isFixed: boolean): number {
  const runs = Math.min(...sides.map(({ length }) => length))
  if (runs < RUNS_MIN) return 0
  return shiftOf(sides, runs < QUARTILE_RUNS_MIN ? 0 : 0.25, isFixed ? NOTABLE_RATIO : CLEAR_RATIO)
}

/** 1 if the candidate lies above the base, -1 if below, and otherwise 0. `trim` is the share that is dropped at each end. */
function shiftOf([base, candidate]: Sides = [[0], [0]], trim: number, ratio: number): number {
  const isAbove = (one: number[], other: number[]): boolean =>
    quantile(one, trim) > ratio * quantile(other, 1 - trim)
  return Number(isAbove(candidate, base)) - Number(isAbove(base, candidate))
}

/** Only for the benchmarks that both sides have. Numbers that no series could read count too, as in `time=4.1` and `312K`. */
function numbersByKeys(
  name: string,
  keys: readonly string[],
  sides: readonly TableLayout[][],
): Map<string, Sides> {
  const benchmarks = new Map<string, Sides>()
  for (const [side, layouts] of sides.entries())
    for (const { rows, columns } of layouts) {
      const [index, dividing] = [namesOf(columns).indexOf(name), columnsNamed(keys, columns)]
      for (const row of rows) {
        const number = loneNumber(row.cells[index]?.replace(/^\w+=|(?<=\d)[kKMGx,]$/g, '') ?? '')
        if (!number) continue
        const own = getOrInsert(benchmarks, cellsIn(row, dividing), (): Sides => [[], []])
        own[side]?.push(Math.abs(number.value) * (number.unit?.factor ?? 1))
      }
    }
  return new Map([...benchmarks].filter(([, both]) => both.every(({ length }) => length > 0)))
}
