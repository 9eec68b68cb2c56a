/**
 * Keeps routine analyses of live packets to a third of the time. An analysis blocks the event loop while members go on
 * sending. On a busy machine, those packets would make the next one due at once, and timers and signals would starve.
 */
import { setImmediate } from 'node:timers/promises'

const REST_PER_WORK = 2

let lastTurn = Promise.resolve()

/** Resolves in a turn of the event loop that no other caller has. Many clusters report at once, and would block it for seconds together. */
export function ownTurn(): Promise<void> {
  lastTurn = lastTurn.then(() => setImmediate())
  return lastTurn
}

export class AnalysisPace {
  readonly #nowNs: () => number
  readonly #startedNs: number
  #restsUntilNs: number

  /** `nowNs` reads the clock of the packets. */
  constructor(nowNs: () => number) {
    this.#nowNs = nowNs
    this.#startedNs = nowNs()
    this.#restsUntilNs = this.#startedNs
  }

  /** Whether a packet may start an analysis. It goes by the send time, so a backlog is read first. Recordings never wait. */
  allows(sentNs: number): boolean {
    return sentNs >= this.#restsUntilNs || sentNs < this.#startedNs
  }

  run<Result>(analyze: () => Result): Result {
    const fromNs = this.#nowNs()
    const result = analyze()
    const tookNs = this.#nowNs() - fromNs
    this.#restsUntilNs = Math.max(this.#restsUntilNs, fromNs) + (1 + REST_PER_WORK) * tookNs
    return result
  }
}
