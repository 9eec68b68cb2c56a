/** A member advertises an address at which peers do not reach it, or its address has been reused. */

import { hostOf, isLoopback, isUnusable, parseAddress } from '../../readers/member-labels.ts'
import { isRestart } from '../history/episodes.ts'
import {
  byTime,
  during,
  hasPurpose,
  only,
  peersIn,
  REFUSALS,
  spanOf,
  widened,
} from '../history/events.ts'
import { type History, PROBE_S_MAX } from '../history/history.ts'
import { type Investigation, isDeath, isFailure } from '../locate/investigation.ts'
import type { MemberFailures } from '../locate/member-failures.ts'
import { remoteOf } from '../logs/products/go-errors.ts'
import type { Event } from '../model/event.ts'
import { usesUdp } from '../products/profile.ts'
import {
  BRIDGE,
  BRIDGE_RANGE,
  HOST_LOCAL,
  hostsOf,
  neverAnswered,
  unreachableTargets,
} from './never-answered.ts'
import type { Detection, Rule } from './rule.ts'
import { unansweredConnections } from './streams.ts'

/**
 * The minimum number of TCP-only acks per suspicion that the member raises. With a wrong address its own TCP probes all
 * succeed, so it raises none. Under loss it would raise one every few acks.
 */
const ACKS_PER_SUSPICION_MIN = 8
const NO_ROUTE_MIN = 3
/** The minimum number of rejoins that fail immediately. Two can happen by chance. */
const FAILED_RETURNS_MIN = 3
/** In probe intervals: a member that never answers is declared dead within this time of its return. */
const DETECTION_INTERVALS = 15

export const wrongAddress: Rule = {
  cause: 'wrong-address',
  detect(investigation) {
    const own = detectUnusableAddress(investigation)
    // Each of these explains the failures that the later detectors would misread.
    for (const detect of [detectUnusableTarget, detectSelfPings, detectUnroutedMember]) {
      const detections = detect(investigation)
      if (detections.length > 0) return [...own, ...detections]
    }
    const hostLocalDetections = detectHostLocalAddress(investigation)
    return [
      ...own,
      ...detectReusedAddress(investigation),
      ...(hostLocalDetections.length > 0 ? hostLocalDetections : neverAnswered(investigation)),
      ...detectUnroutableAddress(investigation),
      ...detectSharedNatAddress(investigation),
    ]
  },
  classify(memberFailures) {
    const { member, history, inbound, symptoms } = memberFailures
    const suspicions = only(inbound, 'suspicion', 'probe:failed', 'membership:dead')
    const addressMismatches = only(history.of(member), 'advertises')
    const answers = answeredProbes(history.of(member), addressMismatches)
    if (answers.some(({ subject }) => subject === member)) return undefined
    // Behind NAT the source address differs too, but then the advertised address works.
    if (
      addressMismatches.length > 0 &&
      (suspicions.length > 0 || only(answers, 'probe:acked').length === 0)
    ) {
      return {
        isCertain: suspicions.length > 0,
        evidence: addressMismatches.concat(symptoms).sort(byTime),
      }
    }
    if (suspicions.length === 0) return undefined
    if (advertisesLoopback(memberFailures)) return { isCertain: true, evidence: suspicions }
    if (
      hasVacantAddress(memberFailures) ||
      isOnlyOneOnBridge(memberFailures) ||
      failsOnEveryReturn(memberFailures)
    )
      return { isCertain: false, evidence: inbound }
    return onlyConnectsOutward(memberFailures)
      ? { isCertain: false, evidence: symptoms }
      : undefined
  },
}

/**
 * Returns the answered probes. If the member restarted with a mismatched address and no direct ack has arrived since,
 * probes from before the restart are left out.
 */
function answeredProbes(events: readonly Event[], [first, second]: readonly Event[]): Event[] {
  const answered = only(events, 'probe:acked', 'probe:tcp-only', 'probe:indirect')
  if (first === undefined || second === undefined) return answered
  const since = answered.filter(({ atS }) => atS >= first.atS)
  return only(since, 'probe:acked').length === 0 ? since : answered
}

