/**
 * The axes that several charts share, and their titles. Units appear in the tick labels where they vary (µs, ms, %), and
 * otherwise in the title.
 */
import { type ChartOption, color, fn, type Json } from './chart.ts'
import type { FunctionName } from './revive.ts'

const NANOSECOND = 1e-9

/** Tick positions within a decade of a logarithmic axis. The more decades it spans, the fewer ticks each gets. */
const STEPS_WIDE = [1]
const STEPS_MIDDLE = [1, 2, 5]
const STEPS_NARROW = [1, 1.5, 2, 3, 4, 5, 6, 8]

/** Durations as positions on a logarithmic axis. */
export function log(seconds: number): number {
  return round(Math.log10(Math.max(NANOSECOND, seconds)))
}

/** Rounds to enough digits for a pixel on any screen. Full precision would make the report several times larger. */
export function round(value: number): number {
  return Number(value.toPrecision(7))
}

/** Equal steps from 0 to `end`, including both, at which to sample a curve. */
export function stepsUpTo(end: number, steps: number): number[] {
  return Array.from({ length: steps + 1 }, (_, step) => (end * step) / steps)
}

export type LogRange = {
  readonly min: number
  readonly max: number
  readonly ticks: readonly number[]
}

/** The share of a logarithmic axis that is left free at each end. */
const MARGIN_SHARE = 0.03

/** A range that fits `seconds` closely. If it would have fewer than three ticks, it extends to the next on each side. */
export function logRange(seconds: readonly number[]): LogRange {
  const finite = seconds.filter((value) => Number.isFinite(value)).map(log)
  const low = finite.length === 0 ? -6 : Math.min(...finite)
  const high = finite.length === 0 ? -3 : Math.max(...finite)
  const span = high - low
  const steps = span > 3 ? STEPS_WIDE : span > 1 ? STEPS_MIDDLE : STEPS_NARROW
  const ticks: number[] = []
  for (let decade = Math.floor(low) - 1; decade <= Math.ceil(high); decade += 1) {
    for (const step of steps) ticks.push(round(decade + Math.log10(step)))
  }
  const [from, to] = [round(low - MARGIN_SHARE * span), round(high + MARGIN_SHARE * span)]
  const inner = ticks.filter((tick) => from <= tick && tick <= to)
  if (inner.length >= 3) return { min: from, max: to, ticks: inner }
  const min = ticks.findLast((tick) => tick <= low - 0.01) ?? low
  const max = ticks.find((tick) => tick >= high + 0.01) ?? high
  return { min, max, ticks: ticks.filter((tick) => min <= tick && tick <= max) }
}

/** An axis whose values are the `log` of durations. */
export function logDurationAxis(range: LogRange): ChartOption {
  return tickedAxis(range, 'log-duration-short', 'log-duration')
}

/** A titled logarithmic axis that holds all of `seconds`. */
export function durationAxis(title: string, seconds: readonly number[]): ChartOption {
  return titled(title, logDurationAxis(logRange(seconds)))
}

/** The same for numbers without a unit. */
export function logNumberAxis(title: string, values: readonly number[]): ChartOption {
  return titled(title, tickedAxis(logRange(values), 'log-number-short', 'log-number'))
}

/** Tick intervals for time axes, in seconds. */
const TIME_STEPS_S = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 21_600, 86_400]
const TIME_TICKS_MAX = 9

export function timeTicks(fromS: number, toS: number): number[] {
  const spanS = toS - fromS
  const decade = 10 ** Math.floor(Math.log10(spanS / TIME_TICKS_MAX))
  const shortSpanSteps = [1, 2, 5, 10].map((step) => step * decade)
  const steps = spanS < TIME_TICKS_MAX ? shortSpanSteps : TIME_STEPS_S
  const days = Math.ceil(spanS / TIME_TICKS_MAX / 86_400)
  const step = steps.find((each) => spanS / each <= TIME_TICKS_MAX) ?? days * 86_400
  const ticks: number[] = []
  for (let count = Math.ceil(fromS / step); count * step <= toS; count += 1) {
    ticks.push(step < 1 ? round(count * step) : count * step)
  }
  return ticks
}

/** Seconds from the start of the measured part. `zoomsAs` is not for echarts, but for `browser/time-range.ts`. */
export function timeAxis(fromS: number, toS: number): ChartOption {
  const range = { min: round(fromS), max: round(toS), ticks: timeTicks(fromS, toS) }
  return {
    ...tickedAxis(range, 'duration-short', 'duration', { margin: 12 }),
    zoomsAs: 'time',
    splitLine: { show: false },
    axisLine: { show: true, lineStyle: { color: color('grid') } },
  }
}

/** Seconds since 1970, labelled in UTC. */
export function clockAxis(fromS: number, toS: number): ChartOption {
  const [min, max] = [
    Math.floor(fromS),
    Math.max(Math.ceil(toS), Math.floor(fromS) + TIME_TICKS_MAX),
  ]
  const axis = timeAxis(min, max)
  const formatter = fn(max - min > 86_400 ? 'utc-date-time' : 'utc-time')
  return {
    ...axis,
    zoomsAs: 'clock',
    min,
    max,
    axisLabel: { ...(axis['axisLabel'] as ChartOption), formatter },
    axisPointer: { show: false },
  }
}

