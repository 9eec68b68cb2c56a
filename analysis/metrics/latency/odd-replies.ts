/** An unrelated message that is sent while a slow ack is due can be taken for half of the pair, and then gives the minimum RTT. */
import { quantile } from 'simple-statistics'
import {
  type Inference,
  PAIRS_MIN,
  type RoundTrip,
  responseNs,
  transfersIn,
} from './inferred-cycle.ts'
import { timedKind } from './other-kinds.ts'
import { sentBetween, Traffic, type Transfer } from './pair-messages.ts'

/** A pair that is quicker by less than this gives nearly the same RTT. */
const QUICKER_NS = 200_000
const COMMON_SHARE_MIN = 0.1

/**
 * Leaves the quickest pairs of unusual sizes undecided if their members exchanged other messages or gossiped at the time, or if the true
 * reply may be yet to come. The first clear pair shows that members can answer so soon.
 */
export function withoutOddReplies(inference: Inference, transfers: readonly Transfer[]): Inference {
  if ('withheld' in inference) return inference
  const pairs = timedKind(inference).toSorted((a, b) => responseNs(a) - responseNs(b))
  if (pairs.length < PAIRS_MIN) return inference
  const delaysNs = pairs.map(responseNs)
  const [shortNs, longNs] = [quantile(delaysNs, 0.25) - QUICKER_NS, 2 * quantile(delaysNs, 0.9)]
  const quick = pairs.filter((one) => responseNs(one) < shortNs)
  if (quick.length === 0) return inference

  const paired = transfersIn(pairs)
  const { messages } = new Traffic(transfers)
  const mayBeChance = ({ request, reply }: RoundTrip): boolean => {
    const members = [request.from, request.to]
    const dueNs = request.sentNs + longNs
    const others = sentBetween(messages, request.sentNs - longNs, dueNs).filter(
      ({ transfer, from }) => members.includes(from) && transfer !== request && transfer !== reply,
    )
    return (
      dueNs > (messages.at(-1)?.sentNs ?? 0) ||
      others.some(({ transfer, to }) => members.includes(to) || !paired.has(transfer))
    )
  }
  // With an echo, only a reply of an unknown size is in doubt: it may be of another kind, and merely contain the same time.
  const countMin = inference.areRepliesAssumed ? COMMON_SHARE_MIN * pairs.length : 1
  const isUsual = (pair: RoundTrip, half: keyof RoundTrip): boolean =>
    pairs.filter((one) => one !== pair && one[half].bytes === pair[half].bytes).length >= countMin
  const doubtful = new Set<Transfer>()
  for (const pair of quick) {
    const isProven =
      isUsual(pair, 'reply') && (!inference.areRepliesAssumed || isUsual(pair, 'request'))
    if (isProven || !mayBeChance(pair)) break
    doubtful.add(pair.request)
  }
  return {
    ...inference,
    cycles: inference.cycles.filter(({ request }) => !doubtful.has(request)),
    undecided: [...inference.undecided, ...doubtful],
  }
}