/** Whether only the member's outbound TCP connections work, as happens when acks go to a wrong advertised address. */
function onlyConnectsOutward({ member, inbound, outbound }: MemberFailures): boolean {
  const tcpOnlyAcks = only(outbound, 'probe:tcp-only')
  return (
    peersIn(tcpOnlyAcks, member).size >= 2 &&
    tcpOnlyAcks.length >= ACKS_PER_SUSPICION_MIN * (only(outbound, 'suspicion').length + 1) &&
    during(only(inbound, 'suspicion'), widened(spanOf(tcpOnlyAcks), PROBE_S_MAX)).length >= 1
  )
}

/**
 * Whether the member is running but no host answers ARP for its address. Connections then end in a mix of "no route to
 * host" and timeouts, whereas a firewall causes only one of these errors.
 */
function hasVacantAddress(memberFailures: MemberFailures): boolean {
  return (
    !usesUdp(memberFailures.history.profile) &&
    only(memberFailures.inbound, 'stream:no-route').length >= NO_ROUTE_MIN &&
    unansweredConnections(memberFailures) !== undefined
  )
}

/**
 * Whether the member keeps rejoining over outbound connections, is declared dead at once each time, and no host has its
 * address. This rules out a crash loop (the host would refuse connections) and a flapping link (it would work for a
 * while).
 */
function failsOnEveryReturn({ outages, inbound, history }: MemberFailures): boolean {
  const returns = outages.flatMap(({ end }, index) => {
    const death = outages[index + 1]?.death
    return end && death ? { end, death } : []
  })
  return (
    returns.length >= FAILED_RETURNS_MIN &&
    returns.every(
      ({ end, death }) =>
        !isRestart(end) &&
        death.atS - end.atS <= DETECTION_INTERVALS * history.probeIntervalS(death),
    ) &&
    only(inbound, 'stream:no-route').length > 0 &&
    only(inbound, ...REFUSALS).length === 0
  )
}

function advertisesLoopback({ member, history }: MemberFailures): boolean {
  const isUnspecified = history
    .about(member)
    .some(({ traits }) => traits.kind === 'membership' && isUnusable(traits.address ?? ''))
  if (isUnspecified || !hostsOf(member, history).some(isLoopback)) return isUnspecified
  return [...history.members].some((one) => hostsOf(one, history).some((host) => !isLoopback(host)))
}

function detectUnusableAddress(investigation: Investigation): Detection[] {
  return investigation.unexplainedByObserver('unroutable').map(([member, evidence]) => {
    const isFatal = evidence.some(({ traits }) => traits.kind === 'unroutable' && traits.isFatal)
    return { member, evidence, variant: isFatal ? 'no-advertise' : undefined, isCertain: isFatal }
  })
}

/** Gossip fails at an address that cannot work from any host, so the member that advertises it is at fault. */
function detectUnusableTarget(investigation: Investigation): Detection[] {
  const failures = investigation
    .unexplained('send-failure', 'stream:no-route', 'stream:connect-timeout', 'stream:refused')
    .filter((event) => !hasPurpose(event, 'join') && !hasPurpose(event, 'inbound'))
    .filter((event) => {
      const { subject, ref } = investigation.history.original(event)
      return isUnusable(parseAddress(subject) ? subject : remoteOf(ref.text ?? ''))
    })
  return [...Map.groupBy(failures, ({ subject }) => subject)].map(([member, evidence]) => {
    // On one host the unspecified address leads to loopback, where a refusal can also mean that the member is down.
    return { member, evidence, isCertain: only(evidence, ...REFUSALS).length < evidence.length }
  })
}

/**
 * Detects the one member to which its peers have no route. A sender that had lost its own route would fail with other
 * members too, so it takes several senders, or packets that show the member at another address.
 */
