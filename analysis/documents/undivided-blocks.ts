/** Says why round trips could not be divided, and what would allow it. */
import type { Undivided } from '../records/round-trip-steps.ts'
import { undividedText } from '../round-trips/undivided-text.ts'
import { asideOf, type Block, presentOf } from './document.ts'
import { splitGrants } from './notes.ts'

/** The commands of the advice have lines of their own, so that they can be pasted. */
export function undividedBlocks(undivided: Undivided | undefined): Block[] {
  if (undivided === undefined) return []
  const { lead, grants } = splitGrants(undivided.advice ?? '')
  const text = undividedText({ ...undivided, advice: lead || null })
  return [...presentOf([asideOf(text)]), ...grants]
}
