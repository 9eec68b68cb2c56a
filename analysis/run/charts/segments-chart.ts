/**
 * A breakdown of the RTT: the medians of its segments end to end and, below them, each segment's p50, p90 and p99. Blue
 * is the prober's thread and amber the peer's. Numbers identify the segments.
 */

import { categoryAxis, durationAxis, linearAxis, log, round, titled } from '../../charts/axes.ts'
import {
  baseOption,
  type Chart,
  type ChartOption,
  color,
  fn,
  type Json,
  TOOLTIP,
} from '../../charts/chart.ts'
import { formatDuration, formatPercent, plural } from '../../formatting/format.ts'
import {
  SEGMENT_LABELS,
  SEGMENT_NAMES,
  SEGMENT_SIDES,
  type SegmentName,
  sumOfMedians,
} from '../../metrics/latency/segments.ts'
import type { Distribution, RunRecord, Segments } from '../../records/run-record.ts'
import { segmentTable } from './segment-table.ts'

const HUES = { prober: 'first', peer: 'second' } as const

/** Value labels are positioned so that those of adjacent rows never overlap. */
const VALUE_LABELS = [
  { percentile: 'p50', position: 'bottom', symbolPx: 12, ink: 'ink' },
  { percentile: 'p90', position: 'top', symbolPx: 9, ink: 'muted' },
  { percentile: 'p99', position: 'right', symbolPx: 7, ink: 'muted' },
] as const
const ROW_PX = 46
const STACK_PX = 40
const STACK_TOP_PX = 20
const ROWS_TOP_PX = 128
/** Room for the segment names on the left and a value label on the right. */
const NAMES_PX = 148
const VALUE_LABEL_PX = 58

/** A segment with a smaller share of the stacked bar has no room for its number. */
const NUMBERED_SHARE_MIN = 0.05

const HIDDEN: Json = { show: false }

/** Returns undefined if no probe cycle could be split into segments. */
export function segmentsChart(record: Pick<RunRecord, 'rtt'>): Chart | undefined {
  const { segments = null, p50 = null } = record.rtt ?? {}
  const sumS = segments === null ? null : sumOfMedians(segments)
  if (segments === null || sumS === null) return undefined
  const rowsPx = SEGMENT_NAMES.length * ROW_PX
  const grid = (top: number, height: number): Json => {
    return { left: NAMES_PX, right: VALUE_LABEL_PX, top, height, outerBoundsMode: 'none' }
  }
  const labels = SEGMENT_NAMES.map((name, index) => `${SEGMENT_LABELS[name]} ${index + 1}`)
  const sumAxis = { ...linearAxis('duration-short'), max: round(sumS), splitNumber: 3 }
  const valuesS = SEGMENT_NAMES.flatMap((name) =>
    pointsOf(segments.parts[name]).map((p) => p.valueS),
  )
  return {
    id: 'segments',
    title: 'RTT segments: p50, p90 and p99',
    summary: summaryOf(segments, sumS, p50),
    heightPx: ROWS_TOP_PX + rowsPx + 50,
    option: baseOption({
      legend: HIDDEN,
      tooltip: { ...TOOLTIP, trigger: 'item' },
      grid: [grid(STACK_TOP_PX, STACK_PX), grid(ROWS_TOP_PX, rowsPx)],
      xAxis: [
        titled('Cumulative duration', { ...sumAxis, gridIndex: 0 }),
        { ...durationAxis('Duration (log scale)', valuesS), gridIndex: 1 },
      ],
      yAxis: [
        categoryAxis('', [`medians: ${formatDuration(sumS)}`], { gridIndex: 0, inverse: true }),
        categoryAxis('', labels, { gridIndex: 1, inverse: true }),
      ],
      series: [...stackOf(segments, sumS), ...SEGMENT_NAMES.map(rowOf(segments))],
    }),
    table: segmentTable(segments),
  }
}

function summaryOf({ cycles, unsplit, parts }: Segments, sumS: number, p50: number | null): string {
  const medianOf = (name: SegmentName) => parts[name].p50 ?? 0
  const largest = SEGMENT_NAMES.toSorted((a, b) => medianOf(b) - medianOf(a)).slice(0, 2)
  const shares = largest.map(
    (name) => `${SEGMENT_LABELS[name]} (${formatPercent(medianOf(name) / sumS)})`,
  )
  const unsplitNote =
    unsplit === 0 ? '' : ` ${plural(unsplit, 'cycle')} could not be split into segments.`
  return (
    `${plural(cycles, 'round trip')} from the send call to the ack; blue is the prober’s thread, amber the peer’s. ` +
    `The segments’ medians sum to ${formatDuration(sumS)} (the median RTT is ${formatDuration(p50)}); ` +
    `the largest are ${shares.join(' and ')}. The rows show each segment’s p50, p90 and p99.${unsplitNote}`
  )
}

/** A stacked bar of the segments' medians. */
function stackOf({ parts }: Segments, sumS: number): ChartOption[] {
  return SEGMENT_NAMES.map((name, index) => {
    const medianS = parts[name].p50 ?? 0
    return {
      name: SEGMENT_LABELS[name],
      type: 'bar',
      stack: 'medians',
      xAxisIndex: 0,
      yAxisIndex: 0,
      barWidth: 26,
      data: [round(medianS)],
      itemStyle: {
        color: color(HUES[SEGMENT_SIDES[name]]),
        borderColor: color('background'),
        borderWidth: 1,
      },
      label: {
        show: medianS / sumS >= NUMBERED_SHARE_MIN,
        formatter: String(index + 1),
        color: color('background'),
      },
      tooltip: { valueFormatter: fn('duration') },
    }
  })
}

/** A line through one segment's p50, p90 and p99, each labelled with its value. */
function rowOf({ parts }: Segments) {
  return (name: SegmentName, row: number): ChartOption => ({
    name: SEGMENT_LABELS[name],
    type: 'line',
    xAxisIndex: 1,
    yAxisIndex: 1,
    lineStyle: { color: color(HUES[SEGMENT_SIDES[name]]), opacity: 0.5, width: 3 },
    itemStyle: { color: color(HUES[SEGMENT_SIDES[name]]) },
    tooltip: HIDDEN,
    data: pointsOf(parts[name]).map(({ valueS, position, symbolPx, ink }): Json => {
      const valueLabel = { formatter: formatDuration(valueS), color: color(ink), fontSize: 11 }
      return {
        value: [log(valueS), row],
        symbol: 'circle',
        symbolSize: symbolPx,
        label: { show: true, position, ...valueLabel },
      }
    }),
  })
}

function pointsOf(part: Distribution) {
  return VALUE_LABELS.flatMap(({ percentile, ...look }) => {
    const valueS = part[percentile]
    return valueS === null ? [] : [{ valueS, ...look }]
  })
}
