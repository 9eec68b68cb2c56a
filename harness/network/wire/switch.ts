/**
 * Carries packets between hosts: takes what they sent, asks the conditions what becomes of it, and hands it over
 * when its time has come. One turn deals with what is there; between turns the thread sleeps. What becomes of a packet
 * to a host on another wire is decided here, and that wire lets it wait for as long as it is told.
 */
import type { MemberTraffic } from '../../../analysis/records/traffic.ts'
import type { Protocol } from '../conditions/conditions.ts'
import { describeFate } from '../conditions/describe-fate.ts'
import { type Inbox, InFlight } from '../conditions/in-flight.ts'
import { NetworkConditions, type Release } from '../conditions/network-conditions.ts'
import { APART_MS, type Fate, type Link, ON_HOLD } from '../conditions/packet-fate.ts'
import type { NetworkUsage } from '../messages.ts'
import { Lateness } from './lateness.ts'
import type { PacketLog } from './packet-log.ts'
import type { PacketRing } from './packet-ring.ts'
import { PacketStore, type Place } from './packet-store.ts'
import { type LinkAddress, SENDS_MAX, SendBatch } from './send-batch.ts'
import type { Tunnel } from './tunnel.ts'
import type { WireClock } from './wire-clock.ts'

/** As many as one system call sends: more would keep the first of them waiting. */
const TURN_PACKETS = SENDS_MAX
/** Offsets in an IPv4 header. */
const PROTOCOL = 9
const SOURCE = 12
const DESTINATION = 16
const PROTOCOLS: Readonly<Record<number, Protocol>> = { 6: 'tcp', 17: 'udp' }

export type Host = {
  readonly address: string
  /** The switch's end of the host's link. */
  readonly interfaceIndex: number
  readonly link: LinkAddress
  /** What it sends and receives is neither disturbed nor counted. */
  readonly isAside: boolean
}

/** Any host, wherever it is; they are numbered as they come. */
type Known = { readonly address: string; readonly number: number; readonly inbox: Inbox<Delayed> }

/** A host with what belongs to it here. */
type Port = Known &
  Host & {
    readonly wire: null
    /** To other hosts, by their numbers. */
    readonly links: Link[]
    /** When the last packet of each host on another wire arrives, by address. */
    readonly lastMs: Map<number, number>
    readonly logInterface: number
    readonly sent: MemberTraffic
  }

/** A host on another wire. */
type Neighbour = Known & { readonly wire: number; readonly isAside: false }

type Delayed = {
  readonly to: Port
  readonly place: Place
  readonly sizeBytes: number
  readonly copies: number
  /** Released packets are all due at once, so their lateness is no sign of overload. */
  readonly isReleased?: boolean
}

type Arrival = { readonly atMs: number; readonly copies: number }

type Packet = {
  readonly bytes: Buffer
  readonly start: number
  readonly sizeBytes: number
  /** Where it is, for the kernel. */
  readonly pointer: number
}

export type SwitchOptions = {
  readonly ring: PacketRing
  readonly clock: WireClock
  readonly seed: number
  readonly log: PacketLog | undefined
  /** To other wires, if there are any. */
  readonly tunnel: Tunnel | undefined
}

const NOTHING = { packets: 0, bytes: 0, lost: 0, delayed: 0, unreachable: 0, overrun: 0 }

export class Switch {
  readonly conditions: NetworkConditions<Delayed>
  /** What each local host has sent so far. */
  readonly traffic: MemberTraffic[] = []
  readonly #ring: PacketRing
  readonly #clock: WireClock
  readonly #log: PacketLog | undefined
  readonly #tunnel: Tunnel | undefined
  readonly #batch: SendBatch
  readonly #store = new PacketStore()
  readonly #inFlight = new InFlight<Delayed>()
  readonly #byInterface: Port[] = []
  readonly #byAddress = new Map<number, Port | Neighbour>()
  readonly #lateness = new Lateness()
  #counts = { ...NOTHING }
  #countedSinceMs: number
  #cpuBefore = process.cpuUsage()

  constructor({ ring, clock, seed, log, tunnel }: SwitchOptions) {
    this.#ring = ring
    this.#clock = clock
    this.#log = log
    this.#tunnel = tunnel
    this.#batch = new SendBatch(ring.fd)
    this.conditions = new NetworkConditions(seed)
    this.#countedSinceMs = clock.nowMs()
  }

