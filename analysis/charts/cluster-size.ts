/** The cluster size that members report over time. The lines diverge while members disagree. */

import { plural } from '../formatting/format.ts'
import type { ClusterSizes } from '../metrics/views/cluster-sizes.ts'
import type { Fault } from '../records/fault.ts'
import { axisEnd, linearAxis, round, titled } from './axes.ts'
import { type Chart, type ChartOption, color } from './chart.ts'
import { faultMarks, faultSummary } from './fault-marks.ts'
import { timeOption } from './layouts.ts'
import type { ColorName } from './palette.ts'
import { lineSeries } from './series.ts'
import { shortNames } from './short-names.ts'

type SizesInput = {
  readonly members: readonly string[]
  readonly durationS: number
  readonly faults: readonly Fault[]
  /** The number of members whose views were kept, if those are only a sample. */
  readonly sampled?: number | undefined
}

/** `sizes` has an entry for each change. Returns undefined if every member always saw the full cluster. */
export function clusterSizeChart(
  sizes: readonly ClusterSizes[],
  { members, durationS, faults, sampled }: SizesInput,
): Chart | undefined {
  const least = Math.min(...sizes.map((size) => size.least))
  // A view can be larger than the cluster: a member may report peers that the run did not start.
  const most = Math.max(...sizes.map((size) => size.most))
  if (sizes.length === 0 || (least === members.length && most === least)) return undefined
  const last = sizes.at(-1)
  const extended = last === undefined ? sizes : [...sizes, { ...last, atS: durationS }]
  const series = [
    sizeLine('largest view', 'third', extended, ({ most }) => most),
    sizeLine('median', 'first', extended, ({ median }) => median),
    sizeLine('smallest view', 'dead', extended, ({ least }) => least),
  ]
  const view = sampled === undefined ? 'view' : `of ${plural(sampled, 'sampled view')}`
  return sizesChart(series, durationS, {
    summary: `The smallest ${view} had ${least} of ${plural(members.length, 'member')}, including the observer.${faultSummary(faults)}`,
    yAxis: sizeAxis(least, Math.max(members.length, most)),
    marks: faultMarks(faults, shortNames(members), { fromS: 0, toS: durationS }),
    table: {
      columns: ['time', 'smallest view', 'median', 'largest view'],
      rows: sizes.map(({ atS, least, median, most }) => [
        atS.toFixed(2),
        ...[least, median, most].map(String),
      ]),
    },
  })
}

type SizesContent = Pick<Chart, 'summary' | 'table'> & {
  readonly yAxis: ChartOption
  readonly marks?: readonly ChartOption[]
}

export function sizesChart(
  series: readonly ChartOption[],
  toS: number,
  { summary, yAxis, table, marks = [] }: SizesContent,
): Chart {
  return {
    id: 'cluster-size',
    title: 'Cluster size reported by members',
    summary,
    heightPx: 260,
    option: timeOption({ fromS: 0, toS }, titled('Members seen alive', yAxis), series, marks),
    table,
  }
}

export function sizeLine<Size extends { readonly atS: number }>(
  name: string,
  hue: ColorName,
  sizes: readonly Size[],
  valueOfSize: (size: Size) => number,
): ChartOption {
  return lineSeries(name, hue, 'number', {
    step: 'end',
    data: sizes.map((size) => [round(size.atS), round(valueOfSize(size))]),
    lineStyle: { color: color(hue), width: 1.5 },
  })
}

export function sizeAxis(least: number, most: number): ChartOption {
  const min = Math.floor(axisStart(least, most))
  return { ...linearAxis('count'), min, max: most, minInterval: 1 }
}

/** The axis starts at zero, unless the drop from `fullSize` would then be too small to see. */
export function axisStart(least: number, fullSize: number): number {
  const missing = fullSize - least
  return missing >= fullSize / 3 ? 0 : Math.max(0, fullSize - axisEnd(1.5 * missing))
}
