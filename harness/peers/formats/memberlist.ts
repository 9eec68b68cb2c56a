/** The wire format of hashicorp/memberlist, and thus of Serf, Consul and other programs that embed it. */
import type { Socket } from 'node:net'
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import type { Address, BareMessage, MemberUpdate } from '../../../agent/protocol/message.ts'
import { FIELD, Fields } from '../../../analysis/readers/memberlist/fields.ts'
import { readMessage, TYPES } from '../../../analysis/readers/memberlist/message.ts'
import { portOf } from '../../../analysis/readers/packets/address.ts'
import { NO_BYTES } from '../../../analysis/readers/packets/bytes.ts'
import { isPeerAddress } from '../../network/lan.ts'
import {
  type ApplicationBroadcast,
  type Broadcast,
  type Envelope,
  isMemberUpdate,
  type PeerMessage,
} from '../script/messages.ts'
import { type Application, applicationOf } from './memberlist-applications.ts'
import { MemberlistEnvelope, STREAM_BYTES_MAX } from './memberlist-envelope.ts'
import { MemberlistNodes } from './memberlist-nodes.ts'
import { binaryOf, pack, typed } from './msgpack.ts'
import type { Connection, FormatOptions, TransportName, WireFormat } from './wire-format.ts'

type StreamMessage =
  | { readonly kind: 'state'; readonly isJoin: boolean; readonly updates: readonly MemberUpdate[] }
  | { readonly kind: 'ping'; readonly sequence: number }
  | { readonly kind: 'user' }

/** A compound message has two bytes of header, and two for the length of each part. */
const COMPOUND_BYTES = 2
/** The sizes of the messages that carry broadcasts, with names that are addresses, and without an ack's payload. */
const BARE_BYTES = { gossip: 0, ping: 96, 'ping-req': 122, ack: 22, nack: 13, announce: 0, feed: 0 }
/** Each doubling of the cluster beyond this size adds the configured interval to the time between state syncs. */
const SYNC_SCALE_MEMBERS = 32
const GOSSIP_TO_THE_DEAD_MS = 30_000
const fields = new Fields()

export class MemberlistFormat implements WireFormat {
  readonly transport: TransportName = 'udp'
  readonly gossipsLearntMembers = true
  readonly countsDeparted = true
  readonly #envelope: MemberlistEnvelope
  readonly #nodes = new MemberlistNodes()
  /** Unless the constructor got it, it is known from the first state sync on. */
  #application: Application | undefined
  /** From a member's last ack. Serf sends its network coordinate there. */
  #ackPayload: string | null = null

  constructor({ keys }: FormatOptions, application?: Application) {
    this.#application = application
    if (application?.varyMeta) this.#nodes.varyMeta = application.varyMeta
    this.#envelope = new MemberlistEnvelope(keys)
  }

  sizeOf(broadcast: Broadcast): number {
    return COMPOUND_BYTES + this.#encodeBroadcast(broadcast).length
  }

