/**
 * A histogram of the switch's forwarding delay: the time from the sender's kernel to the receiver's, minus the delay
 * that the conditions specified. Buckets are one microsecond wide, so that recording a packet costs almost nothing.
 */
import type { NetworkUsage } from '../messages.ts'

const MICROSECONDS_MAX = 100_000

export class ForwardingDelay {
  readonly #counts = new Uint32Array(MICROSECONDS_MAX + 1)
  #count = 0
  #maxMs = 0

  record(ms: number): void {
    const microseconds = Math.min(MICROSECONDS_MAX, Math.max(0, Math.round(ms * 1000)))
    this.#counts[microseconds] = (this.#counts[microseconds] as number) + 1
    this.#count++
    if (ms > this.#maxMs) this.#maxMs = ms
  }

  /** Null if nothing was recorded. Percentiles are capped at a tenth of a second. */
  summary(): NetworkUsage['heldMs'] {
    if (this.#count === 0) return null
    return { p50: this.#percentileMs(0.5), p99: this.#percentileMs(0.99), max: this.#maxMs }
  }

  reset(): void {
    this.#counts.fill(0)
    this.#count = 0
    this.#maxMs = 0
  }

  #percentileMs(share: number): number {
    let remainingCount = Math.ceil(share * this.#count)
    for (const [microseconds, count] of this.#counts.entries()) {
      remainingCount -= count
      if (remainingCount <= 0) return microseconds / 1000
    }
    return MICROSECONDS_MAX / 1000
  }
}
