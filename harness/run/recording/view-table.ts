/**
 * Changes of mind, for the chart of who thought what of whom. When there are too many, half of the agents are
 * left out with all that they thought: the others still tell which share of them thought what, and when.
 */
import type { ViewChange } from '../../../analysis/records/view-change.ts'

const ROWS_MAX = 2 ** 17

export class ViewTable {
  readonly #numbers = new Map<string, number>()
  /** One agent in so many is heard. */
  #oneIn = 1
  #rows: ViewChange[] = []
  #isCutOff = false

  /** All of them see each other alive from the start. Only as many are heard as leave room for what comes. */
  begin(agents: readonly string[], atS: number): void {
    while (agents.length ** 2 > (this.#oneIn * ROWS_MAX) / 2 && this.#oneIn < agents.length) {
      this.#oneIn *= 2
    }
    for (const agent of agents) this.#number(agent)
    const alive = { atS, status: 'alive', incarnation: 0, why: 'joined', by: null } as const
    this.take(
      agents.flatMap((agent, number) =>
        number % this.#oneIn > 0
          ? []
          : agents.flatMap((member) => (member === agent ? [] : { ...alive, agent, member })),
      ),
    )
  }

  /** In the order of their times. */
  take(changes: readonly ViewChange[]): void {
    for (const change of changes) {
      this.#number(change.agent)
      if (this.#isHeard(change)) this.#rows.push(change)
    }
    while (this.#rows.length > ROWS_MAX && this.#oneIn < this.#numbers.size) {
      this.#oneIn *= 2
      this.#rows = this.#rows.filter((change) => this.#isHeard(change))
    }
    // Of a single agent that changes its mind all the time, the beginning has to do.
    if (this.#rows.length <= ROWS_MAX) return
    this.#rows.length = ROWS_MAX
    this.#isCutOff = true
  }

  get rows(): readonly ViewChange[] {
    return this.#rows
  }

  /** How many agents there are, how many of them are in the table, and whether that ends before the run did. */
  get agents(): { readonly all: number; readonly heard: number; readonly isCutOff: boolean } {
    const all = this.#numbers.size
    return { all, heard: Math.ceil(all / this.#oneIn), isCutOff: this.#isCutOff }
  }

  #number(agent: string): void {
    if (!this.#numbers.has(agent)) this.#numbers.set(agent, this.#numbers.size)
  }

  #isHeard({ agent }: ViewChange): boolean {
    return (this.#numbers.get(agent) ?? 0) % this.#oneIn === 0
  }
}
