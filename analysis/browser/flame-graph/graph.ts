/** Manages the graph's scrolling pane: draws the visible part, and selects and zooms to nodes. */

import { elementOf, newButton, newElement } from '../page-element.ts'
import { pathTo } from './arrangement.ts'
import { drawGraph } from './draw-graph.ts'
import { boxAt } from './layout.ts'
import { factsAt, nameAt } from './node-text.ts'
import { ROW_PX, shownRows } from './shown-boxes.ts'
import { state, updateAddress } from './state.ts'

/** The graph takes at most this share of the window, so that the rest of the page stays reachable. */
const HEIGHT_MAX_SHARE = 0.72
const HEIGHT_MIN_PX = 160
/** `reveal` zooms into a node that is narrower than this. */
const REVEALED_MIN_PX = 30
/** The number of breadcrumbs shown in addition to the root. */
const CRUMBS_MAX = 5

export const canvas = elementOf('graph', HTMLCanvasElement)
const pane = elementOf('pane', HTMLElement)
export const darkScheme = matchMedia('(prefers-color-scheme: dark)')
let rows = 1
let isDrawScheduled = false
let isPrinting = false

/** Converts a depth to a row. The mapping is its own inverse. */
function rowOf(depth: number): number {
  return state.isFlame ? rows - 1 - depth : depth
}

/** Schedules a redraw. Calls before the next animation frame are coalesced. */
export function draw(): void {
  if (isDrawScheduled) return
  isDrawScheduled = true
  requestAnimationFrame(() => {
    isDrawScheduled = false
    drawNow()
  })
}

function drawNow(): void {
  const scheme = darkScheme.matches && !isPrinting ? 'dark' : 'light'
  const { scrollTop } = pane
  drawGraph(canvas, { ...state, scheme, topOf: (depth) => rowOf(depth) * ROW_PX - scrollTop })
}

/** Sets the pane's height to fit the visible rows. */
function fitPaneHeight(): void {
  rows = shownRows(state.arrangement.layout, state.zoom, pane.clientWidth)
  const heightPx = rows * ROW_PX
  const heightMaxPx = Math.max(HEIGHT_MIN_PX, Math.round(innerHeight * HEIGHT_MAX_SHARE))
  elementOf('sizer', HTMLElement).style.height = `${heightPx}px`
  pane.style.height = `${Math.min(heightPx, heightMaxPx)}px`
  canvas.style.height = pane.style.height
}

/** Displays a new arrangement, keeping the zoom and the selection if their nodes still have boxes. */
export function showArrangement(): void {
  const { boxes } = state.arrangement.layout
  const hasBox = (node: number) => (boxes[node] ?? -1) >= 0
  if (!hasBox(state.zoom)) state.zoom = 0
  if (!hasBox(state.selected)) state.selected = state.zoom
  fitPaneHeight()
  pane.scrollTop = state.isFlame ? pane.scrollHeight : 0
  select(state.selected)
}

export function select(node: number): void {
  if (node < 0) return
  state.selected = node
  const { boxes, depths } = state.arrangement.layout
  const top = rowOf(depths[boxes[node] ?? 0] ?? 0) * ROW_PX
  const bottom = top + ROW_PX
  if (top < pane.scrollTop) pane.scrollTop = top
  if (bottom > pane.scrollTop + pane.clientHeight) pane.scrollTop = bottom - pane.clientHeight
  showPosition()
  draw()
}

export function zoomTo(node: number): void {
  state.zoom = node
  fitPaneHeight()
  select(node)
  updateAddress()
}

/** Selects a node, and zooms to it if it is too narrow to see or outside the current zoom. */
export function reveal(node: number): void {
  const { totals } = state.arrangement.layout
  const widthPx = ((totals[node] ?? 0) / (totals[state.zoom] ?? 0)) * canvas.clientWidth
  const isInZoom = pathTo(state.arrangement, node).includes(state.zoom)
  if (isInZoom && widthPx >= REVEALED_MIN_PX) select(node)
  else zoomTo(node)
}

/** The node under the pointer; −1 where there is none. */
export function nodeAt({ offsetX, offsetY }: MouseEvent): number {
  const { layout } = state.arrangement
  const depth = rowOf(Math.floor((offsetY + pane.scrollTop) / ROW_PX))
  const from = layout.lefts[layout.boxes[state.zoom] ?? 0] ?? 0
  const weight = from + (offsetX / canvas.clientWidth) * (layout.totals[state.zoom] ?? 0)
  return layout.nodes[boxAt(layout, depth, weight)] ?? -1
}

/** Shows the selected node and the zoom breadcrumbs. */
function showPosition(): void {
  const { arrangement, selected, zoom } = state
  const name = newElement('strong', nameAt(arrangement, selected))
  const facts = factsAt(arrangement, selected).join(' · ')
  elementOf('told', HTMLElement).replaceChildren(name, ` ${facts}`)

  const path = pathTo(arrangement, zoom)
  const isTruncated = path.length > CRUMBS_MAX + 1
  const crumbNodes = isTruncated ? [0, ...path.slice(-CRUMBS_MAX)] : path
  const crumbs = crumbNodes.map((node) => {
    const button = newButton(nameAt(arrangement, node), () => zoomTo(node))
    if (node === zoom) {
      button.className = 'current'
      button.setAttribute('aria-current', 'true')
    }
    return newElement('li', [button])
  })
  if (isTruncated) crumbs[0]?.classList.add('cut')
  elementOf('crumbs', HTMLElement).replaceChildren(...crumbs)
  elementOf('reset', HTMLButtonElement).disabled = zoom === 0
}

function setPrinting(isActive: boolean): void {
  isPrinting = isActive
  drawNow()
}

darkScheme.addEventListener('change', draw)
new ResizeObserver(draw).observe(pane)
addEventListener('resize', fitPaneHeight)
addEventListener('beforeprint', () => setPrinting(true))
addEventListener('afterprint', () => setPrinting(false))
