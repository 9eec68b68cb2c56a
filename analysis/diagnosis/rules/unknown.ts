/** The fallback for repeated failures that no other rule explains. */
import { burstsOf, hasPurpose, only, SAME_SECOND_S } from '../history/events.ts'
import type { Rule } from './rule.ts'

/** The minimum number of failures. A restart or a port scan can break one or two connections. */
const OCCURRENCES_MIN = 3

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
  classify({ member, history, symptoms }) {
    // Health checks and port scans come from outside the cluster.
    if (!history.members.has(member) && symptoms.every((event) => hasPurpose(event, 'inbound')))
      return undefined
    const evidence = only(symptoms, 'stream:failed', 'stream:closed', 'stream:stalled')
    const isRepeated = burstsOf(evidence, SAME_SECOND_S).length >= OCCURRENCES_MIN
    return isRepeated ? { isCertain: false, evidence } : undefined
  },
}
