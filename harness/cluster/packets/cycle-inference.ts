/** Infers probe cycles while a cluster runs. It analyzes the recent messages repeatedly, and reports each cycle once. */

import { withBatchesDivided } from '../../../analysis/metrics/inference/batches.ts'
import { TOO_FEW_MESSAGES } from '../../../analysis/metrics/inference/cycles-by-time.ts'
import { assumptionsOf, type Transfer } from '../../../analysis/metrics/inference/infer-cycles.ts'
import {
  answeredOnly,
  type Cycles,
  type Inference,
  type InferredCycle,
  kindsOf,
  NO_SUCH_PROBE,
  PAIRS_MIN,
  timedKind,
  unpairedIn,
} from '../../../analysis/metrics/inference/inferred-cycle.ts'
import { withKnownProbes } from '../../../analysis/metrics/inference/known-probes.ts'
import { isNamedProbe, isTypedAsProbe } from '../../../analysis/metrics/inference/message-names.ts'
import type { NamedKind } from '../../../analysis/metrics/inference/named-kinds.ts'
import { outcomesWithoutPairs } from '../../../analysis/metrics/inference/outcomes.ts'
import { firstByteOf } from '../../../analysis/metrics/inference/pair-messages.ts'
import { doubtAbout, type ProbeDoubt } from '../../../analysis/metrics/inference/probe-doubts.ts'
import { rareRequests } from '../../../analysis/metrics/inference/rare-requests.ts'
import { conversationsIn } from '../../../analysis/metrics/inference/request-kinds.ts'
import { kindLike, kindNamed, timing } from '../../../analysis/metrics/inference/timed-kind.ts'
import { RecentMap } from '../../../analysis/readers/packets/recent-map.ts'
import {
  type Exchange,
  type Outcomes,
  outcomes,
  type RttAssumption,
  type TimedKind,
} from '../../../analysis/records/round-trip.ts'
import type { SeenPacket } from '../../network/packet-reader.ts'
import type { ObservedCycle } from '../telemetry/cycle-spans.ts'
import { type Analysis, ExchangeTable } from './exchange-table.ts'
import { TransferLog } from './transfer-log.ts'
import { betweenMembers, inferBetweenMembers } from './unknown-senders.ts'

/** Undefined for a host without a member. */
export type MemberAt = (host: string) => string | undefined

export type ClosedCycle = ObservedCycle & {
  readonly endedNs: number
  /** Timeouts cannot be counted: the members keep no probe timer, or the outcome of some probe is undecided. */
  readonly isAnsweredOnly: boolean
  /** The cycles before this one were of another kind of request, and no longer count. */
  readonly replacesEarlier?: true
}

/** The kind of request to time: the name that the user gave, or the kind that an earlier run chose. */
export type Choice = string | TimedKind

/** The ends of a measurement, once they are known. */
export type Window = Readonly<Record<'beganAtNs' | 'endedAtNs', number | undefined>>

const PACKETS_ENDED =
  'the members fell silent, or the machine was too busy to read their packets in time'
const SILENCE_NS_MIN = 1e9
/** An analysis blocks the harness for up to a few tenths of a second, so it is rare and its input is bounded. */
const [EVERY_NS, EVERY_MESSAGES] = [10e9, 4000]
/** If nobody watches, an analysis is needed only before messages would be dropped. */
const UNWATCHED_EVERY_NS = 50e9
const [KEPT_NS, KEPT_MESSAGES] = [120e9, 12_000]
/** An analysis that was put off takes all new messages, up to this number. Any others count against `coverage`. */
const BACKLOG_MESSAGES_MAX = 36_000
/** The minimum number of messages since the warm-up for analyzing them without the earlier traffic. */
const WARM_MESSAGES_MIN = 100
/** Traces of reported cycles cannot be taken back, and fewer than these may not show their kinds yet. dskit needs 40 s for them. */
const ROUTINE_CYCLES_MIN = 32

