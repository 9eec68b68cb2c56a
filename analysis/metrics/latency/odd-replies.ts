/** An unrelated message that comes back before a slow ack can be taken for it, and then becomes the minimum RTT. */
import { quantile } from 'simple-statistics'
import { type Inference, PAIRS_MIN, type RoundTrip, responseNs } from './inferred-cycle.ts'
import { timedKind } from './other-kinds.ts'
import type { Transfer } from './pair-messages.ts'

/** This share of the sizes, at either end, and of the longest delays, is unusual. */
const UNUSUAL_SHARE = 0.05

/**
 * Leaves a request undecided if its reply has an unusual size and is quicker than every usual one, while a usual one
 * followed in time or may be yet to come.
 */
export function withoutOddReplies(inference: Inference, transfers: readonly Transfer[]): Inference {
  if ('withheld' in inference) return inference
  const pairs = timedKind(inference).toSorted((a, b) => responseNs(a) - responseNs(b))
  if (pairs.length < PAIRS_MIN) return inference
  const sizes = pairs.map(({ reply }) => reply.bytes)
  const [bytesMin, bytesMax] = [quantile(sizes, UNUSUAL_SHARE), quantile(sizes, 1 - UNUSUAL_SHARE)]
  const isUsual = ({ bytes }: Transfer): boolean => bytes >= bytesMin && bytes <= bytesMax
  const firstUsualAt = pairs.findIndex(({ reply }) => isUsual(reply))
  if (firstUsualAt === 0) return inference

  const windowNs = 2 * quantile(pairs.map(responseNs), 1 - UNUSUAL_SHARE)
  const paired = new Set(pairs.flatMap(({ request, reply }) => [request, reply]))
  const spare = transfers.filter((one) => isUsual(one) && !paired.has(one))
  const mayHaveLaterReply = ({ request, reply }: RoundTrip): boolean => {
    const dueNs = (request.arrivesNs ?? request.sentNs) + windowNs
    const follows = ({ from, to, sentNs }: Transfer): boolean =>
      from === reply.from && to === reply.to && sentNs > reply.sentNs && sentNs <= dueNs
    return spare.some(follows) || transfers.every(({ sentNs }) => sentNs < dueNs)
  }
  const odd = pairs.slice(0, firstUsualAt).filter(mayHaveLaterReply)
  const doubtful = new Set(odd.map(({ request }) => request))
  return {
    ...inference,
    cycles: inference.cycles.filter(({ request }) => !doubtful.has(request)),
    undecided: [...inference.undecided, ...doubtful],
  }
}
