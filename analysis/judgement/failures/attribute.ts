/**
 * Decides whose fault a failure is, from how many runs of a candidate and of its base have shown it. Every command that
 * blames a commit asks this function, so the same counts give the same blame.
 *
 * A subject that fails occasionally does so on both sides. A side is therefore blamed only if Fisher's exact test shows
 * that it fails more often. Callers ask again after every run, and the levels allow for that: a commit that changes
 * nothing is blamed for one flaky failure in under 2 % of measurements, whatever its rate (see the test's simulation).
 */
import { fisherP, type Proportion } from '../../statistics/fisher.ts'

export type FailureRates = {
  readonly base: Proportion
  readonly candidate: Proportion
  /** A command's n-th test gets an n-th of the error rate. The default is 1. */
  readonly rank?: number | undefined
  /** The most runs per side that the caller will make. */
  readonly runsMax?: number | undefined
  /** It also appeared in runs that are not counted, such as those that chose a schedule. */
  readonly seenElsewhere?: { readonly base?: boolean; readonly candidate?: boolean } | undefined
  /** It is ordinary under faults, like a logged error. Once the base has it, it is not worth further runs. */
  readonly isRelative?: boolean | undefined
}

export type FailureBlame = {
  /**
   * - `new`: the candidate has it more often than chance explains. `fixed`: the base has.
   * - `known`: both have it, and nothing suggests that the candidate has it more often.
   * - `undecided`: the candidate has it, and is neither blamed nor cleared.
   * - `absent`: the candidate has not shown it, and the runs are too few to call it fixed.
   */
  readonly status: 'new' | 'known' | 'fixed' | 'undecided' | 'absent'
  /** The further runs per side that are worth making. Until it is 0, the status is provisional. */
  readonly runsNeeded: number
  /** It is undecided, and more than a rare accident: it has repeated, or was hardly tested. */
  readonly isSuspicious: boolean
}

/**
 * One-sided levels. `alone` applies while the other side has never failed, which can hold only for the first few looks;
 * it blames 4 of 4 against 0 of 4. `more` is tried after every run of a flaky subject, so it must be much lower. At
 * `suspicious`, a failure that both sides have is no longer called known.
 */
const ALPHA = { alone: 0.015, more: 0.002, suspicious: 0.01 }
/** `known`: before a failure is settled as known. `unrepeated`: before a single failure is given up as an accident. */
const RUNS = { known: 6, unrepeated: 12, max: 24 }

export function attribute(rates: FailureRates): FailureBlame {
  const { base, candidate, seenElsewhere, isRelative = false, runsMax = RUNS.max } = rates
  const runs = Math.min(base.runs, candidate.runs)
  const blame = (
    status: FailureBlame['status'],
    runsWanted = 0,
    isSuspicious = false,
  ): FailureBlame => ({
    status,
    runsNeeded: Math.max(0, Math.min(runsWanted, runsMax) - runs),
    isSuspicious,
  })
  const isOnBase = base.failed > 0 || seenElsewhere?.base === true
  const isOnCandidate = candidate.failed > 0 || seenElsewhere?.candidate === true
  const levelAgainst = (otherHasIt: boolean): number =>
    ALPHA[otherHasIt ? 'more' : 'alone'] / (rates.rank ?? 1)
  if (failsMoreOften(candidate, base, levelAgainst(isOnBase))) return blame('new')
  if (failsMoreOften(base, candidate, levelAgainst(isOnCandidate))) return blame('fixed')
  if (!isOnCandidate) {
    const mayBeFixed = base.failed > 0 && base.failed === base.runs
    return blame(
      'absent',
      mayBeFixed ? runsToBlame(base, candidate, levelAgainst(false), runsMax) : 0,
    )
  }
  const runsToDecide = (): number => runsToBlame(candidate, base, levelAgainst(isOnBase), runsMax)
  if (!isOnBase) {
    const hasRepeated = candidate.failed > 1
    if (!hasRepeated && runs >= RUNS.unrepeated) return blame('undecided')
    const runsWanted = hasRepeated ? runsToDecide() : Math.min(runsToDecide(), RUNS.unrepeated)
    return blame('undecided', runsWanted, !isRelative && candidate.failed > 0)
  }
  if (failsMoreOften(candidate, base, ALPHA.suspicious))
    return blame('undecided', runsToDecide(), !isRelative)
  if (isRelative) return blame('known')
  const seemsWorse = shareOf(candidate) > shareOf(base)
  return blame('known', seemsWorse ? Math.max(RUNS.known, runsToDecide()) : RUNS.known)
}

/** A single failure never shows anything, however many runs the other side has. */
function failsMoreOften(one: Proportion, other: Proportion, level: number): boolean {
  return one.failed >= 2 && shareOf(one) > shareOf(other) && fisherP(one, other) <= level
}

/** The runs per side at which `one` would be blamed if both sides kept their rates, or else `runsMax`. */
function runsToBlame(one: Proportion, other: Proportion, level: number, runsMax: number): number {
  // Large steps keep this quick when the rates are close and the caller is patient.
  for (
    let runs = Math.min(one.runs, other.runs) + 1;
    runs < runsMax;
    runs += Math.ceil(runs / 16)
  ) {
    const projected = (side: Proportion): Proportion => ({
      runs,
      failed: Math.round(shareOf(side) * runs),
    })
    if (failsMoreOften(projected(one), projected(other), level)) return runs
  }
  return runsMax
}

function shareOf({ runs, failed }: Proportion): number {
  return failed / Math.max(1, runs)
}
