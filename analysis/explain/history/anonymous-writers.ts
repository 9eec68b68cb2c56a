/**
 * Infers which member wrote a log that has no start banner. This is needed when a log's label (its file, pod or
 * container name) differs from the member's name, typically because one of the two is a generated id.
 */

import {
  hostOf,
  isGeneratedId,
  isLoopback,
  parseAddress,
  withoutRandomSuffix,
} from '../../readers/member-labels.ts'
import { UNKNOWN_WRITER } from '../../records/observation.ts'
import type { Event, Traits } from '../model/event.ts'
import { append, during, hasPurpose, only, peersIn } from './events.ts'

export type WriterMatches = {
  /** Maps a log's label to the member that wrote the log. */
  readonly members: ReadonlyMap<string, string>
  /**
   * Labels of logs that were probably written by an already known member, but could not be matched to a specific one.
   * Counting them as additional members would overstate the cluster size.
   */
  readonly unmatched: readonly string[]
}

/** A reachable member refutes a suspicion within this time. */
const REFUTATION_S = 2
/** Both ends log a join within this time. */
const JOIN_S = 2

/**
 * The minimum number of member names without a log before we assume that logs and members are named differently. One or
 * two such names are more likely faulty members whose logs are missing.
 */
const RENAMED_MIN = 3

/**
 * The share of members that must have a log for the input to count as complete. It is below 1 because some members may
 * have left before the logs mention them.
 */
const COMPLETE_MIN = 0.75

/** Matches a label that is a container, task or stream id, or a number. */
const OPAQUE_ID =
  /[\da-f]{12}|\d{9}|(?:^|\/)(?:[\da-f]{8}|(?=[a-z]{0,19}\d)[a-z\d]{20,}|(?:stream|task|container|instance|alloc|id|vm)?[_-]?\d+)$/i
const MEMBER_KINDS = new Set(['membership', 'suspicion', 'refutation', 'probe'])

export function matchWriters(events: readonly Event[]): WriterMatches {
  const [writers, subjects] = [new Set<string>(), new Set<string>()]
  for (const { observer, subject, traits } of events) {
    if (traits.isLogged && observer !== UNKNOWN_WRITER) writers.add(observer)
    if (isAboutMember(traits)) subjects.add(subject)
  }
  subjects.delete('')
  const isAnonymous = (label: string): boolean => isGeneratedId(label) || !!parseAddress(label)
  const unnamedWriters = [...writers].filter((one) => !subjects.has(one) && !parseAddress(one))
  const membersWithoutLog = [...subjects].filter((one) => !writers.has(one))
  const pair = matchPair(unnamedWriters, events)
  if (pair !== undefined && writers.size === 2) return { members: pair, unmatched: [] }
  const hasIdNames = membersWithoutLog.some(isAnonymous)
  // If the members themselves are named by opaque ids, an id in a log's label is an ordinary member name.
  const hasIdLabels = !membersWithoutLog.some((name) => OPAQUE_ID.test(withoutRandomSuffix(name)))
  const isRenamed =
    hasIdLabels &&
    unnamedWriters.length === writers.size &&
    useDifferentNames(unnamedWriters, membersWithoutLog)
  const isId = (label: string): boolean => hasIdNames || (hasIdLabels && OPAQUE_ID.test(label))
  const labels = unnamedWriters.filter((one) => isRenamed || isId(one))
  const members = matchByAddress(unnamedWriters, new Set(membersWithoutLog), events)
  const matchedMembers = new Set(members.values())
  const availableMembers = new Set(
    membersWithoutLog.filter(
      (one) => (!hasIdNames || isAnonymous(one)) && !matchedMembers.has(one),
    ),
  )
  const pendingLabels = labels.filter((label) => !members.has(label)).sort()
  if (writers.size < 2 || pendingLabels.length === 0 || availableMembers.size === 0)
    return { members, unmatched: [] }
  const votes = votesIn(events)
  const contacts = events.filter((event) => isContact(event, hasIdNames))
  const byWriter = Map.groupBy(contacts, ({ observer }) => observer)
  const peersOf = (label: string): Set<string> =>
    new Set(byWriter.get(label)?.map(({ subject }) => subject))
  const failingWriters = failingIn(contacts, 'observer')
  const unreachedMembers = failingIn(contacts, 'subject')
  const isComplete = availableMembers.size * COMPLETE_MIN <= pendingLabels.length
  for (const label of pendingLabels) {
    const peers = peersOf(label)
    const candidates = [...availableMembers].filter((one) => !peers.has(one))
    const votedCandidates = candidates.filter((one) => votes.get(label)?.includes(one))
    const usesElimination = votedCandidates.length === 0 && peers.size > 1
    // If nearly every member has a log, the log that reaches no peer belongs to the member that no peer reaches.
    const isCutOff = isComplete && failingWriters.has(label)
    const cutOffCandidates = candidates.filter((one) => isCutOff && unreachedMembers.has(one))
    const remaining = cutOffCandidates.length === 1 ? cutOffCandidates : candidates
    const [match, ...others] = usesElimination ? remaining : votedCandidates
    if (match === undefined || others.length > 0) continue
    members.set(label, match)
    availableMembers.delete(match)
  }
  const knownMembers = new Set(
    events.filter(({ traits }) => MEMBER_KINDS.has(traits.kind)).map(({ subject }) => subject),
  )
  const unmatched = pendingLabels.filter((label) => {
    if (members.has(label) || (members.size === 0 && !isId(label))) return false
    const peers = peersOf(label)
    const possibleMember = [...availableMembers].find(
      (one) => hasIdNames || (knownMembers.has(one) && !peers.has(one)),
    )
    return possibleMember !== undefined && availableMembers.delete(possibleMember)
  })
  return { members, unmatched }
}

