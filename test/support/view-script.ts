/** Shorthand for view changes: `says('a', 'b', 'suspect', 3)` means that a marks b as suspect at second 3. */
import type { ViewChange } from '../../analysis/records/view-change.ts'

export function says(
  agent: string,
  member: string,
  status: ViewChange['status'],
  atS: number,
  more: Partial<Pick<ViewChange, 'incarnation' | 'by' | 'why'>> = {},
): ViewChange {
  return { atS, agent, member, status, incarnation: 0, why: 'gossip', by: null, ...more }
}
