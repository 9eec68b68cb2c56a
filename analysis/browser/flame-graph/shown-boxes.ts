/** Computes the pixel positions of the visible boxes: those that overlap the zoomed node and are wide enough. */
import type { Layout } from './layout.ts'

export const ROW_PX = 19
export const WIDTH_MIN_PX = 0.4

export type ShownBox = {
  readonly node: number
  readonly depth: number
  /** Negative if the box starts to the left of the zoomed node. */
  readonly leftPx: number
  readonly widthPx: number
}

/** A box that is too narrow is skipped with all its callees. */
export function* shownBoxes(
  layout: Layout,
  zoom: number,
  canvasWidthPx: number,
): Generator<ShownBox> {
  const { nodes, depths, lefts, ends, totals, boxes } = layout
  const zoomStart = lefts[boxes[zoom] ?? 0] ?? 0
  const scale = canvasWidthPx / (totals[zoom] ?? 0)
  if (!(scale > 0) || !Number.isFinite(scale)) return
  for (let box = 0; box < nodes.length;) {
    const node = nodes[box] ?? 0
    const leftPx = ((lefts[box] ?? 0) - zoomStart) * scale
    const widthPx = (totals[node] ?? 0) * scale
    const isVisible = widthPx >= WIDTH_MIN_PX && leftPx + widthPx > 0 && leftPx < canvasWidthPx
    if (isVisible) yield { node, depth: depths[box] ?? 0, leftPx, widthPx }
    box = isVisible ? box + 1 : (ends[box] ?? nodes.length)
  }
}

/** The number of rows that the visible boxes need. */
export function shownRows(layout: Layout, zoom: number, canvasWidthPx: number): number {
  let rows = 1
  for (const { depth } of shownBoxes(layout, zoom, canvasWidthPx)) rows = Math.max(rows, depth + 1)
  return rows
}
