/**
 * Judges commits by how often they fail in one way: a crash, a cluster that does not converge, or a conformance case.
 * The model has two failure rates, one before the culprit and one from it on. `attribute` decides whether
 * the ends differ. Which end a commit is like is decided by Bayes factors, which may be looked at after every run.
 */
import { attribute } from '../judgement/failures/attribute.ts'
import { answersTo, severityOf } from '../judgement/failures/failure.ts'
import type { Bisection, BisectionStep } from '../records/bisection.ts'
import type { FailureCount, StoredFailure } from '../records/failures.ts'
import type { Proportion } from '../statistics/fisher.ts'

/** The odds that a verdict needs. Less is accepted when no more runs can follow. */
const ODDS = { early: 2000, last: 100 }
/** The prior probability that a commit never fails. Other rates have Jeffreys' prior. */
const NEVER_FAILS = 0.25
/** No commit is judged or skipped on fewer runs, unless no more can follow. */
const RUNS_MIN = 6

export type SearchedRun = {
  /** Empty if it passed. */
  readonly shown: readonly StoredFailure[]
  /** A failure ended it early, so a different one may have had no chance to appear. */
  readonly isCutShort: boolean
}
export type Ends = { readonly good: Proportion; readonly bad: Proportion }
/** `others` were cut short by another failure. That may have hidden the sought one, so they are not among the `runs`. */
type SoughtRuns = Proportion & { readonly others: number }
type RateDecision = Pick<BisectionStep, 'verdict' | 'confidence'>

const UNDECIDED: RateDecision = { verdict: 'undecided', confidence: null }

/** BAD's failure counts if the bisection searches for failing runs; undefined for a metric or a case. */
export function soughtFailure(steps: readonly BisectionStep[]): FailureCount | undefined {
  const failures = steps[0]?.failures
  return steps[0]?.verdict === 'bad' && failures?.blamed === 'candidate'
    ? failures.candidate
    : undefined
}

export function startsFailing({ good, bad }: Ends): boolean {
  return bad.failed * good.runs > good.failed * bad.runs
}

/**
 * The failure that explains most of the difference between the ends, or else all that contribute to it. If both ends
 * always fail and neither has a failure of its own that can be followed, it is all failures of both.
 */
export function failuresToFollow(
  failing: readonly SearchedRun[],
  passing: readonly SearchedRun[],
): StoredFailure[] {
  const shareIn = (runs: readonly SearchedRun[], { signature }: StoredFailure): number =>
    runs.filter((run) => shows(run, [signature])).length / Math.max(1, runs.length)
  const gainOf = (failure: StoredFailure): number =>
    shareIn(failing, failure) - shareIn(passing, failure)
  // The lesser failures of a run are often symptoms of its worst, and other bugs have the same symptoms.
  const gains = distinct(failing.flatMap(({ shown }) => shown.find((one) => gainOf(one) > 0) ?? []))
  if (gains.length === 0 || [...failing, ...passing].every(({ isCutShort }) => isCutShort))
    return distinct([...failing, ...passing].flatMap(({ shown }) => shown.slice(0, 1)))
  const total = gains.reduce((sum, one) => sum + gainOf(one), 0)
  const dominant = gains.filter((one) => 2 * gainOf(one) > total)
  return dominant.length > 0 ? dominant : gains
}

/** The failures of the ends that a schedule's signature means. Empty if neither end shows it. */
export function failuresNamed(stored: string, runs: readonly SearchedRun[]): StoredFailure[] {
  return distinct(runs.flatMap(({ shown }) => shown.filter((one) => answersTo(one, stored))))
}

function distinct(failures: readonly StoredFailure[]): StoredFailure[] {
  return [...new Map(failures.map((one) => [one.signature, one])).values()].sort(
    (a, b) => severityOf(a.kind) - severityOf(b.kind),
  )
}

export function shows({ shown }: SearchedRun, signatures: readonly string[]): boolean {
  return shown.some((failure) => signatures.some((one) => answersTo(failure, one)))
}

