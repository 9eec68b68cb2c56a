/**
 * How much time the lines of `perf stat -I` cover. Each line has the end of its interval, counted from the start of perf.
 * That is the elapsed time only for the whole output, and people often keep an excerpt, such as its tail.
 */
import { median } from 'simple-statistics'

/** perf can wake late, but an interval of this many usual ones, and as many seconds, means that lines were cut out. */
const GAP_INTERVALS_MIN = 5
/** A first time stamp of this many intervals means that the beginning is missing. */
const LATE_INTERVALS_MIN = 1.9
/** perf repeats a table's heading every 25 intervals, so only an early one marks the start of the output. */
const HEADED_END_S_MAX = 10.5
/** perf prints "CPUs utilized" with three decimals. */
const CPUS_ROUNDING = 0.0005

/** What an output says about its first interval, apart from the time stamp. */
export type Beginning = {
  /** `file` is the line `# started on`, and `table` the names of the columns. */
  readonly heading?: 'file' | 'table' | undefined
  /** The CPU time, and perf's quotient of that and the usual interval. */
  readonly clock?: { readonly cpuS: number; readonly cpus: number } | undefined
}

/** The seconds that an excerpt covers; null if that is unknown, and undefined for a whole output. `endsS` ascend. */
export function excerptSeconds(
  endsS: readonly number[],
  beginning: Beginning,
): number | null | undefined {
  const [firstS = 0, ...laterS] = endsS.map((endS, at) => endS - (endsS[at - 1] ?? 0))
  if (laterS.length < 2 && !isFromStart(firstS, laterS[0] ?? 0, beginning)) return null
  // The last interval ends with the program, so it may be short.
  const usualS = laterS.length < 2 ? firstS : median(laterS.slice(0, -1))
  const isLate = firstS >= LATE_INTERVALS_MIN * usualS
  const isGap = (lengthS: number): boolean => lengthS >= GAP_INTERVALS_MIN * Math.max(1, usualS)
  if (!isLate && !laterS.some(isGap)) return undefined
  return laterS.reduce(
    (sum, lengthS) => sum + (isGap(lengthS) ? usualS : lengthS),
    isLate ? usualS : firstS,
  )
}

/** One or two time stamps may not show the usual interval: 5 s and 6 s are a tail of `-I 1000`, or all of `-I 5000`. */
function isFromStart(firstS: number, secondS: number, { heading, clock }: Beginning): boolean {
  const isFirstOf = (intervalS: number): boolean => firstS < LATE_INTERVALS_MIN * intervalS
  if (isFirstOf(secondS)) return true
  if (clock && isFirstOf(clock.cpuS / (clock.cpus + CPUS_ROUNDING))) return true
  if (clock && clock.cpus > 0 && !isFirstOf(clock.cpuS / (clock.cpus - CPUS_ROUNDING))) return false
  return heading === 'file' || (heading === 'table' && firstS <= HEADED_END_S_MAX)
}
