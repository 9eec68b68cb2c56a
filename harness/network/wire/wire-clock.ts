/** The wire's two clocks: packets are timed by CLOCK_MONOTONIC, and the kernel notes CLOCK_REALTIME on them. */
import { monotonicClock } from '../../../agent/runtime/clock.ts'
import { addressOf, CLOCK_REALTIME, clockGettime } from './system-calls.ts'

/** CLOCK_REALTIME is corrected by 500 ppm at most: half a microsecond in this time. */
const FRESH_MS = 1
const READINGS = 32

export class WireClock {
  readonly #monotonic = monotonicClock()
  readonly #time = new Uint32Array(4)
  readonly #pointer = addressOf(new Uint8Array(this.#time.buffer))
  /** A recent second of CLOCK_REALTIME, and when it began on our clock. */
  #baseS = 0
  #baseMs = 0
  #measuredMs = Number.NEGATIVE_INFINITY

  nowMs(): number {
    return this.#monotonic.nowMs()
  }

  /** Converts what the kernel noted in the last moments. */
  monotonicMs(realtimeS: number, ns: number, nowMs: number): number {
    if (nowMs - this.#measuredMs > FRESH_MS) this.#measure()
    return this.#baseMs + (realtimeS - this.#baseS) * 1000 + ns / 1e6
  }

  /** When CLOCK_MONOTONIC was 0, since 1970. It stays the same until somebody sets CLOCK_REALTIME. */
  epochNs(): bigint {
    let narrowestMs = Number.POSITIVE_INFINITY
    let epochNs = 0n
    for (let reading = 0; reading < READINGS; reading++) {
      const tookMs = this.#measure()
      if (narrowestMs <= tookMs) continue
      narrowestMs = tookMs
      epochNs = BigInt(this.#baseS) * 1_000_000_000n - BigInt(Math.round(this.#baseMs * 1e6))
    }
    return epochNs
  }

  /** Returns how long that took: so far it may be off. */
  #measure(): number {
    const beforeMs = this.nowMs()
    clockGettime(CLOCK_REALTIME, this.#pointer)
    const afterMs = this.nowMs()
    this.#measuredMs = afterMs
    this.#baseS = this.#time[0] as number
    this.#baseMs = (beforeMs + afterMs) / 2 - (this.#time[2] as number) / 1e6
    return afterMs - beforeMs
  }
}
