/**
 * foca's datagrams, with the postcard codec and the identity of `subjects/foca/identity.rs`. A datagram is a header, a
 * count with that many members, and custom broadcasts up to its end. Writers return binary strings.
 */
import type { Address } from '../../../agent/protocol/message.ts'
import { hostOf, portOf } from '../../../analysis/readers/packets/address.ts'
import { addressBytes } from '../../network/lan.ts'
import { binaryOf } from './msgpack.ts'
import { ByteReader, varint } from './varint.ts'

/** postcard writes an enum's variant as its index. */
const STATES = ['alive', 'suspect', 'down'] as const
const KINDS = [
  'Ping',
  'Ack',
  'PingReq',
  'IndirectPing',
  'IndirectAck',
  'ForwardedAck',
  'Announce',
  'Feed',
  'Gossip',
  'Broadcast',
  'TurnUndead',
] as const
const IPV4 = 0

type FocaKind = (typeof KINDS)[number]
export type Identity = {
  readonly address: Address
  readonly startedMs: number
  readonly renewals: number
}
export type FocaMember = {
  readonly id: Identity
  readonly incarnation: number
  readonly state: (typeof STATES)[number]
}
export type FocaMessage = {
  readonly kind: FocaKind
  /** In the four messages of an indirect probe: the prober or its target, whichever is neither sender nor receiver. */
  readonly third?: Identity
  /** In the six messages of a probe. One byte. */
  readonly probeNumber?: number
}
export type FocaDatagram = {
  readonly sender: FocaMember
  readonly receiver: Identity
  readonly message: FocaMessage
  readonly members: readonly FocaMember[]
  readonly items: readonly Uint8Array[]
}

/** Since 0.17, foca writes the length before each custom broadcast. For older versions, our member ends it with a line feed. */
export type Framing = 'length' | 'line'

export const COUNT_BYTES = 2
const LINE_FEED = 10
const NOT_FOCA = "a datagram is not in foca's format"
const WITH_THIRD: readonly FocaKind[] = KINDS.slice(2, 6)
const WITH_PROBE_NUMBER: readonly FocaKind[] = KINDS.slice(0, 6)
const WITHOUT_MEMBERS: readonly FocaKind[] = ['Announce', 'Broadcast', 'TurnUndead']

export function writeDatagram(datagram: FocaDatagram, framing: Framing): Uint8Array {
  const { sender, receiver, message, members, items } = datagram
  const { kind, third, probeNumber } = message
  const parts = [
    writeIdentity(sender.id),
    varint(sender.incarnation),
    writeIdentity(receiver),
    varint(KINDS.indexOf(kind)),
    third === undefined ? '' : writeIdentity(third),
    probeNumber === undefined ? '' : String.fromCharCode(probeNumber),
    WITHOUT_MEMBERS.includes(kind) ? '' : writeCount(members.length),
    ...members.map(writeMember),
    ...items.map((item) => writeItem(item, framing)),
  ]
  return Buffer.from(parts.join(''), 'latin1')
}

export function writeMember({ id, incarnation, state }: FocaMember): string {
  return writeIdentity(id) + varint(incarnation) + varint(STATES.indexOf(state))
}

export function writeItem(item: Uint8Array, framing: Framing): string {
  return framing === 'line' ? `${binaryOf(item)}\n` : writeCount(item.length) + binaryOf(item)
}

/** Returns a short reason if the datagram cannot be read. */
export function readDatagram(bytes: Uint8Array, framing: Framing): FocaDatagram | string {
  const reader = new ByteReader(bytes)
  const [id, incarnation, receiver] = [readIdentity(reader), reader.varint(), readIdentity(reader)]
  const message = readMessage(reader)
  if (id === undefined || receiver === undefined || message === undefined) return NOT_FOCA
  const members: FocaMember[] = []
  const hasCount = !WITHOUT_MEMBERS.includes(message.kind) && reader.leftBytes > 0
  for (let left = hasCount ? reader.bigEndian(COUNT_BYTES) : 0; left > 0; left--) {
    const member = readMember(reader)
    if (member === undefined) return NOT_FOCA
    members.push(member)
  }
  const rest = reader.take(reader.leftBytes)
  // Before 0.17.2, foca appends custom broadcasts to a TurnUndead, where no member can read them.
  const items = message.kind === 'TurnUndead' ? [] : readItems(rest, framing)
  if (items === undefined || reader.isCutOff) return NOT_FOCA
  return { sender: { id, incarnation, state: 'alive' }, receiver, message, members, items }
}

function writeIdentity({ address, startedMs, renewals }: Identity): string {
  const ip = String.fromCharCode(IPV4, ...addressBytes(hostOf(address)))
  return ip + varint(portOf(address)) + varint(startedMs) + varint(renewals)
}

function writeCount(count: number): string {
  return String.fromCharCode(count >> 8, count & 255)
}

/** The virtual network has only IPv4. */
function readIdentity(reader: ByteReader): Identity | undefined {
  if (reader.varint() !== IPV4) return undefined
  const address = `${reader.take(4).join('.')}:${reader.varint()}`
  const identity = { address, startedMs: reader.varint(), renewals: reader.varint() }
  return reader.isCutOff ? undefined : identity
}

function readMessage(reader: ByteReader): FocaMessage | undefined {
  const kind = KINDS[reader.varint()]
  if (kind === undefined) return undefined
  if (!WITH_PROBE_NUMBER.includes(kind)) return { kind }
  if (!WITH_THIRD.includes(kind)) return { kind, probeNumber: reader.byte() }
  const third = readIdentity(reader)
  return third && { kind, third, probeNumber: reader.byte() }
}

function readMember(reader: ByteReader): FocaMember | undefined {
  const [id, incarnation, state] = [readIdentity(reader), reader.varint(), STATES[reader.varint()]]
  return id && state && { id, incarnation, state }
}

function readItems(bytes: Uint8Array, framing: Framing): Uint8Array[] | undefined {
  const reader = new ByteReader(bytes)
  const items: Uint8Array[] = []
  while (reader.leftBytes > 0) {
    const start = bytes.length - reader.leftBytes
    const length =
      framing === 'line' ? bytes.indexOf(LINE_FEED, start) - start : reader.bigEndian(COUNT_BYTES)
    if (length < 0) return undefined
    items.push(reader.take(length))
    if (framing === 'line') reader.byte()
  }
  return reader.isCutOff ? undefined : items
}
