/**
 * Forwards packets between virtual hosts: reads each packet, applies the network conditions, and delivers the packet
 * when it is due. Each call to `turn` handles a batch of pending packets, and the thread sleeps between calls. For a
 * packet to a host on another switch, this switch decides whether and when it arrives, and the receiving switch applies
 * the remaining delay.
 *
 * While the kernel forwards (router.ts), `observe` replaces `turn`, and counts and logs the packets. It
 * delivers only those that a router does not: broadcast, multicast, and packets whose TTL has run out.
 */
import { type MemberTraffic, noTraffic } from '../../../analysis/records/traffic.ts'
import type { Protocol } from '../conditions/conditions.ts'
import { describeFate } from '../conditions/describe-fate.ts'
import { type Inbox, InFlight } from '../conditions/in-flight.ts'
import { NetworkConditions, type Release } from '../conditions/network-conditions.ts'
import { APART_MS, type Fate, type Link, ON_HOLD } from '../conditions/packet-fate.ts'
import { DamageLog, type Mutation } from '../damage/damage-log.ts'
import { addressBytes, isGroupAddress, PEER_HOSTS, peerHost, VACANT_HOST } from '../lan.ts'
import type { Contacts, NetworkUsage } from '../messages.ts'
import { ContactLog } from './contact-log.ts'
import { ForwardingDelay } from './forwarding-delay.ts'
import { type PacketLog, WAIT_FOR_ROOM } from './packet-log.ts'
import { BATCH_PACKETS, FRAMES, type PacketRing, readingDelayMs } from './packet-ring.ts'
import { PacketStore, type Slot } from './packet-store.ts'
import { type LinkAddress, SENDS_MAX, SendBatch } from './send-batch.ts'
import type { SwitchClock } from './switch-clock.ts'
import type { Tunnel } from './tunnel.ts'

/**
 * The most packets per turn, which is as many as one system call sends. A longer turn would delay its first packets.
 */
const TURN_PACKETS = SENDS_MAX
/** Offsets in an IPv4 header. */
const TTL = 8
const PROTOCOL = 9
const SOURCE = 12
const DESTINATION = 16
/** Protocols for a single link send with one of these TTLs. A receiver can check that the highest was not lowered. */
const [TTL_MIN, TTL_MAX] = [1, 255]
const NOT_HELD = { p50: 0, p99: 0, max: 0 }
const NO_HOST = 'no such host'
const PROTOCOLS: Readonly<Record<number, Protocol>> = { 6: 'tcp', 17: 'udp' }

export type Host = {
  readonly address: string
  /** The switch's end of the host's link. */
  readonly interfaceIndex: number
  readonly link: LinkAddress
  /** Whether the host's traffic is exempt from network conditions and is not counted. True for gateways. */
  readonly isExempt: boolean
  /** It has the addresses of all scripted peers. Conditions apply to it, but it is not a member. */
  readonly hasPeers?: boolean
}

/** Any host, on this switch or another. Hosts are numbered in the order in which they were added. */
type KnownHost = {
  readonly address: string
  readonly number: number
  readonly inbox: Inbox<DelayedPacket>
}

/** A host attached to this switch, with its forwarding state. */
type Port = KnownHost &
  Host & {
    /** Always null, for a host on this switch. In a `Neighbour`, this field is the index of the host's switch. */
    readonly wire: null
    /** The links to other hosts, by their numbers. */
    readonly links: Link[]
    /** The arrival time of the last packet from each host on another switch, by address. */
    readonly lastArrivalMs: Map<number, number>
    readonly logInterface: number
    readonly sent: MemberTraffic
    readonly received: MemberTraffic
    readonly contactLog: ContactLog
  }

/** A host on another switch. */
type Neighbour = KnownHost & { readonly wire: number; readonly isExempt: false }

type DelayedPacket = {
  readonly to: Port
  readonly slot: Slot
  readonly sizeBytes: number
  readonly copies: number
  /**
   * True if the end of a `hold` or `replay` released the packet. Such packets are all due at once, so their lateness
   * does not indicate overload.
   */
  readonly isReleased?: boolean
}

type Arrival = { readonly atMs: number; readonly copies: number }

type Packet = {
  readonly bytes: Buffer
  readonly start: number
  readonly sizeBytes: number
  /** The packet's memory address, for system calls. */
  readonly pointer: number
}

