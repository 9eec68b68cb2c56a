/** Finds when suspicions were refuted. The reporter's log does not show this, but the suspect's own log does. */
import type { ViewChange } from '../../records/view-change.ts'

/** Many logs have whole seconds only. */
const CLOCK_ERROR_S = 1.1

/**
 * Returns an `alive` change for each refuted suspicion. A refutation reaches every reporter. Both inputs are in time
 * order.
 */
export function refutedSuspicions(
  refutations: readonly { readonly name: string; readonly objectedS: readonly number[] }[],
  changes: readonly ViewChange[],
): ViewChange[] {
  const byMember = Map.groupBy(changes, ({ member }) => member)
  return refutations.flatMap(({ name: member, objectedS }) => {
    if (objectedS.length === 0) return []
    const byAgent = Map.groupBy(byMember.get(member) ?? [], ({ agent }) => agent)
    return [...byAgent].flatMap(([agent, agentChanges]) => {
      let refutationIndex = 0
      return agentChanges.flatMap(({ status, atS }, index): ViewChange[] => {
        while ((objectedS[refutationIndex] ?? Number.POSITIVE_INFINITY) < atS - CLOCK_ERROR_S)
          refutationIndex += 1
        const endS = Math.max(atS, objectedS[refutationIndex] ?? Number.POSITIVE_INFINITY)
        const next = agentChanges[index + 1]
        // If the member was then declared dead, the refutation did not reach this reporter.
        const isOver = next !== undefined && (next.status === 'dead' || next.atS <= endS)
        if (status !== 'suspect' || isOver || endS === Number.POSITIVE_INFINITY) return []
        return [
          { agent, member, status: 'alive', atS: endS, incarnation: null, why: null, by: member },
        ]
      })
    })
  })
}
