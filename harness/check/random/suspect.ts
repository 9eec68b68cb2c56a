/** One signature that the commit has shown, and what the runs so far say about it. No function here changes anything. */
import { couldShow, endingOf } from '../../../analysis/check/random/judge-run.ts'
import { type Attribution, storedStatusOf } from '../../../analysis/check/result.ts'
import { attribute, type FailureBlame } from '../../../analysis/judgement/failures/attribute.ts'
import {
  type Failure,
  failureOf,
  isAmbiguous,
  isCrashKind,
  isRelative,
  likenessOf,
} from '../../../analysis/judgement/failures/failure.ts'
import { isRewording } from '../../../analysis/judgement/failures/rewording.ts'
import { isSameLogMessage } from '../../../analysis/judgement/signatures/varying-names.ts'
import type { MemberError } from '../../../analysis/records/member-errors.ts'
import { fisherP, type Proportion } from '../../../analysis/statistics/fisher.ts'
import type { Outcome } from './runner.ts'
import type { Shrinking } from './shrinking.ts'
import { bestOf, type Witness } from './witness.ts'

export type SideName = 'commit' | 'base'

/** What all runs of a side have shown, apart from those that shrink a schedule. */
export type Tally = {
  runs: number
  /** The runs whose cluster formed. */
  formed: number
  /** The runs that were judged in full, or until a failure ended them. */
  usable: number
  readonly shown: Map<string, number>
  readonly exercised: Set<string>
}
export type Tallies = Readonly<Record<SideName, Tally>>

/** Two fresh runs of one schedule with one seed. */
export type Pair = Readonly<Record<SideName, Outcome>>

/** A run of the base, and the commit's run of the same schedule. In a screen that one came first, and is not fresh. */
export type Match = Pair & { readonly isFresh: boolean }

/** A comparison of the two sides. A known failure may get several, one after the other. */
export type Test = {
  /** The schedules that it may use. */
  readonly witnesses: Witness[]
  /** One run of the base, on a schedule that has shown the failure. It is `cleared` if the base shows it too. */
  screen: 'due' | 'running' | 'cleared' | 'passed'
  /** Which test of its kind it is, from 1. Undefined before its first pair. */
  rank: number | undefined
  readonly pairs: Pair[]
  pairsPending: number
}

export type Weight = FailureBlame & {
  /** The base's failure is only probably the same. */
  readonly isProbable: boolean
  /** Both sides have it, but the commit leads clearly in a test that is not finished. */
  readonly isUnsettled: boolean
  /** The pairs in which only the commit has shown it, less those in which only the base has. */
  readonly lead: number
}

export type Suspect = {
  /** As it was first seen. */
  readonly failure: Failure
  /** The drawn schedules that have shown it. They chose the witnesses, so they do not count among the pairs. */
  sightings: number
  readonly witnesses: Witness[]
  /** Undefined without a base, and for a failure that the base had shown before the commit did. */
  test: Test | undefined
  /** The number of sightings at which a known failure is tested again. */
  retestAt: number
  /** Undefined without a base. Once it is `new`, it stays so. */
  weight: Weight | undefined
  shrinking: Shrinking | undefined
}

/** So many repeats on the commit alone are suspicious, even if the base's runs could not be compared. */
const REPEATS_OF_NOTE = 5
/** A search tests many signatures. On a commit that changes nothing, one of them often leads by a pair or two at its end. */
const SUSPICIOUS_LEAD = 3
/** An error stands out if the commit leads by this many pairs, or if the counts of all runs differ at this level. */
const OF_NOTE = { lead: 2, p: 0.05 }
const MORE_FREQUENT_P = 0.001
/** A failure is frequent if it has hit this share of the commit's runs, and `beyond` more: 3 of 4, 7 of 20, 12 of 40. */
const FREQUENT = { share: 0.25, beyond: 2 }
/** The evidence from outside a suspect's own pairs is looked at too, so it gets a small share of the chance of a false alarm. */
const OVERALL_RANK_FACTOR = 8
/** Pairs to spend for each sighting, and for each pair that the commit leads by. Most rare errors never repeat. */
const PATIENCE = {
  failure: { sighting: 8, lead: 8 },
  error: { sighting: 2, lead: 5 },
  /** A known failure gets this many pairs to show that it has become more frequent. */
  known: 3,
}
const SPARE_TIME_FACTOR = 8
/** Members log dozens of ordinary errors, so each gets a smaller share of the chance of a false alarm. */
const ERROR_RANK_FACTOR = 3
/** A violation or a stack names its bug. A bare signal or a split may have several causes, and is tested again sooner. */
export const RETEST_AT = { precise: 8, coarse: 2 }

export function firstRetestOf({ kind, hasStack }: Failure): number {
  return RETEST_AT[hasStack || kind === 'race' || kind === 'violation' ? 'precise' : 'coarse']
}