export type SwitchOptions = {
  readonly ring: PacketRing
  readonly clock: SwitchClock
  readonly seed: number
  readonly mutations?: readonly Mutation[] | undefined
  readonly log: PacketLog | undefined
  /** The tunnel to other switches, if there are any. */
  readonly tunnel: Tunnel | undefined
}

const ZERO_COUNTS = {
  packets: 0,
  bytes: 0,
  lost: 0,
  delayed: 0,
  unreachable: 0,
  overrun: 0,
  uncounted: 0,
}

export class Switch {
  readonly conditions: NetworkConditions<DelayedPacket>
  /** The traffic that each local host has sent so far. */
  readonly traffic: MemberTraffic[] = []
  /** Whether `observe` has seen a packet to a host with a TTL that a router must not lower. */
  hasSeenLinkLocalTtl = false
  readonly #ring: PacketRing
  readonly #clock: SwitchClock
  readonly #damage: DamageLog
  readonly #log: PacketLog | undefined
  readonly #tunnel: Tunnel | undefined
  readonly #batch: SendBatch
  readonly #store = new PacketStore()
  readonly #inFlight = new InFlight<DelayedPacket>()
  readonly #byInterface: Port[] = []
  /** The hosts on this switch that receive broadcast and multicast packets. */
  readonly #members: Port[] = []
  /** The addresses of scripted peers whose hosts are down. */
  readonly #silent = new Set<number>()
  readonly #byAddress = new Map<number, Port | Neighbour>()
  readonly #forwardingDelay = new ForwardingDelay()
  #hostCount = 0
  #counts = { ...ZERO_COUNTS }
  #countedSinceMs: number
  #observedMs: number
  #cpuBefore = process.cpuUsage()

  constructor({ ring, clock, seed, mutations, log, tunnel }: SwitchOptions) {
    this.#ring = ring
    this.#clock = clock
    this.#damage = new DamageLog(seed, mutations)
    this.#log = log
    this.#tunnel = tunnel
    this.#batch = new SendBatch(ring.fd)
    this.conditions = new NetworkConditions(seed)
    this.#countedSinceMs = clock.nowMs()
    this.#observedMs = this.#countedSinceMs
  }

