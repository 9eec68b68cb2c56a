/**
 * How a cost grows with the cluster. It is judged between the two largest sizes, where a member's fixed costs hide the
 * least, by the exponent k for which cost ∝ size^k.
 */

/** The value of each run at one cluster size, and the estimate that a report shows for them. */
export type CostAtSize = {
  readonly peers: number
  readonly values: readonly number[]
  readonly mean: number
}

export type GrowthShape = (typeof SHAPES)[number][0] | 'unclear'

export type Growth = {
  readonly shape: GrowthShape
  readonly fromPeers: number
  readonly toPeers: number
  /** The ratio of the two estimates. */
  readonly factor: number
  readonly perAdditionalPeer: number
}

/** Each shape with the exponent below which it applies. */
const SHAPES = [
  ['falling', -0.1],
  ['flat', 0.1],
  ['sublinear', 0.75],
  ['linear', 1.25],
  ['superlinear', 1.75],
  ['quadratic', Number.POSITIVE_INFINITY],
] as const

/** Between closer sizes, a little noise would change the exponent greatly. */
const SIZE_RATIO_MIN = 2
/** The runs may allow exponents that are at most this far apart. */
const EXPONENT_RANGE_MAX = 0.75

/** Undefined unless the largest size, and one of at most half of it, have positive values. */
export function growthOf(costs: readonly CostAtSize[]): Growth | undefined {
  const [large, ...others] = costs.toSorted((one, other) => other.peers - one.peers)
  const small = large && others.find(({ peers }) => peers * SIZE_RATIO_MIN <= large.peers)
  if (!large || !small || ![large, small].every(isPositive)) return undefined

  const exponentOf = (ratio: number): number =>
    Math.log(ratio) / Math.log(large.peers / small.peers)
  const [before, after] = [small.mean, large.mean]
  const lowest = exponentOf(Math.min(...large.values) / Math.max(...small.values))
  const highest = exponentOf(Math.max(...large.values) / Math.min(...small.values))
  const [shape = 'quadratic'] = SHAPES.find(([, below]) => exponentOf(after / before) < below) ?? []
  const runsOverlap = lowest <= 0 && highest >= 0
  const isUnclear = highest - lowest > EXPONENT_RANGE_MAX || (runsOverlap && shape !== 'flat')
  return {
    shape: isUnclear ? 'unclear' : shape,
    fromPeers: small.peers,
    toPeers: large.peers,
    factor: after / before,
    perAdditionalPeer: (after - before) / (large.peers - small.peers),
  }
}

function isPositive({ values }: CostAtSize): boolean {
  return values.length > 0 && values.every((value) => value > 0)
}
