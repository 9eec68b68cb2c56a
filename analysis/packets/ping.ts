/** A ping and all packets that belong to it. */
import type { Sighting, Transit } from '../readers/packets/packet.ts'
import type { Hop, UnansweredPing } from '../records/unanswered-ping.ts'
import type { Evidence } from './evidence.ts'

export type Ping = {
  readonly prober: string
  readonly target: string
  readonly targetName: string | undefined
  readonly sequence: number
  /** The kind of the probe's first captured packet. `transit` has the timing of that packet. */
  readonly seenAs: 'ping' | 'ping-req' | 'tcp-ping'
  readonly transit: Sighting
  /** The number of this probe cycle at the prober; null if the ping is relayed or was not captured. */
  cycle: number | null
  /** Set for a ping on behalf of another member. */
  request: RelayAttempt | undefined
  /** The target's direct ack, however late. */
  ack: Transit | undefined
  readonly relays: RelayAttempt[]
  /** When the prober gave up on the direct ack and turned to relays or TCP. */
  fallbackNs: number | undefined
  hasTcpAck: boolean
  /** The target sent a datagram that could not be decoded and may have been the ack. */
  hasUnreadableReply: boolean
  /** The first ack within the cycle, on any path. */
  answer: { readonly atNs: number; readonly by: 'target' | 'relay' | 'stream' } | undefined
  /** When the cycle was closed, usually by the prober's next ping. */
  closedNs: number | undefined
}

export type RelayAttempt = {
  readonly relay: string
  readonly target: string
  readonly transit: Transit
  /** The relay's ping to the target. */
  ping: Ping | undefined
  answer: { readonly kind: 'ack' | 'nack'; readonly transit: Transit } | undefined
}

/** Returns the outcome in the form that a run's probe table uses. */
export function cycleOutcome({
  answer,
}: Pick<Ping, 'answer'>): 'acked' | 'acked-indirect' | 'timed-out' {
  if (answer === undefined) return 'timed-out'
  return answer.by === 'target' ? 'acked' : 'acked-indirect'
}

const UNANSWERED_MAX = 10_000

/** The most recent cycles without an ack, or whose prober had already asked relays when it read the direct ack. */
export class UnansweredLog {
  readonly pings: Ping[] = []

  add(ping: Ping): void {
    const { answer, relays } = ping
    if (answer !== undefined && (answer.by !== 'target' || relays.length === 0)) return
    if (this.pings.push(ping) > UNANSWERED_MAX) this.pings.splice(0, UNANSWERED_MAX / 2)
  }
}

/** Converts a ping to the record that a run stores, including acks that came after the cycle. */
export function unansweredPing(ping: Ping, secondsAt: (atNs: number) => number): UnansweredPing {
  const hop = ({ sentNs, arrivesNs }: Transit): Hop => ({
    sentAtS: secondsAt(sentNs),
    arrivedAtS: arrivesNs === null ? null : secondsAt(arrivesNs),
  })
  const hopOrNull = (transit: Transit | undefined) => (transit === undefined ? null : hop(transit))
  return {
    agent: ping.prober,
    target: ping.target,
    ping: hop(ping.transit),
    answer: hopOrNull(ping.ack),
    relays: ping.relays.map(({ relay, transit, ping: relayed, answer }) => ({
      relay,
      request: hop(transit),
      ping: hopOrNull(relayed?.transit),
      answer: hopOrNull(relayed?.ack),
      word: answer === undefined ? null : { kind: answer.kind, ...hop(answer.transit) },
    })),
  }
}

type Outcome = Extract<Evidence, { kind: 'probe' }>['outcome']

/** The longest default probe timeout: that of memberlist's WAN profile. */
const PROBE_TIMEOUT_S_MAX = 3

/**
 * Determines the outcome of a settled ping (one for which no more packets are expected). A capture sees only one point
 * of the network: a captured ack may have been lost further on, and relays are visible only near the prober. So if the
 * prober fell back to relays or TCP, the direct ping counts as failed even if an ack was captured. Undefined if the
 * capture cannot show how the probe ended. `isIncomplete`: it is known to lack packets.
 */
export function probeEvidence(ping: Ping, isIncomplete: boolean): Evidence | undefined {
  const { prober: observer, target: subject, transit, ack, request } = ping
  if (ping.seenAs === 'ping-req') return { kind: 'ping-req', observer, subject }
  const nackNs = request?.answer?.kind === 'nack' ? request.answer.transit.sentNs : undefined
  const timeoutNs = ping.fallbackNs ?? nackNs
  const ackNs = ack?.arrivesNs ?? undefined
  if (ackNs === undefined && timeoutNs === undefined && (isIncomplete || ping.hasUnreadableReply))
    return undefined
  // The relay forwarded an ack, so only the capture missed it.
  if (ack === undefined && request?.answer?.kind === 'ack') return undefined
  const isAckMissed = ackNs === undefined || (timeoutNs !== undefined && ackNs < timeoutNs)
  const rttS = isAckMissed ? undefined : (ackNs - transit.sentNs) / 1e9
  const isAcked = timeoutNs === undefined && rttS !== undefined && rttS < PROBE_TIMEOUT_S_MAX
  const outcome = isAcked ? 'acked' : fallbackOutcome(ping, rttS !== undefined)
  return { kind: 'probe', observer, subject, outcome, rttS, isRelayed: request !== undefined }
}

function fallbackOutcome(ping: Ping, hasLateAck: boolean): Outcome {
  const { relays, closedNs = Infinity, answer } = ping
  if (hasLateAck && answer?.by === 'target') return 'no-direct-ack'
  // The direct ack was captured but did not reach the prober, so a relay's captured ack may have been lost too.
  if (ping.ack !== undefined && !hasLateAck) return ping.hasTcpAck ? 'tcp-only' : 'no-direct-ack'
  const hasIndirectAck = relays.some(
    ({ answer }) => answer?.kind === 'ack' && (answer.transit.arrivesNs ?? Infinity) < closedNs,
  )
  if (hasIndirectAck) return 'indirect'
  if (ping.hasTcpAck) return hasLateAck ? 'no-direct-ack' : 'tcp-only'
  return relays.length > 0 || ping.request !== undefined ? 'failed' : 'no-direct-ack'
}
