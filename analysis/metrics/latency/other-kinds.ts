/**
 * Unless its type says so, the timed kind of request is only presumed to be the probe. A wrong choice must not hide a slow
 * probe, so every other kind is either shown with its own RTT, or leaves the RTT unknown.
 */

import { max, median, quantile } from 'simple-statistics'
import { formatDuration } from '../../formatting/format.ts'
import type { OtherRequests } from '../../records/round-trip.ts'
import { followsTimer, randomBesideRotation } from './background-requests.ts'
import {
  areContested,
  gapsBetweenRounds,
  type Limits,
  leftoverExchange,
  mayHideExchange,
  mixedInExchange,
} from './hidden-exchanges.ts'
import {
  type Cycles,
  type Inference,
  type RoundTrip,
  responseNs,
  roundTripsOf,
  spanOf,
} from './inferred-cycle.ts'
import { isNamedProbe, isTypedAsProbe } from './message-names.ts'
import { isUnpaired, type Message, Traffic, type Transfer } from './pair-messages.ts'
import { OTHER_REQUESTS, SPLIT_REPLIES, STRAY_MESSAGES, TWO_SPEEDS } from './slower-requests.ts'
import { hiddenAcks, lastBeside } from './stray-messages.ts'
import {
  goOn,
  haveManyPromptPairs,
  promptPairs,
  unaccounted,
  unexplained,
  withoutPairs,
} from './unaccounted-messages.ts'

type Kind = readonly RoundTrip[]

/** A kind is slower if its responses take this many times as long. */
const SLOWER_RATIO = 2
/** A larger message alone rarely delays its reply by this much. */
const MUCH_SLOWER_NS = 1e6
/** Few programs probe this seldom, whereas most sync their state no more often. */
const SYNC_INTERVAL_NS_MIN = 4e9
const SYNC_RARER = 4
const RELAYED_MIN = 3
const ANY_KIND = 'the probe could be any of'

export function withOtherKinds(inference: Inference, kinds: readonly Kind[]): Inference {
  if ('withheld' in inference || kinds.length === 0) return inference
  return { ...inference, otherKinds: [...(inference.otherKinds ?? []), ...kinds] }
}

/**
 * Adds a slower kind from the `transfers` that are in no pair. Size and frequency are weak evidence, so a much slower kind is
 * passed over only for a name, for SWIM's rotation, or for an interval that is too long for a probe.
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
  const limits = limitsBeside(timed)
  const mixedIn = inference.periodNs === null ? mixedInExchange(timed, limits) : undefined
  if (mixedIn) return undecidedBetween([timed, mixedIn])
  const unpaired = unexplained(transfers, inference)
  // A trace also has the peers' requests with their prompt replies, which are not among its cycles.
  const served = observer === undefined ? [] : promptPairs(unpaired, limits.delayNsMin, observer)
  const leftover = leftoverExchange(withoutPairs(unpaired, served), limits)
  const areTwoMembers = new Set(transfers.map(({ from }) => from)).size === 2
  // Between two members, the pairs that were found may be crossing requests, so their delay is no RTT to show.
  if (areTwoMembers && (leftover || (observer === undefined && mayHideExchange(unpaired, limits))))
    return { withheld: OTHER_REQUESTS }
  const others = leftover ? [...otherKinds, leftover] : otherKinds
  const limitNs = Math.max(SLOWER_RATIO * usualNs, usualNs + MUCH_SLOWER_NS)
  const slower = others.filter(
    (kind) => medianResponseNs(kind) > limitNs && !isOccasionalSync(kind, timed),
  )
  if (leftover && slower.includes(leftover)) {
    // Its pairs come from one range of delays. If messages remain, they may be the slower part of the same kind.
    const rest = unexplained(transfers, { ...inference, otherKinds: others })
    if (goOn(unaccounted(rest, timed, observer), timed))
      return { withheld: STRAY_MESSAGES, hasStrays: true }
  }
  const rivals = slower.filter((kind) => !isLessLikeProbe(kind, inference))
  if (rivals.length > 0) return undecidedBetween([timed, ...rivals])
  if (leftover && areContested(leftover, unpaired))
    return { withheld: TWO_SPEEDS, otherKinds: others }
  // Without an echo, nothing tells the acks of a single peer from the messages of a second timer.
  const hasStrays =
    areTwoMembers &&
    observer === undefined &&
    inference.areRepliesAssumed === true &&
    (lastBeside(new Traffic(unpaired).messages, timed) ||
      others.some((kind) => !isOccasionalSync(kind, timed)))
  return weighStrays(
    withOtherKinds({ ...alone, ...(hasStrays && { hasStrays }) }, others),
    transfers,
    observer,
  )
}

function weighStrays(
  inference: Inference,
  transfers: readonly Transfer[],
  observer: string | undefined,
): Inference {
  if ('withheld' in inference) return inference
  const [unpaired, timed] = [unexplained(transfers, inference), timedKind(inference)]
  // A trace cannot tell several kinds apart by their content, and some of its pairs may be pings that cross.
  const isMixedTrace =
    observer !== undefined && !followsTimer(inference.cycles.map(({ request }) => request))
  const hasUntimedKind = observer === undefined && haveManyPromptPairs(unpaired, timed)
  const accounted: Cycles =
    isMixedTrace || hasUntimedKind || goOn(unaccounted(unpaired, timed, observer), timed)
      ? { ...inference, hasUnaccounted: true }
      : inference
  // Only a failed probe is repeated through other members. Its nacks and suspicions would look like hidden acks.
  if (inference.cycles.filter(({ relays }) => relays.length > 0).length >= RELAYED_MIN)
    return accounted
  const hidden = hiddenAcks(unpaired, timed, transfers, observer)
  if (hidden === 'likely') return { withheld: STRAY_MESSAGES, hasStrays: true }
  return hidden === 'possible' ? { ...accounted, hasStrays: true } : accounted
}

function limitsBeside(timed: Kind): Limits {
  return { delayNsMin: SLOWER_RATIO * medianResponseNs(timed), spanNsMin: spanOf(timed) / 2 }
}

/** Withholds the RTT of `requests` because of unpaired messages, and adds the slower kind among those if it can be found. */
export function withheldForUnpaired(
  withheld: string,
  requests: readonly Message[],
  { messages }: Traffic,
): Inference {
  const timed = roundTripsOf(requests)
  if (timed.length === 0) return { withheld }
  const unpaired = messages.filter(isUnpaired).map(({ transfer }) => transfer)
  const leftover = leftoverExchange(unpaired, limitsBeside(timed))
  return { withheld, ...(leftover && { otherKinds: [leftover] }) }
}

