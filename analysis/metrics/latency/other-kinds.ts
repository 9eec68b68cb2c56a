/**
 * Unless its type says so, the timed kind of request is only presumed to be the probe. A wrong choice must not hide a slow
 * probe, so every other kind is either shown with its own RTT, or leaves the RTT unknown.
 */

import { median } from 'simple-statistics'
import { formatDuration } from '../../formatting/format.ts'
import type { OtherRequests } from '../../records/round-trip.ts'
import { randomBesideRotation } from './background-requests.ts'
import { leftoverExchange, mixedInExchange } from './hidden-exchanges.ts'
import {
  type Cycles,
  type Inference,
  type RoundTrip,
  responseNs,
  spanOf,
} from './inferred-cycle.ts'
import { isNamedProbe, isTypedAsProbe } from './message-names.ts'
import { Traffic, type Transfer } from './pair-messages.ts'

type Kind = readonly RoundTrip[]

/** A kind is slower if its responses take this many times as long. */
const SLOWER_RATIO = 2
/** A larger message alone rarely delays its reply by this much. */
const MUCH_SLOWER_NS = 1e6

export function withOtherKinds(inference: Inference, kinds: readonly Kind[]): Inference {
  if ('withheld' in inference || kinds.length === 0) return inference
  return { ...inference, otherKinds: [...(inference.otherKinds ?? []), ...kinds] }
}

/**
 * Adds a slower kind from the `transfers` that are in no pair. Size and frequency are weak evidence, so a much slower kind is
 * passed over only for a name or for SWIM's rotation.
 */
export function weighOtherKinds(
  inference: Inference,
  transfers: readonly Transfer[],
  observer?: string,
): Inference {
  if ('withheld' in inference) return inference
  const { otherKinds = [], ...alone } = inference
  const timed = timedKind(inference)
  if (timed.length === 0 || areTypedAsProbes(inference)) return alone
  const usualNs = medianResponseNs(timed)
  const limits = { delayNsMin: SLOWER_RATIO * usualNs, spanNsMin: spanOf(timed) / 2 }
  const mixedIn = inference.periodNs === null ? mixedInExchange(timed, limits) : undefined
  if (mixedIn) return { withheld: describeKinds([timed, mixedIn]) }
  const unpaired = unexplained(transfers, inference)
  const leftover = leftoverExchange(
    observer === undefined ? unpaired : withoutServed(unpaired, observer, limits.delayNsMin),
    limits,
  )
  const others = leftover ? [...otherKinds, leftover] : otherKinds
  const limitNs = Math.max(SLOWER_RATIO * usualNs, usualNs + MUCH_SLOWER_NS)
  const rivals = others.filter(
    (kind) => medianResponseNs(kind) > limitNs && !isLessLikeProbe(kind, inference),
  )
  if (rivals.length > 0) return { withheld: describeKinds([timed, ...rivals]) }
  return withOtherKinds(alone, others)
}

export function hasSlowerKind(inference: Cycles): boolean {
  return (inference.otherKinds ?? []).some(
    (kind) => medianResponseNs(kind) > SLOWER_RATIO * medianResponseNs(timedKind(inference)),
  )
}

export function areTypedAsProbes({ cycles }: Cycles): boolean {
  return cycles.some(({ request, reply }) => isTypedAsProbe(request.content, reply?.content))
}

export function describeKinds(kinds: readonly Kind[]): string {
  const each = kinds.map(
    (kind) =>
      `${requestBytesOf(kind)} B, answered in ${formatDuration(medianResponseNs(kind) / 1e9)}`,
  )
  return `the probe could be any of ${kinds.length} kinds of request (${each.join('; ')})`
}

/** The kinds that have round trips since `fromNs`, the slowest first. */
export function summarizeOtherKinds({ otherKinds = [] }: Cycles, fromNs: number): OtherRequests[] {
  return otherKinds
    .flatMap((kind) => {
      const rttsS = kind.flatMap(({ request: { sentNs }, reply: { arrivesNs } }) =>
        sentNs >= fromNs && arrivesNs !== null ? (arrivesNs - sentNs) / 1e9 : [],
      )
      if (rttsS.length === 0) return []
      return { requestBytes: requestBytesOf(kind), count: rttsS.length, p50: median(rttsS) }
    })
    .sort((a, b) => b.p50 - a.p50)
}

function isLessLikeProbe(kind: Kind, { cycles }: Cycles): boolean {
  const timed = cycles.map(({ request }) => request)
  const requests = kind.map(({ request }) => request)
  const areNamed = (some: readonly Transfer[]): boolean =>
    some.filter((transfer) => isNamedProbe({ transfer })).length > some.length / 2
  return (
    (areNamed(timed) && !areNamed(requests)) ||
    randomBesideRotation([timed, requests]).includes(requests)
  )
}

function unexplained(
  transfers: readonly Transfer[],
  { cycles, undecided, otherKinds = [] }: Cycles,
): Transfer[] {
  const explained = new Set([
    ...[...cycles, ...otherKinds.flat()].flatMap(({ request, reply }) => [request, reply]),
    ...cycles.flatMap(({ relays }) => relays.flatMap(Object.values)),
    ...undecided,
  ])
  return transfers.filter((one) => !explained.has(one))
}

/** A trace also has the peers' requests with their prompt replies, which are not among its cycles. */
function withoutServed(
  transfers: readonly Transfer[],
  observer: string,
  withinNs: number,
): Transfer[] {
  const traffic = new Traffic(transfers)
  const served = new Set(
    traffic.messages.flatMap((request) => {
      const [reply] = request.to === observer ? traffic.responses(request, withinNs) : []
      return reply ? [request.transfer, reply.transfer] : []
    }),
  )
  return transfers.filter((one) => !served.has(one))
}

function timedKind({ cycles }: Cycles): Kind {
  return cycles.flatMap(({ request, reply }) => (reply ? { request, reply } : []))
}

function medianResponseNs(kind: Kind): number {
  return median(kind.map(responseNs))
}

function requestBytesOf(kind: Kind): number {
  return Math.round(median(kind.map(({ request }) => request.bytes)))
}
