/** Reads and hashes bytes without allocating. Bytes past the end read as zero. */

export const NO_BYTES: Uint8Array = new Uint8Array(0)

export function uint8(bytes: Uint8Array, at: number): number {
  return bytes[at] ?? 0
}

/** Big-endian. */
export function uint16(bytes: Uint8Array, at: number): number {
  return (uint8(bytes, at) << 8) | uint8(bytes, at + 1)
}

/** Big-endian. */
export function uint32(bytes: Uint8Array, at: number): number {
  return uint16(bytes, at) * 0x10000 + uint16(bytes, at + 2)
}

/** One step of a multiplicative hash. */
export function mix(hash: number, value: number): number {
  const product = Math.imul(hash ^ value, 0x9e3779b1)
  return product ^ (product >>> 15)
}

export function hashBytes(bytes: Uint8Array, start: number, end: number): number {
  let hash = end - start
  let at = start
  for (; at + 4 <= end; at += 4) {
    const low = (bytes[at] as number) | ((bytes[at + 1] as number) << 8)
    hash = mix(hash, low | ((bytes[at + 2] as number) << 16) | ((bytes[at + 3] as number) << 24))
  }
  for (; at < end; at++) hash = mix(hash, bytes[at] as number)
  return hash
}

export function concatenate(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0))
  let at = 0
  for (const part of parts) {
    whole.set(part, at)
    at += part.length
  }
  return whole
}

type Format = (bytes: Uint8Array, start: number, end: number) => string
const CACHE_SLOTS = 16_384
const CACHED_BYTES_MAX = 256

/** Caches a conversion to text: a capture repeats a few names and addresses millions of times. */
export function cachedText(format: (bytes: Uint8Array) => string): Format {
  const slots = new Array<{ key: Uint8Array; text: string } | undefined>(CACHE_SLOTS)
  return (bytes, start, end) => {
    const slot = (hashBytes(bytes, start, end) >>> 8) % CACHE_SLOTS
    const cached = slots[slot]
    if (cached?.key.length === end - start && hasAt(bytes, start, cached.key)) return cached.text
    const key = new Uint8Array(bytes.subarray(start, end))
    // A property key is interned, and interned strings are compared by pointer.
    const [text = ''] = Object.keys({ [format(key)]: true })
    if (key.length <= CACHED_BYTES_MAX) slots[slot] = { key, text }
    return text
  }
}

export function hasAt(bytes: Uint8Array, start: number, part: Uint8Array): boolean {
  for (let at = 0; at < part.length; at++) if (bytes[start + at] !== part[at]) return false
  return true
}

const utf8 = new TextDecoder()
export const textAt: Format = cachedText((bytes) => utf8.decode(bytes))
