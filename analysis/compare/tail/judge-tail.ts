/**
 * Judges the tail of the RTT by the share of slow probes. The p99 of a short run rests on its four slowest probes, and jumps when a
 * delay hits about 1 % of them. A share counts every slow probe, and one long stall adds little to it.
 *
 * The pair of clusters is the unit, because slow probes come in bursts, and two starts of one program differ. The interval is
 * Student's t over the pairs, and never narrower than counting alone allows. Each factor of `slow-shares.ts` is tested with an equal part of
 * the significance level, and the clearest result is reported. judge-tail.calibration.test.ts checks the error rates.
 */
import { mean, median, probit, sampleStandardDeviation } from 'simple-statistics'
import { verdictOf } from '../../judgement/rule.ts'
import { SEGMENT_NAMES } from '../../metrics/latency/segments.ts'
import { binOf, countFrom, medianBin, startOfBinS } from '../../metrics/latency/tail-bins.ts'
import type { RttTail, Tail } from '../../records/tail.ts'
import { studentTQuantile } from '../../statistics/student-t.ts'
import { ALPHA } from '../metrics/compare-metric.ts'
import { FACTORS, type SlowShares, shareFrom, slowSharesOf, type TailPair } from './slow-shares.ts'

const PAIRS_MIN = 4
/** This row adds to the false alarms of the primary metrics, so it gets less than their significance level. */
const ALPHA_PART = 0.4
/** An unchanged tail is reported at this factor. */
const USUAL_FACTOR = 3
/** The two-sided level of a hint at any one factor. */
const HINT_ALPHA = 0.05
/** A rise of this size earns more blocks on weaker evidence. */
const LARGE_RISE = { share: 0.0075, alpha: 0.2 }

/** Undefined with too few pairs. */
export function judgeTail(pairs: readonly TailPair[], alpha = ALPHA): Tail | undefined {
  if (pairs.length < PAIRS_MIN) return undefined

  const level = (ALPHA_PART * alpha) / FACTORS.length
  const sharesAt = slowSharesOf(pairs)
  const all = FACTORS.map(sharesAt)
  const [worse, better] = [clearest(all, 1, level), clearest(all, -1, level)]
  const hint = clearest(all, 1, HINT_ALPHA)
  const changed = worse ?? hint ?? better
  const shares = changed ?? sharesAt(USUAL_FACTOR)
  const change = shares.candidate - shares.base
  const reach = reachOf(shares, level)
  const estimate = {
    change,
    interval: [change - reach, change + reach] as const,
    margin: shares.margin,
  }
  return {
    limitS: startOfBinS(shares.firstBin),
    base: shares.base,
    candidate: shares.candidate,
    ...estimate,
    verdict: verdictOf({ ...estimate, isEstablished: Math.abs(change) > reach }),
    looksWorse: hint !== undefined && worse === undefined,
    ...(changed ? sizeOf(pairs, changed) : { delayS: null }),
  }
}

/**
 * Where a few percent of the probes are slow anyway, as with a garbage collector, the first blocks cannot tell a delay in another
 * 2 % from chance. Such a rise is too uncertain to report, but too large to stop at.
 */
export function mayHideRise(pairs: readonly TailPair[]): boolean {
  if (pairs.length < PAIRS_MIN) return false
  const large = FACTORS.map(slowSharesOf(pairs)).filter(
    ({ base, candidate }) => candidate - base >= LARGE_RISE.share,
  )
  return clearest(large, 1, LARGE_RISE.alpha) !== undefined
}

/** Among the changes in one direction that reach their margin, that whose interval is furthest from zero. */
function clearest(all: readonly SlowShares[], sign: 1 | -1, level: number): SlowShares | undefined {
  const changes = all.flatMap((shares) => {
    const size = sign * (shares.candidate - shares.base)
    const clearance = size < shares.margin ? 0 : size - reachOf(shares, level)
    return clearance > 0 ? [{ shares, clearance }] : []
  })
  return changes.sort((one, other) => other.clearance - one.clearance)[0]?.shares
}

/** Half the width of the two-sided interval. */
function reachOf({ differences, countingError }: SlowShares, level: number): number {
  const { length } = differences
  const error = sampleStandardDeviation([...differences]) / Math.sqrt(length)
  return Math.max(
    studentTQuantile(1 - level, length - 1) * error,
    probit(1 - level / 2) * countingError,
  )
}

/** How long the additional slow probes of the slower side take, and in which segment. */
function sizeOf(pairs: readonly TailPair[], shares: SlowShares): Pick<Tail, 'delayS' | 'segment'> {
  const change = shares.candidate - shares.base
  const partOfChange = (shareOf: (run: RttTail) => number): number =>
    mean(pairs.map((one) => shareOf(one.candidate) - shareOf(one.base))) / change

  // Their median is where half of the change is left.
  let bin = shares.firstBin
  while (partOfChange((run) => shareFrom(run, bin + 1)) > 0.5) bin += 1
  const slower = pairs.map((one) => (change > 0 ? one.candidate : one.base))
  const usualBin = median(slower.map(({ bins }) => medianBin(bins)))
  const delayS = startOfBinS(bin + 0.5) - startOfBinS(usualBin + 0.5)
  if (!pairs.every((one) => one.base.segments && one.candidate.segments)) return { delayS }

  const longFrom = binOf(delayS / 2)
  const [largest] = SEGMENT_NAMES.map((name) => ({
    name,
    part: partOfChange(
      ({ bins, segments }) => countFrom(segments?.[name] ?? {}, longFrom) / countFrom(bins),
    ),
  })).sort((one, other) => other.part - one.part)
  return { delayS, ...(largest && largest.part > 0.5 && { segment: largest.name }) }
}
