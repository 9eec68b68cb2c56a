/** One name at two addresses. */
import type { Rule } from './rule.ts'

export const nameConflict: Rule = {
  cause: 'name-conflict',
  detect(investigation) {
    const byName = Map.groupBy(
      investigation.open('name-conflict'),
      ({ observer, subject }) => subject || observer,
    )
    return [...byName].map(([member, evidence]) => ({ member, evidence, isCertain: true }))
  },
}
