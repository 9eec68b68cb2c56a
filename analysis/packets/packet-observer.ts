/**
 * The packet observer of `explain`, `watch` and `run`. It takes each packet once, in time order, decodes it, and hands
 * the messages to the trackers of probes, members, names and rejections.
 */
import {
  type Connection,
  type ConnectionEnd,
  Connections,
} from '../readers/decoders/connections.ts'
import type { Decoded, Decoder, Message, PingMessage } from '../readers/decoders/decoder.ts'
import type { MemberState } from '../readers/memberlist/stream.ts'
import { portOf } from '../readers/packets/address.ts'
import type { Packet, Sighting } from '../readers/packets/packet.ts'
import { RecentMap } from '../readers/packets/recent-map.ts'
import { connectionOutcome, connectionPurpose } from './connection-outcome.ts'
import { Endpoints, joinerOf } from './endpoints.ts'
import { type EvidenceSink, MEMBERS_MAX } from './evidence.ts'
import { type Delivery, MemberTable } from './member-table.ts'
import { NameTracker } from './name-tracker.ts'
import { PacketCounts, Saturation } from './packet-counts.ts'
import { type Ping, probeEvidence } from './ping.ts'
import { type ProbeListener, ProbeTracker } from './probe-tracker.ts'
import { Rejections } from './rejections.ts'

/** A decoded datagram between two members. */
export type Datagram = Delivery & { readonly decoded: Decoded; readonly sizeBytes: number }

export type ObserverListener = Partial<ProbeListener> & {
  readonly onEvidence?: EvidenceSink
  readonly onDatagram?: (datagram: Datagram) => void
}

const MDNS_PORT = 5353

export class PacketObserver {
  readonly counts = new PacketCounts()
  readonly saturation = new Saturation()
  readonly probes: ProbeTracker
  readonly members: MemberTable
  readonly #syncedMembers = new RecentMap<string, true>(MEMBERS_MAX)
  readonly #decoders: readonly Decoder[]
  readonly #listener: ObserverListener
  readonly #report: EvidenceSink
  readonly #endpoints: Endpoints
  readonly #names: NameTracker
  readonly #rejections: Rejections
  readonly #connections: Connections

