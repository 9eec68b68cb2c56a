/** Marks injected faults behind a chart: a line at the start of each, and shading for its duration. */
import { affectedMembersText, filterText } from '../formatting/fault-text.ts'
import type { TimeRange } from '../metrics/latency/time-buckets.ts'
import type { Fault } from '../records/fault.ts'
import { round } from './axes.ts'
import { type ChartOption, color, type Json } from './chart.ts'

/** Labels run along their lines, and would overlap if the lines were closer than this share of the time axis. */
const NAME_SHARE = 0.06
/** With more faults than this, labels are omitted because they would overlap. */
const NAMED_MARKS_MAX = 6

/** Returns a series that draws only the marks, or no series if there are no faults. */
export function faultMarks(
  faults: readonly Fault[],
  short: (address: string) => string,
  { fromS, toS }: TimeRange,
): ChartOption[] {
  if (faults.length === 0) return []
  const named = faults.length <= NAMED_MARKS_MAX
  let namedUntilS = Number.NEGATIVE_INFINITY
  const hasRoom = (atS: number) => {
    if (!named || atS < namedUntilS) return false
    namedUntilS = atS + NAME_SHARE * (toS - fromS)
    return true
  }
  const lines: Json[] = faults.map((fault) => ({
    xAxis: round(fault.startedAtS),
    label: { show: hasRoom(fault.startedAtS) },
    name: `${fault.kind} ${affectedMembersText(fault, short)} ${filterText(fault)}`.trimEnd(),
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
        silent: !named,
        lineStyle: { color: color('dead'), type: 'dashed', width: 1, opacity: named ? 1 : 0.45 },
        label: {
          formatter: '{b}',
          // To the right of the line, because the first fault is often at the left edge, and at the bottom, because
          // slow and timed-out probes are drawn at the top.
          position: 'insideStartBottom',
          color: color('muted'),
          fontSize: 11,
        },
        data: lines,
      },
    },
  ]
}

/** The sentence that goes with the marks. */
export function faultSummary(faults: readonly Fault[]): string {
  if (faults.length === 0) return ''
  const kinds = [...Map.groupBy(faults, ({ kind }) => kind)].map(
    ([kind, all]) => `${all.length} × ${kind}`,
  )
  return ` Shading marks injected faults (${kinds.join(', ')}).`
}
