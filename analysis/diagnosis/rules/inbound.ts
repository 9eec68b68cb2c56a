/** Evidence shared by several rules: a member is running, but no connection to it is answered. */
import { burstsOf, byTime, during, only, spanOf } from '../history/events.ts'
import type { MemberFailures } from '../locate/member-failures.ts'
import type { Event, Signal } from '../model/event.ts'
import type { Conclusion } from '../model/finding.ts'

/**
 * The minimum number of connect timeouts. At 30 % loss about half of all SYNs or their replies are lost, so two prove
 * little.
 */
const TIMEOUTS_MIN = 3
/** If every probe fails, some peer reports one at least this often. */
const ROUND_S = 30

export function unansweredConnections(memberFailures: MemberFailures): Conclusion | undefined {
  const { member, history, inbound, outbound, isCorroborated } = memberFailures
  const timeouts = only(inbound, 'stream:connect-timeout')
  if (refutesUnreached(memberFailures))
    return { variant: 'inbound', isCertain: false, evidence: inbound }
  if (timeouts.length < TIMEOUTS_MIN || only(inbound, 'suspicion', 'probe:failed').length === 0)
    return undefined
  // If the member's own connections time out too, it is cut off in both directions.
  if (only(outbound, 'stream:connect-timeout').length * TIMEOUTS_MIN > timeouts.length)
    return undefined
  if (hasBeenReplaced(memberFailures)) return undefined
  const span = spanOf(timeouts)
  const concurrentEvents = history.of(member, span)
  const answers: Signal[] = ['probe:acked', 'probe:indirect', 'probe:tcp-only', 'stream:ok']
  if (only(history.about(member, span), ...answers).length > 0) return undefined
  const signsOfLife = concurrentEvents.filter(
    ({ signal, observer, subject }) =>
      (observer === member && ['refutation', 'stream:ok'].includes(signal)) ||
      (subject === member && signal === 'membership:alive'),
  )
  if (signsOfLife.length + during(outbound, span).length === 0) return undefined
  return { variant: 'inbound', isCertain: isCorroborated, evidence: [...inbound].sort(byTime) }
}

/**
 * Whether the member keeps refuting, while every probe of it fails over both UDP and TCP. memberlist does not log a
 * fallback ping that cannot connect, so each logged suspicion without another result stands for one. Loss would let
 * some of them through, and a stalled process would accept them.
 */
function refutesUnreached(memberFailures: MemberFailures): boolean {
  const { inbound, outbound, symptoms, outages, history, member } = memberFailures
  const unanswered = only(inbound, 'stream:connect-timeout', 'stream:no-route')
  const suspicions = inbound.filter(({ traits }) => traits.kind === 'suspicion' && traits.isLogged)
  const refutations = history
    .by(member, spanOf(suspicions))
    .filter(({ traits }) => traits.kind === 'refutation')
  return (
    unanswered.length > 0 &&
    unanswered.length < TIMEOUTS_MIN &&
    outages.length === 0 &&
    burstsOf(suspicions, ROUND_S).some(({ length }) => length >= 2 * TIMEOUTS_MIN) &&
    refutations.length >= TIMEOUTS_MIN &&
    only(symptoms, 'stream:stalled', 'stream:refused').length === 0 &&
    only(inbound, 'probe:tcp-only').length + only(outbound, 'stream:connect-timeout').length === 0
  )
}

/**
 * Whether peers suspect only the member's earlier processes. Any signs of life then come from a new pod at another
 * address.
 */
function hasBeenReplaced({ member, history, inbound }: MemberFailures): boolean {
  if (!history.profile.hasRandomSuffix) return false
  const nameIn = (event: Event): string => history.original(event).subject
  const latestName = only(history.of(member), 'self').map(nameIn).findLast(Boolean)
  const suspectedNames = only(inbound, 'suspicion').map(nameIn)
  return (
    latestName !== undefined && suspectedNames.length > 0 && !suspectedNames.includes(latestName)
  )
}
