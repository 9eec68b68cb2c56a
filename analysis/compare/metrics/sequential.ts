/**
 * A group sequential design: a comparison is evaluated at a few planned block counts (called looks), and stops at the
 * first verdict. Every look uses the same reduced significance level, so that the intervals jointly keep 95 % coverage.
 * Sources: S. J. Pocock, *Group sequential methods in the design and analysis of clinical trials*, Biometrika 64
 * (1977); C. Jennison and B. W. Turnbull, *Interim analyses: the repeated confidence interval approach*, JRSS B 51
 * (1989).
 */
import { MARGINS } from '../../judgement/margins.ts'
import { seededRandom } from '../../statistics/seeded-random.ts'
import { studentTQuantile } from '../../statistics/student-t.ts'
import { weightedMean } from '../../statistics/weighted-mean.ts'
import { ALPHA } from './compare-metric.ts'
import { BLOCKS_MIN } from './judge.ts'

export type SequentialDesign = {
  /** The block counts at which the comparison is evaluated. The last is the maximum number of blocks. */
  readonly looks: readonly number[]
  /** The two-sided significance level of each look. */
  readonly alpha: number
}

/**
 * The block count of the first look. With fewer blocks, the sign-flip test cannot reach a look's significance level.
 * With two primary metrics, it shows only a change whose whole interval lies beyond the margin.
 */
export const FIRST_LOOK = 8
/**
 * A change that is so large needs no planned look: from this many blocks on, it is established if its interval at this level lies
 * wholly beyond the bound. Blocks that run at once share the machine's state, so the usual margin would give false claims.
 */
export const LARGE_CHANGE = { blocks: 4, alpha: 0.001, bound: Math.log1p(MARGINS.timingBound) }
/**
 * The minimum ratio between the block counts of consecutive looks. More frequent looks would lower the significance
 * level of each and save little time.
 */
const GROWTH_MIN = 1.2
/** Blocks that overlap are cheap, so many are planned, and their looks must be further apart to keep the level high. */
const OVERLAPPED_GROWTH_MIN = 1.5
/** The number of simulated comparisons used to find the significance level. */
const PATHS = 10_000
const BISECTIONS = 14

/**
 * Looks are at even block counts, where each side has run first equally often, and after whole sets of `blocksAtOnce`.
 *
 * Every look must be the end of a round, because `confirmation.ts` takes the blocks on either side of one for independent.
 * Later rounds are cut to fit the looks. The first round has been measured by now, and may be larger than they are, so the
 * first look is at its `firstRound` blocks.
 */
export function sequentialDesign(
  blocksMax: number,
  blocksAtOnce = 1,
  firstRound = blocksAtOnce,
): SequentialDesign {
  const looks: number[] = []
  const step = Math.max(2, blocksAtOnce)
  const growth = step > 2 ? OVERLAPPED_GROWTH_MIN : GROWTH_MIN
  for (
    let at = Math.max(FIRST_LOOK, firstRound);
    at < blocksMax;
    at = step * Math.ceil((at * growth) / step)
  )
    looks.push(at)
  return designOf([...looks, blocksMax])
}

/** A design with a look after every round, from the fewest blocks that give a verdict. Each look then has a lower level. */
export function everyRoundDesign(
  blocksMax: number,
  blocksAtOnce = 1,
  firstRound = blocksAtOnce,
): SequentialDesign {
  const looks: number[] = []
  const step = Math.max(2, blocksAtOnce)
  const first = firstRound + blocksAtOnce * Math.ceil((BLOCKS_MIN - firstRound) / blocksAtOnce)
  // Heavy members take most of a round to start, so a second round that only completes the first look stays small.
  const from = Math.max(Math.min(first, FIRST_LOOK), firstRound)
  for (let at = from; at < blocksMax; at += step) looks.push(at)
  return designOf([...looks, blocksMax])
}

function designOf(looks: readonly number[]): SequentialDesign {
  return { looks, alpha: looks.length === 1 ? ALPHA : levelFor(looks) }
}

/** Each value is the logarithm of one block's ratio. */
export function isLargeChange(logRatios: readonly number[]): boolean {
  if (logRatios.length < LARGE_CHANGE.blocks) return false
  const { mean, error, degrees } = weightedMean(logRatios)
  const reach = studentTQuantile(1 - LARGE_CHANGE.alpha, degrees) * error
  return Math.abs(mean) - reach > LARGE_CHANGE.bound
}

/**
 * Pocock's tables assume a known variance and equal groups, so the level comes from a seeded simulation of t tests. The looks share
 * what a large change leaves of the error rate.
 */
function levelFor(looks: readonly number[]): number {
  const random = seededRandom(1)
  const paths = Array.from({ length: PATHS }, () => tStatistics(looks, random))
  let [low, high] = [ALPHA / looks.length, ALPHA]
  for (let step = 0; step < BISECTIONS; step += 1) {
    const level = (low + high) / 2
    const limits = looks.map((blocks) => studentTQuantile(1 - level, blocks - 1))
    const falseClaims = paths.filter((path) =>
      path.some((t, look) => t > (limits[look] ?? 0)),
    ).length
    if (falseClaims <= (ALPHA - LARGE_CHANGE.alpha) * PATHS) low = level
    else high = level
  }
  return Math.floor(low * 1e4) / 1e4
}

/** The absolute t statistic at each look, for identical builds with normal noise. */
function tStatistics(looks: readonly number[], random: () => number): number[] {
  let [count, sum, squares] = [0, 0, 0]
  return looks.map((blocks) => {
    for (; count < blocks; count += 1) {
      const value = Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random())
      sum += value
      squares += value ** 2
    }
    const variance = (squares - sum ** 2 / count) / (count - 1)
    return Math.abs(sum) / Math.sqrt(variance * count)
  })
}
