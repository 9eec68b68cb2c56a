/** The charts of a field comparison: a panel of sorted bars per metric, and a picture that combines several. */

import { axisEnd, axisStyle, round } from '../charts/axes.ts'
import { baseOption, type Chart, color, type Json } from '../charts/chart.ts'
import { type ColorName, LIGHT } from '../charts/palette.ts'
import { renderSvg, TITLE_PX } from '../charts/render-svg.ts'
import { STRIPS } from '../charts/series.ts'
import { plural } from '../formatting/format.ts'
import type { Field, Variant } from '../records/field.ts'
import { causesOf, conditionsOf, INTERVALS, variantTitle, versionOf } from './conditions.ts'
import { ascending, type Estimate } from './estimate.ts'
import {
  estimateOf,
  estimateText,
  FIELD_METRICS,
  type Group,
  groupsOf,
  type Metric,
  metricsOf,
  standings,
  valueText,
} from './standings.ts'

const BAR_PX = 11
const ROW_GAP_PX = 5
const AXIS_PX = 38
const NAMES_PX = 116
const PANEL_PX = 360
const COLUMNS = 3
const LINE_PX = 14
/** An upper bound for the mean width of a character in a note. */
const CHAR_PX = 6
/** The index of the text colour in `stripRenderer`, and the part of a row's height that it leaves out. */
const INK = 4
const STRIP_MARGIN = { share: 0.3, maxPx: 6 }
/** One very wide interval must not flatten the bars: the axis ends at this multiple of the longest. */
const AXIS_LIMIT_FACTOR = 1.2
const MARKS_LEGEND =
  '› the interval is cut off; * too few runs for an interval; red: some waits timed out'

/** The ranked metrics that a variant has at any size. */
export function panelMetrics(field: Field, variant: Variant): Metric[] {
  const measured = groupsOf(field, [variant]).flatMap((group) => metricsOf(field, group))
  return FIELD_METRICS.filter((metric) => measured.includes(metric))
}

/** The conditions and causes that belong with a panel. */
export function captionOf(
  field: Field,
  variant: Variant,
  metric: Metric,
): { readonly groups: Group[]; readonly conditions: string; readonly causes: string[] } {
  const groups = groupsOf(field, [variant]).filter((one) => metricsOf(field, one).includes(metric))
  const sizes = groups
    .map(({ nodes }, index) => (index === 0 && groups.length > 1 ? `${nodes} (top bar)` : nodes))
    .join(' and ')
  return {
    groups,
    conditions: `${sizes} members. ${conditionsOf(field.design, metric)}`,
    causes: causesOf(field, variant, metric),
  }
}

