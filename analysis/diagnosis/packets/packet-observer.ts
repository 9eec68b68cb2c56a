/**
 * The packet observer of `explain`, `watch` and `run`. It takes each packet once, in time order, decodes it, and hands
 * the messages to the trackers of probes, members, names and rejections.
 */
import { type Connection, Connections, type Side } from '../../readers/decoders/connections.ts'
import type { Decoded, Decoder, Message, PingMessage } from '../../readers/decoders/decoder.ts'
import type { MemberState } from '../../readers/memberlist/stream.ts'
import { portOf } from '../../readers/packets/address.ts'
import type { Packet, Sighting } from '../../readers/packets/packet.ts'
import { RecentMap } from '../../readers/packets/recent-map.ts'
import { connectionOutcome, connectionPurpose } from './connection-outcome.ts'
import { Endpoints, joinerOf } from './endpoints.ts'
import { type EvidenceSink, MEMBERS_MAX } from './evidence.ts'
import { type Delivery, MemberTable } from './member-table.ts'
import { NameTracker } from './name-tracker.ts'
import { PacketCounts } from './packet-counts.ts'
import type { Ping } from './ping.ts'
import { probeEvidence } from './probe-evidence.ts'
import { type ProbeListener, ProbeTracker } from './probe-tracker.ts'
import { Rejections } from './rejections.ts'
import { Saturation } from './saturation.ts'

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
  readonly #synced = new RecentMap<string, true>(MEMBERS_MAX)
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
      onSettled: (ping) => this.#settle(ping),
      onDirectAck: (ping, ack, isSettled) => this.#directAck(ping, ack, isSettled),
    })
    this.#connections = new Connections(decoders, {
      onMessage: (connection, sender, seen) => this.#streamMessage(connection, sender, seen),
      onEnd: (connection, ageNs) => this.#endConnection(connection, ageNs),
    })
  }

  add(packet: Packet, seen: Sighting): void {
    this.advance(seen.sentNs, false)
    if (packet.protocol === 'tcp') this.#connections.add(packet, seen)
    else if (packet.icmp === undefined) this.#udp(packet, seen)
    else this.#icmp(packet, seen)
  }

  /** All packets up to `nowNs` have been added. `isEnd`: the capture stops there. */
  advance(nowNs: number, isEnd: boolean): void {
    this.probes.advance(nowNs, isEnd)
    this.#connections.advance(nowNs, isEnd)
    this.#rejections.advance(nowNs)
  }

  /** How many alive members took part in no periodic state sync, which is what tests TCP and large packets. */
  unsyncedMembers(): number {
    return [...this.members.statuses(-Infinity)].filter(
      ([address, status]) => status === 'alive' && !this.#synced.get(address),
    ).length
  }

  #icmp({ from, to, icmp }: Packet, seen: Sighting): void {
    const observer = this.#endpoints.memberAt(from, seen.inside?.from)
    const subject = this.#endpoints.memberAt(to, seen.inside?.to)
    const isGossip = this.#endpoints.has(observer) && this.#endpoints.has(subject)
    this.counts.add(isGossip ? 'understood' : 'unrelated', 1)
    if (isGossip && icmp === 'port-unreachable')
      this.#report({ kind: 'port-closed', observer, subject }, seen)
  }

  #udp(packet: Packet, seen: Sighting): void {
    const from = this.#endpoints.memberAt(packet.from, seen.inside?.from)
    const to = this.#endpoints.memberAt(packet.to, seen.inside?.to)
    let datagram: Datagram | undefined
    for (const decoder of this.#decoders) {
      const decoded = decoder.datagram(packet.payload, from, to)
      const isRead = decoded.messages.length > 0 || decoded.problem === undefined
      if (isRead || !datagram)
        datagram = { from, to, decoded, decoder, sizeBytes: packet.length, seen }
      if (isRead) break
    }
    if (datagram === undefined || !this.#isGossip(datagram)) {
      this.counts.add('unrelated', 1)
      return
    }
    const isTruncated = packet.payload.length < packet.length
    this.counts.datagram(datagram.decoded, datagram.decoder, isTruncated)
    this.saturation.add(datagram.decoded, packet.length, seen.sentNs)
    const first = datagram.decoded.messages[0]
    if (first?.kind === 'ping' && first.source !== undefined) {
      const sender = this.#advertise(packet.from, first.source.address, seen)
      if (sender !== from) datagram = { ...datagram, from: sender }
    }
    this.#datagram(datagram, isTruncated)
  }

  /** Any bytes can look like application data or ciphertext, so those count only between gossip ports. */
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
  #advertise(source: string, advertised: string, seen: Sighting): string {
    if (advertised === seen.inside?.from) return advertised
    const member = this.#endpoints.advertise(source, advertised)
    if (source !== advertised)
      this.#report({ kind: 'advertises', observer: source, subject: advertised }, seen)
    return member
  }

  #datagram(datagram: Datagram, isTruncated: boolean): void {
    const { from, to, decoded, seen } = datagram
    const { messages, problem, encryption } = decoded
    if (messages.length > 0 && messages[0]?.kind !== 'ack') {
      this.#endpoints.add(from)
      this.#endpoints.add(to)
    }
    const isReply =
      problem === undefined ? messages[0]?.kind === 'ack' : this.probes.unreadable(from, to)
    if (!isTruncated && (messages.length > 0 || encryption !== undefined)) {
      this.#rejections.datagram(from, to, decoded, isReply, seen)
    }
    for (const message of messages) this.#message(message, datagram)
    this.#listener.onDatagram?.(datagram)
  }

  #message(message: Message, datagram: Datagram): void {
    const { from, to, seen } = datagram
    switch (message.kind) {
      case 'ping':
        this.#ping(message, datagram)
        break
      case 'ping-req':
        this.probes.pingRequest(from, to, message.sequence, message.target, seen)
        break
      case 'ack':
      case 'nack':
        this.probes.reply(message.kind, from, to, message.sequence, seen)
        break
      case 'update':
        if (message.name && message.status === 'alive')
          this.#names.mention(from, message.name, message.member, seen)
        this.members.update(message, datagram)
    }
  }

  #ping(message: PingMessage, { from, to, decoder, seen }: Datagram): void {
    const { name, source, sequence } = message
    if (source) this.#names.use(source.name, source.address, seen)
    if (name) this.#names.mention(from, name, to, seen)
    this.members.see(name || to, to, seen.sentNs)
    if (decoder.countsPings) this.members.countPing(source?.name ?? from, from, sequence, seen)
    else this.members.see(from, from, seen.sentNs)
    this.probes.ping(from, to, message, seen)
  }

  #settle(ping: Ping): void {
    const evidence = probeEvidence(ping, this.probes.isOneSided || this.probes.missedPings > 0)
    if (evidence !== undefined) this.#report(evidence, ping.transit)
    this.#names.checkTarget(ping)
    this.#listener.onSettled?.(ping)
  }

  #directAck(ping: Ping, ack: Sighting, isSettled: boolean): void {
    const { prober: observer, target: subject, transit } = ping
    if (isSettled) {
      this.#report(
        { kind: 'late-ack', observer, subject, rttS: (ack.sentNs - transit.sentNs) / 1e9 },
        transit,
      )
    }
    this.#listener.onDirectAck?.(ping, ack, isSettled)
  }

  #streamMessage(connection: Connection, sender: Side, seen: Sighting): void {
    const { decoded, stream } = sender
    const { decoder } = connection
    if (decoded === undefined || decoder === undefined) return
    const [client, server] = this.#membersOf(connection)
    if (decoded.framedBy !== undefined) {
      this.#datagram(
        { from: client, to: server, decoded, decoder, sizeBytes: stream.sent, seen },
        false,
      )
      return
    }
    const [message] = decoded.messages
    const request = connection.client.decoded?.messages[0]
    if (message?.kind === 'ping') this.probes.tcpPing(client, server, message, seen)
    // The prober closes the connection at its deadline.
    if (message?.kind === 'ack' && request && connection.client.closedNs === undefined) {
      this.probes.tcpAck(client, message.sequence, seen)
    }
    if (message?.kind !== 'state-sync') return
    const isReply = sender === connection.server
    const joiner = isReply ? undefined : joinerOf(connection)
    if (joiner) this.#names.use(joiner.name, joiner.address, seen)
    if (isReply && request?.kind === 'state-sync')
      this.#names.compare(server, message.members, request.members, seen)
    const [from, to] = isReply ? [server, client] : [client, server]
    this.#memberList(message.members, { from, to, decoder, seen })
  }

  #memberList(members: readonly MemberState[], delivery: Delivery): void {
    const { from: sender, seen } = delivery
    for (const { name, address, status, incarnation } of members) {
      if (status !== 'alive') continue
      this.#endpoints.add(address)
      this.#names.mention(sender, name, address, seen)
      // Unlike gossip, a list can be arbitrarily stale. Only a higher incarnation is certainly newer.
      if (incarnation <= this.members.see(name, address, seen.sentNs).incarnation) continue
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
    // An unreadable reply may be an error. And where successes cannot be seen, failures alone would mislead.
    const { understood, unread } = this.counts.datagrams
    if (outcome === 'ok' ? !isReadable : this.probes.isOneSided || (understood === 0 && unread > 0))
      return
    if (purpose === 'sync') for (const member of [observer, subject]) this.#synced.set(member, true)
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
