/**
 * Converts monotonic nanoseconds to the wall-clock times of spans. The two clocks are compared only once, at the start,
 * so later adjustments of the wall clock move no span, and durations stay exact.
 */
import type { HrTime } from '@opentelemetry/api'
import { type Clock, nanoseconds } from '../runtime/clock.ts'

const NS_PER_S = 1_000_000_000

export class WallTime {
  readonly #anchorNs: number
  readonly #anchorWallS: number
  readonly #anchorWallNs: number

  constructor(clock: Clock) {
    // `timeOrigin` is exact to the microsecond; Date.now() only to the millisecond.
    const nowMs = clock.nowMs()
    const wallMs = performance.timeOrigin + performance.now()
    this.#anchorNs = nanoseconds(nowMs)
    this.#anchorWallS = Math.floor(wallMs / 1000)
    this.#anchorWallNs = Math.round((wallMs - this.#anchorWallS * 1000) * 1e6)
  }

  /** Seconds and nanoseconds as whole numbers: the SDK takes such a time as it is, without rounding. */
  at(monotonicNs: number): HrTime {
    const sinceAnchorSecondNs = this.#anchorWallNs + (monotonicNs - this.#anchorNs)
    const carryS = Math.floor(sinceAnchorSecondNs / NS_PER_S)
    return [this.#anchorWallS + carryS, sinceAnchorSecondNs - carryS * NS_PER_S]
  }
}
