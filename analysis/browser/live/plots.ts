/** The charts of the live page. They are redrawn on each update, and a click opens details about a member. */

import type * as Echarts from 'echarts'
import type { ChartOption } from '../../charts/chart.ts'
import { gridFor } from '../../charts/fit-width.ts'
import { DARK, LIGHT } from '../../charts/palette.ts'
import { reviveOption } from '../../charts/revive.ts'
import type { LiveUpdate } from '../../documents/live-update.ts'
import { openAside } from './aside.ts'

/** The page loads echarts as a separate script. */
declare const echarts: typeof Echarts

const chartsByElement = new Map<HTMLElement, Echarts.ECharts>()
let shownMembers: LiveUpdate['members'] = []

export function drawPlots(container: HTMLElement, { charts, members }: LiveUpdate): void {
  shownMembers = members
  const plots = [...container.querySelectorAll<HTMLElement>('[data-chart]')]
  for (const [plot, chart] of chartsByElement) {
    if (plots.includes(plot)) continue
    chart.dispose()
    chartsByElement.delete(plot)
  }
  const palette = matchMedia('(prefers-color-scheme: dark)').matches ? DARK : LIGHT
  for (const plot of plots) {
    const option = (charts[plot.dataset['chart'] ?? ''] ?? {}) as ChartOption
    const chart = chartsByElement.get(plot) ?? createChart(plot)
    chart.resize()
    const fitted = { ...option, grid: gridFor(option, chart.getWidth()) }
    const revived = reviveOption(fitted, palette) as Echarts.EChartsCoreOption
    chart.setOption(revived, { replaceMerge: ['series'] })
  }
}

function createChart(plot: HTMLElement): Echarts.ECharts {
  const chart = echarts.init(plot)
  chartsByElement.set(plot, chart)
  chart.on('click', ({ componentType, value, name }) => {
    if (plot.dataset['chart'] !== 'view-matrix') return
    const isCell = componentType === 'series'
    const memberIndex = isCell
      ? (value as readonly number[])[0]
      : indexOf(chart, String(value ?? name))
    const member = shownMembers[memberIndex ?? -1]
    if (member !== undefined) openAside(`${isCell ? 'evidence' : 'about'}-${member.address}`)
  })
  return chart
}

/** The index of an axis label. */
function indexOf(chart: Echarts.ECharts, name: string): number {
  const { xAxis } = chart.getOption() as {
    readonly xAxis: readonly { readonly data: string[] }[]
  }
  return xAxis[0]?.data.indexOf(name) ?? -1
}
