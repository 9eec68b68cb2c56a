/** Selects the events that need an explanation, leaving out the noise of starts and planned restarts. */

import { isGeneratedId } from '../../readers/member-labels.ts'
import type { Event, Signal } from '../model/event.ts'
import { type Episode, isRestart } from './episodes.ts'
import {
  burstsOf,
  byTime,
  during,
  hasPurpose,
  only,
  REFUSALS,
  secondsOf,
  spanOf,
  widened,
} from './events.ts'
import type { History } from './history.ts'
import type { Lifecycle } from './lifecycle.ts'

/** Event kinds that are not symptoms by themselves. Deaths and refutations are added later, once per episode. */
const NEUTRAL_KINDS = new Set([
  'identity',
  'self',
  'started',
  'stopping',
  'membership',
  'refutation',
  'advertises',
  'listed',
  'terminated',
  'raft-peer',
  'leaderless',
])
const CONTACTS: readonly Signal[] = ['probe:acked', 'stream:ok', 'membership:alive']
/** After a start, peers may still hold the previous process's state for this long. */
const STARTUP_S = 30
/** Lines logged within this time of each other belong to the same startup or shutdown. */
const OPENING_S = 2
/** memberlist's shortest state sync interval on a LAN. */
const SYNC_S = 30
/**
 * The number of refutations that are normal after a start: one each in the LAN and WAN pools, to correct the peers'
 * state about the previous process.
 */
const STARTUP_REFUTATIONS_MAX = 2
/** The products that always repeat a failed join, and the least time after which they do. */
const JOIN_RETRIES_S = [
  ['alertmanager', 10],
  ['dskit', 1],
] as const
/** A longer wait for a seed is not part of a normal start. */
const SEED_WAIT_S = 600
/** How long state may lag behind: dskit's default heartbeat timeout, and Alertmanager's state sync interval. */
const CATCH_UP_S = 60
/** Peers stop probing a member's previous name within this time, because they declare it dead. */
const OLD_NAME_S = 180

export function isPlanned(episode: Episode, history: History, lifecycle: Lifecycle): boolean {
  const { member, fromS, suspicions, death } = episode
  if (lifecycle.isAway(member, fromS)) return true
  // dockerd logs its own graceful leave as the failure of a node id. A log excerpt may not show that this id belongs to
  // the writer.
  const isOwnLeave =
    death !== undefined &&
    suspicions.length === 0 &&
    history.products.has('docker') &&
    only(history.of(death.observer, { fromS: death.atS - OPENING_S, toS: death.atS }), 'stopping')
      .length > 0
  if (death !== undefined) return isOwnLeave && history.writers.size === 1
  if (suspicions.every(({ observer, atS }) => lifecycle.isAway(observer, atS))) return true
  const isOnlyRefutation = suspicions.every(({ traits }) => traits.kind === 'refutation')
  if (!isOnlyRefutation) return false
  if (!hasJustStarted(member, fromS, history)) return opensQuietLog(member, fromS, history)
  const refutations = history
    .of(member, { fromS: fromS - STARTUP_S, toS: fromS + STARTUP_S })
    .filter(({ observer, subject }) => observer === member && subject !== member)
    .filter(({ traits }) => traits.kind === 'refutation' && traits.of === 'suspect')
  return refutations.length <= STARTUP_REFUTATIONS_MAX
}