/**
 * Matches two logs of which each names only one member, whom it probes and sees joining at the same moment as the other
 * log sees its own. That is one join seen from both ends; any third member would have seen both join.
 */
function matchPair(
  labels: readonly string[],
  events: readonly Event[],
): Map<string, string> | undefined {
  if (labels.length !== 2) return undefined
  const [one, other] = labels.map((label) => {
    const own = events.filter(
      ({ observer, subject, traits }) =>
        observer === label && subject !== '' && isAboutMember(traits),
    )
    const [join] = only(own, 'membership:alive')
    const isOnlyPeer = own.every(({ subject }) => subject === join?.subject)
    return isOnlyPeer && own.some((event) => isContact(event, false)) ? join : undefined
  })
  if (one === undefined || other === undefined || one.subject === other.subject) return undefined
  if (Math.abs(one.atS - other.atS) > JOIN_S) return undefined
  return new Map([
    [one.observer, other.subject],
    [other.observer, one.subject],
  ])
}

/**
 * Whether logs and members follow different naming schemes: there are enough logs for all the member names, and no name
 * resembles a log's label.
 */
function useDifferentNames(labels: readonly string[], names: readonly string[]): boolean {
  const stemOf = (label: string): string | undefined => /\p{L}+/u.exec(label)?.[0]
  const stems = new Set(labels.map(stemOf))
  return (
    names.length >= RENAMED_MIN &&
    names.length <= labels.length &&
    // A name with a random suffix begins with that of its pod.
    names.every((name) => !stems.has(stemOf(name)) && withoutRandomSuffix(name) === name)
  )
}

/**
 * Returns the members whose state syncs or UDP probes failed with several peers. `end` selects the members that
 * reported the failures (`observer`) or the members that could not be reached (`subject`).
 */
function failingIn(contacts: readonly Event[], end: 'observer' | 'subject'): Set<string> {
  const failures = only(
    contacts,
    'probe:tcp-only',
    'stream:connect-timeout',
    'stream:no-route',
    'stream:stalled',
  )
  const groups = [...Map.groupBy(failures, (event) => event[end])]
  return new Set(
    groups.flatMap(([member, memberFailures]) =>
      peersIn(memberFailures, member).size > 1 ? member : [],
    ),
  )
}

/**
 * Whether the event's subject is a cluster member. Rejections and connections other than state syncs are logged by
 * address, and the remote end may be any host.
 */
function isAboutMember(traits: Traits): boolean {
  return traits.kind === 'stream' ? traits.purpose === 'sync' : traits.kind !== 'rejection'
}

/**
 * Whether the event proves that its subject is not the log's writer: a member never probes itself, syncs with itself or
 * reports its own failure.
 */
