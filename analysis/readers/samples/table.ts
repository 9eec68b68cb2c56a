/** Reads one number per line, or one column of a table. */
import { isLabel, isNumeric, rowsOfOneKind } from './row-labels.ts'
import { type Column, isCounter, type Row, rowsOf } from './rows.ts'
import {
  chosenIndex,
  type ParsedSamples,
  Problems,
  quoted,
  type SeriesChoice,
  unchosen,
  unreadable,
} from './series.ts'
import {
  decimalMarkOf,
  isNumber,
  readNumber,
  SECONDS_PER_UNIT,
  timeUnit,
} from './written-numbers.ts'

const SIZE_UNIT = /^(?:[kmgt]i?b|b|bytes)$/i
const RATE =
  /per[ _-]?s(?:ec(?:ond)?)?\W*$|\/s(?:ec)?\W*$|(?:ops|req|requests|msgs|messages|updates|packets|bytes|[kmg]i?b)_s$|(?<![a-z])(?:throughput|bandwidth|[fqrt]ps|iops|[kmg]?bps)(?![a-z])/i

export function parseTable(text: string, choice: SeriesChoice): ParsedSamples {
  const { header, rows } = rowsOf(text)
  const width = header?.length ?? rows[Math.floor(rows.length / 2)]?.cells.length ?? 1
  if (width === 1) {
    const name = header?.[0] ?? ''
    if (choice.name !== undefined && chosenIndex([name], choice) === undefined)
      return unreadable(`it was read as one column, so #${quoted(choice.name)} chooses nothing`)
    if (isUndeclaredRate(name, choice)) return refusedRate(name)
    const namedUnit = unitInName(name)
    return { ...readColumn(rows, 0, undefined, new Problems()), ...(namedUnit && { namedUnit }) }
  }
  const columns = Array.from({ length: width }, (_, index) => ({
    index,
    name: header?.[index] || `column ${index + 1}`,
    cells: rows.map(({ cells }) => cells[index] ?? ''),
  }))
  const numeric = columns.filter(isNumeric)
  const column = chosenColumn(numeric, choice)
  if (column === undefined) return unchosen('columns', namesOf(numeric))
  if (isUndeclaredRate(column.name, choice)) return refusedRate(column.name)
  const problems = new Problems()
  const others = columns.filter((other) => other !== column)
  const whole = rowsOfOneKind(runRows(rows, others, problems), others, choice, problems).filter(
    ({ line, cells }) => {
      // An unquoted `1,894.1` adds a cell, and moves those after it.
      const isWhole = cells.length >= width && cells.slice(width).every((cell) => cell === '')
      if (!isWhole) problems.add(`line ${line} has ${cells.length} cells instead of ${width}`)
      return isWhole
    },
  )
  const read = readColumn(whole, column.index, unitInName(column.name), problems)
  const namedUnit = unitBeside(columns[column.index + 1])
  return { ...read, series: quoted(column.name), ...(namedUnit && { namedUnit }) }
}

/** Without a unit, less is better, so a rate would get the opposite verdict. */
function isUndeclaredRate(name: string, { unit }: SeriesChoice): boolean {
  return unit === undefined && RATE.test(name)
}

function refusedRate(name: string): ParsedSamples {
  return unreadable(
    `${quoted(name)} is a rate, so more is better. Say so with the unit: LABEL:/s=FILE`,
  )
}

/** The unit in a column that has nothing else, as `400 KB` is read. */
function unitBeside(column: Column | undefined): string | undefined {
  const [word = '', ...others] = new Set(column?.cells)
  if (others.length > 0) return undefined
  return SIZE_UNIT.test(word) ? word : timeUnit(word)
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
  const withUnit = measured.filter(({ name }) => unit !== undefined && unitInName(name) === unit)
  return withUnit.length === 1 ? withUnit[0] : undefined
}

function readColumn(
  rows: readonly Row[],
  index: number,
  columnUnit: string | undefined,
  problems: Problems,
): ParsedSamples {
  const entries = rows.map(({ cells }) => cells[index] ?? '')
  const mark = decimalMarkOf(entries)
  if (mark === undefined) {
    const at = entries.findIndex((entry) => entry.includes(',') && isNumber(entry))
    return unreadable(
      `line ${rows[at]?.line}: the comma in ${entries[at]} may separate thousands or decimals. Remove it, or write a decimal point`,
    )
  }
  const numbers = entries.map((entry) => readNumber(entry, mark))
  const unitCount = numbers.filter((number) => number && (number.unit ?? columnUnit)).length
  const hasUnits = unitCount > numbers.filter(Boolean).length / 2
  const values: number[] = []
  const units = new Set<string>()
  numbers.forEach((number, at) => {
    const unit = number?.unit ?? columnUnit
    if (number === undefined || hasUnits !== (unit !== undefined)) {
      const fault = number ? `has ${unit ? 'a' : 'no'} unit, unlike the others` : 'is not a number'
      problems.add(`line ${rows[at]?.line} ${fault}: ${quoted(entries[at] || 'an empty cell')}`)
      return
    }
    values.push(number.value * (SECONDS_PER_UNIT[unit ?? 's'] ?? 1))
    if (unit !== undefined) units.add(unit)
  })
  const stated = hasUnits && ({ unit: 's', writtenUnits: [...units] } as const)
  return { shape: 'values', lists: [values], ...problems, ...stated }
}

/** `ms` for `convergence_ms` or `Time (ms)`, but none for a rate such as `ops/s`. */
function unitInName(name: string): string | undefined {
  if (RATE.test(name) || /\/|per[ _]|ops|req|bytes/i.test(name)) return undefined
  const words = name.split(/[^\p{L}]+|(?<=\p{Ll})(?=\p{Lu})/u).filter((word) => word !== '')
  return timeUnit(words.at(-1) ?? '')
}

function namesOf(columns: readonly Column[]): string[] {
  return columns.map(({ name }) => name)
}