export function symptomsOf(
  history: History,
  lifecycle: Lifecycle,
  episodes: readonly Episode[],
): Event[] {
  const contacts = new Contacts(history)
  const transientErrors = briefErrors(history)
  const sentToDeparted = gossipToDeparted(history)
  const oldNamePings = lastingPingsForOldName(history)
  const oldIdPings = pingsForOldId(history)
  const firstJoins = new Set(joinsBeforeRetry(history))
  const symptoms = history.events.filter((event) => {
    const { signal, traits, observer, subject, atS } = event
    if (sentToDeparted.has(event) || oldIdPings.has(event) || firstJoins.has(event)) return false
    if (traits.kind === 'refutation' && traits.of === 'alive')
      return !hasJustStarted(observer, atS, history)
    if (NEUTRAL_KINDS.has(traits.kind) || CONTACTS.includes(signal)) return false
    if (signal === 'bad-seed:rpc-port') return true
    if (traits.kind === 'cluster-size' || traits.kind === 'bad-seed') {
      const isMeantToJoin = traits.kind === 'bad-seed' || traits.isUnintended === true
      return isMeantToJoin && !contacts.isInClusterAfter(observer, atS + 1)
    }
    if (mayLagBehind(event)) return !transientErrors.has(event)
    if (traits.kind === 'bind-failure') return true
    if (signal === 'name-conflict' || traits.kind === 'rejection') return true
    if (signal === 'suspicion' && !traits.isLogged) return false
    if (lifecycle.isAway(observer, atS) || lifecycle.isAway(subject, atS)) return false
    if (['misdirected', 'suspicion', 'stream'].includes(traits.kind) && observer === subject) {
      return oldNamePings.has(event)
    }
    if (signal === 'unroutable') return !contacts.isInClusterAfter(observer, atS)
    return !(
      (traits.kind === 'stream' || signal === 'port-closed') &&
      contacts.isExpectedFailure(event)
    )
  })
  for (const { suspicions, death } of episodes) {
    if (death !== undefined) symptoms.push(death)
    for (const suspicion of suspicions) {
      if (!suspicion.traits.isLogged || suspicion.traits.kind === 'refutation')
        symptoms.push(suspicion)
    }
  }
  return symptoms.sort(byTime)
}

function lastingPingsForOldName(history: History): Set<Event> {
  const byName = Map.groupBy(
    only(history.events, 'misdirected'),
    (event) => history.original(event).subject,
  )
  const bursts = [...byName.values()].flatMap((pings) => burstsOf(pings, OLD_NAME_S))
  return new Set(bursts.filter((burst) => secondsOf(burst) > OLD_NAME_S).flat())
}

/**
 * Returns the harmless pings addressed to a member's previous id. Swarm and Alertmanager generate a new id at each
 * start, and peers ping the old id until they declare it dead.
 */
function pingsForOldId(history: History): Set<Event> {
  const pings = only(history.events, 'misdirected').filter(({ subject }) => isGeneratedId(subject))
  const isAfterStart = (idPings: readonly Event[]): boolean =>
    idPings.every(({ observer, atS }) => hasJustStarted(observer, atS, history)) &&
    history.span.toS - spanOf(idPings).toS >= CATCH_UP_S
  return new Set(
    [...Map.groupBy(pings, ({ subject }) => subject).values()].filter(isAfterStart).flat(),
  )
}

/**
 * Whether the error can be transient: the hash ring and the application's state are briefly out of date during a start
 * or a rollout.
 */
function mayLagBehind({ signal, traits }: Event): boolean {
  return traits.kind === 'ring' || ['foreign-state:key', 'foreign-state:format'].includes(signal)
}

function graceOf({ traits }: Event): number {
  return (traits.kind === 'ring' && traits.graceS) || 0
}

/**
 * Returns errors that have not lasted long enough to count as a fault, where the logs end too early to show
 * whether the errors stopped.
 */
export function unsettledErrors(history: History): Event[] {
  const errors = [...briefErrors(history)].filter((event) => graceOf(event) > 0)
  const hasPassed = (burst: readonly Event[]): boolean => {
    const { fromS, toS } = spanOf(burst)
    const intervalS = (toS - fromS) / Math.max(1, burst.length - 1)
    const quietS = Math.max(CATCH_UP_S, 2 * intervalS)
    // If the error persisted, any member that reported the instance would keep reporting it.
    const lastOfEach = new Map(burst.map((event) => [event.observer, event]))
    return [...lastOfEach.values()].some((event) => history.endOfLog(event) - toS >= quietS)
  }
  return [...Map.groupBy(errors, ({ signal, subject }) => `${signal} ${subject}`).values()]
    .map((sameErrors) => burstsOf(sameErrors, 2 * CATCH_UP_S).at(-1) ?? [])
    .filter((burst) => !hasPassed(burst))
    .flat()
    .concat(joinsBeforeRetry(history))
}

