/** How much CPU time may be used at real-time priority: a steady share, and a burst beyond it. */

export class Allowance {
  readonly #cores: number
  #excessS = 0

  constructor(cores: number) {
    this.#cores = cores
  }

  /** Returns whether the use so far is within the allowance. Idle time earns no credit for later. */
  spend(usedS: number, elapsedS: number): boolean {
    this.#excessS = Math.max(0, this.#excessS + usedS - this.#cores * elapsedS)
    return this.#excessS <= this.#cores * BURST_S
  }
}

/** A burst may use the share of this much time in advance. */
const BURST_S = 0.5
