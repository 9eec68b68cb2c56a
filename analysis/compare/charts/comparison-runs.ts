/** One metric for each run, in measurement order, so that drift and outliers are visible. */

import {
  axisStyle,
  byteTicks,
  durationTicks,
  round,
  titled,
  UNIT_FORMATS,
  unanchoredAxis,
} from '../../charts/axes.ts'
import { baseOption, type Chart, type ChartOption, color, legend } from '../../charts/chart.ts'
import { JOINED_DOTS, lineSeries } from '../../charts/series.ts'
import { plural } from '../../formatting/format.ts'
import { asWritten, axisTitle, levelText } from '../../formatting/metric-text.ts'
import type { MetricComparison, RunValues, Side } from '../../records/comparison.ts'
import { valueReader } from '../metrics/compare-metric.ts'

export type Sides = { readonly base: Side; readonly candidate: Side }

type Point = { readonly run: RunValues; readonly position: number; readonly value: number }

/** Returns undefined if no run has the metric, or if it is zero in all of them. */
export function runsChart(metric: MetricComparison, sides: Sides): Chart | undefined {
  const positions = positionsOf(sides)
  const read = valueReader(metric.metric, metric.unit)
  const byPosition = (one: Point, other: Point): number => one.position - other.position
  const pointsOf = ({ runs }: Side): Point[] =>
    runs
      .flatMap((run) => {
        const value = read(run)
        return value !== null ? [{ run, value, position: positions.get(run) ?? 0 }] : []
      })
      .sort(byPosition)
  const [base, candidate] = [pointsOf(sides.base), pointsOf(sides.candidate)]
  const allPoints = [...base, ...candidate].sort(byPosition)
  const values = allPoints.map(({ value }) => value)
  if (values.every((value) => value === 0)) return undefined
  const { axis, exact } = UNIT_FORMATS[metric.unit]
  const dots = (points: readonly Point[]): ChartOption => ({
    ...JOINED_DOTS,
    data: points.map(({ position, value }) => [position, round(asWritten(metric, value))]),
  })
  const series = [
    lineSeries('base', 'first', exact, dots(base)),
    lineSeries('candidate', 'second', exact, dots(candidate)),
  ]
  return {
    id: `comparison-runs-${idOf(metric.metric)}`,
    title: `${metric.title} by run`,
    summary:
      `${plural(base.length, 'run')} of the base average ${levelText(metric, metric.baseLevel)}, ` +
      `${plural(candidate.length, 'run')} of the candidate average ${levelText(metric, metric.candidateLevel)}. ` +
      (hasStartTimes(sides)
        ? 'Runs are in measurement order. When both sides move together, the cause is the machine.'
        : 'The measurement order is unknown, so runs are shown side by side.'),
    heightPx: 280,
    option: baseOption({
      legend: legend(series),
      xAxis: titled('Run', {
        type: 'value',
        min: 0,
        max: Math.max(1, ...allPoints.map(({ position }) => position)) + 1,
        minInterval: 1,
        ...axisStyle(),
        splitLine: { show: false },
        axisLine: { show: true, lineStyle: { color: color('grid') } },
        axisLabel: { show: false },
      }),
      yAxis: titled(axisTitle(metric), {
        ...unanchoredAxis(axis),
        scale: true,
        ...(metric.unit === 'bytes' && byteTicks(values)),
        ...(metric.unit === 'seconds' && durationTicks(values)),
      }),
      tooltip: { trigger: 'item', confine: true },
      series,
    }),
    table: {
      columns: ['run', 'side', 'block', metric.title],
      rows: allPoints.map(({ run, value }) => [
        run.id,
        base.some((point) => point.run === run) ? 'base' : 'candidate',
        run.block === undefined ? '' : String(run.block),
        levelText(metric, value),
      ]),
    },
  }
}

/** The x position of each run: in order of start time if all runs have one, otherwise alternating between sides. */
function positionsOf({ base, candidate }: Sides): ReadonlyMap<RunValues, number> {
  const runs = [...base.runs, ...candidate.runs]
  if (hasStartTimes({ base, candidate })) {
    const startOf = ({ startedAt }: RunValues) => startedAt ?? ''
    const inOrder = runs.toSorted((one, other) => (startOf(one) < startOf(other) ? -1 : 1))
    return new Map(inOrder.map((run, index) => [run, index + 1]))
  }
  const alternatingPositions = (side: Side, offset: number) =>
    side.runs.map((run, index): [RunValues, number] => [run, 2 * index + offset])
  return new Map([...alternatingPositions(base, 1), ...alternatingPositions(candidate, 2)])
}

function hasStartTimes({ base, candidate }: Sides): boolean {
  return [...base.runs, ...candidate.runs].every(({ startedAt }) => startedAt !== null)
}

/** Converts a metric id, which may come from external data, into a safe element id and file name. */
export function idOf(metric: string): string {
  return metric.toLowerCase().replace(/[^a-z0-9]+/g, '-')
}
