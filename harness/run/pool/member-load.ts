/** Computes CPU use and run-queue delay from the scheduler's per-thread counters, and summarizes delays. */

import { createHistogram, type RecordableHistogram } from 'node:perf_hooks'
import type { Delay } from '../../../analysis/records/cpu-delay.ts'
import type { Schedule } from '../../machine/thread-times.ts'

/** By thread id. */
export type Schedules = ReadonlyMap<number, Schedule>

/** Includes all the CPU time of threads that started in between. */
export function cpuUsedS(before: Schedules, after: Schedules): number {
  let usedNs = 0
  for (const [tid, current] of after)
    usedNs += Math.max(0, current.usedNs - (before.get(tid)?.usedNs ?? 0))
  return usedNs / 1e9
}

/**
 * The delay of the worst-served thread; undefined if no thread is in both readings. A paused thread is not runnable
 * and so does not wait. The peak counts only waiting beyond `busyFactor` times a thread's own CPU time: a compiler
 * thread that shares its core is not stalled.
 */
export function runQueueDelay(
  before: Schedules,
  after: Schedules,
  busyFactor = 1,
): Delay | undefined {
  let worst: Delay | undefined
  for (const [tid, current] of after) {
    const previous = before.get(tid)
    if (previous === undefined) continue
    const waitedS = (current.waitedNs - previous.waitedNs) / 1e9
    const usedS = (current.usedNs - previous.usedNs) / 1e9
    worst = {
      source: 'members',
      peakS: Math.max(worst?.peakS ?? 0, waitedS - busyFactor * usedS),
      typicalS: Math.max(
        worst?.typicalS ?? 0,
        waitedS / Math.max(1, current.slices - previous.slices),
      ),
    }
  }
  return worst
}

type Summary = { peakS: number; readonly typicalUs: RecordableHistogram }

/** Keeps the largest peak and the median typical value of each source, in constant memory. */
export class DelayLog {
  readonly #sources = new Map<Delay['source'], Summary>()

  add({ source, peakS, typicalS }: Delay): void {
    const summary = this.#sources.get(source) ?? {
      peakS,
      typicalUs: createHistogram({ figures: 2 }),
    }
    this.#sources.set(source, summary)
    summary.peakS = Math.max(summary.peakS, peakS)
    if (typicalS !== null) summary.typicalUs.record(Math.max(1, Math.round(typicalS * 1e6)))
  }

  get delays(): Delay[] {
    return [...this.#sources].map(([source, { peakS, typicalUs }]) => ({
      source,
      peakS,
      typicalS: typicalUs.count === 0 ? null : typicalUs.percentile(50) / 1e6,
    }))
  }
}

/** An exponential moving average of samples that arrive at any interval. Each is weighted by the time that it covers. */
export class MovingAverage {
  value: number
  readonly #spanMs: number
  #atMs: number

  constructor(spanMs: number, value: number, atMs: number) {
    this.#spanMs = spanMs
    this.value = value
    this.#atMs = atMs
  }

  add(sample: number, atMs: number): void {
    this.value = sample + (this.value - sample) * Math.exp((this.#atMs - atMs) / this.#spanMs)
    this.#atMs = atMs
  }
}
