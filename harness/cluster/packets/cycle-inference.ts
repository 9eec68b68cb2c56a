/** Infers probe cycles while a cluster runs. It analyzes the recent messages repeatedly, and reports each cycle once. */

import { TOO_FEW_MESSAGES } from '../../../analysis/metrics/latency/cycles-by-time.ts'
import { assumptionsOf, type Transfer } from '../../../analysis/metrics/latency/infer-cycles.ts'
import {
  type Inference,
  type InferredCycle,
  PAIRS_MIN,
} from '../../../analysis/metrics/latency/inferred-cycle.ts'
import { EXCHANGE_NS_MAX, leftoversOf } from '../../../analysis/metrics/latency/leftovers.ts'
import { isNamedProbe } from '../../../analysis/metrics/latency/message-names.ts'
import {
  areTypedAsProbes,
  hasSlowerKind,
  summarizeOtherKinds,
  timedKind,
} from '../../../analysis/metrics/latency/other-kinds.ts'
import { unexplained } from '../../../analysis/metrics/latency/unaccounted-messages.ts'
import type {
  LeftoverRequests,
  OtherRequests,
  RttAssumption,
} from '../../../analysis/records/round-trip.ts'
import type { SeenPacket } from '../../network/packet-reader.ts'
import type { ObservedCycle } from '../telemetry/cycle-spans.ts'
import { LeftoverLog } from './leftover-log.ts'
import { weighSetAside } from './set-aside.ts'
import { TransferLog } from './transfer-log.ts'
import {
  betweenMembers,
  hasUnknownEnd,
  inferBetweenMembers,
  type LoggedTransfer,
} from './unknown-senders.ts'

/** Undefined for a host without a member. */
export type MemberAt = (host: string) => string | undefined

export type ClosedCycle = ObservedCycle & {
  readonly endedNs: number
  /** Timeouts cannot be counted: the members keep no probe timer, or the outcome of some probe is undecided. */
  readonly isAnsweredOnly: boolean
}

/** `sinceNs` is the time of the first message that was used. */
type Analysis = {
  readonly inference: Inference
  readonly transfers: readonly Transfer[]
  readonly sinceNs: number
  readonly seenUntilNs: number
  readonly hasUnknownSenders: boolean
}

type TransportAnalysis = Analysis & { readonly transport: 'udp' | 'tcp' }

const PACKETS_ENDED =
  'the members fell silent, or the machine was too busy to read their packets in time'
const SILENCE_NS_MIN = 1e9
const MIXED_KINDS = 'different kinds of request looked like the probe at different times'
const TWO_TRANSPORTS =
  'members answer datagrams and also ping over TCP, and either could be the probe'
/** An analysis blocks the harness for up to a few tenths of a second, so it is rare and its input is bounded. */
const [EVERY_NS, EVERY_MESSAGES] = [10e9, 4000]
const [KEPT_NS, KEPT_MESSAGES] = [120e9, 12_000]
const RETRY_MESSAGES_MIN = 400
/** The minimum number of messages since the warm-up for analyzing them without the earlier traffic. */
const WARM_MESSAGES_MIN = 100

export class CycleInference {
  /** The reason why the last failed analysis gave no cycles. */
  withheld = TOO_FEW_MESSAGES
  /** What any analysis since the warm-up has assumed. */
  readonly assumptions = new Set<RttAssumption>()
  /** From the latest analysis since the warm-up that found any, even if it gave no cycles: those of earlier analyses still count. */
  otherRequests: OtherRequests[] = []
  /** One of `otherRequests` is slower than the timed kind. */
  hasSlowerKind = false
  /** Unpaired messages do not behave like gossip. */
  hasStrays = false
  /** False while the acks may answer earlier pings. The number of cycles is the same either way. */
  areRttsKnown: boolean
  readonly #log = new TransferLog()
  /** By prober: how many cycles were reported, and when the last one began. */
  readonly #reported = new Map<string, { readonly count: number; readonly sentNs: number }>()
  #lastAnalysis: { readonly atNs: number; readonly count: number } | undefined
  #firstNs = Number.POSITIVE_INFINITY
  #readUntilNs = Number.NEGATIVE_INFINITY
  /** The total time for which cycles were inferred, and the time at which that coverage ends. */
  #covered = { ns: 0, untilNs: Number.NEGATIVE_INFINITY }
  /** The send times of the replies that the last successful analysis found. */
  #lastRepliesNs: readonly number[] = []
  /** Reported cycles cannot be taken back, so none of them counts once some were of another kind. */
  #hasMixedKinds = false
  /** The log is read as if it began with the members' first messages. */
  #hasStart: boolean
  /** The last analysis showed which request each reply answers, so the next one does not need the start. */
  #wasPaired = false
  /** A delay may have ended since, so the doubt lasts for the whole measurement. */
  #hadUnaccounted = false
  #leftovers = new LeftoverLog()

