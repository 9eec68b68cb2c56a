/** The charts of the live page. They are redrawn on each update, and a click opens details about a member. */
import type * as Echarts from 'echarts'
import type { ChartOption } from '../../charts/chart.ts'
import { gridFor } from '../../charts/fit-width.ts'
import { DARK, LIGHT } from '../../charts/palette.ts'
import { reviveOption } from '../../charts/revive.ts'
import type { LiveUpdate } from '../../reports/live/live-update.ts'

/** The page loads echarts as a separate script. */
declare const echarts: typeof Echarts

type OpenPanel = (member: string, panel: 'about' | 'evidence') => void

export class LivePlots {
  readonly #container: HTMLElement
  readonly #openPanel: OpenPanel
  readonly #chartsByElement = new Map<HTMLElement, Echarts.ECharts>()
  #members: LiveUpdate['members'] = []

  constructor(container: HTMLElement, openPanel: OpenPanel) {
    this.#container = container
    this.#openPanel = openPanel
  }

  draw(charts: LiveUpdate['charts'], members: LiveUpdate['members']): void {
    this.#members = members
    const plots = [...this.#container.querySelectorAll<HTMLElement>('[data-chart]')]
    for (const [plot, chart] of this.#chartsByElement) {
      if (plots.includes(plot)) continue
      chart.dispose()
      this.#chartsByElement.delete(plot)
    }
    const palette = matchMedia('(prefers-color-scheme: dark)').matches ? DARK : LIGHT
    for (const plot of plots) {
      const option = (charts[plot.dataset['chart'] ?? ''] ?? {}) as ChartOption
      const chart = this.#chartsByElement.get(plot) ?? this.#createChart(plot)
      chart.resize()
      const fitted = { ...option, grid: gridFor(option, chart.getWidth()) }
      const revived = reviveOption(fitted, palette) as Echarts.EChartsCoreOption
      chart.setOption(revived, { replaceMerge: ['series'] })
    }
  }

  #createChart(plot: HTMLElement): Echarts.ECharts {
    const chart = echarts.init(plot)
    this.#chartsByElement.set(plot, chart)
    chart.on('click', ({ componentType, value, name }) => {
      if (plot.dataset['chart'] !== 'view-matrix') return
      const isCell = componentType === 'series'
      const memberIndex = isCell
        ? (value as readonly number[])[0]
        : this.#indexOf(chart, String(value ?? name))
      const member = this.#members[memberIndex ?? -1]
      if (member !== undefined) this.#openPanel(member.address, isCell ? 'evidence' : 'about')
    })
    return chart
  }

  /** The index of an axis label. */
  #indexOf(chart: Echarts.ECharts, name: string): number {
    const { xAxis } = chart.getOption() as {
      readonly xAxis: readonly { readonly data: string[] }[]
    }
    return xAxis[0]?.data.indexOf(name) ?? -1
  }
}