/** A row per implementation, with a bar per cluster size. Rows are sorted by their longest bar. */
export function fieldPanel(field: Field, variant: Variant, metric: Metric): Chart {
  const { groups, conditions, causes } = captionOf(field, variant, metric)
  const { timeoutS } = field.design
  const rows = standings(field, groups[0] ?? { variant, nodes: field.design.nodes }, metric)
    .map(({ entry }) => {
      const estimates = groups.map((group) => estimateOf(field, entry, group, metric))
      const values = estimates.flatMap((estimate) => estimate?.value ?? [])
      const longest = values.length > 0 ? Math.max(...values) : Number.POSITIVE_INFINITY
      return { entry, estimates, longest }
    })
    .sort((a, b) => ascending(a.longest, b.longest))
  const barEstimates = rows.flatMap(({ estimates }) => estimates.filter(hasBar))
  const axisLimit = AXIS_LIMIT_FACTOR * Math.max(0, ...barEstimates.map(({ value }) => value))
  const max = round(axisEnd(Math.min(axisLimit, Math.max(0, ...barEstimates.map(upperBoundOf)))))
  const rowPx = groups.length * BAR_PX + ROW_GAP_PX
  const stripPx = rowPx - Math.min(STRIP_MARGIN.maxPx, STRIP_MARGIN.share * rowPx)
  const series = groups.flatMap((_, index): Json[] => {
    const offsetPx = (index - (groups.length - 1) / 2) * BAR_PX
    const cells = rows.map(({ entry, estimates }, row) => ({ entry, row, of: estimates[index] }))
    const bars = cells.flatMap(({ of, ...cell }) => (hasBar(of) ? { ...cell, of } : []))
    const [bottom, top] = [0.5 - (offsetPx + 0.5) / stripPx, 0.5 - (offsetPx - 0.5) / stripPx]
    return [
      {
        type: 'bar',
        barWidth: BAR_PX - 1,
        barGap: `${100 / (BAR_PX - 1)}%`,
        data: bars.map(({ entry, row, of }) => ({
          value: [round(of.value), row],
          itemStyle: { color: color(barColor(entry.isOurs, groups.length - 1 - index)) },
        })),
      },
      {
        ...STRIPS,
        z: 3,
        data: bars.map(({ row, of }) => {
          const ends = [of.interval?.[0] ?? of.value, Math.min(upperBoundOf(of), max)]
          return [row, ...ends.map((end) => round(end)), bottom, top, INK]
        }),
      },
      {
        type: 'scatter',
        symbolSize: 1,
        symbolOffset: [0, offsetPx],
        itemStyle: { color: 'transparent', opacity: 1 },
        label: { show: true, position: 'right', distance: 3, formatter: '{b}', fontSize: 10 },
        data: cells.map(({ entry, row, of }) => ({
          name:
            variant === 'tuned' && entry.tuned === 'untunable'
              ? 'cannot be tuned'
              : barLabel(of, metric, max, timeoutS) +
                (variant === 'tuned' && entry.tuned === 'preset' ? ' †' : ''),
          value: [hasBar(of) ? round(Math.min(upperBoundOf(of), max)) : 0, row],
          label: { color: color(of?.missed ? 'dead' : 'ink') },
        })),
      },
    ]
  })
  return {
    id: `${variant}-${metric.key.toLowerCase()}`,
    title: metric.title,
    summary: [conditions, ...causes.map((cause) => `${cause}.`)].join(' '),
    heightPx: rows.length * rowPx + AXIS_PX + 12,
    option: baseOption({
      legend: { show: false },
      tooltip: { show: false },
      grid: { left: NAMES_PX, right: 40, top: 0, bottom: AXIS_PX, outerBoundsMode: 'none' },
      xAxis: {
        ...axisStyle(),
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
          show: axisLimit > 0,
          color: color('muted'),
          hideOverlap: true,
          showMaxLabel: false,
        },
      },
      yAxis: {
        ...axisStyle(),
        type: 'category',
        inverse: true,
        data: rows.map(({ entry }) => ({
          value: entry.name,
          textStyle: { color: color(entry.isOurs ? 'second' : 'ink') },
        })),
        axisLabel: { interval: 0, width: NAMES_PX + 4, overflow: 'truncate', fontSize: 11 },
      },
      series,
    }),
    table: {
      columns: ['implementation', ...groups.map(({ nodes }) => `${metric.unit}, ${nodes} members`)],
      rows: rows.map(({ entry, estimates }) => [
        entry.name,
        ...estimates.map((estimate) => estimateText(estimate, metric, timeoutS)),
      ]),
    },
  }
}

function hasBar(estimate: Estimate | undefined): estimate is Estimate {
  return estimate !== undefined && Number.isFinite(estimate.value)
}

function upperBoundOf({ value, interval }: Estimate): number {
  return interval?.[1] ?? value
}

/** Neighbouring sizes alternate between a strong and a light colour. */
function barColor(isOurs: boolean, fromLargest: number): ColorName {
  if (fromLargest % 2 === 0) return isOurs ? 'second' : 'faint'
  return isOurs ? 'suspect' : 'alive'
}

