/** When suspicions ended well: no log of those who suspected tells of it, but the log of the accused does. */
import type { ViewChange } from '../../records/view-change.ts'

/** Many logs have whole seconds only. */
const CLOCK_ERROR_S = 1.1

/** Who objects does so to all who suspect it. Both are in the order of time. */
export function endedBy(
  objections: readonly { readonly name: string; readonly objectedS: readonly number[] }[],
  changes: readonly ViewChange[],
): ViewChange[] {
  const byMember = Map.groupBy(changes, ({ member }) => member)
  return objections.flatMap(({ name: member, objectedS }) => {
    if (objectedS.length === 0) return []
    const byAgent = Map.groupBy(byMember.get(member) ?? [], ({ agent }) => agent)
    return [...byAgent].flatMap(([agent, own]) => {
      let at = 0
      return own.flatMap(({ status, atS }, index): ViewChange[] => {
        while ((objectedS[at] ?? Number.POSITIVE_INFINITY) < atS - CLOCK_ERROR_S) at += 1
        const endS = Math.max(atS, objectedS[at] ?? Number.POSITIVE_INFINITY)
        const next = own[index + 1]
        // Where a death came of it, the objection was not heard.
        const isOver = next !== undefined && (next.status === 'dead' || next.atS <= endS)
        if (status !== 'suspect' || isOver || endS === Number.POSITIVE_INFINITY) return []
        return [
          { agent, member, status: 'alive', atS: endS, incarnation: null, why: null, by: member },
        ]
      })
    })
  })
}
