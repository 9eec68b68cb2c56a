/** The layers around memberlist's messages, outermost first: cluster label, encryption, compression. */
import { concatenate, NO_BYTES, uint8 } from '../packets/bytes.ts'
import { FIELD, Fields } from './fields.ts'
import { unpackLzw } from './lzw.ts'
import { TYPES } from './message.ts'

/**
 * Decrypts AES-GCM. `sealed` is a 12-byte nonce, the ciphertext and a 16-byte tag; `authenticated` is the additional
 * authenticated data. Returns undefined if no key fits.
 */
export type Unseal = (sealed: Uint8Array, authenticated: Uint8Array) => Uint8Array | undefined

/** Version, nonce and tag. */
export const ENCRYPTION_OVERHEAD_BYTES = 29
/** On TCP, a type byte and a length precede the ciphertext and are authenticated. */
export const STREAM_HEADER_BYTES = 5
const LZW = 0
const fields = new Fields()

export function labelOf(bytes: Uint8Array): Uint8Array {
  return bytes[0] === TYPES.labelled ? bytes.subarray(2, 2 + uint8(bytes, 1)) : NO_BYTES
}

export function withoutLabel(bytes: Uint8Array): Uint8Array {
  return bytes[0] === TYPES.labelled ? bytes.subarray(2 + uint8(bytes, 1)) : bytes
}

/** Also true for a plaintext ping, because encryption version numbers overlap with message type numbers. */
export function mayBeCiphertext(bytes: Uint8Array): boolean {
  return uint8(bytes, 0) <= 1 && bytes.length >= ENCRYPTION_OVERHEAD_BYTES
}

export function decrypt(
  bytes: Uint8Array,
  label: Uint8Array,
  unseal: Unseal | undefined,
): Uint8Array | undefined {
  if (unseal === undefined) return undefined
  const header = bytes.subarray(0, bytes[0] === TYPES.sealed ? STREAM_HEADER_BYTES : 0)
  const sealed = bytes.subarray(header.length)
  if (!mayBeCiphertext(sealed)) return undefined
  const text = unseal(sealed.subarray(1), concatenate([header, label]))
  // Version 0 has PKCS #7 padding.
  return sealed[0] === 1 ? text : text?.subarray(0, text.length - (text.at(-1) ?? 0))
}

export function decompress(message: Uint8Array, sizeMax: number): Uint8Array | undefined {
  fields.read(message, 1)
  const packed = fields.bytes(FIELD.Buf)
  return packed && fields.uint(FIELD.Algo) === LZW ? unpackLzw(packed, sizeMax) : undefined
}

/** As much of a compressed message as its captured start yields. */
export function decompressStart(message: Uint8Array, sizeMax: number): Uint8Array {
  fields.read(message, 1)
  if (fields.uint(FIELD.Algo) !== LZW) return NO_BYTES
  return unpackLzw(fields.unread(), sizeMax, true) ?? NO_BYTES
}
