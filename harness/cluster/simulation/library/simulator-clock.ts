/**
 * Advances a simulator's virtual time while a scenario waits, and only after the simulator has answered all commands.
 * Results therefore do not depend on the speed of the machine.
 */
import { setImmediate as otherWork, setTimeout as sleep } from 'node:timers/promises'
import { z } from 'zod'
import type { SimulatorProcess } from './simulator-process.ts'

type Waiter = PromiseWithResolvers<boolean> & {
  readonly condition: (() => boolean) | undefined
  readonly untilNs: number
  readonly signal: AbortSignal | undefined
}

type Ticker = { readonly periodNs: number; readonly tick: () => void; nextNs: number }

const advanced = z.object({ nowNs: z.number().int().nonnegative() })
/**
 * The work per step, as members times virtual milliseconds. Steps are shorter in larger clusters, so that the progress
 * display and Ctrl-C stay responsive.
 */
const STEP_WORK = 100_000
const PACED_STEP_MS = 50

export class SimulatorClock {
  nowNs = 0
  readonly #process: SimulatorProcess
  readonly #stepNs: number
  readonly #isPaced: boolean
  readonly #waiters = new Set<Waiter>()
  readonly #tickers = new Set<Ticker>()
  #isRunning = false

  /** With `isPaced`, virtual time runs no faster than real time. */
  constructor(process: SimulatorProcess, nodes: number, isPaced: boolean) {
    this.#process = process
    this.#isPaced = isPaced
    this.#stepNs = nanoseconds(isPaced ? PACED_STEP_MS : STEP_WORK / nodes)
  }

  /** Resolves to true when the condition holds, and to false on the timeout, the signal or a crash. */
  async until(
    condition: (() => boolean) | undefined,
    timeoutMs: number,
    signal?: AbortSignal,
  ): Promise<boolean> {
    if (condition?.() === true) return true
    const untilNs = this.nowNs + nanoseconds(timeoutMs)
    const waiter = { ...Promise.withResolvers<boolean>(), condition, untilNs, signal }
    this.#waiters.add(waiter)
    if (!this.#isRunning) void this.#run()
    return await waiter.promise
  }

  /** Calls `tick` periodically, without itself making time pass. Returns a function that stops it. */
  every(periodMs: number, tick: () => void): () => void {
    const periodNs = nanoseconds(periodMs)
    const ticker = { periodNs, tick, nextNs: this.nowNs + periodNs }
    this.#tickers.add(ticker)
    return () => this.#tickers.delete(ticker)
  }

  async #run(): Promise<void> {
    this.#isRunning = true
    try {
      while (this.#waiters.size > 0) {
        await otherWork()
        const outstanding = this.#process.lastReply
        if (outstanding !== undefined) await outstanding
        else if (!this.#wake()) await this.#step()
      }
    } catch (error) {
      for (const waiter of this.#waiters) {
        if (!this.#process.hasEnded) waiter.reject(error)
        else waiter.resolve(false)
      }
      this.#waiters.clear()
    }
    this.#isRunning = false
  }

  /**
   * Resolves the waiters whose condition is met, or that have timed out or been aborted. Returns whether there were
   * any.
   */
  #wake(): boolean {
    const before = this.#waiters.size
    for (const waiter of this.#waiters) {
      const isMet = waiter.condition?.() === true
      if (!isMet && this.nowNs < waiter.untilNs && !waiter.signal?.aborted) continue
      this.#waiters.delete(waiter)
      waiter.resolve(isMet)
    }
    return this.#waiters.size < before
  }

  async #step(): Promise<void> {
    const [waiters, tickers] = [[...this.#waiters], [...this.#tickers]]
    const [fromNs, beganMs] = [this.nowNs, performance.now()]
    const untilNs = Math.min(
      fromNs + this.#stepNs,
      ...waiters.map((waiter) => waiter.untilNs),
      ...tickers.map((ticker) => ticker.nextNs),
    )
    const watch = waiters.some(({ condition }) => condition !== undefined)
    this.nowNs = (await this.#process.ask({ command: 'advance', untilNs, watch }, advanced)).nowNs
    for (const ticker of tickers.filter(({ nextNs }) => nextNs <= this.nowNs)) {
      ticker.nextNs += ticker.periodNs
      ticker.tick()
    }
    const aheadMs = (this.nowNs - fromNs) / 1e6 - (performance.now() - beganMs)
    if (this.#isPaced && aheadMs > 0) await sleep(aheadMs)
  }
}

/** As with `setTimeout`, a negative or invalid duration is zero. */
function nanoseconds(durationMs: number): number {
  return durationMs > 0 ? Math.round(durationMs * 1e6) : 0
}
