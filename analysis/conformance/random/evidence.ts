/**
 * Decides whether a failure or an error is new, from pairs of fresh runs of one schedule at a commit and at its base.
 * If both are alike, a pair in which only one side shows it is a coin toss. The evidence is the gain from betting on the
 * commit, which may be looked at after every pair (Ville's inequality).
 */
import type { Attribution } from '../result.ts'

export type Evidence = {
  readonly isError: boolean
  /** Runs of the search in which the commit showed it. They chose the schedules, so they are no evidence. */
  sightings: number
  /** Whether any run of the base has shown it. */
  isOnBase: boolean
  pairs: number
  commitOnly: number
  baseOnly: number
  both: number
  /** Pairs in which the commit showed it, and the base's run ended or failed before it could. */
  hidden: number
}

const GAIN = { commitOnly: 1.95, baseOnly: 0.05 }
/** The chance of blaming an innocent commit for the first signature that is tested. The n-th gets an n-th of it. */
const ALPHA = { failure: 0.01, error: 0.005 }
/** This much evidence makes a check inconclusive if the budget ends before the failure is blamed. */
const SUSPICIOUS = 25
/** So many repeats on the commit alone are reported, even if they blame nothing. */
export const REPEATS_OF_NOTE = 5
/** Pairs to spend for each sighting, and for each pair that has repeated it. Most rare errors never repeat. */
const PAIRS = { failure: { sighting: 8, repeat: 8 }, error: { sighting: 2, repeat: 5 } }
/** The test of a known failure ends if neither side has shown it in this many pairs. */
const QUIET_PAIRS_MAX = 3
const SIMULATED_PAIRS_FACTOR = 4

/** `rank` counts the signatures of this kind that were tested, up to this one. */
export function statusOf(evidence: Evidence, rank: number): Attribution['status'] {
  const { isError, isOnBase, commitOnly, baseOnly, hidden } = evidence
  const gain = GAIN.commitOnly ** commitOnly * GAIN.baseOnly ** baseOnly
  // Errors under faults are ordinary. A failure that the base has rarely is still new if the commit has it often.
  if (isError && isOnBase) return 'known'
  if (gain >= rank / ALPHA[isError ? 'error' : 'failure']) return 'new'
  if (isOnBase && gain < SUSPICIOUS) return 'known'
  const isSuspicious = gain >= SUSPICIOUS || commitOnly + hidden >= REPEATS_OF_NOTE
  return isSuspicious && !isError ? 'inconclusive' : 'flaky'
}

/** Whether more pairs are worth their time. Another sighting can make them so again. */
export function wantsPairs(evidence: Evidence, rank: number, isSimulated: boolean): boolean {
  const { isError, sightings, pairs, commitOnly, baseOnly, both } = evidence
  const status = statusOf(evidence, rank)
  if (status === 'new' || (status === 'known' && isError)) return false
  const isTested = baseOnly + both > 0 || pairs >= QUIET_PAIRS_MAX
  if (status === 'known' && isTested && commitOnly <= 2 * (baseOnly + both)) return false
  const { sighting, repeat } = PAIRS[isError ? 'error' : 'failure']
  return (
    pairs <
    (sighting * sightings + repeat * commitOnly) * (isSimulated ? SIMULATED_PAIRS_FACTOR : 1)
  )
}
