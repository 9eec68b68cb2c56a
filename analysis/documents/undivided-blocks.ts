/** Says why round trips could not be divided, and what would allow it. */
import type { Undivided } from '../records/round-trip-steps.ts'
import { asideOf, type Block, presentOf } from './document.ts'
import { splitGrants } from './notes.ts'

/** The commands of the advice have lines of their own, so that they can be pasted. */
export function undividedBlocks(undivided: Undivided | undefined): Block[] {
  if (undivided === undefined) return []
  const { reason, advice } = undivided
  const { lead, grants } = splitGrants(advice ?? '')
  // Advice is a clause, or whole sentences.
  const text =
    lead === ''
      ? `Round trips are not broken down: ${reason}.`
      : `Round trips are not broken down, because ${reason}${/^[A-Z]/.test(lead) ? '.' : ':'} ${lead}`
  return [...presentOf([asideOf(text)]), ...grants]
}