/** Whether the line shows that peers still probed or suspected the writer's previous process. */
export function isAboutPredecessor(event: Event, history: History): boolean {
  const { traits, observer, subject, atS } = event
  if (!traits.isLogged) return false
  if (traits.kind === 'refutation')
    return traits.of === 'suspect' && hasJustStarted(observer, atS, history)
  return ['misdirected', 'suspicion'].includes(traits.kind) && observer === subject
}

/** Whether the line may belong to a crash loop: no shutdown precedes it, and the log ends too soon after it. */
export function mayFollowCrash(event: Event, history: History): boolean {
  const { observer, atS } = event
  if (!isAboutPredecessor(event, history)) return false
  if (history.endOfLog(event) - atS >= CATCH_UP_S) return false
  const before = history.of(observer, { fromS: atS - OLD_NAME_S, toS: atS })
  return !only(before, 'stopping', 'membership:left').some(
    (stop) => (stop.subject || stop.observer) === observer,
  )
}

/**
 * Returns the failed joins of a member whose log ends before its first retry. A seed's name does not resolve until its
 * pod runs, and its port is closed until it has started, so a healthy start logs the same.
 */
function joinsBeforeRetry(history: History): Event[] {
  const [, retryS] = JOIN_RETRIES_S.find(([product]) => history.products.has(product)) ?? []
  if (retryS === undefined || !history.isTimed) return []
  const failedJoins = only(
    history.events,
    'stream:unresolved',
    'stream:refused',
    'stream:failed',
  ).filter((event) => hasPurpose(event, 'join'))
  return [...Map.groupBy(failedJoins, ({ observer }) => observer)].flatMap(([member, failures]) => {
    const { fromS } = spanOf(failures)
    const endS = history.endOfLog(failures[0] as Event)
    if (endS - fromS >= retryS) return []
    const later = history.of(member, { fromS, toS: endS })
    // A member that has joined another seed or is stopping makes no further attempt.
    if (only(later, 'stream:ok', 'stopping').length > 0) return []
    const isStarting = later.some(({ traits }) => traits.kind === 'self' && traits.isStarting)
    return isStarting || hasJustStarted(member, endS, history) ? failures : []
  })
}

function briefErrors({ events, span }: History): Set<Event> {
  const errors = events.filter(mayLagBehind)
  if (errors.length === 0) return new Set()
  const changes = events.filter(
    ({ traits }) =>
      ['started', 'stopping'].includes(traits.kind) || (traits.kind === 'self' && traits.isReady),
  )
  const joins = events.filter((event) => event.signal === 'stream:ok' && hasPurpose(event, 'join'))
  const isBrief = (burst: readonly Event[]): boolean => {
    const { fromS, toS } = spanOf(burst)
    const graceS = graceOf(burst[0] as Event)
    if (graceS > 0) return toS - fromS < graceS
    const isDuringChange = during(changes, widened({ fromS, toS: fromS }, CATCH_UP_S)).length > 0
    if (!isDuringChange || toS - fromS > CATCH_UP_S) return false
    if (span.toS - toS >= 2 * CATCH_UP_S) return true
    // A ring is always empty until the member joins, and components that wait for the ring log this every few seconds.
    return (
      burst.every(({ signal }) => signal === 'ring:empty') &&
      (span.toS - toS >= Math.max(STARTUP_S, 2 * (toS - fromS)) ||
        during(joins, { fromS: toS, toS: span.toS }).length > 0)
    )
  }
  const groups = Map.groupBy(errors, (error) =>
    graceOf(error) > 0 ? `${error.signal} ${error.subject}` : '',
  )
  const bursts = [...groups.values()].flatMap((sameErrors) => burstsOf(sameErrors, 2 * CATCH_UP_S))
  return new Set(bursts.filter(isBrief).flat())
}

/**
 * Returns the harmless send failures to pods that left gracefully. dskit does not log a leave, and keeps sending to the
 * departed pod for a while. A crashed pod would also be suspected, so the absence of suspicions indicates a leave,
 * provided that the logs include info level.
 */
