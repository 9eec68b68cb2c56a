/**
 * How much each block of simultaneous runs counts for RTT metrics. A busy host widens the RTT distribution of both runs,
 * and one such block can be ten times as noisy as a quiet one, so blocks are weighted by their precision.
 *
 * A block's precision is that of its less noisy run. Noise on only one side may itself be the regression, so it does
 * not reduce the weight. The weights do not depend on which side is the base, so the sign-flip test stays exact.
 */
import { onScaleOf } from '../../metrics/scale.ts'
import type { MetricComparison, RunValues } from '../../records/comparison.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { weightedMean } from '../../statistics/weighted-mean.ts'

/** The width of a 95 % interval, in standard errors. */
const INTERVAL_ERRORS = 3.92
/**
 * The standard deviation of a block's log ratio that more samples do not reduce, because it belongs to the members' start.
 * To check: `npm run bench -- compare --subject fixed` prints the scatter of the blocks.
 */
const BETWEEN_STARTS = 0.02
/** At least this many blocks get the full weight, so that a single low-noise block cannot determine the result. */
const FULL_BLOCKS_MIN = 4

/** The relative standard error of the run's median RTT. Undefined with too few samples. */
function medianErrorOf({ rtt }: RunRecord): number | undefined {
  const [low = 0, high = 0] = rtt?.intervals.p50 ?? []
  return low > 0 ? Math.log(high / low) / INTERVAL_ERRORS : undefined
}

/** The error by which a run is weighted. Undefined unless the other side ran at the same time. */
export function rttErrorOf(record: RunRecord): number | undefined {
  return record.measuredUnder.duet ? medianErrorOf(record) : undefined
}

/** A weight between 0 and 1 for each block, given its runs. Undefined if the error of any run is unknown. */
export function blockWeights(blocks: readonly (readonly RunValues[])[]): number[] | undefined {
  const errors = blocks.map((runs) => Math.min(...runs.map((run) => run.rttError ?? Number.NaN)))
  if (errors.some(Number.isNaN)) return undefined
  const variances = errors.map((error) => 2 * error ** 2 + BETWEEN_STARTS ** 2)
  const fullWeightVariance = Math.max(
    ...variances.toSorted((a, b) => a - b).slice(0, FULL_BLOCKS_MIN),
  )
  return variances.map((variance) => Math.min(1, fullWeightVariance / variance))
}

/** The weighted mean of the blocks' changes, on the scale of the comparison. */
export function meanOfBlocks({ blocks, scale }: Pick<MetricComparison, 'blocks' | 'scale'>) {
  return weightedMean(
    blocks.map(({ change }) => onScaleOf(scale)(change)),
    blocks.map(({ weight = 1 }) => weight),
  )
}
