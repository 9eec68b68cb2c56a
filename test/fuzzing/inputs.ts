/**
 * Generates almost valid inputs by mutating samples of a decoder's format. Purely random bytes would all be rejected by
 * the decoder's first check.
 */
import * as fc from 'fast-check'

/** Delimiters of common formats, and values that often break parsers. */
const TOKENS = [
  ...`"'\\<>()[]{},;:=-+./?#@%&|~^*_$! \t\n\r\0`,
  ...['\u2028', '\ufeff', '\x1b[31m', '0', '-1', '1.5', '1e999', '9'.repeat(20), 'x', '__proto__'],
].map((token) => Buffer.from(token))

const NEWLINE = Buffer.from('\n')

/** Ways to replace a piece of the input. `other` is a token, random bytes or a piece of a sample. */
const EDITS: readonly ((piece: Buffer, other: Buffer, times: number) => readonly Buffer[])[] = [
  () => [],
  (_, other) => [other],
  (piece, other) => [other, piece],
  (piece, _, times) => Array<Buffer>(times).fill(piece),
  (piece, other, times) => [...Array<Buffer>(times).fill(other), piece],
]

const size = fc.oneof({ weight: 3, arbitrary: fc.nat(8) }, { weight: 1, arbitrary: fc.nat(300) })
const times = fc.integer({ min: 1, max: 50 })

/** Samples with up to six edits. A failing input shrinks to the fewest edits that still fail. */
export function mutated(samples: readonly Uint8Array[]): fc.Arbitrary<Buffer> {
  const edit = fc.tuple(fc.constantFrom(...EDITS), fc.nat(), size, piece(samples), times)
  return fc.tuple(sampleOf(samples), fc.array(edit, { maxLength: 6 })).map(([sample, edits]) =>
    edits.reduce((bytes, [change, place, length, other, count]) => {
      const at = place % (bytes.length + 1)
      const cut = bytes.subarray(at, at + length)
      return Buffer.concat([
        bytes.subarray(0, at),
        ...change(cut, other, count),
        bytes.subarray(at + length),
      ])
    }, sample),
  )
}

function sampleOf(samples: readonly Uint8Array[]): fc.Arbitrary<Buffer> {
  return fc.constantFrom(...samples).map((sample) => Buffer.from(sample))
}

function piece(samples: readonly Uint8Array[]): fc.Arbitrary<Buffer> {
  const cut = fc.tuple(sampleOf(samples), fc.nat(), size).map(([sample, place, length]) => {
    const at = place % (sample.length + 1)
    return sample.subarray(at, at + length)
  })
  const random = fc.uint8Array({ minLength: 1, maxLength: 4 }).map((bytes) => Buffer.from(bytes))
  return fc.oneof(fc.constantFrom(...TOKENS), cut, random)
}

/** A placeholder for a JSON array that is nested deeper than the call stack allows. */
const DEEP = '(deep)'
const NESTED = '['.repeat(20_000) + ']'.repeat(20_000)
const VALUES = [
  ...[undefined, null, true, 0, -1, 1.5, 1e300, -1e-300, 2 ** 53, 2 ** 31],
  ...['', 'x', '1', 'x'.repeat(5000), '\0\u2028\x1b[31m', '__proto__', DEEP, [], {}],
]

/** The location of a value: its containing object or array, and its key. */
type Place = readonly [holder: Record<string, unknown>, key: string]

/** Like `mutated`, but for JSON: values are replaced, removed, or copied from elsewhere in the document. */
export function mutatedJson(samples: readonly Uint8Array[]): fc.Arbitrary<Buffer> {
  const value = fc.oneof(
    fc.constantFrom(...VALUES).map((given) => ({ given })),
    fc.nat(),
  )
  const edits = fc.array(fc.tuple(fc.nat(), value), { minLength: 1, maxLength: 4 })
  return fc.tuple(sampleOf(samples), edits).map(([sample, changes]) => {
    const root = { all: JSON.parse(sample.toString()) }
    const places = placesIn(root)
    const placeAt = (number: number) => places[number % places.length] as Place
    for (const [number, value] of changes) {
      const [holder, key] = placeAt(number)
      if (typeof value === 'object') holder[key] = value.given
      else {
        const [from, other] = placeAt(value)
        // A copy: a list may have been put into itself.
        holder[key] = structuredClone(from[other])
      }
    }
    return Buffer.from((JSON.stringify(root.all) ?? 'null').replace(`"${DEEP}"`, NESTED))
  })
}

function placesIn(root: Place[0]): Place[] {
  const places: Place[] = []
  const holders: Place[0][] = [root]
  for (const holder of holders) {
    for (const [key, value] of Object.entries(holder)) {
      places.push([holder, key])
      if (value !== null && typeof value === 'object') {
        holders.push(value as Place[0])
      }
    }
  }
  return places
}

/**
 * A template for inputs of any size: the units between `head` and `tail` are repeated up to the requested length. The
 * strings have one character per byte, so that a failing input can be printed and stored.
 */
export type Swelling = {
  readonly head: string
  /** All repetitions of the first unit come before those of the second. */
  readonly units: readonly string[]
  readonly tail: string
  /** The index of a number in the unit that counts up, so that each repetition is a different thread, line or name. */
  readonly counts?: number | undefined
}

export function swelling(samples: readonly Uint8Array[]): fc.Arbitrary<Swelling> {
  const line = mutated(samples).map((bytes) => Buffer.concat([bytes.subarray(0, 2000), NEWLINE]))
  const unit = fc.oneof(piece(samples), line).map((bytes) => bytes.toString('latin1') || ' ')
  return fc
    .record({
      sample: mutated(samples),
      place: fc.nat(),
      units: fc.array(unit, { minLength: 1, maxLength: 2 }),
      hasTail: fc.boolean(),
      counts: fc.option(fc.nat(8), { nil: undefined }),
    })
    .map(({ sample, place, units, hasTail, counts }) => {
      const text = sample.toString('latin1')
      const at = place % (text.length + 1)
      return { head: text.slice(0, at), units, tail: hasTail ? text.slice(at) : '', counts }
    })
}

export function swollen({ head, units, tail, counts }: Swelling, sizeBytes: number): Buffer {
  const swelled = units.map((unit) => {
    const count = Math.ceil(sizeBytes / units.length / unit.length)
    const number = counts === undefined ? undefined : [...unit.matchAll(/\d+/g)][counts]
    if (number === undefined) return unit.repeat(count)
    const before = unit.slice(0, number.index)
    const behind = unit.slice(number.index + number[0].length)
    return before + [...Array(count).keys()].join(behind + before) + behind
  })
  return Buffer.from(head + swelled.join('') + tail, 'latin1')
}
