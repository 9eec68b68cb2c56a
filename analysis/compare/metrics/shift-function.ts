/**
 * How the distributions of two builds differ, quantile by quantile (Doksum's shift function; see G. Rousselet
 * et al., *Beyond differences in means*, Eur. J. Neurosci. 46, 2017). The histograms of a side's runs are
 * merged. Each quantile has its own 95 % band, so for identical builds about one in twenty bands excludes zero.
 *
 * The bands come from a bootstrap. It resamples whole runs, or blocks if runs are paired, and never single samples,
 * because the samples within a run are correlated. With few runs, bootstrap bands are too narrow, so they are widened
 * (the expanded percentile interval of T. Hesterberg, *What Teachers Should Know About the Bootstrap*, 2015).
 */
import { errorFunction, quantile as quantileOf } from 'simple-statistics'
import { samplesNeeded } from '../../metrics/latency/quantile-interval.ts'
import {
  type CumulativeCounts,
  decodeToGrid,
  quantilesOf,
  totalOf,
} from '../../statistics/count-grid.ts'
import { seededRandom } from '../../statistics/seeded-random.ts'
import { studentTQuantile } from '../../statistics/student-t.ts'
import { BLOCKS_MIN } from './judge.ts'

export type RunHistogram = {
  /** An HDR histogram of nanoseconds in V2 base64 encoding, as in `rtt.hdr`. */
  readonly encoded: string
  /**
   * Block number in an interleaved measurement. If both sides have the same blocks, the bootstrap resamples
   * blocks.
   */
  readonly block?: number | undefined
}

export type ShiftPoint = {
  readonly quantile: number
  readonly baseS: number
  readonly candidateS: number
  /** The relative change: candidate ÷ base − 1. `changeBand` is its 95 % confidence band, or null with too few runs. */
  readonly change: number
  readonly changeBand: readonly [number, number] | null
}

export type ShiftFunction = {
  /**
   * In ascending order; none where a side has no sample. Quantiles for which a side has too few samples are
   * left out.
   */
  readonly points: readonly ShiftPoint[]
  readonly paired: boolean
  /** Number of runs per side, without those whose histogram is unreadable. */
  readonly runs: { readonly base: number; readonly candidate: number }
}

export type ShiftOptions = {
  readonly seed: number
  readonly resamples?: number
}

const RESAMPLES = 1000
/** Every 5 %, plus p1 and the tail quantiles p99, p99.9 and p99.99. */
const QUANTILES = [
  0.01,
  ...Array.from({ length: 19 }, (_, index) => (index + 1) / 20),
  0.99,
  0.999,
  0.9999,
]
const CONFIDENCE = 0.95

export function shiftFunction(
  base: readonly RunHistogram[],
  candidate: readonly RunHistogram[],
  { seed, resamples = RESAMPLES }: ShiftOptions,
): ShiftFunction {
  const encodings = [...base, ...candidate].map(({ encoded }) => encoded)
  const { runs, firstCell } = decodeToGrid(encodings)
  const readable = (histograms: readonly RunHistogram[], offset: number) =>
    histograms.flatMap(({ block }, index): Run[] => {
      const counts = runs[offset + index]
      return counts === undefined ? [] : [{ counts, block }]
    })
  const sides: Sides = [readable(base, 0), readable(candidate, base.length)]
  const pairs = pairedBlocks(sides)
  const [bases = [], candidates = []] = (pairs ?? sides).map((side) =>
    side.map(({ counts }) => counts),
  )
  const fewestSamples = Math.min(totalOf(bases), totalOf(candidates))
  const quantiles = QUANTILES.filter((quantile) => fewestSamples >= samplesNeeded(quantile))
  const measure = (picked: readonly CumulativeCounts[]) => quantilesOf(picked, firstCell, quantiles)
  const fewestRuns = Math.min(bases.length, candidates.length)
  const hasBands = fewestRuns >= BLOCKS_MIN
  const tail = hasBands ? tailFor(fewestRuns) : 0
  const random = seededRandom(seed)
  const resampled = Array.from({ length: hasBands ? resamples : 0 }, () => {
    const indexes = draw(bases.length, random)
    const candidateIndexes = pairs === undefined ? draw(candidates.length, random) : indexes
    return [measure(pick(bases, indexes)), measure(pick(candidates, candidateIndexes))] as const
  })
  return {
    points: pointsOf(quantiles, [measure(bases), measure(candidates)], resampled, tail),
    paired: pairs !== undefined,
    runs: { base: bases.length, candidate: candidates.length },
  }
}

type Run = { readonly counts: CumulativeCounts; readonly block: number | undefined }
type Sides = readonly [readonly Run[], readonly Run[]]
/** Quantiles of the base and of the candidate. */
type SideQuantiles = readonly [readonly number[], readonly number[]]

function pointsOf(
  quantiles: readonly number[],
  [before, after]: SideQuantiles,
  resampled: readonly SideQuantiles[],
  tail: number,
): ShiftPoint[] {
  return quantiles.map((quantile, order) => {
    const [baseS, candidateS] = [before[order] ?? 0, after[order] ?? 0]
    const changes = resampled.map(([b, c]) => (c[order] ?? 0) / (b[order] ?? 0) - 1)
    return {
      quantile,
      baseS,
      candidateS,
      change: candidateS / baseS - 1,
      changeBand:
        changes.length === 0 ? null : [quantileOf(changes, tail), quantileOf(changes, 1 - tail)],
    }
  })
}

/**
 * Both sides in the order of their blocks; undefined where runs have no block, or a side has several runs in
 * one.
 */
function pairedBlocks([base, candidate]: Sides): Sides | undefined {
  const candidateByBlock = new Map(candidate.map((run) => [run.block, run]))
  const baseByBlock = new Map(base.map((run) => [run.block, run]))
  const hasRepeats = baseByBlock.size < base.length || candidateByBlock.size < candidate.length
  if (baseByBlock.has(undefined) || hasRepeats) return undefined
  const pairedRuns = base.filter(({ block }) => candidateByBlock.has(block))
  if (pairedRuns.length === 0) return undefined
  return [pairedRuns, pairedRuns.flatMap(({ block }) => candidateByBlock.get(block) ?? [])]
}

function draw(count: number, random: () => number): number[] {
  return Array.from({ length: count }, () => Math.floor(random() * count))
}

function pick(runs: readonly CumulativeCounts[], indexes: readonly number[]): CumulativeCounts[] {
  return indexes.flatMap((runIndex) => runs[runIndex] ?? [])
}

/**
 * The share of resampled results to cut off at each end. It is below 2.5 %, which widens the band to match Student's t.
 */
function tailFor(runs: number): number {
  const t = Math.sqrt(runs / (runs - 1)) * studentTQuantile(CONFIDENCE, runs - 1)
  return (1 - errorFunction(t / Math.SQRT2)) / 2
}
