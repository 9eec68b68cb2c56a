/**
 * Recognizes a table whose rows summarize values: a histogram, a list of percentiles or a cumulative distribution. Read as
 * samples, its buckets or its counts would give wrong percentiles, so it is refused.
 *
 * A heading such as `count` proves nothing, because a table of samples may have one too. The cells must agree: the
 * values are in order, and each has a weight beside it.
 */
import { median } from 'simple-statistics'
import { isSorted } from '../../statistics/dependence.ts'
import {
  hasRepeats,
  isConstant,
  isEvenlySpaced,
  isRound,
  isSpreadWidely,
  recurs,
} from './cell-patterns.ts'
import { isDate, isUnixTime } from './dates.ts'
import { isHeaded } from './headings.ts'
import { quoted } from './series.ts'
import { type Column, isMost, rowKeys } from './table-column.ts'
import { isFiller, meaningOf } from './units.ts'
import { loneNumber } from './written-numbers.ts'

type Cells = Pick<Column, 'name' | 'words' | 'heading' | 'cells'>
/** A column of numbers. A range counts as its lower edge. */
type Numbers = Cells & { readonly values: readonly number[] }

export const SINGLE_VALUES_ADVICE = 'Export the single values instead, one in each row'

const ROWS_MIN = 3
/** Of a longer table, only about so many rows are looked at. */
const ROWS_MAX = 10_000
/** Without a heading that names a bucket, fewer rows may be in order by chance. */
const ORDERED_ROWS_MIN = 5
/** The rows of so many benchmarks are tried, each by themselves. */
const GROUPS_MAX = 5
/** Without a header, so many clear steps must lead up to the largest count or away from it. */
const SLOPE_STEPS_MIN = 4
/** From so many buckets on, a histogram may be jagged, so the medians of its stretches are tried too. */
const FINE_BUCKETS_MIN = 50
const STRETCHES = 16
/** The last bucket of a histogram's tail has hardly any values, or far fewer than its peak. */
const TAIL_COUNT_MAX = 2
const PEAK_PER_TAIL_MIN = 200
/** Smaller whole numbers beside a latency are more likely to be its retries or hops. */
const PEAK_MIN = 20

const BUCKET = /\b(?:buckets?|bins?|le|edge|bounds?|lower|upper|low|high|from|to|range)\b/
const LATENCY = /\b(?:latency|latencies|lat|rtt|delay|duration|response|ping)\b/
/** The whole heading, because `retry_count` belongs to a single probe. */
const COUNT =
  /^(?:(?:n|nb|num|number|of|total|cum|cumulative|bucket|bin|sample|request|packet|probe|ping|event|op|call) )*(?:counts?|cnt|freq|frequency|occurr?ences|observations|hits|weight|n|num|number|samples|requests|packets|probes|pings|events|ops|calls)$/
const INDEX = /^(?:index|idx|i|id)$/
const SHARE =
  /^(?:(?:percent(?:age)?|pct|share|fraction|proportion|prob(?:ability)?|density|pdf|pmf|of|total|requests|samples|values) ?)+$/
const RANK = /\b(?:percentiles?|pctl|pctile|quantiles?|[ce]?cdf|cum|cumulative|served)\b|^[pq]$/
/** `p99`, `P99.9` or `99th percentile`. */
const PERCENTILE_CELL = /^(?:p(\d[\d.]*)|(\d[\d.]*)th(?: percentile)?)$/i
/** `10-20`, `[1, 2)`, `5ms to 10ms`, `<= 5` or `500+`. */
const RANGE_CELL =
  /^[[(]?(-?[\d.]+) ?[a-zµ]{0,2} ?(?:[-–~,]|\.\.|->|to) ?(?:[\d.]+ ?[a-zµ]{0,2}|\+?inf)[\])]?$|^[<>≤≥]=? ?([\d.]+) ?[a-zµ]{0,2}$|^([\d.]+) ?[a-zµ]{0,2}\+$/i

