/** What the cells of a column show, whatever its heading. */
import { median } from 'simple-statistics'
import { isCounter } from './rows.ts'

/** Fewer measurements can be all different, and close together, by chance. */
const COUNTED_MIN = 20

const REVISION_CELL = /^v?\d+\.\d+\.\d|^v\d+\.\d/
/** `host-1f`, a machine of an Azure scale set, or a pod, whose suffix Kubernetes draws from these characters. */
const HOST_CELL = /^(?:host|node|pod|vm)-\d\w*$|-vmss\w{6}$|-[bcdfghj-np-tv-xz24-9]{5}$/
/** Runs of one benchmark rarely differ by this factor, and different benchmarks usually do. */
const RUNS_APART_MAX = 3
/** Results that follow a setting change by at least this factor, unlike those of a machine that warms up. */
const TREND_MIN = 1.5

export function isRevision(cell: string): boolean {
  return REVISION_CELL.test(cell) || isHash(cell)
}

export function isHash(cell: string): boolean {
  return /^(?=.*[a-f])(?=.*\d)[\da-f]{7,40}$/.test(cell)
}

/** Whether the cell is a body or a header in base64, which may hold secrets. A long name has fewer digits amid its letters. */
export function isEncoded(cell: string): boolean {
  if (cell.length % 4 !== 0 || !/^[A-Za-z\d+/]{60,}={0,2}$/.test(cell)) return false
  return cell.endsWith('=') || (cell.match(/[A-Za-z]\d[A-Za-z]/g)?.length ?? 0) > cell.length / 25
}

/** Whether most cells are words, unlike `node-3`, `pod-A`, `v1.2` and `3fa9c1d`. */
export function areWords(cells: readonly string[]): boolean {
  const stems = cells.map((cell) => (isRevision(cell) ? '' : cell.replace(/\P{L}|\b\w\b/gu, '')))
  return (
    new Set(stems.filter((stem) => /[^a-f]/.test(stem))).size > Math.max(1, new Set(cells).size / 2)
  )
}

/** Whether each row has a machine of its own, from one fleet. */
export function areHosts(cells: readonly string[]): boolean {
  const fleets = new Set(cells.map((cell) => cell.slice(0, cell.lastIndexOf('-'))))
  return fleets.size === 1 && !hasRepeats(cells) && cells.every((cell) => HOST_CELL.test(cell))
}

export function isConstant(cells: readonly string[]): boolean {
  return cells.every((cell) => cell === cells[0])
}

export function hasRepeats(cells: readonly string[]): boolean {
  return new Set(cells).size < cells.length
}

/** Whether the average cell stands in at least two rows. */
export function recurs(cells: readonly string[]): boolean {
  return new Set(cells).size <= cells.length / 2
}

/** Whether a cell comes back after a different one. A variant does, and a stage of a project's life does not. */
export function returns(cells: readonly string[]): boolean {
  return stretchCount(cells) > new Set(cells).size
}

/** How many stretches of equal cells there are. */
export function stretchCount(cells: readonly string[]): number {
  return cells.filter((cell, at) => cell !== cells[at - 1]).length
}

/** Whether the cells count, as `test 1`, `test 2` and `test 3` do, or `a`, `b` and `c`. */
export function isSerial(cells: readonly string[]): boolean {
  if (cells.length >= 3 && 'abcdefghijklmnopqrstuvwxyz'.startsWith(cells.join(''))) return true
  const stems = new Set(cells.map((cell) => cell.replace(/\d+/, '')))
  return stems.size === 1 && isCounter(cells.map((cell) => String(Number(/\d+/.exec(cell)?.[0]))))
}

export function isRising(cells: readonly string[]): boolean {
  return cells.every(
    (cell, at) => Number.parseFloat(cell) >= Number.parseFloat(cells[at - 1] ?? cell),
  )
}

