/** Observations as rows of numbers, with each distinct string stored once. */

import type { Observation, Reference } from '../records/observation.ts'
import { type Event, type Signal, signalOf, type Traits } from './model/event.ts'

const [SHAPE, OBSERVER, SUBJECT, SOURCE, POSITION, TEXT, ID_COLUMNS] = [0, 1, 2, 3, 4, 5, 6]
const CHUNK_ROWS = 4096
/** The maximum number of message texts kept per signal, so that a flood of one message cannot displace a rare one. */
const TEXTS_MAX = 2000
const TEXT_LENGTH_MAX = 300
const COLUMN_FIELDS = new Set(['atS', 'observer', 'subject', 'ref', 'rttS', 'incarnation'])

/** A distinct combination of traits, stored once and shared by all rows that have it. */
type Shape = { readonly traits: Traits; readonly signal: Signal }
/** `numbers` has the time and the value of each row. */
type Chunk = { readonly ids: Uint32Array; readonly numbers: Float64Array }

export class ObservationTable {
  readonly #chunks: Chunk[] = []
  readonly #strings: string[] = ['']
  readonly #stringIds = new Map<string, number>([['', 0]])
  readonly #shapes: Shape[] = []
  readonly #shapeIds = new Map<string, number>()
  readonly #textCounts = new Map<Signal, number>()
  length = 0

  /** The number of distinct strings and shapes. Each takes more memory than a row. */
  get distinct(): number {
    return this.#strings.length + this.#shapes.length
  }

  add(observation: Observation): void {
    const { observer, subject, atS, ref } = observation
    const offset = this.length++ % CHUNK_ROWS
    if (offset === 0) {
      const ids = new Uint32Array(CHUNK_ROWS * ID_COLUMNS)
      this.#chunks.push({ ids, numbers: new Float64Array(CHUNK_ROWS * 2) })
    }
    const { ids, numbers } = this.#chunks.at(-1) as Chunk
    const [shape, at] = [this.#shapeId(observation), offset * ID_COLUMNS]
    ids[at + SHAPE] = shape
    ids[at + OBSERVER] = this.#stringId(observer)
    ids[at + SUBJECT] = this.#stringId(subject)
    ids[at + SOURCE] = this.#stringId(ref.source)
    ids[at + POSITION] = ref.line ?? ref.packet ?? 0
    ids[at + TEXT] = this.#textId(ref.text ?? '', (this.#shapes[shape] as Shape).signal)
    numbers[offset * 2] = atS
    numbers[offset * 2 + 1] = numberIn(observation) ?? Number.NaN
  }

  timeAt(row: number): number {
    return this.#number(row, 0)
  }

  /** Returns the row as an event, with member names as they appear in the input. */
  eventAt(row: number, id: number): Event {
    const { signal, traits } = this.#shapes[this.#id(row, SHAPE)] as Shape
    const value = this.#number(row, 1)
    const atS = this.timeAt(row)
    const [observer, subject] = [this.#string(row, OBSERVER), this.#string(row, SUBJECT)]
    // Log events have no value, and an unused field would cost 8 MB per million.
    return Number.isNaN(value)
      ? { signal, atS, observer, subject, traits, id }
      : { signal, atS, observer, subject, traits, id, value }
  }

  observationAt(row: number): Observation {
    const { traits, atS, observer, subject, value } = this.eventAt(row, row)
    const { isLogged, ...shared } = traits
    const [position, text] = [this.#id(row, POSITION), this.#string(row, TEXT)]
    const ref: Reference = {
      source: this.#string(row, SOURCE),
      ...(isLogged ? { line: position } : position > 0 && { packet: position }),
      ...(text !== '' && { text }),
    }
    const number =
      shared.kind === 'probe' || shared.kind === 'late-ack'
        ? { rttS: value }
        : { incarnation: value }
    return { ...shared, ...number, atS, observer, subject, ref } as Observation
  }

  /** Returns a new table with the kept rows. Strings that only dropped rows used are not copied. */
  filter(isKept: (atS: number) => boolean): ObservationTable {
    const kept = new ObservationTable()
    for (let row = 0; row < this.length; row++) {
      if (isKept(this.timeAt(row))) kept.add(this.observationAt(row))
    }
    return kept
  }

  #number(row: number, column: number): number {
    const { numbers } = this.#chunks[Math.floor(row / CHUNK_ROWS)] as Chunk
    return numbers[(row % CHUNK_ROWS) * 2 + column] as number
  }

  #id(row: number, column: number): number {
    const { ids } = this.#chunks[Math.floor(row / CHUNK_ROWS)] as Chunk
    return ids[(row % CHUNK_ROWS) * ID_COLUMNS + column] as number
  }

  #string(row: number, column: number): string {
    return this.#strings[this.#id(row, column)] as string
  }

  #stringId(text: string): number {
    const existingId = this.#stringIds.get(text)
    if (existingId !== undefined) return existingId
    const copy = deepCopy(text)
    this.#stringIds.set(copy, this.#strings.length)
    return this.#strings.push(copy) - 1
  }

  #textId(text: string, signal: Signal): number {
    const short = text.slice(0, TEXT_LENGTH_MAX)
    const existingId = this.#stringIds.get(short)
    const count = this.#textCounts.get(signal) ?? 0
    if (existingId !== undefined || count >= TEXTS_MAX) return existingId ?? 0
    this.#textCounts.set(signal, count + 1)
    return this.#stringId(short)
  }

  #shapeId(observation: Observation): number {
    const isLogged = observation.ref.line !== undefined
    let key = String(isLogged)
    for (const field in observation) {
      const value = observation[field as keyof Observation]
      if (value !== undefined && !COLUMN_FIELDS.has(field)) key += `\0${field}\0${value}`
    }
    const existingId = this.#shapeIds.get(key)
    if (existingId !== undefined) return existingId
    const shared = Object.entries(observation).filter(([field]) => !COLUMN_FIELDS.has(field))
    const traits = deepCopy({ ...Object.fromEntries(shared), isLogged }) as Traits
    this.#shapeIds.set(deepCopy(key), this.#shapes.length)
    return this.#shapes.push({ traits, signal: signalOf(traits) }) - 1
  }
}

function numberIn(observation: Observation): number | undefined {
  if ('rttS' in observation) return observation.rttS
  return 'incarnation' in observation ? observation.incarnation : undefined
}

/** Returns a deep copy. In V8, a substring would otherwise keep its whole input chunk from being garbage-collected. */
function deepCopy<T>(value: T): T {
  return JSON.parse(JSON.stringify(value))
}