/** A logged error, or another failure that is ordinary under faults. */
export function isError({ failure }: Suspect): boolean {
  return isRelative(failure.kind)
}

export function countOf({ runs, shown }: Tally, { failure }: Suspect): Proportion {
  return { runs, failed: shown.get(failure.signature) ?? 0 }
}

/** A logged error also matches the same message with a placeholder for its names. */
export function isAmongSignatures(
  { kind, signature }: Failure,
  bySignature: ReadonlyMap<string, unknown>,
): boolean {
  if (bySignature.has(signature)) return true
  return (
    kind === 'logged-error' &&
    [...bySignature.keys()].some((one) => isSameLogMessage(one, signature))
  )
}

/** Whether an error is more than one of the many rare ones, which the base's few runs have not met by chance. */
export function standsOut(suspect: Suspect, tallies: Tallies): boolean {
  return isAhead(suspect, tallies) || (suspect.weight?.lead ?? 0) >= OF_NOTE.lead
}

function isAhead(suspect: Suspect, { commit, base }: Tallies): boolean {
  const [onCommit, onBase] = [countOf(commit, suspect), countOf(base, suspect)]
  return onCommit.failed > REPEATS_OF_NOTE && fisherP(onCommit, onBase) <= OF_NOTE.p
}

/**
 * Whether the commit's runs show a failure far more often than the base's. The sides ran different schedules, so this is
 * a reason for a test, and no evidence.
 */
export function seemsMoreFrequent(suspect: Suspect, { commit, base }: Tallies): boolean {
  return fisherP(countOf(commit, suspect), countOf(base, suspect)) <= MORE_FREQUENT_P
}

/** The schedule to report: the result of shrinking, or else the best of those that have shown the failure. */
export function witnessOf({ shrinking, witnesses }: Suspect): Witness {
  return shrinking?.best ?? bestOf(witnesses.filter(({ isConfirmed }) => isConfirmed))
}

export function failureIn(suspect: Suspect): Failure {
  return witnessOf(suspect).outcome.bySignature.get(suspect.failure.signature) ?? suspect.failure
}

/** The status in `check.json`. Undefined without a base. */
export function statusOf({ weight }: Suspect): Attribution['status'] | undefined {
  if (weight === undefined) return undefined
  return weight.isUnsettled ? 'flaky' : storedStatusOf(weight, weight.isProbable)
}

/** Counts all pairs again, because later runs show which signatures only the base has. */
export function weigh(
  suspect: Suspect,
  tallies: Tallies,
  effort: number,
  matches: readonly Match[] = [],
): Weight {
  const { failure, test } = suspect
  const { signature, kind } = failure
  const pairs = test?.pairs ?? []
  const isInBase = matcherOf(suspect, tallies)
  const isShown = (run: Outcome): boolean => run.bySignature.has(signature)
  const fair = pairs.filter(({ base }) => isInBase(base) || !hides(base, failure, tallies))
  const candidate = { runs: fair.length, failed: fair.filter((one) => isShown(one.commit)).length }
  const base = { runs: fair.length, failed: fair.filter((one) => isInBase(one.base)).length }
  const lead = candidate.failed - base.failed
  const isOnBase = isAmongSignatures(failure, tallies.base.shown)
  const blame = attribute({
    candidate,
    base,
    rank: (test?.rank ?? 1) * (isError(suspect) ? ERROR_RANK_FACTOR : 1),
    runsMax: effort * (PATIENCE.known + PATIENCE.failure.lead * Math.max(0, lead)),
    seenElsewhere: { candidate: true, base: isOnBase },
    isRelative: isRelative(kind),
  })
  // A failure that keeps repeating does not pass because the base's runs end in another way.
  const repeats = pairs.filter((one) => isShown(one.commit)).length
  const isHidden = blame.status === 'undecided' && !isError(suspect) && repeats >= REPEATS_OF_NOTE
  const isGuess = !isOnBase || isAmbiguous(failure)
  const isKnownFailure = blame.status === 'known' && !isError(suspect)
  const overall = countOf(tallies.commit, suspect)
  const isOwn =
    overall.failed > FREQUENT.beyond &&
    !(isError(suspect) || isOnBase || matches.some((one) => isInBase(one.base)))
  // The end of the budget must not excuse a failure of many runs, however few of its pairs have ended.
  const isFrequent =
    overall.failed >= FREQUENT.share * overall.runs + FREQUENT.beyond || isAhead(suspect, tallies)
  return {
    ...blame,
    ...(isOwn && isNewOverall(suspect, tallies, matches) && { status: 'new' }),
    isSuspicious:
      (blame.isSuspicious && lead >= SUSPICIOUS_LEAD) || isHidden || (isOwn && isFrequent),
    isProbable: isKnownFailure && isGuess,
    isUnsettled: isKnownFailure && lead >= SUSPICIOUS_LEAD && blame.runsNeeded > 0,
    lead,
  }
}

