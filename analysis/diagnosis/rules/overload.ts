/** Queues are full or the state is too large. */
import type { Rule } from './rule.ts'

export const overload: Rule = {
  cause: 'overload',
  detect(investigation) {
    const byMember = Map.groupBy(investigation.unexplained('overload'), ({ observer }) => observer)
    // Queues also fill because peers fail, so overload must not hide their failures.
    return [...byMember].map(([member, evidence]) => {
      return { member, evidence, symptoms: [], isCertain: evidence.length > 1 }
    })
  },
}
