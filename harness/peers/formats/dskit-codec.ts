/** The two encodings of dskit's store: Protocol Buffers, and Snappy around the ring. Writers return binary strings. */
import { ByteReader, varint } from './varint.ts'

/** The values of each field, by its number. */
export type ProtoFields = readonly (readonly (number | Uint8Array)[] | undefined)[]

const WIRE_TYPE = { number: 0, bytes: 2 } as const
/** Higher field numbers are read and dropped. */
const FIELD_MAX = 15
/** The low two bits of the first byte of a Snappy element. The other two kinds are copies with longer distances. */
const ELEMENT = { literal: 0, shortCopy: 1 } as const
/** A literal's first byte holds lengths up to this one. Each step above it stands for one more byte that holds the length. */
const SHORT_LITERAL_MAX = 60
/** An element of three bytes yields up to 64. */
const EXPANSION_MAX = 22

export function protoField(number: number, value: number | string): string {
  return typeof value === 'number'
    ? varint(8 * number + WIRE_TYPE.number) + varint(value)
    : varint(8 * number + WIRE_TYPE.bytes) + varint(value.length) + value
}

/** Empty if the message is damaged. dskit has no fields of fixed width. */
export function readProto(bytes: Uint8Array): ProtoFields {
  const reader = new ByteReader(bytes)
  const fields: (number | Uint8Array)[][] = []
  while (reader.leftBytes > 0) {
    const tag = reader.varint()
    const [number, type] = [Math.floor(tag / 8), tag % 8]
    if (type !== WIRE_TYPE.number && type !== WIRE_TYPE.bytes) return []
    const value = type === WIRE_TYPE.number ? reader.varint() : reader.take(reader.varint())
    if (number > FIELD_MAX) continue
    fields[number] ??= []
    fields[number].push(value)
  }
  return reader.isCutOff ? [] : fields
}

/** One literal. A ring consists mostly of random tokens, so dskit's own encoder finds little to copy either. */
export function snappyBlock(text: string): string {
  if (text === '') return varint(0)
  const header = Buffer.of((SHORT_LITERAL_MAX + 3) << 2, 0, 0, 0, 0)
  header.writeUInt32LE(text.length - 1, 1)
  return varint(text.length) + header.toString('latin1') + text
}

/** Undefined if the block is damaged. */
export function readSnappyBlock(block: Uint8Array): Uint8Array | undefined {
  const reader = new ByteReader(block)
  const length = reader.varint()
  if (length > EXPANSION_MAX * block.length) return undefined
  const output = Buffer.allocUnsafe(length)
  let size = 0
  while (reader.leftBytes > 0) {
    const first = reader.byte()
    const [kind, high] = [first & 3, first >> 2]
    if (kind === ELEMENT.literal) {
      const lengthBytes = high + 1 - SHORT_LITERAL_MAX
      const literal = reader.take(1 + (lengthBytes > 0 ? reader.littleEndian(lengthBytes) : high))
      if (size + literal.length > length) return undefined
      output.set(literal, size)
      size += literal.length
      continue
    }
    const isShort = kind === ELEMENT.shortCopy
    const end = size + (isShort ? 4 + (high & 7) : 1 + high)
    const distance = isShort ? 256 * (high >> 3) + reader.byte() : reader.littleEndian(2 * kind - 2)
    if (distance === 0 || distance > size || end > length) return undefined
    // A copy may overlap its own output.
    for (; size < end; size++) output[size] = output[size - distance] as number
  }
  return size === length && !reader.isCutOff ? output : undefined
}
