/** The rules for one name at two addresses: two members share it, or one member has moved. */

import { hostOf } from '../../readers/member-labels.ts'
import { byTime, compareText, only, spanOf, widened } from '../history/events.ts'
import type { History } from '../history/history.ts'
import type { Investigation } from '../locate/investigation.ts'
import type { Event } from '../model/event.ts'
import type { Detection, Rule } from './rule.ts'

/**
 * Fewer refutations are normal: a restarted member refutes its previous process's state once in each of two gossip
 * pools.
 */
const REFUTATIONS_MIN = 3

/** Two addresses claim the same member name. */
export const nameConflict: Rule = {
  cause: 'name-conflict',
  detect(investigation) {
    const conflicts = conflictsByName(investigation)
    const twins = membersByNodeId(conflicts)
    const reported = conflicts.map(([member, evidence]): Detection => {
      const nodeId = nodeIdOf(evidence)
      if (nodeId !== undefined) {
        const group = twins.get(nodeId)
        // If the other one is the writer, it may be the same agent under a new name.
        const isCertain = evidence.some(({ subject }) => subject !== '')
        return { member, evidence, variant: 'node-id', isCertain, group }
      }
      const isReserved = evidence.every(({ traits }) => 'isReserved' in traits && traits.isReserved)
      return { member, evidence, variant: isReserved ? 'reserved' : undefined, isCertain: true }
    })
    // A member that keeps refuting "alive" messages about itself is competing with another member of the same name.
    const suspectedDuplicates = investigation
      .unexplainedByObserver('refutation')
      .filter(([, evidence]) => evidence.length >= REFUTATIONS_MIN)
      .map(([member, evidence]) => ({ member, evidence, symptoms: [], isCertain: false }))
    return [...reported, ...suspectedDuplicates]
  },
}

/** Undefined unless all the conflicts are about a node ID. */
function nodeIdOf(conflicts: readonly Event[]): string | undefined {
  const ids = conflicts.map(({ traits }) => ('nodeId' in traits ? traits.nodeId : undefined))
  return ids.includes(undefined) ? undefined : ids[0]
}

/** The members that share each node ID, if the input names more than one. They are one incident. */
function membersByNodeId(
  conflicts: readonly [name: string, conflicts: Event[]][],
): Map<string | undefined, string[]> {
  const groups = [...Map.groupBy(conflicts, ([, evidence]) => nodeIdOf(evidence))]
  return new Map(
    groups
      .filter(([, same]) => same.length > 1)
      .map(([nodeId, same]) => [nodeId, same.map(([name]) => name).sort(compareText)]),
  )
}

/** In probe intervals: a suspicion that no peer confirms lasts up to this long in a small cluster. */
const DETECTION_INTERVALS = 30

/**
 * A conflict that has stopped for this long is over. Two live members with the same name would conflict again at every
 * state sync, and this time spans several syncs.
 */
const SETTLED_S = 120

/** A member returned at a new address. Its peers reject it for as long as they still list the old address. */
export const addressChange: Rule = {
  cause: 'address-change',
  detect(investigation) {
    const { history } = investigation
    return conflictsByName(investigation).flatMap(([member, evidence]) => {
      const span = widened(
        spanOf(evidence),
        DETECTION_INTERVALS * history.probeIntervalS(evidence[0] as Event),
      )
      const nearbyEvents = history.about(member, span)
      if (!hasMoved(member, evidence, nearbyEvents, history)) {
        const endedAtS = spanOf(evidence).toS
        return hasSettled(member, evidence, history)
          ? [{ member, evidence, isCertain: false, endedAtS }]
          : []
      }
      const lastJoin = only(history.about(member), 'membership:alive').at(-1)
      const endedAtS =
        lastJoin !== undefined && lastJoin.atS >= spanOf(evidence).toS ? lastJoin.atS : undefined
      return [{ member, evidence, isCertain: endedAtS !== undefined, endedAtS }]
    })
  },
  classify({ member, history, outages, symptoms }) {
    const [outage, ...laterOutages] = outages
    if (outage?.end === undefined || laterOutages.length > 0) return undefined
    const moves = history
      .about(member, widened(spanOf([outage.end]), 1))
      .filter(({ traits }) => traits.kind === 'identity' && traits.hasMoved)
    if (moves.length === 0) return undefined
    return { variant: 'returned', isCertain: true, evidence: symptoms.concat(moves).sort(byTime) }
  },
}

function conflictsByName(investigation: Investigation): [name: string, conflicts: Event[]][] {
  const conflicts = investigation.unexplained('name-conflict')
  return [...Map.groupBy(conflicts, ({ observer, subject }) => subject || observer)]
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
  const isDisputed = conflictTraits.some(
    ({ addresses: [first, second] }) => second !== undefined && first !== establishedAddress,
  )
  const isFromNewcomer = conflicts.every(
    ({ traits, observer }) =>
      traits.kind !== 'name-conflict' ||
      traits.addresses[0] === establishedAddress ||
      observer === member,
  )
  if (isDisputed && !isFromNewcomer) return false
  const deaths = only(nearbyEvents, 'membership:dead', 'membership:gone', 'membership:left').filter(
    ({ traits }) =>
      traits.kind === 'membership' &&
      hostOf(traits.address ?? establishedAddress) === hostOf(establishedAddress),
  )
  const wasRefuted = only(history.by(member, spanOf(conflicts)), 'refutation').length > 0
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
