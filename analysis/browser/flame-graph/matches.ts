/** Finds the nodes that match a search by name, file or layer. */
import { plural } from '../../formatting/format.ts'
import type { Layer } from '../../records/layer-names.ts'
import { placeOf } from '../../reports/flamegraph/wording.ts'
import type { Arrangement } from './arrangement.ts'
import { matchedWeight } from './layout.ts'
import { shareIn } from './node-text.ts'

export type Search = { readonly text: string; readonly layer: Layer | undefined }

export type Matches = {
  readonly has: (node: number) => boolean
  /** The matching nodes, heaviest first. */
  readonly nodes: readonly number[]
  /** The matches' share of the time, as text. */
  readonly summary: string
}

/** Returns undefined for an empty search. */
export function findMatches(
  arrangement: Arrangement,
  { text, layer }: Search,
): Matches | undefined {
  const query = text.trim().toLowerCase()
  if (query === '' && layer === undefined) return undefined
  const { frames, tree, layout, hidesWaiting, isWaiting } = arrangement
  const frameMatches = frames.map(
    (frame) =>
      `${frame.name} ${placeOf(frame)}`.toLowerCase().includes(query) &&
      (layer === undefined || frame.layer === layer),
  )
  const has = (node: number) =>
    frameMatches[tree.frames[node] ?? -1] === true &&
    !(layer !== undefined && hidesWaiting && isWaiting[node])
  const total = (node: number) => layout.totals[node] ?? 0
  const nodes = layout.nodes
    .filter((node) => node > 0 && has(node))
    .sort((a, b) => total(b) - total(a))
  const functions = new Set(nodes.map((node) => tree.frames[node])).size
  const share = shareIn(arrangement, matchedWeight(layout, has) / (layout.totals[0] || 1))
  const summary =
    nodes.length === 0
      ? 'nothing matches'
      : `${share && `${share} in `}${plural(functions, 'function')}${share && ', including callees'}`
  return { has, nodes, summary }
}