/**
 * `apart` names the columns that give each of their cells a series of its own. Such rows are not pooled, as those of
 * `p50` and `p99` are not in a comparison.
 */
export function summaryProblem(
  columns: readonly Cells[],
  apart: readonly string[] = [],
): string | undefined {
  const pooled = thinned(columns).filter(
    ({ name, cells }) => !apart.includes(name) || namesGroups(cells),
  )
  const keys = rowKeys(pooled.filter(({ cells }) => namesGroups(cells)))
  const groups = [...Map.groupBy(keys.keys(), (at) => keys[at]).values()].slice(0, GROUPS_MAX)
  const kinds = groups.map((rows) =>
    kindOf(pooled.map((one) => ({ ...one, cells: rows.map((at) => one.cells[at] ?? '') }))),
  )
  const kind = kindOf(pooled) ?? (isMost(kinds, Boolean) ? kinds.find(Boolean) : undefined)
  return kind && `it is ${kind}. ${SINGLE_VALUES_ADVICE}`
}

/** For a single row below headings such as `p50,p99`. Several such rows may be the course of each percentile. */
export function percentileRowProblem(columns: readonly Cells[]): string | undefined {
  const percentiles = columns.filter(({ words }) => /\bp(?:50|9\d+)\b/.test(words))
  if (percentiles.length < 2 || percentiles[0]?.cells.length !== 1) return undefined
  return `it is one row of percentiles. ${SINGLE_VALUES_ADVICE}`
}

/** Rows at even distances keep both the order and the shape of a distribution. */
function thinned(columns: readonly Cells[]): readonly Cells[] {
  const step = Math.ceil((columns[0]?.cells.length ?? 0) / ROWS_MAX)
  if (step <= 1) return columns
  return columns.map((one) => ({ ...one, cells: one.cells.filter((_, at) => at % step === 0) }))
}

/** Whether the cells could name the benchmarks of a table that has a histogram for each. Buckets recur too, but take turns. */
function namesGroups(cells: readonly string[]): boolean {
  if (!recurs(cells)) return false
  if (cells.every((cell) => Number.isNaN(numberIn(cell)))) return true
  const starts = cells.filter((cell, at) => cell !== cells[at - 1])
  const isInBlocks = new Set(starts).size === starts.length
  return isInBlocks && cells.length >= ORDERED_ROWS_MIN * starts.length
}

function kindOf(columns: readonly Cells[]): string | undefined {
  const numbers = columns
    .map((one) => ({ ...one, values: one.cells.map(numberIn).filter((it) => !Number.isNaN(it)) }))
    .filter(({ values, cells }) => values.length >= Math.max(ROWS_MIN, cells.length / 2))
    .filter(({ values }) => values.some((value) => value !== values[0]))
  const rank = numbers.find(isRank)
  if (rank && numbers.some((one) => one !== rank && isRankedValue(one, rank)))
    return `a list of percentiles: ${quoted(rank.name)} gives the share of the values up to each row`
  const weight = weightAmong(numbers, columns.some(marksSamples))
  return weight && `a histogram: ${quoted(weight.name)} says how many values each row stands for`
}

/** NaN unless the cell is a number, a range or a percentile. */
function numberIn(cell: string): number {
  const number = loneNumber(cell)
  if (number) return number.value * (number.unit?.kind === 'seconds' ? number.unit.factor : 1)
  return Number((PERCENTILE_CELL.exec(cell) ?? RANGE_CELL.exec(cell))?.slice(1).find(Boolean))
}

