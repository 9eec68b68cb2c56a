/**
 * In a timed run of seconds, a heap that is still filling looks like a leak, and a commit that allocates less fills it for
 * longer. Two longer measurements can refute that together: the soaks follow the live heap, and the untimed trials the
 * resident memory of the whole program.
 */

import { cellsOf } from '../../cost/judgement/cost-cells.ts'
import type { Comparison } from '../../records/comparison.ts'
import type { Cost } from '../../records/cost.ts'
import type { Explanation } from '../../records/explanation.ts'
import { MEMORY_GROWTH } from '../changes/trial-changes.ts'

const TIMED_GROWTH = 'growth.memory'
const REFUTED = { verdict: 'inconclusive', reason: 'longer runs show no leak' } as const

export function withoutRefutedGrowth(
  comparison: Comparison,
  cost: Cost | undefined,
  trials: Explanation | undefined,
): Comparison {
  const { changes = [], metrics, options } = comparison
  const hasGrown = (id: string): boolean =>
    changes.some(({ name, verdict }) => name === id && verdict === 'regression')
  if (!cost || !trials || !hasGrown(TIMED_GROWTH) || options.primary.includes(TIMED_GROWTH))
    return comparison
  const soaks = cellsOf(cost).filter(({ measure }) => measure === 'leakedBytes')
  // The counts make no soak unless they suspect a leak.
  const isHeapFlat =
    cost.phases.length > 0 && soaks.every(({ verdict }) => verdict === 'equivalent')
  const isSampled = [trials.base, trials.candidate].every(
    (clusters) => clusters.length > 1 && clusters.flat().every(({ memory }) => memory),
  )
  if (!isHeapFlat || !isSampled || hasGrown(MEMORY_GROWTH)) return comparison
  return {
    ...comparison,
    changes: changes.filter(({ name }) => name !== TIMED_GROWTH),
    metrics: metrics.map((one) => (one.metric === TIMED_GROWTH ? { ...one, ...REFUTED } : one)),
  }
}
