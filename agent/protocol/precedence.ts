/**
 * Decides which of two updates about a member takes precedence. Only the member increments its incarnation, so a
 * higher one refutes a suspicion or a death (SWIM paper, §4.2, where death is final). But a forged "dead" with the
 * highest possible incarnation could never be refuted. An update therefore counts only if its incarnation is close
 * to the known incarnation; otherwise the member is queried directly (see `update-filter.ts`). This rule also lets
 * incarnations wrap around to 0.
 */
import { LIMITS } from './limits.ts'
import type { MemberUpdate, Status } from './message.ts'

export type Claim = Pick<MemberUpdate, 'status' | 'incarnation'> & {
  readonly metadata?: string | undefined
}

export const INCARNATION_MAX = Number.MAX_SAFE_INTEGER
const SEVERITY: Readonly<Record<Status, number>> = { alive: 0, suspect: 1, dead: 2, left: 3 }

/**
 * Whether `update` replaces `known`. The higher incarnation wins if it is within `LIMITS.incarnations`. For equal
 * incarnations the order is left, dead, suspect, alive.
 */
export function supersedes(update: Claim, known: Claim): boolean {
  if (areFarApart(update, known)) return false
  if (update.incarnation !== known.incarnation) return known.incarnation < update.incarnation
  if (update.status !== known.status) return SEVERITY[known.status] < SEVERITY[update.status]
  // If only the metadata differs, one version is forged or was omitted to keep a message short. Any consistent
  // tie-break will do: if the wrong version wins, it reaches the member, which then refutes it.
  return update.status === 'alive' && (known.metadata ?? '') < (update.metadata ?? '')
}

/** Whether one of two claims about a member must be wrong or very old. */
export function areFarApart(one: Claim, other: Claim): boolean {
  return LIMITS.incarnations < Math.abs(one.incarnation - other.incarnation)
}

/** The incarnation that refutes a claim. */
export function incarnationAfter(claimed: number): number {
  return claimed < INCARNATION_MAX ? claimed + 1 : 0
}
