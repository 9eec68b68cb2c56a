/**
 * Finds the points at which a series changes level, with E-divisive as used by Apache Otava (formerly Hunter).
 *
 * 1. A window moves over the series. The window is split where its two parts differ most, and each part is split again
 *    for as long as Student's t test finds the two sides different. The test is lenient at this stage, so these are
 *    called weak points.
 * 2. Points that are not significant at the requested level are removed, the weakest first. Each removal gives the
 *    neighbouring points longer segments, which may make them significant.
 * 3. Each point moves to the most likely position of a step between its neighbours. This stage is our own addition.
 *
 * The values should be independent, because a slow drift produces spurious change points. Outliers hide and displace
 * steps, so callers first remove the values that `strayValues` finds.
 * Sources: D. Matteson, N. James, *A Nonparametric Approach for Multiple Change Point Analysis
 * of Multivariate Data*, JASA 109 (2014); M. Fleming et al., *Hunter: Using Change Point Detection to Hunt
 * for Performance Regressions*, ICPE 2023.
 */
import { mean, sumNthPowerDeviations } from 'simple-statistics'
import { locateStep } from './step-place.ts'
import { studentTWithin } from './student-t.ts'

export type ChangePoint = {
  /** Index of the first value after the change; never 0. */
  readonly index: number
  /** p-value of the difference between the two adjacent segments. */
  readonly p: number
}

export type ChangePointOptions = {
  /** Significance threshold for a change point. */
  readonly pMax?: number
}

const P_MAX = 0.001
/** A longer window can miss a change that was soon reverted. */
const WINDOW_LENGTH = 50
/** The factor by which the significance threshold is relaxed for weak points. */
const WEAK_P_FACTOR = 10
/** The shortest segment. Fewer values cannot distinguish a new level from chance. */
const LEVEL_LENGTH = 3

export function changePoints(
  values: readonly number[],
  { pMax = P_MAX }: ChangePointOptions = {},
): ChangePoint[] {
  const weak = weakPoints(values, Math.min(0.5, pMax * WEAK_P_FACTOR))
  const strong = pruneWeakPoints(values, weak, pMax)
  const points = pruneWeakPoints(values, refinePositions(values, strong), pMax)
  return points.map((index, order) => ({ index, p: pOf(values, points, order) }))
}

/** Each window starts at the previous window's last change point, or half a window after its start if that is later. */
function weakPoints(values: readonly number[], pMax: number): number[] {
  const indexes = new Set<number>()
  const step = WINDOW_LENGTH / 2
  for (let start = 0; start < values.length;) {
    const points = splitRecursively(
      values,
      start,
      Math.min(start + WINDOW_LENGTH, values.length),
      pMax,
    )
    for (const point of points) indexes.add(point)
    start = Math.max(points.at(-1) ?? 0, start + step)
  }
  return [...indexes].sort((a, b) => a - b)
}

/** Change points within [start, end), in order. */
function splitRecursively(
  values: readonly number[],
  start: number,
  end: number,
  pMax: number,
): number[] {
  const split = mostDivergentSplit(values, start, end, LEVEL_LENGTH)
  if (split === undefined || sameMeanP(values, start, split, end) >= pMax) return []
  return [
    ...splitRecursively(values, start, split, pMax),
    split,
    ...splitRecursively(values, split, end, pMax),
  ]
}

/**
 * Finds the split of [start, end) at which the two parts differ most. The second part may end before `end`, so that a
 * reverted change is also found. The difference is the energy distance: the distances between values of different parts,
 * minus the distances between values of the same part. The sums are updated from one split to the next, which takes
 * quadratic instead of cubic time. Neither part is shorter than `lengthMin`.
 */
export function mostDivergentSplit(
  values: readonly number[],
  start: number,
  end: number,
  lengthMin = 1,
): number | undefined {
  let best: number | undefined
  let greatest = Number.NEGATIVE_INFINITY
  const at = (index: number) => values[index] ?? 0
  /** The sum of the distances from values[index] to the values of [start, stop), for each stop. */
  const distanceSums = (index: number): Float64Array => {
    const sums = new Float64Array(end - start + 1)
    for (let other = start; other < end; other += 1) {
      sums[other - start + 1] = (sums[other - start] ?? 0) + Math.abs(at(index) - at(other))
    }
    return sums
  }
  const sumsByIndex = Array.from({ length: end - start }, (_, offset) =>
    distanceSums(start + offset),
  )
  const distanceSum = (index: number, from: number, to: number) => {
    const sums = sumsByIndex[index - start]
    return (sums?.[to - start] ?? 0) - (sums?.[from - start] ?? 0)
  }
  let firstRight = 0
  for (let stop = start + 2; stop <= end; stop += 1) {
    firstRight += distanceSum(stop - 1, start + 1, stop - 1)
    let within = { left: 0, right: firstRight }
    let across = distanceSum(start, start + 1, stop)
    for (let split = start + 1; split < stop; split += 1) {
      const [n, m] = [split - start, stop - split]
      const leftMean = n > 1 ? within.left / (n - 1) : 0
      const rightMean = m > 1 ? within.right / (m - 1) : 0
      const divergence = (2 * (across - m * leftMean - n * rightMean)) / (n + m)
      if (divergence > greatest && n >= lengthMin && m >= lengthMin) {
        greatest = divergence
        best = split
      }
      const toLeft = distanceSum(split, start, split)
      const toRight = distanceSum(split, split + 1, stop)
      within = { left: within.left + toLeft, right: within.right - toRight }
      across += toRight - toLeft
    }
  }
  return best
}

/** Removes the least significant point until all remaining points are significant. */
function pruneWeakPoints(
  values: readonly number[],
  weak: readonly number[],
  pMax: number,
): number[] {
  const points = [...weak]
  const ps = points.map((_, order) => pOf(values, points, order))
  for (;;) {
    const weakest = ps.indexOf(Math.max(...ps))
    if ((ps[weakest] ?? 0) < pMax) return points
    points.splice(weakest, 1)
    ps.splice(weakest, 1)
    // Only the two neighbours have new segments.
    for (const order of [weakest - 1, weakest])
      if (order >= 0 && order < points.length) ps[order] = pOf(values, points, order)
  }
}

/** Moves each point, from left to right, to the most likely position of a step between its neighbours. */
function refinePositions(values: readonly number[], points: readonly number[]): number[] {
  const positions: number[] = []
  for (const order of points.keys()) {
    const next = points[order + 1] ?? values.length
    positions.push(locateStep(values, positions.at(-1) ?? 0, next))
  }
  return positions
}

function pOf(values: readonly number[], points: readonly number[], order: number): number {
  const [start, end] = [points[order - 1] ?? 0, points[order + 1] ?? values.length]
  return sameMeanP(values, start, points[order] ?? start, end)
}

/**
 * Student's two-sided t test of [start, split) against [split, end) with pooled variance. Returns 1 for too few values.
 */
function sameMeanP(values: readonly number[], start: number, split: number, end: number): number {
  const [n, m] = [split - start, end - split]
  if (n < LEVEL_LENGTH || m < LEVEL_LENGTH) return 1
  const left = values.slice(start, split)
  const right = values.slice(split, end)
  const [a, b] = [mean(left), mean(right)]
  if (a === b) return 1
  const squares = sumNthPowerDeviations(left, 2) + sumNthPowerDeviations(right, 2)
  const error = Math.sqrt((squares / (n + m - 2)) * (1 / n + 1 / m))
  return Math.max(0, 1 - studentTWithin(Math.abs(a - b) / error, n + m - 2))
}
