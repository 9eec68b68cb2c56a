/** The messages and bytes that a member sends per second, by message type. */

import { formatBytes, formatCount, formatNumber } from '../formatting/format.ts'
import type { RunRecord } from '../records/run-record.ts'
import { axisStyle, linearAxis, round } from './axes.ts'
import { titledOption } from './axis-titles.ts'
import { type Chart, type ChartOption, color, fn, type Json, legend } from './chart.ts'

export type MessageLoadInput = {
  readonly byType: NonNullable<RunRecord['messages']>['byType']
  readonly members: number
  readonly durationS: number
}

export function messageLoadChart({ byType, members, durationS }: MessageLoadInput): Chart {
  const memberSeconds = members * durationS
  const kinds = Object.entries(byType)
    .map(([kind, { count, bytes }]) => ({
      kind,
      count,
      bytes,
      rate: count / memberSeconds,
      load: bytes / memberSeconds,
    }))
    .sort((a, b) => b.count - a.count)
  const rate = kinds.reduce((sum, { rate }) => sum + rate, 0)
  const load = kinds.reduce((sum, { load }) => sum + load, 0)
  const names = ['messages per second', 'bytes per second']
  const bars = (
    index: number,
    hue: 'first' | 'third',
    values: number[],
    format: 'number' | 'bytes',
  ): ChartOption => ({
    name: names[index] as string,
    type: 'bar',
    xAxisIndex: index,
    yAxisIndex: index,
    barMaxWidth: 22,
    data: values.map(round),
    itemStyle: { color: color(hue) },
    label: { show: true, position: 'right', formatter: fn(format), color: color('muted') },
    tooltip: { valueFormatter: fn(format) },
  })
  const category = (index: number): Json => ({
    type: 'category',
    gridIndex: index,
    inverse: true,
    data: kinds.map(({ kind }) => kind),
    ...axisStyle(),
    splitLine: { show: false },
    axisLabel: { show: true, color: color('muted') },
  })
  const value = (index: number, format: 'number' | 'bytes-short'): Json => ({
    ...linearAxis(format),
    gridIndex: index,
    splitNumber: 3,
    axisLabel: { show: false },
    nameGap: 6,
    splitLine: { show: false },
  })
  const rowsPx = Math.max(1, kinds.length) * 30
  const grid = (top: number): Json => ({
    left: 4,
    right: 84,
    top,
    height: rowsPx,
    outerBoundsMode: 'same',
  })
  const series = [
    bars(
      0,
      'first',
      kinds.map((kind) => kind.rate),
      'number',
    ),
    bars(
      1,
      'third',
      kinds.map((kind) => kind.load),
      'bytes',
    ),
  ]
  return {
    id: 'message-load',
    title: 'Message load',
    summary:
      `A member sends ${formatNumber(rate)} messages and ${formatBytes(load)} per second on average, ` +
      'including membership updates. Sizes are UDP payload bytes.',
    heightPx: 72 + 2 * rowsPx + 32,
    option: titledOption(
      { x: ['Messages/s per member', 'Bytes/s per member'] },
      {
        legend: legend(series),
        tooltip: { show: false },
        grid: [grid(36), grid(36 + rowsPx + 36)],
        xAxis: [value(0, 'number'), value(1, 'bytes-short')],
        yAxis: [category(0), category(1)],
        series,
      },
    ),
    table: {
      columns: ['kind', 'messages', 'bytes', 'mean size', 'messages/s per member'],
      rows: kinds.map(({ kind, count, bytes, rate }) => [
        kind,
        formatCount(count),
        formatBytes(bytes),
        formatBytes(count === 0 ? undefined : bytes / count),
        formatNumber(rate),
      ]),
    },
  }
}
