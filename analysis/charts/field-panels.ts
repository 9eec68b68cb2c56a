/** The charts of a field comparison: a panel of sorted bars per metric, and a picture that combines several. */
import {
  estimateLabel,
  estimateText,
  MAIN_METRICS,
  type Metric,
  standings,
} from '../figures/field/standings.ts'
import type { Field, Variant } from '../records/field.ts'
import { axisEnd, axisLook, round } from './axes.ts'
import { baseOption, type Chart, color, fn } from './chart.ts'
import { LIGHT } from './palette.ts'
import { renderSvg, TITLE_PX } from './render-svg.ts'

const ROW_PX = 18
const AXIS_PX = 44
const PANEL_PX = 400
const HEADER_PX = 58
/** The index of the text colour in `stripRenderer`. */
const INK = 4
/** One very wide interval must not flatten the bars: the axis ends at this multiple of the longest. */
const REACH_MAX = 1.5
const LEGEND = 'Lines: 95 % confidence intervals (› cut off, * unknown).'

export function fieldPanel(field: Field, variant: Variant, metric: Metric): Chart {
  const rows = standings(field, variant, metric)
  const { timeoutS } = field.design
  const bars = rows.flatMap(({ entry, estimate }, row) => {
    if (estimate.kind !== 'value') return []
    const [low, high] = estimate.interval ?? [estimate.mean, estimate.mean]
    return { row, isOurs: entry.isOurs, mean: estimate.mean, low, high }
  })
  const longest = Math.max(0, ...bars.map(({ mean }) => mean))
  const max = round(
    axisEnd(Math.min(REACH_MAX * longest, Math.max(0, ...bars.map(({ high }) => high)))),
  )
  const labels = rows.map(({ estimate }, row) => {
    const high = bars.find((bar) => bar.row === row)?.high ?? 0
    const mark = estimate.kind === 'value' && estimate.interval === undefined ? '*' : ''
    return {
      name: `${high > max ? '› ' : ''}${estimateLabel(estimate, metric, timeoutS)}${mark}`,
      value: [round(Math.min(high, max)), row],
      label: { color: color(estimate.kind === 'missed' ? 'dead' : 'ink') },
    }
  })
  return {
    id: `${variant}-${metric.key.toLowerCase()}`,
    title: metric.title,
    summary: LEGEND,
    heightPx: rows.length * ROW_PX + AXIS_PX + 12,
    option: baseOption({
      legend: { show: false },
      tooltip: { show: false },
      grid: { left: 92, right: 44, top: 0, bottom: AXIS_PX, outerBoundsMode: 'none' },
      xAxis: {
        ...axisLook(),
        type: 'value',
        min: 0,
        max,
        splitNumber: 3,
        name: metric.unit,
        nameLocation: 'middle',
        nameGap: 24,
        splitLine: { show: false },
        axisLine: { show: true, lineStyle: { color: color('left') } },
        axisLabel: {
          show: bars.length > 0,
          color: color('muted'),
          hideOverlap: true,
          showMaxLabel: false,
        },
      },
      yAxis: {
        ...axisLook(),
        type: 'category',
        inverse: true,
        data: rows.map(({ entry }) => ({
          value: entry.name,
          textStyle: { color: color(entry.isOurs ? 'second' : 'ink') },
        })),
        axisLabel: { interval: 0, width: 90, overflow: 'truncate' },
      },
      series: [
        {
          type: 'bar',
          barWidth: 12,
          data: bars.map(({ mean, row, isOurs }) => ({
            value: [round(mean), row],
            itemStyle: { color: color(isOurs ? 'second' : 'faint') },
          })),
        },
        {
          type: 'custom',
          renderItem: fn('strip'),
          encode: { x: [1, 2], y: 0 },
          z: 3,
          data: bars.map(({ row, low, high }) => [
            row,
            round(low),
            round(Math.min(high, max)),
            0.45,
            0.55,
            INK,
          ]),
        },
        {
          type: 'scatter',
          symbolSize: 1,
          itemStyle: { color: 'transparent', opacity: 1 },
          label: { show: true, position: 'right', formatter: '{b}' },
          data: labels,
        },
      ],
    }),
    table: {
      columns: ['implementation', metric.unit, 'runs'],
      rows: rows.map(({ entry, estimate }) => [
        entry.name,
        estimateText(estimate, metric, timeoutS),
        String(estimate.runs),
      ]),
    },
  }
}

export function variantTitle({ design }: Field, variant: Variant): string {
  return variant === 'defaults'
    ? 'Default settings'
    : `Tuned to detect a crash in ${design.targetS} s`
}

/** An SVG, 800 px wide. Its own background keeps it readable on dark pages. */
export async function fieldOverview(field: Field, variant: Variant): Promise<string> {
  const charts = MAIN_METRICS.map((metric) => fieldPanel(field, variant, metric))
  const rowPx = (charts[0]?.heightPx ?? 0) + TITLE_PX
  const panels = charts.map(async (chart, index) => {
    const svg = await renderSvg(chart, { palette: LIGHT, widthPx: PANEL_PX })
    const [x, y] = [(index % 2) * PANEL_PX, HEADER_PX + Math.floor(index / 2) * rowPx]
    return `<g transform="translate(${x} ${y})">${svg}</g>`
  })
  const [width, height] = [2 * PANEL_PX, HEADER_PX + Math.ceil(charts.length / 2) * rowPx]
  const { nodes, loss, slowMembers, lateS } = field.design
  const faults = `${nodes} members; ${round(100 * loss)} % packet loss; ${slowMembers} slow members, ${lateS} s late`
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" font-family="system-ui, 'Segoe UI', Roboto, 'DejaVu Sans', sans-serif">
<rect width="100%" height="100%" fill="${LIGHT.background}"/>
<text x="16" y="28" font-size="18" font-weight="600" fill="${LIGHT.ink}">${variantTitle(field, variant)}: shorter bars are better</text>
<text x="16" y="48" font-size="12" fill="${LIGHT.muted}">${faults}. ${LEGEND}</text>
${(await Promise.all(panels)).join('\n')}
</svg>
`
}