  addHost(host: Host): void {
    const port = {
      ...host,
      ...this.#register(host.address),
      wire: null,
      links: [],
      contactLog: new ContactLog(),
      lastArrivalMs: new Map(),
      logInterface: host.isExempt ? -1 : (this.#log?.addInterface(host.address) ?? -1),
      sent: noTraffic(host.address),
      received: noTraffic(host.address),
    }
    if (host.hasPeers && host.address !== VACANT_HOST) {
      for (let index = 0; index < PEER_HOSTS; index++)
        this.#byAddress.set(numberOf(peerHost(index)), port)
    } else if (!host.isExempt && !host.hasPeers) {
      this.traffic.push(port.sent)
      this.#members.push(port)
    }
    this.#byInterface[host.interfaceIndex] = port
    this.#byAddress.set(numberOf(host.address), port)
  }

  /** Sends the packets for one address to another link, or drops them. */
  reroute(address: string, interfaceIndex: number | undefined): void {
    const port = interfaceIndex === undefined ? undefined : this.#byInterface[interfaceIndex]
    if (port === undefined) this.#silent.add(numberOf(address))
    else {
      this.#silent.delete(numberOf(address))
      this.#byAddress.set(numberOf(address), port)
    }
  }

  addNeighbour(address: string, wire: number): void {
    this.#byAddress.set(numberOf(address), { ...this.#register(address), wire, isExempt: false })
  }

  get received(): MemberTraffic[] {
    return this.#members.map(({ received }) => received)
  }

  get contacts(): Contacts[] {
    return this.#members.map(({ address, contactLog }) => ({
      host: address,
      ...contactLog.contacts,
    }))
  }

  /** When the next turn is due, or 0 if packets are already waiting. */
  nextMs(): number {
    if (this.#ring.hasNext) return 0
    return Math.min(this.#inFlight.nextMs(), this.#log?.nextMs ?? Number.POSITIVE_INFINITY)
  }

  turn(): void {
    let nowMs = this.#clock.nowMs()
    this.#deliverDue(nowMs)
    for (let count = 0; count < TURN_PACKETS && this.#ring.hasNext; count++) {
      this.#ring.take()
      const sentMs = this.#clock.monotonicMs(this.#ring.sentS, this.#ring.sentNs, nowMs)
      if (nowMs < sentMs) {
        // This packet was sent after the turn began, so first deliver the delayed packets that were due before it.
        nowMs = this.#clock.nowMs()
        this.#deliverDue(nowMs)
      }
      this.#forward(Math.min(sentMs, nowMs), nowMs)
    }
    if (this.#tunnel !== undefined) this.#serveTunnel(this.#tunnel)
    this.#send()
    this.#ring.release()
    if (this.#log !== undefined && this.#log.nextMs <= nowMs) this.#log.flush(nowMs)
  }

  /** Counts and logs the packets that the kernel has forwarded since the last call. Returns when to call it again. */
  observe(): number {
    const ring = this.#ring
    const nowMs = this.#clock.nowMs()
    let count = 0
    while (count < FRAMES && ring.hasNext) {
      ring.take()
      const from = this.#byInterface[ring.interfaceIndex]
      const to = this.#byAddress.get(ring.bytes.readInt32LE(ring.start + DESTINATION))
      if (from !== undefined && !from.isExempt && to?.isExempt !== true) {
        if (to === undefined) this.#forwardToGroup(from, nowMs, nowMs, true)
        else this.#observeUnicast(from, to, nowMs)
        this.#send()
      }
      ring.release()
      // Routed packets do not wait for the observer, so it can wait for the harness instead of omitting packets.
      if (++count % BATCH_PACKETS === 0) this.#log?.flush(nowMs, WAIT_FOR_ROOM)
    }
    if (this.#log?.nextMs !== Number.POSITIVE_INFINITY) this.#log?.flush(nowMs, WAIT_FOR_ROOM)
    this.#counts.uncounted += ring.takeMissed()
    const delayMs = readingDelayMs(count, nowMs - this.#observedMs)
    this.#observedMs = nowMs
    return nowMs + delayMs
  }

  /** The usage since the last call. */
  usage(isObserving = false): Omit<NetworkUsage, 'forwarding'> {
    this.#counts[isObserving ? 'uncounted' : 'overrun'] += this.#ring.takeMissed()
    const nowMs = this.#clock.nowMs()
    const { user, system } = process.cpuUsage(this.#cpuBefore)
    const { unrecorded = 0, unobserved = 0 } = this.#log?.takeLosses() ?? {}
    const mutations = this.#damage.take()
    const usage = {
      ...this.#counts,
      overrun: this.#counts.overrun + (this.#tunnel?.takeMissed() ?? 0),
      durationS: (nowMs - this.#countedSinceMs) / 1000,
      cpuS: (user + system) / 1e6,
      heldMs: isObserving ? NOT_HELD : this.#forwardingDelay.summary(),
      unobserved: this.#counts.uncounted + unobserved,
      unrecorded,
      ...(mutations.length > 0 && { mutations }),
    }
    this.#counts = { ...ZERO_COUNTS }
    this.#countedSinceMs = nowMs
    this.#cpuBefore = process.cpuUsage()
    this.#forwardingDelay.reset()
    return usage
  }

  #observeUnicast(from: Port, to: Port | Neighbour, nowMs: number): void {
    const ring = this.#ring
    const ttl = ring.bytes.readUInt8(ring.start + TTL)
    if (ttl === TTL_MIN || ttl === TTL_MAX) this.hasSeenLinkLocalTtl = true
    if (ttl === TTL_MIN && to.wire === null) this.#addToBatch(to, ring, Number.NaN)
    this.#count(from, to)
    from.contactLog.addSent(to.address, ring)
    this.#log?.add(from.logInterface, ring, '', nowMs, nowMs)
  }

  /**
   * Handles a packet whose destination is not a host's address. A broadcast or multicast datagram goes to every other
   * member on this switch, under the conditions of each link. The receivers' kernels filter by multicast group.
   */
  #forwardToGroup(from: Port, sentMs: number, nowMs: number, isObserving = false): void {
    const ring = this.#ring
    const protocol = this.#count(from)
    const isForAll = protocol === 'udp' && isGroupAddress(ring.bytes, ring.start + DESTINATION)
    if (!isForAll) {
      this.#counts.unreachable++
      from.contactLog.addUnknown(ring)
    }
    const original = Buffer.from(ring.packet)
    for (const to of isForAll ? this.#members : []) {
      if (to === from) continue
      from.contactLog.addSent(to.address, ring)
      const fate = isObserving ? undefined : this.#decideFate(from, to, protocol, sentMs)
      if (fate === undefined) this.#addToBatch(to, ring, Number.NaN)
      else if (fate.arrives) this.#deliver(to, ring, fate, nowMs)
      else this.#counts[fate === ON_HOLD ? 'delayed' : 'lost']++
      if (original.equals(ring.packet)) continue
      // Each receiver's copy is damaged independently.
      this.#send()
      ring.packet = original
    }
    this.#log?.add(from.logInterface, ring, isForAll ? '' : NO_HOST, sentMs, nowMs)
  }

  /** Forwards the packet that was last taken from the ring. */
  #forward(sentMs: number, nowMs: number): void {
    const ring = this.#ring
    const from = this.#byInterface[ring.interfaceIndex]
    const destination = ring.bytes.readInt32LE(ring.start + DESTINATION)
    const to = this.#byAddress.get(destination)
    if (from === undefined) return
    if (this.#silent.has(destination)) {
      this.#count(from)
      this.#log?.add(from.logInterface, ring, NO_HOST, sentMs, nowMs)
      return
    }
    if (from.isExempt || to?.isExempt === true) {
      if (to?.wire === null) this.#addToBatch(to, ring, Number.NaN)
      return
    }
    if (to === undefined) {
      this.#forwardToGroup(from, sentMs, nowMs)
      return
    }
    const fate = this.#decideFate(from, to, this.#count(from, to), sentMs)
    from.contactLog.addSent(to.address, ring)
    const comment = describeFate(fate, sentMs, to.inbox.starvedMs)
    let crossing: number | undefined
    if (!fate.arrives) this.#counts[fate === ON_HOLD ? 'delayed' : 'lost']++
    else if (to.wire === null) this.#deliver(to, ring, fate, nowMs)
    else crossing = this.#tunnel?.send(to.wire, ring, fate, nowMs)
    this.#log?.add(from.logInterface, ring, comment, sentMs, nowMs, crossing)
  }

  /** Counts the packet that was last taken from the ring, and returns its protocol. */
  #count(from: Port, to?: Port | Neighbour): Protocol | undefined {
    const { bytes, start, sizeBytes } = this.#ring
    this.#counts.packets++
    this.#counts.bytes += sizeBytes
    const protocol = PROTOCOLS[bytes.readUInt8(start + PROTOCOL)]
    if (protocol !== undefined) {
      from.sent[protocol].packets++
      from.sent[protocol].bytes += sizeBytes
      if (to?.wire === null) {
        to.received[protocol].packets++
        to.received[protocol].bytes += sizeBytes
      }
    }
    return protocol
  }

  /** Applies the conditions to the current packet. */
  #decideFate(
    from: Port,
    to: Port | Neighbour,
    protocol: Protocol | undefined,
    sentMs: number,
  ): Fate {
    const { conditions } = this
    const { sizeBytes } = this.#ring
    const link = from.links[to.number] ?? conditions.link(from.address, to.address)
    from.links[to.number] = link
    let fate = link.fate(sizeBytes, sentMs, protocol)
    if (fate.arrives && !conditions.isKeeping && fate.damageSeed === undefined) return fate
    const header = { from: from.address, to: to.address, protocol, sizeBytes }
    if (fate.arrives && fate.damageSeed !== undefined) {
      const { damageSeed, ...intact } = fate
      const damaged =
        protocol &&
        this.#damage.damage(this.#ring.packet, {
          protocol,
          seed: damageSeed,
          to: to.address,
          atMs: fate.atMs,
        })
      if (damaged === undefined) fate = intact
      else {
        // The batch may still refer to this packet, for another receiver of a broadcast.
        this.#send()
        this.#ring.packet = damaged
        conditions.countDamage(header)
      }
    }
    if (fate.arrives) return conditions.keep(header, () => this.#storeCopyFor(to)) ? ON_HOLD : fate
    conditions.countDrop(header, fate)
    return fate
  }

  /** Stores the current packet until a `hold` or `replay` ends. */
  #storeCopyFor(to: Port | Neighbour): Release | undefined {
    const { bytes, start, sizeBytes } = this.#ring
    const slot = this.#store.keep(bytes, start, sizeBytes)
    if (slot === undefined) {
      this.#counts.overrun++
      return undefined
    }
    return (atMs) => {
      if (to.wire === null) {
        this.#inFlight.add({ to, slot, sizeBytes, copies: 1, isReleased: true }, to.inbox, atMs)
        return
      }
      const packet = { bytes: Buffer.from(slot.bytes), start: 0, sizeBytes }
      this.#tunnel?.send(to.wire, packet, { atMs, copies: 1, isHeldBack: false }, atMs)
      this.#counts.overrun += this.#tunnel?.batch.send() ?? 0
      this.#store.free(slot)
    }
  }

  /** Sends the tunnel's pending packets, and delivers those that have arrived from other switches. */
  #serveTunnel(tunnel: Tunnel): void {
    this.#send(tunnel.batch)
    for (let count = 0; count < TURN_PACKETS && tunnel.take(); count++) {
      const nowMs = this.#clock.nowMs()
      this.#deliverDue(nowMs)
      const to = this.#byAddress.get(tunnel.bytes.readInt32LE(tunnel.start + DESTINATION))
      if (to === undefined || to.wire !== null) continue
      const receivedMs = this.#clock.monotonicMs(tunnel.cameS, tunnel.cameNs, nowMs)
      const atMs = arrivalMs(to, tunnel, Math.min(receivedMs, nowMs))
      this.#log?.addCrossed(tunnel, Math.max(nowMs, atMs + to.inbox.starvedMs), nowMs)
      this.#deliver(to, tunnel, { atMs, copies: tunnel.copies }, nowMs)
    }
  }

  #deliver(to: Port, packet: Packet, { atMs, copies }: Arrival, nowMs: number): void {
    if (nowMs < atMs || !to.inbox.isOpen) this.#delay(to, packet, { atMs, copies })
    else for (let copy = 0; copy < copies; copy++) this.#addToBatch(to, packet, atMs)
  }

  #delay(to: Port, { bytes, start, sizeBytes }: Packet, { atMs, copies }: Arrival): void {
    const slot = this.#store.keep(bytes, start, sizeBytes)
    if (slot === undefined) {
      this.#counts.overrun++
      return
    }
    this.#counts.delayed++
    this.#inFlight.add({ to, slot, sizeBytes, copies }, to.inbox, atMs)
  }

  #deliverDue(nowMs: number): void {
    const slots: Slot[] = []
    for (;;) {
      const due = this.#inFlight.takeDue(nowMs)
      if (due === undefined) break
      const { to, slot, sizeBytes, copies, isReleased } = due.packet
      const dueMs = isReleased ? Number.NaN : due.atMs
      const packet = { pointer: slot.pointer, sizeBytes }
      for (let copy = 0; copy < copies; copy++) this.#addToBatch(to, packet, dueMs)
      slots.push(slot)
    }
    if (slots.length === 0) return
    this.#send()
    for (const slot of slots) this.#store.free(slot)
  }

  #addToBatch(
    to: Port,
    { pointer, sizeBytes }: Pick<Packet, 'pointer' | 'sizeBytes'>,
    dueMs: number,
  ) {
    // The kernel would reject the packet, which would count as an overrun of the switch.
    if (this.conditions.isInterfaceDown(to.address)) return
    if (this.#batch.isFull) this.#send()
    this.#batch.add(to.link, pointer, sizeBytes, dueMs)
  }

  #register(address: string): KnownHost {
    return { address, number: this.#hostCount++, inbox: this.conditions.inbox(address) }
  }

  #send(batch = this.#batch): void {
    const { count, dueMs } = batch
    if (count === 0) return
    this.#counts.overrun += batch.send()
    const sentMs = this.#clock.nowMs()
    for (let slot = 0; slot < count; slot++) {
      const lateMs = sentMs - (dueMs[slot] as number)
      // Negative for a packet that will wait on another switch, and NaN for a packet that is not counted.
      if (lateMs >= 0) this.#forwardingDelay.record(lateMs)
    }
  }
}

/** The delivery time of a tunnelled packet. It preserves each sender's order despite varying tunnel latency. */
function arrivalMs({ lastArrivalMs }: Port, packet: Tunnel, receivedMs: number): number {
  const atMs = receivedMs + packet.waitMs
  if (packet.isHeldBack) return atMs
  const from = packet.bytes.readInt32LE(packet.start + SOURCE)
  const inOrderMs = Math.max(atMs, (lastArrivalMs.get(from) ?? 0) + APART_MS)
  lastArrivalMs.set(from, inOrderMs)
  return inOrderMs
}

/** An IPv4 address as the integer that is read from its four bytes in a packet header. */
function numberOf(address: string): number {
  return Buffer.from(addressBytes(address)).readInt32LE()
}
