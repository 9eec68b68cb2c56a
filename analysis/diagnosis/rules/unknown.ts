/** The fallback for repeated failures that no other rule explains. */
import { burstsOf, hasPurpose, only, SAME_SECOND_S } from '../history/events.ts'
import type { MemberFailures } from '../locate/member-failures.ts'
import type { Rule } from './rule.ts'

/** The minimum number of failures. A restart or a port scan can break one or two connections. */
const OCCURRENCES_MIN = 3

/** Whether most fallback pings were accepted by a peer and then closed. That peer is running. */
export function isHungUpOn({ symptoms }: MemberFailures): boolean {
  const closed = only(symptoms, 'stream:closed').filter(
    (event) => event.traits.isLogged && hasPurpose(event, 'ping'),
  )
  // Each may come with a missed direct ack and a suspicion.
  return closed.length > 1 && closed.length * 3 >= symptoms.length
}

export const unknown: Rule = {
  cause: 'unknown',
  detect(investigation) {
    return investigation.hubs
      .find(investigation.unexplained('rejection:garbage'))
      .filter(({ events }) => events.length >= OCCURRENCES_MIN)
      .map(({ member, events }) => {
        return { member, evidence: events, symptoms: [], variant: 'garbage', isCertain: false }
      })
  },
  classify(memberFailures) {
    const { member, history, symptoms } = memberFailures
    if (isHungUpOn(memberFailures))
      return { variant: 'hang-up', isCertain: false, evidence: symptoms }
    // Health checks and port scans come from outside the cluster.
    if (!history.members.has(member) && symptoms.every((event) => hasPurpose(event, 'inbound')))
      return undefined
    const evidence = only(symptoms, 'stream:failed', 'stream:closed', 'stream:stalled')
    const isRepeated = burstsOf(evidence, SAME_SECOND_S).length >= OCCURRENCES_MIN
    return isRepeated ? { isCertain: false, evidence } : undefined
  },
}