  roomBytes(kind: PeerMessage['kind'], { datagramBytesMax }: ProtocolConfig): number {
    const payloadBytes = kind === 'ack' ? (this.#ackPayload?.length ?? 0) : 0
    const usedBytes =
      this.#envelope.overheadBytes + COMPOUND_BYTES + BARE_BYTES[kind] + payloadBytes
    return datagramBytesMax - usedBytes
  }

  syncIntervalMs({ antiEntropyMs }: ProtocolConfig, members: number): number {
    return antiEntropyMs * (1 + Math.max(0, Math.ceil(Math.log2(members / SYNC_SCALE_MEMBERS))))
  }

  /** A member forgets the dead when its probes have gone round the list, which is half a round later on average. */
  retentionMs({ probeIntervalMs }: ProtocolConfig, members: number): number {
    return GOSSIP_TO_THE_DEAD_MS + (members * probeIntervalMs) / 2
  }

  announce(change: 'join' | 'leave', peer: Address): ApplicationBroadcast | undefined {
    return this.#application?.announce?.(change, peer)
  }

  publish(peer: Address, payload: string): ApplicationBroadcast {
    return (this.#application ?? applicationOf(NO_BYTES)).publish(peer, payload)
  }

  encode(envelope: Envelope): Uint8Array[] {
    const { kind, broadcasts } = envelope.message
    const parts = [
      ...this.#encodeBare(envelope),
      ...broadcasts.map((one) => this.#encodeBroadcast(one)),
    ]
    const incompressible = broadcasts.flatMap((one) =>
      !isMemberUpdate(one) && one.isIncompressible ? [one.bytes] : [],
    )
    return this.#envelope.wrapDatagrams(parts, {
      hasChecksum: kind === 'gossip',
      mayShrink: 2 * totalBytes(incompressible) < totalBytes(parts),
    })
  }

  decode(bytes: Uint8Array): PeerMessage | string {
    let bare: BareMessage = { kind: 'gossip' }
    const broadcasts: Broadcast[] = []
    for (const part of this.#envelope.unwrapDatagram(bytes)) {
      // A joiner sends hundreds of thousands of alive messages, so those are parsed only once.
      const message = part[0] === TYPES.alive ? ({ kind: 'alive' } as const) : readMessage(part)
      if (typeof message === 'string') return message
      fields.read(part, 1)
      if (message.kind === 'ack')
        this.#ackPayload = binaryOf(fields.bytes(FIELD.Payload)) ?? this.#ackPayload
      if ('sequence' in message) bare = message
      else broadcasts.push(...this.#readBroadcast(message.kind, part))
    }
    return { ...bare, broadcasts }
  }

  async serve(connection: Connection): Promise<string | undefined> {
    const { socket } = connection
    const request = await this.#receive(socket)
    if (typeof request === 'string') return request
    if (request?.kind === 'ping') {
      const ack = typed(TYPES.ack, pack({ Payload: null, SeqNo: request.sequence }))
      socket.write(this.#envelope.wrapStream(ack))
    } else if (request?.kind === 'state') {
      socket.write(this.#encodeState(connection.state(), request.isJoin))
      connection.merge(request.updates)
    }
    return undefined
  }

  async sync({ socket, state, merge }: Connection, isJoin: boolean): Promise<string | undefined> {
    socket.write(Buffer.concat([this.#envelope.labelHeader, this.#encodeState(state(), isJoin)]))
    const reply = await this.#receive(socket)
    if (typeof reply === 'string') return reply
    if (reply?.kind === 'state') merge(reply.updates)
    return undefined
  }

  /** `fields` holds the message. */
  #readBroadcast(kind: 'user' | 'alive' | 'suspect' | 'dead', part: Uint8Array): Broadcast[] {
    if (kind === 'user') {
      const bytes = part.subarray(1)
      this.#application?.hear?.(bytes)
      return [
        { key: '', bytes, ...(this.#application?.isMembership?.(bytes) && { isMembership: true }) },
      ]
    }
    const update =
      kind === 'alive' ? this.#nodes.readNode(fields) : this.#nodes.readFailure(kind, fields)
    return update === undefined ? [] : [update]
  }

  #encodeBare({ from, to, message }: Envelope): Uint8Array[] {
    if (!('sequence' in message)) return []
    const SeqNo = message.sequence
    const source = {
      SourceAddr: this.#nodes.describe(from).ip,
      SourceNode: this.#nodes.describe(from).name,
      SourcePort: portOf(from),
    }
    switch (message.kind) {
      case 'ping':
        return [typed(TYPES.ping, pack({ Node: this.#nodes.describe(to).name, SeqNo, ...source }))]
      case 'ping-req': {
        const { name: Node, ip: Target } = this.#nodes.describe(message.target)
        const Port = portOf(message.target)
        return [typed(TYPES.pingReq, pack({ Nack: true, Node, Port, SeqNo, ...source, Target }))]
      }
      case 'ack':
        return [typed(TYPES.ack, pack({ Payload: this.#ackPayload, SeqNo }))]
      case 'nack':
        return [typed(TYPES.nack, pack({ SeqNo }))]
    }
  }

  #encodeBroadcast(broadcast: Broadcast): Uint8Array {
    if (isMemberUpdate(broadcast)) return this.#nodes.message(broadcast)
    return Buffer.concat([typed(TYPES.user), broadcast.bytes])
  }

  #encodeState(members: readonly MemberUpdate[], isJoin: boolean): Uint8Array {
    const peers = members.filter(({ member }) => isPeerAddress(member))
    const userState = this.#application?.state(peers) ?? NO_BYTES
    const header = pack({ Join: isJoin, Nodes: members.length, UserStateLen: userState.length })
    const entries = members.map((update) => this.#nodes.entry(update)).join('')
    return this.#envelope.wrapStream(
      Buffer.concat([typed(TYPES.pushPull, header, entries), userState]),
    )
  }

  /** A plain stream has no length and stays open, so it is parsed whenever more arrives. Undefined if it ends early. */
  async #receive(socket: Socket): Promise<StreamMessage | string | undefined> {
    let buffer = Buffer.alloc(0)
    let size = 0
    for await (const chunk of socket.iterator({ destroyOnReturn: false })) {
      if (size + chunk.length > STREAM_BYTES_MAX) return 'a stream is too long'
      // Doubling keeps a state of megabytes from being copied for each chunk.
      if (size + chunk.length > buffer.length)
        buffer = Buffer.concat([buffer], 2 * size + chunk.length)
      size += chunk.copy(buffer, size)
      const plain = this.#envelope.unwrapStream(buffer.subarray(0, size))
      const message = plain instanceof Uint8Array ? this.#readStream(plain) : plain
      if (message !== undefined) return message
    }
    return undefined
  }

  /** Undefined if the message is incomplete. */
  #readStream(plain: Uint8Array): StreamMessage | string | undefined {
    if (!fields.read(plain, 1)) return "a stream is not in memberlist's format"
    if (fields.end === undefined) return undefined
    switch (plain[0]) {
      case TYPES.pushPull:
        return this.#readState(plain)
      case TYPES.ping:
        return { kind: 'ping', sequence: fields.uint(FIELD.SeqNo) ?? 0 }
      case TYPES.user:
        return { kind: 'user' }
      default:
        return `a stream of type ${plain[0]}`
    }
  }

  /** `fields` holds the header. */
  #readState(plain: Uint8Array): StreamMessage | undefined {
    const isJoin = fields.uint(FIELD.Join) === 1
    const userBytes = fields.uint(FIELD.UserStateLen) ?? 0
    const updates: MemberUpdate[] = []
    for (let left = fields.uint(FIELD.Nodes) ?? 0; left > 0; left--) {
      if (!fields.read(plain, fields.end ?? 0) || fields.end === undefined) return undefined
      const update = this.#nodes.readNode(fields)
      if (update !== undefined) updates.push(update)
    }
    const userState = plain.subarray(fields.end).subarray(0, userBytes)
    if (userState.length < userBytes) return undefined
    this.#application ??= applicationOf(userState)
    this.#nodes.mustNameByAddress = this.#application.announce !== undefined
    this.#application.merge(userState)
    return { kind: 'state', isJoin, updates }
  }
}

function totalBytes(parts: readonly Uint8Array[]): number {
  return parts.reduce((sum, { length }) => sum + length, 0)
}
