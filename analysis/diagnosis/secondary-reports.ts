/**
 * Discounts the suspicions and deaths of healthy members that a faulty member spreads, so that they do not become
 * findings.
 */
import { durationOf } from './history/episodes.ts'
import { burstsOf, only, overlaps, spanOf, widened } from './history/events.ts'
import { isDeath } from './locate/investigation.ts'
import { AFTERMATH_S } from './locate/locate.ts'
import type { MemberFailures } from './locate/member-failures.ts'
import { MEMBERS_MIN } from './locate/widespread.ts'
import type { Event, Span } from './model/event.ts'
import { type Cause, type Draft, isShallow } from './model/finding.ts'
import type { Period } from './periods.ts'

/** A healthy member refutes its own death within this time, as soon as the gossip reaches it. */
const REFUTED_S = 10
/**
 * Limits on second-hand suspicions (learned by gossip) and on their bursts. Any fault spreads a few outdated
 * suspicions; more than this indicates a separate fault.
 */
const [SECOND_HAND_MAX, SECOND_HAND_BURSTS_MAX] = [4, 2]
/**
 * This many symptoms, one failed probe and its suspicion, can be a side effect of another member's fault: waiting for a
 * faulty member occasionally delays a probe of a healthy one.
 */
const COLLATERAL_MAX = 2
/** A member with one of these faults misses acks and membership updates from healthy peers. */
const IMPAIRING_CAUSES: readonly Cause[] = [
  'udp-blocked',
  'tcp-blocked',
  'partition',
  'stalled',
  'packet-loss',
  'wrong-address',
  'send-failure',
]

/** `earlierDrafts` are the findings so far. A period with too little evidence for a finding is kept without a cause. */
export function withoutSecondaryReports(
  periods: readonly Period[],
  earlierDrafts: readonly Draft[],
): Period[] {
  const faults = periods
    .filter(
      ({ memberFailures }) =>
        !hasFewSecondHandReports(memberFailures) && !isGossipOnly(memberFailures),
    )
    .flatMap(({ draft }) => draft ?? [])
    .concat(earlierDrafts)
    .map(({ member, cause, symptoms }) => ({
      member,
      cause,
      ...widened(spanOf(symptoms), 2 * AFTERMATH_S),
    }))
  if (faults.length === 0) {
    return periods.map((period) =>
      isLoneRefutation(period.memberFailures) ? { ...period, draft: undefined } : period,
    )
  }
  const impairingFaults = faults.filter(({ cause }) => IMPAIRING_CAUSES.includes(cause))
  const faultsByMember = Map.groupBy(impairingFaults, ({ member }) => member)
  return periods.flatMap((period): Period | [] => {
    const { memberFailures, draft } = period
    const { member, symptoms, outages, history } = memberFailures
    const withoutCause = { memberFailures, draft: undefined }
    const span = spanOf(symptoms)
    const isConcurrentFault = (fault: Span & Pick<Draft, 'member'>): boolean =>
      fault.member !== member && overlaps(fault, span)
    const isImpaired = (peer: string): boolean =>
      faultsByMember.get(peer)?.some(isConcurrentFault) === true
    if (isGossipOnly(memberFailures) && faults.some(isConcurrentFault)) return []
    if (draft !== undefined && !isShallow(draft.cause))
      return hasFewSecondHandReports(memberFailures) ? withoutCause : period
    if (hasOnlyImpairedReporters(memberFailures, isImpaired)) {
      return [...history.writers].every(isImpaired) ? withoutCause : []
    }
    // With the TCP transport, pings share a few packet writers with the connections to the faulty member, and queue
    // behind them.
    const mayBeDelayedByFault =
      history.profile.transport === 'tcp' && only(symptoms, 'suspicion').length === symptoms.length
    const isCollateral =
      outages.length === 0 &&
      (symptoms.length <= COLLATERAL_MAX || mayBeDelayedByFault) &&
      impairingFaults.some(isConcurrentFault)
    return isCollateral || hasFewSecondHandReports(memberFailures) ? withoutCause : period
  })
}

/**
 * Whether the only symptom is one refutation in a large cluster. A faulty member outside the input is then just as
 * likely to have raised the suspicion.
 */
function isLoneRefutation({ symptoms: [first, second], history }: MemberFailures): boolean {
  return (
    first?.traits.kind === 'refutation' &&
    second === undefined &&
    history.hasRoster &&
    history.members.size >= MEMBERS_MIN
  )
}

/** Whether no peer is known to have failed to reach the member, and the member was never considered dead for long. */
function isGossipOnly({ symptoms, outages, history }: MemberFailures): boolean {
  return (
    outages.every((outage) => durationOf(outage).toS - (outage.death?.atS ?? 0) <= REFUTED_S) &&
    symptoms.every(
      (event) => isDeath(event) || (event.signal === 'suspicion' && !history.isFirstHand(event)),
    )
  )
}

/** Whether only impaired peers failed to reach the member or considered it dead for long. */
function hasOnlyImpairedReporters(
  { member, symptoms, outages, history }: MemberFailures,
  isImpaired: (member: string) => boolean,
): boolean {
  const isByImpaired = (event: Event): boolean =>
    event.subject === member && isImpaired(event.observer)
  const isSecondHand = (event: Event): boolean =>
    isDeath(event) || (event.signal === 'suspicion' && !history.isFirstHand(event))
  if (
    !symptoms.some(isByImpaired) ||
    !symptoms.every((event) => isByImpaired(event) || isSecondHand(event))
  )
    return false
  return outages.every((outage) => {
    const { fromS, toS } = durationOf(outage)
    const deaths = only(
      history.of(member, { fromS, toS: toS - REFUTED_S }),
      'membership:dead',
      'membership:gone',
    )
    return (
      outage.confirmations === 0 &&
      deaths.every((event) => event.subject !== member || isByImpaired(event))
    )
  })
}

function hasFewSecondHandReports({ symptoms, outages, history }: MemberFailures): boolean {
  return (
    symptoms.length <= SECOND_HAND_MAX &&
    burstsOf(symptoms, AFTERMATH_S).length <= SECOND_HAND_BURSTS_MAX &&
    symptoms.every((event) =>
      isDeath(event)
        ? outages.length === 0
        : event.signal === 'suspicion' && !history.isFirstHand(event),
    )
  )
}
