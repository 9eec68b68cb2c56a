/**
 * What must subside after every schedule: traffic, memory growth and CPU use. These are counted, and have no deadline
 * that a slow machine could miss, so they are also judged in runs that were short of CPU.
 */
import type { JudgedExpectation } from '../expectations.ts'
import type { Limits } from '../limits.ts'
import type { History } from '../verdict.ts'
import { healedAtS } from './marks.ts'
import type { Schedule } from './schedule.ts'
import { stormAfter } from './storm.ts'
import { busyCpuAfter, memoryGrowthAfter } from './usage.ts'

/** A storm also takes memory and CPU time, so only the first excess is a failure. */
export function excessAfterHealing(
  history: History,
  schedule: Schedule,
  limits: Limits,
): JudgedExpectation | undefined {
  return expectationsAfterHealing(history, schedule, limits).find(
    ({ state }) => state === 'violated',
  )
}

/** Whether the run can end without cutting short the observation of an excess. */
export function hasSubsided(history: History, schedule: Schedule, limits: Limits): boolean {
  return expectationsAfterHealing(history, schedule, limits).every(({ state }) => state === 'met')
}

function expectationsAfterHealing(
  history: History,
  schedule: Schedule,
  limits: Limits,
): JudgedExpectation[] {
  const healedS = healedAtS(history)
  if (healedS === undefined) return []
  return [
    { ...stormAfter(healedS, history, schedule, limits), reason: 'flood' },
    { ...memoryGrowthAfter(healedS, history), reason: 'leak' },
    { ...busyCpuAfter(healedS, history), reason: 'leak' },
  ]
}
