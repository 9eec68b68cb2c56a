/** All mutable state of the page's single graph: the view, the search, the zoom and the selection. */
import type { GraphSheet } from '../../reports/flamegraph/graph-sheet.ts'
import { dataOf } from '../page-element.ts'
import { type Arrangement, arrange, type Choice } from './arrangement.ts'
import type { Matches, Search } from './matches.ts'

export type State = {
  view: GraphSheet
  choice: Choice
  /** Derived from `view` and `choice`. */
  arrangement: Arrangement
  search: Search
  /** The search results, or undefined if there is no search. */
  matches: Matches | undefined
  /** Callers are at the bottom. */
  isFlame: boolean
  /** The node that is as wide as the graph. */
  zoom: number
  selected: number
  /** −1 if the pointer is not over a node. */
  hovered: number
}

export const views = dataOf<readonly GraphSheet[]>('profiles')
export const state = stateOf(views[0])

function stateOf(view: GraphSheet | undefined): State {
  if (view === undefined) throw new Error('the page has no profile')
  const choice: Choice = {
    thread: view.first,
    showsWaiting: false,
    isInverted: false,
    widths: 'after',
  }
  return {
    view,
    choice,
    arrangement: arrange(view, choice),
    search: { text: '', layer: undefined },
    matches: undefined,
    isFlame: false,
    zoom: 0,
    selected: 0,
    hovered: -1,
  }
}
