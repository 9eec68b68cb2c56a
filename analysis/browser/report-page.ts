/**
 * The script of report pages. It draws the charts in the reader's colour scheme, redraws them when the width, scheme
 * or zoom changes, and fits and sorts tables. All text is readable without it.
 */
import type * as Echarts from 'echarts'
import type { ChartOption } from '../charts/chart.ts'
import { gridFor } from '../charts/fit-width.ts'
import { DARK, LIGHT } from '../charts/palette.ts'
import { reviveOption } from '../charts/revive.ts'
import { showZoomState, zoomOnDrag } from './drag-zoom.ts'
import { stackWhenTooWide } from './fit-table.ts'
import { dataOf } from './page-element.ts'
import { expandLinkTarget, linkPoints } from './point-links.ts'
import { sortOnClick } from './sort-table.ts'
import { type Range, timeAxisOf, zoomedAxis } from './time-range.ts'

/** The page loads echarts as a separate script. */
declare const echarts: typeof Echarts

const options = dataOf<Readonly<Record<string, ChartOption>>>('charts')
const darkScheme = matchMedia('(prefers-color-scheme: dark)')
const plots = [...document.querySelectorAll<HTMLElement>('[data-chart]')]
const chartsByElement = new Map<Element, Echarts.ECharts>()
/** The zoomed ranges, by the name of their axis. */
const ranges = new Map<string, Range>()
let isPrinting = false

function optionOf(plot: HTMLElement): ChartOption {
  return options[plot.dataset['chart'] ?? ''] ?? {}
}

function draw(plot: HTMLElement): void {
  const palette = darkScheme.matches && !isPrinting ? DARK : LIGHT
  chartsByElement.get(plot)?.dispose()
  const chart = echarts.init(plot, null, { renderer: 'svg' })
  const option = optionOf(plot)
  const fitted = { ...option, grid: gridFor(option, chart.getWidth()) }
  const axis = timeAxisOf(option)
  const range = axis && ranges.get(axis.name)
  const zoom = range && { xAxis: { ...axis, ...zoomedAxis(axis, range) } }
  chart.setOption(reviveOption({ ...fitted, ...zoom }, palette) as Echarts.EChartsCoreOption)
  showZoomState(plot, range !== undefined)
  linkPoints(plot, chart)
  chartsByElement.set(plot, chart)
}

function bindZoom(plot: HTMLElement): void {
  const name = timeAxisOf(optionOf(plot))?.name
  if (name === undefined) return
  const timeAt = (px: number) =>
    Number(chartsByElement.get(plot)?.convertFromPixel({ xAxisIndex: 0 }, px))
  zoomOnDrag(plot, (endsPx) => {
    if (endsPx === undefined) ranges.delete(name)
    else ranges.set(name, [timeAt(endsPx[0]), timeAt(endsPx[1])])
    plots.filter((other) => timeAxisOf(optionOf(other))?.name === name).forEach(draw)
  })
}

function setPrinting(isActive: boolean): void {
  isPrinting = isActive
  for (const fold of document.querySelectorAll<HTMLDetailsElement>('.folded > .fold'))
    fold.open ||= isActive
  if (darkScheme.matches) plots.forEach(draw)
}

plots.forEach(bindZoom)
plots.forEach(draw)
darkScheme.addEventListener('change', () => plots.forEach(draw))
addEventListener('beforeprint', () => setPrinting(true))
addEventListener('afterprint', () => setPrinting(false))

// A hidden plot has no width, so it is resized when it becomes visible.
const resizeObserver = new ResizeObserver((entries) => {
  for (const { target, contentRect } of entries) {
    const chart = chartsByElement.get(target)
    const widthPx = Math.floor(contentRect.width)
    if (chart === undefined || widthPx === 0 || chart.getWidth() === widthPx) continue
    chart.resize()
    const grid = gridFor(optionOf(target as HTMLElement), widthPx)
    chart.setOption({ grid } as Echarts.EChartsCoreOption)
  }
})
for (const plot of plots) resizeObserver.observe(plot)

expandLinkTarget(location.hash)
document.querySelectorAll<HTMLTableElement>('table[data-sortable]').forEach(sortOnClick)
document.querySelectorAll<HTMLElement>('.scroll').forEach(stackWhenTooWide)
