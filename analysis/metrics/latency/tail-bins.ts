/** A coarse histogram that fits into a run's record. All runs have the same bins, so any two can be cut at the same duration. */
import type { TailBins } from '../../records/tail.ts'

export const BINS_PER_DOUBLING = 8
const FIRST_BIN_S = 1e-6

export function binOf(durationS: number): number {
  return Math.floor(BINS_PER_DOUBLING * Math.log2(Math.max(1, durationS / FIRST_BIN_S)))
}

export function startOfBinS(bin: number): number {
  return FIRST_BIN_S * 2 ** (bin / BINS_PER_DOUBLING)
}

/** The inverse of `startOfBinS`, whatever its rounding. */
export function binStartingAt(startS: number): number {
  return Math.round(BINS_PER_DOUBLING * Math.log2(startS / FIRST_BIN_S))
}

export function tailBinsOf(
  samples: Iterable<readonly [durationS: number, times: number]>,
  firstBin = 0,
): TailBins {
  const bins: TailBins = {}
  for (const [durationS, times] of samples) {
    const bin = binOf(durationS)
    if (bin >= firstBin) bins[bin] = (bins[bin] ?? 0) + times
  }
  return bins
}

export function countFrom(bins: TailBins, firstBin = 0): number {
  let total = 0
  for (const bin in bins) if (Number(bin) >= firstBin) total += bins[bin] ?? 0
  return total
}

export function medianBin(bins: TailBins): number {
  let left = countFrom(bins) / 2
  // Integer keys are in ascending order.
  for (const bin in bins) {
    left -= bins[bin] ?? 0
    if (left <= 0) return Number(bin)
  }
  return 0
}