export class CycleInference {
  /** The reason why the last failed analysis gave no cycles. */
  withheld = TOO_FEW_MESSAGES
  /** These two are from the last analysis that gave cycles, which had the most messages to go by. */
  assumptions: ReadonlySet<RttAssumption> = new Set()
  doubt: ProbeDoubt | undefined
  /** If a run sets it, the table covers exactly that time. */
  window: Window | undefined
  #table = new ExchangeTable()
  readonly #log = new TransferLog()
  /** By prober: how many cycles were reported, and when the last one began. */
  readonly #reported = new Map<string, { readonly count: number; readonly sentNs: number }>()
  #lastAnalysis: { readonly atNs: number; readonly count: number } | undefined
  /** The time of the last analysis that was merely due, and whose cycles nobody was waiting for. */
  #routineNs: number | undefined
  #firstNs = Number.POSITIVE_INFINITY
  #readUntilNs = Number.NEGATIVE_INFINITY
  /** The total time for which cycles were inferred, and the time at which that coverage ends. */
  #covered = { ns: 0, untilNs: Number.NEGATIVE_INFINITY }
  /** The send times of the answered requests since the warm-up that the last successful analysis found. */
  #answeredNs: readonly number[] = []
  /** When the direct ack of each decoded ping was sent, by the ping's time. Undefined while no decoder has found a cycle. */
  #decodedAcksNs: RecentMap<number, number> | undefined

  readonly #everyNs: number
  readonly #choice: Choice | undefined

  constructor(isUnwatched = false, choice?: Choice) {
    this.#choice = choice
    this.#everyNs = isUnwatched ? UNWATCHED_EVERY_NS : EVERY_NS
  }

