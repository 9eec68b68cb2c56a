/**
 * Observes a running cluster from outside. It passes on the events that packets show, takes probe cycles from the best
 * source that yields any, and exports those cycles as traces.
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { NO_RHYTHM, type Rhythm, withBatch } from '../../../analysis/metrics/detection/rhythm.ts'
import type { ProbeDoubt } from '../../../analysis/metrics/inference/probe-doubts.ts'
import {
  type ResponseTimes,
  responseTimes,
} from '../../../analysis/metrics/inference/request-kinds.ts'
import type { Decoder } from '../../../analysis/readers/decoders/decoder.ts'
import { hostOf } from '../../../analysis/readers/packets/address.ts'
import { IpReader } from '../../../analysis/readers/packets/ip-reader.ts'
import {
  type Exchange as ExchangeRow,
  isBetterSource,
  KNOWN_PROBE,
  type Outcomes,
  type RttAssumption,
  type RttSource,
} from '../../../analysis/records/round-trip.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { UNKNOWN_MEMBER } from '../../../analysis/records/traffic.ts'
import type { Exchange } from '../../../analysis/round-trips/legs.ts'
import { monotonicEpochNs, nowNs } from '../../machine/now-ns.ts'
import type { SeenPacket } from '../../network/packet-reader.ts'
import type { ReceivedEvent, ReceivedProbes } from '../members/member-rows.ts'
import { cycleSpans, type ObservedCycle } from '../telemetry/cycle-spans.ts'
import type { SpanExporter } from '../telemetry/span-exporter.ts'
import { AnalysisPace, ownTurn } from './analysis-pace.ts'
import { type Choice, CycleInference, type MemberAt, type Window } from './cycle-inference.ts'
import { type DecodedCycle, EmbeddedMemberlist } from './embedded-memberlist.ts'
import { PacketRtt } from './packet-rtt.ts'
import type { PacketStatistics } from './packet-statistics.ts'
import { probesEvent, RunObserver } from './run-observer.ts'

export type LiveObserverOptions = {
  readonly decoder?: Decoder | undefined
  /** Our agents report their own events and spans, which are more exact. */
  readonly isOurs: boolean
  /** The best RTT source allowed. Better ones are ignored, so that both sides of a comparison use the same source. */
  readonly bestSource?: RttSource | undefined
  /** Whether to infer cycles when there is no other source. Default: true. */
  readonly infers?: boolean
  /** Without it, the inference chooses the kind of request to time. */
  readonly timedChoice?: Choice | undefined
  /** Nothing shows the cycles while the cluster runs, so they may wait for the `catchUp` that follows the measurement. */
  readonly isUnwatched?: boolean
  /** The members run on other machines. */
  readonly isRemote?: boolean
  readonly exporter?: SpanExporter | undefined
  /** Gets each ping with its direct ack, whatever the source of the cycles is. */
  readonly onExchange?: ((exchange: Exchange) => void) | undefined
}

/** The virtual network reports a packet within this time. */
const [DELAY_MS, REMOTE_DELAY_MS] = [200, 1000]
/**
 * The minimum share of a run with inferred cycles. Below it, the cycles are more likely chance patterns in the traffic
 * than real probes.
 */
const COVERAGE_MIN = 0.5
/** Clusters that run at the same time share one event loop. */
const SHARED_PACE = new AnalysisPace(nowNs)

export class LiveObserver {
  /** The timing of each host's outgoing packets (on loopback, each member's), as of the last `catchUp`. Undefined if no packet was seen. */
  sendRhythms: ReadonlyMap<string, Rhythm> | undefined
  /** The name of the exchange that the user wants timed. Any but that of known probes can only be inferred. */
  readonly probe: string | undefined
  readonly bestSource: RttSource
  readonly #rhythms = new Map<string, Rhythm>()
  readonly #ip = new IpReader()
  readonly #options: LiveObserverOptions
  readonly #observer: RunObserver | undefined
  readonly epochNs = monotonicEpochNs()
  readonly #pace: AnalysisPace
  readonly #packetRtt = new PacketRtt()
  /** Undefined once nothing needs it. Beside the members' own cycles, it only feeds `#packetRtt` and `onExchange`. */
  #inference: CycleInference | undefined
  /** Tried beside the inference, for a program without a decoder. */
  #embedded: EmbeddedMemberlist | undefined
  #source: RttSource | undefined
  /** By source: the start time of the latest cycle exported as a trace. */
  readonly #exportedNs = new Map<RttSource, number>()
  readonly #lastSentNs: { udp?: number; tcp?: number } = {}
  #firstCycleNs: number | undefined
  #hasCaughtUp = false
  #isCatchingUp = false
  #isReporting = true
  #listener: (event: ReceivedEvent) => void = () => {}
  #memberAt: MemberAt = () => undefined

