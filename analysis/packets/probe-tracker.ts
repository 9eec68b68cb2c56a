/**
 * Matches pings, ping-reqs and acks by sequence number. Packets do not show a member's timeouts, so a probe cycle ends
 * when the prober starts the next one.
 */
import type { PingMessage } from '../readers/decoders/decoder.ts'
import type { Sighting } from '../readers/packets/packet.ts'
import { Queue } from '../readers/packets/queue.ts'
import { RecentMap } from '../readers/packets/recent-map.ts'
import { MEMBERS_MAX } from './evidence.ts'
import type { Ping, RelayAttempt } from './ping.ts'

export interface ProbeListener {
  onCycle(ping: Ping, closedNs: number): void
  /** No more packets are expected for this ping. */
  onSettled(ping: Ping): void
  /** `isSettled`: the ack came after `onSettled`. */
  onDirectAck(ping: Ping, ack: Sighting, isSettled: boolean): void
}

type Prober = {
  cycles: number
  current: Ping | undefined
  /** Unsettled pings, oldest first. */
  readonly pings: Ping[]
  /** Ping-reqs that the member has received as a relay and not yet acted on. */
  readonly requests: RelayAttempt[]
}

/**
 * How long to wait for a ping's remaining packets. It exceeds the probe interval of memberlist's WAN profile and of
 * dskit.
 */
const SETTLE_NS = 6e9
/** A relay's ping is matched to a ping-req only within this time. */
const REQUEST_NS = 2e9
const PER_PROBER_MAX = 256
const UNSETTLED_MAX = 100_000
const OVERDUE_MAX = 4096
/**
 * Up to this share of pings missing from the capture is ignored. It is well below the rate diagnosed as packet loss.
 */
const MISSED_SHARE_MAX = 0.005

export class ProbeTracker {
  readonly #listener: ProbeListener
  readonly #probers = new RecentMap<string, Prober>(MEMBERS_MAX)
  readonly #unsettledPings = new Queue<Ping>()
  /** Pings that settled without an ack. They are kept because a paused member answers them when it resumes. */
  readonly #overduePings = new RecentMap<string, Ping>(OVERDUE_MAX)
  #matchedAcks = 0
  #unmatchedAcks = 0
  #missedPings = 0

  constructor(listener: ProbeListener) {
    this.#listener = listener
  }

  /**
   * Whether most acks answer pings that were not captured. The capture then probably has only one direction, and a
   * missing ack does not prove a failure.
   */
  get isOneSided(): boolean {
    return this.#unmatchedAcks > 2 + 2 * this.#matchedAcks
  }

  /**
   * The number of pings that were answered but not captured; 0 if negligible. About as many acks are then missing too.
   */
  get missedPings(): number {
    return this.#missedPings > MISSED_SHARE_MAX * this.#matchedAcks ? this.#missedPings : 0
  }

  ping(from: string, target: string, { sequence, name }: PingMessage, timing: Sighting): void {
    const prober = this.#prober(from)
    const ping = this.#startPing(from, target, name, sequence, 'ping', timing)
    ping.request = takeRequest(prober, target, timing.sentNs)
    if (ping.request !== undefined) {
      ping.request.ping = ping
      return
    }
    this.#closeCycle(prober, timing.sentNs)
    ping.cycle = ++prober.cycles
    prober.current = ping
  }

