/**
 * Writes the old MessagePack of memberlist and Serf, in which text and bytes are one type. Everything is a binary string,
 * with one character per byte: joining those is much cheaper than joining the 100,000 buffers of a large state sync.
 */

export type Packable =
  null | boolean | number | string | Packable[] | { readonly [key: string]: Packable }

/** Numbers are unsigned integers of up to 32 bits. */
export function pack(value: Packable): string {
  if (value === null) return '\xc0'
  if (typeof value === 'boolean') return value ? '\xc3' : '\xc2'
  if (typeof value === 'string') return header(value.length, 0xa0, 32, 0xda) + value
  if (typeof value === 'number') {
    const needsOneByte = value >= 128 && value < 256
    return needsOneByte ? String.fromCharCode(0xcc, value) : header(value, 0, 128, 0xcd)
  }
  if (Array.isArray(value)) return header(value.length, 0x90, 16, 0xdc) + value.map(pack).join('')
  const pairs = Object.entries(value).map(([key, item]) => pack(key) + pack(item))
  return header(pairs.length, 0x80, 16, 0xde) + pairs.join('')
}

/** A type byte, followed by binary strings. */
export function typed(type: number, ...parts: readonly string[]): Buffer {
  return Buffer.from(String.fromCharCode(type) + parts.join(''), 'latin1')
}

/** Null for nil, or for a field that is absent. */
export function binaryOf(bytes: Uint8Array | undefined): string | null {
  if (bytes === undefined) return null
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1')
}

/** A number below `shortLimit` is added to `short`. Others follow `long` in 16 bits, or the next code in 32. */
function header(number: number, short: number, shortLimit: number, long: number): string {
  if (number < shortLimit) return String.fromCharCode(short + number)
  const low = [(number >>> 8) & 255, number & 255]
  if (number < 2 ** 16) return String.fromCharCode(long, ...low)
  return String.fromCharCode(long + 1, number >>> 24, (number >>> 16) & 255, ...low)
}
