/** Queues are full, the state is too large, or the process has run out of a resource. */
import type { Rule } from './rule.ts'

export const overload: Rule = {
  cause: 'overload',
  detect(investigation) {
    const warnings = investigation.unexplained('overload')
    // Queues also fill because peers fail, so overload must not hide their failures.
    return [...Map.groupBy(warnings, ({ observer }) => observer)].map(([member, evidence]) => {
      // An exhausted resource also explains the member's full queues.
      const [variant] = evidence.flatMap(
        ({ traits }) => ('resource' in traits && traits.resource) || [],
      )
      return { member, variant, evidence, symptoms: [], isCertain: evidence.length > 1 }
    })
  },
}
