/**
 * Blocks that run at the same time agree with each other, because they share the machine's state. One such *round* can
 * therefore establish a change that the next does not have. So a noisy metric's regression must show in two rounds.
 */
import { MARGINS } from '../../judgement/margins.ts'
import { isFrom } from '../../metrics/catalogue.ts'
import { onScaleOf } from '../../metrics/scale.ts'
import type { CompareOptions, Verdict } from '../../records/comparison.ts'
import { meanOfBlocks } from './block-weights.ts'
import type { MetricEstimate } from './judge.ts'
import { beyondMargin } from './leaning.ts'

const LATER_BLOCKS_MIN = 2

/** Messages are counted exactly, and a decisive metric whose whole interval is beyond the timing bound is clear enough. */
export function isNoisy(metric: MetricEstimate, { bounded }: CompareOptions): boolean {
  if (isFrom(metric.metric, 'messages', 'traffic')) return false
  if (metric.role !== 'primary' || bounded?.includes(metric.metric)) return true
  const margin = metric.scale === 'ratio' ? MARGINS.timingBound : metric.margin
  return beyondMargin({ ...metric, margin }) === undefined
}

/** The blocks before and after the middlemost look must each have half the margin. */
export function roundsObjection(
  metric: MetricEstimate,
  claim: Verdict,
  options: CompareOptions,
): string | undefined {
  if (claim !== 'regression' || !isNoisy(metric, options)) return undefined
  const { blocks } = metric
  const offCentre = (at: number): number => Math.abs(at - blocks.length / 2)
  const [look] = (options.sequential?.looks ?? [])
    .filter((at) => at + LATER_BLOCKS_MIN <= blocks.length)
    .sort((one, other) => offCentre(one) - offCentre(other))
  const rounds = look === undefined ? [] : [blocks.slice(0, look), blocks.slice(look)]
  const isConfirmed = rounds.every((round) => isWorseIn(round, metric))
  return isConfirmed ? undefined : 'only some rounds of blocks had the change'
}

function isWorseIn(blocks: MetricEstimate['blocks'], metric: MetricEstimate): boolean {
  const { scale, better, margin } = metric
  const { mean } = meanOfBlocks({ blocks, scale })
  return (better === 'lower' ? mean : -mean) >= onScaleOf(scale)(margin) / 2
}