  constructor(options: LiveObserverOptions, pace = SHARED_PACE) {
    this.#pace = pace
    this.#options = options
    const { decoder, isOurs, infers = true, timedChoice } = options
    this.probe = infers && typeof timedChoice === 'string' ? timedChoice : undefined
    const isKnownProbe = (this.probe ?? KNOWN_PROBE) === KNOWN_PROBE
    const bestSource = isKnownProbe ? (options.bestSource ?? 'events') : 'inferred'
    this.bestSource = bestSource
    if (isOurs && bestSource === 'events') this.#source = 'events'
    else if (infers) this.#inference = new CycleInference(options.isUnwatched, timedChoice)
    if (this.#inference !== undefined && decoder === undefined && bestSource !== 'inferred')
      this.#embedded = new EmbeddedMemberlist((host) => this.#memberAt(host))
    this.#observer =
      decoder &&
      new RunObserver(decoder, (ping, endedNs) => {
        this.#takePaired(ping)
        // Builds of our agent from other commits export no spans in a run, so their spans are derived from packets.
        if (this.#acceptSource('decoder') || isOurs) this.#export('decoder', ping, endedNs)
      })
  }

  /** False if `see` would do nothing. */
  get readsPackets(): boolean {
    return this.#observer !== undefined || this.#inference !== undefined
  }

  /** Undefined without a decoder. */
  get statistics(): PacketStatistics | undefined {
    return this.#observer?.statistics
  }

  get hasDecoded(): boolean {
    return this.#observer?.hasDecoded === true
  }

  /** Set if the cycles come from a decoder that the program does not name. */
  get recognizedFormat(): RunRecord['recognizedFormat'] {
    return this.#source === 'decoder' && this.#embedded?.isRecognized ? 'memberlist' : undefined
  }

  /** The best source so far. Cycles that were forwarded from an earlier source no longer count. */
  get source(): RttSource | undefined {
    return this.#source === 'inferred' && this.coverage < COVERAGE_MIN ? undefined : this.#source
  }

  /** The share of the time for which the source has cycles. */
  get coverage(): number {
    return this.#isReported ? 1 : (this.#inference?.coverage ?? 1)
  }

  /** The RTT of the packets, if the members report their cycles and the packets show cycles too. Read it at the end. */
  get packetRtt(): RunRecord['packetRtt'] {
    this.#packetRtt.inferKept(this.#memberAt)
    const { distribution } = this.#packetRtt
    const isPartial = (this.#inference?.coverage ?? 1) < COVERAGE_MIN
    if (!this.#isReported || distribution === undefined || isPartial) return undefined
    const isDecoded = this.#observer !== undefined || this.#embedded?.isRecognized
    return { ...distribution, source: isDecoded ? 'decoder' : 'inferred' }
  }

  /** Empty unless the RTT is inferred. */
  get assumptions(): RttAssumption[] {
    return this.source === 'inferred' ? [...(this.#inference?.assumptions ?? [])] : []
  }

  /** Why an inferred RTT may not be that of the probes. */
  get doubt(): ProbeDoubt | undefined {
    return this.source === 'inferred' ? this.#inference?.doubt : undefined
  }

  get exchanges(): ExchangeRow[] {
    return this.#inference?.exchanges ?? []
  }

  /** Empty unless the RTT is inferred or its format recognized. */
  get responseTimes(): ResponseTimes {
    return this.source === 'inferred' || this.recognizedFormat ? responseTimes(this.exchanges) : {}
  }

  /** A decoder and the members' events count the probes themselves, whereas a log has only the answered ones. */
  get outcomes(): Outcomes | undefined {
    if (this.#source === 'decoder' || this.#source === 'events') return undefined
    const { outcomes } = this.#inference ?? {}
    const isSound = outcomes?.unread === 0 && (this.#inference?.doubt ?? 'unnamed') === 'unnamed'
    return this.#source !== 'log' || (isSound && outcomes?.replies.length) ? outcomes : undefined
  }

  /** Why there is no source, if inference was tried. */
  get withheld(): string | undefined {
    return this.source === undefined ? this.#inference?.withheld : undefined
  }

  listen(listener: (event: ReceivedEvent) => void, memberAt: MemberAt): void {
    this.#listener = listener
    this.#memberAt = memberAt
  }

  /** Limits the table of exchanges to a measurement. */
  countIn(window: Window): void {
    if (this.#inference) this.#inference.window = window
  }

  /** From now on, only `onExchange` hears of packets. */
  stopReporting(): void {
    this.#listener = () => {}
    this.#isReporting = false
  }

  /**
   * Records an event from a member or its log, and returns whether to use it. Returns false for probe cycles from a
   * source that is not in use.
   */
  admits(event: ReceivedEvent): boolean {
    if (event.event !== 'probes') return true
    const { source = 'events' } = event
    if (event.rows.length === 0) return source === this.#source
    if (!this.#acceptSource(source)) return false
    if (this.#options.isOurs) return true
    for (const cycle of reportedCycles(event)) {
      this.#export(source, cycle, cycle.answer?.atNs ?? cycle.transit.sentNs)
    }
    return true
  }

  see(packet: SeenPacket): void {
    this.#countMessage(packet)
    this.#forward(this.#observer?.take(packet, this.#memberAt))
    this.#takeRecognized(this.#embedded?.take(packet))
    if (!this.readsPackets && this.#options.infers !== false) this.#packetRtt.keep(packet)
    const isDue = this.#inference?.add(packet, this.#observer?.lastProbeMessage)
    if (isDue && !this.#isCatchingUp && this.#pace.allows(packet.sentNs)) this.#infer(packet.sentNs)
  }

  /** Resolves once everything up to now has been reported. */
  async catchUp(): Promise<void> {
    if (this.#rhythms.size > 0) this.sendRhythms = new Map(this.#rhythms)
    const atNs = nowNs()
    this.#packetRtt.noteReport(atNs)
    if (!this.readsPackets) return
    this.#isCatchingUp = true
    await sleep(this.#options.isRemote ? REMOTE_DELAY_MS : DELAY_MS)
    await ownTurn()
    this.#isCatchingUp = false
    this.#forward(this.#observer?.report(atNs))
    this.#takeRecognized(this.#embedded?.report(atNs))
    // The first report is asked for when the warm-up ends.
    if (!this.#hasCaughtUp) this.#inference?.restartCoverage(atNs)
    if (this.#hasCaughtUp || !this.#options.isUnwatched) this.#infer(atNs)
    this.#hasCaughtUp = true
  }

  forget(member: string): void {
    this.#observer?.forget(member)
    this.#embedded?.forget(member)
  }

  /** The kernel of a hung member still sends ICMP errors and empty TCP segments, so those do not count. */
  #countMessage({ bytes, sentNs, ends }: SeenPacket): void {
    const packet = this.#ip.read(bytes, sentNs / 1e9)
    if (typeof packet === 'string' || packet.icmp !== undefined || packet.length === 0) return
    this.#lastSentNs[packet.protocol] = sentNs
    const host = ends?.from ?? hostOf(packet.from)
    this.#rhythms.set(host, withBatch(this.#rhythms.get(host) ?? NO_RHYTHM, [sentNs]))
  }

  #forward(events: readonly ReceivedEvent[] = []): void {
    for (const event of events) {
      if (event.event !== 'probes') {
        if (!this.#options.isOurs) this.#listener(event)
      } else if (this.#source === 'decoder') this.#listener({ ...event, source: 'decoder' })
    }
  }

  /** The inference goes on, because it times the application's own requests. */
  #takeRecognized(cycles: readonly DecodedCycle[] = []): void {
    for (const cycle of cycles) {
      this.#inference?.addDecoded(cycle)
      this.#takePaired(cycle)
      if (this.#isReported) continue
      this.#source = 'decoder'
      this.#export('decoder', cycle, cycle.endedNs)
      this.#listener({ ...probesEvent(cycle, cycle.endedNs), source: 'decoder' })
    }
  }

  #infer(atNs: number): void {
    const cycles = this.#pace.run(() => this.#inference?.analyze(atNs, this.#memberAt))
    for (const cycle of cycles ?? []) {
      this.#takePaired(cycle)
      if (this.#isReported) continue
      const { endedNs, isAnsweredOnly, replacesEarlier } = cycle
      this.#source = 'inferred'
      // On loopback, the time is that which the target took to answer. Without a known prober, it counts for the target.
      const hasProber = cycle.prober !== UNKNOWN_MEMBER
      if (hasProber) this.#export('inferred', cycle, endedNs)
      const counted = hasProber ? cycle : { ...cycle, prober: cycle.target, target: UNKNOWN_MEMBER }
      this.#listener({
        ...probesEvent(counted, endedNs),
        source: 'inferred',
        isAnsweredOnly,
        ...(replacesEarlier && { replacesEarlier }),
      })
    }
  }

  get #isReported(): boolean {
    return this.#source === 'log' || this.#source === 'events'
  }

  /** Takes each cycle that packets show. */
  #takePaired(cycle: ObservedCycle): void {
    if (this.#isReported) this.#packetRtt.take(cycle)
    const { prober, target, transit, ack } = cycle
    if (transit.arrivesNs === null || ack === undefined || ack.arrivesNs === null) return
    this.#options.onExchange?.({
      prober: prober === UNKNOWN_MEMBER ? target : prober,
      target,
      ping: { fromNs: transit.sentNs, toNs: transit.arrivesNs },
      ack: { fromNs: ack.sentNs, toNs: ack.arrivesNs },
    })
  }

  /** Switches to this source if it is better than the current one. Returns whether its cycles count. */
  #acceptSource(source: RttSource): boolean {
    if (isBetterSource(source, this.bestSource)) return false
    if (isBetterSource(source, this.#source)) this.#source = source
    const needsPairs = this.#source === 'log' || this.#options.onExchange !== undefined
    if (!needsPairs || this.#observer !== undefined) {
      this.#inference = undefined
      this.#embedded = undefined
    }
    return source === this.#source
  }

  /** A source that takes over repeats the cycles of the earlier one, which already have their traces. */
  #export(source: RttSource, cycle: ObservedCycle, endedNs: number): void {
    if (!this.#isReporting) return
    const { sentNs } = cycle.transit
    for (const [other, untilNs] of this.#exportedNs)
      if (other !== source && sentNs <= untilNs) return
    this.#exportedNs.set(source, Math.max(sentNs, this.#exportedNs.get(source) ?? 0))
    const transport = cycle.transport ?? this.#probeTransport(sentNs)
    this.#options.exporter?.add(cycleSpans(source, { ...cycle, transport }, endedNs, this.epochNs))
  }

  /**
   * Members that send datagrams probe with them. TCP is certain only once the packets up to the first probe have been
   * seen, because joins use it too, and events can arrive before their packets.
   */
  #probeTransport(sentNs: number): ObservedCycle['transport'] {
    this.#firstCycleNs ??= sentNs
    const { udp, tcp = Number.NEGATIVE_INFINITY } = this.#lastSentNs
    if (udp !== undefined) return 'udp'
    return tcp > this.#firstCycleNs ? 'tcp' : undefined
  }
}

/** Events show only the prober's side of a cycle. */
function reportedCycles({ agent, targets, rows }: ReceivedProbes): ObservedCycle[] {
  return rows.map(([cycle, target, intendedNs, sentNs, ackNs, outcome]) => {
    const atNs = outcome === 'timed-out' ? null : ackNs
    const isDirect = outcome === 'acked'
    return {
      prober: agent,
      target: targets[target] ?? '',
      cycle,
      intendedNs,
      transit: { sentNs, arrivesNs: null },
      ack: isDirect && atNs !== null ? { sentNs: atNs, arrivesNs: atNs } : undefined,
      answer: atNs === null ? undefined : { atNs, by: isDirect ? 'target' : 'relay' },
      relays: [],
    }
  })
}
