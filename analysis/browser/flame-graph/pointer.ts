/** Pointer handling for the graph: a tooltip on hover, and zoom on click. */
import { elementOf, newElement } from '../page-element.ts'
import { canvas, draw, nodeAt, zoomTo } from './graph.ts'
import { factsAt, nameAt } from './node-text.ts'
import { state } from './state.ts'

const tooltip = elementOf('tooltip', HTMLElement)

function hover(node: number): void {
  state.hovered = node
  tooltip.hidden = node < 0
  if (node >= 0) {
    const name = newElement('strong', nameAt(state.arrangement, node))
    const facts = factsAt(state.arrangement, node).map((fact) => newElement('div', fact))
    tooltip.replaceChildren(name, ...facts)
  }
  draw()
}

/** Places the tooltip below the pointer, or above the pointer if there is no room below. */
function placeTooltip({ clientX, clientY }: PointerEvent): void {
  const { width, height } = tooltip.getBoundingClientRect()
  const left = Math.min(clientX + 12, innerWidth - width - 8)
  const top = clientY + 18 + height < innerHeight ? clientY + 18 : clientY - height - 10
  tooltip.style.left = `${Math.max(4, left)}px`
  tooltip.style.top = `${Math.max(4, top)}px`
}

export function bindPointer(): void {
  canvas.addEventListener('pointermove', (event) => {
    if (event.pointerType === 'touch') return
    const node = nodeAt(event)
    if (node !== state.hovered) hover(node)
    canvas.style.cursor = node < 0 ? 'default' : 'pointer'
    if (node >= 0) placeTooltip(event)
  })
  canvas.addEventListener('pointerleave', () => hover(-1))
  elementOf('pane', HTMLElement).addEventListener('scroll', () => hover(-1))
  canvas.addEventListener('click', (event) => {
    const node = nodeAt(event)
    hover(-1)
    if (node >= 0) zoomTo(node)
  })
  canvas.addEventListener('dblclick', () => zoomTo(0))
  addEventListener('beforeprint', () => {
    tooltip.hidden = true
  })
}
