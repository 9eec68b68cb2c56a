/** Two addresses claim the same member name. */
import type { Detection, Rule } from './rule.ts'

/**
 * Fewer refutations are normal: a restarted member refutes its previous process's state once in each of two gossip
 * pools.
 */
const REFUTATIONS_MIN = 3

export const nameConflict: Rule = {
  cause: 'name-conflict',
  detect(investigation) {
    const byName = Map.groupBy(
      investigation.unexplained('name-conflict'),
      ({ observer, subject }) => subject || observer,
    )
    const reported = [...byName].map(([member, evidence]): Detection => {
      const isReserved = evidence.every(({ traits }) => 'isReserved' in traits && traits.isReserved)
      return { member, evidence, variant: isReserved ? 'reserved' : undefined, isCertain: true }
    })
    // A member that keeps refuting "alive" messages about itself is competing with another member of the same name.
    const suspectedDuplicates = [
      ...Map.groupBy(investigation.unexplained('refutation'), ({ observer }) => observer),
    ]
      .filter(([, evidence]) => evidence.length >= REFUTATIONS_MIN)
      .map(([member, evidence]) => ({ member, evidence, symptoms: [], isCertain: false }))
    return [...reported, ...suspectedDuplicates]
  },
}
