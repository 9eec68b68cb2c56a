/** The messages and bytes that a member sends per second, by message type. */

import { categoryAxis, linearAxis, round, titled } from '../../charts/axes.ts'
import { baseOption, type Chart, color, fn, type Json, legend } from '../../charts/chart.ts'
import { panelBars } from '../../charts/series.ts'
import { formatBytes, formatCount, formatNumber } from '../../formatting/format.ts'
import type { RunRecord } from '../../records/run-record.ts'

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
  const bars = (panel: 0 | 1, name: string, key: 'rate' | 'load', format: 'number' | 'bytes') =>
    panelBars(panel, name, format, {
      barMaxWidth: 22,
      data: kinds.map((kind) => round(kind[key])),
      label: { show: true, position: 'right', formatter: fn(format), color: color('muted') },
    })
  const labels = kinds.map(({ kind }) => kind)
  const axisLabel = { show: true, color: color('muted') }
  const value = (gridIndex: number, title: string, format: 'number' | 'bytes-short'): Json =>
    titled(title, {
      ...linearAxis(format),
      gridIndex,
      splitNumber: 3,
      axisLabel: { show: false },
      nameGap: 6,
      splitLine: { show: false },
    })
  const rowsPx = Math.max(1, kinds.length) * 30
  const grid = { left: 4, right: 84, height: rowsPx, outerBoundsMode: 'same' }
  const series = [
    bars(0, 'messages per second', 'rate', 'number'),
    bars(1, 'bytes per second', 'load', 'bytes'),
  ]
  return {
    id: 'message-load',
    title: 'Message load',
    summary:
      `A member sends ${formatNumber(rate)} messages and ${formatBytes(load)} per second on average, ` +
      'including membership updates. Sizes are UDP payload bytes.',
    heightPx: 72 + 2 * rowsPx + 32,
    option: baseOption({
      legend: legend(series),
      tooltip: { show: false },
      grid: [36, 36 + rowsPx + 36].map((top) => ({ ...grid, top })),
      xAxis: [
        value(0, 'Messages/s per member', 'number'),
        value(1, 'Bytes/s per member', 'bytes-short'),
      ],
      yAxis: [0, 1].map((gridIndex) =>
        categoryAxis('', labels, { gridIndex, inverse: true, axisLabel }),
      ),
      series,
    }),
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
