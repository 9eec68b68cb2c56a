/**
 * In a timed run of seconds, a heap that is still filling looks like a leak, and a commit that allocates less fills it for
 * longer. Two longer measurements can refute that together: the soaks follow the live heap, and the untimed trials the
 * resident memory of the whole program.
 */

import { cellsOf } from '../../cost/judgement/cost-cells.ts'
import type { Cost } from '../../records/cost.ts'
import type { Explanation } from '../../records/explanation.ts'
import { readingsOf } from '../changes/shift.ts'
import { MEMORY_GROWTH, trialChanges } from '../changes/trial-changes.ts'

/** Returns the ids of the timed metrics whose growth is no leak. */
export function refutedGrowth(cost: Cost | undefined, trials: Explanation | undefined): string[] {
  if (!cost?.phases.length || !trials) return []
  const soaks = cellsOf(cost).filter(({ measure }) => measure === 'leakedBytes')
  const isHeapFlat = soaks.every(({ verdict }) => verdict === 'equivalent')
  const growth = trialChanges(trials).find(({ name }) => name === MEMORY_GROWTH)
  const isMemoryFlat = readingsOf(trials, 'memory') && growth?.verdict !== 'regression'
  return isHeapFlat && isMemoryFlat ? ['growth.memory'] : []
}
