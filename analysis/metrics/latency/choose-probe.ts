/** Decides which kind of request is the probe, where members also send others, such as state syncs. */
import { mean, median } from 'simple-statistics'
import { followsTimer, gapsOf, randomBesideRotation } from './background-requests.ts'
import { spreadSample } from './message-fields.ts'
import { hasProbeType, isNamedProbe } from './message-names.ts'
import { arrivalOf, bytesOf, type Exchange } from './pair-kinds.ts'
import { type Message, sentBetween, type Traffic } from './pair-messages.ts'

type Rule = (kinds: readonly Exchange[], traffic: Traffic) => readonly Exchange[]

const RELAYED_SHARE_MIN = 0.9
/** The ratios at which two kinds clearly differ. */
const [LARGER, MORE_FREQUENT] = [1.2, 1.8]
const SAMPLE_SIZE = 64

export type ProbeChoice = {
  /** The kinds that may be the probe. */
  readonly kinds: readonly Exchange[]
  /** They are one kind, or forms of one request that take turns on one timer, such as pings with and without gossip. */
  readonly isOneKind: boolean
  /** The kinds that merely look less like a probe. Empty if the probe's type says what it is. */
  readonly passedOver: readonly Exchange[]
}

/** Each rule narrows the kinds down, unless it would leave none. */
export function chooseProbe(exchanges: readonly Exchange[], traffic: Traffic): ProbeChoice {
  const named = exchanges.filter(hasNamedProbes)
  let kinds = named.length > 0 ? named : exchanges
  const isOneKind = (): boolean => kinds.length === 1 || takeTurns(kinds)
  for (const rule of [direct, lasting, inRotation, smallAndFrequent]) {
    const left = isOneKind() ? kinds : rule(kinds, traffic)
    if (left.length > 0) kinds = left
  }
  if (kinds.some(hasTypedProbes)) return { kinds, isOneKind: isOneKind(), passedOver: [] }
  const passedOver = lasting(direct(exchanges, traffic), traffic).filter(
    (one) => !kinds.includes(one),
  )
  // Unproven pairs give no RTT that could be shown beside the probe's.
  const isProven = ({ evidence }: Exchange): boolean => evidence !== 'steady-delay'
  const rivals = new Set([
    ...(named.length > 0 ? unnamedRivals(kinds, exchanges, traffic) : []),
    ...passedOver.filter(
      (one) => !isProven(one) && kinds.every(({ delayNs }) => one.delayNs > 2 * delayNs),
    ),
  ])
  return {
    kinds: [...kinds, ...rivals],
    isOneKind: rivals.size === 0 && isOneKind(),
    passedOver: passedOver.filter(isProven),
  }
}

/** A sync may merely contain the word "ping". Such a name only rules out rarer requests that are also larger or irregular. */
function unnamedRivals(
  named: readonly Exchange[],
  exchanges: readonly Exchange[],
  traffic: Traffic,
): Exchange[] {
  return lasting(exchanges, traffic).filter(
    (other) =>
      !hasNamedProbes(other) &&
      (named.every((one) => !isRarer(other, one)) ||
        (followsTimer(other.requests) && named.every((one) => !isLarger(other, one)))) &&
      !takeTurns([...named, other]),
  )
}

export function hasTypedProbes({ requests }: Exchange): boolean {
  return spreadSample(requests, SAMPLE_SIZE).some(hasProbeType)
}

export function hasNamedProbes({ requests }: Exchange): boolean {
  const sample = spreadSample(requests, SAMPLE_SIZE)
  return sample.filter(isNamedProbe).length >= sample.length / 8
}

export function requestsOf(kinds: readonly Exchange[]): Message[] {
  return [...new Set(kinds.flatMap(({ requests }) => requests))].sort((a, b) => a.sentNs - b.sentNs)
}

/** A kind with its own timer, however rare, falls between the ticks of the others. */
function takeTurns(kinds: readonly Exchange[]): boolean {
  const requests = requestsOf(kinds)
  const delaysNs = kinds.map(({ delayNs }) => delayNs)
  if (!followsTimer(requests) || Math.max(...delaysNs) > 2 * Math.min(...delaysNs)) return false
  const gapsNs = gapsOf(requests)
  const periodNs = median(gapsNs)
  const rarestCount = Math.min(...kinds.map((one) => one.requests.length))
  return gapsNs.filter((gapNs) => gapNs < 0.75 * periodNs).length < rarestCount / 2
}

/** Leaves out ping-reqs, whose recipient asks a third member before it replies, and the kinds that only relays send. */
const direct: Rule = (kinds, traffic) => {
  const relayed = new Set<Message>()
  const withoutPingRequests = kinds.filter((kind) => {
    const others = new Set(requestsOf(kinds.filter((one) => one !== kind)))
    const gapsNs = gapsOf([...others])
    // During a long delay, the recipient sends requests of its own anyway.
    if (gapsNs.length === 0 || kind.delayNs > mean(gapsNs)) return true
    const onward = kind.pairs.flatMap(({ request, reply }) => {
      const sent = sentBetween(
        traffic.bySender.get(request.to) ?? [],
        arrivalOf(request),
        reply.sentNs,
        4,
      )
      return sent.find((one) => one.to !== request.from && others.has(one)) ?? []
    })
    if (onward.length < RELAYED_SHARE_MIN * kind.pairs.length || followsTimer(kind.requests))
      return true
    for (const one of onward) relayed.add(one)
    return false
  })
  return withoutPingRequests.filter(
    ({ pairs }) =>
      pairs.filter(({ request }) => relayed.has(request)).length < RELAYED_SHARE_MIN * pairs.length,
  )
}

/** Joins and acknowledged updates come in episodes, whereas probes go on. */
const lasting: Rule = (kinds) => {
  const spanOf = ({ requests }: Exchange): number =>
    (requests.at(-1)?.sentNs ?? 0) - (requests[0]?.sentNs ?? 0)
  return kinds.filter((one) => spanOf(one) >= Math.max(...kinds.map(spanOf)) / 3)
}

/** SWIM probes in rotation. A few random targets can look like that by chance, so a rarer kind must also be smaller. */
const inRotation: Rule = (kinds) => {
  const background = randomBesideRotation(kinds.map(({ requests }) => requests))
  const others = kinds.filter(({ requests }) => !background.includes(requests))
  return kinds.filter(
    (kind) =>
      others.includes(kind) || others.every((one) => isRarer(one, kind) && !isLarger(kind, one)),
  )
}

function isRarer(kind: Exchange, other: Exchange): boolean {
  return MORE_FREQUENT * kind.pairs.length <= other.pairs.length
}

function isLarger(kind: Exchange, other: Exchange): boolean {
  return bytesOf(kind) >= LARGER * bytesOf(other)
}

/** A state sync is both larger and rarer than a probe. Either fact alone also fits a probe beside acknowledged gossip. */
const smallAndFrequent: Rule = (kinds) => {
  const background = randomBesideRotation(kinds.map(({ requests }) => requests))
  const eligible = kinds.filter(({ requests }) => !background.includes(requests))
  return kinds.filter(
    (kind) => !eligible.some((other) => isRarer(kind, other) && isLarger(kind, other)),
  )
}
