/** Finds the nodes that match a search by name, file or layer. */
import { plural } from '../../formatting/format.ts'
import type { Layer } from '../../records/layer-names.ts'
import { placeOf } from '../../stacks/graph/wording.ts'
import type { Frame } from '../../stacks/profile.ts'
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

/** The texts in which a search looks. They are separate, so that `^` and `$` apply to each. */
export function textsOf(frame: Frame): string[] {
  return [frame.name, placeOf(frame)].filter((text) => text !== '')
}

/**
 * Whether a search is a regular expression. Names such as `(*Memberlist).probe` and `[unknown]` are full of special
 * characters, so a text that occurs in a frame stands for itself.
 */
export function isPattern(frames: readonly Frame[], text: string): boolean {
  return /[\\^$.|?*+()[{]/.test(text) && !containing(frames, text).includes(true)
}

function containing(frames: readonly Frame[], text: string): boolean[] {
  const query = text.trim().toLowerCase()
  return frames.map((frame) => textsOf(frame).join(' ').toLowerCase().includes(query))
}

/** Returns undefined for an empty search. For a regular expression, `isFound` says which frames it matches. */
export function findMatches(
  arrangement: Arrangement,
  { text, layer }: Search,
  isFound: readonly boolean[] = containing(arrangement.frames, text),
): Matches | undefined {
  if (text.trim() === '' && layer === undefined) return undefined
  const { frames, tree, layout, hidesWaiting, isWaiting } = arrangement
  const frameMatches = frames.map(
    (frame, index) => isFound[index] && (layer === undefined || frame.layer === layer),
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
