/** A member returned at a new address. Its peers reject it for as long as they still list the old address. */
import { byTime, only, spanOf, widened } from '../history/events.ts'
import type { History } from '../history/history.ts'
import { hostOf } from '../history/labels.ts'
import type { Event } from '../model/event.ts'
import type { Rule } from './rule.ts'

/** In probe intervals: a suspicion that no peer confirms lasts up to this long in a small cluster. */
const DETECTION_INTERVALS = 30

/**
 * A conflict that has stopped for this long is over. Two live members with the same name would conflict again at every
 * state sync, and this time spans several syncs.
 */
const SETTLED_S = 120

export const addressChange: Rule = {
  cause: 'address-change',
  detect(investigation) {
    const { history } = investigation
    const byName = Map.groupBy(
      investigation.unexplained('name-conflict'),
      ({ observer, subject }) => subject || observer,
    )
    return [...byName].flatMap(([member, evidence]) => {
      const span = widened(
        spanOf(evidence),
        DETECTION_INTERVALS * history.probeIntervalS(evidence[0] as Event),
      )
      const nearbyEvents = history.of(member, span).filter(({ subject }) => subject === member)
      if (!hasMoved(member, evidence, nearbyEvents, history)) {
        const endedAtS = spanOf(evidence).toS
        return hasSettled(member, evidence, history)
          ? [{ member, evidence, isCertain: false, endedAtS }]
          : []
      }
      const lastJoin = history
        .of(member)
        .findLast(({ signal, subject }) => signal === 'membership:alive' && subject === member)
      const endedAtS =
        lastJoin !== undefined && lastJoin.atS >= spanOf(evidence).toS ? lastJoin.atS : undefined
      return [{ member, evidence, isCertain: endedAtS !== undefined, endedAtS }]
    })
  },
  classify({ member, history, outages, symptoms }) {
    const [outage, ...laterOutages] = outages
    if (outage?.end === undefined || laterOutages.length > 0) return undefined
    const moves = history
      .of(member, widened(spanOf([outage.end]), 1))
      .filter(
        ({ subject, traits }) =>
          subject === member && traits.kind === 'identity' && traits.hasMoved,
      )
    if (moves.length === 0) return undefined
    return { variant: 'returned', isCertain: true, evidence: symptoms.concat(moves).sort(byTime) }
  },
}

function hasMoved(
  member: string,
  conflicts: readonly Event[],
  nearbyEvents: readonly Event[],
  history: History,
): boolean {
  const conflictTraits = conflicts.flatMap(({ traits }) =>
    traits.kind === 'name-conflict' ? [traits] : [],
  )
  const [establishedAddress] = conflictTraits.flatMap(({ addresses }) =>
    addresses.length > 1 ? addresses : [],
  )
  if (establishedAddress === undefined) return false
  // If peers disagree about which address came first, both addresses have a live member: a name conflict, not a move.
  if (
    conflictTraits.some(
      ({ addresses: [first, second] }) => second !== undefined && first !== establishedAddress,
    )
  ) {
    const isFromNewcomer = conflicts.every(
      ({ traits, observer }) =>
        traits.kind !== 'name-conflict' ||
        traits.addresses[0] === establishedAddress ||
        observer === member,
    )
    if (!isFromNewcomer) return false
  }
  const deaths = only(nearbyEvents, 'membership:dead', 'membership:gone', 'membership:left').filter(
    ({ traits }) =>
      traits.kind === 'membership' &&
      hostOf(traits.address ?? establishedAddress) === hostOf(establishedAddress),
  )
  const wasRefuted = history
    .of(member, spanOf(conflicts))
    .some(({ signal, observer }) => signal === 'refutation' && observer === member)
  return conflictTraits.some(({ isOldSilent }) => isOldSilent) || (deaths.length > 0 && !wasRefuted)
}

/**
 * For input with a single log: whether the conflict stopped, and either followed the writer's own start or coincided
 * with the writer dropping a peer.
 */
function hasSettled(member: string, conflicts: readonly Event[], history: History): boolean {
  const { fromS, toS } = spanOf(conflicts)
  const hasAddresses = conflicts.some(
    ({ traits }) => 'addresses' in traits && traits.addresses.length > 1,
  )
  if (history.writers.size !== 1 || !history.isTimed || !hasAddresses) return false
  if (toS - fromS > SETTLED_S || history.span.toS - toS < SETTLED_S) return false
  if (history.writers.has(member)) {
    const changes = only(history.of(member), 'started', 'stopping')
    const last = changes.at(-1)
    return last?.signal === 'started' && last.atS <= fromS && fromS - last.atS < SETTLED_S
  }
  const sizes = only(history.events, 'cluster-size').map(({ traits, atS }) => ({
    atS,
    size: 'size' in traits ? traits.size : 0,
  }))
  const sizeBefore = sizes.findLast(({ atS }) => atS < fromS)?.size ?? 0
  return sizes.some(({ atS, size }) => atS >= fromS && atS <= toS + SETTLED_S && size < sizeBefore)
}