  /** `ports` carry gossip in addition to the decoders' defaults. Readable gossip is recognized on any port. */
  constructor(
    decoders: readonly Decoder[],
    listener: ObserverListener,
    ports: readonly number[] = [],
  ) {
    this.#decoders = decoders
    this.#listener = listener
    this.#report = listener.onEvidence ?? (() => {})
    this.#endpoints = new Endpoints([...ports, ...decoders.flatMap((one) => one.defaultPorts)])
    this.#names = new NameTracker(this.#report)
    this.#rejections = new Rejections(this.#report)
    this.members = new MemberTable(this.#report)
    this.probes = new ProbeTracker({
      onCycle: (ping, closedNs) => listener.onCycle?.(ping, closedNs),
      onSettled: (ping) => this.#onSettled(ping),
      onDirectAck: (ping, ack, isSettled) => this.#onDirectAck(ping, ack, isSettled),
    })
    this.#connections = new Connections(decoders, {
      onMessage: (connection, sender, timing) => this.#onStreamMessage(connection, sender, timing),
      onEnd: (connection, ageNs) => this.#endConnection(connection, ageNs),
    })
  }

  add(packet: Packet, timing: Sighting): void {
    this.advance(timing.sentNs, false)
    if (packet.protocol === 'tcp') this.#connections.add(packet, timing)
    else if (packet.icmp === undefined) this.#onUdp(packet, timing)
    else this.#onIcmp(packet, timing)
  }

  /** All packets up to `nowNs` have been added. `isEnd`: the capture stops there. */
  advance(nowNs: number, isEnd: boolean): void {
    this.probes.advance(nowNs, isEnd)
    this.#connections.advance(nowNs, isEnd)
    this.#rejections.advance(nowNs)
  }

  /**
   * The number of alive members with no captured periodic state sync. Only a sync shows that TCP and large packets
   * work.
   */
  unsyncedMembers(): number {
    return [...this.members.statuses(-Infinity)].filter(
      ([address, status]) => status === 'alive' && !this.#syncedMembers.get(address),
    ).length
  }

  #onIcmp({ from, to, icmp }: Packet, timing: Sighting): void {
    const observer = this.#endpoints.memberAt(from, timing.inside?.from)
    const subject = this.#endpoints.memberAt(to, timing.inside?.to)
    const isGossip = this.#endpoints.has(observer) && this.#endpoints.has(subject)
    this.counts.add(isGossip ? 'understood' : 'unrelated', 1)
    if (isGossip && icmp === 'port-unreachable')
      this.#report({ kind: 'port-closed', observer, subject }, timing)
  }

  #onUdp(packet: Packet, timing: Sighting): void {
    const from = this.#endpoints.memberAt(packet.from, timing.inside?.from)
    const to = this.#endpoints.memberAt(packet.to, timing.inside?.to)
    const isTruncated = packet.payload.length < packet.length
    let datagram: Datagram | undefined
    for (const decoder of this.#decoders) {
      const decoded = decoder.datagram(packet.payload, from, to, isTruncated)
      const isRead = decoded.messages.length > 0 || decoded.problem === undefined
      if (isRead || !datagram)
        datagram = { from, to, decoded, decoder, sizeBytes: packet.length, seen: timing }
      if (isRead) break
    }
    if (datagram === undefined || !this.#isGossip(datagram)) {
      this.counts.add('unrelated', 1)
      return
    }
    this.counts.datagram(datagram.decoded, datagram.decoder, isTruncated)
    this.saturation.add(datagram.decoded, packet.length, timing.sentNs)
    const first = datagram.decoded.messages[0]
    if (first?.kind === 'ping' && first.source !== undefined) {
      const sender = this.#advertise(packet.from, first.source.address, timing)
      if (sender !== from) datagram = { ...datagram, from: sender }
    }
    this.#onDatagram(datagram, isTruncated)
  }

  /**
   * Whether the datagram is gossip. Arbitrary bytes can look like application data or ciphertext, so a datagram with no
   * decoded message counts only if its ports suggest gossip.
   */
  #isGossip({ from, to, decoded }: Datagram): boolean {
    if (decoded.messages.length > 0 || this.#endpoints.mayGossip(to)) return true
    const port = portOf(to)
    return (
      decoded.encryption !== undefined &&
      port === portOf(from) &&
      port >= 1024 &&
      port !== MDNS_PORT
    )
  }

  /** Returns the sender's member address. */
  #advertise(source: string, advertised: string, timing: Sighting): string {
    if (advertised === timing.inside?.from) return advertised
    const member = this.#endpoints.advertise(source, advertised)
    if (source !== advertised)
      this.#report({ kind: 'advertises', observer: source, subject: advertised }, timing)
    return member
  }

  #onDatagram(datagram: Datagram, isTruncated: boolean): void {
    const { from, to, decoded, seen: timing } = datagram
    const { messages, problem, encryption } = decoded
    if (messages.length > 0 && messages[0]?.kind !== 'ack') {
      this.#endpoints.add(from)
      this.#endpoints.add(to)
    }
    const isReply =
      problem === undefined ? messages[0]?.kind === 'ack' : this.probes.unreadable(from, to)
    if (!isTruncated && (messages.length > 0 || encryption !== undefined)) {
      this.#rejections.datagram(from, to, decoded, isReply, timing)
    }
    for (const message of messages) this.#onMessage(message, datagram)
    this.#listener.onDatagram?.(datagram)
  }

  #onMessage(message: Message, datagram: Datagram): void {
    const { from, to, seen: timing } = datagram
    switch (message.kind) {
      case 'ping':
        this.#onPing(message, datagram)
        break
      case 'ping-req':
        this.probes.pingRequest(from, to, message.sequence, message.target, timing)
        break
      case 'ack':
      case 'nack':
        this.probes.reply(message.kind, from, to, message.sequence, timing)
        break
      case 'update':
        if (message.name && message.status === 'alive')
          this.#names.mention(from, message.name, message.member, timing)
        this.members.update(message, datagram)
    }
  }

  #onPing(message: PingMessage, { from, to, decoder, seen: timing }: Datagram): void {
    const { name, source, sequence } = message
    if (source) this.#names.use(source.name, source.address, timing)
    if (name) this.#names.mention(from, name, to, timing)
    this.members.see(name || to, to, timing.sentNs)
    if (decoder.countsPings) this.members.countPing(source?.name ?? from, from, sequence, timing)
    else this.members.see(from, from, timing.sentNs)
    this.probes.ping(from, to, message, timing)
  }

  #onSettled(ping: Ping): void {
    const evidence = probeEvidence(ping, this.probes.isOneSided || this.probes.missedPings > 0)
    if (evidence !== undefined) this.#report(evidence, ping.transit)
    this.#names.checkTarget(ping)
    this.#listener.onSettled?.(ping)
  }

  #onDirectAck(ping: Ping, ack: Sighting, isSettled: boolean): void {
    const { prober: observer, target: subject, transit } = ping
    if (isSettled) {
      this.#report(
        { kind: 'late-ack', observer, subject, rttS: (ack.sentNs - transit.sentNs) / 1e9 },
        transit,
      )
    }
    this.#listener.onDirectAck?.(ping, ack, isSettled)
  }

  #onStreamMessage(connection: Connection, sender: ConnectionEnd, timing: Sighting): void {
    const { decoded, stream } = sender
    const { decoder } = connection
    if (decoded === undefined || decoder === undefined) return
    const [client, server] = this.#membersOf(connection)
    if (decoded.framedBy !== undefined) {
      this.#onDatagram(
        { from: client, to: server, decoded, decoder, sizeBytes: stream.sent, seen: timing },
        false,
      )
      return
    }
    const [message] = decoded.messages
    const request = connection.client.decoded?.messages[0]
    if (message?.kind === 'ping') this.probes.tcpPing(client, server, message, timing)
    // The prober closes the connection at its deadline, so an ack after the close does not count.
    if (message?.kind === 'ack' && request && connection.client.closedNs === undefined) {
      this.probes.tcpAck(client, message.sequence, timing)
    }
    if (message?.kind !== 'state-sync') return
    const isReply = sender === connection.server
    const joiner = isReply ? undefined : joinerOf(connection)
    if (joiner) this.#names.use(joiner.name, joiner.address, timing)
    if (isReply && request?.kind === 'state-sync')
      this.#names.compare(server, message.members, request.members, timing)
    const [from, to] = isReply ? [server, client] : [client, server]
    this.#onMemberList(message.members, { from, to, decoder, seen: timing })
  }

  #onMemberList(members: readonly MemberState[], delivery: Delivery): void {
    const { from: sender, seen: timing } = delivery
    for (const { name, address, status, incarnation } of members) {
      if (status !== 'alive') continue
      this.#endpoints.add(address)
      this.#names.mention(sender, name, address, timing)
      // Unlike gossip, a list can be arbitrarily stale. Only a higher incarnation is certainly newer.
      if (incarnation <= this.members.see(name, address, timing.sentNs).incarnation) continue
      this.members.update({ kind: 'update', member: address, status, incarnation, name }, delivery)
    }
  }

  #endConnection(connection: Connection, ageNs: number): void {
    const [observer, subject] = this.#membersOf(connection)
    const purpose = connectionPurpose(connection)
    if (purpose === 'unknown' && !this.#endpoints.mayGossip(subject)) {
      this.counts.add('unrelated', connection.packets)
      return
    }
    const outcome = connectionOutcome(connection, ageNs)
    const isRejected = this.#rejections.connection(connection, observer, subject)
    const isReadable = this.counts.connection(connection, this.#endpoints.has(subject))
    if (isRejected || outcome === undefined) return
    // A SYN that was never retransmitted may have had a reply that the capture dropped.
    if (connection.packets === 1 && this.probes.missedPings > 0) return
    // Skip a success that could not be decoded, because the reply may be an error. Skip a failure if the capture cannot
    // show successes, because failures alone would be misleading.
    const { understood, unread } = this.counts.datagrams
    if (outcome === 'ok' ? !isReadable : this.probes.isOneSided || (understood === 0 && unread > 0))
      return
    if (purpose === 'sync')
      for (const member of [observer, subject]) this.#syncedMembers.set(member, true)
    this.#report({ kind: 'stream', observer, subject, purpose, outcome }, connection.opened)
  }

  #membersOf(connection: Connection): [client: string, server: string] {
    const { server, opened } = connection
    return [
      this.#endpoints.clientOf(connection),
      this.#endpoints.memberAt(server.address, opened.inside?.to),
    ]
  }
}
