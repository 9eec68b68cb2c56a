/**
 * Reduces IP packets to the messages between hosts: datagrams, and messages on TCP connections. An excerpt of each payload
 * is kept in memory, until the log is trimmed.
 */
import type { Transfer } from '../../../analysis/metrics/inference/infer-cycles.ts'
import { firstByteOf } from '../../../analysis/metrics/inference/pair-messages.ts'
import { hostOf } from '../../../analysis/readers/packets/address.ts'
import { uint8, uint32 } from '../../../analysis/readers/packets/bytes.ts'
import { EncryptedHttp2 } from '../../../analysis/readers/packets/encrypted-http2.ts'
import { type Framing, framingOf } from '../../../analysis/readers/packets/framing.ts'
import { IpReader } from '../../../analysis/readers/packets/ip-reader.ts'
import { excerptOf, type MessagePart } from '../../../analysis/readers/packets/message-part.ts'
import { type Packet, TCP_FLAGS } from '../../../analysis/readers/packets/packet.ts'
import { RecentMap } from '../../../analysis/readers/packets/recent-map.ts'
import { UNKNOWN_MEMBER } from '../../../analysis/records/traffic.ts'
import type { SeenPacket } from '../../network/packet-reader.ts'
import { Connection, type Exchange, withoutOtherSteps } from './connection-set-up.ts'
import { withoutControlFrames } from './control-frames.ts'
import { BURST_GAP_NS, joined } from './split-messages.ts'
import { TcpFlow } from './tcp-flow.ts'
import { type LoggedTransfer, portsNamedIn } from './unknown-senders.ts'

type MutableTransfer = { -readonly [Field in keyof LoggedTransfer]: LoggedTransfer[Field] }

/** One direction of a TCP connection, and its messages that may go on. */
type Direction = {
  readonly flow: TcpFlow
  /** The write whose last segment has not been sent yet. */
  open: MutableTransfer | undefined
  messageCount: number
  /** The last write, if the next one may continue its message. */
  unfinished: MutableTransfer | undefined
  /** Where a framing marks the messages: the last one of each call. */
  calls?: RecentMap<number, MutableTransfer>
}

const FLOWS_MAX = 65_536
const CALLS_MAX = 32
const PUSH = 8
/** A later close may follow other work. If the recipient does not wait for it, that time would be missing from the RTT. */
const CLOSE_NS = 120_000
/** Three writes and a close, with no work between them, take less than this. */
const ONE_SEND_NS = 500_000
/** The first datagram of a QUIC client has a long header with version 1 or 2, and is padded to this size. */
const QUIC = { longHeader: 0xc0, versions: [1, 0x6b3343cf], initialBytesMin: 1200 }

export class TransferLog {
  readonly #ip = new IpReader()
  readonly #directions = new RecentMap<string, Direction>(FLOWS_MAX)
  /** By connection. */
  readonly #framings = new RecentMap<string, Framing>(FLOWS_MAX)
  readonly #encrypted = new RecentMap<string, EncryptedHttp2>(FLOWS_MAX)
  readonly #quicConnections = new RecentMap<string, true>(FLOWS_MAX)
  /** The connections whose opening was seen, under the key of each direction. */
  readonly #ends = new RecentMap<string, { connection: Connection; isServer: boolean }>(FLOWS_MAX)
  readonly #exchanges = new WeakMap<Transfer, Exchange>()
  #transfers: Record<Packet['protocol'], MutableTransfer[]> = { udp: [], tcp: [] }

  get count(): number {
    return this.#transfers.udp.length + this.#transfers.tcp.length
  }

  /** The busier transport. The other one is used for joins and state syncs. */
  get transport(): Packet['protocol'] {
    return this.#transfers.udp.length >= this.#transfers.tcp.length ? 'udp' : 'tcp'
  }

  get datagrams(): readonly LoggedTransfer[] {
    return this.#transfers.udp
  }

