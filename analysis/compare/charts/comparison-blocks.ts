/** The change measured in each block, which shows whether blocks agree and whether the change drifts. */

import { categoryAxis, round, titled, unanchoredAxis } from '../../charts/axes.ts'
import { baseOption, type Chart, color, type Json } from '../../charts/chart.ts'
import { JOINED_DOTS, lineSeries, zeroLine } from '../../charts/series.ts'
import { plural } from '../../formatting/format.ts'
import { changeIntervalText, changeText, isTooWide } from '../../formatting/metric-text.ts'
import type { MetricComparison } from '../../records/comparison.ts'
import { idOf } from './comparison-runs.ts'

/** Returns undefined if the runs are not paired, or if the change is not relative. */
export function blocksChart(metric: MetricComparison): Chart | undefined {
  const { blocks, change, interval, margin, scale } = metric
  if (blocks.length === 0 || scale !== 'ratio') return undefined
  const isWeighted = blocks.some(({ weight }) => weight !== undefined)
  const increasedBlocks = blocks.filter((block) => block.change > 0).length
  const labels = blocks.map(({ block }) => String(block))
  const band: Json[] =
    interval === null || isTooWide(interval)
      ? []
      : [[{ yAxis: round(interval[0]) }, { yAxis: round(interval[1]) }]]
  const marginLines = [1 / (1 + margin) - 1, margin].map((end): Json => {
    return { yAxis: round(end), lineStyle: { color: color('muted'), type: 'dashed' } }
  })
  const series = lineSeries('change', 'first', 'percent', {
    ...JOINED_DOTS,
    data: blocks.map((block) => round(block.change)),
    markArea: { silent: true, itemStyle: { color: color('first'), opacity: 0.15 }, data: band },
    markLine: { ...zeroLine('yAxis'), data: [{ yAxis: 0 }, ...marginLines] },
  })
  return {
    id: `comparison-blocks-${idOf(metric.metric)}`,
    title: `${metric.title}, change by block`,
    summary:
      `In ${increasedBlocks} of ${plural(blocks.length, 'block')} the candidate is higher. Overall change: ` +
      `${changeText(metric, change)} (95 % interval: ${changeIntervalText(metric, interval)}). ` +
      'Dashed lines are the margin.',
    heightPx: 280,
    option: baseOption({
      legend: { show: false },
      grid: { left: 4, right: 18, top: 12, bottom: 8, outerBoundsMode: 'same' },
      xAxis: categoryAxis('Block', labels),
      yAxis: titled('Change from base', unanchoredAxis('percent-short')),
      series: [series],
    }),
    table: {
      columns: ['block', 'change', ...(isWeighted ? ['weight'] : [])],
      rows: blocks.map((block) => [
        String(block.block),
        changeText(metric, block.change),
        ...(isWeighted ? [(block.weight ?? 1).toFixed(2)] : []),
      ]),
    },
  }
}
