/** Formats metric values and their changes for display. Every report that shows metrics uses these functions. */
import type { MetricComparison, Spread } from '../records/comparison.ts'
import type { Quantity, SeriesOfMetric } from '../records/quantity.ts'
import {
  ABSENT,
  formatBytes,
  formatCount,
  formatDuration,
  formatNumber,
  formatPercent,
} from './format.ts'

type Unit = MetricComparison['unit']

const UNIT_TEXTS: Readonly<Record<Unit, (value: number) => string>> = {
  seconds: formatDuration,
  bytes: formatBytes,
  share: shareText,
  count: (value) => (Number.isInteger(value) ? formatCount(value) : formatNumber(value)),
  'per-second': (value) => `${formatNumber(value)} /s`,
  'bare-rtts': (value) => `${formatNumber(value)} ×`,
  number: threeDigits,
}

/** An idle member uses a few hundredths of a percent of a core, where two decimals would hide a change of a third. */
function shareText(share: number): string {
  return share >= 1e-5 && share < 1e-3 ? `${(100 * share).toFixed(3)} %` : formatPercent(share)
}

export function metricText(unit: Unit, value: number | null): string {
  return value === null ? ABSENT : UNIT_TEXTS[unit](value)
}

const PERIODS_S: Readonly<Record<string, number>> = { '/min': 60, '/h': 3600 }

type Measured = Pick<MetricComparison, 'unit' | 'series'> & Pick<SeriesOfMetric, 'rateUnit'>

/** Like `metricText`, but a rate keeps the unit that its file gives it: `9.16 Gbps`. */
export function levelText(measured: Measured, value: number | null): string {
  const { rateUnit } = measured.series ?? measured
  if (rateUnit === undefined || value === null) return metricText(measured.unit, value)
  return `${threeDigits(asWritten(measured, value))} ${rateUnit}`
}

/** Converts a rate per second to the period that its file gives it. */
export function asWritten(measured: Measured, value: number): number {
  const { rateUnit = '' } = measured.series ?? measured
  return value * (PERIODS_S[rateUnit] ?? 1)
}

/** A longer title would squeeze its chart, whose heading has the whole name anyway. */
const AXIS_TITLE_CHARS_MAX = 36

/** The ticks of a rate are bare numbers, so the title has its unit. */
export function axisTitle(measured: Measured & Pick<Quantity, 'title'>): string {
  const { rateUnit = '' } = measured.series ?? measured
  const whole = measured.title
  const title =
    whole.length > AXIS_TITLE_CHARS_MAX ? `…${whole.slice(1 - AXIS_TITLE_CHARS_MAX)}` : whole
  return title.includes(rateUnit) ? title : `${title} (${rateUnit})`
}

/** `121 µs … 130 µs`, or a single value if both format the same. */
export function extentText(
  unit: Quantity['unit'],
  low: number | null,
  high: number | null,
  rateUnit?: string,
): string {
  const [from, to] = [levelText({ unit, rateUnit }, low), levelText({ unit, rateUnit }, high)]
  return from === to ? from : `${from} … ${to}`
}

/** The minimum-to-maximum range over runs. A single run has no range. */
export function rangeText(
  { unit, spreads }: { readonly unit: Quantity['unit']; readonly spreads: readonly Spread[] },
  point: number,
): string {
  const spread = spreads[point]
  if (spread === undefined || spread.runs < 2) return ''
  return extentText(unit, spread.low, spread.high)
}

/** A change on the metric's scale: `+12.3 %`, `× 3.20`, or a difference in its unit. */
export function changeText(
  { scale, unit }: Pick<MetricComparison, 'scale' | 'unit'>,
  change: number | null,
): string {
  if (change === null) return ABSENT
  if (scale === 'ratio') return relativeText(change)
  // Percentage points: a difference of shares in per cent could be taken for a relative change.
  const size =
    unit === 'share'
      ? `${threeDigits(Math.abs(change) * 100)} pp`
      : metricText(unit, Math.abs(change))
  return `${signOf(change)}${size}`
}

export const TOO_FEW_RUNS = 'too few runs'

/**
 * Whether the interval of a relative change is too wide to mean anything: its ends are a factor of 10 apart and
 * leave the direction open, or a factor of 100 apart. Two or three noisy runs give such intervals.
 */
export function isTooWide([low, high]: readonly [number, number]): boolean {
  const factorMax = low <= 0 && high >= 0 ? 10 : 100
  return 1 + high > factorMax * (1 + low)
}

export function changeIntervalText(
  metric: Pick<MetricComparison, 'scale' | 'unit'>,
  interval: readonly [number, number] | null,
  tooWide: string = TOO_FEW_RUNS,
): string {
  if (interval === null) return ABSENT
  if (metric.scale === 'ratio' && isTooWide(interval)) return tooWide
  const [low, high] = interval.map((end) => changeText(metric, end))
  // The percent sign is printed once, because these intervals appear in wide tables.
  const sharesUnit = metric.scale === 'ratio' && high?.endsWith('%')
  return `${sharesUnit ? low?.replace(/ %$/, '') : low} … ${high}`
}

