/** Notices when some requests of a paired kind may be slower than any sample shows. */
import {
  type Cycles,
  ROUND_NS,
  type RoundTrip,
  requestsWithoutReply,
  transfersIn,
} from './inferred-cycle.ts'
import { isNamedAck, probeNameIn } from './message-names.ts'
import { areTypedAsProbes, timedKind } from './other-kinds.ts'
import { sentBetween, Traffic, type Transfer } from './pair-messages.ts'
import { continuations } from './split-replies.ts'
import { reactionLimitNs, unexplained } from './unaccounted-messages.ts'
import { mayIncludeAcks, uncertainPairs } from './uncertain-pairs.ts'

/** So many requests without a sample could change the p99. */
const OMITTED_MIN = { count: 3, share: 0.01 }
/** Without an echo, most late acks end up in wrong pairs, so fewer are left over. */
const OMITTED_MIN_WITHOUT_ECHO = 2
/** A member that sends nothing for this long after a request has crashed or is paused. */
const SILENCE_NS_MAX = 1e9

/** Gossip about joins can look like a request or a reply's body, so unpaired messages count from `measuredFromNs` on. */
export function mayOmitSlowRequests(
  inference: Cycles,
  transfers: readonly Transfer[],
  measuredFromNs = Number.NEGATIVE_INFINITY,
): boolean {
  const timed = timedKind(inference)
  if (timed.length === 0) return false
  const traffic = new Traffic(transfers)
  // Every ping then has the same target, so a late ack always fits a later ping, and leaves nothing over.
  if (traffic.bySender.size === 2 && (!hasClearEcho(inference) || inference.otherKinds)) return true
  if (mayIncludeAcks(inference, measuredFromNs)) return true
  const isMeasured = ({ sentNs }: Transfer): boolean => sentNs >= measuredFromNs
  const measured = transfers.filter(isMeasured)
  // Without an echo, an ack that is missing in the warm-up can shift all later pairs.
  const omitted = withoutSample(inference, timed, measured)
    .filter((one) => isMeasured(one) || !hasClearEcho(inference))
    .filter(isLeftWaiting(traffic, timed, inference.periodNs))
  const countMin = inference.areRepliesAssumed ? OMITTED_MIN_WITHOUT_ECHO : OMITTED_MIN.count
  return couldChangeTail(
    [
      ...omitted,
      ...uncertainPairs(inference).filter(isMeasured),
      ...continuations(inference, measured),
    ],
    timed,
    countMin,
  )
}

export function couldChangeTail(
  omitted: readonly Transfer[],
  timed: readonly RoundTrip[],
  countMin = OMITTED_MIN.count,
): boolean {
  return omitted.length >= Math.max(countMin, OMITTED_MIN.share * timed.length)
}

/** Returns a test of whether a message calls itself what the timed pings do. */
export function sharesProbeName(timed: readonly RoundTrip[]): (message: Transfer) => boolean {
  const names = new Set(timed.flatMap(({ request }) => probeNameIn(request.content) ?? []))
  return ({ content }) => names.has(probeNameIn(content) ?? '')
}

/**
 * A timeout is no omission if the report has it, which one undecided request prevents. It also needs an echo, or else its
 * late ack may have been given to the next ping.
 */
function withoutSample(
  inference: Cycles,
  timed: readonly RoundTrip[],
  transfers: readonly Transfer[],
): Transfer[] {
  const { cycles, undecided } = inference
  const areTimeoutsCertain = undecided.length === 0 && hasClearEcho(inference)
  const timeouts = requestsWithoutReply(cycles)
  const isPing = sharesProbeName(areTypedAsProbes(inference) ? timed : [])
  const unanswered = new Set(inference.unanswered)
  const leftOver = unexplained(transfers, inference).filter(
    (one) => unanswered.has(one) || isPing(one),
  )
  return [...undecided, ...leftOver, ...(areTimeoutsCertain ? [] : timeouts)]
}

function hasClearEcho({ areRepliesAssumed, isEchoWeak }: Cycles): boolean {
  return !areRepliesAssumed && !isEchoWeak
}

/** Returns a test of whether a request reached a running member, which promptly sent nothing that could hold its ack. */
function isLeftWaiting(
  traffic: Traffic,
  timed: readonly RoundTrip[],
  periodNs: number | null,
): (request: Transfer) => boolean {
  const promptNs = Math.max(ROUND_NS, reactionLimitNs(timed))
  const waitNs = periodNs ?? promptNs
  const endNs = traffic.messages.at(-1)?.sentNs ?? 0
  const paired = transfersIn(timed)
  const areAcksNamed = timed.every(({ reply }) => isNamedAck({ transfer: reply }))
  return ({ from, to, arrivesNs }) => {
    if (arrivesNs === null || arrivesNs + waitNs > endNs) return false
    if (traffic.isSilent(to, arrivesNs, Math.max(waitNs, SILENCE_NS_MAX))) return false
    const returned = sentBetween(traffic.link(to, from), arrivesNs, arrivesNs + promptNs)
    return !returned.some((one) => !paired.has(one.transfer) && (!areAcksNamed || isNamedAck(one)))
  }
}