/** Whether the reason for an unknown RTT is that other messages could be the probes or their acks. */
export function isAboutKinds(reason: string): boolean {
  return [ANY_KIND, OTHER_REQUESTS, SPLIT_REPLIES, STRAY_MESSAGES, TWO_SPEEDS].some((one) =>
    reason.startsWith(one),
  )
}

export function hasSlowerKind(inference: Inference): boolean {
  const { otherKinds } = inference
  if (otherKinds === undefined) return false
  const timed = 'withheld' in inference ? [] : timedKind(inference)
  if (timed.length === 0) return true
  const limitNs = SLOWER_RATIO * medianResponseNs(timed)
  return otherKinds.some((kind) => medianResponseNs(kind) > limitNs)
}

/** A trace has one RTT and no rows for other kinds, so it gives none beside any sign of a slower request. */
export function leavesRttUnknown(inference: Inference): boolean {
  return hasSlowerKind(inference) || inference.hasStrays === true
}

export function areTypedAsProbes({ cycles }: Cycles): boolean {
  return cycles.some(({ request, reply }) => isTypedAsProbe(request.content, reply?.content))
}

export function undecidedBetween(kinds: readonly Kind[]): Inference {
  const fastestNs = Math.min(...kinds.map(medianResponseNs))
  const otherKinds = kinds.filter((kind) => medianResponseNs(kind) > SLOWER_RATIO * fastestNs)
  return { withheld: describeKinds(kinds), ...(otherKinds.length > 0 && { otherKinds }) }
}

function describeKinds(kinds: readonly Kind[]): string {
  const each = kinds.map(
    (kind) =>
      `${requestBytesOf(kind)} B, answered in ${formatDuration(medianResponseNs(kind) / 1e9)}`,
  )
  return `${ANY_KIND} ${kinds.length} kinds of request (${each.join('; ')})`
}

/** The kinds that have round trips since `fromNs`, the slowest first. */
export function summarizeOtherKinds(
  { otherKinds = [] }: Inference,
  fromNs: number,
): OtherRequests[] {
  return otherKinds
    .flatMap((kind) => {
      const rttsS = kind.flatMap(({ request: { sentNs }, reply: { arrivesNs } }) =>
        sentNs >= fromNs && arrivesNs !== null ? (arrivesNs - sentNs) / 1e9 : [],
      )
      if (rttsS.length === 0) return []
      return {
        requestBytes: requestBytesOf(kind),
        count: rttsS.length,
        p50: median(rttsS),
        tail: { p95: quantile(rttsS, 0.95), p99: quantile(rttsS, 0.99), max: max(rttsS) },
      }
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

function isOccasionalSync(kind: Kind, timed: Kind): boolean {
  const gapsNs = gapsBetweenRounds(kind)
  const isSeldom = gapsNs.length === 0 || median(gapsNs) >= SYNC_INTERVAL_NS_MIN
  return isSeldom && isRarerAndLarger(kind, timed)
}

export function isRarerAndLarger(kind: Kind, timed: Kind): boolean {
  const bytesOf = (some: Kind): number =>
    median(some.map(({ request, reply }) => request.bytes + reply.bytes))
  return SYNC_RARER * kind.length <= timed.length && bytesOf(kind) > bytesOf(timed)
}

export function timedKind({ cycles }: Cycles): Kind {
  return cycles.flatMap(({ request, reply }) => (reply ? { request, reply } : []))
}

function medianResponseNs(kind: Kind): number {
  return median(kind.map(responseNs))
}

function requestBytesOf(kind: Kind): number {
  return Math.round(median(kind.map(({ request }) => request.bytes)))
}
