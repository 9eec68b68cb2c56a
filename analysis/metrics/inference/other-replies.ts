/**
 * A reply that carries more than usual has another size, and its echo another place, so it is missing from its kind. It is
 * often slower too. Without it the request would seem to have timed out, and the tail of the RTT would be lost.
 */
import { type Cycles, type InferredCycle, unpairedIn } from './inferred-cycle.ts'
import { Traffic, type Transfer } from './pair-messages.ts'

/** As a share of the period. A later message may be on its sender's own timer. */
const DELAY_SHARE_MAX = 0.25
/** Gossip of one size mostly comes unasked, whereas replies nearly always follow a request that lacks one. */
const ASKED_SHARE_MIN = 0.8
/** Fewer pairs could be a coincidence. They are neither samples nor timeouts. */
const PAIRS_MIN = 3

export function withOtherReplies(inference: Cycles, transfers: readonly Transfer[]): Cycles {
  const { cycles, periodNs, undecided } = inference
  const failed = cycles.filter(({ reply, relays }) => reply === undefined && relays.length === 0)
  const open = new Set([...undecided, ...failed.map(({ request }) => request)])
  if (periodNs === null || open.size === 0) return inference
  const rest = new Traffic(unpairedIn(transfers, inference))
  // A message of a known size was left unpaired for another reason: it may be the late reply to an earlier request.
  const knownSizes = new Set(cycles.flatMap(({ request, reply }) => [request.bytes, reply?.bytes]))
  const candidates = rest.messages.flatMap((request) => {
    if (!open.has(request.transfer)) return []
    const [reply, rival] = rest.responses(request, DELAY_SHARE_MAX * periodNs)
    if (reply === undefined || rival !== undefined || knownSizes.has(reply.bytes)) return []
    return open.has(reply.transfer) ? [] : { request: request.transfer, reply: reply.transfer }
  })
  const allBySize = Map.groupBy(rest.messages, ({ bytes }) => bytes)
  const pairs = [...Map.groupBy(candidates, ({ reply }) => reply.bytes)].flatMap(([size, asked]) =>
    asked.length >= ASKED_SHARE_MIN * (allBySize.get(size)?.length ?? 0) ? asked : [],
  )
  const requests = new Set(pairs.map(({ request }) => request))
  const kept = cycles.filter(({ request }) => !requests.has(request))
  const stillUndecided = undecided.filter((one) => !requests.has(one))
  if (pairs.length < PAIRS_MIN)
    return { ...inference, cycles: kept, undecided: [...stillUndecided, ...requests] }
  const added = pairs.map(
    (pair): InferredCycle => ({
      prober: pair.request.from,
      target: pair.request.to,
      ...pair,
      relays: [],
    }),
  )
  return {
    ...inference,
    cycles: [...kept, ...added].sort((a, b) => a.request.sentNs - b.request.sentNs),
    undecided: stillUndecided,
  }
}
