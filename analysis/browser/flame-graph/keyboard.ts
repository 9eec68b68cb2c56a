/** Keyboard navigation: the arrow keys move between boxes, Enter zooms in, Escape zooms out and Home resets. */
import { canvas, select, zoomTo } from './graph.ts'
import { type Direction, neighbourOf } from './neighbours.ts'
import { state } from './state.ts'

function walk(direction: Direction): void {
  select(neighbourOf(state.arrangement, state.selected, direction))
}

const MOVES: Readonly<Record<string, () => void>> = {
  ArrowLeft: () => walk('left'),
  ArrowRight: () => walk('right'),
  ArrowUp: () => walk(state.isFlame ? 'called' : 'caller'),
  ArrowDown: () => walk(state.isFlame ? 'caller' : 'called'),
  Enter: () => zoomTo(state.selected),
  Escape: () => zoomTo(Math.max(0, neighbourOf(state.arrangement, state.zoom, 'caller'))),
  Home: () => zoomTo(0),
}

export function bindKeys(): void {
  canvas.addEventListener('keydown', (event) => {
    const move = Object.hasOwn(MOVES, event.key) ? MOVES[event.key] : undefined
    if (move === undefined) return
    event.preventDefault()
    move()
  })
}