  /** Without handshakes, and without the receipts on short connections. */
  get writes(): readonly LoggedTransfer[] {
    return withoutOtherSteps(withoutControlFrames(this.#transfers.tcp), this.#exchanges)
  }

  /** `decoded` takes the place of the payload. */
  add({ bytes, sentNs, arrivesNs, ends }: SeenPacket, decoded?: string): void {
    const packet = this.#ip.read(bytes, sentNs / 1e9)
    if (typeof packet === 'string' || packet.icmp !== undefined) return
    const { from, to } = ends ?? { from: hostOf(packet.from), to: hostOf(packet.to) }
    const content = decoded ?? excerptOf(packet.payload)
    const transfer: MutableTransfer = { from, to, sentNs, arrivesNs, bytes: packet.length, content }
    if (from === UNKNOWN_MEMBER) transfer.numbers = portsNamedIn(packet.payload)
    if (from === UNKNOWN_MEMBER || to === UNKNOWN_MEMBER) transfer.connection = connectionOf(packet)
    if (packet.protocol === 'udp') this.#addDatagram(packet, transfer)
    else if (packet.length > 0) this.#addSegment(packet, transfer)
    else if ((packet.flags & (TCP_FLAGS.syn | TCP_FLAGS.ack)) === TCP_FLAGS.syn) this.#open(packet)
    else if (packet.flags & (TCP_FLAGS.fin | TCP_FLAGS.rst)) this.#close(packet, transfer)
    else this.#directions.get(`${packet.to} ${packet.from}`)?.flow.acknowledge(packet, transfer)
  }

  /** Keeps no more than the last `countMax` of each transport, and none sent before `sinceNs`. */
  trim(sinceNs: number, countMax: number): void {
    const recent = (transfers: Transfer[]): Transfer[] =>
      transfers.slice(-countMax).filter(({ sentNs }) => sentNs >= sinceNs)
    const tcp = recent(this.#transfers.tcp)
    const kept = new Set(tcp)
    // Flows and connections outlive the log, and still refer to their writes.
    for (const write of this.#transfers.tcp) if (!kept.has(write)) write.content = undefined
    this.#transfers = { udp: recent(this.#transfers.udp), tcp }
  }

  #addDatagram(packet: Packet, datagram: MutableTransfer): void {
    const connection = connectionOf(packet)
    const { payload, length } = packet
    const isQuicInitial =
      length >= QUIC.initialBytesMin &&
      uint8(payload, 0) >= QUIC.longHeader &&
      QUIC.versions.includes(uint32(payload, 1))
    if (isQuicInitial) this.#quicConnections.set(connection, true)
    if (this.#quicConnections.get(connection)) datagram.isQuic = true
    this.#transfers.udp.push(datagram)
  }

  #open(packet: Packet): void {
    const { from, to } = packet
    const connection = new Connection()
    this.#framings.delete(connectionOf(packet))
    this.#encrypted.delete(connectionOf(packet))
    for (const key of [`${from} ${to}`, `${to} ${from}`]) {
      this.#ends.set(key, { connection, isServer: key !== `${from} ${to}` })
      this.#directions.delete(key)
    }
  }

  /**
   * If a connection carries only one message, as dskit's do, its recipient reads up to the close, which completes the message.
   * Its writes and its close count as one send, unless they are far apart.
   */
  #close({ from, to }: Packet, { sentNs, arrivesNs }: Transfer): void {
    this.#ends.get(`${from} ${to}`)?.connection.close()
    const direction = this.#directions.get(`${from} ${to}`)
    const write = direction?.unfinished
    if (direction?.messageCount !== 1 || !write || this.#directions.get(`${to} ${from}`)) return
    direction.unfinished = undefined
    if (write.arrivesNs === null || arrivesNs === null || sentNs - write.sentNs > CLOSE_NS) return
    // A recipient that has already written back did not wait for the close.
    const { tcp } = this.#transfers
    const isAnswered = tcp
      .slice(tcp.lastIndexOf(write))
      .some((one) => one.from === write.to && one.to === write.from)
    if (isAnswered) return
    const beganNs = firstByteOf(write)
    const isOneSend = sentNs - beganNs <= ONE_SEND_NS
    Object.assign(write, { beganNs: isOneSend ? undefined : beganNs, sentNs, arrivesNs })
  }

  #addSegment(packet: Packet, segment: MutableTransfer): void {
    const key = `${packet.from} ${packet.to}`
    const known = this.#directions.get(key)
    const direction = known?.flow.has(packet)
      ? known
      : this.#directions.set(key, {
          flow: new TcpFlow(packet.sequence),
          open: undefined,
          unfinished: undefined,
          messageCount: 0,
        })
    const { sentNs, arrivesNs } = segment
    if (direction.flow.isRetransmission(packet)) {
      direction.flow.retransmit(packet, arrivesNs)
      return
    }
    const hold = direction.flow.advance(packet, { sentNs, arrivesNs })
    if (hold) Object.assign(segment, { beganNs: hold.sinceNs, delayedAckNs: hold.delayedAckNs })
    segment.connection = connectionOf(packet)
    segment.isFromServer = this.#ends.get(key)?.isServer
    if (EncryptedHttp2.isOfferedIn(packet))
      this.#encrypted.set(segment.connection, new EncryptedHttp2())
    segment.frames = this.#encrypted.get(segment.connection)?.guess(packet)
    const parts = this.#framingOf(packet)?.read(packet, sentNs)
    if (parts === undefined) this.#addWrite(packet, segment, direction)
    for (const part of parts ?? []) this.#addPart(packet, segment, direction, part)
  }