  addHost(host: Host): void {
    const port = {
      ...host,
      ...this.#known(host.address),
      wire: null,
      links: [],
      lastMs: new Map(),
      logInterface: host.isAside ? -1 : (this.#log?.addInterface(host.address) ?? -1),
      sent: { member: host.address, udp: { packets: 0, bytes: 0 }, tcp: { packets: 0, bytes: 0 } },
    }
    if (!host.isAside) this.traffic.push(port.sent)
    this.#byInterface[host.interfaceIndex] = port
    this.#byAddress.set(numberOf(host.address), port)
  }

  addNeighbour(address: string, wire: number): void {
    this.#byAddress.set(numberOf(address), { ...this.#known(address), wire, isAside: false })
  }

  /** When the next turn is due: now, if there is something to do already. */
  nextMs(): number {
    if (this.#ring.hasNext) return 0
    return Math.min(this.#inFlight.nextMs(), this.#log?.nextMs ?? Number.POSITIVE_INFINITY)
  }

  turn(): void {
    let nowMs = this.#clock.nowMs()
    this.#handOverDue(nowMs)
    for (let count = 0; count < TURN_PACKETS && this.#ring.hasNext; count++) {
      this.#ring.take()
      const sentMs = this.#clock.monotonicMs(this.#ring.sentS, this.#ring.sentNs, nowMs)
      if (nowMs < sentMs) {
        // It was sent after this turn had begun: what was due before it goes first.
        nowMs = this.#clock.nowMs()
        this.#handOverDue(nowMs)
      }
      this.#carry(Math.min(sentMs, nowMs), nowMs)
    }
    if (this.#tunnel !== undefined) this.#receive(this.#tunnel)
    this.#send()
    this.#ring.release()
    if (this.#log !== undefined && this.#log.nextMs <= nowMs) this.#log.flush(nowMs)
  }

  /** What has happened since this was last called. */
  usage(): NetworkUsage {
    const nowMs = this.#clock.nowMs()
    const { user, system } = process.cpuUsage(this.#cpuBefore)
    const usage = {
      ...this.#counts,
      overrun: this.#counts.overrun + this.#ring.takeMissed() + (this.#tunnel?.takeMissed() ?? 0),
      durationS: (nowMs - this.#countedSinceMs) / 1000,
      cpuS: (user + system) / 1e6,
      heldMs: this.#lateness.summary(),
      unrecorded: this.#log?.takeLeftOut() ?? 0,
    }
    this.#counts = { ...NOTHING }
    this.#countedSinceMs = nowMs
    this.#cpuBefore = process.cpuUsage()
    this.#lateness.reset()
    return usage
  }

  /** Deals with the packet that was taken last. */
  #carry(sentMs: number, nowMs: number): void {
    const ring = this.#ring
    const from = this.#byInterface[ring.interfaceIndex]
    const to = this.#byAddress.get(ring.bytes.readInt32LE(ring.start + DESTINATION))
    if (from === undefined) return
    if (from.isAside || to?.isAside === true) {
      if (to?.wire === null) this.#add(to, ring, Number.NaN)
      return
    }
    this.#counts.packets++
    this.#counts.bytes += ring.sizeBytes
    const protocol = PROTOCOLS[ring.bytes.readUInt8(ring.start + PROTOCOL)]
    if (protocol !== undefined) {
      from.sent[protocol].packets++
      from.sent[protocol].bytes += ring.sizeBytes
    }
    if (to === undefined) {
      this.#counts.unreachable++
      this.#log?.add(from.logInterface, ring, 'no such host', sentMs, nowMs)
      return
    }
    const fate = this.#fate(from, to, protocol, sentMs)
    const comment = describeFate(fate, sentMs, to.inbox.starvedMs)
    let crossing: number | undefined
    if (!fate.arrives) this.#counts[fate === ON_HOLD ? 'delayed' : 'lost']++
    else if (to.wire === null) this.#deliver(to, ring, fate, nowMs)
    else crossing = this.#tunnel?.send(to.wire, ring, fate, nowMs)
    this.#log?.add(from.logInterface, ring, comment, sentMs, nowMs, crossing)
  }

  /** Applies the conditions to the current packet. */
  #fate(from: Port, to: Port | Neighbour, protocol: Protocol | undefined, sentMs: number): Fate {
    const { conditions } = this
    const { sizeBytes } = this.#ring
    let link = from.links[to.number]
    if (link === undefined) {
      link = conditions.link(from.address, to.address)
      from.links[to.number] = link
    }
    const fate = link.fate(sizeBytes, sentMs, protocol)
    if (fate.arrives && !conditions.isKeeping) return fate
    const header = { from: from.address, to: to.address, protocol, sizeBytes }
    if (fate.arrives) return conditions.keep(header, () => this.#copyFor(to)) ? ON_HOLD : fate
    conditions.countDrop(header, fate)
    return fate
  }

  /** Stores the current packet until a `hold` or `replay` ends. */
  #copyFor(to: Port | Neighbour): Release | undefined {
    const { bytes, start, sizeBytes } = this.#ring
    const place = this.#store.keep(bytes, start, sizeBytes)
    if (place === undefined) {
      this.#counts.overrun++
      return undefined
    }
    return (atMs) => {
      if (to.wire === null) {
        this.#inFlight.add({ to, place, sizeBytes, copies: 1, isReleased: true }, to.inbox, atMs)
        return
      }
      const packet = { bytes: Buffer.from(place.bytes), start: 0, sizeBytes }
      this.#tunnel?.send(to.wire, packet, { atMs, copies: 1, isHeldBack: false }, atMs)
      this.#counts.overrun += this.#tunnel?.batch.send() ?? 0
      this.#store.free(place)
    }
  }

  /** Deals with what has come from other wires. */
  #receive(tunnel: Tunnel): void {
    this.#send(tunnel.batch)
    for (let count = 0; count < TURN_PACKETS && tunnel.take(); count++) {
      const nowMs = this.#clock.nowMs()
      this.#handOverDue(nowMs)
      const to = this.#byAddress.get(tunnel.bytes.readInt32LE(tunnel.start + DESTINATION))
      if (to === undefined || to.wire !== null) continue
      const cameMs = this.#clock.monotonicMs(tunnel.cameS, tunnel.cameNs, nowMs)
      const atMs = arrivalMs(to, tunnel, Math.min(cameMs, nowMs))
      this.#log?.addCrossed(tunnel, Math.max(nowMs, atMs + to.inbox.starvedMs), nowMs)
      this.#deliver(to, tunnel, { atMs, copies: tunnel.copies }, nowMs)
    }
  }

  #deliver(to: Port, packet: Packet, { atMs, copies }: Arrival, nowMs: number): void {
    if (nowMs < atMs || !to.inbox.isOpen) this.#delay(to, packet, { atMs, copies })
    else for (let copy = 0; copy < copies; copy++) this.#add(to, packet, atMs)
  }

  #delay(to: Port, { bytes, start, sizeBytes }: Packet, { atMs, copies }: Arrival): void {
    const place = this.#store.keep(bytes, start, sizeBytes)
    if (place === undefined) {
      this.#counts.overrun++
      return
    }
    this.#counts.delayed++
    this.#inFlight.add({ to, place, sizeBytes, copies }, to.inbox, atMs)
  }

  #handOverDue(nowMs: number): void {
    const places: Place[] = []
    for (;;) {
      const due = this.#inFlight.takeDue(nowMs)
      if (due === undefined) break
      const { to, place, sizeBytes, copies, isReleased } = due.packet
      const dueMs = isReleased ? Number.NaN : due.atMs
      const packet = { pointer: place.pointer, sizeBytes }
      for (let copy = 0; copy < copies; copy++) this.#add(to, packet, dueMs)
      places.push(place)
    }
    if (places.length === 0) return
    this.#send()
    for (const place of places) this.#store.free(place)
  }

  #add(to: Port, { pointer, sizeBytes }: Pick<Packet, 'pointer' | 'sizeBytes'>, dueMs: number) {
    // The kernel would reject the packet, which would count as an overrun of the switch.
    if (this.conditions.isInterfaceDown(to.address)) return
    if (this.#batch.isFull) this.#send()
    this.#batch.add(to.link, pointer, sizeBytes, dueMs)
  }

  #known(address: string): Known {
    return { address, number: this.#byAddress.size, inbox: this.conditions.inbox(address) }
  }

  #send(batch = this.#batch): void {
    const { count, dueMs } = batch
    if (count === 0) return
    this.#counts.overrun += batch.send()
    const sentMs = this.#clock.nowMs()
    for (let slot = 0; slot < count; slot++) {
      const lateMs = sentMs - (dueMs[slot] as number)
      // What is to wait on another wire is early, and NaN what is not counted.
      if (lateMs >= 0) this.#lateness.note(lateMs)
    }
  }
}

/** Packets keep their order, although some take longer from wire to wire than others. */
function arrivalMs({ lastMs }: Port, packet: Tunnel, cameMs: number): number {
  const atMs = cameMs + packet.waitMs
  if (packet.isHeldBack) return atMs
  const from = packet.bytes.readInt32LE(packet.start + SOURCE)
  const inOrderMs = Math.max(atMs, (lastMs.get(from) ?? 0) + APART_MS)
  lastMs.set(from, inOrderMs)
  return inOrderMs
}

/** An address as the number that its bytes are. */
function numberOf(address: string): number {
  return Buffer.from(address.split('.').map(Number)).readInt32LE()
}