function isRank(column: Numbers): boolean {
  const { name, words, heading, cells, values } = column
  if (!isSorted(values) || values.some((value) => value < 0 || value > 100)) return false
  if (meaningOf(name).unit?.kind === 'seconds') return false
  if (RANK.test(words) && words.length > 1) return true
  // Without a heading that says so, the numbers must be the usual ones. `p1`, `p2` and `p3` may be peers.
  const mayBeRank = !heading || RANK.test(words) || SHARE.test(words) || words === ''
  const isLabelled = isMost(cells, (cell) => PERCENTILE_CELL.test(cell))
  const divisor = values.every((value) => value <= 1) ? 100 : 1
  const has = (percent: number): boolean => values.includes(percent / divisor)
  const isList = has(50) && (has(95) || has(99)) && !hasRepeats(cells) && !isEvenlySpaced(cells)
  const isCumulative =
    values.at(-1) === 1 && divisor > 1 && new Set(values).size >= ORDERED_ROWS_MIN
  return isLabelled ? isList : mayBeRank && (isList || isCumulative)
}

/** A percentile never falls as its rank rises. A row for the mean may stand among them. */
function isRankedValue({ cells, words }: Numbers, rank: Numbers): boolean {
  const ranked = cells.filter((_, at) => !Number.isNaN(numberIn(rank.cells[at] ?? '')))
  const values = ranked.map(numberIn).filter((value) => !Number.isNaN(value))
  return isSorted(values) && !isHeaded({ words }, 'counter', 'date')
}

/** Whether the column dates or numbers the rows, as in a table of samples. An index may number buckets too. */
function marksSamples({ words, cells }: Cells): boolean {
  if (BUCKET.test(words) || INDEX.test(words) || isConstant(cells)) return false
  return isHeaded({ words }, 'counter', 'date') || cells.every((it) => isDate(it) || isUnixTime(it))
}

/** The column that weighs the rows, if the others are the edges of buckets. */
function weightAmong(numbers: readonly Numbers[], hasRunMarks: boolean): Numbers | undefined {
  const weights = numbers.filter(isWeight)
  const others = numbers.filter((one) => !weights.includes(one) && !INDEX.test(one.words))
  const [weight] = weights
  if (weight && others.some(isBucket) && others.every(({ values }) => isSorted(values)))
    return weight
  if (hasRunMarks) return undefined
  if (weight === undefined) return unheadedWeight(numbers)
  // In `count,time_ms`, a count that only grows numbers the rows, or is the size of a benchmark's input.
  const isSetting =
    risesStrictly(weight.values) && (weight === numbers[0] || isEvenlySpaced(weight.cells))
  const isEdge = (one: Numbers): boolean => areEdges(one, weight) && mayBeCountedValue(one, weight)
  return !isSetting && others.length > 0 && others.every(isEdge) ? weight : undefined
}

function isWeight({ name, words, heading, values }: Numbers): boolean {
  if (!heading || meaningOf(name).unit || values.some((value) => value < 0)) return false
  if (COUNT.test(words)) return true
  if (SHARE.test(words) || name === '%') return true
  return /^cum/.test(words) && isSorted(values)
}

function isBucket({ words, cells, values }: Numbers): boolean {
  // `<1` and `1-2` have the same edge.
  if (isMost(cells, (cell) => RANGE_CELL.test(cell) && !loneNumber(cell))) return isSorted(values)
  const isNamed = /\b(?:buckets?|bins?|le)\b/.test(words) && !/\bsize\b/.test(words)
  return isNamed && risesStrictly(values) && !cells.some(isUnixTime)
}

/** Each value of a frequency table occurs once. They are in order, or sorted by their counts, or the keys of a hash table. */
function areEdges({ values, words }: Numbers, weight: Numbers): boolean {
  const isUneven = isSpreadWidely(weight.cells)
  const isEvident = BUCKET.test(words) || (LATENCY.test(words) && isUneven)
  if (values.length < ORDERED_ROWS_MIN) return isEvident && risesStrictly(values)
  if (new Set(values).size < values.length) return false
  if (isSorted(values) || (isSorted(weight.values) && isUneven)) return true
  const order = [...values.keys()].sort((a, b) => (values[a] ?? 0) - (values[b] ?? 0))
  return (
    isEvenlySpaced(order.map((at) => String(values[at]))) ||
    isHump(order.map((at) => weight.values[at] ?? 0))
  )
}

