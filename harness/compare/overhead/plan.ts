/** Plans an overhead measurement: which run comes when, and how long all of them will take. */
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { seededRandom } from '../../../agent/runtime/random.ts'
import type { TransportChoice } from '../../../agent/transport/transport.ts'
import type { Arm } from './arms.ts'

/** What a run of a few agents takes besides measuring: starting and stopping them, writing the record. */
const AROUND_MS = 5000

export type OverheadOptions = {
  readonly arms: readonly Arm[]
  readonly rounds: number
  readonly nodes: number
  /** Of each run. */
  readonly durationMs: number
  readonly warmupMs: number
  readonly preset: string
  readonly protocol: ProtocolConfig
  readonly transport: TransportChoice
  readonly seed: number
  /** Where the runs are to be kept; undefined throws them away. */
  readonly keepDir: string | undefined
  readonly signal: AbortSignal
}

export type PlannedRun = { readonly round: number; readonly arm: Arm }

/**
 * Every arm once in each round, in an order that chance decides anew for every round: neither the
 * machine's drift nor what ran before favours anybody. Rounds count from 1.
 */
export function planRuns(arms: readonly Arm[], rounds: number, seed: number): PlannedRun[] {
  return Array.from({ length: rounds }, (_, index) => {
    const random = seededRandom(seed, index)
    const order = arms.map((arm) => ({ arm, at: random() })).sort((one, other) => one.at - other.at)
    return order.map(({ arm }) => ({ round: index + 1, arm }))
  }).flat()
}

/** Estimates how long the remaining runs will take, from how long finished runs of the same arm took. */
export class RunTimes {
  readonly #plannedMs: number
  readonly #took = new Map<string, number[]>()

  /** `plannedMs` is what a run is meant to measure and warm up. */
  constructor(plannedMs: number) {
    this.#plannedMs = plannedMs
  }

  took(arm: Arm, ms: number): void {
    const known = this.#took.get(arm.name)
    if (known === undefined) this.#took.set(arm.name, [ms])
    else known.push(ms)
  }

  leftMs(runs: readonly PlannedRun[]): number {
    return runs.reduce((sum, { arm }) => sum + this.#expectedMs(arm), 0)
  }

  #expectedMs(arm: Arm): number {
    const all = [...this.#took.values()].flat()
    const known = this.#took.get(arm.name) ?? all
    if (known.length === 0) return this.#plannedMs + AROUND_MS
    return known.reduce((sum, ms) => sum + ms, 0) / known.length
  }
}
