/**
 * Discounts the suspicions and deaths of healthy members that a faulty member spreads, so that they do not become
 * problems.
 */
import { durationOf } from './history/episodes.ts'
import { burstsOf, only, overlaps, spanOf, widened } from './history/events.ts'
import type { History } from './history/history.ts'
import { isDeath } from './locate/investigation.ts'
import { AFTERMATH_S } from './locate/locate.ts'
import type { MemberFailures } from './locate/member-failures.ts'
import { MEMBERS_MIN } from './locate/widespread.ts'
import type { Event, Span } from './model/event.ts'
import { type Cause, type Draft, isShallow } from './model/problem.ts'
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

/** A problem's cause and member, and the time in which it can cause reports about others. */
type Fault = Span & Pick<Draft, 'member' | 'cause'>
type Faults = {
  readonly all: readonly Fault[]
  readonly impairing: readonly Fault[]
  readonly impairingByMember: ReadonlyMap<string | undefined, readonly Fault[]>
}
/** `secondary`: another member's fault explains the period. `doubtful`: it may, so the period gets no cause. */
type Standing = 'own' | 'doubtful' | 'secondary'

/** `earlierDrafts` are the problems so far. A period with too little evidence for a problem is kept without a cause. */
export function withoutSecondaryReports(
  periods: readonly Period[],
  earlierDrafts: readonly Draft[],
): Period[] {
  const faults = faultsIn(periods, earlierDrafts)
  return periods.flatMap((period) => {
    const standing = standingOf(period, faults)
    if (standing === 'secondary') return []
    return standing === 'own' ? period : { ...period, draft: undefined }
  })
}

/** Only problems with first-hand evidence can explain the reports about other members. */
function faultsIn(periods: readonly Period[], earlierDrafts: readonly Draft[]): Faults {
  const all = periods
    .filter(({ memberFailures: one }) => !hasFewSecondHandReports(one) && !isGossipOnly(one))
    .flatMap(({ draft }) => draft ?? [])
    .concat(earlierDrafts)
    .map(({ member, cause, symptoms }) => ({
      member,
      cause,
      ...widened(spanOf(symptoms), 2 * AFTERMATH_S),
    }))
  const impairing = all.filter(({ cause }) => IMPAIRING_CAUSES.includes(cause))
  return { all, impairing, impairingByMember: Map.groupBy(impairing, ({ member }) => member) }
}

function standingOf({ memberFailures, draft }: Period, faults: Faults): Standing {
  if (faults.all.length === 0) return isLoneRefutation(memberFailures) ? 'doubtful' : 'own'
  const { member, symptoms, history } = memberFailures
  const span = spanOf(symptoms)
  const isConcurrent = (fault: Fault): boolean => fault.member !== member && overlaps(fault, span)
  const isImpaired = (peer: string): boolean =>
    faults.impairingByMember.get(peer)?.some(isConcurrent) === true

  if (isGossipOnly(memberFailures) && faults.all.some(isConcurrent)) return 'secondary'
  // The evidence for a specific cause stands, even if an impaired member reported it.
  if (draft === undefined || isShallow(draft.cause)) {
    if (hasOnlyImpairedReporters(memberFailures, isImpaired))
      return [...history.writers].every(isImpaired) ? 'doubtful' : 'secondary'
    if (mayBeCollateral(memberFailures) && faults.impairing.some(isConcurrent)) return 'doubtful'
  }
  return hasFewSecondHandReports(memberFailures) ? 'doubtful' : 'own'
}

/** Whether waiting for a faulty member could have delayed these probes of a healthy one. */
function mayBeCollateral({ symptoms, outages, history }: MemberFailures): boolean {
  // With the TCP transport, pings share a few packet writers with the connections to the faulty member, and queue
  // behind them.
  const mayHaveQueued =
    history.profile.transport === 'tcp' && only(symptoms, 'suspicion').length === symptoms.length
  return outages.length === 0 && (symptoms.length <= COLLATERAL_MAX || mayHaveQueued)
}

/** A death or a suspicion that the observer may have learned by gossip. */
function isSecondHand(event: Event, history: History): boolean {
  return isDeath(event) || (event.signal === 'suspicion' && !history.isFirstHand(event))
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
    symptoms.every((event) => isSecondHand(event, history))
  )
}

/** Whether only impaired peers failed to reach the member or considered it dead for long. */
function hasOnlyImpairedReporters(
  { member, symptoms, outages, history }: MemberFailures,
  isImpaired: (member: string) => boolean,
): boolean {
  const isByImpaired = (event: Event): boolean =>
    event.subject === member && isImpaired(event.observer)
  const isExplained = (event: Event): boolean => isByImpaired(event) || isSecondHand(event, history)
  if (!symptoms.some(isByImpaired) || !symptoms.every(isExplained)) return false
  return outages.every((outage) => {
    const { fromS, toS } = durationOf(outage)
    const whileDead = history.about(member, { fromS, toS: toS - REFUTED_S })
    const deaths = only(whileDead, 'membership:dead', 'membership:gone')
    return outage.confirmations === 0 && deaths.every(isByImpaired)
  })
}

function hasFewSecondHandReports({ symptoms, outages, history }: MemberFailures): boolean {
  return (
    symptoms.length <= SECOND_HAND_MAX &&
    burstsOf(symptoms, AFTERMATH_S).length <= SECOND_HAND_BURSTS_MAX &&
    symptoms.every((event) => isSecondHand(event, history)) &&
    (outages.length === 0 || !symptoms.some(isDeath))
  )
}