/** `time_s,requests` may as well follow a load through time, but then its counts are alike. */
function mayBeCountedValue({ name, words }: Numbers, weight: Numbers): boolean {
  if (LATENCY.test(words) || BUCKET.test(words)) return true
  const { unit } = meaningOf(name)
  const isClock = (unit?.factor ?? 1) >= 1 && /^(?:t|time|elapsed|)$/.test(words)
  if (isClock) return isHump(weight.values)
  return (unit?.kind === 'seconds' || isFiller(name)) && isSpreadWidely(weight.cells)
}

/** Without a heading for the counts: one or two columns of edges, beside whole numbers in the shape of a distribution. */
function unheadedWeight(numbers: readonly Numbers[]): Numbers | undefined {
  const edge = numbers.find(({ values }) => risesStrictly(values))
  if (edge === undefined) return undefined
  const others = numbers.filter((one) => one !== edge)
  const counts = others.filter(mayBeCounts)
  if (others.some((one) => !counts.includes(one) && !isSorted(one.values))) return undefined
  // The buckets of a histogram with two edges touch each other.
  const upper = others.find(({ values }) =>
    edge.values.slice(1).every((value, at) => value === values[at]),
  )
  const isChosen = isEvenlySpaced(edge.cells) || edge.cells.every(isRound)
  if (upper || isBucket(edge)) return counts.find((one) => one !== upper)
  // Measured latencies are not round, and the results of a sweep over delays do not die away.
  if (LATENCY.test(edge.words) && isChosen && edge === numbers[0])
    return counts.find(({ values }) => diesAway(values) && values.some((one) => one >= PEAK_MIN))
  return counts.find(({ values }) =>
    [values, isSorted(values) ? increments(values) : smoothed(values)].some(isHump),
  )
}

function mayBeCounts({ name, words, values }: Numbers): boolean {
  if (meaningOf(name).unit || LATENCY.test(words)) return false
  return values.every((value) => Number.isInteger(value) && value >= 0)
}

/** The counts behind cumulative ones. */
function increments(totals: readonly number[]): number[] {
  return totals.map((total, at) => Math.abs(total - (totals[at - 1] ?? total)))
}

function smoothed(counts: readonly number[]): number[] {
  if (counts.length < FINE_BUCKETS_MIN) return []
  const edge = (index: number): number => Math.floor((index * counts.length) / STRETCHES)
  return Array.from({ length: STRETCHES }, (_, at) => median(counts.slice(edge(at), edge(at + 1))))
}

/**
 * Whether counts rise to one peak, and die away after it. Only steps beyond three standard deviations of a Poisson count
 * are looked at. A latency with spikes takes as many such steps towards its peak as away from it.
 */
function isHump(counts: readonly number[]): boolean {
  const peak = counts.reduce((best, count, at) => (count > (counts[best] ?? 0) ? at : best), 0)
  const steps = counts.slice(1).flatMap((count, before) => {
    const previous = counts[before] ?? 0
    if (Math.abs(count - previous) <= 3 * Math.sqrt(count + previous)) return []
    return count > previous === before < peak
  })
  const fitting = steps.filter(Boolean).length
  return diesAway(counts) && fitting >= SLOPE_STEPS_MIN && fitting >= 0.8 * steps.length
}

function diesAway(counts: readonly number[]): boolean {
  const last = counts.at(-1) ?? 0
  return last <= TAIL_COUNT_MAX || counts.some((count) => count >= PEAK_PER_TAIL_MIN * last)
}

function risesStrictly(values: readonly number[]): boolean {
  return values.every((value, at) => at === 0 || value > (values[at - 1] ?? value))
}
