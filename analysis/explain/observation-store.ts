/** Collects observations in any order, within a fixed memory budget. */

import type { Observation } from '../records/observation.ts'
import type { Event } from './model/event.ts'
import { ObservationTable } from './observation-table.ts'

export type StoreOptions = {
  /** Forget observations that are this much older than the newest one. */
  readonly windowS?: number
  /** Beyond this many observations the older half is dropped. */
  readonly capacity?: number
}

/** The content of a store at one moment. */
export type Snapshot = {
  /** Newly allocated events, with member names as they appear in the input. */
  readonly events: Event[]
  readonly original: (event: Event) => Observation
  /** The number of successful probes or connections that each stored one represents. */
  readonly successWeight: number
  /** Observations dropped because the store was full. */
  readonly dropped: number
}

const CAPACITY = 1_200_000
const WINDOW_CAPACITY = 200_000
/** A larger sample of successes costs time and hardly changes any rate. */
const SUCCESSES_MAX = 32_768
/** Fractions of the capacity allowed for successes, for distinct strings and shapes, and for identities. */
const [SUCCESS_SHARE, DISTINCT_SHARE, IDENTITY_SHARE] = [1 / 8, 1 / 3, 1 / 8]
const TABLES = ['successes', 'identities', 'others'] as const
type TableName = (typeof TABLES)[number]

export class ObservationStore {
  readonly #windowS: number
  readonly #capacity: number
  /** Successes are sampled when there are too many. Identities are kept even when they are older than the window. */
  readonly #tables: Record<TableName, ObservationTable> = {
    successes: new ObservationTable(),
    identities: new ObservationTable(),
    others: new ObservationTable(),
  }
  #successWeight = 1
  #dropped = 0
  #newestS = Number.NEGATIVE_INFINITY
  #prunedAtS = Number.NEGATIVE_INFINITY

  constructor({ windowS, capacity }: StoreOptions = {}) {
    this.#windowS = windowS ?? Number.POSITIVE_INFINITY
    this.#capacity = capacity ?? (windowS === undefined ? CAPACITY : WINDOW_CAPACITY)
  }

  add(observation: Observation): void {
    if (observation.atS > this.#newestS) this.#advance(observation.atS)
    if (isSuccess(observation)) this.#addSuccess(observation)
    else if (observation.kind === 'identity' || observation.kind === 'self') {
      this.#addBounded('identities', observation, this.#capacity * IDENTITY_SHARE)
    } else this.#dropped += this.#addBounded('others', observation, this.#capacity)
  }

  snapshot(): Snapshot {
    const tables = TABLES.map((name) => this.#tables[name])
    const oldestS = this.#newestS - this.#windowS
    // Preallocated, because growing an array to a million events produces about the same amount of garbage again.
    const events = new Array<Event>(tables.reduce((sum, { length }) => sum + length, 0))
    let count = 0
    for (const [index, table] of tables.entries()) {
      for (let row = 0; row < table.length; row++) {
        if (table.timeAt(row) < oldestS && table !== this.#tables.identities) continue
        events[count++] = table.eventAt(row, row * tables.length + index)
      }
    }
    events.length = count
    const original = ({ id }: Event): Observation =>
      (tables[id % tables.length] as ObservationTable).observationAt(Math.floor(id / tables.length))
    return { events, original, successWeight: this.#successWeight, dropped: this.#dropped }
  }

  #advance(nowS: number): void {
    this.#newestS = nowS
    if (nowS - this.#prunedAtS <= this.#windowS / 2) return
    this.#prunedAtS = nowS
    this.#dropped = 0
    for (const name of ['successes', 'others'] as const) {
      this.#tables[name] = this.#tables[name].filter((atS) => atS >= nowS - this.#windowS)
    }
  }

  #addSuccess(observation: Observation): void {
    if (!isSampled(observation.atS, this.#successWeight)) return
    const table = this.#tables.successes
    table.add(observation)
    if (table.length <= Math.min(SUCCESSES_MAX, this.#capacity * SUCCESS_SHARE)) return
    this.#successWeight *= 2
    this.#tables.successes = table.filter((atS) => isSampled(atS, this.#successWeight))
  }

  /** Returns how many observations were dropped to make room. */
  #addBounded(name: TableName, observation: Observation, capacity: number): number {
    const table = this.#tables[name]
    table.add(observation)
    if (table.length <= capacity && table.distinct <= this.#capacity * DISTINCT_SHARE) return 0
    const timesS = Float64Array.from({ length: table.length }, (_, row) => table.timeAt(row)).sort()
    const medianS = timesS[timesS.length >> 1] as number
    this.#tables[name] = table.filter((atS) => atS > medianS)
    return table.length - this.#tables[name].length
  }
}

function isSuccess(observation: Observation): boolean {
  if (observation.kind === 'probe') return observation.outcome === 'acked'
  const { kind } = observation
  return kind === 'stream' && observation.outcome === 'ok' && observation.purpose !== 'join'
}

/**
 * Whether to keep a success, at a rate of 1 in `weight`. Hashing the time makes the sample independent of input order.
 */
function isSampled(atS: number, weight: number): boolean {
  if (weight === 1) return true
  const hash = Math.imul((atS * 1e6) % 2 ** 32, 0x9e3779b1)
  return ((Math.imul(hash ^ (hash >>> 15), 0x85ebca6b) >>> 0) + 1) * weight <= 2 ** 32
}
