/** Finds the evidence that different members reached each other, and the members for which there is none. */

import { isThisHost, parseAddress, withoutRandomSuffix } from '../readers/member-labels.ts'
import { burstsOf, compareText, only } from './history/events.ts'
import type { History } from './history/history.ts'
import type { Event } from './model/event.ts'
import { hostsOf } from './rules/never-answered.ts'

/**
 * This many state syncs prove that members reach each other. One is not enough, because the log may end before the last
 * sync's error is logged.
 */
const SYNCS_MIN = 3
/** The state syncs of one join, one per seed, follow each other within this time. */
const JOIN_S = 10

/** The first event that shows contact between two different members. */
export function firstContact(history: History): Event | undefined {
  if (history.isAlone) return undefined
  return history.events.find((event) => showsContact(event, history)) ?? repeatedSync(history)
}

export function showsContact(event: Event, history: History): boolean {
  const { signal, observer, subject, traits } = event
  if (traits.kind === 'listed') return traits.state === 'alive' && traits.hasPeers
  if (signal === 'stream:ok') return traits.isLogged && joinedAnother(event, history)
  if (traits.kind === 'cluster-size') return traits.size > 1
  return signal === 'probe:acked' || (signal === 'membership:alive' && observer !== subject)
}

/** Seed lists usually include the member itself, so a join that reached one member counts only if its seeds rule that out. */
function joinedAnother(join: Event, history: History): boolean {
  const { observer, subject, traits } = join
  const seeds = history.configuration.seedsOf(observer)
  if (traits.kind === 'stream' && !traits.mayBeSelf) {
    if (subject === '') return !hasOnlyOwnSeeds(observer, history)
    return subject !== observer && !isThisHost(history.original(join).subject)
  }
  return seeds.length > 0 && seeds.every((seed) => isAnother(seed, observer, history))
}

/** Members that share a host differ in their ports, so seeds with several ports are not all its own. */
function hasOnlyOwnSeeds(member: string, history: History): boolean {
  const seeds = history.configuration.seedsOf(member)
  const ports = new Set(seeds.flatMap((seed) => /:(\d+)$/.exec(seed)?.[1] ?? []))
  const isOwn = (seed: string): boolean =>
    isThisHost(seed) || history.identities.memberOf(seed) === member
  return seeds.length > 0 && ports.size <= 1 && seeds.every(isOwn)
}

/** The last attempt of each member to join others, if its log has no result after it. */
export function pendingJoins(history: History): Event[] {
  return [...history.writers].flatMap((member) => {
    const events = history.by(member)
    const attempt = events.findLast(
      ({ traits }) => traits.kind === 'self' && (traits.isJoining || traits.seeds?.length),
    )
    if (attempt === undefined || hasOnlyOwnSeeds(member, history)) return []
    const hasResult = only(events, 'stream:ok', 'cluster-size').some(
      ({ atS }) => atS >= attempt.atS,
    )
    return hasResult ? [] : attempt
  })
}

/**
 * Whether the member has more seeds than can be itself, or joins through unknown ones. A name may stand for a service
 * with a single replica, which is how dskit's charts run one.
 */
export function expectsPeers(member: string, history: History): boolean {
  const seeds = history.configuration.seedsOf(member)
  const isDskit = history.profile.transport === 'tcp'
  if (seeds.length === 0)
    return !isDskit && history.by(member).some(({ traits }) => 'isJoining' in traits)
  const others = seeds.filter((seed) => parseAddress(seed) && isAnother(seed, member, history))
  const names = new Set(seeds.filter((seed) => !parseAddress(seed) && !isThisHost(seed)))
  return others.length > 0 || (names.size > 1 && !isDskit)
}

/** Whether a seed is known to be another member: by its name, or by an address that cannot be this member's. */
function isAnother(seed: string, member: string, history: History): boolean {
  const { host } = parseAddress(seed) ?? {}
  const others = [...history.writers].filter((one) => one !== member)
  if (host === undefined)
    return others.some((one) => withoutRandomSuffix(one) === seed.split(/[.:]/)[0])
  const ownHosts = hostsOf(member, history)
  // Of several members that use one address as their seed, at most one has it.
  const isShared = others.some((one) => `${history.configuration.seedsOf(one)}` === seed)
  return !isThisHost(seed) && (ownHosts.length > 0 ? !ownHosts.includes(host) : isShared)
}

/** A failed state sync is logged as an error, so several syncs without an error must have succeeded. */
function repeatedSync(history: History): Event | undefined {
  const syncs = history.events.filter(
    ({ traits, observer, subject }) =>
      'isSync' in traits &&
      traits.isSync &&
      (traits.kind === 'self' ? !hasOnlyOwnSeeds(observer, history) : subject !== observer),
  )
  return [...Map.groupBy(syncs, ({ observer }) => observer).values()].find(
    (own) => only(own, 'identity').length >= SYNCS_MIN || burstsOf(own, JOIN_S).length >= SYNCS_MIN,
  )?.[0]
}

/** The writers that nothing connects to the other members, although some members have reached each other. */
export function isolatedWriters(history: History): string[] {
  const alone = [...history.writers].filter((writer) => mayBeAlone(writer, history))
  return alone.length > 0 ? alone : outsideLargestCluster(history)
}

/**
 * Whether no other input mentions the writer, and it joined only itself. Serf logs its own join, so the only member
 * that a log lists may be its writer.
 */
function mayBeAlone(writer: string, history: History): boolean {
  const events = history.of(writer)
  const joined = new Set(only(events, 'membership:alive').map(({ subject }) => subject))
  if (events.some((one) => one.traits.kind !== 'membership' && showsContact(one, history)))
    return false
  // A lone excerpt that is labelled with another name than the one that joined is taken to show a peer's join.
  const hasOwnName =
    only(events, 'self').some(({ subject }) => subject !== '') ||
    (history.events.length === 1 && history.namesakeFile(writer) === undefined)
  const listsOnlyItself =
    joined.size === 0
      ? hasOnlyOwnSeeds(writer, history)
      : joined.size === 1 && (!hasOwnName || joined.has(writer))
  const isKnownToOthers = (member: string): boolean =>
    history.of(member).some(({ observer }) => observer !== writer)
  return listsOnlyItself && ![writer, ...joined].some(isKnownToOthers)
}

/** A log that has its writer's own join lists every later one too, so two such logs of one cluster share a member. */
function outsideLargestCluster(history: History): string[] {
  const joins = only(history.events, 'membership:alive').filter(({ traits }) => traits.isLogged)
  const rosters = [...Map.groupBy(joins, ({ observer }) => observer)]
    .map(([writer, seen]) => ({ writer, members: new Set(seen.map(({ subject }) => subject)) }))
    .filter(({ writer, members }) => members.has(writer))
    .sort((a, b) => b.members.size - a.members.size || compareText(a.writer, b.writer))
  const isInLargest = (member: string): boolean => rosters[0]?.members.has(member) === true
  return rosters.flatMap(({ writer, members }) => ([...members].some(isInLargest) ? [] : writer))
}
