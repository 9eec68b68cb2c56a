/** The member's own host refuses to send. */
import { peersIn } from '../history/events.ts'
import type { Rule } from './rule.ts'

export const sendFailure: Rule = {
  cause: 'send-failure',
  detect(investigation) {
    const bySender = Map.groupBy(
      investigation.unexplained('send-failure'),
      ({ observer }) => observer,
    )
    return [...bySender].map(([member, evidence]) => {
      return { member, evidence, isCertain: peersIn(evidence, member).size >= 2 }
    })
  },
}
