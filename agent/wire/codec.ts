/**
 * Messages as datagrams, version 2, big-endian:
 *
 *     byte 0       0xf5, which identifies this protocol in captures
 *     byte 1       version
 *     bytes 2–9    tag over all that follows and the sender's address, see `seal.ts`
 *     byte 10      bits 0–3 kind, bit 4 has trace context, others 0
 *     bytes 11–14  sequence number (0 in gossip)
 *     25 bytes     trace context, if any: trace id, span id, flags (bit 0 sampled)
 *     address      ping-req only: one byte for its form (1 IPv4, 2 IPv6), then the target's address
 *     updates      membership updates up to the end, see `update-codec.ts`
 *
 * A plain ping or ack consists of the first fifteen bytes. Messages do not name their sender: a member's address is
 * the source address of its datagrams.
 */
import type {
  Address,
  MemberUpdate,
  Message,
  MessageKind,
  TraceContext,
} from '../protocol/message.ts'
import type { Decoded, DecodeProblemKind } from './decoded.ts'
import { Reader } from './reader.ts'
import { isSealed, originOf, SEALED_AT, seal } from './seal.ts'
import type { SipHash } from './siphash.ts'
import { readFormedAddress, readUpdate, writeFormedAddress, writeUpdate } from './update-codec.ts'
import { Writer } from './writer.ts'

/** This byte never occurs in UTF-8, and no common protocol begins with it. */
export const MARK = 0xf5
export const VERSION = 2
/** A kind's index is its code on the wire. */
const KINDS: readonly MessageKind[] = ['ping', 'ack', 'nack', 'ping-req', 'gossip']
export const PING_KIND = KINDS.indexOf('ping')
export const ACK_KIND = KINDS.indexOf('ack')
const HAS_CONTEXT = 0x10
export const HEADER_BYTES = 15

/**
 * Writes `message` as sent by `self` and returns its length in bytes. The protocol keeps messages
 * within `datagramBytesMax`, so a buffer of that size is always large enough.
 */
export function encodeMessage(
  message: Message,
  key: SipHash,
  into: Uint8Array,
  self: Address,
): number {
  const { context } = message
  const writer = new Writer(into, 0)
  writer.byte(MARK)
  writer.byte(VERSION)
  writer.skip(SEALED_AT - writer.offset)
  writer.byte(KINDS.indexOf(message.kind) | (context === undefined ? 0 : HAS_CONTEXT))
  writer.u32(message.kind === 'gossip' ? 0 : message.sequence)
  if (context !== undefined) {
    writer.hex(context.traceId)
    writer.hex(context.spanId)
    writer.byte(context.sampled ? 1 : 0)
  }
  if (message.kind === 'ping-req') writeFormedAddress(writer, message.target)
  for (const update of message.updates) writeUpdate(writer, update, self)
  seal(into, writer.offset, originOf(self, key), key)
  return writer.offset
}

/** Reads a datagram that came from `from`, which is empty for an address that messages cannot carry. Never throws. */
export function decodeMessage(bytes: Uint8Array, from: Address, key: SipHash): Decoded<Message> {
  if (from === '') return problem('bad-address', 0)
  if (bytes.length < HEADER_BYTES) return problem('too-short', bytes.length)
  if (bytes[0] !== MARK || bytes[1] !== VERSION) return problem('wrong-version', 0)
  const { host, port } = originOf(from, key)
  if (!isSealed(bytes, host, port, key)) return problem('wrong-key', 2)
  return readMessage(bytes, from)
}

/** Parses a message without verifying its tag. If it is truncated (`isWhole` is false), returns the readable part. */
export function readMessage(bytes: Uint8Array, from: Address, isWhole = true): Decoded<Message> {
  const reader = new Reader(bytes, SEALED_AT)
  const head = reader.byte()
  const kind = KINDS[head & ~HAS_CONTEXT]
  if (kind === undefined) return problem('unknown-kind', SEALED_AT)
  const sequence = reader.u32()
  const context = (head & HAS_CONTEXT) === 0 ? undefined : readContext(reader)
  const target = kind === 'ping-req' ? readFormedAddress(reader) : ''
  if (reader.failed) return problem('truncated', reader.offset)
  if (target === undefined) return problem('bad-address', reader.offset)
  const updates: MemberUpdate[] = []
  while (!reader.atEnd) {
    const update = readUpdate(reader, from)
    if (update !== undefined) updates.push(update)
    else if (reader.failed && !isWhole) break
    else return problem(reader.failed ? 'truncated' : 'bad-update', reader.offset)
  }
  const commonFields = { ...(context && { context }), updates }
  switch (kind) {
    case 'ping-req':
      return { ok: true, value: { kind, sequence, target, ...commonFields } }
    case 'gossip':
      return { ok: true, value: { kind, ...commonFields } }
    default:
      return { ok: true, value: { kind, sequence, ...commonFields } }
  }
}

function readContext(reader: Reader): TraceContext {
  const traceId = reader.hex(16)
  const spanId = reader.hex(8)
  return { traceId, spanId, sampled: (reader.byte() & 1) === 1 }
}

function problem(kind: DecodeProblemKind, offsetBytes: number): Decoded<never> {
  return { ok: false, problem: { kind, offsetBytes } }
}
