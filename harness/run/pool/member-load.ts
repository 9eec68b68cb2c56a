/** Turns two readings of the scheduler's per-thread counters into CPU use and run-queue delay. */
import type { Delay } from '../../../analysis/records/cpu-delay.ts'
import type { Schedule } from '../../machine/thread-times.ts'

/** By thread id. */
export type Schedules = ReadonlyMap<number, Schedule>

/** Includes all the CPU time of threads that started in between. */
export function cpuUsedS(before: Schedules, after: Schedules): number {
  let usedNs = 0
  for (const [tid, now] of after) usedNs += Math.max(0, now.usedNs - (before.get(tid)?.usedNs ?? 0))
  return usedNs / 1e9
}

/**
 * The delay of the worst-served thread; undefined if no thread is in both readings. A paused thread is not runnable
 * and so does not wait. The peak counts only waiting beyond a thread's own CPU time: a compiler thread that shares
 * its core is not stalled.
 */
export function runQueueDelay(before: Schedules, after: Schedules): Delay | undefined {
  let worst: Delay | undefined
  for (const [tid, now] of after) {
    const then = before.get(tid)
    if (then === undefined) continue
    const waitedS = (now.waitedNs - then.waitedNs) / 1e9
    const usedS = (now.usedNs - then.usedNs) / 1e9
    worst = {
      source: 'members',
      peakS: Math.max(worst?.peakS ?? 0, waitedS - usedS),
      typicalS: Math.max(worst?.typicalS ?? 0, waitedS / Math.max(1, now.slices - then.slices)),
    }
  }
  return worst
}
