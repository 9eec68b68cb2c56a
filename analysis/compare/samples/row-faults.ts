/** Finds the rows of a table that are malformed, or that say that their run failed. */

import type { Row } from './cells.ts'
import { isHeaded } from './headings.ts'
import { FAILURE, isCounter, UNANSWERED } from './rows.ts'
import { quoted } from './series.ts'
import { type Column, isMost, type TableColumn } from './table-column.ts'
import { meaningOf } from './units.ts'
import { isNumber } from './written-numbers.ts'

const SUCCESS =
  /^(?:|-|0|[23][0-2]\d|ok|true|yes|none|success(?:ful)?|succeeded|pass(?:ed)?|done|completed?|converged|good|best|valid|correct|verified|finished|measured|solved|optimal|feasible|accepted|keep|kept|stable|improved|baseline|[✓✔✅])$/i

/** Probes report these too. */
const ANSWERED = /^(?:up|alive|online|reachable|reply|pong|ack(?:ed)?|received|healthy|2\d\d OK)$/i
const FLAG = /^(?:[01]|true|false|yes|no)$/i
const HTTP_STATUS = /^[1-5]\d\d$/

/** An unquoted `1,894.1` adds a cell, and moves those after it. A note at the end of a row may be missing, or have commas. */
export function widthFault(
  { line, cells }: Row,
  table: readonly TableColumn[],
): string | undefined {
  const width = table.length
  if (cells.length === width) return undefined
  const isShifted = table.some(
    ({ role, index }) =>
      role === 'measurement' &&
      /^\p{L}/u.test(cells[index] ?? '') &&
      !FAILURE.test(cells[index] ?? ''),
  )
  const hasNoteWithCommas = table.at(-1)?.role === 'note' && !isNumber(cells[width - 1] ?? '')
  const isSurplusHarmless = cells.slice(width).some(Boolean) ? hasNoteWithCommas : !isShifted
  const isWhole =
    cells.length < width
      ? table.slice(cells.length).every(({ role }) => role === 'note')
      : isSurplusHarmless
  return isWhole ? undefined : `line ${line} has ${cells.length} cells instead of ${width}`
}

/** Rows without a number below numbered ones are a summary of some kind. Returns how many rows come before those. */
export function numberedRows({ cells }: Column): number {
  const numbered = cells.findLastIndex(isNumber) + 1
  return isCounter(cells.slice(0, numbered)) ? numbered : cells.length
}

/** A list of metrics often describes its run too, as in `cpu,Apple M2` or `merge,status,PASS`. */
export function remarkTest(table: readonly TableColumn[]): (row: Row) => boolean {
  const metric = table.find(({ name }) => /^(?:metric|key|parameter|property)$/i.test(name))
  if (metric === undefined || metric.role === 'measurement') return () => false
  const { index } = metric
  if (index > 0)
    return ({ cells }) => cells[index] === 'status' && /^(?:ok|pass)$/i.test(cells[index + 1] ?? '')
  const isText = (cell: string): boolean => /^"?\p{L}/u.test(cell) && !FAILURE.test(cell)
  return ({ cells }) => {
    const values = cells.slice(1).filter(Boolean)
    return values.length > 0 && values.every(isText)
  }
}

export type Failure = {
  readonly line: number
  /** The heading of the column that reports it. */
  readonly column: string
  /** `status=timeout`. */
  readonly text: string
  /** False for a word that is known neither as a success nor as a failure. */
  readonly isCertain: boolean
  /** The run counted errors, but went on. */
  readonly isPartial: boolean
  /** Its time is no latency: it certainly got no result. `status=1` means a success to some programs, and a failure to others. */
  readonly isLost: boolean
}

/** Whether a column whose heading the guess does not know, such as `timed_out` or `http_code`, has both successes and failures. */
export function marksFailures(column: Column): boolean {
  if (!isHeaded(column, 'failure', 'success', 'status') || meaningOf(column.name).unit) return false
  const cells = [...new Set(column.cells)]
  // `timeout` may be a setting, and `code` any number.
  const isPlain = (cell: string): boolean =>
    isHeaded(column, 'status') ? HTTP_STATUS.test(cell) || /^0+$/.test(cell) : FLAG.test(cell)
  const outcomes = new Set(cells.map(failureTest(column)))
  return cells.filter(isNumber).every(isPlain) && outcomes.has(true) && outcomes.has(false)
}

/**
 * Returns a reader of each row's failure, which is undefined if the run succeeded. A comparison is a gate, so it doubts an
 * unknown word, which a history takes for a grade.
 */
export function failureReader(
  outcomes: readonly Column[],
  measurements: readonly Column[],
  isHistory: boolean,
): (row: Row) => Failure | undefined {
  // A run that counted errors was aborted if it also has 0 for something that most runs have, such as its rows.
  const usuallyPositive = measurements.filter(
    ({ cells }) => outcomes.length > 0 && isMost(cells, (cell) => Number(cell) > 0),
  )
  const didWork = (cells: readonly string[]): boolean =>
    usuallyPositive.every(({ index }) => cells[index] !== '0')
  const tests = outcomes.map((column) => ({ column, hasFailed: failureTest(column) }))
  return ({ cells, line }) => {
    let doubt: Failure | undefined
    for (const { column, hasFailed } of tests) {
      const cell = cells[column.index] ?? ''
      const isFailed = hasFailed(cell)
      if (!(isFailed ?? !isHistory)) continue
      const isCertain = isFailed === true
      const isPartial = /^errors$/i.test(column.name) && isNumber(cell) && didWork(cells)
      const isCode = /^(?:status|outcome)$/.test(column.words) && /^[1-9]\d?$/.test(cell)
      const isLost = isCertain && !isPartial && !isCode
      const failure = {
        line,
        column: column.name,
        text: quoted(`${column.name}=${cell}`),
        isCertain,
        isPartial,
        isLost,
      }
      if (isCertain) return failure
      doubt ??= failure
    }
    return doubt
  }
}

/** The test gives undefined for an unknown word. */
function failureTest(column: Column): (cell: string) => boolean | undefined {
  // Among HTTP's codes, 0 is a request that got no response.
  const isHttp = column.cells.some((cell) => /^20\d$/.test(cell)) && isHeaded(column, 'status')
  const [isFailure, isSuccess] = [isHeaded(column, 'failure'), isHeaded(column, 'success')]
  return (cell) => {
    if (isHttp && cell === '0') return true
    if (isSuccess && FLAG.test(cell)) return /^(?:0|false|no)$/i.test(cell)
    if (isFailure || /^errors$/i.test(column.name))
      return !/^(?:|-|0|false|no|none|ok|null|nil|n\/a|nan)$/i.test(cell)
    return hasFailed(column.name, cell)
  }
}

function hasFailed(name: string, cell: string): boolean | undefined {
  if (/^(?:exit|rc$)/i.test(name) && isNumber(cell)) return Number(cell) !== 0
  if (/^(?:ok|success|passed)$/i.test(name) && isNumber(cell)) return cell === '0'
  if (/^result$/i.test(name) && (isNumber(cell) || /^false$/i.test(cell))) return false
  if (/^not.run$/i.test(cell)) return undefined
  if (SUCCESS.test(cell.replace(/ \(.*\)$/, '')) || ANSWERED.test(cell)) return false
  if (UNANSWERED.test(cell)) return true
  return (
    FAILURE.test(cell.replaceAll('_', ' ')) || /^(?:false|-\d+|[✗✘❌])$/i.test(cell) || undefined
  )
}
