/** Changes one MessagePack value and keeps the headers around it consistent, so that the rest still parses. */
import { below, mutateBytes, oneOf, type Random, smallCount } from './mutations.ts'

type Kind = 'bytes' | 'list' | 'map' | 'integer' | 'other'
/** `value` is an integer's value, or a length. `body` is the offset after the header. */
type Token = { readonly kind: Kind; readonly value: number; readonly body: number }
/** A map's `items` are its keys and values in turn. */
export type Value = Token & { readonly whole: Uint8Array; readonly items: readonly Value[] }

const NIL = Uint8Array.of(0xc0)
const DEPTH_MAX = 16
const BOUNDARIES = [0, 1, 7, 8, 15, 16, 31, 32, 63, 64].flatMap((bits) => [
  2n ** BigInt(bits) - 1n,
  2n ** BigInt(Math.min(bits, 63)),
])
/** The first byte of the short form, the lengths that it holds, and the first byte of the 16-bit form. */
const HEADERS = { bytes: [0xa0, 32, 0xda], list: [0x90, 16, 0xdc], map: [0x80, 16, 0xde] } as const

export function tokenAt(bytes: Uint8Array, at: number): Token {
  const head = bytes[at] ?? 0xc0
  const sized = (kind: Kind, size: number, value = 0): Token => ({
    kind,
    value: bytes.subarray(at + 1, at + 1 + size).reduce((sum, byte) => sum * 256 + byte, value),
    body: at + 1 + size,
  })
  if (head < 0x80) return sized('integer', 0, head)
  if (head < 0xa0) return sized(head < 0x90 ? 'map' : 'list', 0, head & 15)
  if (head < 0xc0) return sized('bytes', 0, head & 31)
  if (0xc4 <= head && head <= 0xc6) return sized('bytes', 1 << (head & 3))
  if (0xca <= head && head <= 0xd3) return sized(head < 0xcc ? 'other' : 'integer', 1 << (head & 3))
  if (0xd9 <= head && head <= 0xdb) return sized('bytes', 1 << (head - 0xd9))
  if (0xdc <= head && head <= 0xdf) return sized(head < 0xde ? 'list' : 'map', 2 << (head & 1))
  return sized('other', 0)
}

/** The value at the start of `bytes`; undefined if it is incomplete. */
export function readValue(bytes: Uint8Array, depth = 0): Value | undefined {
  const token = tokenAt(bytes, 0)
  const { kind, value, body } = token
  const count = kind === 'map' ? 2 * value : kind === 'list' ? value : 0
  const items: Value[] = []
  let end = kind === 'bytes' ? body + value : body
  while (items.length < count) {
    const item = depth < DEPTH_MAX ? readValue(bytes.subarray(end), depth + 1) : undefined
    if (item === undefined) return undefined
    items.push(item)
    end += item.whole.length
  }
  return end <= bytes.length ? { ...token, whole: bytes.subarray(0, end), items } : undefined
}

/** The offset of the map that follows a message's one or two type bytes; undefined if there is none. */
export function mapOffset(bytes: Uint8Array): number | undefined {
  const isMapAt = (at: number) => {
    const { kind, body } = tokenAt(bytes, at)
    return kind === 'map' && (body === bytes.length || tokenAt(bytes, body).kind === 'bytes')
  }
  return [1, 2].find(isMapAt)
}

/** Mutates a message of type bytes and maps by value, except for `byteShare` of them. Others are mutated by byte. */
export function mutateMessage(bytes: Uint8Array, random: Random, byteShare = 0.3): Uint8Array {
  const maps: { readonly start: number; readonly map: Value }[] = []
  for (let start = mapOffset(bytes) ?? bytes.length; ;) {
    const map = readValue(bytes.subarray(start))
    if (map?.kind !== 'map') break
    maps.push({ start, map })
    start += map.whole.length
  }
  if (maps.length === 0 || random() < byteShare) return mutateBytes(bytes, random)
  const { start, map } = oneOf(maps, random)
  const rest = bytes.subarray(start + map.whole.length)
  return Buffer.concat([bytes.subarray(0, start), mutateValue(map, random), rest])
}

function mutateValue({ kind, value, body, whole, items }: Value, random: Random): Uint8Array {
  if (kind === 'list' || kind === 'map') {
    const parts = items.map((item) => item.whole)
    const step = kind === 'map' ? 2 : 1
    const at = step * below(value, random)
    const item = items[at + step - 1]
    if (item === undefined) return NIL
    const entry = parts.slice(at, at + step)
    const changed =
      random() < (kind === 'map' ? 0.85 : 0.4)
        ? parts.with(at + step - 1, mutateValue(item, random))
        : oneOf([[], parts.slice(0, at), parts.toSpliced(at, step), [...parts, ...entry]], random)
    return withHeader(kind, changed.length / step, changed)
  }
  if (random() < 0.1) return NIL
  if (kind === 'bytes') {
    const content = whole.subarray(body)
    const longer = Buffer.alloc(value + smallCount(600, random), value > 0 ? content : 'a')
    const shorter = content.subarray(0, below(value, random))
    const inner = mutateMessage(content, random)
    const changed = oneOf([content.subarray(value), shorter, shorter, longer, inner, inner], random)
    return withHeader(kind, changed.length, [changed])
  }
  if (kind === 'integer') {
    const near = BigInt(value) + BigInt(oneOf([-1, 1], random) * smallCount(8, random))
    return integer(oneOf([near, near, -1n, 0n, oneOf(BOUNDARIES, random)], random))
  }
  // A float gets an extreme value such as NaN, and a boolean becomes its opposite.
  if (body > 1) return Buffer.from(whole).fill(oneOf([0, 0x7f, 0xfe, 0xff], random), 1)
  return Uint8Array.of(whole[0] === NIL[0] ? 0xa0 : (whole[0] as number) ^ 1)
}

export function withHeader(
  kind: keyof typeof HEADERS,
  length: number,
  parts: readonly Uint8Array[],
): Uint8Array {
  const [short, limit, long] = HEADERS[kind]
  const start = length < 2 ** 16 ? [long] : [long + 1, length >> 24, length >> 16]
  const header = length < limit ? [short + length] : [...start, length >> 8, length]
  return Buffer.concat([Uint8Array.from(header), ...parts])
}

export function integer(value: bigint): Uint8Array {
  if (-32n <= value && value < 128n) return Uint8Array.of(Number(value))
  const digits = BigInt.asUintN(64, value).toString(16)
  const form = [2, 4, 8, 16].findIndex((length) => digits.length <= length)
  return Buffer.from((0xcc + form).toString(16) + digits.padStart(2 << form, '0'), 'hex')
}
