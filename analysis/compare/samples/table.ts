/** Reads one number per line, or a table with a series in each column of measurements. */
import type { Row } from './cells.ts'
import { readColumn, type Table, unitColumnOf } from './column.ts'
import { isLabel, isNumeric, isRunNumber, rowsOfOneKind } from './row-labels.ts'
import { type Column, isCounter, rowsOf } from './rows.ts'
import {
  choiceText,
  chosenIndex,
  fileOf,
  Problems,
  quoted,
  type SampleFile,
  type Series,
  type SeriesChoice,
  unreadable,
} from './series.ts'
import { meaningOf, timeUnit } from './units.ts'
import { isNumber, isSizeOrRate } from './written-numbers.ts'

/** A longer line is no row of a table, and is refused before it is split. */
const LONG_LINE = /^.{200000}/m

export function parseTable(text: string, choice: SeriesChoice): SampleFile {
  if (LONG_LINE.test(text))
    return unreadable('a line has 200,000 characters or more. Write one number per line')
  const { header, units, caption, rows } = rowsOf(text)
  const width = header?.length ?? rows[Math.floor(rows.length / 2)]?.cells.length ?? 1
  const columns = Array.from(
    { length: width },
    (_, index): Column => ({
      index,
      name: header?.[index] || `column ${index + 1}`,
      heading: header?.[index] || undefined,
      unitHeading: units?.[index],
      cells: rows.map(({ cells }) => cells[index] ?? ''),
    }),
  )
  const read = (column: Column): Series => seriesOf(column, { columns, caption }, rows, choice)
  if (width === 1) {
    if (choice.name !== undefined && chosenIndex([header?.[0] ?? ''], choice) === undefined)
      return unreadable(`it was read as one column, so #${quoted(choice.name)} chooses nothing`)
    if (choice.name === undefined && columns.every(isRunNumber))
      return unreadable('its only column numbers the runs. Add a column of measurements')
    return fileOf('column', columns.map(read), 0)
  }
  const { plain = [], sizes = [] } = Object.groupBy(columns.filter(isNumeric), ({ cells }) =>
    isSizeOrRate(cells.find(isNumber) ?? '') ? 'sizes' : 'plain',
  )
  const numeric = [...plain, ...sizes]
  const measured = numeric.filter((column) => !isLabel(column))
  // Beside another measurement, cells such as `4KB` are more often a setting, so they are chosen last.
  const column = chosenColumn(plain, choice) ?? chosenColumn(numeric, choice)
  if (column === undefined) {
    const empty = columns.filter(({ heading, cells }) => heading && cells.every((cell) => !cell))
    const wanted =
      measured.length === 0 ? empty.at(-1) : empty.find(({ name }) => name === choice.name)
    if (wanted) return unreadable(`the column ${quoted(wanted.name)} has no values`)
    if (numeric.length === 0) return unreadable('none of its columns has numbers')
  }
  return {
    kind: 'column',
    chosen: column && read(column),
    refusal: choiceText(
      'column',
      numeric.map(({ name }) => quoted(name)),
    ),
    // Columns without a header have no name by which another file could match them.
    all: () => measured.filter(({ heading }) => heading !== undefined).map(read),
    headingsWithoutValues: columns.flatMap((one) => (isNumeric(one) ? [] : (one.heading ?? []))),
  }
}

function seriesOf(
  column: Column,
  table: Table,
  rows: readonly Row[],
  choice: SeriesChoice,
): Series {
  const problems = new Problems()
  const width = table.columns.length
  const unitColumn = unitColumnOf(column, table.columns)
  const others = table.columns.filter((other) => other !== column && other !== unitColumn)
  const runs = rowsOfOneKind(runRows(rows, others, problems), others, choice, problems)
    .map((row, index) => ({ row, position: index + 1 }))
    .filter(({ row: { line, cells } }) => {
      // An unquoted `1,894.1` adds a cell, and moves those after it.
      const isWhole = cells.length >= width && cells.slice(width).every((cell) => cell === '')
      if (!isWhole) problems.add(`line ${line} has ${cells.length} cells instead of ${width}`)
      return isWhole
    })
  return readColumn(column, table, runs, problems)
}

/** The rows that are runs, the oldest first. A row without a number below numbered ones is a summary of some kind. */
function runRows(
  rows: readonly Row[],
  [first]: readonly Column[],
  problems: Problems,
): readonly Row[] {
  if (first?.index !== 0) return rows
  const { cells } = first
  const numbered = cells.findLastIndex(isNumber) + 1
  if (numbered < rows.length && isCounter(cells.slice(0, numbered))) {
    for (const { line } of rows.slice(numbered))
      problems.add(`line ${line} is not numbered, unlike the rows above it`)
    return rows.slice(0, numbered)
  }
  const isNewestFirst =
    cells.every((cell, at) => /^\d{4}-\d\d-\d\d/.test(cell) && cell <= (cells[at - 1] ?? cell)) &&
    cells[0] !== cells.at(-1)
  return isNewestFirst ? rows.toReversed() : rows
}

/** Without a name: the only column of measurements, or the one that the label or the unit names. */
function chosenColumn(numeric: readonly Column[], choice: SeriesChoice): Column | undefined {
  const measured = numeric.filter((column) => !isLabel(column))
  const candidates = choice.name === undefined ? measured : numeric
  const index = chosenIndex(namesOf(candidates), choice)
  if (index !== undefined || choice.name !== undefined) return candidates[index ?? -1]
  const unit = timeUnit(choice.unit ?? '')
  const withUnit = measured.filter(
    ({ name }) => unit !== undefined && meaningOf(name).unit?.name === unit,
  )
  return withUnit.length === 1 ? withUnit[0] : undefined
}

function namesOf(columns: readonly Column[]): string[] {
  return columns.map(({ name }) => name)
}
