/** A member's CPU use, traffic, memory and ack latency in a run among scripted peers, on one time axis. */

import { bytesAxis, durationAxis, linearAxis, round, titled } from '../charts/axes.ts'
import { type Chart, type ChartOption, color, fn } from '../charts/chart.ts'
import { timeOption } from '../charts/layouts.ts'
import { hueAt } from '../charts/palette.ts'
import { formatBytes, formatDuration, formatPercent } from '../formatting/format.ts'
import { memberCost, type Usage, usageOverTime } from '../metrics/capacity/member-cost.ts'
import type { PeersRecord } from '../records/peers.ts'
import type { RunRecord } from '../records/run-record.ts'

type Panel = {
  readonly id: string
  readonly title: string
  readonly summary: string
  readonly axis: string
  readonly unit: 'percent' | 'bytes'
  readonly lines: Readonly<Record<string, keyof Usage>>
}

const PANELS: readonly Panel[] = [
  {
    id: 'member-cpu',
    title: 'CPU use of a member',
    summary: 'User and system time of its whole process tree.',
    axis: 'Share of one core',
    unit: 'percent',
    lines: { CPU: 'cpuCores' },
  },
  {
    id: 'member-traffic',
    title: 'Traffic of a member',
    summary: 'UDP and TCP together, with IP headers.',
    axis: 'Bytes per second',
    unit: 'bytes',
    lines: { sent: 'sentBytesPerS', received: 'receivedBytesPerS' },
  },
  {
    id: 'member-memory',
    title: 'Memory of a member',
    summary: 'Resident memory, including garbage that has not been returned to the system.',
    axis: 'Resident memory',
    unit: 'bytes',
    lines: { memory: 'rssBytes' },
  },
]

const PEAK_CAPTION =
  ' A dotted line is the peak, which comes from the time at rest: a second with a whole state sync, if there was one.'
const ACK_CHART = 'member-acks'
const HEIGHT_PX = 240
/** The most state syncs that get a label. More labels would hide the data. */
const LABELLED_SYNCS_MAX = 6

/** What all charts share. */
type Frame = {
  readonly range: { readonly fromS: number; readonly toS: number }
  readonly marks: readonly ChartOption[]
  readonly caption: string
}

export const MEMBER_COST_CHARTS: readonly string[] = [...PANELS.map(({ id }) => id), ACK_CHART]

export function memberCostCharts(peers: PeersRecord, faults: RunRecord['faults']): Chart[] {
  const frame = frameOf(peers)
  return [
    ...usageCharts(peers, memberCost({ peers, faults })?.peak, frame),
    ...ackChart(peers, frame),
  ]
}

function frameOf({ samples, changedAtS }: PeersRecord): Frame {
  const syncsAt = (index: number): number =>
    (samples[index]?.syncs?.periodic ?? 0) + (samples[index]?.syncs?.joins ?? 0)
  const syncs = samples.filter(({ atS }, index) => atS > 0 && syncsAt(index) > syncsAt(index - 1))
  const spans = typeof changedAtS === 'number' ? [[{ xAxis: 0 }, { xAxis: round(changedAtS) }]] : []
  const mark = {
    type: 'line',
    name: 'marks',
    data: [],
    markArea: { silent: true, itemStyle: { color: color('dead'), opacity: 0.08 }, data: spans },
    markLine: {
      symbol: 'none',
      silent: true,
      lineStyle: { color: color('muted'), type: 'dashed', width: 1 },
      label: {
        show: syncs.length <= LABELLED_SYNCS_MAX,
        formatter: 'state sync',
        position: 'insideEndBottom',
        color: color('muted'),
        fontSize: 11,
      },
      data: syncs.map(({ atS }) => ({ xAxis: round(atS) })),
    },
  }
  return {
    range: { fromS: 0, toS: samples.at(-1)?.atS ?? 0 },
    marks: spans.length + syncs.length > 0 ? [mark] : [],
    caption: [
      spans.length > 0 ? ' Shading marks the rollout.' : '',
      syncs.length > 0 ? ' Dashed lines mark state syncs.' : '',
    ].join(''),
  }
}

function ackChart({ acks }: PeersRecord, { range, marks, caption }: Frame): Chart[] {
  if (!acks || acks.overTime.length < 2) return []
  const series = {
    name: 'ack',
    type: 'scatter',
    symbolSize: 5,
    itemStyle: { color: color(hueAt(0)) },
    tooltip: { valueFormatter: fn('duration') },
    data: acks.overTime.map(({ atS, durationS }) => [round(atS), round(durationS)]),
  }
  const durationsS = acks.overTime.map(({ durationS }) => durationS).filter((one) => one > 0)
  return [
    {
      id: ACK_CHART,
      title: 'Ack latency of a member',
      summary: `From a ping's arrival to its ack. The probe timeout is ${formatDuration(acks.timeoutS)}.${caption}`,
      heightPx: HEIGHT_PX,
      option: timeOption(range, durationAxis('Latency (log scale)', durationsS), [series], marks),
      table: {
        columns: ['time', 'latency'],
        rows: acks.overTime.map(({ atS, durationS }) => [
          `${atS.toFixed(0)} s`,
          formatDuration(durationS),
        ]),
      },
    },
  ]
}

/** The peak of the report may be computed, or from the warm-up. It then lies above the curve, and gets a line of its own. */
function usageCharts(
  peers: PeersRecord,
  peak: Usage | undefined,
  { range, marks, caption }: Frame,
): Chart[] {
  const intervals = usageOverTime(peers).filter(({ atS }) => atS >= 0)
  return PANELS.flatMap(({ axis, unit, lines, ...heading }) => {
    const keys = Object.values(lines)
    const known = intervals.filter((usage) => keys.every((key) => usage[key] !== null))
    if (known.length < 2) return []
    const series = Object.entries(lines).map(([name, key], index) => ({
      name,
      type: 'line',
      showSymbol: false,
      itemStyle: { color: color(hueAt(index)) },
      tooltip: { valueFormatter: fn(unit) },
      data: known.map((usage) => [round(usage.atS), round(usage[key] ?? 0)]),
    }))
    const observed = (key: keyof Usage) => known.map((usage) => usage[key] ?? 0)
    const peaks = keys.flatMap((key, index) => {
      const value = peak?.[key] ?? 0
      return observed(key).every((one) => one < value) ? { value, index } : []
    })
    const peakLines = peaks.map(({ value, index }) => ({
      ...series[index],
      name: `${series[index]?.name} peak`,
      lineStyle: { type: 'dotted' },
      data: [range.fromS, range.toS].map((atS) => [round(atS), round(value)]),
    }))
    const values = [...keys.flatMap(observed), ...peaks.map(({ value }) => value)]
    const yAxis = titled(axis, unit === 'bytes' ? bytesAxis(values) : linearAxis('percent'))
    const format = unit === 'bytes' ? formatBytes : formatPercent
    return {
      ...heading,
      summary: heading.summary + caption + (peaks.length > 0 ? PEAK_CAPTION : ''),
      heightPx: HEIGHT_PX,
      option: timeOption(range, yAxis, [...series, ...peakLines], marks),
      table: {
        columns: ['time', ...Object.keys(lines)],
        rows: known.map((one) => [
          `${one.atS.toFixed(0)} s`,
          ...keys.map((key) => format(one[key])),
        ]),
      },
    }
  })
}
