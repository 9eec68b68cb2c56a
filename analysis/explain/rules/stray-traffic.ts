/** A client that is not a member, such as a scraper or a health check, connects to the gossip port. */
import { byTime, during, gapsOf, hasPurpose, only, spanOf } from '../history/events.ts'
import type { History } from '../history/history.ts'
import type { Event } from '../model/event.ts'
import type { Rule } from './rule.ts'

/** A connection that closes without data can be a member shutting down. A health check does so repeatedly. */
const SILENT_CONNECTIONS_MIN = 3
/** The largest ratio between the long and the short gaps of a periodic check. */
const UNEVENNESS_MAX = 1.25
/** In probe intervals: a member with a wrong key is suspected well within this time. */
const SUSPECTED_WITHIN_INTERVALS = 30

/** The usual intervals of scrapers and health checks, and the number of connections needed to recognize an interval. */
const [CHECK_INTERVALS_S, CHECKS_MIN] = [[5, 10, 15, 30, 60], 5]

export const strayTraffic: Rule = {
  cause: 'stray-traffic',
  detect(investigation) {
    const { history } = investigation
    const candidates = investigation
      .unexplained(
        'rejection:http',
        'rejection:key',
        'rejection:tls',
        'rejection:garbage',
        'stream:closed',
        'stream:stalled',
      )
      .filter(({ traits }) => traits.isLogged)
      .filter((event) =>
        event.traits.kind === 'rejection' ? !event.traits.isOutbound : hasPurpose(event, 'inbound'),
      )
    const bySource = Map.groupBy(candidates, ({ subject }) => subject)
    return [...bySource].flatMap(([source, sourceEvents]) => {
      // Members never use these protocols on the gossip port.
      const isForeign = ({ signal }: Event): boolean =>
        signal === 'rejection:http' || (signal === 'rejection:tls' && !history.profile.hasTls)
      const foreignProtocol = sourceEvents.filter(isForeign)
      const ambiguous = sourceEvents.filter((event) => !isForeign(event))
      // A port that expects encryption rejects an HTTP request as plain text, before it reads the first byte.
      const isSameClient =
        source !== '' &&
        foreignProtocol.length > 0 &&
        !isMember(source, history) &&
        ambiguous.every(isPlaintext)
      const stray = isSameClient || isStray(source, ambiguous, history) ? ambiguous : []
      const evidence = [...foreignProtocol, ...stray].sort(byTime)
      if (evidence.length === 0) return []
      // Older versions do not log the client, and the member that logs this is not at fault.
      const attribution =
        source === '' ? { member: undefined, isUnattributed: true } : { member: source }
      const isAtRpc = evidence.every(({ traits }) => 'isRpcPort' in traits && traits.isRpcPort)
      const variant = isAtRpc ? 'rpc-client' : undefined
      const isCertain = foreignProtocol.length > 0
      return [{ ...attribution, evidence, symptoms: [], isCertain, variant }]
    })
  },
}

function isMember(source: string, history: History): boolean {
  return history.members.has(source) || syncsWith(source, history).length > 0
}

function isPlaintext({ traits }: Event): boolean {
  return traits.kind === 'rejection' && (traits.isPlaintext === true || traits.reason === 'garbage')
}

function isStray(source: string, events: readonly Event[], history: History): boolean {
  if (events.length < SILENT_CONNECTIONS_MIN) return false
  const isSilent = ({ traits }: Event): boolean => traits.kind === 'stream'
  const isListed = isMember(source, history)
  if (source !== '' && !isListed && events.every(isPlaintext) && isScheduled(events, history))
    return true
  // A host that is in no member list may be a member with another key, unless it never sends any data.
  if (!isListed)
    return (
      events.every(isSilent) &&
      ((source !== '' && history.hasRoster) ||
        (only(events, 'stream:stalled').length === 0 && periodOf(events) !== undefined))
    )
  // If the member itself had a wrong key, its datagrams would be rejected too, not only its connections.
  const isStream = ({ traits }: Event): boolean =>
    traits.kind === 'rejection' && traits.isOutbound === false
  const isHealthCheck =
    only(events, 'stream:closed').length === events.length && periodOf(events) !== undefined
  return (isHealthCheck || events.every(isStream)) && isInGoodStanding(source, events, history)
}

/**
 * Whether the connections follow a health check's schedule. The product's join retry intervals are excluded, because a
 * member without encryption also retries its join at regular intervals.
 */
function isScheduled(events: readonly Event[], { profile: { joinRetriesS } }: History): boolean {
  const periodS = periodOf(events)
  if (periodS === undefined) return false
  if (joinRetriesS.length === 0) return true
  const isPeriod = (intervalS: number): boolean => Math.abs(intervalS - periodS) < 0.05 * intervalS
  return (
    events.length >= CHECKS_MIN && CHECK_INTERVALS_S.some(isPeriod) && !joinRetriesS.some(isPeriod)
  )
}

/**
 * Returns the interval between connections if it is regular. That suggests a health check, since members pick peers at
 * random.
 */
function periodOf(events: readonly Event[]): number | undefined {
  for (const observerEvents of Map.groupBy(events, ({ observer }) => observer).values()) {
    const gaps = gapsOf(observerEvents).sort((one, other) => one - other)
    const [shortS = 0, longS = 0] = [0.2, 0.8].map((share) => gaps[Math.floor(share * gaps.length)])
    if (
      observerEvents.length >= SILENT_CONNECTIONS_MIN &&
      shortS >= 0.5 &&
      longS <= UNEVENNESS_MAX * shortS
    )
      return (shortS + longS) / 2
  }
  return undefined
}

/**
 * Whether the member stayed healthy during the rejections: peers had listed it or kept syncing with it, and none
 * suspected it.
 */
function isInGoodStanding(member: string, rejections: readonly Event[], history: History): boolean {
  const { fromS, toS } = spanOf(rejections)
  if (toS - fromS < SUSPECTED_WITHIN_INTERVALS * history.probeIntervalS(rejections[0] as Event))
    return false
  const eventsAboutMember = history.about(member)
  const isFailure = ({ signal, traits }: Event): boolean =>
    ['suspicion', 'membership:dead', 'membership:gone'].includes(signal) ||
    traits.kind === 'probe' ||
    (traits.kind === 'rejection' && traits.isOutbound === true)
  // Only a gossip program sends ciphertext, so an earlier join does not rule out a changed key.
  const isEncrypted = rejections.some(
    ({ traits }) => traits.kind === 'rejection' && traits.reason === 'key' && !traits.isPlaintext,
  )
  const isListed =
    during(syncsWith(member, history), { fromS, toS }).length > 1 ||
    (!isEncrypted &&
      eventsAboutMember.some(
        ({ signal, observer, atS }) =>
          signal === 'membership:alive' && observer !== member && atS < fromS,
      ))
  return isListed && !eventsAboutMember.some((event) => event.atS >= fromS && isFailure(event))
}

function syncsWith(member: string, history: History): Event[] {
  return history.about(member).filter(({ traits }) => traits.kind === 'identity' && traits.isSync)
}
