/** Inference reads one transport, and leaves out a minority of unknown senders. Probes or acks could be among the rest. */
import { max } from 'simple-statistics'
import {
  type Cycles,
  type Inference,
  type RoundTrip,
  requestsWithoutReply,
} from '../../../analysis/metrics/latency/inferred-cycle.ts'
import {
  couldChangeTail,
  sharesProbeName,
} from '../../../analysis/metrics/latency/omitted-requests.ts'
import { areTypedAsProbes, timedKind } from '../../../analysis/metrics/latency/other-kinds.ts'
import {
  sentBetween,
  Traffic,
  type Transfer,
} from '../../../analysis/metrics/latency/pair-messages.ts'
import { unaccounted } from '../../../analysis/metrics/latency/unaccounted-messages.ts'
import { UNKNOWN_MEMBER } from '../../../analysis/records/traffic.ts'

/** The framing of a stream makes the same message larger by less than this ratio. */
const LARGER = 1.5

/** Marks the inference if the messages that it did not read could be its own pings or acks. */
export function weighSetAside(inference: Inference, setAside: readonly Transfer[]): Inference {
  if ('withheld' in inference) return inference
  const timed = timedKind(inference)
  if (timed.length === 0) return inference
  const mayHoldProbes =
    areTypedAsProbes(inference) &&
    couldChangeTail(unaccounted(setAside, timed).filter(sharesProbeName(timed)), timed)
  const rerouted = withAckAmong(setAside, inference, timed)
  return {
    ...inference,
    cycles: inference.cycles.filter(({ request }) => !rerouted.includes(request)),
    undecided: [...inference.undecided, ...rerouted],
    ...((mayHoldProbes || couldChangeTail(rerouted, timed)) && { hasUnaccounted: true }),
  }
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
