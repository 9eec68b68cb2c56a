/** What was done to the cluster, as spans of time behind a chart: a line where each begins, shaded for as long as it lasts. */
import { filterText, whomText } from '../formatting/fault-text.ts'
import type { TimeRange } from '../metrics/latency/time-buckets.ts'
import type { Fault } from '../records/fault.ts'
import { round } from './axes.ts'
import { type ChartOption, color, type Json } from './chart.ts'

/** Names run along their lines: those of lines that are nearer, as a share of the time shown, would cover each other. */
const NAME_SHARE = 0.06
/** With more of them their names would lie on top of each other. */
const NAMED_MARKS_MAX = 6

/** A series that draws nothing but the marks; nothing at all without faults. */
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
    name: `${fault.kind} ${whomText(fault, short)} ${filterText(fault)}`.trimEnd(),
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
          // On the right of its line, for the first fault is often at the very left; and at its foot, for what
          // is slow or timed out lies at its head.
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
