/** Dragging across a chart selects a range to zoom into. A double click, or the button below the chart, resets the zoom. */
import { newButton, newElement } from './page-element.ts'

/** A shorter drag is a click. */
const DRAG_MIN_PX = 8

/** `onZoom` gets the ends of the selection in pixels from the plot's left edge, or nothing for a reset. */
export function zoomOnDrag(plot: HTMLElement, onZoom: (endsPx?: [number, number]) => void): void {
  const reset = newButton('', () => onZoom())
  reset.className = 'zoom'
  plot.after(reset)
  plot.addEventListener('dblclick', () => onZoom())
  plot.addEventListener('pointerdown', (down) => {
    if (down.button !== 0) return
    const { left, width, height } = plot.getBoundingClientRect()
    const endsOf = ({ clientX }: PointerEvent): [number, number] => [
      Math.max(0, Math.min(down.clientX, clientX) - left),
      Math.min(width, Math.max(down.clientX, clientX) - left),
    ]
    const selection = newElement('div', [], 'selection')
    plot.after(selection)
    const drag = new AbortController()
    const show = (event: PointerEvent) => {
      const [fromPx, toPx] = endsOf(event)
      selection.style.cssText = `left:${fromPx}px;width:${toPx - fromPx}px;top:${plot.offsetTop}px;height:${height}px`
    }
    const finish = (event: PointerEvent) => {
      drag.abort()
      selection.remove()
      const [fromPx, toPx] = endsOf(event)
      if (event.type === 'pointerup' && toPx - fromPx >= DRAG_MIN_PX) onZoom([fromPx, toPx])
    }
    addEventListener('pointermove', show, { signal: drag.signal })
    addEventListener('pointerup', finish, { signal: drag.signal })
    addEventListener('pointercancel', finish, { signal: drag.signal })
  })
}

/** Until there is a zoom to reset, the button says how to zoom. */
export function showZoomState(plot: HTMLElement, isZoomed: boolean): void {
  const reset = plot.parentElement?.querySelector<HTMLButtonElement>('.zoom')
  if (!reset) return
  reset.disabled = !isZoomed
  reset.textContent = isZoomed ? 'Reset zoom' : 'Drag to zoom'
}
