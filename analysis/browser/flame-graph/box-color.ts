/** The fill colour of a box: its layer's colour or, in a diff, the size of its change. */

import { GREW, NEUTRAL, SHRANK } from '../../stacks/graph/graph-colors.ts'
import { LAYERS } from '../../stacks/layers.ts'
import type { Arrangement, Difference } from './arrangement.ts'
import { layerAt } from './node-layers.ts'

export type Scheme = 'light' | 'dark'

export function boxColor(arrangement: Arrangement, node: number, scheme: Scheme): string {
  const layer = layerAt(arrangement, node)
  if (layer === undefined) return NEUTRAL[scheme]
  const { difference } = arrangement
  return difference === undefined
    ? LAYERS[layer][scheme]
    : changeColor(difference, node, NEUTRAL[scheme])
}

/** Changes that are not statistically significant are pale. */
function changeColor(difference: Difference, node: number, neutral: string): string {
  const { before, after, isBeyondChance, changeMax } = difference
  const change = (after[node] ?? 0) - (before[node] ?? 0)
  if (change === 0 || changeMax === 0) return neutral
  const strength = Math.min(1, Math.sqrt(Math.abs(change) / changeMax))
  const share = isBeyondChance[node] === false ? 0.18 : 0.25 + 0.75 * strength
  return blend(neutral, change > 0 ? GREW : SHRANK, share)
}

/** Blends two `#rrggbb` colours. `share` is the weight of the second. */
function blend(from: string, to: string, share: number): string {
  const channel = (color: string, at: number) => Number.parseInt(color.slice(at, at + 2), 16)
  const mix = [1, 3, 5].map((at) =>
    Math.round(channel(from, at) * (1 - share) + channel(to, at) * share),
  )
  return `rgb(${mix.join(',')})`
}