function isContact({ signal, traits }: Event, hasIdNames: boolean): boolean {
  if (traits.kind === 'stream') return traits.purpose === 'sync'
  // dockerd logs its own leave as a death, but no member's suspicion of itself times out.
  if (signal === 'membership:dead')
    return !hasIdNames || ('isTimeout' in traits && !!traits.isTimeout)
  return traits.kind === 'probe' || traits.kind === 'suspicion' || traits.kind === 'identity'
}

/** Matches logs to members by the IP address in a cloud host name, such as `ip-10-0-0-4`. */
function matchByAddress(
  labels: readonly string[],
  names: ReadonlySet<string>,
  events: readonly Event[],
): Map<string, string> {
  const byHost = new Map<string, Set<string>>()
  const members = new Map<string, string>()
  const hostIn = (label: string): string | undefined =>
    /(?:^|\/)ip-(\d+(?:-\d+){3})(?:$|\.)/.exec(label)?.[1]?.replaceAll('-', '.')
  if (!labels.some(hostIn)) return members
  for (const { subject, traits } of events) {
    if (!('address' in traits) || !traits.address || !names.has(subject)) continue
    const host = hostOf(traits.address)
    byHost.set(host, (byHost.get(host) ?? new Set<string>()).add(subject))
  }
  for (const label of labels) {
    const [name, ...others] = byHost.get(hostIn(label) ?? '') ?? []
    if (name !== undefined && others.length === 0) members.set(label, name)
  }
  return members
}

/**
 * Returns candidate writers for each log label, by pairing a suspicion with its refutation in another log. The
 * suspected member wrote the refutation, and the reporter named in the refutation wrote the suspicion.
 */
function votesIn(events: readonly Event[]): Map<string, string[]> {
  const suspicions = only(events, 'suspicion')
  const votes = new Map<string, string[]>()
  for (const { observer, subject, atS } of only(events, 'refutation')) {
    const [suspicion, ...others] = during(suspicions, { fromS: atS - REFUTATION_S, toS: atS })
    if (suspicion === undefined || others.length > 0 || suspicion.observer === observer) continue
    append(votes, observer, suspicion.subject)
    append(votes, suspicion.observer, subject)
  }
  return votes
}

/**
 * Identifies a log's writer from its own join. A member lists itself first, and without a start banner that line looks
 * like a peer's join. Maps a log's label to its writer, if the log opens with a join and lists no other member, and
 * either shows that the join is its own or is one of several such logs that do not mention each other.
 */
export function ownJoinsIn(events: readonly Event[]): Map<string, string> {
  const [names, confirmed] = [new Map<string, string | undefined>(), new Set<string>()]
  for (const event of events) {
    const { observer, subject, signal, traits } = event
    if (!traits.isLogged || observer === UNKNOWN_WRITER || traits.kind === 'started') continue
    const name = names.get(observer)
    if (traits.kind === 'self' && subject === '') continue
    if (traits.kind === 'stream' && traits.mayBeSelf) continue
    if (!names.has(observer))
      names.set(observer, signal === 'membership:alive' ? subject : undefined)
    else if (name === undefined) continue
    else if (findsNoPeers(event)) confirmed.add(observer)
    else if (signal !== 'membership:alive') names.set(observer, undefined)
    // A Consul server joins its WAN pool too, with a suffix. A peer's LAN join would come first.
    else if (name.startsWith(`${subject}.`)) confirmed.add(observer)
    else if (subject !== name && !subject.startsWith(`${name}.`)) names.set(observer, undefined)
    else if ('address' in traits && isLoopback(traits.address ?? '')) confirmed.add(observer)
  }
  const isStranger = ([label, name]: [string, string | undefined]): boolean =>
    !!name && [...names].every(([one, its]) => one === label || !`${one} ${its}`.includes(name))
  const areStrangers = names.size > 1 && [...names].every(isStranger)
  return new Map(
    [...names].flatMap(([label, name]) =>
      name !== undefined && (areStrangers || confirmed.has(label)) ? [[label, name]] : [],
    ),
  )
}

function findsNoPeers(event: Event): boolean {
  const { signal, traits } = event
  if (traits.kind === 'cluster-size') return traits.size === 1
  if (traits.kind === 'leaderless') return true
  if (traits.kind === 'overload') return traits.isIdle === true
  return traits.kind === 'bad-seed' || (hasPurpose(event, 'join') && signal !== 'stream:ok')
}
