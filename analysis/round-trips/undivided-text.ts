/** The one line that says what would show more, where round trips could not be divided. */
import type { Undivided } from '../records/round-trip-steps.ts'

export function undividedText(undivided: Undivided | undefined): string {
  if (undivided === undefined) return ''
  const { reason, advice } = undivided
  return advice === null
    ? `Round trips are not broken down: ${reason}.`
    : `Round trips are not broken down, because ${reason}: ${advice}`
}
