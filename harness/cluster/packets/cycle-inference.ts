/** Infers probe cycles while a cluster runs. It analyzes the recent messages repeatedly, and reports each cycle once. */
import {
  type InferredCycle,
  TOO_FEW_MESSAGES,
  type Transfer,
} from '../../../analysis/metrics/latency/infer-cycles.ts'
import type { SeenPacket } from '../../network/packet-reader.ts'
import type { ObservedCycle } from '../telemetry/cycle-spans.ts'
import { TransferLog } from './transfer-log.ts'
import { betweenMembers, inferBetweenMembers } from './unknown-senders.ts'

/** Undefined for a host without a member. */
export type MemberAt = (host: string) => string | undefined

export type ClosedCycle = ObservedCycle & {
  readonly endedNs: number
  /** The members keep no probe timer, so only answered requests are known. */
  readonly isAnsweredOnly: boolean
}

/** An analysis blocks the harness for about 10 ms per thousand messages, so it is rare and its input is bounded. */
const [EVERY_NS, EVERY_MESSAGES] = [10e9, 4000]
const [KEPT_NS, KEPT_MESSAGES] = [120e9, 12_000]
const RETRY_MESSAGES_MIN = 400
/** The minimum number of messages since the warm-up for analyzing them without the earlier traffic. */
const WARM_MESSAGES_MIN = 100

export class CycleInference {
  /** The reason why the last failed analysis gave no cycles. */
  withheld = TOO_FEW_MESSAGES
  readonly #log = new TransferLog()
  /** By prober: how many cycles were reported, and when the last one began. */
  readonly #reported = new Map<string, { readonly count: number; readonly sentNs: number }>()
  #lastAnalysis: { readonly atNs: number; readonly count: number } | undefined
  #firstNs = Number.POSITIVE_INFINITY
  /** The total time for which cycles were inferred, and the time at which that coverage ends. */
  #covered = { ns: 0, untilNs: Number.NEGATIVE_INFINITY }

  /** The share of the time, up to the last analysis, for which cycles could be inferred. */
  get coverage(): number {
    const spanNs = (this.#lastAnalysis?.atNs ?? 0) - this.#firstNs
    if (spanNs > 0) return this.#covered.ns / spanNs
    return this.#covered.untilNs >= this.#firstNs ? 1 : 0
  }

  /** Leaves the time until now out of `coverage`. */
  restartCoverage(nowNs: number): void {
    this.#firstNs = nowNs
    this.#covered = { ns: 0, untilNs: Number.NEGATIVE_INFINITY }
  }

  /** Returns whether it is time for `analyze`. */
  add(packet: SeenPacket): boolean {
    this.#log.add(packet)
    if (this.#log.count === 0) return false
    if (!Number.isFinite(this.#firstNs)) this.#firstNs = packet.sentNs
    const { atNs, count } = this.#lastAnalysis ?? { atNs: this.#firstNs, count: 0 }
    return packet.sentNs - atNs >= EVERY_NS || this.#log.count - count >= EVERY_MESSAGES
  }

  /** The cycles that have ended by `nowNs` and were not returned before. */
  analyze(nowNs: number, memberAt: MemberAt): ClosedCycle[] {
    this.#log.trim(nowNs - KEPT_NS, KEPT_MESSAGES)
    this.#lastAnalysis = { atNs: nowNs, count: this.#log.count }
    const between = betweenMembers(this.#log.transfers, memberAt)
    let { transfers } = between
    // A capture without a control asks for its first report at its end. The few packets after that show none of its cycles.
    const isPastWarmUp = nowNs > this.#firstNs
    let inference = inferBetweenMembers(transfers)
    if ('withheld' in inference && transfers.length >= RETRY_MESSAGES_MIN) {
      // Irregular start-up traffic can outnumber and hide the regular traffic that follows it.
      const newerHalf = transfers.slice(transfers.length >> 1)
      const afterWarmUp = newerHalf.filter(({ sentNs }) => sentNs >= this.#firstNs)
      transfers = isPastWarmUp && afterWarmUp.length >= WARM_MESSAGES_MIN ? afterWarmUp : newerHalf
      inference = inferBetweenMembers(transfers)
    }
    if ('withheld' in inference) {
      this.withheld = inference.withheld
      return []
    }
    const fromNs = Math.max(this.#firstNs, this.#covered.untilNs, transfers[0]?.sentNs ?? nowNs)
    this.#covered = { ns: this.#covered.ns + Math.max(0, nowNs - fromNs), untilNs: nowNs }
    const { cycles, periodNs } =
      inference.periodNs === null && isPastWarmUp
        ? (this.#inferWithTimerAfterWarmUp(transfers) ?? inference)
        : inference
    return cycles.flatMap((cycle) => {
      const last = this.#reported.get(cycle.prober) ?? {
        count: 0,
        sentNs: Number.NEGATIVE_INFINITY,
      }
      const { sentNs } = cycle.request
      // Skip cycles already reported. A later analysis may pick a different message from the same probe tick, so allow
      // a quarter of a period.
      if (sentNs <= last.sentNs + (periodNs ?? 0) / 4) return []
      // Without a period, only answered requests count.
      const timeoutNs = between.hasUnknownSenders ? null : periodNs
      const closed = closedCycle(cycle, last.count + 1, timeoutNs, (host) => memberAt(host) ?? host)
      if (closed === undefined || closed.endedNs > nowNs) return []
      this.#reported.set(cycle.prober, { count: last.count + 1, sentNs })
      return { ...closed, transport: this.#log.transport }
    })
  }

  /** Acknowledged gossip while the cluster forms can hide the probe timer, without which timeouts are unknown. */
  #inferWithTimerAfterWarmUp(transfers: readonly Transfer[]) {
    const afterWarmUp = transfers.filter(({ sentNs }) => sentNs >= this.#firstNs)
    if (afterWarmUp.length === transfers.length) return undefined
    const inference = inferBetweenMembers(afterWarmUp)
    return 'cycles' in inference && inference.periodNs !== null ? inference : undefined
  }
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
    transit: request,
    ack: reply,
    answer: isAnswered ? { atNs, by: atNs === directNs ? 'target' : 'relay' } : undefined,
    relays: relays.map(({ request: transit, ping, ack, forwarded }) => ({
      relay: memberAt(transit.to),
      target,
      transit,
      ping: { target, transit: ping, ack },
      answer: forwarded && { kind: 'ack', transit: forwarded },
    })),
    endedNs: isAnswered ? atNs : periodEndNs,
    isAnsweredOnly: periodNs === null,
  }
}
