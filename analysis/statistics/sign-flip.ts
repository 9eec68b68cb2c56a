/**
 * Fisher's randomization test for paired differences. If the two builds are the same, each difference is equally likely
 * to have either sign. The p-value is the fraction of all sign assignments whose sum is at least as far from zero as the
 * observed sum. The test assumes no distribution. Source: R. A. Fisher, *The Design of Experiments* (1935), §21.
 */
import { sumSimple } from 'simple-statistics'
import { seededRandom } from './seeded-random.ts'

/** Up to this many differences, all 2^n assignments are enumerated. */
const EXACT_MAX = 16
const SAMPLES = 20_000
/** How many signs are taken from one random number. */
const SIGNS_PER_DRAW = 30
/** The relative tolerance within which sums are treated as equal, to allow for rounding. */
const ROUNDING = 1e-12

export type SignFlip = {
  readonly p: number
  /** Whether p comes from a seeded random sample of the assignments instead of all of them. */
  readonly sampled: boolean
}

/** Returns undefined if there are no differences. */
export function signFlipTest(differences: readonly number[], seed: number): SignFlip | undefined {
  if (differences.length === 0) return undefined
  const observed = Math.abs(sumSimple(differences))
  const size = differences.reduce((sum, each) => sum + Math.abs(each), 0)
  const isExtreme = (sum: number) => Math.abs(sum) >= observed - ROUNDING * size
  return differences.length <= EXACT_MAX
    ? { p: exactShare(differences, isExtreme), sampled: false }
    : { p: sampledShare(differences, isExtreme, seed), sampled: true }
}

/** The smallest possible p for this many differences, which is reached when they all have the same sign. */
export function leastSignFlipP(count: number): number {
  return Math.min(1, 2 ** (1 - count))
}

/**
 * Enumerates the sign assignments in Gray-code order: each differs from the previous one in a single sign, so the sum
 * changes by one value. The last sign is never flipped, because those assignments mirror the others and are equally
 * extreme.
 */
function exactShare(differences: readonly number[], isExtreme: (sum: number) => boolean): number {
  const assignments = 2 ** (differences.length - 1)
  const signed = [...differences]
  let sum = sumSimple(signed)
  let extreme = 0
  for (let assignment = 1; ; assignment += 1) {
    if (isExtreme(sum)) extreme += 1
    if (assignment === assignments) return extreme / assignments
    const flipped = 31 - Math.clz32(assignment & -assignment)
    const value = signed[flipped] ?? 0
    signed[flipped] = -value
    sum -= 2 * value
  }
}

/** The observed assignment counts as one of the samples, so that p is never zero (Phipson & Smyth 2010). */
function sampledShare(
  differences: readonly number[],
  isExtreme: (sum: number) => boolean,
  seed: number,
): number {
  const random = seededRandom(seed)
  const values = Float64Array.from(differences)
  let extreme = 1
  for (let sample = 0; sample < SAMPLES; sample += 1) {
    let sum = 0
    let signs = 0
    for (let index = 0; index < values.length; index += 1) {
      if (index % SIGNS_PER_DRAW === 0) signs = Math.floor(random() * 2 ** SIGNS_PER_DRAW)
      // A branch on a random sign would be mispredicted half of the time.
      sum += (values[index] ?? 0) * (1 - 2 * (signs & 1))
      signs >>= 1
    }
    if (isExtreme(sum)) extreme += 1
  }
  return extreme / (SAMPLES + 1)
}