function detectUnroutedMember(investigation: Investigation): Detection[] {
  const { history } = investigation
  const evidence = investigation.unexplained('send-failure')
  const [member = '', ...otherTargets] = new Set(evidence.map(({ subject }) => subject))
  const texts = evidence.flatMap((event) => history.original(event).ref.text ?? [])
  const hasNoRoute =
    texts.length > 0 && texts.every((text) => text.includes('network is unreachable'))
  if (otherTargets.length > 0 || !hasNoRoute || !history.members.has(member)) return []
  const isElsewhere = only(history.of(member), 'advertises').length > 0
  const isShown = isElsewhere || peersIn(evidence, member).size > 1
  return isShown ? [{ member, evidence, isCertain: isElsewhere }] : []
}

function detectReusedAddress(investigation: Investigation): Detection[] {
  const byName = Map.groupBy(
    investigation.unexplained('misdirected'),
    ({ observer, subject }) => subject || observer,
  )
  return [...byName].map(([member, evidence]) => {
    return { member, evidence, variant: 'reused', isCertain: false }
  })
}

/** Whether the member keeps rejoining, so is running, and is the only one with an address on a host-local network. */
function isOnlyOneOnBridge({ member, history }: MemberFailures): boolean {
  const hosts = hostsOf(member, history)
  if (hosts.length === 0 || !hosts.every((host) => HOST_LOCAL.test(host))) return false
  const peerHosts = [...history.members]
    .filter((one) => one !== member)
    .flatMap((one) => [one, ...history.configuration.seedsOf(one)])
    .flatMap((one) => hostsOf(one, history))
  return (
    peerHosts.length > 0 &&
    !peerHosts.some((host) => HOST_LOCAL.test(host) || host.startsWith('172.')) &&
    hasRejoined(member, history)
  )
}

/**
 * The NAT address of every VirtualBox guest. Unlike a container's address it is not reassigned, so two names at this
 * address are two members.
 */
const GUEST_ADDRESS = '10.0.2.15'

function detectSharedNatAddress({ history }: Investigation): Detection[] {
  const joins = only(history.events, 'membership:alive').filter(
    ({ traits }) => 'address' in traits && hostOf(traits.address ?? '') === GUEST_ADDRESS,
  )
  // A Consul server joins its WAN pool too, with a suffix.
  const names = new Set(joins.map((join) => history.original(join).subject.replace(/\..*/, '')))
  const hasStableNames = history.profile.product === 'serf' || history.profile.embeds === 'serf'
  return hasStableNames && names.size > 1
    ? [{ member: undefined, evidence: joins, variant: 'local-network', isCertain: false }]
    : []
}

/** Detects gossip that keeps failing at a loopback or link-local address, which cannot be routed to another host. */
function detectUnroutableAddress(investigation: Investigation): Detection[] {
  const { history } = investigation
  const isUnroutable = (host: string): boolean =>
    isLoopback(host) || /^(?:169\.254\.|fe80:)/.test(host)
  const failures = investigation
    .unexplained('stream:no-route', 'stream:connect-timeout', 'stream:refused')
    .filter((event) => hasPurpose(event, 'packet') && isUnroutable(hostOf(event.subject)))
  return [...Map.groupBy(failures, ({ subject }) => subject)].flatMap(([member, evidence]) => {
    // Members that share one host need different ports.
    const isOwnPort = parseAddress(member)?.port === history.profile.port
    const isLocalCluster = [...history.members].some(
      (one) => one !== member && hostsOf(one, history).some(isLoopback),
    )
    return isOwnPort && !isLocalCluster && evidence.length >= NO_ROUTE_MIN
      ? { member, evidence, isCertain: false }
      : []
  })
}

function hasRejoined(member: string, history: History): boolean {
  const signals = history.about(member).map(({ signal }) => signal)
  return (
    signals.includes('membership:dead') &&
    signals.indexOf('membership:dead') < signals.lastIndexOf('membership:alive')
  )
}

/**
 * Detects a member that joined through seeds on one network, and cannot connect to the host-local addresses it then
 * learned.
 */
