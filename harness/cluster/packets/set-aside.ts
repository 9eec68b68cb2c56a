/** Inference reads one transport, and leaves out a minority of unknown senders. Probes or acks could be among the rest. */
import { max, mean } from 'simple-statistics'
import {
  type Cycles,
  type Inference,
  type RoundTrip,
  requestsWithoutReply,
  spanOf,
} from '../../../analysis/metrics/latency/inferred-cycle.ts'
import {
  couldChangeTail,
  sharesProbeName,
} from '../../../analysis/metrics/latency/omitted-requests.ts'
import {
  areTypedAsProbes,
  SYNC_INTERVAL_NS_MIN,
  timedKind,
} from '../../../analysis/metrics/latency/other-kinds.ts'
import {
  sentBetween,
  Traffic,
  type Transfer,
} from '../../../analysis/metrics/latency/pair-messages.ts'
import { goOn, unaccounted } from '../../../analysis/metrics/latency/unaccounted-messages.ts'
import { UNKNOWN_MEMBER } from '../../../analysis/records/traffic.ts'

/** A request and its reply. */
const MESSAGES_PER_EXCHANGE = 2
/** The framing of a stream makes the same message larger by less than this ratio. */
const LARGER = 1.5

/** Marks the inference if the messages that it did not read could hide a longer RTT. */
export function weighSetAside(inference: Inference, setAside: readonly Transfer[]): Inference {
  if ('withheld' in inference) return inference
  const timed = timedKind(inference)
  if (timed.length === 0) return inference
  const others = unaccounted(setAside, timed)
  const mayHoldProbes = areTypedAsProbes(inference)
    ? couldChangeTail(others.filter(sharesProbeName(timed)), timed)
    : goOn(others, timed) && !areLikeSyncs(others, timed)
  const rerouted = withAckAmong(setAside, inference, timed)
  return {
    ...inference,
    cycles: inference.cycles.filter(({ request }) => !rerouted.includes(request)),
    undecided: [...inference.undecided, ...rerouted],
    ...((mayHoldProbes || couldChangeTail(rerouted, timed)) && { hasUnaccounted: true }),
  }
}

/** State syncs normally use another transport or socket. They are seldom, and larger than probes. */
function areLikeSyncs(messages: readonly Transfer[], timed: readonly RoundTrip[]): boolean {
  // The first half has the joins.
  const halfNs = spanOf(timed) / 2
  const sinceNs = (timed[0]?.request.sentNs ?? 0) + halfNs
  const recent = messages.filter(({ sentNs }) => sentNs >= sinceNs)
  const memberCount = new Set(timed.map(({ request }) => request.to)).size
  const intervalNs = (memberCount * halfNs) / (recent.length / MESSAGES_PER_EXCHANGE)
  const timedBytes = mean(timed.flatMap(({ request, reply }) => [request.bytes, reply.bytes]))
  return (
    intervalNs >= SYNC_INTERVAL_NS_MIN &&
    mean(recent.map(({ bytes }) => bytes)) > LARGER * timedBytes
  )
}

/** The requests that seem to have timed out, although a small message came back on another route without being asked for there. */
function withAckAmong(
  setAside: readonly Transfer[],
  { cycles, periodNs }: Cycles,
  timed: readonly RoundTrip[],
): Transfer[] {
  const byConnection = Map.groupBy(setAside, ({ connection }) => connection)
  const isUnasked = ({ from, connection }: Transfer): boolean =>
    connection === undefined || byConnection.get(connection)?.[0]?.from === from
  const traffic = new Traffic(setAside.filter(isUnasked))
  const bytesMax = LARGER * max(timed.map(({ reply }) => reply.bytes))
  const timeouts = requestsWithoutReply(cycles)
  return timeouts.filter(({ from, to, arrivesNs }) => {
    if (arrivesNs === null || periodNs === null) return false
    return [to, UNKNOWN_MEMBER]
      .flatMap((sender) => sentBetween(traffic.link(sender, from), arrivesNs, arrivesNs + periodNs))
      .some(({ bytes }) => bytes <= bytesMax)
  })
}
