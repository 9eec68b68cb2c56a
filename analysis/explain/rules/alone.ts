/** Clustering is on and a member has no peers, or too few for its ring. */

import { hostOf, parseAddress } from '../../readers/member-labels.ts'
import { burstsOf, byTime, only, secondsOf, spanOf } from '../history/events.ts'
import type { History } from '../history/history.ts'
import type { Event } from '../model/event.ts'
import type { Detection, Rule } from './rule.ts'

/** A member that has just started logs these warnings for less time than this. */
const JOINING_S = 60

export const alone: Rule = {
  cause: 'alone',
  // The queue of a member without peers fills because no peer takes its messages, so this rule comes before overload.
  detect(investigation) {
    const { history } = investigation
    const overloaded = investigation.unexplainedByObserver('overload')
    const idleMembers = overloaded.flatMap(([member, warnings]): Detection[] => {
      const size = lastSize(member, history)
      if (hasPeers(member, history)) return []
      if (size !== undefined)
        return [{ member, evidence: [size, ...warnings].sort(byTime), isCertain: true }]
      // Serf logs every join, beginning with its own.
      const hasOwnJoin = only(history.of(member), 'membership:alive').length > 0
      const isIdle = warnings.every(
        ({ traits }) =>
          traits.kind === 'overload' && (traits.isIdle || (traits.isBacklog && hasOwnJoin)),
      )
      return isIdle ? [{ member, evidence: warnings, isCertain: false }] : []
    })
    const withoutStore = investigation.unexplainedByObserver('ring:store').map(
      ([member, evidence]): Detection => ({
        member,
        evidence,
        variant: 'ring-store',
        isCertain: true,
      }),
    )
    return idleMembers.concat(withoutStore)
  },
  detectLast(investigation, drafts) {
    const { history } = investigation
    const sizeErrors = investigation.unexplained(
      'ring:empty',
      'ring:few-replicas',
      'ring:unhealthy',
      'cluster-size',
    )
    investigation.explain(sizeErrors)
    // Another problem, such as a failed join or a lost member, already explains why there are no peers.
    if (drafts.some(({ cause }) => cause !== 'stray-traffic')) return []
    const signs = new Set([
      ...sizeErrors,
      ...mutuallyIsolatedSizes(history),
      ...unjoinedSizes(history),
      ...lastingLeaderlessErrors(history),
    ])
    const byMember = Map.groupBy([...signs].sort(byTime), ({ observer }) => observer)
    const withoutPeers = [...byMember].flatMap(([member, evidence]): Detection[] => {
      const isEmpty = only(evidence, 'ring:empty').length > 0
      const isSmall = only(evidence, 'ring:few-replicas', 'ring:unhealthy').length > 0
      const variant = isSmall ? 'few-replicas' : isEmpty ? 'empty-ring' : undefined
      if (variant === undefined && hasPeers(member, history)) return []
      // An excerpt may leave out the joins of the other servers.
      const hasDirectEvidence = evidence.some(({ signal }) => signal !== 'leaderless')
      return [
        { member, evidence, variant, isCertain: hasDirectEvidence && secondsOf(evidence) > 0 },
      ]
    })
    return withoutPeers.concat(
      [...history.writers].flatMap((member) =>
        belowMinimum(member, byMember.get(member) ?? [], history),
      ),
    )
  },
}

/** The member has peers, but still waits: Alloy for its minimum number of peers, or a Consul client for a server. */
function belowMinimum(member: string, sizeErrors: readonly Event[], history: History): Detection[] {
  const last = lastSize(member, history)
  if (last?.traits.kind !== 'cluster-size' || last.traits.isUnintended !== true) return []
  const warnings = only(sizeErrors, 'cluster-size')
  if (warnings.length < sizeErrors.length || !hasPeers(member, history)) return []
  if (last.traits.size === 1 && secondsOf(warnings) <= JOINING_S) return []
  const evidence = warnings.length > 0 ? warnings : [last]
  return [{ member, evidence, variant: 'few-peers', isCertain: false }]
}

/**
 * Returns the cluster-size events if there are logs from several members with clustering on, and each lists only
 * itself.
 */
function mutuallyIsolatedSizes(history: History): Event[] {
  const { products, writers } = history
  // Alloy lists itself even without clustering, but then has no address to advertise.
  const advertises = (member: string): boolean =>
    history.of(member).some(({ traits }) => traits.kind === 'self' && traits.address !== undefined)
  const isClustered =
    products.has('alertmanager') || (products.has('alloy') && [...writers].every(advertises))
  if (!isClustered || writers.size < 2) return []
  if ([...writers].some((member) => hasPeers(member, history))) return []
  const sizes = [...writers].flatMap((member) => lastSize(member, history) ?? [])
  return sizes.length === writers.size ? sizes : []
}

/**
 * Returns the last cluster-size event of each member that has other members as seeds, but still lists only itself long
 * after its start.
 */
function unjoinedSizes(history: History): Event[] {
  return [...history.writers].flatMap((member) => {
    const last = lastSize(member, history)
    if (last === undefined || !(history.span.toS - last.atS > JOINING_S)) return []
    const ownAddresses = history.identities.labelsOf(member).filter(parseAddress)
    const isOwn = (seed: string) =>
      ownAddresses.includes(seed) || ownAddresses.includes(hostOf(seed))
    const hasOtherSeeds = !history.configuration.seedsOf(member).filter(parseAddress).every(isOwn)
    return ownAddresses.length > 0 && hasOtherSeeds && !hasPeers(member, history) ? last : []
  })
}

/**
 * Returns "no leader" errors that persist on a lone server. It would elect itself within seconds, unless it expects
 * other servers.
 */
function lastingLeaderlessErrors(history: History): Event[] {
  if (!history.isAlone) return []
  return burstsOf(only(history.events, 'leaderless'), JOINING_S)
    .filter((burst) => secondsOf(burst) > JOINING_S)
    .flat()
}

/**
 * Whether the ring errors mean that the ring is too small, and not that an instance is stale. That is so if they began
 * right after a join that reached only one member, and there is no sign of any peer.
 */
export function isTooSmall(errors: readonly Event[], history: History): boolean {
  const joins = only(history.events, 'stream:ok')
  return (
    joins.length > 0 &&
    joins.every(({ traits }) => traits.kind === 'stream' && traits.mayBeSelf) &&
    spanOf(errors).fromS - spanOf(joins).fromS <= JOINING_S &&
    ![...history.writers].some((member) => hasPeers(member, history))
  )
}

function hasPeers(member: string, history: History): boolean {
  const size = lastSize(member, history)?.traits
  if (size?.kind === 'cluster-size' && size.size > 1) return true
  return history.of(member).some((event) => showsPeer(event, member))
}

function lastSize(member: string, history: History): Event | undefined {
  return history.of(member).findLast(({ signal }) => signal === 'cluster-size')
}

function showsPeer({ observer, subject, traits }: Event, member: string): boolean {
  return (
    (['membership', 'suspicion', 'probe'].includes(traits.kind) ||
      (traits.kind === 'identity' && traits.isSync === true)) &&
    observer !== subject &&
    [observer, subject].includes(member)
  )
}
