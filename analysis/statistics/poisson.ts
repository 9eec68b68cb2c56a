/** Counts of rare events that do not depend on each other. */
import { poissonDistribution } from 'simple-statistics'

const TAIL = 0.025
/** Beyond this the normal distribution is as good, and needs no table. */
const TABLE_MEAN_MAX = 1000

/** Between which counts 95 of 100 lie when `mean` are expected. */
export function poissonInterval(mean: number): [number, number] {
  if (mean <= 0) return [0, 0]
  if (mean > TABLE_MEAN_MAX) {
    const spread = 1.96 * Math.sqrt(mean)
    return [Math.floor(mean - spread), Math.ceil(mean + spread)]
  }
  let sum = 0
  const within = (poissonDistribution(mean) ?? []).map((probability) => {
    sum += probability
    return sum
  })
  const countAt = (share: number) => within.findIndex((reached) => reached >= share)
  return [countAt(TAIL), countAt(1 - TAIL)]
}
