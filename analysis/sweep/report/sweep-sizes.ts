/** The cluster size that members report, over all runs of a sweep. */

import { linearAxis, round } from '../../charts/axes.ts'
import { type Chart, fn } from '../../charts/chart.ts'
import { axisStart, sizeAxis, sizeLine, sizesChart } from '../../charts/cluster-size.ts'
import { HUES, hueAt } from '../../charts/palette.ts'
import { formatNumber, formatPercent, plural } from '../../formatting/format.ts'
import { changesOf } from '../../metrics/views/cluster-sizes.ts'
import { type SizesOverRuns, sizesOverRuns } from '../sizes-over-runs.ts'
import type { MeasuredPoint } from '../survey.ts'

/** More lines than this could not be distinguished by colour. */
const LINES_MAX = HUES.length

type PointSizes = {
  readonly point: MeasuredPoint
  readonly nodes: number
  readonly sizes: readonly SizesOverRuns[]
  readonly lowest: number
}

/** Returns undefined if every member always saw the full cluster. */
export function sweepSizesChart(points: readonly MeasuredPoint[]): Chart | undefined {
  const entries = points
    .map((point): PointSizes => {
      const sizes = sizesOverRuns(point.records)
      const nodes = point.records[0]?.config.nodes ?? 0
      return { point, nodes, sizes, lowest: Math.min(nodes, ...sizes.map(({ lowest }) => lowest)) }
    })
    .filter(({ nodes, lowest }) => lowest < nodes)
  const [first] = entries
  if (first === undefined) return undefined
  if (points.length === 1) return singlePointChart(first)
  const shareOf = ({ lowest, nodes }: PointSizes) => lowest / nodes
  const worst = entries.toSorted((one, other) => shareOf(one) - shareOf(other)).slice(0, LINES_MAX)
  return multiPointChart(
    entries.filter((one) => worst.includes(one)),
    points.length,
  )
}

function singlePointChart({ point, nodes, sizes, lowest }: PointSizes): Chart {
  const runs = plural(point.records.length, 'run')
  const series = [
    sizeLine('largest view', 'third', sizes, ({ most }) => most),
    sizeLine('median', 'first', sizes, ({ median }) => median),
    sizeLine('smallest view', 'second', sizes, ({ least }) => least),
    sizeLine('minimum of all runs', 'dead', sizes, (size) => size.lowest),
  ]
  return sizesChart(series, endOf(sizes), {
    summary: `Means over ${runs}. The smallest view in any run had ${lowest} of ${plural(nodes, 'member')}, including the observer.`,
    yAxis: sizeAxis(lowest, Math.ceil(Math.max(nodes, ...sizes.map(({ most }) => most)))),
    table: {
      columns: ['time', 'largest view', 'median', 'smallest view', 'minimum of all runs'],
      rows: changesOf(sizes).map(({ atS, most, median, least, lowest: worst }) => [
        atS.toFixed(1),
        ...[most, median, least, worst].map(formatNumber),
      ]),
    },
  })
}

/** A line per configuration. Values are shares, because the configurations may differ in cluster size. */
function multiPointChart(entries: readonly PointSizes[], points: number): Chart {
  const shareOf =
    ({ nodes }: PointSizes) =>
    (size: SizesOverRuns) =>
      size.least / nodes
  const series = entries.map((entry, index) => ({
    ...sizeLine(entry.point.name, hueAt(index), entry.sizes, shareOf(entry)),
    tooltip: { valueFormatter: fn('percent') },
  }))
  const lowest = Math.min(...entries.flatMap((entry) => entry.sizes.map(shareOf(entry))))
  const omittedCount = points - entries.length
  return sizesChart(series, Math.max(...entries.map(({ sizes }) => endOf(sizes))), {
    summary: `Smallest cluster size that any member reports, averaged over runs.${omittedCount === 0 ? '' : ` Not shown: ${plural(omittedCount, 'configuration')} with less disagreement.`}`,
    yAxis: { ...linearAxis('percent'), min: round(axisStart(lowest, 1)), max: 1 },
    table: {
      columns: ['', 'smallest view, mean over runs', 'smallest view in any run'],
      rows: entries.map((entry) => [
        entry.point.name,
        formatPercent(Math.min(...entry.sizes.map(shareOf(entry)))),
        `${entry.lowest} of ${entry.nodes}`,
      ]),
    },
  })
}

function endOf(sizes: readonly SizesOverRuns[]): number {
  return sizes.at(-1)?.atS ?? 0
}
