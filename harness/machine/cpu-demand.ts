/** Detects processes that are CPU-bound: running or waiting for a core nearly all the time. */
import { readTreeTimes, type TreeTimes } from './thread-times.ts'

/** Averages over the observed time; 1 is one core. */
export type Saturation = { readonly usedCores: number; readonly waitingCores: number }

const INTERVAL_MS = 1000
/** The minimum observation time, because every program is briefly busy after it starts. */
const WINDOW_S_MIN = 2
const SATURATED_CORES = 0.8
/** Members do the same work, so a few of them are representative. */
const PROCESSES_MAX = 16

export class CpuDemand implements Disposable {
  readonly #readings = new Map<number, { readonly first: TreeTimes; last: TreeTimes }>()
  #timer: NodeJS.Timeout | undefined

  watch(pid: number): void {
    if (this.#readings.has(pid) || this.#readings.size >= PROCESSES_MAX) return
    const first = readTreeTimes(pid)
    if (first === undefined) return
    this.#readings.set(pid, { first, last: first })
    this.#timer ??= setInterval(() => this.#sample(), INTERVAL_MS)
  }

  /** The load of the busiest process, if that process is CPU-bound. */
  get saturation(): Saturation | undefined {
    const loads = [...this.#readings.values()].flatMap(({ first, last }) => {
      const windowS = last.atS - first.atS
      if (windowS < WINDOW_S_MIN) return []
      const usedCores = (last.usedS - first.usedS) / windowS
      return { usedCores, waitingCores: (last.waitedS - first.waitedS) / windowS }
    })
    const demand = (load: Saturation) => load.usedCores + load.waitingCores
    return loads
      .sort((a, b) => demand(b) - demand(a))
      .find((load) => demand(load) >= SATURATED_CORES)
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer)
  }

  #sample(): void {
    for (const [pid, readings] of this.#readings) {
      const reading = readTreeTimes(pid)
      // The sum drops when threads exit, as they do in a process that is shutting down.
      if (reading !== undefined && reading.usedS >= readings.last.usedS) readings.last = reading
    }
  }
}
