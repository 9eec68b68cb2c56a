/**
 * Blocks that run at the same time agree with each other, because they share the machine's state. One such *round* can
 * therefore establish a change that the next does not have. So a noisy metric's regression must show again after the first look.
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

/** Withdraws a regression that the blocks after the first look do not have, by at least half the margin. */
export function unlessRefuted(metric: MetricComparison, options: CompareOptions): MetricComparison {
  const firstLook = options.sequential?.looks[0]
  if (firstLook === undefined || metric.verdict !== 'regression') return metric
  const later = metric.blocks.slice(firstLook)
  if (later.length < LATER_BLOCKS_MIN || !isNoisy(metric, options)) return metric
  const onScale = onScaleOf(metric.scale)
  const { mean } = weightedMean(
    later.map(({ change }) => onScale(change)),
    later.map(({ weight = 1 }) => weight),
  )
  const worsening = metric.better === 'lower' ? mean : -mean
  if (worsening >= onScale(metric.margin) / 2) return metric
  return {
    ...metric,
    verdict: 'inconclusive',
    reason: 'the later blocks did not repeat the change',
  }
}
