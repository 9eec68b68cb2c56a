/** Measures the delays that all runs of a pool share: this process's event loop, CPU steal and cgroup throttling. */
import { cpus } from 'node:os'
import type { Delay } from '../../../analysis/records/cpu-delay.ts'
import { findCpuQuota, usableCores } from '../../machine/cpu-quota.ts'
import { readCpuTime } from '../../machine/cpu-time.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import { DEFAULT_TICKS_PER_SECOND } from '../../machine/process-sampler.ts'

const TICK_MS = 50
const COUNTERS_EVERY_MS = 1000

export class MachineMonitor implements Disposable {
  readonly #quota = findCpuQuota(thisMachine().read)
  readonly cores = usableCores(this.#quota)
  /** CPU use of this process in the last second. */
  harnessCores = 0
  readonly #cpuCount = Math.max(1, cpus().length)
  readonly #onDelay: (delay: Delay) => void
  readonly #timer = setInterval(() => this.#sample(), TICK_MS)
  #sampledAtMs = performance.now()
  #counters = this.#readCounters()

  constructor(onDelay: (delay: Delay) => void) {
    this.#onDelay = onDelay
  }

  #sample(): void {
    const nowMs = performance.now()
    const lateS = Math.max(0, nowMs - this.#sampledAtMs - TICK_MS) / 1000
    this.#sampledAtMs = nowMs
    this.#onDelay({ source: 'harness', peakS: lateS, typicalS: lateS })
    if (nowMs - this.#counters.atMs < COUNTERS_EVERY_MS) return
    const [before, after] = [this.#counters, this.#readCounters()]
    this.#counters = after
    this.harnessCores = (after.usedMs - before.usedMs) / (after.atMs - before.atMs)
    for (const source of ['steal', 'throttling'] as const) {
      if (before[source] === undefined || after[source] === undefined) continue
      const peakS = Math.max(0, after[source] - before[source]) / this.#cpuCount
      this.#onDelay({ source, peakS, typicalS: null })
    }
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer)
  }

  #readCounters() {
    const { user, system } = process.cpuUsage()
    return {
      atMs: performance.now(),
      usedMs: (user + system) / 1000,
      steal: readCpuTime(DEFAULT_TICKS_PER_SECOND)?.stolenS,
      throttling: this.#quota?.throttledS(),
    }
  }
}
