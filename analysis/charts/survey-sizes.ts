/** The cluster's size as its members see it, over all runs of a survey. */

import { formatNumber, formatPercent, plural } from '../formatting/format.ts'
import { changesOf } from '../metrics/views/cluster-sizes.ts'
import { type SizesOverRuns, sizesOverRuns } from '../metrics/views/sizes-over-runs.ts'
import type { MeasuredPoint } from '../searches/survey.ts'
import { linearAxis, round, timeAxis } from './axes.ts'
import { titledOption } from './axis-titles.ts'
import { type Chart, type ChartOption, fn, legend } from './chart.ts'
import { axisStart, sizeAxis, sizeLine } from './cluster-size.ts'
import { HUES } from './speed-and-mistakes.ts'

/** More lines than this nobody can tell apart. */
const LINES_MAX = HUES.length

type Told = {
  readonly point: MeasuredPoint
  readonly nodes: number
  readonly sizes: readonly SizesOverRuns[]
  readonly lowest: number
}

/** Undefined where all agreed all the time. */
export function surveySizesChart(points: readonly MeasuredPoint[]): Chart | undefined {
  const told = points
    .map((point): Told => {
      const sizes = sizesOverRuns(point.records)
      const nodes = point.records[0]?.config.nodes ?? 0
      return { point, nodes, sizes, lowest: Math.min(nodes, ...sizes.map(({ lowest }) => lowest)) }
    })
    .filter(({ nodes, lowest }) => lowest < nodes)
  const [first] = told
  if (first === undefined) return undefined
  if (points.length === 1) return ofOne(first)
  const shareOf = ({ lowest, nodes }: Told) => lowest / nodes
  const worst = told.toSorted((one, other) => shareOf(one) - shareOf(other)).slice(0, LINES_MAX)
  return ofSeveral(
    told.filter((one) => worst.includes(one)),
    points.length,
  )
}

function ofOne({ point, nodes, sizes, lowest }: Told): Chart {
  const runs = plural(point.records.length, 'run')
  const series = [
    sizeLine('largest view', 'third', sizes, ({ most }) => most),
    sizeLine('median', 'first', sizes, ({ median }) => median),
    sizeLine('smallest view', 'second', sizes, ({ least }) => least),
    sizeLine('minimum of all runs', 'dead', sizes, (size) => size.lowest),
  ]
  return chartOf(series, sizes, {
    summary: `Means over ${runs}. The smallest view in any run had ${lowest} of ${plural(nodes, 'member')}, including the observer.`,
    yAxis: sizeAxis(lowest, nodes),
    table: {
      columns: ['time', 'largest view', 'median', 'smallest view', 'minimum of all runs'],
      rows: changesOf(sizes).map(({ atS, most, median, least, lowest: worst }) => [
        atS.toFixed(1),
        ...[most, median, least, worst].map(formatNumber),
      ]),
    },
  })
}

/** A line for each, as a share, because the sizes of their clusters may differ. */
function ofSeveral(told: readonly Told[], points: number): Chart {
  const shareOf =
    ({ nodes }: Told) =>
    (size: SizesOverRuns) =>
      size.least / nodes
  const series = told.map((one, index) => ({
    ...sizeLine(one.point.name, HUES[index] ?? 'first', one.sizes, shareOf(one)),
    tooltip: { valueFormatter: fn('percent') },
  }))
  const lowest = Math.min(...told.flatMap((one) => one.sizes.map(shareOf(one))))
  const others = points - told.length
  const [longest] = told.toSorted((one, other) => endOf(other.sizes) - endOf(one.sizes))
  return chartOf(series, longest?.sizes ?? [], {
    summary: `Smallest cluster size that any member reports, averaged over runs.${others === 0 ? '' : ` Not shown: ${plural(others, 'configuration')} with less disagreement.`}`,
    yAxis: { ...linearAxis('percent'), min: round(axisStart(lowest, 1)), max: 1 },
    table: {
      columns: ['', 'smallest view, mean over runs', 'smallest view in any run'],
      rows: told.map((one) => [
        one.point.name,
        formatPercent(Math.min(...one.sizes.map(shareOf(one)))),
        `${one.lowest} of ${one.nodes}`,
      ]),
    },
  })
}

function chartOf(
  series: readonly ChartOption[],
  sizes: readonly SizesOverRuns[],
  { summary, yAxis, table }: Pick<Chart, 'summary' | 'table'> & { readonly yAxis: ChartOption },
): Chart {
  return {
    id: 'cluster-size',
    title: 'Cluster size reported by members',
    summary,
    heightPx: 260,
    option: titledOption(
      { x: 'Time', y: 'Members seen alive' },
      {
        legend: legend(series),
        xAxis: timeAxis(0, endOf(sizes)),
        yAxis,
        series: [...series],
      },
    ),
    table,
  }
}

function endOf(sizes: readonly SizesOverRuns[]): number {
  return sizes.at(-1)?.atS ?? 0
}