function gossipToDeparted(history: History): Set<Event> {
  const { events, profile, span } = history
  if (profile.transport !== 'tcp') return new Set()
  const writersWithInfoLines = new Set(
    events
      .filter(
        ({ signal, traits }) =>
          (signal === 'stream:ok' && traits.isLogged) ||
          (traits.kind === 'identity' && traits.isSync),
      )
      .map(({ observer }) => observer),
  )
  const alarms = only(events, 'suspicion', 'membership:dead', 'refutation')
  const isDeparture = (peerFailures: readonly Event[]): boolean => {
    const { fromS, toS } = spanOf(peerFailures)
    return (
      toS - fromS <= CATCH_UP_S &&
      span.toS - toS >= CATCH_UP_S &&
      peerFailures.every(({ observer }) => writersWithInfoLines.has(observer)) &&
      during(alarms, widened({ fromS, toS }, CATCH_UP_S)).length === 0
    )
  }
  const failures = events.filter((event) => event.traits.isLogged && hasPurpose(event, 'packet'))
  return new Set(
    [...Map.groupBy(failures, ({ subject }) => subject).values()].filter(isDeparture).flat(),
  )
}

/**
 * Recognizes a start without a known start message: the log opens with its only refutation, followed only by syncs and
 * joins.
 */
function opensQuietLog(member: string, atS: number, history: History): boolean {
  const events = history.of(member)
  if (atS - history.span.fromS > STARTUP_S || atS - spanOf(events).fromS > OPENING_S) return false
  // A periodic state sync names its peer. The first comes a whole interval after the start.
  const opening = during(events, { fromS: atS - OPENING_S, toS: atS + SYNC_S - OPENING_S })
  if (opening.some(({ traits }) => traits.kind === 'identity' && traits.isSync)) return false
  const later = events.filter((event) => event.atS > atS + OPENING_S)
  return (
    later.length > 1 &&
    later.every(
      ({ signal, traits }) =>
        ['identity', 'self', 'leaderless'].includes(traits.kind) || CONTACTS.includes(signal),
    )
  )
}

function hasJustStarted(member: string, atS: number, history: History): boolean {
  return history
    .of(member, { fromS: atS - STARTUP_S, toS: atS })
    .some((event) => isStart(event) && (event.subject || event.observer) === member)
}

/** A member logs its own join only when it starts. */
function isStart(event: Event): boolean {
  const { signal, traits, observer, subject } = event
  return (
    isRestart(event) || (signal === 'membership:alive' && traits.isLogged && observer === subject)
  )
}

/** When each member was first and last in contact with another. */
class Contacts {
  readonly #firstS = new Map<string, number>()
  readonly #lastS = new Map<string, number>()
  readonly #lastWanS = new Map<string, number>()
  readonly #history: History

  constructor(history: History) {
    this.#history = history
    if (history.isAlone) return
    for (const { signal, traits, observer, subject, atS } of history.events) {
      const hasPeers = traits.kind === 'cluster-size' && traits.size > 1
      if (observer === subject || !(hasPeers || CONTACTS.includes(signal))) continue
      for (const member of [observer, subject]) {
        if (!this.#firstS.has(member)) this.#firstS.set(member, atS)
        this.#lastS.set(member, atS)
        if (traits.isWan) this.#lastWanS.set(member, atS)
      }
    }
  }

  isInClusterAfter(member: string, atS: number, isWan = false): boolean {
    const lastS = (isWan ? this.#lastWanS : this.#lastS).get(member)
    return (lastS ?? Number.NEGATIVE_INFINITY) >= atS - 1
  }

  /** Whether a failed connection is harmless, such as a join to a seed that had not started yet, or a health check. */
  isExpectedFailure(event: Event): boolean {
    const { signal, observer, subject, atS } = event
    const { members } = this.#history
    const client = hasPurpose(event, 'inbound') ? subject : observer
    if (signal === 'stream:closed' && !members.has(client)) return !event.traits.isLogged
    if (!hasPurpose(event, 'join') && !REFUSALS.includes(signal)) return false
    const isEarly = (member: string): boolean =>
      member !== '' && atS <= (this.#firstS.get(member) ?? Number.NEGATIVE_INFINITY) + 1
    if ((this.#firstS.get(observer) ?? atS) > atS + SEED_WAIT_S) return false
    if (isEarly(subject) || isEarly(observer)) return true
    const isStaleSeed = !members.has(subject) && signal !== 'stream:connect-timeout'
    return isStaleSeed && this.isInClusterAfter(observer, atS, event.traits.isWan)
  }
}
