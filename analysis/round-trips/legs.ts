/**
 * Cuts a round trip into legs, in each of which one member has the probe. Packets give the peer's leg. An RTT that the prober
 * reports also has a leg of its own on either side.
 *
 *     prober    ping    peer    ack    prober
 *     |------|  ---->  |------| ----> |------|
 */
import { lengthOf, type Period } from '../metrics/latency/cause-observations.ts'
import { getOrInsert } from '../records/get-or-insert.ts'
import type { Role } from '../records/round-trip-steps.ts'
import { firstWhere } from '../statistics/first-where.ts'

/** A directly acked probe, as its RTT was timed. */
export type AckedProbe = {
  readonly prober: string
  /** Undefined if the prober's log does not name it. */
  readonly target: string | undefined
  readonly sentNs: number
  readonly ackNs: number
}

/** A ping and its direct ack, each from when it left until it arrived. */
export type Exchange = {
  readonly prober: string
  readonly target: string
  readonly ping: Period
  readonly ack: Period
}

export type Leg = Period & { readonly role: Role; readonly member: string }

/** `fromNs` is when the RTT began. */
export type RoundTrip = Period & {
  readonly legs: readonly Leg[]
  readonly networkNs: number
  /** Whether its packets are known, so that its legs follow each other. */
  readonly isCut: boolean
}

/** The kernel stamps packets with the wall clock, and logs round their RTTs. */
const CLOCK_ERROR_NS = 5000
/** A logged RTT is dated by the arrival of its line. Beyond this lag, the line may belong to another exchange. */
const LOG_LAG_NS_MAX = 100e6
const EXCHANGES_MAX = 40_000

/** Finds the packets of a probe among the recent ones. */
export class ExchangeLog {
  /** In the order of their acks. */
  readonly #byProber = new Map<string, Exchange[]>()

  readonly take = (exchange: Exchange): void => {
    const list = getOrInsert(this.#byProber, exchange.prober, () => [])
    list.splice(countUntil(list, exchange.ack.toNs), 0, exchange)
    if (list.length > EXCHANGES_MAX / this.#byProber.size) list.splice(0, list.length / 4)
  }

  /** Whether the probe's exchange has been taken, if it ever will be. */
  hasPassed({ prober, ackNs }: AckedProbe): boolean {
    return (this.#byProber.get(prober)?.at(-1)?.ack.toNs ?? 0) >= ackNs
  }

  /** The peers' legs within the period, each as a round trip of its own. */
  answersIn({ fromNs, toNs }: Period): RoundTrip[] {
    return [...this.#byProber.values()]
      .flat()
      .filter(({ ping, ack }) => ping.toNs >= fromNs && ack.fromNs <= toNs)
      .map(({ target, ping, ack }) =>
        roundTripOfLeg({ role: 'peer', member: target, fromNs: ping.toNs, toNs: ack.fromNs }),
      )
  }

  /** Takes the last exchange between the two members that was complete when the probe ended. */
  roundTripOf(probe: AckedProbe): RoundTrip | undefined {
    const list = this.#byProber.get(probe.prober) ?? []
    for (let at = countUntil(list, probe.ackNs + CLOCK_ERROR_NS) - 1; at >= 0; at--) {
      const exchange = list[at] as Exchange
      const { target, ping, ack } = exchange
      if (ping.fromNs < probe.sentNs - LOG_LAG_NS_MAX) return undefined
      if (target !== (probe.target ?? target)) continue
      const fits = ack.toNs - ping.fromNs <= probe.ackNs - probe.sentNs + CLOCK_ERROR_NS
      return fits ? roundTripAround(exchange, probe) : undefined
    }
    return undefined
  }
}

export function roundTripOfLeg(leg: Leg): RoundTrip {
  return { fromNs: leg.fromNs, toNs: leg.toNs, legs: [leg], networkNs: 0, isCut: true }
}

/** For a probe whose packets are unknown. Either member may have had it at any time. */
export function uncutRoundTrip({ prober, target = '', sentNs, ackNs }: AckedProbe): RoundTrip {
  const whole = { fromNs: sentNs, toNs: ackNs }
  const legs: Leg[] = [
    { ...whole, role: 'peer', member: target },
    { ...whole, role: 'prober', member: prober },
  ]
  return { ...whole, legs, networkNs: 0, isCut: false }
}

function roundTripAround(
  { prober, target, ping, ack }: Exchange,
  { sentNs, ackNs }: Pick<AckedProbe, 'sentNs' | 'ackNs'>,
): RoundTrip {
  // A log line that came late would date the probe after its own ping.
  const fromNs = Math.min(sentNs, ping.fromNs)
  const toNs = fromNs + ackNs - sentNs
  const ofProber = (period: Period): Leg[] =>
    lengthOf(period) > CLOCK_ERROR_NS ? [{ ...period, role: 'prober', member: prober }] : []
  const legs: Leg[] = [
    ...ofProber({ fromNs, toNs: ping.fromNs }),
    { role: 'peer', member: target, fromNs: ping.toNs, toNs: ack.fromNs },
    ...ofProber({ fromNs: ack.toNs, toNs }),
  ]
  return { fromNs, toNs, legs, networkNs: lengthOf(ping) + lengthOf(ack), isCut: true }
}

function countUntil(list: readonly Exchange[], atNs: number): number {
  return firstWhere(0, list.length, (at) => (list[at] as Exchange).ack.toNs > atNs)
}
