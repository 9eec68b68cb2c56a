/**
 * The fast path from a plain ping (no updates or trace context) to its ack. Both consist of only the header and share a
 * sequence number, so the ack is built from the ping's bytes. The result is identical to the codec's.
 */
import { ACK_KIND, HEADER_BYTES, MARK, PING_KIND, VERSION } from './codec.ts'
import { isSealed, type Origin, SEALED_AT, seal } from './seal.ts'
import type { SipHash } from './siphash.ts'

/** If `bytes` are a plain ping from `host` and `port`, writes the ack from `self` into `into` and returns true. */
export function writePlainAck(
  bytes: Uint8Array,
  host: number,
  port: number,
  key: SipHash,
  into: Uint8Array,
  self: Origin,
): boolean {
  if (bytes.length !== HEADER_BYTES || bytes[SEALED_AT] !== PING_KIND) return false
  if (bytes[0] !== MARK || bytes[1] !== VERSION || !isSealed(bytes, host, port, key)) return false
  into[0] = MARK
  into[1] = VERSION
  into[SEALED_AT] = ACK_KIND
  for (let at = SEALED_AT + 1; at < HEADER_BYTES; at++) into[at] = bytes[at] as number
  seal(into, HEADER_BYTES, self, key)
  return true
}
