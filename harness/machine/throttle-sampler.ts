/** Reads twice a second how long CPU quotas have held back some processes, as evidence for slow probes. */
import type { Throttling } from '../../analysis/metrics/latency/cause-observations.ts'
import { getOrInsert } from '../../analysis/records/get-or-insert.ts'
import { findCpuQuota } from './cpu-quota.ts'
import { nowNs } from './now-ns.ts'
import { readText } from './process-info.ts'

const INTERVAL_MS = 500
/** Each process costs one file per reading. More are read less often. */
const PROCESSES_PER_SECOND_MAX = 100

type Totals = {
  readonly group: string
  readonly atNs: number
  readonly throttledNs: number
  readonly times: number
}

export class ThrottleSampler {
  readonly #pids: () => readonly number[]
  readonly #sink: (pid: number, throttling: Throttling) => void
  #totals = new Map<number, Totals>()
  #timer: NodeJS.Timeout | undefined

  /** `pids` is called each time. A process without a quota never reaches `sink`. */
  constructor(pids: () => readonly number[], sink: (pid: number, throttling: Throttling) => void) {
    this.#pids = pids
    this.#sink = sink
  }

  start(): void {
    this.sample()
    const intervalMs = Math.max(
      INTERVAL_MS,
      (1000 * this.#pids().length) / PROCESSES_PER_SECOND_MAX,
    )
    this.#timer = setTimeout(() => this.start(), intervalMs).unref()
  }

  /** Takes a last sample, so that the readings reach up to now. */
  stop(): void {
    if (this.#timer === undefined) return
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.sample()
  }

  /** A process may move to another group at any time, so its group is looked up anew. */
  sample(atNs: number = nowNs(), readFile: (path: string) => string = readText): void {
    // Members usually share their groups.
    const files = new Map<string, string>()
    const read = (path: string) => getOrInsert(files, path, () => readFile(path)) || undefined
    const totals = new Map<number, Totals>()
    for (const pid of this.#pids()) {
      const quota = findCpuQuota(read, pid)
      const [throttledS, times] = [quota?.throttledS(), quota?.throttledTimes()]
      if (quota === undefined || throttledS === undefined || times === undefined) continue
      const now = {
        group: read(`/proc/${pid}/cgroup`) ?? '',
        atNs,
        throttledNs: throttledS * 1e9,
        times,
      }
      totals.set(pid, now)
      const before = this.#totals.get(pid)
      if (before?.group !== now.group) continue
      const throttledNs = now.throttledNs - before.throttledNs
      this.#sink(pid, {
        fromNs: before.atNs,
        toNs: atNs,
        throttledNs,
        times: times - before.times,
        cores: quota.cores,
      })
    }
    this.#totals = totals
  }
}
