/**
 * Damages a payload inside memberlist's label, checksum, compression and compound messages, and wraps it again validly.
 * Each layer is recognized by its own structure, so ciphertext and other protocols get plain mutations.
 */
import { withoutLabel } from '../../../analysis/readers/memberlist/envelope.ts'
import { unpackLzw } from '../../../analysis/readers/memberlist/lzw.ts'
import { TYPES } from '../../../analysis/readers/memberlist/message.ts'
import { COMPRESSED, compressed } from '../memberlist-compression.ts'
import { compound, withChecksum } from '../memberlist-layers.ts'
import { integer, mapOffset, mutateMessage, readValue, tokenAt } from './msgpack.ts'
import { below, mutateBytes, mutateHeader, type Random } from './mutations.ts'

type Layer = {
  readonly parts: readonly Uint8Array[]
  readonly wrap: (parts: readonly Uint8Array[]) => Uint8Array
  /** The first part begins with this layer's own header, and must not be unwrapped again. */
  readonly hasHead?: boolean
}

/** The share of byte-level mutations that hit a layer itself instead of its contents. */
const OUTSIDE = 0.15
const UNPACKED_BYTES_MAX = 65_535
/** Real messages have far fewer layers. Repeated bytes can look like thousands. */
const DEPTH_MAX = 16
/** A receiver may really allocate a size in this range. It refuses a larger one, or panics, without using memory. */
const [HARMFUL_MIN, HARMFUL_MAX] = [2 ** 17, 2 ** 48]
/** The start of a compressed message without the default algorithm, which leaves six bytes of room. */
const COMPRESSED_SHORT = Buffer.from('\x09\x81\xa3Buf', 'latin1')

export type Style =
  /** The header of one layer or message is cut short, or one of its bytes is changed. */
  | { readonly target: 'header'; readonly how: 'cut' | 'change' }
  /** A message is mutated by value, except for `byteShare` of them, which are mutated by byte. */
  | { readonly target: 'contents'; readonly byteShare: number }

export function mutatePayload(bytes: Uint8Array, random: Random, style: Style): Uint8Array {
  return mutateLayer(bytes, unwrap(bytes), random, style, 0)
}

function mutateLayer(
  bytes: Uint8Array,
  layer: Layer | undefined,
  random: Random,
  style: Style,
  depth: number,
): Uint8Array {
  if (style.target === 'header') {
    if (layer === undefined || random() < 2 * OUTSIDE) return mutateHeader(bytes, random, style.how)
  } else if (layer === undefined) return mutateMessage(bytes, random, style.byteShare)
  else if (random() < OUTSIDE * style.byteShare) return mutateBytes(bytes, random)
  const at = below(layer.parts.length, random)
  const inner = depth < DEPTH_MAX ? unwrapPart(layer, at) : undefined
  const part = mutateLayer(layer.parts[at] as Uint8Array, inner, random, style, depth + 1)
  return layer.wrap(layer.parts.with(at, part))
}

/**
 * Gives a changed stream message the size of the original, if it can. memberlist reads one message from a connection,
 * accepts compression whatever its own setting, and ignores the padding that follows.
 */
export function fitStream(changed: Uint8Array, original: Uint8Array): Uint8Array | undefined {
  const layer = unwrap(original)
  if (layer !== undefined && (original[0] === TYPES.checked || original[0] === TYPES.labelled)) {
    // dskit sends datagrams over TCP. Their padding must be inside the checksum.
    const inner = changed[0] === original[0] ? unwrap(changed)?.parts[0] : undefined
    const fitted = inner && fitStream(inner, layer.parts[0] as Uint8Array)
    return fitted && layer.wrap([fitted])
  }
  const isMessage = mapOffset(original) === 1 && (original[0] as number) <= TYPES.error
  if (layer === undefined && !isMessage) return undefined
  const packed = changed[0] === TYPES.compressed ? changed : compressed(changed)
  const short = Buffer.concat([COMPRESSED_SHORT, packed.subarray(COMPRESSED.length)])
  const fitting = [packed, short, changed].find(({ length }) => length <= original.length)
  return fitting && Buffer.concat([fitting], original.length)
}