  pingRequest(
    from: string,
    relay: string,
    sequence: number,
    target: string,
    timing: Sighting,
  ): void {
    const attempt = { relay, target, transit: timing, ping: undefined, answer: undefined }
    const ping =
      this.#findPing(from, sequence) ??
      this.#startPing(from, target, undefined, sequence, 'ping-req', timing)
    ping.fallbackNs ??= timing.sentNs
    pushBounded(ping.relays, attempt)
    if (timing.arrivesNs !== null) pushBounded(this.#prober(relay).requests, attempt)
  }

  tcpPing(from: string, target: string, { sequence, name }: PingMessage, timing: Sighting): void {
    const ping =
      this.#findPing(from, sequence) ??
      this.#startPing(from, target, name, sequence, 'tcp-ping', timing)
    ping.fallbackNs ??= timing.sentNs
  }

  tcpAck(to: string, sequence: number, timing: Sighting): void {
    const ping = this.#findPing(to, sequence)
    if (ping === undefined) return
    ping.hasTcpAck = true
    noteAnswer(ping, 'stream', timing)
  }

  reply(kind: 'ack' | 'nack', from: string, to: string, sequence: number, timing: Sighting): void {
    const ping = this.#findPing(to, sequence) ?? this.#overduePings.get(`${to} ${sequence}`)
    if (ping === undefined) {
      this.#unmatchedAcks += 1
      // A lower number may be a late answer to a ping from before the capture.
      if (sequence > (this.#probers.get(to)?.current?.sequence ?? Infinity)) this.#missedPings += 1
      return
    }
    const attempt = ping.relays.find(({ relay }) => relay === from)
    if (attempt !== undefined) attempt.answer ??= { kind, transit: timing }
    if (kind === 'nack') return
    this.#matchedAcks += 1
    // A target behind NAT, or with several interfaces, answers from an address that is not a known member's.
    const isDirect = from === ping.target || (!attempt && this.#probers.get(from) === undefined)
    noteAnswer(ping, isDirect ? 'target' : 'relay', timing)
    if (!isDirect || ping.ack !== undefined) return
    ping.ack = timing
    this.#listener.onDirectAck(ping, timing, timing.sentNs - ping.transit.sentNs >= SETTLE_NS)
  }

  /** Records a datagram that could not be decoded. Returns whether it may have been the ack of a pending ping. */
  unreadable(from: string, to: string): boolean {
    const ping = this.#probers.get(to)?.pings.findLast(({ target }) => target === from)
    if (ping === undefined || ping.fallbackNs !== undefined || ping.ack !== undefined) return false
    ping.hasUnreadableReply = true
    return true
  }

  /**
   * Settles the pings that are old enough. At the end of the input, a ping whose ack may still be in transit is
   * dropped.
   */
  advance(nowNs: number, isEnd: boolean): void {
    const unsettled = this.#unsettledPings
    for (let ping = unsettled.first; ping !== undefined; ping = unsettled.first) {
      const isDue = nowNs - ping.transit.sentNs >= SETTLE_NS
      if (!isDue && !isEnd && unsettled.length < UNSETTLED_MAX) return
      unsettled.dropFirst()
      const pings = this.#probers.get(ping.prober)?.pings
      if (pings?.[0] === ping) pings.shift()
      if (ping.ack === undefined) this.#overduePings.set(`${ping.prober} ${ping.sequence}`, ping)
      const hasFailed = ping.closedNs !== undefined && ping.fallbackNs !== undefined
      if (isDue || hasFailed || ping.answer !== undefined) this.#listener.onSettled(ping)
    }
  }

  /** Closes the cycles that have their ack by now, without waiting for the next ping. */
  closeAnswered(nowNs: number): void {
    for (const [, prober] of this.#probers.entries()) {
      if ((prober.current?.answer?.atNs ?? Infinity) <= nowNs) this.#closeCycle(prober, nowNs)
    }
  }

  forget(member: string): void {
    this.#probers.delete(member)
  }

  #closeCycle(prober: Prober, nowNs: number): void {
    const ping = prober.current
    if (ping === undefined) return
    prober.current = undefined
    ping.closedNs = nowNs
    if (ping.answer !== undefined && ping.answer.atNs > nowNs) ping.answer = undefined
    this.#listener.onCycle(ping, nowNs)
  }

  #startPing(
    prober: string,
    target: string,
    targetName: string | undefined,
    sequence: number,
    seenAs: Ping['seenAs'],
    transit: Sighting,
  ): Ping {
    const ping: Ping = {
      prober,
      target,
      targetName,
      sequence,
      seenAs,
      transit,
      cycle: null,
      request: undefined,
      ack: undefined,
      relays: [],
      fallbackNs: undefined,
      hasTcpAck: false,
      hasUnreadableReply: false,
      answer: undefined,
      closedNs: undefined,
    }
    pushBounded(this.#prober(prober).pings, ping)
    this.#unsettledPings.push(ping)
    return ping
  }

  #findPing(address: string, sequence: number): Ping | undefined {
    const prober = this.#probers.get(address)
    if (prober?.current?.sequence === sequence) return prober.current
    return prober?.pings.findLast((ping) => ping.sequence === sequence)
  }

  #prober(address: string): Prober {
    return (
      this.#probers.get(address) ??
      this.#probers.set(address, { cycles: 0, current: undefined, pings: [], requests: [] })
    )
  }
}

function takeRequest(
  { requests }: Prober,
  target: string,
  nowNs: number,
): RelayAttempt | undefined {
  while (nowNs - (requests[0]?.transit.arrivesNs ?? nowNs) >= REQUEST_NS) requests.shift()
  const index = requests.findIndex((request) => request.target === target)
  return index < 0 ? undefined : requests.splice(index, 1)[0]
}

function noteAnswer(ping: Ping, by: 'target' | 'relay' | 'stream', { arrivesNs }: Sighting): void {
  if (arrivesNs === null || ping.closedNs !== undefined) return
  if (arrivesNs < (ping.answer?.atNs ?? Infinity)) ping.answer = { atNs: arrivesNs, by }
}

function pushBounded<Item>(items: Item[], item: Item): void {
  if (items.push(item) > PER_PROBER_MAX) items.shift()
}
