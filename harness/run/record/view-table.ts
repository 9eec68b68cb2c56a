/**
 * The membership state changes for `views.csv`. When there are too many, every second observer is dropped entirely, so
 * the remaining ones stay a complete sample.
 */

import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import type { ViewChange } from '../../../analysis/records/view-change.ts'

const ROWS_MAX = 2 ** 17

export class ViewTable {
  readonly #observerNumbers = new Map<string, number>()
  /** The sampling stride: every nth observer is kept. */
  #stride = 1
  #rows: ViewChange[] = []
  #isCutOff = false

  /** Starts with a converged cluster, sampling the observers so that half of the rows stay free. */
  begin(agents: readonly string[], atS: number): void {
    while (agents.length ** 2 > (this.#stride * ROWS_MAX) / 2 && this.#stride < agents.length) {
      this.#stride *= 2
    }
    for (const agent of agents) this.#numberOf(agent)
    const alive = { atS, status: 'alive', incarnation: 0, why: 'joined', by: null } as const
    this.take(
      agents.flatMap((agent, number) =>
        number % this.#stride > 0
          ? []
          : agents.flatMap((member) => (member === agent ? [] : { ...alive, agent, member })),
      ),
    )
  }

  /** `changes` must be in time order. */
  take(changes: readonly ViewChange[]): void {
    for (const change of changes) {
      if (this.#isKept(change)) this.#rows.push(change)
    }
    while (this.#rows.length > ROWS_MAX && this.#stride < this.#observerNumbers.size) {
      this.#stride *= 2
      this.#rows = this.#rows.filter((change) => this.#isKept(change))
    }
    // If a single observer exceeds the limit, only its earliest changes are kept.
    if (this.#rows.length <= ROWS_MAX) return
    this.#rows.length = ROWS_MAX
    this.#isCutOff = true
  }

  get rows(): readonly ViewChange[] {
    return this.#rows
  }

  /** The number of observers, how many are kept, and whether the table ends before the run. */
  get agents(): { readonly all: number; readonly sampled: number; readonly isCutOff: boolean } {
    const all = this.#observerNumbers.size
    return { all, sampled: Math.ceil(all / this.#stride), isCutOff: this.#isCutOff }
  }

  /** Observers are numbered in order of appearance. */
  #numberOf(agent: string): number {
    return getOrInsert(this.#observerNumbers, agent, () => this.#observerNumbers.size)
  }

  #isKept({ agent }: ViewChange): boolean {
    return this.#numberOf(agent) % this.#stride === 0
  }
}
