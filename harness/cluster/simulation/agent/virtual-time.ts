/**
 * A virtual clock that advances only while a caller is waiting on it. A caller whose wait has ended gets to act before
 * time advances further, so results do not depend on the load of the machine.
 */
import { setImmediate as otherWork, setTimeout as sleep } from 'node:timers/promises'
import { onAbort } from '../../../machine/wait.ts'

/** The source of the simulation's scheduled events. */
export interface ScheduledEvents {
  /** The time of the next event, or Infinity if there is none. */
  nextMs(): number
  /** Processes one event that is due. No caller observes or changes the simulation before `freeUntilMs`. */
  processNext(nowMs: number, freeUntilMs: number): void
}

type Waiter = {
  /** Undefined if the caller waits only for a time. */
  readonly condition: (() => boolean) | undefined
  readonly untilMs: number
  readonly wake: (condition: boolean) => void
  readonly fail: (error: unknown) => void
}

/** The most events to process before yielding, so that Ctrl-C and the display stay responsive. */
const EVENTS_PER_TURN = 2000
/** How often the clock checks for due events when it is paced, that is, limited to the speed of real time. */
const PACE_MS = 5

export class VirtualTime {
  nowMs = 0
  readonly #source: ScheduledEvents
  readonly #waiters = new Set<Waiter>()
  /** The earliest timeout of any waiter, and the time until which no waiter observes the simulation. */
  #soonestMs = Number.POSITIVE_INFINITY
  #freeUntilMs = 0
  #hasChanged = false
  #isAdvancing = false
  readonly #isPaced: boolean
  readonly #beganMs = performance.now()

  /** With `isPaced`, it runs no faster than real time. */
  constructor(source: ScheduledEvents, isPaced = false) {
    this.#source = source
    this.#isPaced = isPaced
  }

  /** Waits until the condition holds. Returns false after `timeoutMs`, or if the signal is aborted. */
  async until(condition: () => boolean, timeoutMs: number, signal: AbortSignal): Promise<boolean> {
    return condition() || this.#wait(condition, timeoutMs, signal)
  }

  async wait(durationMs: number, signal: AbortSignal): Promise<void> {
    await this.#wait(undefined, durationMs, signal)
  }

  /** Notes a state change, after which the waiters' conditions are checked again. */
  changed(): void {
    this.#hasChanged = true
  }

  async #wait(
    condition: Waiter['condition'],
    timeoutMs: number,
    signal: AbortSignal,
  ): Promise<boolean> {
    if (signal.aborted) return false
    const { promise, resolve, reject } = Promise.withResolvers<boolean>()
    const waiter = { condition, untilMs: this.nowMs + timeoutMs, wake: resolve, fail: reject }
    this.#waiters.add(waiter)
    this.#findSoonest()
    using _abort = onAbort(signal, () => resolve(false))
    if (!this.#isAdvancing) void this.#advance()
    try {
      return await promise
    } finally {
      this.#waiters.delete(waiter)
      this.#findSoonest()
    }
  }

  #findSoonest(): void {
    const waiters = [...this.#waiters]
    this.#soonestMs = Math.min(...waiters.map(({ untilMs }) => untilMs))
    const isWatched = this.#isPaced || waiters.some(({ condition }) => condition !== undefined)
    this.#freeUntilMs = isWatched ? 0 : this.#soonestMs
  }

  async #advance(): Promise<void> {
    this.#isAdvancing = true
    try {
      let isEarly = false
      while (this.#waiters.size > 0) {
        await (isEarly ? sleep(PACE_MS) : otherWork())
        const dueMs = this.#isPaced ? performance.now() - this.#beganMs : Number.POSITIVE_INFINITY
        isEarly = false
        for (let count = 0; count < EVENTS_PER_TURN && !isEarly && !this.#wake(); count++) {
          isEarly = !this.#step(dueMs)
        }
      }
    } catch (error) {
      for (const { fail } of this.#waiters) fail(error)
    } finally {
      this.#isAdvancing = false
    }
  }

  /** Wakes the waiters whose condition or timeout is reached. Returns whether the clock must yield to them. */
  #wake(): boolean {
    const hasChanged = this.#hasChanged
    if (this.#waiters.size === 0) return true
    if (!hasChanged && this.nowMs < this.#soonestMs) return false
    this.#hasChanged = false
    let hasWoken = false
    for (const { condition, untilMs, wake } of this.#waiters) {
      const isMet = hasChanged && condition?.() === true
      if (!isMet && this.nowMs < untilMs) continue
      wake(isMet)
      hasWoken = true
    }
    return hasWoken
  }

  /** Advances to the next event or timeout. Returns false if that is later than `dueMs`. */
  #step(dueMs: number): boolean {
    const nextMs = this.#source.nextMs()
    const soonestMs = this.#soonestMs
    const atMs = Math.min(nextMs, soonestMs)
    if (atMs > dueMs) return false
    this.nowMs = Math.max(this.nowMs, atMs)
    if (nextMs <= soonestMs) this.#source.processNext(this.nowMs, this.#freeUntilMs)
    return true
  }
}
