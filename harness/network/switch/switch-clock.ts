/** The switch's clocks. It times packets with CLOCK_MONOTONIC, but the kernel stamps them with CLOCK_REALTIME. */
import { monotonicClock } from '../../../agent/runtime/clock.ts'
import { addressOf, CLOCK_REALTIME, clockGettime } from './system-calls.ts'

/** How long a measured offset is valid. Clocks are slewed by at most 500 ppm, or half a microsecond in this time. */
const OFFSET_VALID_MS = 1
const READINGS = 32

export class SwitchClock {
  readonly #monotonic = monotonicClock()
  readonly #time = new Uint32Array(4)
  readonly #pointer = addressOf(new Uint8Array(this.#time.buffer))
  /** A recent whole second of CLOCK_REALTIME, and the same moment on CLOCK_MONOTONIC. */
  #baseS = 0
  #baseMs = 0
  #measuredMs = Number.NEGATIVE_INFINITY

  nowMs(): number {
    return this.#monotonic.nowMs()
  }

  /** Converts a recent kernel timestamp to CLOCK_MONOTONIC. */
  monotonicMs(realtimeS: number, ns: number, nowMs: number): number {
    if (nowMs - this.#measuredMs > OFFSET_VALID_MS) this.#measure()
    return this.#baseMs + (realtimeS - this.#baseS) * 1000 + ns / 1e6
  }

  /** When CLOCK_MONOTONIC was 0, in nanoseconds since 1970. It changes only if CLOCK_REALTIME is set. */
  epochNs(): bigint {
    let narrowestMs = Number.POSITIVE_INFINITY
    let epochNs = 0n
    for (let reading = 0; reading < READINGS; reading++) {
      const durationMs = this.#measure()
      if (narrowestMs <= durationMs) continue
      narrowestMs = durationMs
      epochNs = BigInt(this.#baseS) * 1_000_000_000n - BigInt(Math.round(this.#baseMs * 1e6))
    }
    return epochNs
  }

  /** Measures the offset between the clocks. Returns the duration of the measurement, which bounds its error. */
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
