/** The wire format of our foca member. foca has no streams: its state sync is an announce, which a feed answers. */
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import type { Address, MemberUpdate } from '../../../agent/protocol/message.ts'
import {
  type ApplicationBroadcast,
  type Broadcast,
  type Envelope,
  isMemberUpdate,
  type PeerMessage,
  type PeerSignal,
} from '../script/messages.ts'
import {
  COUNT_BYTES,
  type FocaDatagram,
  type FocaMessage,
  type Framing,
  readDatagram,
  writeDatagram,
  writeItem,
  writeMember,
} from './foca-codec.ts'
import { FocaIdentities } from './foca-identities.ts'
import type { TransportName, WireFormat } from './wire-format.ts'

/** With a port of three bytes and two for its renewals. */
const IDENTITY_BYTES_MAX = 16
/** Two identities, an incarnation, the kind and a probe number. */
const HEADER_BYTES_MAX = 2 * IDENTITY_BYTES_MAX + 2 + 1 + 1
const PROBE_NUMBERS = 256
/** Our member sizes foca's presets for at least this many members. */
const CLUSTER_SIZE_MIN = 10

export class FocaFormat implements WireFormat {
  readonly transport: TransportName = 'udp'
  readonly gossipsLearntMembers = true
  readonly syncsByDatagram = true
  readonly #framing: Framing
  readonly #identities = new FocaIdentities()
  /** The sequence of the latest request to a member, by the probe number that it was cut to. */
  readonly #sequences: number[] = []
  /**
   * The answers to the members' latest requests. The script knows one kind of ack, but foca has three, and two of them name
   * a third member. A request's sequence is therefore its index here, which the script returns in its ack.
   */
  readonly #answers: FocaMessage[] = []
  #requests = 0

  constructor(framing: Framing) {
    this.#framing = framing
  }

  sizeOf(broadcast: Broadcast): number {
    if (isMemberUpdate(broadcast)) return writeMember(this.#identities.write(broadcast)).length
    return writeItem(broadcast.bytes, this.#framing).length
  }

  /** A member rejects a datagram that is longer than its own limit. */
  roomBytes(kind: PeerMessage['kind'], { datagramBytesMax }: ProtocolConfig): number {
    if (kind === 'announce' || kind === 'nack') return 0
    const thirdBytes = kind === 'ping-req' || kind === 'ack' ? IDENTITY_BYTES_MAX : 0
    return datagramBytesMax - HEADER_BYTES_MAX - thirdBytes - COUNT_BYTES
  }

  syncIntervalMs({ antiEntropyMs }: ProtocolConfig): number {
    return antiEntropyMs
  }

  /** A feed has only active members. */
  retentionMs(): number {
    return 0
  }

  /** Unlike memberlist, foca rounds the product, and downwards. */
  transmitsMax({ retransmitFactor }: ProtocolConfig, members: number): number {
    return Math.floor(retransmitFactor * Math.log10(Math.max(CLUSTER_SIZE_MIN, members) + 1))
  }

  publish(_peer: Address, payload: string): ApplicationBroadcast {
    return { key: payload, bytes: Buffer.from(payload) }
  }

  encode({ from, to, message }: Envelope): Uint8Array[] {
    const header = this.#writeSignal(message)
    if (header === undefined) return []
    const updates = message.broadcasts.filter(isMemberUpdate)
    // The updates come first, because one may renew the sender's identity.
    const members = updates.map((update) => this.#identities.write(update))
    for (const update of updates) this.#identities.markSent(update)
    const datagram = {
      sender: this.#identities.current(from),
      receiver: this.#identities.current(to).id,
      message: header,
      members,
      items: message.broadcasts.flatMap((one) => (isMemberUpdate(one) ? [] : [one.bytes])),
    }
    return [writeDatagram(datagram, this.#framing)]
  }

  decode(bytes: Uint8Array): PeerMessage | string {
    const datagram = readDatagram(bytes, this.#framing)
    if (typeof datagram === 'string') return datagram
    const broadcasts = [
      ...this.#readHeader(datagram),
      ...datagram.members.flatMap((member) => this.#identities.read(member) ?? []),
      ...datagram.items.map((item) => ({ key: '', bytes: item })),
    ]
    return { ...this.#readSignal(datagram.message), broadcasts }
  }

  /** Undefined for a message that foca does not have. */
  #writeSignal(signal: PeerSignal): FocaMessage | undefined {
    switch (signal.kind) {
      case 'ping':
        return { kind: 'Ping', probeNumber: this.#probeNumberOf(signal.sequence) }
      case 'ping-req': {
        const third = this.#identities.current(signal.target).id
        return { kind: 'PingReq', third, probeNumber: this.#probeNumberOf(signal.sequence) }
      }
      case 'ack':
        return this.#answers[signal.sequence]
      case 'nack':
        return undefined
      case 'announce':
        return { kind: 'Announce' }
      case 'feed':
        return { kind: 'Feed' }
      case 'gossip':
        return { kind: 'Gossip' }
    }
  }

  #readSignal(message: FocaMessage): PeerSignal {
    switch (message.kind) {
      case 'Ping':
        return { kind: 'ping', sequence: this.#keep({ ...message, kind: 'Ack' }) }
      case 'IndirectPing':
        return { kind: 'ping', sequence: this.#keep({ ...message, kind: 'IndirectAck' }) }
      case 'PingReq': {
        const sequence = this.#keep({ ...message, kind: 'ForwardedAck' })
        return { kind: 'ping-req', sequence, target: message.third?.address ?? '' }
      }
      case 'Ack':
      case 'ForwardedAck':
        return { kind: 'ack', sequence: this.#sequences[message.probeNumber ?? 0] ?? 0 }
      case 'Announce':
        return { kind: 'announce' }
      case 'Feed':
        return { kind: 'feed' }
      default:
        return { kind: 'gossip' }
    }
  }

  /** A foca member never gossips that it is alive: its headers say so. They count as an update only if they add something. */
  #readHeader({ sender, receiver, message }: FocaDatagram): MemberUpdate[] {
    const isNew = message.kind === 'Announce' || !this.#identities.isCurrent(sender)
    const claims = [
      ...(isNew ? [sender] : []),
      ...(message.kind === 'TurnUndead'
        ? [{ id: receiver, incarnation: 0, state: 'down' } as const]
        : []),
    ]
    return claims.flatMap((claim) => this.#identities.read(claim) ?? [])
  }

  #probeNumberOf(sequence: number): number {
    this.#sequences[sequence % PROBE_NUMBERS] = sequence
    return sequence % PROBE_NUMBERS
  }

  /** Returns the sequence under which the answer is kept. */
  #keep(answer: FocaMessage): number {
    const sequence = this.#requests++ % PROBE_NUMBERS
    this.#answers[sequence] = answer
    return sequence
  }
}
