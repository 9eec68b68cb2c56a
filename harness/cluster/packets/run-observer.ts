/**
 * Feeds a virtual network's packets to the packet observer. A run records every implementation through the events of
 * agent/contract.ts, so this produces them for members that report nothing themselves. Packets do not show when a ping
 * was due: its intended time is its send time.
 */
import { PacketObserver } from '../../../analysis/packets/packet-observer.ts'
import { cycleOutcome, type Ping } from '../../../analysis/packets/ping.ts'
import { type ViewEvent, ViewTracker } from '../../../analysis/packets/view-tracker.ts'
import type { Decoded, Decoder } from '../../../analysis/readers/decoders/decoder.ts'
import { IpReader } from '../../../analysis/readers/packets/ip-reader.ts'
import { UNKNOWN_MEMBER } from '../../../analysis/records/traffic.ts'
import type { SeenPacket } from '../../network/packet-reader.ts'
import type { ReceivedEvent, ReceivedProbes } from '../members/member-rows.ts'
import type { ObservedCycle } from '../telemetry/cycle-spans.ts'
import type { MemberAt } from './cycle-inference.ts'
import { PacketStatistics } from './packet-statistics.ts'
import { UNKNOWN_SHARE_MIN } from './unknown-senders.ts'

export type CycleListener = (ping: Ping, endedNs: number) => void

const MEMBERS_MAX = 4096

export class RunObserver {
  readonly statistics = new PacketStatistics()
  readonly #ip = new IpReader()
  readonly #observer: PacketObserver
  readonly #views: ViewTracker
  readonly #events: ReceivedEvent[] = []
  /** On loopback, a socket that served one message has closed before its owner is seen. */
  #isSenderUnknown = false
  readonly #pings = { count: 0, withoutSender: 0 }
  #frame = 0
  /** Whether the decoder has found a message in any datagram, or a ping in a stream. */
  hasDecoded = false
  /** The type and sequence number of the ping or ack in the last packet, as text. Only for an adapter's own decoder. */
  lastProbeMessage: string | undefined
  /** The members that built-in decoders read always send from their gossip port. Others may use any socket. */
  readonly #usesAnySocket: boolean

  constructor(decoder: Decoder, onCycle?: CycleListener) {
    const { statistics } = this
    this.#usesAnySocket = decoder.product === 'custom'
    const { refutations } = statistics
    this.#views = new ViewTracker(
      {
        onChange: (change) => this.#events.push(...viewEvents(change)),
        onLeave: (agent, timeNs) => this.#events.push({ event: 'left', agent, timeNs }),
        onDissemination: (status, ageS) => statistics.updateAges[status].take(ageS),
        onRefutation: (member) => refutations.set(member, (refutations.get(member) ?? 0) + 1),
      },
      MEMBERS_MAX,
    )
    this.#observer = new PacketObserver([decoder], {
      onEvidence: (evidence, { sentNs }) => statistics.evidence.add(evidence, sentNs),
      onDatagram: (datagram) => {
        this.hasDecoded ||= datagram.decoded.messages.length > 0
        if (this.#usesAnySocket) this.#noteProbeMessage(datagram.decoded)
        statistics.addDatagram(datagram)
        this.#views.add(datagram)
      },
      onDirectAck: ({ transit: { arrivesNs } }, ack) => {
        if (arrivesNs !== null) statistics.answers.take(Math.max(0, ack.sentNs - arrivesNs) / 1e9)
      },
      onCycle: (ping, closedNs) => {
        this.hasDecoded = true
        // A cycle needs its prober. Inference can still pair these pings, by `lastProbeMessage`.
        if (this.#pings.withoutSender > UNKNOWN_SHARE_MIN * this.#pings.count) return
        statistics.addCycle(ping)
        onCycle?.(ping, ping.answer?.atNs ?? closedNs)
        this.#events.push(probesEvent(ping, closedNs))
      },
    })
  }

  take({ bytes, sentNs, arrivesNs, ends }: SeenPacket, memberAt?: MemberAt): ReceivedEvent[] {
    this.lastProbeMessage = undefined
    this.#isSenderUnknown = ends?.from === UNKNOWN_MEMBER
    const packet = this.#ip.read(bytes, sentNs / 1e9)
    const seen = { sentNs, arrivesNs, capture: 0, frame: ++this.#frame }
    if (typeof packet === 'string') return []
    // TCP payloads are kept for reassembly, and `bytes` is valid only during this call.
    if (packet.protocol === 'tcp')
      this.#observer.add({ ...packet, payload: new Uint8Array(packet.payload) }, seen)
    else if (this.#usesAnySocket && packet.icmp === undefined) {
      const from = memberAt?.(ends?.from ?? packet.from) ?? packet.from
      const to = memberAt?.(ends?.to ?? packet.to) ?? packet.to
      this.#observer.add({ ...packet, from, to }, seen)
    } else this.#observer.add(packet, seen)
    return this.#events.splice(0)
  }

  /** Returns the cycles that have their ack and would otherwise be reported with the next ping. */
  report(nowNs: number): ReceivedEvent[] {
    this.#observer.probes.closeAnswered(nowNs)
    return this.#events.splice(0)
  }

  /** The member's process has ended. */
  forget(member: string): void {
    this.#observer.probes.forget(member)
    this.#views.forget(member)
  }

  #noteProbeMessage({ messages }: Decoded): void {
    for (const message of messages) {
      if (message.kind === 'ping' || message.kind === 'ack')
        this.lastProbeMessage = `${message.kind} ${message.sequence}`
      if (message.kind !== 'ping') continue
      this.#pings.count += 1
      if (this.#isSenderUnknown) this.#pings.withoutSender += 1
    }
  }
}

export function probesEvent(cycle: ObservedCycle, timeNs: number): ReceivedProbes {
  const {
    prober: agent,
    target,
    transit: { sentNs, arrivesNs },
    ack,
    answer,
  } = cycle
  const outcome = cycleOutcome(cycle)
  const row = [cycle.cycle ?? 0, 0, sentNs, sentNs, answer?.atNs ?? null, outcome] as const
  const event = { event: 'probes', agent, timeNs, targets: [target], rows: [row] } as const
  if (arrivesNs === null || ack === undefined) return event
  return { ...event, turnarounds: [{ fromNs: arrivesNs, toNs: Math.max(arrivesNs, ack.sentNs) }] }
}

function viewEvents({
  observer: agent,
  update,
  atNs,
  reason,
  previous,
}: ViewEvent): ReceivedEvent[] {
  const { member: peer, status: state, incarnation, by } = update
  const about = { agent, timeNs: atNs, peer }
  const change: ReceivedEvent = {
    event: 'member',
    ...about,
    state,
    incarnation,
    why: reason,
    ...(by !== undefined && { by }),
  }
  if (previous?.status !== 'suspect') return [change]
  const ended: ReceivedEvent = {
    event: 'suspicion',
    ...about,
    incarnation: previous.incarnation,
    outcome: state === 'alive' ? 'refuted' : state === 'dead' ? 'confirmed' : 'superseded',
    startedNs: previous.sinceNs,
    accusers: previous.reporters.map((by) => ({ by, evidence: by === agent ? 'probe' : 'gossip' })),
  }
  return [ended, change]
}
