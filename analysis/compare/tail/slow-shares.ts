/**
 * The share of slow probes in pairs of runs. A probe is slow if it takes some multiple of the median, called the *factor*. Both
 * sides are cut at the same duration, which follows from the higher of their medians. A side with a better median therefore gains
 * no slow probes by it.
 */
import { mean, median, sum } from 'simple-statistics'
import { spoiledIn } from '../../judgement/findings/assess-run.ts'
import { MARGINS } from '../../judgement/margins.ts'
import { isUnobserved } from '../../metrics/catalogue.ts'
import { BINS_PER_DOUBLING, countFrom, medianBin } from '../../metrics/latency/tail-bins.ts'
import { methodsOf, rttSourceConflict } from '../../metrics/measurement-methods.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { RttTail } from '../../records/tail.ts'

/** The runs at the same index form a block. */
export type PairedRuns = Readonly<Record<'base' | 'candidate', readonly RunRecord[]>>

/** The two runs of a block. Each has at least one RTT. */
export type TailPair = { readonly base: RttTail; readonly candidate: RttTail }

/** A delay stands out best just below its own length, where the fewest other probes are slow. That length is not known in advance. */
export const FACTORS: readonly number[] = [2, 3, 4, 5, 6, 8, 12, 16, 32, 64]

export type SlowShares = {
  readonly firstBin: number
  readonly base: number
  readonly candidate: number
  /** Candidate − base, for each pair. */
  readonly differences: readonly number[]
  readonly margin: number
  /** The standard error that the mean difference would have if probes were slow independently of each other. */
  readonly countingError: number
}

/** Returns the shares as a function of the factor, because the medians and counts are the same for all factors. */
export function slowSharesOf(pairs: readonly TailPair[]): (factor: number) => SlowShares {
  const usualBin = median(
    pairs.map((one) => Math.max(medianBin(one.base.bins), medianBin(one.candidate.bins))),
  )
  const counts = pairs.flatMap((one) => [countFrom(one.base.bins), countFrom(one.candidate.bins)])
  return (factor) =>
    sharesFrom(pairs, counts, Math.ceil(usualBin + BINS_PER_DOUBLING * Math.log2(factor)))
}

/** `counts` has the number of probes of every run. */
function sharesFrom(pairs: readonly TailPair[], counts: number[], firstBin: number): SlowShares {
  const shares = pairs.map((one) => ({
    base: shareFrom(one.base, firstBin),
    candidate: shareFrom(one.candidate, firstBin),
  }))
  const base = mean(shares.map((one) => one.base))
  const candidate = mean(shares.map((one) => one.candidate))
  // Two imagined slow probes keep the error above zero where none was seen.
  const pooled = (base + candidate) / 2 + 2 / sum(counts)
  return {
    firstBin,
    base,
    candidate,
    differences: shares.map((one) => one.candidate - one.base),
    margin: Math.max(
      MARGINS.slowProbes.amount,
      MARGINS.slowProbes.share * Math.min(base, candidate),
    ),
    countingError: Math.sqrt(sum(counts.map((count) => pooled / count))) / pairs.length,
  }
}

export function shareFrom({ bins }: RttTail, firstBin: number): number {
  return countFrom(bins, firstBin) / countFrom(bins)
}

/** The blocks in which both runs have RTTs that count. Records before version 0.11.0 do not keep their tail. */
export function tailPairs(runs: PairedRuns): TailPair[] {
  const methods = [...runs.base, ...runs.candidate].map((run) => ({ methods: methodsOf(run) }))
  if (rttSourceConflict(methods)) return []
  return runs.base.flatMap((run, block) => {
    const [base, candidate] = [tailOf(run), tailOf(runs.candidate[block])]
    return base && candidate ? [{ base, candidate }] : []
  })
}

function tailOf(run: RunRecord | undefined): RttTail | undefined {
  if (!run?.rtt?.tail || countFrom(run.rtt.tail.bins) === 0) return undefined
  return isUnobserved('rtt.p99', run) || spoiledIn(run)('rtt.p99') ? undefined : run.rtt.tail
}
