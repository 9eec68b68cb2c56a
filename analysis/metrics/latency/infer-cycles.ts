/**
 * Infers probe cycles from messages of an unknown format, or returns the reason why that is not possible. The input is
 * a whole cluster's traffic, or one process's sends and receives. docs/concepts/rtt.md has the limits.
 *
 * 1. Messages are divided into kinds by a field that looks like a type (message-fields.ts, find-exchanges.ts).
 * 2. Requests of one kind are paired with replies of another, by what those echo or else in order (pair-kinds.ts).
 * 3. One kind of request is the probe (choose-probe.ts), and its timer shows the timeouts (cycles-by-kind.ts).
 * 4. The kinds that could also be the probe are listed, or leave the RTT unknown (other-kinds.ts).
 * 5. If messages remain, the RTT supports no ✓ (unaccounted-messages.ts, omitted-requests.ts). If they look like acks, it
 *    is unknown (stray-messages.ts). The callers, which know the reported time, account for the last few (leftovers.ts).
 *
 * If messages have no recognizable kinds, they are paired by time and size (cycles-by-time.ts).
 */

import type { RttAssumption } from '../../records/round-trip.ts'
import { cyclesByKind } from './cycles-by-kind.ts'
import { cyclesByTime } from './cycles-by-time.ts'
import { areRepliesBroadcast } from './hidden-exchanges.ts'
import type { Cycles, Inference, InferredCycle, Vantage } from './inferred-cycle.ts'
import { withoutOddReplies } from './odd-replies.ts'
import { mayOmitSlowRequests } from './omitted-requests.ts'
import {
  areTypedAsProbes,
  isRarerAndLarger,
  timedKind,
  weighOtherKinds,
  withOtherKinds,
} from './other-kinds.ts'
import { Traffic, type Transfer } from './pair-messages.ts'
import { withPiggybacked } from './piggybacked-cycles.ts'
import { omitsOneMember, UNPROVEN } from './rival-pairings.ts'
import { OTHER_REQUESTS, SPLIT_REPLIES } from './slower-requests.ts'
import { haveLateBodies } from './split-replies.ts'

export type { Transfer }

const AGREEMENT_MIN = 0.95

/**
 * Set `observer` to the traced process if `transfers` has only that process's sends and receives, and `isExcerpt` if
 * earlier requests may still be waiting for their replies. Messages before `measuredFromNs` are the warm-up.
 */
export function inferCycles(
  transfers: readonly Transfer[],
  observer?: string,
  isExcerpt = observer !== undefined,
  measuredFromNs?: number,
): Inference {
  const vantage = { observer, isExcerpt, measuredFromNs }
  return checkCycles(likeliestCycles(transfers, vantage), transfers, vantage)
}

/** Withholds the cycles, or marks them, if the other `transfers` could hide a longer RTT. */
export function checkCycles(
  likeliest: Inference,
  transfers: readonly Transfer[],
  { observer, measuredFromNs }: Vantage,
): Inference {
  if ('cycles' in likeliest && omitsOneMember(likeliest, transfers)) return { withheld: UNPROVEN }
  const inference = weighOtherKinds(withoutOddReplies(likeliest, transfers), transfers, observer)
  if ('withheld' in inference) return inference
  if (haveLateBodies(inference, transfers)) return { withheld: SPLIT_REPLIES, hasStrays: true }
  return mayOmitSlowRequests(inference, transfers, measuredFromNs)
    ? { ...inference, hasUnaccounted: true }
    : inference
}

function likeliestCycles(transfers: readonly Transfer[], vantage: Vantage): Inference {
  const byKind = cyclesByKind(transfers, vantage)
  if (byKind === undefined) return cyclesByTime(transfers, vantage)
  const { inference, isTyped, unpaired } = byKind
  if ('withheld' in inference || isTyped) return inference
  const { length: pairCount } = answered(inference.cycles)
  if (unpaired.length < (1 - AGREEMENT_MIN) * pairCount) return inference
  // The unpaired messages may hold more probes in another form, such as compressed ones, or the true probes.
  const completed = withOtherForms(inference, cyclesByTime(transfers, vantage), new Set(unpaired))
  if (completed !== undefined) return completed
  const extended = withPiggybacked(inference, transfers)
  const explained = new Set(
    extended.cycles.flatMap(({ request, reply, relays }) => [
      ...(reply ? [request, reply] : []),
      ...relays.flatMap(Object.values),
    ]),
  )
  const rest = unpaired.filter((one) => !explained.has(one))
  const other = cyclesByTime(rest, { observer: vantage.observer })
  if ('withheld' in other || other.cycles.length <= pairCount / 2) return extended
  if (areRepliesBroadcast(timedKind(other), new Traffic(rest))) return extended
  // Encrypted pings and acks whose sizes overlap form no kinds, whereas the state syncs beside them do.
  const syncs = timedKind(inference)
  if (other.periodNs === null || !isRarerAndLarger(syncs, timedKind(other)))
    return { withheld: OTHER_REQUESTS }
  const probes = vantage.isExcerpt ? cyclesByTime(rest, vantage) : other
  return withOtherKinds(probes, [syncs, ...(inference.otherKinds ?? [])])
}

/** What the packets do not show about these cycles. */
export function assumptionsOf(inference: Inference): RttAssumption[] {
  // The cycles of other analyses still count, so they must carry the doubt.
  if ('withheld' in inference) return inference.hasStrays ? ['gossip'] : []
  const assumptions: RttAssumption[] = []
  if (!areTypedAsProbes(inference)) assumptions.push('probe')
  if (inference.areRepliesAssumed) assumptions.push('reply')
  if (inference.hasStrays || inference.hasUnaccounted) assumptions.push('gossip')
  return assumptions
}

/** Adds the cycles that only time and size reveal. Undefined unless they fill gaps in the timer of the known ones. */
function withOtherForms(
  byKind: Cycles,
  byTime: Inference,
  unpaired: ReadonlySet<Transfer>,
): Cycles | undefined {
  if ('withheld' in byTime || byTime.periodNs === null) return undefined
  const known = answered(byKind.cycles)
  const replies = new Map(byTime.cycles.map(({ request, reply }) => [request, reply]))
  const disagreed = known.filter(({ request, reply }) => replies.get(request) !== reply)
  const added = byTime.cycles.filter(
    ({ request, reply }) => unpaired.has(request) && unpaired.has(reply ?? request),
  )
  if (disagreed.length >= Math.min((1 - AGREEMENT_MIN) * known.length, answered(added).length / 4))
    return undefined
  const replaced = new Set(added.map(({ request }) => request))
  const kept = byKind.cycles.filter(({ request }) => !replaced.has(request))
  return {
    ...byKind,
    cycles: [...kept, ...added].sort((a, b) => a.request.sentNs - b.request.sentNs),
    periodNs: byTime.periodNs,
    undecided: [...byKind.undecided, ...byTime.undecided].filter(
      (one) => unpaired.has(one) && !replaced.has(one),
    ),
  }
}

function answered(cycles: readonly InferredCycle[]): InferredCycle[] {
  return cycles.filter(({ reply }) => reply !== undefined)
}
