/**
 * A join succeeds, but the peer addresses learned from it never answer, because they are on a network that the member
 * cannot reach.
 */

import { hostOf, parseAddress } from '../../readers/member-labels.ts'
import { byTime, hasPurpose, only } from '../history/events.ts'
import type { History } from '../history/history.ts'
import { type Investigation, isDeath } from '../locate/investigation.ts'
import type { Event } from '../model/event.ts'
import type { Detection } from './rule.ts'

/** In probe intervals: a peer that never answers is suspected within this time of the join. */
const FIRST_FAILURE_INTERVALS = 15
const FAILURES_MIN = 3

/** Docker's and Nomad's default bridges and VirtualBox's NAT: every host has its own copy of these networks. */
export const HOST_LOCAL = /^(?:172\.17\.|172\.26\.6[4-7]\.|10\.0\.2\.15$)/

/**
 * `BRIDGE` matches the first addresses of Compose's and Podman's bridge networks, and `BRIDGE_RANGE` the ranges they
 * are allocated from. Routable networks use these ranges too.
 */
export const [BRIDGE, BRIDGE_RANGE] = [
  /^(?:172\.(?:1[89]|2\d|3[01])|10\.8[89])\.0\./,
  /^(?:172\.(?:1[6-9]|2\d|3[01])|10\.8[89])\./,
]

export function hostsOf(member: string, { identities }: History): string[] {
  return identities.labelsOf(member).filter(parseAddress).map(hostOf)
}

export function neverAnswered(investigation: Investigation): Detection[] {
  const { history } = investigation
  const failures = investigation
    .unexplained('suspicion', 'stream:no-route', 'stream:connect-timeout')
    .filter((event) => event.traits.isLogged && !hasPurpose(event, 'join'))
  const byPool = Map.groupBy(failures, ({ observer, traits }) => `${observer} ${traits.isWan}`)
  const evidence = [...byPool.values()]
    .flatMap((poolFailures) => failuresSinceJoin(poolFailures, history))
    .sort(byTime)
  if (evidence.length === 0) return []
  const detection = unreachableTargets(evidence, investigation)
  const isFew = evidence.length < FAILURES_MIN && detection.member !== undefined
  return isFew && !detection.symptoms?.some(isDeath) ? [] : [detection]
}

/** Blames the one member that the evidence is about, or else the network that all its targets are on. */
export function unreachableTargets(
  evidence: readonly Event[],
  investigation: Investigation,
): Detection {
  const targets = new Set(evidence.map(({ subject }) => subject))
  const symptoms = investigation.unexplained().filter(({ subject }) => targets.has(subject))
  const member = targets.size === 1 ? [...targets][0] : undefined
  return {
    member,
    evidence,
    symptoms,
    variant: member ? undefined : 'local-network',
    isCertain: false,
  }
}

/**
 * From one member's failures in one pool, selects those with peers on an unreachable network, provided that all these
 * peers failed right after the join.
 */
function failuresSinceJoin(failures: readonly Event[], history: History): Event[] {
  const { observer: member, traits: pool } = failures[0] as Event
  const poolEvents = history
    .of(member)
    .filter(({ observer, traits }) => observer === member && traits.isWan === pool.isWan)
  const seeds = poolEvents
    .flatMap(({ traits }) => (traits.kind === 'self' && traits.seeds) || [])
    .filter(parseAddress)
    .map(hostOf)
  if (seeds.some((host) => HOST_LOCAL.test(host))) return []
  const ownHosts = hostsOf(member, history)
  const joins = only(poolEvents, 'membership:alive').filter(({ subject }) => subject !== member)
  // A member's first logged join is its own. If its own address is unknown, that join looks like a peer's, so skip it.
  const peers = ownHosts.length > 0 ? joins : joins.slice(1)
  const listedHosts = [...peers, ...only(poolEvents, 'identity')].flatMap(({ subject }) =>
    hostsOf(subject, history),
  )
  const isCutOff = cutOffTest(seeds, ownHosts, listedHosts)
  const targetsCutOffHost = ({ subject }: Event): boolean =>
    hostsOf(subject, history).some(isCutOff)
  const cutOffFailures = failures.filter(targetsCutOffHost)
  const firstFailures = new Map(cutOffFailures.toReversed().map((one) => [one.subject, one.atS]))
  const failsAtOnce = (subject: string, join: Event): boolean =>
    (firstFailures.get(subject) ?? Number.POSITIVE_INFINITY) - join.atS <=
    FIRST_FAILURE_INTERVALS * history.probeIntervalS(join)
  if (joins.length === 0) {
    // dskit does not log a member list. Instead, look for a successful join after which no peer accepts a connection.
    const [join] = only(poolEvents, 'stream:ok')
    const isEveryPeer = cutOffFailures.length === failures.length && firstFailures.size > 1
    return join && isEveryPeer && [...firstFailures.keys()].every((one) => failsAtOnce(one, join))
      ? cutOffFailures
      : []
  }
  const cutOffJoins = peers.filter(targetsCutOffHost)
  const firstJoins = [...new Map(cutOffJoins.toReversed().map((join) => [join.subject, join]))]
  const isOutside = seeds.length > 0 || (ownHosts.length > 0 && !ownHosts.some(isCutOff))
  return isOutside &&
    firstJoins.length > 0 &&
    firstJoins.every(([subject, join]) => failsAtOnce(subject, join))
    ? cutOffFailures
    : []
}

/**
 * Returns a test for hosts that the member cannot reach. Bridge networks are host-local. Any other network may be too,
 * if no listed peer is in the seeds' network.
 */
function cutOffTest(
  seeds: readonly string[],
  ownHosts: readonly string[],
  listedHosts: readonly string[],
): (host: string) => boolean {
  const networkOf = (host: string): string => host.split(/[.:]/, 2).join()
  const reachableHosts = seeds.length > 0 ? seeds : ownHosts
  const isOffBridges =
    reachableHosts.length > 0 && !reachableHosts.some((host) => BRIDGE_RANGE.test(host))
  const networks = new Set(seeds.map(networkOf))
  const isTranslated =
    seeds.length > 0 && !listedHosts.some((host) => networks.has(networkOf(host)))
  return (host) =>
    HOST_LOCAL.test(host) ||
    (isOffBridges && BRIDGE.test(host)) ||
    (isTranslated && !networks.has(networkOf(host)))
}
