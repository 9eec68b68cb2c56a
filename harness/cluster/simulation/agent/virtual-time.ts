/**
 * Time that goes on while somebody waits for it, and at no other moment. Whoever was woken has said what comes next
 * before it goes on: so nothing depends on how busy the machine is.
 */
import { setImmediate as otherWork, setTimeout as sleep } from 'node:timers/promises'

/** What happens as time goes on. */
export interface World {
  /** When the next thing happens; Infinity when nothing will. */
  nextMs(): number
  /** Lets one thing happen that is due. Nobody from outside looks or does anything before `freeUntilMs`. */
  happen(nowMs: number, freeUntilMs: number): void
}

type Waiter = {
  /** Undefined where somebody waits for a time alone. */
  readonly isSo: (() => boolean) | undefined
  readonly untilMs: number
  readonly wake: (isSo: boolean) => void
  readonly fail: (error: unknown) => void
}

/** So many things at most before Ctrl-C and the display have their turn. */
const AT_ONCE = 2000
/** How often somebody looks what is due where time is no faster than outside. */
const PACE_MS = 5

export class VirtualTime {
  nowMs = 0
  readonly #world: World
  readonly #waiters = new Set<Waiter>()
  /** When the first of them has waited long enough, and until when none of them looks. */
  #soonestMs = Number.POSITIVE_INFINITY
  #freeUntilMs = 0
  #hasChanged = false
  #isGoingOn = false
  readonly #isPaced: boolean
  readonly #beganMs = performance.now()

  /** `isPaced`: it is no faster than the time of those who watch. */
  constructor(world: World, isPaced = false) {
    this.#world = world
    this.#isPaced = isPaced
  }

  /** Waits until that is so, at most `timeoutMs`; false when time ran out or the signal came. */
  async until(isSo: () => boolean, timeoutMs: number, signal: AbortSignal): Promise<boolean> {
    return isSo() || this.#wait(isSo, timeoutMs, signal)
  }

  async wait(durationMs: number, signal: AbortSignal): Promise<void> {
    await this.#wait(undefined, durationMs, signal)
  }

  /** Something has happened that those who wait may have waited for. */
  changed(): void {
    this.#hasChanged = true
  }

  async #wait(isSo: Waiter['isSo'], timeoutMs: number, signal: AbortSignal): Promise<boolean> {
    if (signal.aborted) return false
    const { promise, resolve, reject } = Promise.withResolvers<boolean>()
    const waiter = { isSo, untilMs: this.nowMs + timeoutMs, wake: resolve, fail: reject }
    this.#waiters.add(waiter)
    this.#findSoonest()
    const giveUp = () => resolve(false)
    signal.addEventListener('abort', giveUp)
    if (!this.#isGoingOn) void this.#goOn()
    try {
      return await promise
    } finally {
      signal.removeEventListener('abort', giveUp)
      this.#waiters.delete(waiter)
      this.#findSoonest()
    }
  }

  #findSoonest(): void {
    const waiters = [...this.#waiters]
    this.#soonestMs = Math.min(...waiters.map(({ untilMs }) => untilMs))
    const isWatched = this.#isPaced || waiters.some(({ isSo }) => isSo !== undefined)
    this.#freeUntilMs = isWatched ? 0 : this.#soonestMs
  }

  async #goOn(): Promise<void> {
    this.#isGoingOn = true
    try {
      await this.#passWhileWaitedFor()
    } catch (error) {
      for (const { fail } of this.#waiters) fail(error)
    } finally {
      this.#isGoingOn = false
    }
  }

  async #passWhileWaitedFor(): Promise<void> {
    let isEarly = false
    while (this.#waiters.size > 0) {
      await (isEarly ? sleep(PACE_MS) : otherWork())
      const dueMs = this.#isPaced ? performance.now() - this.#beganMs : Number.POSITIVE_INFINITY
      isEarly = false
      for (let count = 0; count < AT_ONCE && !isEarly && !this.#wake(); count++) {
        isEarly = !this.#step(dueMs)
      }
    }
  }

  /** Whether somebody's waiting is over. */
  #wake(): boolean {
    const hasChanged = this.#hasChanged
    if (this.#waiters.size === 0) return true
    if (!hasChanged && this.nowMs < this.#soonestMs) return false
    this.#hasChanged = false
    let isAnybodyAwake = false
    for (const { isSo, untilMs, wake } of this.#waiters) {
      const isNow = hasChanged && isSo?.() === true
      if (!isNow && this.nowMs < untilMs) continue
      wake(isNow)
      isAnybodyAwake = true
    }
    return isAnybodyAwake
  }

  /** False where nothing happens before `dueMs`. */
  #step(dueMs: number): boolean {
    const nextMs = this.#world.nextMs()
    const soonestMs = this.#soonestMs
    const atMs = Math.min(nextMs, soonestMs)
    if (atMs > dueMs) return false
    this.nowMs = Math.max(this.nowMs, atMs)
    if (nextMs <= soonestMs) this.#world.happen(this.nowMs, this.#freeUntilMs)
    return true
  }
}
