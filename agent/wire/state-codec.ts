/** Encodes the member list that agents exchange in a state sync: the sender's address, then one update per member. */
import type { Address, MemberUpdate } from '../protocol/message.ts'
import type { Decoded } from './decoded.ts'
import { Reader } from './reader.ts'
import {
  readFormedAddress,
  readUpdate,
  updateSizeBytes,
  writeFormedAddress,
  writeUpdate,
} from './update-codec.ts'
import { Writer } from './writer.ts'

/** An IPv6 address with a byte for its form. */
const SENDER_BYTES_MAX = 19

/** A large state takes many milliseconds, so the work pauses after this many members and lets its caller answer pings. */
const SLICE_MEMBERS = 512

/** Work that yields between its slices. */
export type Sliced<T> = Generator<undefined, T>
export type DecodedState = Decoded<{
  readonly from: Address
  readonly members: readonly MemberUpdate[]
}>

export function encodeState(members: readonly MemberUpdate[], self: Address): Uint8Array {
  return atOnce(encodeStateInSlices(members, self))
}

export function decodeState(
  bytes: Uint8Array,
  isKnown?: (update: MemberUpdate) => boolean,
): DecodedState {
  return atOnce(decodeStateInSlices(bytes, isKnown))
}

export function* encodeStateInSlices(
  members: readonly MemberUpdate[],
  self: Address,
): Sliced<Uint8Array> {
  let sizeBytes = SENDER_BYTES_MAX
  for (let start = 0; start < members.length; start += SLICE_MEMBERS) {
    if (start > 0) yield
    sizeBytes += sizeOf(members.slice(start, start + SLICE_MEMBERS), self)
  }
  const bytes = new Uint8Array(sizeBytes)
  const writer = new Writer(bytes, 0)
  writeFormedAddress(writer, self)
  for (let start = 0; start < members.length; start += SLICE_MEMBERS) {
    if (start > 0) yield
    writeAll(writer, members.slice(start, start + SLICE_MEMBERS), self)
  }
  return bytes.subarray(0, writer.offset)
}

/**
 * Never throws. Updates for which `isKnown` holds are left out: nearly all are, and keeping thousands until the end
 * would move them to V8's old generation. The sender's own update and the first two, which tell a state sync from a TCP
 * ping, are always kept.
 */
export function* decodeStateInSlices(
  bytes: Uint8Array,
  isKnown?: (update: MemberUpdate) => boolean,
): Sliced<DecodedState> {
  const reader = new Reader(bytes, 0)
  const from = readFormedAddress(reader)
  if (from === undefined || from.endsWith(':0')) {
    return { ok: false, problem: { kind: 'bad-address', offsetBytes: 0 } }
  }
  const members: MemberUpdate[] = []
  for (let count = 1; !reader.atEnd; count++) {
    if (count % SLICE_MEMBERS === 0) yield
    const update = readUpdate(reader, from)
    if (update === undefined) {
      const kind = reader.failed ? 'truncated' : 'bad-update'
      return { ok: false, problem: { kind, offsetBytes: reader.offset } }
    }
    if (members.length < 2 || update.member === from || !isKnown?.(update)) members.push(update)
  }
  return { ok: true, value: { from, members } }
}

function sizeOf(updates: readonly MemberUpdate[], self: Address): number {
  let sizeBytes = 0
  for (const update of updates) sizeBytes += updateSizeBytes(update, self)
  return sizeBytes
}

function writeAll(writer: Writer, updates: readonly MemberUpdate[], self: Address): void {
  for (const update of updates) writeUpdate(writer, update, self)
}

function atOnce<T>(work: Sliced<T>): T {
  for (;;) {
    const step = work.next()
    if (step.done) return step.value
  }
}
