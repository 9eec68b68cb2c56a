/** All mutable state of the page's single graph: the view, the search, the zoom and the selection. */
import type { GraphSheet } from '../../stacks/graph/graph-sheet.ts'
import { dataOf } from '../page-element.ts'
import { type Arrangement, arrange } from './arrangement.ts'
import { fragmentOf, type Linked, parseFragment } from './link.ts'
import type { Matches } from './matches.ts'

export type State = Linked & {
  /** Derived from `view` and `choice`. */
  arrangement: Arrangement
  /** The search results, or undefined if there is no search. */
  matches: Matches | undefined
  selected: number
  /** −1 if the pointer is not over a node. */
  hovered: number
}

export const views = dataOf<readonly GraphSheet[]>('profiles')
export const state = linkedState()

/** The state that the page's address describes. */
export function linkedState(): State {
  const linked = parseFragment(location.hash.slice(1), views)
  const arrangement = arrange(linked.view, linked.choice)
  return { ...linked, arrangement, matches: undefined, selected: linked.zoom, hovered: -1 }
}

/** Keeps the page's address up to date, so that it is a link to what the graph shows. */
export function updateAddress(): void {
  const fragment = fragmentOf(state, views)
  // A link to a section of the page stays until the graph changes.
  if (fragment === '' && !location.hash.includes('=')) return
  try {
    history.replaceState(null, '', `${location.href.split('#')[0]}${fragment && `#${fragment}`}`)
  } catch {
    // Browsers refuse this in a sandboxed frame, and when it happens too often. The graph works without it.
  }
}
