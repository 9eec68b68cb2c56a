/** Grows a `ProbeTable` row by row, in typed arrays that double when they are full. */
import { PROBE_OUTCOMES, type ProbeCycle, type ProbeTable } from './probe-table.ts'

export class ProbeTableBuilder {
  readonly #addresses: string[] = []
  readonly #indexByAddress = new Map<string, number>()
  #length = 0
  #columns = newColumns(1024)

  get length(): number {
    return this.#length
  }

  /** The index that `appendIndexed` takes for this address. */
  indexOf(address: string): number {
    const known = this.#indexByAddress.get(address)
    if (known !== undefined) return known
    const index = this.#addresses.push(address) - 1
    this.#indexByAddress.set(address, index)
    return index
  }

  append(row: ProbeCycle, cycles = 1): void {
    const outcome = PROBE_OUTCOMES.indexOf(row.outcome)
    const [agent, target] = [this.indexOf(row.agent), this.indexOf(row.target)]
    const { intendedAtS, sentAtS, answerS } = row
    this.appendIndexed(agent, target, intendedAtS, sentAtS, answerS, outcome, cycles)
  }

  /** Appends a row by address index, which avoids name lookups in large tables. */
  appendIndexed(
    agent: number,
    target: number,
    intendedAtS: number,
    sentAtS: number,
    answerS: number,
    outcome: number,
    cycles = 1,
  ): void {
    const row = this.#length
    if (row === this.#columns.outcome.length) this.#grow(row * 2)
    const columns = this.#columns
    columns.agent[row] = agent
    columns.target[row] = target
    columns.intendedAtS[row] = intendedAtS
    columns.sentAtS[row] = sentAtS
    columns.answerS[row] = answerS
    columns.outcome[row] = outcome
    columns.cycles[row] = cycles
    this.#length = row + 1
  }

  /** A snapshot of the rows appended so far. It shares memory with the builder. */
  build(): ProbeTable {
    const length = this.#length
    const filled = Object.entries(this.#columns).map(([name, all]) => [
      name,
      all.subarray(0, length),
    ])
    return { addresses: this.#addresses, length, ...Object.fromEntries(filled) }
  }

  #grow(capacity: number): void {
    const grown = newColumns(capacity)
    for (const name of Object.keys(grown) as (keyof typeof grown)[])
      grown[name].set(this.#columns[name])
    this.#columns = grown
  }
}

function newColumns(capacity: number) {
  return {
    agent: new Uint32Array(capacity),
    target: new Uint32Array(capacity),
    intendedAtS: new Float64Array(capacity),
    sentAtS: new Float64Array(capacity),
    answerS: new Float64Array(capacity),
    outcome: new Uint8Array(capacity),
    cycles: new Uint32Array(capacity),
  }
}
