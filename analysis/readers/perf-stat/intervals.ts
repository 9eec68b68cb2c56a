/**
 * How much time the lines of `perf stat -I` cover. Each line has the end of its interval, counted from the start of perf.
 * That is the elapsed time only for the whole output, and people often keep an excerpt, such as its tail.
 */
import { median } from 'simple-statistics'

/** perf can wake late, but an interval of this many usual ones, and as many seconds, means that lines were cut out. */
const GAP_INTERVALS_MIN = 5
/** A first time stamp of this many intervals means that the beginning is missing. */
const LATE_INTERVALS_MIN = 1.9
/** One or two time stamps do not show the usual interval. Up to this time, the first is taken for the start of the output. */
const FIRST_END_S_MAX = 10.5

/** The seconds that an excerpt covers; null if that is unknown, and undefined for a whole output. `endsS` ascend. */
export function excerptSeconds(endsS: readonly number[]): number | null | undefined {
  const [firstS = 0, ...laterS] = endsS.map((endS, at) => endS - (endsS[at - 1] ?? 0))
  if (laterS.length < 2 && firstS <= FIRST_END_S_MAX) return undefined
  if (laterS.length === 0) return null
  // The last interval ends with the program, so it may be short.
  const usualS = median(laterS.length > 1 ? laterS.slice(0, -1) : laterS)
  const isLate = firstS >= LATE_INTERVALS_MIN * usualS
  const isGap = (lengthS: number): boolean => lengthS >= GAP_INTERVALS_MIN * Math.max(1, usualS)
  if (!isLate && !laterS.some(isGap)) return undefined
  return laterS.reduce(
    (sum, lengthS) => sum + (isGap(lengthS) ? usualS : lengthS),
    isLate ? usualS : firstS,
  )
}
