/** What the graph shows, as the fragment of the page's address: `#thread=2&zoom=17&search=encode`. */
import { LAYER_NAMES } from '../../records/layer-names.ts'
import type { GraphSheet } from '../../stacks/graph/graph-sheet.ts'
import type { Choice } from './arrangement.ts'
import type { Search } from './matches.ts'

export type Linked = {
  view: GraphSheet
  choice: Choice
  search: Search
  /** Callers are at the bottom. */
  isFlame: boolean
  /** The node that is as wide as the graph. */
  zoom: number
}

/** Defaults are left out, so the fragment of an untouched graph is empty. */
export function fragmentOf(linked: Linked, views: readonly GraphSheet[]): string {
  const { view, choice, search, isFlame, zoom } = linked
  const fields = {
    view: views.indexOf(view),
    thread: choice.thread !== view.first && String(choice.thread),
    waiting: Number(choice.showsWaiting),
    inverted: Number(choice.isInverted),
    upright: Number(isFlame),
    widths: choice.widths === 'before' && 'before',
    zoom,
    layer: search.layer,
    search: search.text,
  }
  const given = Object.entries(fields).flatMap(([name, value]) =>
    value ? [[name, `${value}`]] : [],
  )
  return new URLSearchParams(given).toString()
}

/** Anybody can write a fragment, so a value that is not valid counts as its default. The graph checks the zoom. */
export function parseFragment(fragment: string, views: readonly GraphSheet[]): Linked {
  const fields = new URLSearchParams(fragment)
  const indexOf = (name: string, max = Number.POSITIVE_INFINITY): number | undefined => {
    const text = fields.get(name) ?? ''
    return /^\d+$/.test(text) && Number(text) <= max ? Number(text) : undefined
  }
  const view = views[indexOf('view', views.length - 1) ?? 0]
  if (view === undefined) throw new Error('the page has no profile')
  return {
    view,
    choice: {
      // Without a merged thread, the index after the last one means all threads.
      thread: indexOf('thread', view.threads.length - (view.hasMerged ? 1 : 0)) ?? view.first,
      showsWaiting: fields.has('waiting'),
      isInverted: fields.has('inverted'),
      widths: fields.get('widths') === 'before' ? 'before' : 'after',
    },
    search: {
      text: fields.get('search') ?? '',
      layer: LAYER_NAMES.find((layer) => layer === fields.get('layer')),
    },
    isFlame: fields.has('upright'),
    zoom: indexOf('zoom') ?? 0,
  }
}
