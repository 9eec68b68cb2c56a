/** Carries datagrams and TCP streams between simulated members, subject to the network conditions. */
import type { Input } from '../../../../agent/protocol/input.ts'
import { seededRandom } from '../../../../agent/runtime/random.ts'
import { refuse } from '../../../machine/option.ts'
import type { Conditions, Protocol } from '../../../network/conditions/conditions.ts'
import { type Inbox, InFlight } from '../../../network/conditions/in-flight.ts'
import {
  NetworkConditions,
  type PacketHeader,
} from '../../../network/conditions/network-conditions.ts'
import { type Fate, Link, unqueuedFate } from '../../../network/conditions/packet-fate.ts'
import type { SimulatedMember } from './simulated-member.ts'

type Packet = {
  readonly to: SimulatedMember
  readonly input: Input
  readonly sizeBytes: number
}

/** The one-way delay of an idle LAN. */
const LOCAL_NETWORK = { delayMs: 0.1, jitterMs: 0.05 }
export const REFUSED = 'ECONNREFUSED'
/** TCP's retransmission timeout, and the time that an agent allows for a stream. */
const RETRANSMIT_MS = 200
const STREAM_DEADLINE_MS = 5000
/** Idle links are removed only once there are at least this many links. */
const PRUNE_LINKS_MIN = 4096
/** An upper bound on `SimulatedMember.number`, so that a pair of these numbers fits into one safe integer. */
const LIVES_MAX = 2 ** 26

export class SimulatedNetwork {
  readonly conditions: NetworkConditions<Packet>
  readonly #inFlight = new InFlight<Packet>()
  /** Indexed by `SimulatedMember.number`. */
  readonly #inboxes: Inbox<Packet>[] = []
  /**
   * Only rate-limited links are stored, because packets queue on them. A large cluster has billions of possible links.
   */
  readonly #links = new Map<number, Link>()
  /** By pair of sender and receiver: the number of packets sent at the time `#sentMs`. */
  readonly #sent = new Map<number, number>()
  #sentMs = Number.NaN
  readonly #seed: number
  readonly #members: ReadonlyMap<string, SimulatedMember>
  #pruneAtSize = PRUNE_LINKS_MIN

  /** `members`: the current process at each address. */
  constructor(seed: number, members: ReadonlyMap<string, SimulatedMember>) {
    this.#members = members
    this.#seed = Math.floor(seededRandom(seed, 0)() * 2 ** 32)
    this.conditions = new NetworkConditions(seed)
    this.conditions.begin(LOCAL_NETWORK, 0)
  }

  begin(conditions: Conditions, nowMs: number): number {
    if (conditions.largerThanBytes !== undefined) refusePacketSizes()
    return this.conditions.begin(conditions, nowMs)
  }

  /** Whether no packet is in flight, and any packet would be delivered promptly and exactly once. */
  get isCalm(): boolean {
    const { longestMs, hasSlowReceiver } = this.conditions
    const isPlain = longestMs < Number.POSITIVE_INFINITY && !hasSlowReceiver
    return isPlain && this.nextMs() === Number.POSITIVE_INFINITY
  }

  /** When the next packet is due, or Infinity if none is in flight. */
  nextMs(): number {
    return this.#inFlight.nextMs()
  }

  takeDue(nowMs: number): Packet | undefined {
    return this.#inFlight.takeDue(nowMs)?.packet
  }

