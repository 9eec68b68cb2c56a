/** The probe cycles of started members, kept so that a capture can count those in its own time window. */

import type { AgentEvent } from '../../../agent/contract.ts'
import { formatPercent } from '../../../analysis/formatting/format.ts'
import { noCycles, type ProbeCycles } from '../../../analysis/records/probe-cycles.ts'
import type { RttAssumption } from '../../../analysis/records/round-trip.ts'
import { UNKNOWN_MEMBER } from '../../../analysis/records/traffic.ts'
import { ExchangeLog, type RoundTrip, uncutRoundTrip } from '../../../analysis/round-trips/legs.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { waitFor } from '../../machine/wait.ts'
import type { LiveObserver } from './live-observer.ts'

/** On CLOCK_MONOTONIC. */
export type TimeWindow = { readonly fromNs: number; readonly toNs: number }

/** Where a cluster's cycles come from, or why it has none. */
type CycleOrigin = Pick<ProbeCycles, 'source' | 'reason'>

const SETTLE_MS_MAX = 5000
const SETTLE_STEP_MS = 100
/** The minimum share of the time with inferred cycles. Below it, too many are missing to compute per-cycle values. */
const COVERAGE_MIN = 0.95

/** Without a packet observer, the only source is the members' own events. */
export function cycleOrigin(observer: LiveObserver | undefined): CycleOrigin {
  if (observer === undefined) return { source: 'events', reason: null }
  const { source = null, withheld = null, coverage } = observer
  if (source !== 'inferred' || coverage >= COVERAGE_MIN) return { source, reason: withheld }
  const reason = `cycles could be inferred for only ${formatPercent(coverage)} of the time`
  return { source: null, reason }
}

export type ProbeCycle = {
  readonly member: string
  readonly target?: string | undefined
  readonly source: ProbeCycles['source']
  /** CLOCK_MONOTONIC. */
  readonly sentNs: number
  /** Undefined without a direct ack. */
  readonly rttS: number | undefined
}

export class ProbeLog {
  /** Set by the capture when the warm-up is over. */
  isWarm = false
  /** The pings and acks of recent cycles, if `packets.pairs` asked for them or the members report their answers. */
  readonly exchanges = new ExchangeLog()
  readonly #cycles: ProbeCycle[] = []
  /** The latest of each member. One that reports its counters would report its cycles too. */
  readonly counters = new Map<string, Extract<AgentEvent, { event: 'stats' }>>()
  /** Call it after a window has ended, while the members still run. */
  readonly flush: () => Promise<unknown>
  /** What the cycles assume so far. Empty unless they are inferred. */
  readonly assumptions: () => RttAssumption[]
  /** Members that settle at the same time share a flush, because each infers the whole cluster's cycles anew. */
  #settling: Promise<unknown> | undefined
  readonly #origin: () => CycleOrigin

  /** `flush` makes members and the packet observer deliver the cycles that they still hold. */
  constructor(
    flush: () => Promise<unknown>,
    origin: () => CycleOrigin = () => cycleOrigin(undefined),
    assumptions: () => RttAssumption[] = () => [],
  ) {
    this.flush = flush
    this.assumptions = assumptions
    this.#origin = origin
  }

  take(
    event: AgentEvent & {
      readonly source?: ProbeCycles['source']
      readonly replacesEarlier?: true
    },
  ): void {
    if (event.event === 'stats') this.counters.set(event.agent, event)
    if (event.event === 'answers') this.#takeAnswers(event)
    if (event.event !== 'probes') return
    if (event.replacesEarlier) this.#cycles.length = 0
    for (const [, target, , sentNs, ackNs, outcome] of event.rows) {
      const rttS = ackNs === null || outcome !== 'acked' ? undefined : (ackNs - sentNs) / 1e9
      this.#cycles.push({
        member: event.agent,
        target: event.targets[target],
        source: event.source ?? 'events',
        sentNs,
        rttS,
      })
    }
  }

  /** The directly acked probes that began in the window. */
  roundTrips({ fromNs, toNs }: TimeWindow): RoundTrip[] {
    return this.between(fromNs, toNs).flatMap(({ member: prober, target: named, sentNs, rttS }) => {
      if (rttS === undefined) return []
      const target = named === UNKNOWN_MEMBER ? undefined : named
      const probe = { prober, target, sentNs, ackNs: sentNs + Math.round(rttS * 1e9) }
      return this.exchanges.roundTripOf(probe) ?? uncutRoundTrip(probe)
    })
  }

  #takeAnswers({ agent: target, peers, rows }: Extract<AgentEvent, { event: 'answers' }>): void {
    for (const [peer, , arrivedNs, , sentNs] of rows) {
      const ping = { fromNs: arrivedNs, toNs: arrivedNs }
      const ack = { fromNs: sentNs, toNs: sentNs }
      this.exchanges.take({ prober: peers[peer] ?? '', target, ping, ack })
    }
  }

  /** Waits until the member has reported a cycle that began after this call: some report only every few seconds. */
  async settle(member: string | undefined, signal: AbortSignal): Promise<void> {
    const calledNs = nowNs()
    const isBehind = (): boolean => {
      const last = this.#cycles.findLast((cycle) => cycle.member === member)
      return last !== undefined && last.sentNs < calledNs
    }
    while (isBehind() && !signal.aborted && nowNs() - calledNs < SETTLE_MS_MAX * 1e6) {
      await waitFor(SETTLE_STEP_MS, signal)
      // Log lines arrive by themselves, and a flush would analyze all packets again.
      if (this.#origin().source === 'log') continue
      this.#settling ??= this.flush().finally(() => {
        this.#settling = undefined
      })
      await this.#settling
    }
  }

  count({ fromNs, toNs }: TimeWindow, member: string | undefined): ProbeCycles {
    const { source, reason } = this.#origin()
    if (source === null) return noCycles(reason ?? 'the members report none')
    if (source === 'events' && this.#cycles.length === 0 && this.counters.size === 0)
      return noCycles('the members reported none, and their packets were not captured')
    const { length: count } = this.between(fromNs, toNs, member)
    if (count === 0 && source === 'inferred')
      return noCycles('none could be inferred from the packets of this member')
    return {
      count,
      source,
      reason: count === 0 ? 'the member began none during the capture' : null,
      ...(source === 'inferred' && { rttAssumptions: this.assumptions() }),
    }
  }

  /** The cycles that began in the window: those of one member, or of all. */
  between(fromNs: number, toNs: number, member?: string): ProbeCycle[] {
    // A better source may have taken over, and repeated the cycles of an earlier one.
    const { source } = this.#origin()
    return this.#cycles.filter(
      (cycle) =>
        cycle.source === source &&
        cycle.sentNs >= fromNs &&
        cycle.sentNs <= toNs &&
        (member === undefined || cycle.member === member),
    )
  }
}
