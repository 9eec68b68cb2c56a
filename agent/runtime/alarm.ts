/**
 * An agent's single timer on the portable transport. It fires once, never early, and up to about a millisecond late.
 *
 * setTimeout has a resolution of one millisecond, so the remaining fraction is waited out with repeated setImmediate
 * calls. That still reads datagrams, but keeps a core busy. Spinning for whole milliseconds too would reduce lag but
 * cause many more missed acks, because agents share their machine with the peers that they measure.
 *
 * After a stall, waiting datagrams are read before the timer fires. Otherwise an agent that was paused for seconds
 * would treat acks in its socket buffer as missing, and suspect healthy members.
 */
import type { Clock } from './clock.ts'

/** A remainder up to this long is waited out with setImmediate, and a longer one with another setTimeout. */
const SPIN_MS_MAX = 0.2
/** A timer that fires later than this indicates that the process was stalled. */
const STALL_MS = 10
/** The event-loop turns granted for reading datagrams after a stall. */
const STALL_TURNS = 64
const TIMEOUT_MS_MAX = 2 ** 31 - 1

export class Alarm {
  readonly #clock: Clock
  readonly #fire: () => void
  #dueMs = Number.POSITIVE_INFINITY
  #timeout: NodeJS.Timeout | undefined
  #immediate: NodeJS.Immediate | undefined
  #stallTurns = 0

  constructor(clock: Clock, fire: () => void) {
    this.#clock = clock
    this.#fire = fire
  }

  /** Reschedules the alarm. Infinity cancels it. */
  set(dueMs: number): void {
    if (dueMs === this.#dueMs) return
    this.#dueMs = dueMs
    this.#disarm()
    if (dueMs !== Number.POSITIVE_INFINITY) this.#arm(dueMs - this.#clock.nowMs())
  }

  #arm(waitMs: number): void {
    if (waitMs <= SPIN_MS_MAX) {
      this.#immediate = setImmediate(this.#check)
    } else {
      this.#timeout = setTimeout(this.#check, Math.min(Math.floor(waitMs), TIMEOUT_MS_MAX))
    }
  }

  #disarm(): void {
    if (this.#timeout !== undefined) clearTimeout(this.#timeout)
    if (this.#immediate !== undefined) clearImmediate(this.#immediate)
    this.#timeout = undefined
    this.#immediate = undefined
  }

  readonly #check = (): void => {
    this.#timeout = undefined
    this.#immediate = undefined
    const waitMs = this.#dueMs - this.#clock.nowMs()
    if (waitMs > 0) {
      this.#arm(waitMs)
      return
    }
    if (waitMs < -STALL_MS && this.#stallTurns < STALL_TURNS) {
      this.#stallTurns++
      this.#immediate = setImmediate(this.#check)
      return
    }
    this.#stallTurns = 0
    this.#dueMs = Number.POSITIVE_INFINITY
    this.#fire()
  }
}