  send(from: SimulatedMember, packet: Packet, nowMs: number): void {
    const fate = this.#fate(from, packet.to, packet.sizeBytes, nowMs, 'udp')
    if (!fate.arrives || this.#isDamaged(fate, from, packet.to, 'udp')) return
    if (this.conditions.isKeeping && this.#hold(from, packet)) return
    for (let copy = 0; copy < fate.copies; copy++) this.#add(packet, fate.atMs)
  }

  /** Sends over TCP, which retransmits a lost packet. It fails if the path is cut or the receiver is not running. */
  stream(from: SimulatedMember, address: string, packet: Packet | undefined, nowMs: number): void {
    const fail = (reason: string, afterMs: number, to = from, peer = address) => {
      const input = { kind: 'exchange-failure', from: peer, reason } as const
      this.#add({ to, input, sizeBytes: 0 }, nowMs + afterMs)
    }
    if (packet?.to.isRunning !== true) {
      fail(REFUSED, 2 * LOCAL_NETWORK.delayMs)
      return
    }
    const outbound = this.#fate(from, packet.to, 0, nowMs, 'tcp')
    const inbound = this.#fate(packet.to, from, 0, nowMs, 'tcp')
    const isCut = [outbound, inbound].some((fate) => !fate.arrives && fate.because === 'cut')
    if (isCut || this.#stalls(from, packet.to) || this.#stalls(packet.to, from))
      fail('deadline', STREAM_DEADLINE_MS)
    else if (!outbound.arrives) this.#add(packet, nowMs + RETRANSMIT_MS)
    else if (!this.#isDamaged(outbound, from, packet.to, 'tcp')) this.#add(packet, outbound.atMs)
    // The member that opened the stream sees it fail.
    else if (packet.input.kind === 'exchange-request') fail('closed', outbound.atMs - nowMs)
    else fail('wrong-key', outbound.atMs - nowMs, packet.to, from.address)
  }

  deliver(to: SimulatedMember, input: Input, atMs: number): void {
    this.#add({ to, input, sizeBytes: 0 }, atMs)
  }

  /**
   * Returns the arrival time of the reply that the receiver's kernel sends to one packet, such as a SYN-ACK. Undefined
   * if either packet is lost.
   */
  kernelAnswerMs(
    from: SimulatedMember,
    to: SimulatedMember,
    protocol: Protocol,
    nowMs: number,
  ): number | undefined {
    const outbound = this.#fate(from, to, 0, nowMs, protocol)
    if (!outbound.arrives || this.#stalls(from, to, protocol)) return undefined
    const inbound = this.#fate(to, from, 0, outbound.atMs + this.#inbox(to).starvedMs, protocol)
    return inbound.arrives && !this.#stalls(to, from, protocol) ? inbound.atMs : undefined
  }

  /**
   * Returns the arrival time of the last of a series of TCP segments, including retransmissions. Each member in `path`
   * sends one segment to the next. Undefined if one is damaged, or the connection times out first.
   */
  segmentsMs(path: readonly SimulatedMember[], nowMs: number): number | undefined {
    let atMs = nowMs
    for (const [index, to] of path.slice(1).entries()) {
      const from = path[index] as SimulatedMember
      if (this.#stalls(from, to)) return undefined
      atMs += this.#inbox(from).starvedMs
      let fate = this.#fate(from, to, 0, atMs, 'tcp')
      for (let waitMs = RETRANSMIT_MS; !fate.arrives; waitMs *= 2) {
        atMs += waitMs
        if (nowMs + STREAM_DEADLINE_MS < atMs) return undefined
        fate = this.#fate(from, to, 0, atMs, 'tcp')
      }
      if (this.#isDamaged(fate, from, to, 'tcp')) return undefined
      atMs = fate.atMs
    }
    return atMs
  }

  /**
   * Returns how many copies of a datagram sent now arrive, without delivering them. Undefined if it would take longer
   * than `withinMs`, or would be queued.
   */
  arrivals(
    from: SimulatedMember,
    to: SimulatedMember,
    nowMs: number,
    withinMs: number,
  ): number | undefined {
    if (this.conditions.longestMs < withinMs && this.#readsAtOnce(to)) {
      this.#count(from, to, nowMs)
      return 1
    }
    const fate = this.#fateAtOnce(from, to, nowMs)
    if (fate === undefined || (fate.arrives && nowMs + withinMs <= fate.atMs)) return undefined
    this.#count(from, to, nowMs)
    if (!fate.arrives) this.conditions.countDrop(headerOf(from, to, 'udp'), fate)
    return fate.arrives ? fate.copies : 0
  }

  /**
   * Returns the arrival time of an immediate reply to a datagram sent now. Undefined if either datagram is lost,
   * duplicated, reordered or queued.
   */
  answerMs(from: SimulatedMember, to: SimulatedMember, nowMs: number): number | undefined {
    const arrivalMs = this.#plainArrivalMs(from, to, nowMs)
    return arrivalMs && this.#plainArrivalMs(to, from, arrivalMs)
  }

  /** Counts a damaged packet. It fails authentication, so its receiver's protocol never gets it. */
  #isDamaged(fate: Fate, from: SimulatedMember, to: SimulatedMember, protocol: Protocol): boolean {
    if (!fate.arrives || fate.damageSeed === undefined) return false
    this.conditions.countDamage(headerOf(from, to, protocol))
    return true
  }

  /** Returns whether the datagram is held. */
  #hold(from: SimulatedMember, packet: Packet): boolean {
    const release = (atMs: number) =>
      this.#add({ ...packet, to: this.#members.get(packet.to.address) ?? packet.to }, atMs)
    return this.conditions.keep(headerOf(from, packet.to, 'udp'), () => release)
  }

  /**
   * Whether a `hold` fault blocks this path. A TCP connection on such a path times out, and its data is never
   * delivered.
   */
  #stalls(from: SimulatedMember, to: SimulatedMember, protocol: Protocol = 'tcp'): boolean {
    return this.conditions.keep(headerOf(from, to, protocol), () => () => {})
  }

  #plainArrivalMs(from: SimulatedMember, to: SimulatedMember, nowMs: number): number | undefined {
    const fate = this.#fateAtOnce(from, to, nowMs)
    return fate?.arrives && fate.copies === 1 && !fate.isHeldBack ? fate.atMs : undefined
  }

  /** Undefined if the packet could be damaged, or would be queued behind other packets or at the receiver. */
  #fateAtOnce(from: SimulatedMember, to: SimulatedMember, nowMs: number): Fate | undefined {
    const conditions = this.conditions.between(from.address, to.address, 'udp')
    const isWaiting = conditions.bytesPerSecond !== Number.POSITIVE_INFINITY
    if (isWaiting || conditions.damage > 0 || this.conditions.isKeeping || !this.#readsAtOnce(to))
      return undefined
    return unqueuedFate(conditions, this.#randomFor(from, to, nowMs), nowMs)
  }

  /** Whether the member reads an arriving packet at once. */
  #readsAtOnce(member: SimulatedMember): boolean {
    const isOpenToAll = !this.conditions.hasSlowReceiver && !this.#inFlight.isHeldUp
    return isOpenToAll || this.#inbox(member).isOpen
  }

  #add(packet: Packet, atMs: number): void {
    this.#inFlight.add(packet, this.#inbox(packet.to), atMs)
  }

  #inbox({ number, address }: SimulatedMember): Inbox<Packet> {
    this.#inboxes[number] ??= this.conditions.inbox(address)
    return this.#inboxes[number]
  }

  #fate(
    from: SimulatedMember,
    to: SimulatedMember,
    sizeBytes: number,
    nowMs: number,
    protocol: Protocol,
  ): Fate {
    const conditions = this.conditions.between(from.address, to.address, protocol)
    // Without a rate limit, a `Link` would only keep packets in order. It is skipped, because two packets are rarely in
    // flight between the same pair of members.
    const fate =
      conditions.bytesPerSecond === Number.POSITIVE_INFINITY
        ? unqueuedFate(conditions, this.#randomFor(from, to, nowMs), nowMs)
        : this.#link(from, to, nowMs).fate(sizeBytes, nowMs, protocol)
    this.#count(from, to, nowMs)
    if (!fate.arrives) this.conditions.countDrop(headerOf(from, to, protocol), fate)
    return fate
  }

  /** Counts a packet, so that the next one between this pair at the same time gets different random numbers. */
  #count(from: SimulatedMember, to: SimulatedMember, nowMs: number): void {
    if (this.#sentMs !== nowMs) this.#sent.clear()
    this.#sentMs = nowMs
    const pair = pairOf(from, to)
    this.#sent.set(pair, (this.#sent.get(pair) ?? 0) + 1)
  }

  #link(from: SimulatedMember, to: SimulatedMember, nowMs: number): Link {
    const pair = pairOf(from, to)
    const existing = this.#links.get(pair)
    if (existing !== undefined) return existing
    if (this.#links.size >= this.#pruneAtSize) this.#pruneIdleLinks(nowMs)
    const link = new Link(
      (protocol) => this.conditions.between(from.address, to.address, protocol),
      (sentMs) => this.#randomFor(from, to, sentMs),
    )
    this.#links.set(pair, link)
    return link
  }

  /**
   * The random numbers for one packet. They depend only on the sender, the receiver, the time, and the packet's index
   * among those sent at that time. The order in which members are simulated therefore does not matter.
   */
  #randomFor(from: SimulatedMember, to: SimulatedMember, nowMs: number): () => number {
    const pair = this.#seed + Math.imul(from.number, 0x9e3779b1) + to.number
    const packetIndex = this.#sentMs === nowMs ? (this.#sent.get(pairOf(from, to)) ?? 0) : 0
    return seededRandom(Math.round(nowMs * 1e6), pair + Math.imul(packetIndex, 0x85ebca6b))
  }

  #pruneIdleLinks(nowMs: number): void {
    for (const [name, link] of this.#links) if (link.isIdle(nowMs)) this.#links.delete(name)
    this.#pruneAtSize = Math.max(PRUNE_LINKS_MIN, 2 * this.#links.size)
  }
}

export function refusePacketSizes(): never {
  refuse(
    'the simulator cannot select packets by size: it does not model TCP segments',
    'Use swimbench run for this scenario.',
  )
}

function headerOf(from: SimulatedMember, to: SimulatedMember, protocol: Protocol): PacketHeader {
  return { from: from.address, to: to.address, protocol, sizeBytes: 0 }
}

function pairOf(from: SimulatedMember, to: SimulatedMember): number {
  return from.number * LIVES_MAX + to.number
}