  /**
   * `seesStart` is false if the members have sent packets before the first one that is added. Cycles whose RTT is then
   * in doubt are withheld, unless the caller `needsCounts` and reads `areRttsKnown`.
   */
  constructor({ seesStart = true, needsCounts = false } = {}) {
    this.#hasStart = seesStart || needsCounts
    this.areRttsKnown = seesStart || !needsCounts
  }

  /** The share of the time, up to the last analysis, for which cycles could be inferred. */
  get coverage(): number {
    if (this.#hasMixedKinds) return 0
    const spanNs = (this.#lastAnalysis?.atNs ?? 0) - this.#firstNs
    if (spanNs > 0) return this.#covered.ns / spanNs
    return this.#covered.untilNs >= this.#firstNs ? 1 : 0
  }

  get leftoverRequests(): LeftoverRequests | undefined {
    return this.#leftovers.requests
  }

  /** Leaves the time until now out of `coverage`. */
  restartCoverage(nowNs: number): void {
    this.#firstNs = nowNs
    this.assumptions.clear()
    this.otherRequests = []
    this.hasSlowerKind = false
    this.hasStrays = false
    this.#hadUnaccounted = false
    this.#leftovers = new LeftoverLog()
    this.#hasMixedKinds = false
    this.#covered = { ns: 0, untilNs: Number.NEGATIVE_INFINITY }
  }

  /** Returns whether it is time for `analyze`. `decoded` takes the place of the packet's payload. */
  add(packet: SeenPacket, decoded?: string): boolean {
    this.#log.add(packet, decoded)
    this.#readUntilNs = Math.max(this.#readUntilNs, packet.sentNs)
    if (this.#log.count === 0) return false
    if (!Number.isFinite(this.#firstNs)) this.#firstNs = packet.sentNs
    const { atNs, count } = this.#lastAnalysis ?? { atNs: this.#firstNs, count: 0 }
    return packet.sentNs - atNs >= EVERY_NS || this.#log.count - count >= EVERY_MESSAGES
  }

  /** The cycles that have ended by `nowNs` and were not returned before. */
  analyze(nowNs: number, memberAt: MemberAt): ClosedCycle[] {
    const untrimmedCount = this.#log.count
    this.#log.trim(nowNs - KEPT_NS, KEPT_MESSAGES)
    if (this.#log.count < untrimmedCount) this.#hasStart = false
    const isFirst = this.#lastAnalysis === undefined
    // What was left over at the end of the warm-up is not part of the measurement that follows.
    if (this.#lastAnalysis?.atNs === this.#firstNs) this.#leftovers = new LeftoverLog()
    this.#lastAnalysis = { atNs: nowNs, count: this.#log.count }
    if (this.#hasMixedKinds) return []
    const analysis = this.#inferOnProbeTransport(nowNs, memberAt)
    const { sinceNs, seenUntilNs, hasUnknownSenders, transport } = analysis
    const setAside = this.#setAside(analysis, memberAt)
    const inference = weighSetAside(analysis.inference, setAside)
    this.#noteLeftovers(analysis, setAside, nowNs)
    this.#wasPaired = 'cycles' in inference
    this.#noteAssumptions(inference, isFirst)
    if (inference.otherKinds) {
      this.otherRequests = summarizeOtherKinds(inference, this.#firstNs)
      this.hasSlowerKind = this.otherRequests.length > 0 && hasSlowerKind(inference)
    }
    if ('withheld' in inference) {
      this.withheld = inference.withheld
      return []
    }
    const { cycles, periodNs, undecided } = inference
    if (this.#contradictsEarlier(cycles, sinceNs)) {
      this.#hasMixedKinds = true
      this.withheld = MIXED_KINDS
      return []
    }
    this.#lastRepliesNs = cycles.flatMap(({ reply }) => reply?.sentNs ?? [])
    const fromNs = Math.max(this.#firstNs, this.#covered.untilNs, sinceNs)
    const untilNs = Math.min(nowNs, seenUntilNs)
    if (untilNs < nowNs) this.withheld = PACKETS_ENDED
    this.#covered = { ns: this.#covered.ns + Math.max(0, untilNs - fromNs), untilNs }
    const hasUndecided = undecided.some(
      ({ sentNs }) => sentNs >= this.#firstNs && sentNs + (periodNs ?? 0) <= nowNs,
    )
    const reportedBefore = new Map(this.#reported)
    return cycles.flatMap((cycle) => {
      const lastNs = reportedBefore.get(cycle.prober)?.sentNs ?? Number.NEGATIVE_INFINITY
      const count = (this.#reported.get(cycle.prober)?.count ?? 0) + 1
      const { sentNs } = cycle.request
      // Skip cycles already reported. A later analysis may pick a different message from the same probe tick, so allow
      // a quarter of a period.
      if (sentNs <= lastNs + (periodNs ?? 0) / 4) return []
      // Without a period, only answered requests count.
      const timeoutNs = hasUnknownSenders ? null : periodNs
      const closed = closedCycle(cycle, count, timeoutNs, (host) => memberAt(host) ?? host)
      if (closed === undefined || closed.endedNs > nowNs) return []
      // On a busy machine, the ack may be among the packets that are still unread.
      if (closed.answer === undefined && closed.endedNs > this.#readUntilNs) return []
      this.#reported.set(cycle.prober, { count, sentNs })
      return { ...closed, transport, isAnsweredOnly: closed.isAnsweredOnly || hasUndecided }
    })
  }

  /** The first analysis has mostly the irregular traffic of the start, so a later one can clear its doubt. */
  #noteAssumptions(inference: Inference, isFirst: boolean): void {
    for (const assumption of assumptionsOf(inference)) this.assumptions.add(assumption)
    if ('withheld' in inference) {
      this.hasStrays ||= inference.hasStrays === true
      return
    }
    this.hasStrays = inference.hasStrays === true
    const { hasUnaccounted } = inference
    if (hasUnaccounted && !isFirst) this.#hadUnaccounted = true
    if (this.hasStrays || hasUnaccounted || this.#hadUnaccounted || this.#leftovers.hasDoubt)
      this.assumptions.add('gossip')
    else this.assumptions.delete('gossip')
  }

  /** Beside a presumed probe, any message that is left could belong to the true one. */
  #noteLeftovers(
    { inference, transfers, sinceNs }: Analysis,
    setAside: readonly Transfer[],
    nowNs: number,
  ): void {
    if ('withheld' in inference || areTypedAsProbes(inference)) return
    const timed = timedKind(inference)
    if (timed.length === 0) return
    // The first messages of an analysis may answer requests that it lacks.
    const wholeFromNs = sinceNs + EXCHANGE_NS_MAX
    // A capture without a control asks for its first report at its end. Its first half then stands for the warm-up.
    const warmFromNs = nowNs > this.#firstNs ? this.#firstNs : (sinceNs + nowNs) / 2
    const span = {
      fromNs: Math.max(wholeFromNs, warmFromNs),
      toNs: Math.min(nowNs, this.#readUntilNs),
    }
    const leftovers = leftoversOf([...unexplained(transfers, inference), ...setAside], timed, span)
    this.#leftovers.replaceFrom(span.fromNs, leftovers, inference.otherKinds?.flat() ?? [])
  }

  /** The members' messages that the analysis did not read. */
  #setAside({ transport, hasUnknownSenders }: TransportAnalysis, memberAt: MemberAt): Transfer[] {
    const { datagrams, writes } = this.#log
    const [read, unread] = transport === 'udp' ? [datagrams, writes] : [writes, datagrams]
    return [
      ...unread.filter((one) => hasUnknownEnd(one) || (memberAt(one.from) && memberAt(one.to))),
      ...(hasUnknownSenders ? [] : read.filter(hasUnknownEnd)),
    ]
  }

  /** Members that answer datagrams probe with them, even if their state syncs over TCP are busier. */
  #inferOnProbeTransport(nowNs: number, memberAt: MemberAt): TransportAnalysis {
    const overUdp = this.#infer(this.#log.datagrams, nowNs, memberAt)
    if (
      'cycles' in overUdp.inference &&
      hasPings(this.#log.writes) &&
      !hasPings(this.#log.datagrams)
    )
      return { ...overUdp, inference: { withheld: TWO_TRANSPORTS }, transport: 'udp' }
    if (this.#log.transport === 'udp' || 'cycles' in overUdp.inference)
      return { ...overUdp, transport: 'udp' }
    return { ...this.#infer(this.#log.transfers, nowNs, memberAt), transport: 'tcp' }
  }

  #infer(logged: readonly LoggedTransfer[], nowNs: number, memberAt: MemberAt): Analysis {
    const { transfers: all, hasUnknownSenders } = betweenMembers(logged, memberAt)
    const isWarm = ({ sentNs }: Transfer): boolean => sentNs >= this.#firstNs
    // A capture without a control asks for its first report at its end. The few packets after that show none of its cycles.
    const isPastWarmUp = nowNs > this.#firstNs
    let transfers = all
    let inference = inferBetweenMembers(
      transfers,
      hasUnknownSenders,
      !this.#hasStart && !this.#wasPaired,
      this.#firstNs,
    )
    const { otherKinds, hasStrays } = inference
    if ('withheld' in inference && transfers.length >= RETRY_MESSAGES_MIN) {
      // Irregular start-up traffic can outnumber and hide the regular traffic that follows it.
      const newerHalf = transfers.slice(transfers.length >> 1)
      const afterWarmUp = newerHalf.filter(isWarm)
      transfers = isPastWarmUp && afterWarmUp.length >= WARM_MESSAGES_MIN ? afterWarmUp : newerHalf
      inference = inferBetweenMembers(transfers, hasUnknownSenders, true, this.#firstNs)
    }
    if ('cycles' in inference)
      this.areRttsKnown ||= 'cycles' in inferBetweenMembers(transfers, hasUnknownSenders, true)
    const lacksTimer = 'cycles' in inference && inference.periodNs === null && !hasUnknownSenders
    if (lacksTimer && isPastWarmUp && !transfers.every(isWarm)) {
      // Acknowledged gossip while the cluster forms can hide the probe timer, without which timeouts are unknown.
      const warm = inferBetweenMembers(transfers.filter(isWarm), hasUnknownSenders)
      if ('cycles' in warm && warm.periodNs !== null) inference = warm
    }
    return {
      // A part of the messages may have too few of a rare kind to show it.
      inference: {
        ...(otherKinds && { otherKinds }),
        ...(hasStrays && { hasStrays }),
        ...inference,
      },
      sinceNs: transfers[0]?.sentNs ?? nowNs,
      seenUntilNs: seenUntil(transfers),
      hasUnknownSenders,
      transfers,
    }
  }

  /** Whether most replies that the last analysis found since the warm-up now turn out to be of another kind. */
  #contradictsEarlier(cycles: readonly InferredCycle[], sinceNs: number): boolean {
    const earlier = this.#lastRepliesNs.filter(
      (sentNs) => sentNs >= Math.max(this.#firstNs, sinceNs),
    )
    const current = new Set(cycles.map(({ reply }) => reply?.sentNs))
    const confirmed = earlier.filter((sentNs) => current.has(sentNs))
    return earlier.length >= 2 * PAIRS_MIN && confirmed.length < earlier.length / 4
  }
}

function hasPings(transfers: readonly Transfer[]): boolean {
  return transfers.filter((transfer) => isNamedProbe({ transfer })).length >= PAIRS_MIN
}

/** When the silence after the last message becomes unusual. On a busy machine, later packets may still be unread. */
function seenUntil(transfers: readonly Transfer[]): number {
  const gapsNs = transfers.map(({ sentNs }, at) => sentNs - (transfers[at - 1]?.sentNs ?? sentNs))
  return (transfers.at(-1)?.sentNs ?? 0) + Math.max(SILENCE_NS_MIN, 2 * Math.max(...gapsNs))
}

/** Only the times go on to spans and records, and never the payload. */
function timesOf({ sentNs, arrivesNs }: Transfer): ObservedCycle['transit'] {
  return { sentNs, arrivesNs }
}

/** Packets do not show a member's timeout, so a cycle without an ack ends with its period. */
function closedCycle(
  { prober, target: targetHost, request, reply, relays }: InferredCycle,
  cycle: number,
  periodNs: number | null,
  memberAt: (host: string) => string,
): ClosedCycle | undefined {
  const target = memberAt(targetHost)
  const periodEndNs = Math.round(request.sentNs + (periodNs ?? Number.POSITIVE_INFINITY))
  const never = Number.POSITIVE_INFINITY
  const directNs = reply?.arrivesNs ?? never
  const atNs = Math.min(directNs, ...relays.map(({ forwarded }) => forwarded?.arrivesNs ?? never))
  // A direct ack counts as an RTT sample even if it arrives after the period ends, because the network RTT may exceed a
  // short probe period.
  const isAnswered = atNs === directNs ? atNs < never : atNs <= periodEndNs
  if (!isAnswered && periodNs === null) return undefined
  return {
    prober: memberAt(prober),
    target,
    cycle,
    transit: timesOf(request),
    ack: reply && timesOf(reply),
    answer: isAnswered ? { atNs, by: atNs === directNs ? 'target' : 'relay' } : undefined,
    relays: relays.map(({ request: transit, ping, ack, forwarded }) => ({
      relay: memberAt(transit.to),
      target,
      transit: timesOf(transit),
      ping: { target, transit: timesOf(ping), ack: ack && timesOf(ack) },
      answer: forwarded && { kind: 'ack', transit: timesOf(forwarded) },
    })),
    endedNs: isAnswered ? atNs : periodEndNs,
    isAnsweredOnly: periodNs === null,
  }
}