/**
 * Whether all runs of the search blame the commit for a failure that the base has never shown. The sides ran different
 * schedules, so their totals cannot be compared, but these counts can:
 *
 * - The pairs of all tests, because a pair is fair whichever failure it was made for.
 * - All runs of the commit, against the base's runs of schedules that failed on the commit. If the sides were alike,
 *   those schedules would fail at least as often as the average one.
 */
function isNewOverall(suspect: Suspect, tallies: Tallies, matches: readonly Match[]): boolean {
  const { failure, test } = suspect
  const shownIn = (some: readonly Match[]): number =>
    some.filter(({ commit }) => commit.bySignature.has(failure.signature)).length
  const isBlamed = (candidate: Proportion, baseRuns: number): boolean => {
    const rank = OVERALL_RANK_FACTOR * (test?.rank ?? 1)
    return (
      attribute({ candidate, base: { runs: baseRuns, failed: 0 }, rank, runsMax: 0 }).status ===
      'new'
    )
  }
  const fair = matches.filter(({ base }) => !hides(base, failure, tallies))
  const pairs = fair.filter(({ isFresh }) => isFresh)
  return (
    isBlamed({ runs: pairs.length, failed: shownIn(pairs) }, pairs.length) ||
    isBlamed(countOf(tallies.commit, suspect), shownIn(fair))
  )
}

/**
 * How many pairs may run at once; 0 if more are not worth their time. Another sighting can make them so again. With
 * `hasSpareTime`, nothing else needs the machine, and a crash that is not settled gets all of it, without waiting
 * for its screen.
 */
export function pairsWanted(suspect: Suspect, effort: number, hasSpareTime: boolean): number {
  const { test, weight, sightings, failure } = suspect
  if (test === undefined || weight === undefined) return 0
  if (test.screen !== 'passed' && !(hasSpareTime && test.screen === 'running')) return 0
  const { status, runsNeeded } = weight
  const lead = Math.max(0, weight.lead)
  const width = (isError(suspect) ? 1 : 2) + 2 * lead
  if (status === 'known') {
    const left = effort * (PATIENCE.known + PATIENCE.failure.lead * lead) - test.pairs.length
    return Math.max(0, Math.min(width, runsNeeded, left))
  }
  if (status !== 'undecided') return 0
  const patience = PATIENCE[isError(suspect) ? 'error' : 'failure']
  const factor = hasSpareTime && isCrashKind(failure.kind) ? SPARE_TIME_FACTOR : 1
  const pairsMax = factor * effort * (patience.sighting * sightings + patience.lead * lead)
  return Math.max(0, Math.min(width, pairsMax - test.pairs.length))
}

/**
 * Whether this run of the base ended before it could show the failure. A commit that fixes a crash is not to blame for
 * what that crash has hidden. An ending or a crashed thread that the commit has too hides as much on both sides.
 */
export function hides(base: Outcome, { kind }: Failure, { commit }: Tallies): boolean {
  const failures = base.failures.filter(
    (one) => one.kind !== 'thread-crash' || !commit.shown.has(one.signature),
  )
  return (
    !couldShow({ ...base, failures }, kind) && !commit.shown.has(endingOf(base)?.signature ?? '')
  )
}

/** Tells whether a run of the base has the failure, perhaps under a name or wording that the commit never has. */
function matcherOf(suspect: Suspect, tallies: Tallies): (base: Outcome) => boolean {
  const { failure } = suspect
  const earlierWordings = failure.kind === 'logged-error' ? wordingsOf(suspect, tallies) : []
  const isFormerName = (other: Failure): boolean =>
    !tallies.commit.shown.has(other.signature) && likenessOf(other, failure) !== 'different'
  return ({ bySignature, failures }) =>
    isAmongSignatures(failure, bySignature) ||
    failures.some(isFormerName) ||
    earlierWordings.some((signature) => bySignature.has(signature))
}

/** The signatures of the base's errors that this one may have replaced. */
function wordingsOf({ failure, test }: Suspect, { commit }: Tallies): string[] {
  const signatureOf = ({ signature }: MemberError): string =>
    failureOf('logged-error', signature, { observed: '' }).signature
  const errorsOf = (side: SideName): Map<string, MemberError[]> =>
    Map.groupBy(test?.pairs.flatMap((pair) => pair[side].errors) ?? [], signatureOf)
  const added = errorsOf('commit').get(failure.signature) ?? []
  return [...errorsOf('base')]
    .filter(([signature, vanished]) => !commit.shown.has(signature) && isRewording(added, vanished))
    .map(([signature]) => signature)
}
