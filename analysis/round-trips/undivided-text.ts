/** The one line that says what would show more, where round trips could not be divided. */
import type { Undivided } from '../records/round-trip-steps.ts'

export function undividedText(undivided: Undivided | undefined): string {
  if (undivided === undefined) return ''
  const { reason, advice } = undivided
  if (advice === null) return `Round trips are not broken down: ${reason}.`
  // Advice is a clause, or whole sentences.
  const joint = /^[A-Z]/.test(advice) ? '.' : ':'
  return `Round trips are not broken down, because ${reason}${joint} ${advice}`
}