/** What changed and by how much, or what is ruled out. The table has the intervals. */
export function changeClause(metric: MetricComparison, hasLevels = true): string {
  const { title, verdict, change, interval, reason } = metric
  if (change === null) return `${title} is unknown: ${reason}`
  if (verdict === 'regression' || verdict === 'improvement')
    return `${title} is ${differencePhrase(metric, hasLevels)}`
  if (interval === null || (metric.scale === 'ratio' && isTooWide(interval)))
    return `${title} has too few runs for a useful confidence interval`
  return verdict === 'inconclusive' ? rangeClause(metric, interval) : boundClause(metric, interval)
}

/** `25.0 % slower (20.0 µs → 25.0 µs)`. */
export function differencePhrase(metric: MetricComparison, hasLevels = true): string {
  const change = metric.change ?? 0
  const phrase = `${amountText(metric, change)} ${directionWord(metric, change)}`
  const levels = [metric.baseLevel, metric.candidateLevel].map((level) => levelText(metric, level))
  return hasLevels ? `${phrase} (${levels.join(' → ')})` : phrase
}

type Interval = NonNullable<MetricComparison['interval']>

/** States both ends of the interval. One end alone would read as a verdict. */
export function rangeClause(metric: MetricComparison, [low, high]: Interval): string {
  const endText = (end: number): string =>
    `${amountText(metric, end)} ${directionWord(metric, end)}`
  if (low <= 0 && high >= 0)
    return `${metric.title} is between ${endText(low)} and ${endText(high)}`
  const [nearer, farther] = low > 0 ? [low, high] : [high, low]
  return `${metric.title} may be ${amountText(metric, nearer)} to ${endText(farther)}`
}

/** States how far the metric can have moved. If only a change for the worse is ruled out, it states how much worse it can be. */
export function boundClause(metric: MetricComparison, [low, high]: Interval): string {
  const farthest = Math.max(Math.abs(low), Math.abs(high))
  if (farthest <= metric.margin) return `${metric.title} is within ${amountText(metric, farthest)}`
  const [sign, worst] = metric.better === 'lower' ? [1, metric.bound?.reached ?? high] : [-1, low]
  const denial = `${metric.title} is not ${directionWord(metric, sign)}`
  return sign * worst <= 0
    ? denial
    : `${metric.title} is at most ${boundText(metric, worst)} ${directionWord(metric, sign)}`
}

/** Where a few microseconds are more than the usual share, they are what a bound is about. */
export function boundText(metric: MetricComparison, change: number): string {
  const { bound, baseLevel } = metric
  const amount = amountText(metric, change)
  const isOfAmount = bound && baseLevel && bound.limit > bound.share && change > bound.share
  return isOfAmount ? `${formatDuration(change * baseLevel)} (${amount})` : amount
}

/** `±5 %`. */
export function marginText({ scale, unit, margin }: MetricComparison): string {
  const text = changeText({ scale, unit }, margin).replace(/^[+−]/, '')
  return `±${text.replace(/\.0 %$/, ' %')}`
}

/** The size of a change without its sign: `8.0 %`, `2.3 times` or a difference in the metric's unit. */
function amountText(metric: MetricComparison, change: number): string {
  if (metric.scale === 'ratio' && change >= 1)
    return `${(1 + change).toFixed(change < 99 ? 1 : 0)} times`
  return changeText(metric, change).replace(/^[+−]/, '')
}

function directionWord({ metric, unit }: MetricComparison, change: number): string {
  const isLatency = (unit === 'seconds' || unit === 'bare-rtts') && !/cpu/i.test(metric)
  if (change > 0) return isLatency ? 'slower' : 'higher'
  return isLatency ? 'faster' : 'lower'
}

/** A relative change without its sign, for sentences that state the direction in words: `12.3 %`. */
export function sizeText(change: number): string {
  return relativeText(change).replace(/^[+−]/, '')
}

/** Uses one decimal so that small changes can be told apart, and none from 100 % up. +1,100 % becomes `× 12.0`. */
function relativeText(change: number): string {
  if (change >= 9) return `× ${formatNumber(1 + change)}`
  // Only a fall to zero is −100 %.
  if (change > -1 && change <= -0.9995) return `−${Math.min(99.99, -100 * change).toFixed(2)} %`
  const percent = Math.abs(change) * 100
  const digits = percent >= 99.95 ? 0 : 1
  const text = percent.toFixed(digits)
  return Number(text) === 0 ? '0.0 %' : `${signOf(change)}${text} %`
}

function signOf(change: number): string {
  return change > 0 ? '+' : change < 0 ? '−' : ''
}

function threeDigits(value: number): string {
  if (Math.abs(value) >= 1 || value === 0) return formatNumber(value)
  if (Math.abs(value) < 1e-4) return value.toExponential(2)
  const digits = 2 - Math.floor(Math.log10(Math.abs(value)))
  return value.toFixed(digits)
}
