/**
 * Measures how long processes waited for a CPU in the last few seconds. Reading one thread takes about twenty
 * microseconds, so readings per second are limited. With many processes, each result covers a longer period instead.
 */
import { nowNs } from './now-ns.ts'
import { readTreeTimes, type ThreadTimes, type TreeTimes } from './thread-times.ts'

export type CpuWait = Pick<ThreadTimes, 'usedS' | 'waitedS'> & {
  /** The length of the period that these times cover. */
  readonly withinS: number
}

const INTERVAL_MS = 1000
/** The maximum number of threads read per second. Half of this budget is reserved for calls to `of`. */
const THREADS_PER_SECOND_MAX = 600
/** The minimum time between two samples of a process. It covers a probe cycle, which takes about a second. */
const SAMPLE_GAP_S_MIN = 2.5

export class CpuWaits {
  readonly #pids: () => readonly number[]
  /** The last two samples of each process. */
  readonly #samplesByPid = new Map<number, readonly [older: TreeTimes, newer: TreeTimes]>()
  #threadBudget = 0
  #timer: NodeJS.Timeout | undefined

  /** `pids` is called each time, because processes come and go. */
  constructor(pids: () => readonly number[]) {
    this.#pids = pids
  }

  start(): void {
    this.#sampleDue()
    this.#timer = setInterval(() => this.#sampleDue(), INTERVAL_MS)
  }

  stop(): void {
    clearInterval(this.#timer)
  }

  /** The wait up to now, or up to the last sample if the budget is used up. Undefined if it is unknown. */
  of(pid: number): CpuWait | undefined {
    const samples = this.#samplesByPid.get(pid)
    if (samples === undefined) return undefined
    const [older, newer] = samples
    const last = this.#sample(pid) ?? newer
    const usedS = last.usedS - older.usedS
    const waitedS = last.waitedS - older.waitedS
    // The sums drop when threads exit, which makes the difference meaningless.
    if (last === older || usedS < 0 || waitedS < 0) return undefined
    return { usedS, waitedS, withinS: last.atS - older.atS }
  }

  /** Samples the processes that are due, the least recently sampled first. The map is kept in that order. */
  #sampleDue(): void {
    this.#threadBudget = THREADS_PER_SECOND_MAX
    const pids = new Set(this.#pids())
    for (const pid of this.#samplesByPid.keys()) if (!pids.has(pid)) this.#samplesByPid.delete(pid)
    const newPids = [...pids].filter((pid) => !this.#samplesByPid.has(pid))
    for (const pid of [...newPids, ...this.#samplesByPid.keys()]) {
      const newer = this.#samplesByPid.get(pid)?.[1]
      const isDue = newer === undefined || nowNs() / 1e9 - newer.atS >= SAMPLE_GAP_S_MIN
      if (!isDue || this.#threadBudget <= THREADS_PER_SECOND_MAX / 2) return
      const sample = this.#sample(pid)
      if (sample === undefined) continue
      this.#samplesByPid.delete(pid)
      this.#samplesByPid.set(pid, [newer ?? sample, sample])
    }
  }

  #sample(pid: number): TreeTimes | undefined {
    if (this.#threadBudget <= 0) return undefined
    const times = readTreeTimes(pid)
    this.#threadBudget -= times?.threads ?? 1
    return times
  }
}
