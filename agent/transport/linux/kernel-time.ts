/**
 * Converts the kernel's time stamps of datagrams to the agent's clock. The kernel uses CLOCK_REALTIME, the
 * agent CLOCK_MONOTONIC. The difference between them is measured again before every wait, because
 * CLOCK_REALTIME may be adjusted at any time.
 */
import { CLOCK_REALTIME } from './constants.ts'
import type { Libc } from './libc.ts'
import type { Memory } from './memory.ts'

/** How long a measured offset is valid. Clocks are slewed by at most 500 ppm, or half a microsecond in this time. */
const OFFSET_VALID_MS = 1
/** CLOCK_REALTIME is read between two monotonic readings, and is discarded if they are further apart than this. */
const READING_MS_MAX = 0.02

export class KernelTime {
  readonly #libc: Libc
  readonly #scratch: Memory
  readonly #nowMs: () => number
  /** A recent whole second of CLOCK_REALTIME. Timestamps are relative to it, so that a double keeps nanoseconds. */
  #baseS = 0
  /** The same moment on CLOCK_MONOTONIC. */
  #baseMs = Number.NaN
  #measuredMs = Number.NEGATIVE_INFINITY

  constructor(libc: Libc, scratch: Memory, nowMs: () => number) {
    this.#libc = libc
    this.#scratch = scratch
    this.#nowMs = nowMs
  }

  /** Measures the difference between the clocks again, if that is due. */
  refresh(): void {
    const beforeMs = this.#nowMs()
    if (beforeMs - this.#measuredMs < OFFSET_VALID_MS) return
    this.#libc.clockGettime(CLOCK_REALTIME, this.#scratch.address)
    const afterMs = this.#nowMs()
    // The rare condition comes last, because V8 discards compiled code that reaches an operation for the first time.
    if (!Number.isNaN(this.#baseMs) && afterMs - beforeMs > READING_MS_MAX) return
    this.#measuredMs = afterMs
    this.#baseS = this.#seconds(this.#scratch, 0)
    this.#baseMs = (beforeMs + afterMs) / 2 - this.#scratch.getU32(8) / 1e6
  }

  /** Reads a timespec of CLOCK_REALTIME, as milliseconds of CLOCK_MONOTONIC. */
  monotonicMs(memory: Memory, offset: number): number {
    const sinceS = this.#seconds(memory, offset) - this.#baseS
    return this.#baseMs + sinceS * 1000 + memory.getU32(offset + 8) / 1e6
  }

  #seconds(memory: Memory, offset: number): number {
    return memory.getU32(offset) + memory.getI32(offset + 4) * 0x1_0000_0000
  }
}
