/** Evidence shared by several rules: a member is running, but no connection to it is answered. */
import { byTime, during, only, spanOf } from '../history/events.ts'
import type { MemberFailures } from '../locate/member-failures.ts'
import type { Event } from '../model/event.ts'
import type { Conclusion } from '../model/finding.ts'

/**
 * The minimum number of connect timeouts. At 30 % loss about half of all SYNs or their replies are lost, so two prove
 * little.
 */
const TIMEOUTS_MIN = 3

export function unansweredConnections(memberFailures: MemberFailures): Conclusion | undefined {
  const { member, history, inbound, outbound, isCorroborated } = memberFailures
  const timeouts = only(inbound, 'stream:connect-timeout')
  if (timeouts.length < TIMEOUTS_MIN || only(inbound, 'suspicion', 'probe:failed').length === 0)
    return undefined
  // If the member's own connections time out too, it is cut off in both directions.
  if (only(outbound, 'stream:connect-timeout').length * TIMEOUTS_MIN > timeouts.length)
    return undefined
  if (hasBeenReplaced(memberFailures)) return undefined
  const span = spanOf(timeouts)
  const concurrentEvents = history.of(member, span)
  const answers = only(
    concurrentEvents,
    'probe:acked',
    'probe:indirect',
    'probe:tcp-only',
    'stream:ok',
  )
  if (answers.some(({ subject }) => subject === member)) return undefined
  const signsOfLife = concurrentEvents.filter(
    ({ signal, observer, subject }) =>
      (observer === member && ['refutation', 'stream:ok'].includes(signal)) ||
      (subject === member && signal === 'membership:alive'),
  )
  if (signsOfLife.length + during(outbound, span).length === 0) return undefined
  return { variant: 'inbound', isCertain: isCorroborated, evidence: [...inbound].sort(byTime) }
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
