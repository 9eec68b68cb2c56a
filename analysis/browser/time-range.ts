/** Narrows a chart's horizontal axis to a range of time. An axis allows that by its `zoomsAs`. */
import { timeTicks } from '../charts/axes.ts'
import type { ChartOption } from '../charts/chart.ts'

export type Range = readonly [from: number, to: number]

type TimeAxis = {
  /** Charts whose axes have the same name zoom together. */
  readonly name: string
  /** Seconds since the start, seconds since 1970, or the indexes of commits or runs. */
  readonly zoomsAs: 'time' | 'clock' | 'sequence'
  readonly min?: number
  readonly max?: number
  readonly data?: readonly unknown[]
  readonly axisLabel: object
}

/** Charts have their times to seven digits, so a narrower range than this share of the axis shows only rounding. */
const SPAN_MIN_SHARE = 1e-5
/** A clock is labelled in whole seconds. */
const CLOCK_SPAN_MIN_S = 9

export function timeAxisOf({ xAxis }: ChartOption): TimeAxis | undefined {
  const axis = xAxis as Partial<TimeAxis> | undefined
  return axis?.zoomsAs === undefined ? undefined : (axis as TimeAxis)
}

/** The options that change for this range. Undefined if the range is outside the axis. */
export function zoomedAxis(axis: TimeAxis, range: Range) {
  const { zoomsAs, min: start = 0, max: end = (axis.data?.length ?? 0) - 1 } = axis
  const [from, to] = [Math.max(start, range[0]), Math.min(end, range[1])]
  if (!(from <= to)) return undefined
  const spanMin = { time: SPAN_MIN_SHARE * end, clock: CLOCK_SPAN_MIN_S, sequence: 1 }[zoomsAs]
  const max = Math.min(end, Math.max(to, from + spanMin))
  const min = Math.max(start, Math.min(from, max - spanMin))
  if (zoomsAs === 'sequence') return { min, max }
  const customValues = timeTicks(min, max)
  const format = zoomsAs === 'time' && { formatter: exactTimes(max) }
  const axisLabel = { ...axis.axisLabel, customValues, ...format }
  return { min, max, axisTick: { show: false, customValues }, axisLabel }
}

/** The usual labels have three digits, which cannot tell the ticks of a narrow range apart. */
function exactTimes(maxS: number): (seconds: number) => string {
  const [unit, perSecond] = maxS >= 1 ? ['s', 1] : maxS >= 1e-3 ? ['ms', 1e3] : ['µs', 1e6]
  return (seconds) => `${Number((seconds * perSecond).toPrecision(7))} ${unit}`
}
