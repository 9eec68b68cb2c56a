/**
 * Reads the scheduler's counters of every thread of some process trees twice a second, as evidence for slow probes.
 * Reading a thread takes about twenty microseconds and does not wake it. Many threads are read less often instead.
 */
import type { ProcessInterval } from '../../analysis/metrics/latency/cause-observations.ts'
import { nowNs } from './now-ns.ts'
import { statFields } from './process-info.ts'
import { pidsOfTree } from './process-tree.ts'
import { readSchedules, type Schedule } from './thread-times.ts'

/** One process at one moment. */
export type ProcessReading = {
  readonly isStopped: boolean
  readonly threads: ReadonlyMap<number, Schedule>
}

const INTERVAL_MS_MIN = 500
const THREADS_PER_SECOND_MAX = 200
/** Readings that are further apart explain nothing, so sampling ends. */
const INTERVAL_MS_MAX = 5000
/** A thread counts as one that usually sleeps if it slept through one of this many recent intervals. */
const SLEEPER_INTERVALS = 8

export class SchedulerSampler {
  readonly #pids: () => readonly number[]
  readonly #sink: (pid: number, interval: ProcessInterval) => void
  #trees = new Map<number, TreeIntervals>()
  #timer: NodeJS.Timeout | undefined

  /** `pids` gives the roots of the trees, and is called each time. */
  constructor(
    pids: () => readonly number[],
    sink: (pid: number, interval: ProcessInterval) => void,
  ) {
    this.#pids = pids
    this.#sink = sink
  }

  start(): void {
    const intervalMs = Math.max(INTERVAL_MS_MIN, (1000 * this.#sample()) / THREADS_PER_SECOND_MAX)
    this.#timer =
      intervalMs > INTERVAL_MS_MAX ? undefined : setTimeout(() => this.start(), intervalMs).unref()
  }

  /** Takes a last sample, so that the intervals reach up to now. */
  stop(): void {
    if (this.#timer === undefined) return
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#sample()
  }

  /** Returns the number of threads that it read. */
  #sample(): number {
    const trees = new Map<number, TreeIntervals>()
    let threads = 0
    for (const pid of this.#pids()) {
      const tree = this.#trees.get(pid) ?? new TreeIntervals()
      const processes = pidsOfTree(pid).map(readProcess)
      const interval = tree.next(nowNs(), processes)
      if (interval !== undefined) this.#sink(pid, interval)
      trees.set(pid, tree)
      for (const process of processes) threads += process.threads.size
    }
    this.#trees = trees
    return threads
  }
}

function readProcess(pid: number): ProcessReading {
  const [state] = statFields(`/proc/${pid}/stat`)
  return { isStopped: state === 'T', threads: new Map(readSchedules(pid)) }
}

type ThreadState = Schedule & { readonly intervalsSinceSleep: number }

/** Turns successive readings of one process tree into the intervals between them. */
export class TreeIntervals {
  #atNs: number | undefined
  #threads = new Map<number, ThreadState>()

  /** Undefined for the first reading, and if the tree has no threads left. */
  next(atNs: number, processes: readonly ProcessReading[]): ProcessInterval | undefined {
    const threads = new Map<number, ThreadState>()
    const totals = { ranNs: 0, waitedNs: 0, slices: 0, hasWokenAll: false, wokenSleepers: 0 }
    for (const process of processes) {
      let [hasWokenAll, sleepers] = [process.threads.size > 0, 0]
      for (const [tid, now] of process.threads) {
        const before = this.#threads.get(tid)
        totals.ranNs += now.usedNs - (before?.usedNs ?? 0)
        totals.waitedNs += now.waitedNs - (before?.waitedNs ?? 0)
        totals.slices += now.slices - (before?.slices ?? 0)
        const hasSlept = now.usedNs === before?.usedNs
        const intervalsSinceSleep = hasSlept
          ? 0
          : (before?.intervalsSinceSleep ?? SLEEPER_INTERVALS) + 1
        threads.set(tid, { ...now, intervalsSinceSleep })
        if (hasSlept) hasWokenAll = false
        else if (intervalsSinceSleep <= SLEEPER_INTERVALS) sleepers += 1
      }
      totals.hasWokenAll ||= hasWokenAll
      if (hasWokenAll) totals.wokenSleepers += sleepers
    }
    const fromNs = this.#atNs
    this.#atNs = atNs
    this.#threads = threads
    if (fromNs === undefined || threads.size === 0) return undefined
    return { fromNs, toNs: atNs, ...totals, isStopped: processes.some((one) => one.isStopped) }
  }
}
