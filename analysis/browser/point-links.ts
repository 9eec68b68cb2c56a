/**
 * Overlays a link on each chart point that refers to a part of the page (`leadsTo` is its element id), for pointer,
 * touch and keyboard alike. The links are siblings of the plot, because screen readers skip the contents of an image.
 */
import type { ECharts } from 'echarts'
import { newElement } from './page-element.ts'

type Point = {
  readonly name: string
  readonly value: readonly [number, number]
  readonly leadsTo?: string
  readonly linkLabel?: string
  readonly symbolOffset?: readonly [number, number]
}
type Series = { readonly name?: string; readonly data?: readonly (Point | undefined)[] }
type RenderedOption = {
  readonly series: readonly Series[]
  readonly legend: readonly { readonly selected?: Readonly<Record<string, boolean>> }[]
}

/** The links follow the chart when it is drawn again. */
export function linkPoints(plot: HTMLElement, chart: ECharts): void {
  const currentOption = () => chart.getOption() as unknown as RenderedOption
  const linkedPoints = currentOption().series.flatMap(({ data = [] }, seriesIndex) =>
    data.flatMap((point, dataIndex) =>
      point?.leadsTo === undefined ? [] : [{ point, seriesIndex, dataIndex }],
    ),
  )
  const figure = plot.parentElement
  for (const old of figure?.querySelectorAll('.point') ?? []) old.remove()
  if (linkedPoints.length === 0) return
  const links = linkedPoints.map(({ point, seriesIndex, dataIndex }) => {
    const link = newElement('a', '', 'point')
    link.href = `#${point.leadsTo}`
    link.ariaLabel = `${point.linkLabel} ${point.name}`
    const showTooltip = () => chart.dispatchAction({ type: 'showTip', seriesIndex, dataIndex })
    const hideTooltip = () => chart.dispatchAction({ type: 'hideTip' })
    link.addEventListener('pointerenter', showTooltip)
    link.addEventListener('focus', showTooltip)
    link.addEventListener('pointerleave', hideTooltip)
    link.addEventListener('blur', hideTooltip)
    link.addEventListener('click', () => expandLinkTarget(link.hash))
    return link
  })
  plot.after(...links)

  const positionLinks = () => {
    const { series, legend } = currentOption()
    linkedPoints.forEach(({ point, seriesIndex }, index) => {
      const link = links[index] as HTMLAnchorElement
      const [x = 0, y = 0] = chart.convertToPixel({ seriesIndex }, [...point.value])
      const [right, down] = point.symbolOffset ?? [0, 0]
      link.style.left = `${plot.offsetLeft + x + right}px`
      link.style.top = `${plot.offsetTop + y + down}px`
      const isSwitchedOff = legend[0]?.selected?.[series[seriesIndex]?.name ?? ''] === false
      link.hidden = isSwitchedOff || !chart.containPixel('grid', [x + right, y + down])
    })
  }
  positionLinks()
  chart.on('finished', positionLinks)
}

/** Expands the `<details>` elements that contain the link's target, and the target itself if it is a folded part. */
export function expandLinkTarget(hash: string): void {
  const target = document.getElementById(hash.slice(1))
  let details = (target?.querySelector(':scope > .fold') ?? target)?.closest('details')
  for (; details; details = details.parentElement?.closest('details')) details.open = true
}
