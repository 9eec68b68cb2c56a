/** Charges what functions cost to their callers, as gprof does, until it reaches a function that owns it. */
import { sum } from 'simple-statistics'
import { getOrInsert } from '../../records/get-or-insert.ts'
import type { CountedFunction } from '../readers/parse-callgrind.ts'

/** What a function contributes to a measure by itself. */
export type Count = (counted: CountedFunction) => number

export type Charges = {
  /** For each owner, and each function that nobody calls: its own cost with all that was charged to it. */
  readonly owned: ReadonlyMap<string, number>
  /** By caller, and then by callee: the cost that was passed up. */
  readonly passed: ReadonlyMap<string, ReadonlyMap<string, number>>
  /** Each function's own cost with all that was charged to it. */
  readonly totals: ReadonlyMap<string, number>
}

export const instructionsOf: Count = ({ instructions }) => instructions

/** Callgrind's inclusive costs are used where their sum is this close to what a function is known to cost. */
const INCLUSIVE_ERROR_MAX = 0.2

export class CallGraph {
  /** A member with several processes has a name once for each. */
  readonly #byName: ReadonlyMap<string, readonly CountedFunction[]>
  readonly #callees = new Map<string, string[]>()

  constructor(functions: readonly CountedFunction[]) {
    this.#byName = Map.groupBy(functions, ({ name }) => name)
    for (const name of this.#byName.keys()) {
      for (const caller of this.#callersOf(name).keys())
        getOrInsert(this.#callees, caller, () => []).push(name)
    }
  }

  get names(): string[] {
    return [...this.#byName.keys()]
  }

  find(name: string): CountedFunction | undefined {
    return this.#byName.get(name)?.[0]
  }

  calls(caller: string, callee: string): number {
    return sum((this.#byName.get(callee) ?? []).map(({ callers }) => callers.get(caller) ?? 0))
  }

  /** These functions, and all that they call directly or through others. */
  reachedFrom(names: readonly string[]): Set<string> {
    const reached = new Set(names)
    for (const name of reached)
      for (const callee of this.#callees.get(name) ?? []) reached.add(callee)
    return reached
  }

  charge(count: Count, isOwner: (name: string) => boolean): Charges {
    const totals = new Map([...this.#byName].map(([name, all]) => [name, sum(all.map(count))]))
    const passed = new Map<string, Map<string, number>>()
    const owners = new Set(this.names.filter(isOwner))
    const finished = new Set<string>()
    for (const name of this.#calleesFirst(owners)) {
      if (owners.has(name)) continue
      finished.add(name)
      const total = totals.get(name) ?? 0
      // A caller that is finished is part of a recursion, and has passed its cost on to this function already.
      const weights = this.#weightsOf(name, count === instructionsOf ? total : undefined).filter(
        ([caller]) => !finished.has(caller) || owners.has(caller),
      )
      const whole = sum(weights.map(([, weight]) => weight))
      if (whole === 0) owners.add(name)
      for (const [caller, weight] of whole === 0 ? [] : weights) {
        const share = (total * weight) / whole
        totals.set(caller, (totals.get(caller) ?? 0) + share)
        getOrInsert(passed, caller, () => new Map()).set(name, share)
      }
    }
    const owned = new Map([...owners].map((name) => [name, totals.get(name) ?? 0]))
    return { owned, passed, totals }
  }

  /** Calls differ in cost, so their number is only the second choice. */
  #weightsOf(name: string, instructions: number | undefined): [string, number][] {
    const inclusive = [...this.#callersOf(name, 'inclusive')]
    const error = Math.abs(sum(inclusive.map(([, cost]) => cost)) - (instructions ?? 0))
    const isConsistent = instructions !== undefined && error < INCLUSIVE_ERROR_MAX * instructions
    return isConsistent ? inclusive : [...this.#callersOf(name)]
  }

  /** Without the function itself, and without callers that only wait. */
  #callersOf(name: string, field: 'callers' | 'inclusive' = 'callers'): Map<string, number> {
    const merged = new Map<string, number>()
    for (const counted of this.#byName.get(name) ?? []) {
      for (const [caller, amount] of counted[field] ?? []) {
        if (caller !== name && this.#byName.has(caller))
          merged.set(caller, (merged.get(caller) ?? 0) + amount)
      }
    }
    return merged
  }

  /** A depth-first order from the owners and roots, in which each other function comes before one of its callers. */
  #calleesFirst(owners: ReadonlySet<string>): string[] {
    const called = new Set([...this.#callees.values()].flat())
    const roots = this.names.filter((name) => !called.has(name))
    const visited = new Set<string>()
    const order: string[] = []
    const enter = (name: string) => {
      visited.add(name)
      return { name, callees: (this.#callees.get(name) ?? []).values() }
    }
    for (const start of [...owners, ...roots, ...this.names]) {
      const path = visited.has(start) ? [] : [enter(start)]
      for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
        const callee = top.callees.next().value
        if (callee === undefined) order.push(path.pop()?.name ?? '')
        else if (!visited.has(callee) && !owners.has(callee)) path.push(enter(callee))
      }
    }
    return order
  }
}