/** The first failure of a run without the sought one. Beside that one, a failure may be only its symptom. */
export function otherFailureIn(
  runs: readonly SearchedRun[],
  signatures: readonly string[],
): Pick<BisectionStep, 'otherFailure'> {
  const [other] = runs.filter((run) => !shows(run, signatures)).flatMap(({ shown }) => shown)
  return other === undefined ? {} : { otherFailure: other.signature }
}

export function countSought(
  runs: readonly SearchedRun[],
  signatures: readonly string[],
): SoughtRuns {
  const failed = runs.filter((run) => shows(run, signatures)).length
  const others = runs.filter((run) => run.isCutShort && !shows(run, signatures)).length
  return { runs: runs.length - others, failed, others }
}

/**
 * `bad` if the ends have different failure rates, in either direction. Every later verdict rests on these rates, so the
 * runs go on after `attribute` has decided, until the odds are high or the last look has come.
 */
export function decideRateEnds({ good, bad }: Ends, isLastLook: boolean): RateDecision {
  const { status } = attribute({ base: good, candidate: bad })
  const odds = Math.exp(logEvidence([good]) + logEvidence([bad]) - logEvidence([good, bad]))
  const isDecided = (status === 'new' || status === 'fixed') && (isLastLook || odds >= ODDS.early)
  return isDecided ? { verdict: 'bad', confidence: 1 - 1 / (1 + odds) } : UNDECIDED
}

function decisionAt(
  verdict: RateDecision['verdict'],
  logOdds: number,
  isLastLook: boolean,
): RateDecision | undefined {
  const odds = Math.exp(logOdds)
  return odds >= ODDS[isLastLook ? 'last' : 'early']
    ? { verdict, confidence: 1 - 1 / (1 + odds) }
    : undefined
}

/** `good` and `bad` name the end that the commit is like. All commits that were judged so far count for their end. */
export function decideRate(
  commit: SoughtRuns,
  search: RateSearch,
  isLastLook: boolean,
): RateDecision {
  const samples = samplesOf(search)
  const fitWith = (end: BisectionStep['verdict']): number => {
    const alike = samples.filter(({ verdict }) => verdict === end)
    return logEvidence([...alike, commit]) - logEvidence(alike)
  }
  const logOdds = fitWith('bad') - fitWith('good')
  const decision = decisionAt(logOdds > 0 ? 'bad' : 'good', Math.abs(logOdds), isLastLook)
  if (decision && (isLastLook || commit.runs >= RUNS_MIN)) return decision
  const isHidden = isLastLook
    ? commit.others > commit.runs
    : commit.runs === 0 && commit.others >= RUNS_MIN
  return isHidden ? { verdict: 'skipped', confidence: null } : UNDECIDED
}

type RateSearch = Pick<Bisection, 'steps' | 'case'>
/** GOOD's samples have no `sha`. */
type Sample = Proportion & Pick<BisectionStep, 'verdict'> & { readonly sha?: string }

/** Every run that counts, by commit. Empty if the search is for a metric. */
export function samplesOf({ steps, case: search }: RateSearch): Sample[] {
  const measured = steps.filter(({ sameAs }) => sameAs === undefined)
  const ofGood = [search?.good, ...measured.map(({ matching }) => matching?.base)]
  return [
    ...ofGood.flatMap((runs): Sample[] => (runs ? [{ ...runs, verdict: 'good' }] : [])),
    ...measured.flatMap(({ sha, verdict, caseRuns, matching }): Sample[] => {
      const runs = caseRuns ?? matching?.candidate
      return runs && verdict !== 'skipped' ? [{ ...runs, verdict, sha }] : []
    }),
  ]
}

/** The logarithm of the probability of these runs, if they all have the same unknown failure rate. */
export function logEvidence(samples: readonly Proportion[]): number {
  const runs = samples.reduce((sum, one) => sum + one.runs, 0)
  const failed = samples.reduce((sum, one) => sum + one.failed, 0)
  let log = Math.log(1 - NEVER_FAILS)
  // Each run is predicted from those before it. The order does not matter, so the failures come first.
  for (let run = 0; run < runs; run++)
    log += Math.log(((run < failed ? run : run - failed) + 0.5) / (run + 1))
  return failed === 0 ? Math.log(NEVER_FAILS + Math.exp(log)) : log
}