function barLabel(
  estimate: Estimate | undefined,
  metric: Metric,
  max: number,
  timeoutS: number,
): string {
  if (!hasBar(estimate)) return estimate ? `${metric.miss} in ${timeoutS} s` : 'not measured'
  return `${upperBoundOf(estimate) > max ? '› ' : ''}${valueText(estimate.value, timeoutS)}${estimate.interval ? '' : '*'}`
}

/** An SVG of all ranked metrics. Its own background keeps it readable on dark pages. */
export async function fieldOverview(field: Field, variant: Variant): Promise<string> {
  const metrics = panelMetrics(field, variant)
  const width = COLUMNS * PANEL_PX
  const page = new TextColumn(0, 14, width)
  page.write(`${variantTitle(field, variant)}: shorter bars are better`, 'title')
  page.write(`${INTERVALS}.`)
  const hasPreset = variant === 'tuned' && field.entries.some(({ tuned }) => tuned === 'preset')
  page.write(`${MARKS_LEGEND}${hasPreset ? '; † a preset, not tuned' : ''}.`)
  for (let first = 0; first < metrics.length; first += COLUMNS) {
    const panels = metrics.slice(first, first + COLUMNS).map((metric, index) => {
      const column = new TextColumn(index * PANEL_PX, page.y + LINE_PX, PANEL_PX)
      const caption = captionOf(field, variant, metric)
      column.write(metric.title, 'title')
      column.write(caption.conditions)
      return { column, caption, chart: fieldPanel(field, variant, metric) }
    })
    const chartY = Math.max(...panels.map(({ column }) => column.y)) + 8
    for (const { column, caption, chart } of panels) {
      const svg = await renderSvg({ ...chart, title: '' }, { palette: LIGHT, widthPx: PANEL_PX })
      // The chart is drawn first, because its background would cover the text above it.
      page.parts.unshift(`<g transform="translate(${column.x} ${chartY - TITLE_PX})">${svg}</g>`)
      column.y = chartY + chart.heightPx - 10
      for (const cause of caption.causes) column.write(cause)
      page.parts.push(...column.parts)
      page.y = Math.max(page.y, column.y)
    }
  }
  const { entries, machine, startedAt } = field
  page.y += LINE_PX
  page.write(
    `Versions: ${entries.map((one) => `${one.name} ${versionOf(field, one)}`).join(', ')}.`,
  )
  page.write(
    `Measured on ${startedAt.slice(0, 10)}: ${machine.cpuModel}, ${plural(machine.cores, 'core')}.`,
  )
  const height = page.y + LINE_PX
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" font-family="system-ui, 'Segoe UI', Roboto, 'DejaVu Sans', sans-serif">
<rect width="100%" height="100%" fill="${LIGHT.background}"/>
${page.parts.join('\n')}
</svg>
`
}

/** Lines of SVG text, wrapped to a width. */
class TextColumn {
  readonly parts: string[] = []
  readonly x: number
  y: number
  readonly #chars: number

  constructor(x: number, y: number, widthPx: number) {
    this.x = x
    this.y = y
    this.#chars = Math.floor((widthPx - 24) / CHAR_PX)
  }

  write(text: string, look: 'title' | 'note' = 'note'): void {
    const style =
      look === 'title'
        ? `font-size="15" font-weight="600" fill="${LIGHT.ink}"`
        : `font-size="11" fill="${LIGHT.muted}"`
    const words = text.replace(/[\p{Cc}\ufffe\uffff]/gu, ' ')
    for (const line of words.match(new RegExp(`\\S.{0,${this.#chars - 1}}(?= |$)|\\S+`, 'g')) ??
      []) {
      this.y += LINE_PX
      const escaped = line.replace(/[&<>]/g, (char) => `&#${char.charCodeAt(0)};`)
      this.parts.push(`<text x="${this.x + 16}" y="${this.y}" ${style}>${escaped}</text>`)
    }
    if (look === 'title') this.y += 3
  }
}
