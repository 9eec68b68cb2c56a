/** Marks injected faults behind a chart: a line at the start of each, and shading for its duration. */
import { affectedMembersText, filterText } from '../formatting/fault-text.ts'
import type { TimeRange } from '../metrics/latency/time-buckets.ts'
import type { Fault } from '../records/fault.ts'
import { round } from './axes.ts'
import { type ChartOption, color, type Json } from './chart.ts'

/** Labels run along their lines, and would overlap if the lines were closer than this share of the time axis. */
const LABEL_SPACING_SHARE = 0.06
/** With more faults than this, labels are omitted because they would overlap. */
const LABELLED_MARKS_MAX = 6
/** Labels are vertical, and must fit in the lowest chart. */
const LABEL_PX_MAX = 150

/** Returns a series that draws only the marks, or no series if there are no faults. */
export function faultMarks(
  faults: readonly Fault[],
  shortName: (address: string) => string,
  { fromS, toS }: TimeRange,
): ChartOption[] {
  if (faults.length === 0) return []
  const hasLabels = faults.length <= LABELLED_MARKS_MAX
  let nextLabelAtS = Number.NEGATIVE_INFINITY
  const hasRoom = (atS: number) => {
    if (!hasLabels || atS < nextLabelAtS) return false
    nextLabelAtS = atS + LABEL_SPACING_SHARE * (toS - fromS)
    return true
  }
  const lines: Json[] = faults.map((fault) => ({
    xAxis: round(fault.startedAtS),
    label: { show: hasRoom(fault.startedAtS) },
    name: `${fault.kind} ${affectedMembersText(fault, shortName)} ${filterText(fault)}`.trimEnd(),
  }))
  const spans: Json[] = faults.map(({ startedAtS, endedAtS }) => [
    { xAxis: round(Math.max(fromS, startedAtS)) },
    { xAxis: round(endedAtS ?? toS) },
  ])
  return [
    {
      type: 'line',
      name: 'faults',
      data: [],
      markArea: { silent: true, itemStyle: { color: color('dead'), opacity: 0.08 }, data: spans },
      markLine: {
        symbol: 'none',
        silent: !hasLabels,
        lineStyle: {
          color: color('dead'),
          type: 'dashed',
          width: 1,
          opacity: hasLabels ? 1 : 0.45,
        },
        label: {
          formatter: '{b}',
          // To the right of the line, because the first fault is often at the left edge, and at the bottom, because
          // slow and timed-out probes are drawn at the top.
          position: 'insideStartBottom',
          color: color('muted'),
          fontSize: 11,
          width: LABEL_PX_MAX,
          overflow: 'truncate',
        },
        data: lines,
      },
    },
  ]
}

/** The caption sentence that explains the fault marks. */
export function faultSummary(faults: readonly Fault[]): string {
  if (faults.length === 0) return ''
  const kinds = [...Map.groupBy(faults, ({ kind }) => kind)].map(
    ([kind, faultsOfKind]) => `${faultsOfKind.length} × ${kind}`,
  )
  return ` Shading marks injected faults (${kinds.join(', ')}).`
}
