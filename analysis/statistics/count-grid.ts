/**
 * Re-bins the histograms of many runs as cumulative counts on one logarithmic grid. A bootstrap needs the quantiles of a
 * thousand mixtures of runs, and on a common grid each quantile is a binary search instead of a merge. Cells are 0.2 %
 * wide, and values are assumed to be uniformly distributed within a cell.
 */
import { decodeFromCompressedBase64, JsHistogram } from 'hdr-histogram-js'
import { firstWhere } from './first-where.ts'

const CELLS_PER_E = 500
const NANOSECOND = 1e-9

/** For one run, the number of values below the start of each cell. The last element is the total count. */
export type CumulativeCounts = Float64Array

export type Decoded = {
  /** One entry for each encoded histogram; undefined if that histogram is corrupt. */
  readonly runs: readonly (CumulativeCounts | undefined)[]
  /** The index of the first cell on the logarithmic scale. */
  readonly firstCell: number
}

/** Decodes HDR histograms of nanoseconds (V2, base64). A corrupt histogram does not throw. */
export function decodeToGrid(encodings: readonly string[]): Decoded {
  const histograms = encodings.map(decodeHistogram)
  const nonEmpty = histograms.filter((each) => each !== undefined && each.totalCount > 0)
  const firstCell = Math.min(...nonEmpty.map((each) => cellOf(each?.minNonZeroValue ?? 1)))
  const lastCell = Math.max(...nonEmpty.map((each) => cellOf(each?.maxValue ?? 1)))
  const cells = nonEmpty.length === 0 ? 0 : lastCell - firstCell + 1
  const runs = histograms.map((each) => each && cumulativeCountsOf(each, firstCell, cells))
  return { runs, firstCell }
}

function decodeHistogram(encoding: string): JsHistogram | undefined {
  try {
    const histogram = decodeFromCompressedBase64(encoding, 64)
    return histogram instanceof JsHistogram ? histogram : undefined
  } catch {
    return undefined
  }
}

function cellOf(value: number): number {
  return Math.floor(Math.log(Math.max(1, value)) * CELLS_PER_E)
}

function cumulativeCountsOf(
  histogram: JsHistogram,
  firstCell: number,
  cells: number,
): CumulativeCounts {
  const below = new Float64Array(cells + 1)
  for (let index = 0; index < histogram.countsArrayLength; index += 1) {
    const count = histogram.getCountAtIndex(index)
    if (count === 0) continue
    const middle = histogram.medianEquivalentValue(histogram.valueFromIndex(index))
    // Clamped because the midpoint of the last bin may exceed the largest recorded value.
    const slot = Math.min(cells - 1, Math.max(0, cellOf(middle) - firstCell)) + 1
    below[slot] = (below[slot] as number) + count
  }
  for (let cell = 1; cell <= cells; cell += 1) {
    below[cell] = (below[cell] as number) + (below[cell - 1] as number)
  }
  return below
}

export function totalOf(runs: readonly CumulativeCounts[]): number {
  return countBelow(runs, (runs[0]?.length ?? 1) - 1)
}

/** Quantiles, in seconds, of the pooled values of `runs`. `quantiles` must be in ascending order. */
export function quantilesOf(
  runs: readonly CumulativeCounts[],
  firstCell: number,
  quantiles: readonly number[],
): number[] {
  const last = (runs[0]?.length ?? 1) - 1
  const total = countBelow(runs, last)
  let low = 0
  return quantiles.map((quantile) => {
    const rank = quantile * total
    low = firstWhere(low, last - 1, (cell) => countBelow(runs, cell + 1) >= rank)
    const below = countBelow(runs, low)
    const inCell = countBelow(runs, low + 1) - below
    const share = inCell === 0 ? 0.5 : Math.min(1, Math.max(0, (rank - below) / inCell))
    return Math.exp((firstCell + low + share) / CELLS_PER_E) * NANOSECOND
  })
}

function countBelow(runs: readonly CumulativeCounts[], cell: number): number {
  let sum = 0
  for (const run of runs) sum += run[cell] as number
  return sum
}