/** A percentile axis scaled by the number of nines: 0 %, 90 %, 99 %, 99.9 % … */
export function tailAxis(nines: number): ChartOption {
  const ticks = Array.from({ length: Math.floor(nines) + 1 }, (_, index) => index)
  const range = { min: 0, max: round(nines), ticks: [...ticks, round(Math.log10(2))] }
  return tickedAxis(range, 'tail-percent', 'tail-percent')
}

/** An axis maximum for `value`: rounds it up to a multiple of half its power of ten. */
export function axisEnd(value: number): number {
  if (!(value > 0)) return 1
  const step = 10 ** Math.floor(Math.log10(value)) / 2
  return Math.ceil(value / step) * step
}

/** A few ticks at round numbers of binary units around `values`, because echarts would choose decimal round numbers. */
export function byteTicks(values: readonly number[]): ChartOption {
  const [low, high] = [Math.min(...values), Math.max(...values)]
  const rawInterval = Math.max(high - low, high * 0.02, 4) / 4
  const unit = 1024 ** Math.floor(Math.log(rawInterval) / Math.log(1024))
  const steps = [1, 2, 5, 10, 20, 50, 100, 256, 512, 1024].map((step) => step * unit)
  // The ticks must also be round in the unit of the largest one: 1.25 KiB, not 1.17 KiB.
  const isRound = (step: number) => high < 1024 * unit || Number.isInteger(Math.log2(step))
  const interval = steps.find((step) => step >= rawInterval && isRound(step)) ?? rawInterval
  return {
    interval,
    min: Math.max(0, Math.floor(low / interval - 0.5) * interval),
    max: Math.ceil(high / interval + 0.1) * interval,
  }
}

/** The label of a duration has three digits, so closer ticks would repeat it. */
export function durationTicks(valuesS: readonly number[]): ChartOption {
  const highS = valuesS.reduce((one, other) => Math.max(one, other), 0)
  if (highS === 0) return {}
  return { minInterval: highS >= 60 ? 1 : Number(`1e${Math.floor(Math.log10(highS)) - 2}`) }
}

/** A linear axis that starts at zero. */
export function linearAxis(
  format: 'percent' | 'percent-short' | 'number' | 'duration-short' | 'bytes-short' | 'count',
): ChartOption {
  return {
    type: 'value',
    min: 0,
    ...axisStyle(),
    axisLabel: {
      color: color('muted'),
      formatter: fn(format === 'number' ? 'number-short' : format),
      hideOverlap: true,
    },
  }
}

/** A linear axis whose ends follow the values, for differences that are small relative to them. */
export function unanchoredAxis(format: Parameters<typeof linearAxis>[0]): ChartOption {
  const { min: _, ...axis } = linearAxis(format)
  return axis
}

export function rateAxis(min: number, max: number, format: 'number' | 'count'): ChartOption {
  const axisLabel = { color: color('muted'), formatter: fn(format) }
  return { ...axisStyle(), type: 'log', min, max, axisLabel }
}

/** From 0 to 100 %. */
export function shareAxis(title: string): ChartOption {
  return titled(title, { ...linearAxis('percent-short'), max: 1 })
}

/** From zero to beyond the largest of `values`. */
export function bytesAxis(values: readonly number[]): ChartOption {
  return { ...linearAxis('bytes-short'), ...byteTicks([0, ...values]) }
}

/** The title may be empty if the labels are names that speak for themselves, such as metrics. */
export function categoryAxis(title: string, data: Json, options: ChartOption = {}): ChartOption {
  const axis = { type: 'category', data, ...axisStyle(), splitLine: { show: false } }
  return titled(title, { ...axis, ...options })
}

export function titled(name: string, axis: ChartOption): ChartOption {
  const nameTextStyle = { color: color('muted') }
  return { nameGap: 30, ...axis, name, nameLocation: 'middle', nameTextStyle }
}

export function axisStyle(): ChartOption {
  return {
    axisLine: { show: false },
    axisTick: { show: false },
    splitLine: { lineStyle: { color: color('grid') } },
    axisLabel: { color: color('muted'), hideOverlap: true },
    nameTextStyle: { color: color('muted') },
  }
}

/** An axis with ticks at the given positions. `short` formats their labels, and `exact` the label of the pointer. */
function tickedAxis(
  { min, max, ticks }: LogRange,
  short: FunctionName,
  exact: FunctionName,
  labelOptions: ChartOption = {},
): ChartOption {
  const label = { color: color('muted'), formatter: fn(short), hideOverlap: true }
  return {
    type: 'value',
    min,
    max,
    ...axisStyle(),
    axisTick: { show: false, customValues: ticks },
    axisLabel: { ...label, customValues: ticks, ...labelOptions },
    axisPointer: {
      lineStyle: { color: color('muted') },
      label: { color: color('background'), backgroundColor: color('ink'), formatter: fn(exact) },
    },
  }
}

/** The formats of a unit on an axis and in a tooltip. */
export const UNIT_FORMATS = {
  seconds: { axis: 'duration-short', exact: 'duration' },
  bytes: { axis: 'bytes-short', exact: 'bytes' },
  share: { axis: 'percent-short', exact: 'percent' },
  count: { axis: 'number', exact: 'number' },
  number: { axis: 'number', exact: 'number' },
  'per-second': { axis: 'number', exact: 'number' },
  'bare-rtts': { axis: 'number', exact: 'number' },
} as const
