/** Attributes a graph's time to layers. */
import { LAYER_NAMES, type Layer } from '../../records/layer-names.ts'
import type { Arrangement } from './arrangement.ts'

/** The layer of a node's self time. The root and the thread boxes have no layer. */
export function layerAt(arrangement: Arrangement, node: number): Layer | undefined {
  const { tree, frames, isWaiting, showsEveryThread } = arrangement
  if (isWaiting[node]) return 'waiting'
  if (showsEveryThread && tree.parents[node] === 0) return undefined
  return frames[tree.frames[node] ?? -1]?.layer
}

/** The layers with non-zero time, and their shares. */
export function layerShares(arrangement: Arrangement): { layer: Layer; share: number }[] {
  const weights = new Map<Layer, number>()
  selfWeights(arrangement).forEach((weight, node) => {
    const layer = layerAt(arrangement, node)
    if (layer !== undefined) weights.set(layer, (weights.get(layer) ?? 0) + weight)
  })
  const whole = arrangement.layout.totals[0] ?? 0
  return LAYER_NAMES.flatMap((layer) => {
    const weight = weights.get(layer) ?? 0
    return weight > 0 ? [{ layer, share: weight / whole }] : []
  })
}

/** In an inverted graph, self time is the whole width of each box in the first row of functions. */
function selfWeights({
  self,
  isInverted,
  tree,
  layout,
  showsEveryThread,
}: Arrangement): readonly number[] {
  if (!isInverted) return self
  const { parents } = tree
  const isFirst = (parent: number) => (showsEveryThread ? parents[parent] : parent) === 0
  return layout.totals.map((total, node) => (isFirst(parents[node] ?? -1) ? total : 0))
}
