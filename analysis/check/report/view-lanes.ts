/** A lane for each observer and peer: the state that the observer reported over time, with the faults. */

import { categoryAxis, round, timeAxis, titled } from '../../charts/axes.ts'
import { baseOption, type Chart, color, legend } from '../../charts/chart.ts'
import { faultMarks } from '../../charts/fault-marks.ts'
import { stripSeries } from '../../charts/series.ts'
import { shortNames } from '../../charts/short-names.ts'
import {
  lifeAt,
  type Pair,
  pairsOf,
  runningAt,
  type Status,
  transitionsOf,
} from '../../metrics/detection/member-lists.ts'
import { VIEW_STATUSES } from '../../metrics/views/view-counts.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { Timeline } from '../../records/timeline.ts'

type Span = { readonly status: Status; readonly fromS: number; readonly toS: number }

const LANES_MAX = 30
const SPANS_MAX = 200
/** A case ends right after a violation, so the final states are drawn a little longer to be visible. */
const OVERHANG = 1.03

/** The lanes of `violatingViews` come first and are marked with ✗. */
export function viewLanesChart(
  timeline: Timeline,
  { faults, durationS }: Pick<RunRecord, 'faults' | 'durationS'>,
  violatingViews: readonly Pair[],
): Chart {
  const toS = Math.max(1, durationS * OVERHANG)
  const members = [...new Set(timeline.lives.map(({ member }) => member))]
  const shortName = shortNames(members)
  const isWrong = (pair: Pair) => violatingViews.some((one) => isSamePair(one, pair))
  const observers = [...runningAt(timeline, 0), ...runningAt(timeline, durationS)]
  // Shading for members that never return would pile up and look like a state.
  const markedFaults = faults.map((fault) =>
    fault.kind === 'crash' || fault.kind === 'leave'
      ? { ...fault, endedAtS: fault.endedAtS ?? fault.startedAtS }
      : fault,
  )
  const lanes = members
    .flatMap((member) => pairsOf(members, [member]))
    .filter((pair) => isWrong(pair) || observers.includes(pair.agent))
    .sort((one, other) => Number(isWrong(other)) - Number(isWrong(one)))
    .map((pair) => ({
      name: `${isWrong(pair) ? '✗ ' : ''}${shortName(pair.agent)} sees ${shortName(pair.member)}`,
      isWrong: isWrong(pair),
      spans: spansOf(timeline, pair, toS),
    }))
    .filter((lane) => lane.isWrong || lane.spans.length > 0)
    .slice(0, LANES_MAX)
  const series = VIEW_STATUSES.map((name, colorIndex) => {
    const data = lanes.flatMap(({ spans }, row) =>
      spans
        .filter(({ status }) => status === name)
        .map((span) => [row, round(span.fromS), round(span.toS), 0, 1, colorIndex]),
    )
    return stripSeries(name, name, { data, silent: true })
  })
  const labels = lanes.map(({ name }) => name)
  return {
    id: 'view-lanes',
    title: 'What each member reported',
    summary: `Dashed lines and shading mark faults. A lane is empty while its observer is down or does not know the peer.${violatingViews.length > 0 ? ' ✗ marks the views that violated the expectation.' : ''}`,
    heightPx: 100 + lanes.length * 20,
    option: baseOption({
      legend: { ...legend(series), selectedMode: false },
      xAxis: titled('Time', timeAxis(0, toS)),
      yAxis: categoryAxis('View', labels, {
        inverse: true,
        axisLabel: { color: color('muted'), interval: 0 },
      }),
      tooltip: { show: false },
      series: [...series, ...faultMarks(markedFaults, shortName, { fromS: 0, toS })],
    }),
    table: {
      columns: ['view', 'last state'],
      rows: lanes.map(({ name, spans }) => [name, spans.at(-1)?.status ?? 'unknown']),
    },
  }
}

function spansOf(timeline: Timeline, pair: Pair, endS: number): Span[] {
  const reports = timeline.reports.filter((report) => isSamePair(report, pair))
  return transitionsOf({ ...timeline, reports }, endS)
    .filter(({ before, after }) => before !== after)
    .map(({ atS, after }, index, changes) => ({
      status: after,
      fromS: Math.max(0, atS),
      toS: Math.min(
        changes[index + 1]?.atS ?? endS,
        lifeAt(timeline, pair.agent, atS)?.exit?.atS ?? endS,
      ),
    }))
    .filter(({ fromS, toS }) => toS > fromS)
    .slice(-SPANS_MAX)
}

function isSamePair(one: Pair, other: Pair): boolean {
  return one.agent === other.agent && one.member === other.member
}
