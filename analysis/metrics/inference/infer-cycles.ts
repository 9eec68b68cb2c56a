/**
 * Infers probe cycles from messages of an unknown format, or returns the reason why that is not possible. The input is
 * a whole cluster's traffic, or one process's sends and receives. README.md explains the model.
 */

import type { RttAssumption } from '../../records/round-trip.ts'
import { cyclesByKind } from './cycles-by-kind.ts'
import { cyclesByTime } from './cycles-by-time.ts'
import {
  type Cycles,
  type Inference,
  type InferredCycle,
  kindsOf,
  unpairedIn,
  type Vantage,
  withOtherKinds,
} from './inferred-cycle.ts'
import { isTypedAsProbe } from './message-names.ts'
import { withOtherReplies } from './other-replies.ts'
import type { Transfer } from './pair-messages.ts'
import { withPiggybacked } from './piggybacked-cycles.ts'

export type { Transfer }

const AGREEMENT_MIN = 0.95

export function inferCycles(transfers: readonly Transfer[], vantage: Vantage = {}): Inference {
  const byKind = cyclesByKind(transfers, vantage)
  if (byKind === undefined) {
    const byTime = cyclesByTime(transfers, vantage)
    if ('withheld' in byTime) return byTime
    return withKindAmong(transfers, withOtherReplies(byTime, transfers), vantage)
  }
  const { inference, isTyped, unpaired } = byKind
  if ('withheld' in inference) return inference
  if (isTyped || unpaired.length < (1 - AGREEMENT_MIN) * answered(inference.cycles).length)
    return withOtherReplies(inference, transfers)
  // The unpaired messages may hold more probes in another form, such as compressed ones, or another kind of request.
  const extended = withOtherReplies(withPiggybacked(inference, transfers), transfers)
  const rest = unpairedIn(unpaired, extended)
  return (
    withOtherForms(extended, cyclesByTime(transfers, vantage), new Set(rest)) ??
    withKindAmong(rest, extended, vantage)
  )
}

/** What the packets do not show about these cycles. */
export function assumptionsOf(
  { cycles, areRepliesAssumed }: Cycles,
  unpairedCount = 0,
): RttAssumption[] {
  const isTyped = cycles.some(({ request, reply }) =>
    isTypedAsProbe(request.content, reply?.content),
  )
  const assumptions: RttAssumption[] = []
  if (!isTyped) assumptions.push('probe')
  if (areRepliesAssumed) assumptions.push('reply')
  if (!isTyped && unpairedCount > 0) assumptions.push('gossip')
  return assumptions
}

/**
 * Adds the periodic requests among the messages that are left. Encrypted pings and acks whose sizes overlap form no kinds,
 * whereas the state syncs beside them do. The more frequent kind gives the RTT.
 */
function withKindAmong(transfers: readonly Transfer[], known: Cycles, vantage: Vantage): Cycles {
  const other = cyclesByTime(unpairedIn(transfers, known), vantage)
  if ('withheld' in other || other.periodNs === null) return known
  return AGREEMENT_MIN * other.cycles.length > known.cycles.length
    ? withOtherKinds(other, kindsOf(known))
    : withOtherKinds(known, kindsOf(other))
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
  const { periodNs } = byTime
  const byProber = Map.groupBy(known, ({ prober }) => prober)
  const isInGap = ({ from, sentNs }: Transfer): boolean =>
    !byProber.get(from)?.some(({ request }) => Math.abs(request.sentNs - sentNs) < periodNs / 4)
  // Time and size cannot show a timeout where the kinds have found what may be a reply.
  const mayBeAnswered = new Set(byKind.undecided)
  const asked = new Set([...byKind.cycles.map(({ request }) => request), ...byKind.undecided])
  // A known request's reply would have been found by its kind or by `withOtherReplies`, so what follows it is gossip.
  const isOtherForm = (request: Transfer, reply: Transfer): boolean =>
    unpaired.has(reply) && !asked.has(request)
  const added = byTime.cycles.filter(
    ({ request, reply }) =>
      unpaired.has(request) &&
      (reply ? isOtherForm(request, reply) : !mayBeAnswered.has(request)) &&
      isInGap(request),
  )
  if (disagreed.length >= Math.min((1 - AGREEMENT_MIN) * known.length, answered(added).length / 4))
    return undefined
  const replaced = new Set(added.map(({ request }) => request))
  const kept = byKind.cycles.filter(({ request }) => !replaced.has(request))
  return {
    ...byKind,
    cycles: [...kept, ...added].sort((a, b) => a.request.sentNs - b.request.sentNs),
    periodNs,
    undecided: [...byKind.undecided, ...byTime.undecided].filter(
      (one) => unpaired.has(one) && !replaced.has(one) && isInGap(one),
    ),
  }
}

function answered(cycles: readonly InferredCycle[]): InferredCycle[] {
  return cycles.filter(({ reply }) => reply !== undefined)
}
