/** The reporter's own CPU and health state, if it could have caused the suspicion. */

import { formatDuration } from '../../formatting/format.ts'
import type { AccuserState } from '../../records/accuser-state.ts'
import type { Suspicion } from '../suspicions.ts'

/** One sample covers all of a member's suspicions in the same second. */
const SAMPLE_WINDOW_S = 1
const WAITED_S_MIN = 0.05
/** A member is short of CPU if it waits for one for at least this share of the elapsed time. */
const WAITED_SHARE_MIN = 0.1
/**
 * A member is also short of CPU if it waits this many times as long as it runs. Members need little CPU, and on a
 * machine that is merely busy they wait about as long as they run.
 */
const WAITED_PER_USED_MIN = 5
const GARBAGE_S_MIN = 0.05
/** A single unanswered ping already raises the local health score to 1. */
const LOCAL_HEALTH_MIN = 2

export function reporterState(
  { by, startedAtS }: Pick<Suspicion, 'by' | 'startedAtS'>,
  states: readonly AccuserState[],
): string[] {
  const state = states.findLast(
    ({ agent, atS }) => agent === by && Math.abs(startedAtS - atS) <= SAMPLE_WINDOW_S,
  )
  if (state === undefined) return []
  const { cpu, garbage, localHealth } = state
  const problems: string[] = []
  if (cpu !== null && isShortOfCpu(cpu)) {
    const [waited, used, within] = [cpu.waitedS, cpu.usedS, cpu.withinS].map(formatDuration)
    problems.push(
      `had threads that waited ${waited} for a CPU and ran for ${used} within ${within}`,
    )
  }
  if (garbage !== null && garbage.tookS >= GARBAGE_S_MIN) {
    const [took, within] = [garbage.tookS, garbage.withinS].map(formatDuration)
    problems.push(`collected garbage for ${took} within ${within}`)
  }
  if (localHealth !== null && localHealth >= LOCAL_HEALTH_MIN) {
    problems.push(`reported a local health of ${localHealth} (0 is healthy)`)
  }
  return problems.length === 0 ? [] : [`the reporter ${problems.join('; ')}`]
}

function isShortOfCpu({ usedS, waitedS, withinS }: NonNullable<AccuserState['cpu']>): boolean {
  const isDisproportionate =
    waitedS >= WAITED_SHARE_MIN * withinS || waitedS >= WAITED_PER_USED_MIN * usedS
  return waitedS >= WAITED_S_MIN && isDisproportionate
}
