/** Decrypts memberlist traffic with the keys of its cluster. */
import { type CipherGCMTypes, createDecipheriv } from 'node:crypto'
import type { Unseal } from '../../../analysis/readers/memberlist/envelope.ts'

const NONCE_BYTES = 12
const TAG_BYTES = 16

/** `keys`: 16, 24 or 32 bytes each, as `serf keygen` makes them. */
export function unsealWith(keys: readonly Uint8Array[]): Unseal {
  return (sealed, authenticated) => {
    const nonce = sealed.subarray(0, NONCE_BYTES)
    const text = sealed.subarray(NONCE_BYTES, -TAG_BYTES)
    for (const key of keys) {
      const cipher = `aes-${key.length * 8}-gcm` as CipherGCMTypes
      const decipher = createDecipheriv(cipher, key, nonce)
      decipher.setAAD(authenticated).setAuthTag(sealed.subarray(-TAG_BYTES))
      try {
        return Buffer.concat([decipher.update(text), decipher.final()])
      } catch {
        // Decryption failed: the data was encrypted with another key, or is not encrypted.
      }
    }
    return undefined
  }
}
