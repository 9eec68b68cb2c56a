/**
 * Determines the outcome of a settled ping (one for which no more packets are expected). A capture sees only one point
 * of the network: a captured ack may have been lost further on, and relays are visible only near the prober. So if the
 * prober fell back to relays or TCP, the direct ping counts as failed even if an ack was captured.
 */
import type { Evidence } from './evidence.ts'
import type { Ping } from './ping.ts'

type Outcome = Extract<Evidence, { kind: 'probe' }>['outcome']

/** The longest default probe timeout: that of memberlist's WAN profile. */
const PROBE_TIMEOUT_S_MAX = 3

/** Undefined if the capture cannot show how the probe ended. `isIncomplete`: it is known to lack packets. */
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