/** Whether a length in the payload could make its receiver allocate enough memory to harm this machine. */
export function claimsMemory(bytes: Uint8Array): boolean {
  return claimsMemoryIn(bytes, unwrap(bytes), 0)
}

function claimsMemoryIn(bytes: Uint8Array, layer: Layer | undefined, depth: number): boolean {
  // What is too deep to inspect may claim anything.
  if (depth > DEPTH_MAX) return true
  if (layer?.parts.some((part, at) => claimsMemoryIn(part, unwrapPart(layer, at), depth + 1)))
    return true
  const hasSizes = bytes[0] === TYPES.pushPull || bytes[0] === TYPES.user
  const headerEnd = hasSizes ? 1 + (readValue(bytes.subarray(1))?.whole.length ?? 0) : 0
  for (let at = mapOffset(bytes) ?? bytes.length; at < bytes.length;) {
    const { kind, value, body } = tokenAt(bytes, at)
    const isSize = kind === 'integer' ? at < headerEnd : kind !== 'other'
    if (isSize && HARMFUL_MIN < value && value <= HARMFUL_MAX) return true
    at = kind === 'bytes' ? body + value : body
    if (kind !== 'bytes') continue
    const content = bytes.subarray(body, at)
    if (claimsMemoryIn(content, unwrap(content), depth + 1)) return true
  }
  return false
}

function unwrapPart({ parts, hasHead }: Layer, at: number): Layer | undefined {
  return hasHead && at === 0 ? undefined : unwrap(parts[at] as Uint8Array)
}

function unwrap(bytes: Uint8Array): Layer | undefined {
  switch (bytes[0]) {
    case TYPES.labelled: {
      const inner = withoutLabel(bytes)
      const label = bytes.subarray(0, bytes.length - inner.length)
      if (inner.length === 0) return undefined
      return { parts: [inner], wrap: (parts) => Buffer.concat([label, ...parts]) }
    }
    case TYPES.checked: {
      const parts = [bytes.subarray(5)]
      return withChecksum(parts).equals(bytes) ? { parts, wrap: withChecksum } : undefined
    }
    case TYPES.compressed: {
      const packed = readValue(bytes.subarray(1))?.items.at(-1)
      const inner = packed && unpackLzw(packed.whole.subarray(packed.body), UNPACKED_BYTES_MAX)
      return inner && { parts: [inner], wrap: (parts) => compressed(Buffer.concat(parts)) }
    }
    case TYPES.compound: {
      let end = 2 + 2 * (bytes[1] ?? 0)
      const parts = Array.from({ length: bytes[1] ?? 0 }, (_, at) => {
        const start = end
        end += 256 * (bytes[2 + 2 * at] ?? 0) + (bytes[3 + 2 * at] ?? 0)
        return bytes.subarray(start, end)
      })
      return parts.length > 0 && end === bytes.length ? { parts, wrap: compound } : undefined
    }
    default:
      return bytes[0] === TYPES.pushPull || bytes[0] === TYPES.user ? withTail(bytes) : undefined
  }
}

/** A stream ends with the application's bytes, whose length is the last field of the stream's header. */
function withTail(bytes: Uint8Array): Layer | undefined {
  const header = readValue(bytes.subarray(1))
  const length = header?.items.at(-1)
  if (header === undefined || length?.kind !== 'integer' || length.value === 0) return undefined
  const [headerEnd, tailStart] = [1 + header.whole.length, bytes.length - length.value]
  if (tailStart < headerEnd) return undefined
  const [head, tail] = [bytes.subarray(0, tailStart), bytes.subarray(tailStart)]
  const lengthStart = headerEnd - length.whole.length
  const wrap = ([newHead = head, newTail = tail]: readonly Uint8Array[]) => {
    if (newTail === tail) return Buffer.concat([newHead, tail])
    const newLength = integer(BigInt(newTail.length))
    return Buffer.concat([
      head.subarray(0, lengthStart),
      newLength,
      head.subarray(headerEnd),
      newTail,
    ])
  }
  return { parts: [head, tail], wrap, hasHead: true }
}
