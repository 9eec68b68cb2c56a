/** The Poisson distribution, for counts of rare independent events. */
import { poissonDistribution } from 'simple-statistics'

const TAIL = 0.025
/** Above this mean, the normal approximation is as accurate and needs no table. */
const TABLE_MEAN_MAX = 1000

/** The range that contains 95 % of the counts for the given mean. */
export function poissonInterval(mean: number): [number, number] {
  if (mean <= 0) return [0, 0]
  if (mean > TABLE_MEAN_MAX) {
    const spread = 1.96 * Math.sqrt(mean)
    return [Math.floor(mean - spread), Math.ceil(mean + spread)]
  }
  let sum = 0
  const cumulative = (poissonDistribution(mean) ?? []).map((probability) => {
    sum += probability
    return sum
  })
  const countAt = (share: number) =>
    cumulative.findIndex((probabilitySum) => probabilitySum >= share)
  return [countAt(TAIL), countAt(1 - TAIL)]
}