/** Whether many whole numbers, in any order, fill their range as evenly as only a counter does. Some may be missing, and each client may count for itself. */
export function numbersRows(cells: readonly string[]): boolean {
  const whole = cells.filter((cell) => /^\d+$/.test(cell))
  if (whole.length < 0.95 * cells.length) return false
  const repeats = [...Map.groupBy(whole, Number)].sort(([a], [b]) => a - b)
  if (repeats.length < COUNTED_MIN) return false
  const range = (repeats.at(-1)?.[0] ?? 0) - (repeats[0]?.[0] ?? 0) + 1
  const evenMax = Math.round((1.25 * cells.length) / repeats.length)
  return range <= 2 * repeats.length && repeats.every(([, { length }]) => length <= evenMax)
}

/** A clock or a sequence number steps back now and then, because rows are written late or because it starts again. */
export function mostlyRises(cells: readonly string[]): boolean {
  const rises = cells.filter((cell, at) => Number(cell) > Number(cells[at - 1]))
  return rises.length > 0.7 * cells.length
}

/** Whether a long list grows clearly from each third to the next, as times do with the size of the input. A sorted list is no evidence. */
export function growsSteeply(cells: readonly string[]): boolean {
  const [first = 0, middle = 0, last = 0] = [0, 1, 2].map((third) =>
    median(
      cells
        .slice((third * cells.length) / 3, ((third + 1) * cells.length) / 3)
        .map(Number.parseFloat),
    ),
  )
  return first > 0 && middle > 2 * first && last > TREND_MIN * middle && !isRising(cells)
}

export function isSpreadWidely(cells: readonly string[]): boolean {
  const values = cells.map(Number.parseFloat).filter((value) => value > 0)
  const lowest = values.reduce((one, other) => Math.min(one, other), Number.POSITIVE_INFINITY)
  return values.some((value) => value > RUNS_APART_MAX * lowest)
}

/** Whether a person might have chosen the number, as `64`, `250`, `1e6`, `0.95` or `5%`. */
export function isRound(cell: string): boolean {
  const value = Math.abs(Number.parseFloat(cell))
  return (
    /^\d(?:5|\d?0+|\d50+)?$|^\d\.\d?5$|^0\.(?:0*\d5?|9+)$/.test(String(value)) ||
    (value > 0 && (value % 64 === 0 || Number.isInteger(Math.log2(value))))
  )
}

/** Whether several values occur, each as often as the others. */
export function isBalanced(cells: readonly string[]): boolean {
  const groups = [...Map.groupBy(cells, String).values()]
  return groups.length > 1 && groups.every(({ length }) => length === groups[0]?.length)
}

/** Whether nested loops could have written the cells, as `8 8 9 9` or `8 9 8 9`. */
export function isLooped(cells: readonly string[]): boolean {
  const values = [...new Set(cells)]
  const stretch = cells.findIndex((cell) => cell !== cells[0])
  return (
    values.length <= cells.length / 2 &&
    cells.length % (stretch * values.length) === 0 &&
    cells.every((cell, at) => cell === values[Math.floor(at / stretch) % values.length])
  )
}

/** Whether results could be runs of one benchmark: they have no steady trend, and their middle half lies close together. */
export function areAlike(cells: readonly string[]): boolean {
  const values = cells.map(Number.parseFloat).filter((value) => value > 0)
  if (values.length < 3) return !isSpreadWidely(cells)
  const sorted = values.toSorted((a, b) => a - b)
  const quarter = Math.floor(values.length / 4)
  const spread = (sorted.at(-1 - quarter) ?? 1) / (sorted[quarter] ?? 1)
  const steps = values.slice(1).map((value, at) => Math.sign(value - (values[at] ?? value)))
  const hasTrend = Math.abs(steps.reduce((sum, step) => sum + step, 0)) > steps.length / 2
  return spread < (hasTrend ? TREND_MIN : RUNS_APART_MAX)
}

/** Whether at least four values follow each other in steps that are equal but for rounding, as 0.8, 1.0, 1.2 and 1.4 do. */
export function isEvenlySpaced(cells: readonly string[]): boolean {
  const values = [...new Set(cells)].map(Number.parseFloat)
  const [first = 0, second = 0] = values
  return (
    values.length >= 4 &&
    values.every((value, at) => Math.abs((value - first) / (second - first) - at) <= 0.03 * at)
  )
}
