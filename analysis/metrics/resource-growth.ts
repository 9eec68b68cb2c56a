/**
 * How fast members accumulate descriptors, threads, memory and goroutines, and the rule that tells a leak from a cache.
 *
 * Both grow at first, so the rule compares two windows in the life of one process: a leak keeps its pace, and a cache stops.
 * Soaks, runs, the long runs of `compare --all` and untimed trials all ask `courseOfGrowth`.
 */
import type { RunRecord } from '../records/run-record.ts'

export type Level = { readonly atS: number; readonly value: number }

/** `slowing` is the end of a cache's growth, or a leak beside a cache. Only a later window can tell which. */
export type Course = 'levelled-off' | 'slowing' | 'leaking'

/**
 * Where the warm-up, the earlier window and the later one end, as shares of an observation. Each is over twice the one
 * before, so that a table which grows by doubling grows between any two.
 */
export const GROWTH_MARKS = [0.16, 0.4, 1] as const

const SPAN_S_MIN = 1.5
/** A table that doubles for ever keeps at least this share of its pace from one window to the next. */
const PACE_SHARE_MIN = 0.4
/** With fewer readings, a window can fall between two steps of a leak. */
const LEVELLING_READINGS_MIN = 20
/** If growth is slowing, the readings after this share of the time decide. */
const FINAL_MARK = 0.75
/** This share of the earlier pace is a stray page. It is small, so that a leak still shows beside a large cache. */
const STRAY_SHARE = 0.001

/** `earlier` and `later` are the paces of growth in two windows, and `least` is the slowest pace that counts. */
export function courseOfGrowth(earlier: number, later: number, least: number): Course {
  if (later <= 0 || later < least) return 'levelled-off'
  return later < PACE_SHARE_MIN * earlier ? 'slowing' : 'leaking'
}

/** Whether the readings of one process show that its growth has ended. A collector makes a level swing, so its peak is followed. */
export function hasLevelledOff(readings: readonly Level[]): boolean {
  if (readings.length < LEVELLING_READINGS_MIN) return false
  const levels = withGapsFilled(readings)
  const [startS = 0, endS = 0] = [levels[0]?.atS, levels.at(-1)?.atS]
  const valuesBetween = (from: number, to: number): number[] =>
    levels.flatMap(({ atS, value }) => {
      const share = (atS - startS) / (endS - startS)
      return from <= share && share <= to ? value : []
    })
  // A peak at start-up can hide a leak below it, so a rise of the minimum within the window counts as well.
  const paceBetween = (from: number, to: number): number => {
    const half = (from + to) / 2
    const ofPeak = Math.max(...valuesBetween(0, to)) - Math.max(...valuesBetween(0, from))
    const ofMinimum = Math.min(...valuesBetween(half, to)) - Math.min(...valuesBetween(from, half))
    return Math.max(ofPeak, ofMinimum) / (to - from)
  }
  const [warm, middle, end] = GROWTH_MARKS
  const earlier = paceBetween(warm, middle)
  const courseFrom = (mark: number): Course =>
    courseOfGrowth(earlier, paceBetween(mark, end), STRAY_SHARE * earlier)
  const course = courseFrom(middle)
  return (course === 'slowing' ? courseFrom(FINAL_MARK) : course) === 'levelled-off'
}

/**
 * A busy machine can stall a sampler for seconds, and a window without readings has no peak or minimum. The missed readings
 * are therefore interpolated, at about the mean spacing. Evenly spaced readings stay as they are.
 */
function withGapsFilled(readings: readonly Level[]): Level[] {
  const [startS = 0, endS = 0] = [readings[0]?.atS, readings.at(-1)?.atS]
  const spacingS = (endS - startS) / (readings.length - 1)
  return readings.flatMap((from, index) => {
    const to = readings[index + 1] ?? from
    const steps = Math.max(1, Math.round((to.atS - from.atS) / spacingS))
    return Array.from({ length: steps }, (_, step) => ({
      atS: from.atS + ((to.atS - from.atS) * step) / steps,
      value: from.value + ((to.value - from.value) * step) / steps,
    }))
  })
}

/** The mean growth of one member. Null if the run did not measure it. */
export function growthPerS(
  { resources, counters }: Pick<RunRecord, 'resources' | 'counters'>,
  resource: keyof NonNullable<RunRecord['resources']> | 'goroutines',
): number | null {
  if (resource !== 'goroutines') return resources?.[resource].growthPerS ?? null
  return counters?.gauges.find(({ name }) => name === resource)?.growthPerS ?? null
}

/**
 * The growth per second of a level whose minimum rises from each third of the readings to the next, and that has not
 * levelled off. Otherwise it is 0. A short-lived connection and a pool that grows once are therefore no leak.
 * Null if the readings are too few.
 */
export function sustainedGrowth(levels: readonly Level[]): number | null {
  const size = Math.floor(levels.length / 3)
  if (size === 0 || levels.some(({ value }) => Number.isNaN(value))) return null
  const starts = [0, Math.floor((levels.length - size) / 2), levels.length - size]
  const [first, middle, last] = starts.map((start) => ({
    atS: (levels[start] as Level).atS,
    value: Math.min(...levels.slice(start, start + size).map(({ value }) => value)),
  })) as [Level, Level, Level]
  if (last.atS - first.atS < SPAN_S_MIN) return null
  const isRising = first.value < middle.value && middle.value < last.value
  if (!isRising || hasLevelledOff(levels)) return 0
  return (last.value - first.value) / (last.atS - first.atS)
}