  /** The share of the time, up to the last analysis, for which cycles could be inferred. */
  get coverage(): number {
    if (this.#decodedAcksNs !== undefined) return 1
    const spanNs = (this.#lastAnalysis?.atNs ?? 0) - this.#firstNs
    if (spanNs > 0) return this.#covered.ns / spanNs
    return this.#covered.untilNs >= this.#firstNs ? 1 : 0
  }

  /** Up to the last analysis. */
  get exchanges(): Exchange[] {
    return this.#table.exchanges
  }

  /** Also without an RTT. Undefined if the members send no requests, or if a decoder pairs them. */
  get outcomes(): Outcomes | undefined {
    if (this.#decodedAcksNs !== undefined) return undefined
    const { exchanges } = this
    const [first] = exchanges
    return first?.isTimed ? outcomes.parse(first) : outcomesWithoutPairs(this.withheld, exchanges)
  }

  /** Leaves the time until now out of `coverage` and the table. */
  restartCoverage(nowNs: number): void {
    this.#firstNs = nowNs
    this.#table = new ExchangeTable()
    this.#forgetCycles()
  }

  #forgetCycles(): void {
    this.#answeredNs = []
    this.#covered = { ns: 0, untilNs: Number.NEGATIVE_INFINITY }
  }

  /** Returns whether it is time for `analyze`. `decoded` takes the place of the packet's payload. */
  add(packet: SeenPacket, decoded?: string): boolean {
    this.#log.add(packet, decoded)
    this.#readUntilNs = Math.max(this.#readUntilNs, packet.sentNs)
    if (this.#log.count === 0) return false
    if (!Number.isFinite(this.#firstNs)) this.#firstNs = packet.sentNs
    const { atNs, count } = this.#lastAnalysis ?? { atNs: this.#firstNs, count: 0 }
    if (this.#log.count - count >= EVERY_MESSAGES) return true
    if (packet.sentNs - atNs < this.#everyNs) return false
    this.#routineNs = packet.sentNs
    return true
  }

  /** From now on, `analyze` returns no cycles, and only keeps the table up to date. */
  addDecoded({ transit, ack, answer }: ObservedCycle): void {
    this.#decodedAcksNs ??= new RecentMap(BACKLOG_MESSAGES_MAX)
    if (ack && answer?.by === 'target') this.#decodedAcksNs.set(transit.sentNs, ack.sentNs)
  }

  /** The cycles that have ended by `nowNs` and were not returned before. */
  analyze(nowNs: number, memberAt: MemberAt): ClosedCycle[] {
    const newCount = this.#log.count - (this.#lastAnalysis?.count ?? 0)
    const withOverlap = Math.min(newCount, BACKLOG_MESSAGES_MAX) + EVERY_MESSAGES
    this.#log.trim(nowNs - KEPT_NS, Math.max(KEPT_MESSAGES, withOverlap))
    this.#lastAnalysis = { atNs: nowNs, count: this.#log.count }
    const isMeasured = ({ sentNs }: Transfer): boolean => sentNs >= this.#firstNs && sentNs < nowNs
    const analyses = this.#decodedAcksNs
      ? this.#inferBesideDecoded(nowNs, memberAt)
      : this.#inferBothTransports(nowNs, memberAt)
    const { beganAtNs = this.window ? nowNs : this.#firstNs, endedAtNs = nowNs } = this.window ?? {}
    const span = { fromNs: beganAtNs, toNs: Math.min(nowNs, endedAtNs), readNs: this.#readUntilNs }
    this.#table.take(analyses, span, memberAt)
    const [{ inference, transfers, hasUnknownSenders, transport }] = analyses
    if (this.#decodedAcksNs !== undefined) return []
    if ('withheld' in inference) {
      this.withheld = inference.withheld
      return []
    }
    const { cycles, periodNs, undecided } = inference
    const sinceNs = transfers[0]?.sentNs ?? nowNs
    const canWait = nowNs === this.#routineNs && nowNs - sinceNs < KEPT_NS / 2
    if (canWait && cycles.length < ROUTINE_CYCLES_MIN) return []
    const isReplacement = this.#contradictsEarlier(inference, sinceNs)
    if (isReplacement) {
      this.#reported.clear()
      this.#forgetCycles()
    }
    const timed = timedKind(inference).filter(({ request }) => isMeasured(request))
    this.#answeredNs = timed.map(({ request }) => request.sentNs)
    const isUsers = typeof this.#choice === 'string'
    this.doubt = isUsers ? undefined : doubtAbout(timed, transfers)
    const assumed = assumptionsOf(
      inference,
      unpairedIn(transfers, inference).filter(isMeasured).length,
    )
    this.assumptions = new Set(isUsers ? assumed.filter((one) => one === 'reply') : assumed)
    const fromNs = Math.max(this.#firstNs, this.#covered.untilNs, sinceNs)
    const untilNs = Math.min(nowNs, seenUntil(transfers))
    if (untilNs < nowNs) this.withheld = PACKETS_ENDED
    this.#covered = { ns: this.#covered.ns + Math.max(0, untilNs - fromNs), untilNs }
    const hasUndecided = undecided.some(
      ({ sentNs }) => sentNs >= this.#firstNs && sentNs + (periodNs ?? 0) <= nowNs,
    )
    const reportedBefore = new Map(this.#reported)
    const news = cycles.flatMap((cycle): ClosedCycle | [] => {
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
    return news.map((one, at) =>
      isReplacement && at === 0 ? { ...one, replacesEarlier: true } : one,
    )
  }

  /**
   * The transport of the RTT comes first. Members that answer datagrams probe with them, even if their state syncs over TCP
   * are busier, unless only those call themselves pings.
   */
  #inferBothTransports(nowNs: number, memberAt: MemberAt): [Analysis, ...Analysis[]] {
    const udp = this.#infer('udp', nowNs, memberAt)
    const tcp = this.#infer('tcp', nowNs, memberAt)
    const beside = withConversations(tcp)
    for (const [one, other] of [
      [udp, beside],
      [tcp, udp],
      [beside, udp],
    ] as const) {
      const kind = this.#chosenIn(one)
      if (kind) return [{ ...one, inference: timing(kind, one.inference) }, other]
    }
    // No other kind is timed in place of the one that the user has named.
    if (typeof this.#choice === 'string')
      return [{ ...udp, transfers: [], inference: { withheld: NO_SUCH_PROBE } }, udp, beside]
    const pingsOverTcp = hasPings(tcp.transfers) && !hasPings(udp.transfers)
    const isOverTcp = pingsOverTcp || ('withheld' in udp.inference && this.#log.transport === 'tcp')
    return isOverTcp ? [tcp, udp] : [udp, beside]
  }

  /** An earlier run's choice gives way to requests that call themselves probes. */
  #chosenIn(analysis: Analysis): NamedKind | undefined {
    const { transport, inference, transfers } = analysis
    const choice = this.#choice
    if (typeof choice === 'string')
      return kindNamed(choice, transport, this.#table.kindsIn(analysis))
    if (choice?.transport !== transport) return undefined
    const [timed = []] = kindsOf(inference)
    const isNamed = timed.some(({ request, reply }) =>
      isTypedAsProbe(request.content, reply.content),
    )
    if (isNamed) return undefined
    const warm = transfers.filter(({ sentNs }) => sentNs >= this.#firstNs)
    return kindLike(choice, this.#table.kindsIn(analysis), warm)
  }

  #inferBesideDecoded(nowNs: number, memberAt: MemberAt): [Analysis, Analysis] {
    const udp = this.#infer('udp', nowNs, memberAt)
    const inference = withKnownProbes(udp.inference, udp.transfers, (pingNs) =>
      this.#decodedAcksNs?.get(pingNs),
    )
    return [{ ...udp, inference }, withConversations(this.#infer('tcp', nowNs, memberAt))]
  }

  #infer(transport: Analysis['transport'], nowNs: number, memberAt: MemberAt): Analysis {
    const logged = transport === 'udp' ? this.#log.datagrams : this.#log.writes
    const messages = { transport, ...betweenMembers(logged, memberAt) }
    let analysis = this.#inferKinds(messages, nowNs)
    const divided = transport === 'tcp' ? withBatchesDivided(messages.transfers) : undefined
    const inParts = divided && this.#inferKinds({ ...messages, transfers: divided }, nowNs)
    if (inParts && echoedCount(inParts) >= Math.max(1, echoedCount(analysis) / 2))
      analysis = inParts
    const warm = analysis.transfers.filter(({ sentNs }) => sentNs >= this.#firstNs)
    const rare = 'withheld' in analysis.inference ? rareRequests(warm) : []
    return rare.length > 0 ? { ...analysis, inference: answeredOnly(rare) } : analysis
  }

  #inferKinds(messages: Omit<Analysis, 'inference'>, nowNs: number): Analysis {
    const { transfers, hasUnknownSenders } = messages
    const vantage = { hasUnknownSenders, reportedNs: new Set(this.#answeredNs) }
    const inference = inferBetweenMembers(transfers, vantage)
    const whole = { ...messages, inference }
    const warm = transfers.filter(({ sentNs }) => sentNs >= this.#firstNs)
    // A capture without a control asks for its first report at its end. The few packets after that show none of its cycles.
    if (hasTimer(inference) || nowNs <= this.#firstNs || warm.length === transfers.length)
      return whole
    // The irregular traffic of the start can hide the pairs, or the probe timer, without which timeouts are unknown.
    const again = inferBetweenMembers(warm, vantage)
    const isBetter = 'withheld' in inference ? warm.length >= WARM_MESSAGES_MIN : hasTimer(again)
    return isBetter ? { ...whole, inference: again } : whole
  }

  /** Whether most requests that the last analysis timed now turn out to be of another kind. */
  #contradictsEarlier({ cycles }: Cycles, sinceNs: number): boolean {
    const earlier = this.#answeredNs.filter((sentNs) => sentNs >= sinceNs)
    const current = new Set(cycles.map(({ request }) => request.sentNs))
    const confirmed = earlier.filter((sentNs) => current.has(sentNs))
    return confirmed.length < earlier.length / 4
  }
}

/** State syncs are often too rare to form a kind, but a connection of their own pairs even a single one. */
function withConversations(analysis: Analysis): Analysis {
  const conversations = conversationsIn(analysis.transfers)
  const brief = new Set(conversations.map(({ request }) => request.connection))
  const pairs = kindsOf(analysis.inference).flat()
  if (pairs.filter(({ request }) => brief.has(request.connection)).length < pairs.length / 2)
    return analysis
  const inference = { cycles: [], periodNs: null, undecided: [], otherKinds: [conversations] }
  // The writes between the two ends are part of the exchange, and so are not unpaired.
  const others = analysis.transfers.filter(({ connection }) => !brief.has(connection))
  return { ...analysis, inference, transfers: [...others, ...conversations.flatMap(Object.values)] }
}

function echoedCount({ inference }: Analysis): number {
  return 'withheld' in inference || inference.areRepliesAssumed ? 0 : timedKind(inference).length
}

function hasTimer(inference: Inference): boolean {
  return 'cycles' in inference && inference.periodNs !== null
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
    transit: { ...timesOf(request), sentNs: firstByteOf(request) },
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
