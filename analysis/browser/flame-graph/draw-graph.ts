/** Draws the visible boxes onto a canvas. */
import { DARK, LIGHT } from '../../charts/palette.ts'
import { LABEL_INK } from '../../stacks/graph/graph-colors.ts'
import { boxColor, type Scheme } from './box-color.ts'
import { labelFor, nameAt } from './node-text.ts'
import { ROW_PX, shownBoxes, WIDTH_MIN_PX } from './shown-boxes.ts'
import type { State } from './state.ts'

/** Proportional, because more of a name fits than in a monospaced font. */
const FONT = '11.5px Arial,"Liberation Sans",Helvetica,sans-serif'
/** The total padding to the left and right of a label. */
const MARGINS_PX = 5
/** A label may be condensed to this share of its width before it is cut. */
const CONDENSED_SHARE = 0.8
const LABELLED_MIN_PX = 20

export type Picture = Pick<State, 'arrangement' | 'zoom' | 'selected' | 'hovered' | 'matches'> & {
  /** The y coordinate of a row on the canvas. */
  readonly topOf: (depth: number) => number
  readonly scheme: Scheme
}

export function drawGraph(canvas: HTMLCanvasElement, picture: Picture): void {
  const { arrangement, zoom, selected, hovered, matches, topOf, scheme } = picture
  const { layout } = arrangement
  const { ink } = scheme === 'dark' ? DARK : LIGHT
  const { clientWidth: width, clientHeight: height } = canvas
  const context = clearedContext(canvas)
  if (context === null) return
  const widthOf = (text: string) => CONDENSED_SHARE * context.measureText(text).width
  const zoomedDepth = layout.depths[layout.boxes[zoom] ?? 0] ?? 0
  for (const { node, depth, leftPx, widthPx } of shownBoxes(layout, zoom, width)) {
    const top = topOf(depth)
    if (top <= -ROW_PX || top >= height) continue
    const x = Math.max(0, leftPx)
    const visiblePx = Math.min(width, leftPx + widthPx) - x
    const isFaded = matches === undefined ? depth < zoomedDepth : !matches.has(node)
    context.globalAlpha = isFaded ? 0.3 : 1
    context.fillStyle = boxColor(arrangement, node, scheme)
    // Leave a gap between neighbouring boxes, unless the box is too narrow.
    context.fillRect(
      x,
      top,
      Math.max(visiblePx > 2 ? visiblePx - 1 : visiblePx, WIDTH_MIN_PX),
      ROW_PX - 1,
    )
    if (visiblePx >= LABELLED_MIN_PX) {
      context.globalAlpha = isFaded ? 0.55 : 1
      context.fillStyle = isFaded ? ink : LABEL_INK
      const text = labelFor(nameAt(arrangement, node), visiblePx - MARGINS_PX, widthOf)
      context.fillText(text, x + 2, top + ROW_PX / 2, visiblePx - MARGINS_PX)
    }
    if (node === selected || node === hovered) {
      context.globalAlpha = 1
      context.strokeStyle = ink
      context.lineWidth = node === selected ? 2 : 1
      context.strokeRect(x + 1, top + 1, Math.max(1, visiblePx - 3), ROW_PX - 3)
    }
  }
}

/** Sizes the canvas for the screen's pixel density and clears it. */
function clearedContext(canvas: HTMLCanvasElement): CanvasRenderingContext2D | null {
  const { clientWidth, clientHeight } = canvas
  const pixelRatio = devicePixelRatio || 1
  const width = Math.round(clientWidth * pixelRatio)
  const height = Math.round(clientHeight * pixelRatio)
  if (canvas.width !== width) canvas.width = width
  if (canvas.height !== height) canvas.height = height
  const context = canvas.getContext('2d')
  if (context === null) return null
  context.setTransform(pixelRatio, 0, 0, pixelRatio, 0, 0)
  context.clearRect(0, 0, clientWidth, clientHeight)
  context.font = FONT
  context.textBaseline = 'middle'
  return context
}
