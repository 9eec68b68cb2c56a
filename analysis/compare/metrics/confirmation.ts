/**
 * Blocks that run at the same time agree with each other, because they share the machine's state. One such *round* can
 * therefore establish a change that the next does not have. So a noisy metric's regression must show in two rounds.
 */
import { MARGINS } from '../../judgement/margins.ts'
import { isFrom } from '../../metrics/catalogue.ts'
import { onScaleOf } from '../../metrics/scale.ts'
import type { CompareOptions, MetricComparison } from '../../records/comparison.ts'
import { weightedMean } from '../../statistics/weighted-mean.ts'
import { beyondMargin } from './leaning.ts'

const LATER_BLOCKS_MIN = 2

/** Messages are counted exactly, and a decisive metric whose whole interval is beyond the timing bound is clear enough. */
export function isNoisy(metric: MetricComparison, { bounded }: CompareOptions): boolean {
  if (isFrom(metric.metric, 'messages', 'traffic')) return false
  if (metric.role !== 'primary' || bounded?.includes(metric.metric)) return true
  const margin = metric.scale === 'ratio' ? MARGINS.timingBound : metric.margin
  return beyondMargin({ ...metric, margin }) === undefined
}

/** Withdraws a regression unless the blocks before and after the middlemost look each have half the margin. */
export function unlessRefuted(metric: MetricComparison, options: CompareOptions): MetricComparison {
  if (metric.verdict !== 'regression' || !isNoisy(metric, options)) return metric
  const { blocks } = metric
  const offCentre = (at: number): number => Math.abs(at - blocks.length / 2)
  const [look] = (options.sequential?.looks ?? [])
    .filter((at) => at + LATER_BLOCKS_MIN <= blocks.length)
    .sort((one, other) => offCentre(one) - offCentre(other))
  if (look === undefined) return metric
  if ([blocks.slice(0, look), blocks.slice(look)].every((part) => isWorseIn(part, metric)))
    return metric
  return { ...metric, verdict: 'inconclusive', reason: 'only some rounds of blocks had the change' }
}

function isWorseIn(
  blocks: MetricComparison['blocks'],
  { scale, better, margin }: MetricComparison,
): boolean {
  const onScale = onScaleOf(scale)
  const { mean } = weightedMean(
    blocks.map(({ change }) => onScale(change)),
    blocks.map(({ weight = 1 }) => weight),
  )
  return (better === 'lower' ? mean : -mean) >= onScale(margin) / 2
}
