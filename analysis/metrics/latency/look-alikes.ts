/**
 * If replies have the sizes of requests, as with padded encryption, only time links the two. Any message that happens to
 * come back before the ack is then taken for it, which makes the RTT too short.
 */
import { quantile } from 'simple-statistics'
import { isNamedProbe } from './message-names.ts'
import { type Message, sentBetween, type Traffic } from './pair-messages.ts'

/** With more doubtful pairs, the others may be coincidences too, and figures per cycle would be too high. */
const DOUBTFUL_SHARE_MAX = 0.1
/** A message is a rival of a pair if it is within this many slow RTTs of the request. */
const RIVAL_RTTS = 2

/**
 * The requests that could be paired in another way, with another delay. Undefined if that leaves no RTT to rely on.
 * `isOnTimer` says that each member sends one request per period.
 */
export function doubtfulRequests(
  traffic: Traffic,
  requests: readonly Message[],
  isOnTimer: boolean,
): Set<Message> | undefined {
  const answered = requests.filter(({ reply }) => reply !== undefined)
  if (!lookAlike(answered)) return new Set()
  // Between two members, pings that always cross look exactly like two quick exchanges.
  if (!isOnTimer || traffic.bySender.size <= 2) return undefined
  const delaysNs = answered.map(({ sentNs, reply }) => (reply?.sentNs ?? sentNs) - sentNs)
  // The window is the same for all requests, so that slow pairs are not left out more often than fast ones.
  const windowNs = RIVAL_RTTS * quantile(delaysNs, 0.9)
  const doubtful = answered.filter((request) => hasRival(traffic, request, windowNs))
  return doubtful.length > DOUBTFUL_SHARE_MAX * answered.length ? undefined : new Set(doubtful)
}

/** A name tells a ping from its reply, and a connection of their own links the two. */
function lookAlike(answered: readonly Message[]): boolean {
  // A growing counter makes late replies as large as early requests, but keeps the difference within each pair.
  const differences = new Set(answered.map(({ bytes, reply }) => bytes - (reply?.bytes ?? 0)))
  if (differences.size === 1 && !differences.has(0)) return false
  const requestSizes = new Set(answered.map(({ bytes }) => bytes))
  const alike = answered.filter((request) => {
    const { reply, transfer } = request
    if (reply === undefined || !requestSizes.has(reply.bytes)) return false
    if (isNamedProbe(request) && !isNamedProbe(reply)) return false
    return transfer.connection === undefined || transfer.connection !== reply.transfer.connection
  })
  return alike.length > answered.length / 2
}

/** Whether the target sent a second message that could be the reply, or another peer answered what could be the probe. */
function hasRival(traffic: Traffic, request: Message, windowNs: number): boolean {
  const { from, to, sentNs, reply } = request
  const near = (messages: readonly Message[] = []): Message[] =>
    sentBetween(messages, sentNs - windowNs, sentNs + windowNs)
  const mayBeProbe = (one: Message): boolean =>
    one.to !== to && traffic.responses(one, windowNs).length > 0
  return (
    near(traffic.link(to, from)).some((one) => one !== reply) ||
    near(traffic.bySender.get(from)).some(mayBeProbe)
  )
}
