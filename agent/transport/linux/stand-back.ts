/**
 * Deprioritizes threads so that they do not preempt the threads being measured. They still run on idle cores.
 *
 * It uses SCHED_BATCH and the time slice, which an unprivileged user can restore. Undoing a higher nice value or
 * SCHED_IDLE would need CAP_SYS_NICE (sched(7)).
 */
import { SCHED_BATCH } from './constants.ts'
import { LONGEST_SLICE_NS, setScheduling } from './schedule.ts'

/** Deprioritizes a thread. Pass its current `nice` value, which is kept. Returns false if unsupported or denied. */
export function standBack(thread: number, nice: number): boolean {
  return setScheduling(thread, { policy: SCHED_BATCH, nice, sliceNs: LONGEST_SLICE_NS })
}

/** Restores normal scheduling after `standBack`. */
export function comeForward(thread: number, nice: number): boolean {
  return setScheduling(thread, { nice })
}