  #framingOf(packet: Packet): Framing | undefined {
    const connection = connectionOf(packet)
    const framing = this.#framings.get(connection) ?? framingOf(packet)
    return framing && this.#framings.set(connection, framing)
  }

  #addPart(packet: Packet, segment: Transfer, direction: Direction, part: MessagePart): void {
    const { call, method, status, length: bytes, content } = part
    direction.calls ??= new RecentMap(CALLS_MAX)
    const own = {
      ...segment,
      bytes,
      content,
      method,
      status,
      call: `${segment.connection} ${call}`,
    }
    const message =
      method === undefined ? direction.calls.get(call) : direction.calls.set(call, own)
    if (message === undefined) return
    if (message === own) this.#transfers.tcp.push(own)
    // A segment's hold counts once, however many parts of a message it has.
    else if (message.arrivesNs === own.arrivesNs) extend(message, { ...own, delayedAckNs: 0 })
    else extend(message, own)
    direction.flow.deliver(message, packet, segment.arrivesNs)
  }

  #addWrite(packet: Packet, segment: MutableTransfer, direction: Direction): void {
    const { from, to, flags } = packet
    const connection = this.#ends.get(`${from} ${to}`)?.connection
    const reverse = this.#directions.get(`${to} ${from}`)
    if (reverse !== undefined) reverse.unfinished = undefined
    const { open, unfinished } = direction
    const isInBurst =
      unfinished && !segment.frames && firstByteOf(segment) - unfinished.sentNs <= BURST_GAP_NS
    const write = open ?? (isInBurst ? unfinished : segment)
    if (write === segment) {
      direction.messageCount += 1
      this.#transfers.tcp.push(write)
      if (connection) this.#exchanges.set(write, connection.add(write))
    } else extend(write, open ? { ...segment, sentNs: write.sentNs } : segment)
    // The first burst of writes on a connection is one message. `split-messages.ts` decides about the others, from all of the traffic.
    direction.unfinished = direction.messageCount === 1 && connection ? write : undefined
    direction.flow.deliver(write, packet, segment.arrivesNs)
    direction.open = flags & PUSH ? undefined : write
  }
}

function extend(message: MutableTransfer, next: Transfer): void {
  Object.assign(message, joined(message, next))
}

function connectionOf({ from, to }: Packet): string {
  return from < to ? `${from} ${to}` : `${to} ${from}`
}