function detectHostLocalAddress(investigation: Investigation): Detection[] {
  const { history } = investigation
  const isLocal = (label: string): boolean => HOST_LOCAL.test(hostOf(label))
  const joinedFromOutside = new Set(
    [...history.writers].filter((member) => {
      const seeds = history.configuration.seedsOf(member).filter(parseAddress)
      return seeds.length > 0 && !seeds.some(isLocal)
    }),
  )
  const hasHostLocalAddress = (member: string): boolean =>
    history.identities.labelsOf(member).some(isLocal)
  const hasRejoinedByMember = new Map<string, boolean>()
  // A log excerpt shows no seeds, so use another sign: a member that keeps rejoining is running, but can only connect
  // outward.
  const isFromOutside = ({ signal, observer, subject }: Event): boolean => {
    if (joinedFromOutside.has(observer)) return true
    if (history.hasRoster || signal !== 'stream:connect-timeout' || hasHostLocalAddress(observer))
      return false
    if (!hasRejoinedByMember.has(subject))
      hasRejoinedByMember.set(subject, hasRejoined(subject, history))
    return hasRejoinedByMember.get(subject) === true
  }
  const farFromBridges = new Set(
    [...joinedFromOutside].filter(
      (member) => !history.configuration.seedsOf(member).some((seed) => BRIDGE_RANGE.test(seed)),
    ),
  )
  const isOnOtherBridge = ({ observer, subject }: Event): boolean =>
    farFromBridges.has(observer) && hostsOf(subject, history).some((host) => BRIDGE.test(host))
  const evidence = investigation
    .unexplained('stream:no-route', 'stream:connect-timeout', 'stream:refused')
    .filter((event) => !hasPurpose(event, 'join'))
    .filter(
      (event) =>
        (hasHostLocalAddress(event.subject) && isFromOutside(event)) || isOnOtherBridge(event),
    )
  if (evidence.length === 0) return []
  const isCertain = evidence.length > 2 && joinedFromOutside.size > 0
  return [{ ...unreachableTargets(evidence, investigation), isCertain }]
}

const isLocalHost = (host: string): boolean => isLoopback(host) || HOST_LOCAL.test(host)

/** Whether the member's seeds are addresses outside any host-local network. */
function hasOuterSeeds(member: string, { configuration }: History): boolean {
  const hosts = configuration.seedsOf(member).filter(parseAddress).map(hostOf)
  return hosts.length > 0 && !hosts.some(isLocalHost)
}

/**
 * Detects that all members advertise the same local address, so that each receives the pings it sends to the others.
 */
function detectSelfPings(investigation: Investigation): Detection[] {
  const { history } = investigation
  const pings = only(history.events, 'misdirected')
  if (pings.length < NO_ROUTE_MIN) return []
  const hosts = new Set(
    only(history.events, 'membership:alive').flatMap(({ traits }) =>
      'address' in traits && traits.address ? hostOf(traits.address) : [],
    ),
  )
  const [host = ''] = hosts
  if (hosts.size !== 1 || !isLocalHost(host)) return []
  const evidence = pings.filter(
    ({ traits, observer }) =>
      traits.kind === 'misdirected' && traits.sender === host && hasOuterSeeds(observer, history),
  )
  if (evidence.length < NO_ROUTE_MIN) return []
  const symptoms = investigation
    .unexplained()
    .filter((one) => isFailure(one) || isDeath(one) || one.signal === 'misdirected')
  return [{ member: undefined, evidence, symptoms, variant: 'local-network', isCertain: false }]
}

/** Whether this is the only member with a loopback or host-local address. */
export function hasLocalAddress(member: string, history: History): boolean {
  if (!hostsOf(member, history).some(isLocalHost)) return false
  let hasOthers = false
  for (const other of history.members) {
    const hosts = other === member ? [] : hostsOf(other, history)
    if (hosts.some(isLocalHost)) return false
    hasOthers ||= hosts.length > 0
  }
  return hasOthers
}
