/**
 * Finds the commit at which a conformance case starts or stops failing. Each commit runs the case with a few seeds, and
 * with more while it is unclear which end it is like. The ends then get more runs too.
 */

import { join } from 'node:path'
import { lookSchedule } from '../../../analysis/bisect/decide.ts'
import {
  countSought,
  decideRate,
  decideRateEnds,
  failuresNamed,
  failuresToFollow,
  otherFailureIn,
  type SearchedRun,
  shows,
} from '../../../analysis/bisect/failure-search.ts'
import type { Schedule } from '../../../analysis/check/random/schedule.ts'
import type { Judgement } from '../../../analysis/check/result.ts'
import { DEFAULT_MARGIN } from '../../../analysis/compare/metrics/judge.ts'
import type { CaseName, RANDOM } from '../../../analysis/conformance/guarantees.ts'
import {
  hidesOthers,
  isRelative,
  likenessOf,
} from '../../../analysis/judgement/failures/failure.ts'
import type { Bisection, BisectionCommit, CaseRuns } from '../../../analysis/records/bisection.ts'
import type { StoredFailure } from '../../../analysis/records/failures.ts'
import { UnmeasurableError } from '../../building/checkout/build-checkout.ts'
import type { Revision } from '../../building/checkout/revision.ts'
import { repeatCase } from '../../check/check.ts'
import type { CasePlan } from '../../check/plan.ts'
import type { RandomSide } from '../../check/random/runner.ts'
import { UserError } from '../../machine/errors.ts'
import type { Context } from '../../measurements/experiment/engine.ts'
import { pinConditions } from '../../measurements/experiment/storage.ts'
import { seedOf } from '../../measurements/experiment/trial.ts'
import type { Build } from '../../measurements/sides/side.ts'
import {
  openRange,
  readBisection,
  reopened,
  revisionOf,
  type StepResult,
  searchCommits,
  storeBisection,
} from '../search-commits.ts'
import { findSchedule, type RepeatedRun, repeatSchedule } from './bisect-schedule.ts'

export type CommitPlan = Omit<CasePlan, 'resultsDir' | 'tracesDir'> & {
  readonly build: Build
  readonly side: RandomSide
}

export type CaseBisectRequest = Context &
  Pick<CasePlan, 'resultsDir' | 'tracesDir' | 'resumed'> & {
    /** Git refs. */
    readonly good: string
    readonly bad: string
    readonly repositoryFolder: string
    readonly name: CaseName | typeof RANDOM
    /** Only for the random case. Without a schedule, it first searches BAD for one. */
    readonly random?: { readonly schedule: Schedule | undefined; readonly budgetMs: number }
    /** The most runs per commit. */
    readonly runs: number
    /** Builds the commit as the schedule needs it. Throws `UnmeasurableError` if the commit is at fault. */
    planFor(revision: Revision, schedule?: Schedule): Promise<CommitPlan>
  }

/** Enough runs to decide a case that always fails at one end and never at the other. */
const FIRST_RUNS = 8

export async function bisectCase(
  request: CaseBisectRequest,
): Promise<{ readonly result: Bisection; readonly folder: string }> {
  const { name, runs, resumed } = request
  const { good, range, contents } = await openRange(request.repositoryFolder, request)
  const goodPlan = await request.planFor(good)
  const { run, limits, simulation, build } = goodPlan
  const search = { name, isSimulated: simulation !== undefined }
  const options = { ...limits, preset: run.preset, protocol: run.protocol, warmupMs: run.warmupMs }
  const looks = lookSchedule(Math.min(FIRST_RUNS, runs), runs)
  const bisection: Bisection = resumed
    ? reopened(await readBisection(resumed))
    : {
        ...range,
        metric: name,
        case: search,
        margin: DEFAULT_MARGIN,
        looks,
        seed: run.seed,
        options,
      }
  const folder = resumed ?? join(request.resultsDir, bisection.id)
  const ends = { good: range.good.sha, bad: range.bad.sha }
  const settings = {
    ...options,
    ...ends,
    case: name,
    simulate: search.isSimulated,
    runs,
    seed: run.seed,
  }
  await pinConditions(folder, { programs: { GOOD: build.fingerprint }, settings }, request)
  await storeBisection(folder, bisection)
  const plans = new Map([[good.checkout, goodPlan]])
  const planFor = async (revision: Revision, followed?: Schedule): Promise<CommitPlan> => {
    const plan = plans.get(revision.checkout) ?? (await request.planFor(revision, followed))
    plans.set(revision.checkout, plan)
    return plan
  }
  const folders = { resultsDir: folder, tracesDir: join(request.tracesDir, bisection.id) }
  const schedule =
    request.random &&
    (await findSchedule(
      request.random,
      { ...goodPlan, ...folders },
      () => planFor(revisionOf(range.bad)),
      request,
    ))
  if (request.random && schedule === undefined) {
    const reason = `${range.bad.name}: within its --budget, the random case found no failure that ${range.good.name} lacks`
    if (!request.signal.aborted) Object.assign(bisection, { outcome: 'undecided', reason })
    await storeBisection(folder, bisection)
    return { result: bisection, folder }
  }
  const judged = new Map<string, readonly RepeatedRun[]>()
  const repeat: Repeat = async (commit, count) => {
    const { sha } = commit
    const earlier = judged.get(sha) ?? []
    if (earlier.length >= count || request.signal.aborted) return earlier
    const plan = await planFor(revisionOf(commit), schedule)
    // Commits that shared their seeds would repeat each other's luck, and their runs would not be independent.
    const seed = seedOf(run.seed, Number.parseInt(sha.slice(0, 6), 16))
    const resultsDir = join(folder, sha.slice(0, 12))
    const tracesDir = join(folders.tracesDir, sha.slice(0, 12))
    const seeded = { ...plan, run: { ...plan.run, seed }, resultsDir, tracesDir }
    request.observer.note(`Running ${name} ${count} times at ${sha.slice(0, 8)}.`)
    const judgements = await (schedule
      ? repeatSchedule(schedule, earlier, count, seeded, request)
      : repeatCase(name as CaseName, count, seeded, request).then((runs) => runs.map(repeatedCase))
    ).catch((error) => {
      // Both ends have started on this machine, so another commit that does not start is at fault.
      if (!(error instanceof UserError) || Object.values(ends).includes(sha)) throw error
      throw new UnmeasurableError(error.message, { cause: error })
    })
    judged.set(sha, judgements)
    return judgements
  }
  const judge = {
    good: build,
    ...contents,
    build: async (revision: Revision) => (await planFor(revision, schedule)).build,
    measure: ({ revision: { checkout: sha, subject } }: Build) =>
      judgeCommit({ sha, subject }, bisection, repeat, request.signal, schedule?.signature),
  }
  await searchCommits(bisection, folder, judge, request)
  return { result: bisection, folder }
}

/** Returns the judgements of at least `count` runs at a commit. */
type Repeat = (commit: BisectionCommit, count: number) => Promise<readonly RepeatedRun[]>

/** Runs the case at a commit until it has a verdict. It also updates the stored runs of GOOD and BAD. */
async function judgeCommit(
  commit: BisectionCommit,
  bisection: Bisection,
  repeat: Repeat,
  signal: AbortSignal,
  sought: string | undefined,
): Promise<StepResult> {
  const { looks, steps } = bisection
  const [endsStep] = steps
  const search = bisection.case as NonNullable<Bisection['case']>
  for (const count of looks) {
    const judged: (readonly RepeatedRun[])[] = []
    const isStored = endsStep && search.good && Math.min(search.good.runs, endsStep.blocks) >= count
    const measured = isStored ? [commit] : [commit, bisection.good, bisection.bad]
    for (const one of measured) {
      const judgements = await repeat(one, count)
      if (signal.aborted) return undefined
      judged.push(judgements)
    }
    const isLast = count === looks.at(-1)
    if (!endsStep) follow(bisection, sought, judged[1] ?? [], judged[2] ?? [], isLast)
    const signatures = bisection.signatures ?? []
    const counted = judged.map((runs) => runs.filter((run) => isEvidence(run, bisection)))
    for (const [at, runs] of judged.entries()) {
      const where = measured[at]?.sha.slice(0, 8)
      const starved = runs.filter(
        (run) => run.reason === 'cpu-shortage' && !isEvidence(run, bisection),
      )
      if (2 * starved.length > runs.length)
        return { outcome: 'undecided', reason: `${where}: ${starved[0]?.observed}` }
      if (counted[at]?.length === 0)
        throw new UnmeasurableError(`the case is inconclusive at ${where}: ${runs[0]?.observed}`)
    }
    const [ofCommit = [], ofGood = [], ofBad = []] = counted
    if (!isStored) {
      search.good = countCaseRuns(ofGood, signatures)
      const caseRuns = countCaseRuns(ofBad, signatures)
      Object.assign(endsStep ?? {}, { caseRuns, blocks: caseRuns.runs })
    }
    const caseRuns = countCaseRuns(ofCommit, signatures)
    const decision = endsStep
      ? decideRate(countSought(ofCommit, signatures), bisection, isLast)
      : decideCaseEnds(search.good as CaseRuns, caseRuns, count, isLast)
    const figures = { blocks: caseRuns.runs, change: null, interval: null, caseRuns }
    const similar = renamedIn(ofCommit, await repeat(bisection.good, 0), signatures)
    // Calling this commit good could blame a later one that has only renamed a function.
    if (
      endsStep &&
      caseRuns.failed === 0 &&
      similar &&
      (isLast || decision.verdict !== 'undecided')
    ) {
      const reason = `it may have the same failure under another name: ${similar.signature}`
      return { sha: commit.sha, verdict: 'skipped', confidence: null, ...figures, reason }
    }
    if (decision.verdict === 'undecided' && !isLast) continue
    const other = ofCommit.find((run) => run.isCutShort && !shows(run, signatures))
    const reason =
      decision.verdict === 'skipped' ? `it fails in another way: ${other?.observed}` : null
    const others = otherFailureIn(counted.flat(), signatures)
    return { sha: commit.sha, ...decision, ...figures, reason, ...others }
  }
  return undefined
}

/** The ends are alike if both always fail, or if neither has failed by the last look. */
function decideCaseEnds(good: CaseRuns, bad: CaseRuns, count: number, isLast: boolean) {
  const failed = good.failed + bad.failed
  const areAlike = failed === good.runs + bad.runs || (failed === 0 && isLast)
  return areAlike && Math.min(good.runs, bad.runs) > count / 2
    ? ({ verdict: 'good', confidence: null } as const)
    : decideRateEnds({ good, bad }, isLast)
}

/**
 * Chooses the schedule's own failure, or else that of whichever end fails more often. A schedule's signature may be rare, so it is
 * given up only if neither end has shown it by the last look. Early releases gave some failures other signatures.
 */
function follow(
  bisection: Bisection,
  sought: string | undefined,
  good: readonly SearchedRun[],
  bad: readonly SearchedRun[],
  isLastLook: boolean,
): void {
  const rateOf = (runs: readonly SearchedRun[]): number =>
    runs.filter(({ shown }) => shown.length > 0).length / runs.length
  const ofEnds =
    rateOf(bad) >= rateOf(good) ? failuresToFollow(bad, good) : failuresToFollow(good, bad)
  const named = sought === undefined ? undefined : failuresNamed(sought, [...bad, ...good])
  const followed = named && (named.length > 0 || !isLastLook) ? named : ofEnds
  const signatures = followed.map(({ signature }) => signature)
  bisection.signatures = signatures.length === 0 && sought !== undefined ? [sought] : signatures
  bisection.sought = followed
}

/** A shortage of CPU excuses missed deadlines, so such a run says nothing about those. It would have shown any other failure. */
function isEvidence({ result, reason }: Judgement, { sought = [] }: Bisection): boolean {
  const needsNoDeadline =
    sought.length > 0 && sought.every(({ kind }) => kind !== 'missed-expectation')
  return result !== 'inconclusive' || (reason === 'cpu-shortage' && needsNoDeadline)
}

/** A failure that GOOD lacks, and that may be a sought one under another name. */
function renamedIn(
  runs: readonly SearchedRun[],
  ofGood: readonly SearchedRun[],
  signatures: readonly string[],
): StoredFailure | undefined {
  return runs
    .flatMap(({ shown }) => shown)
    .filter(({ signature }) => !ofGood.some((run) => shows(run, [signature])))
    .find((one) =>
      signatures.some((signature) => likenessOf({ ...one, signature }, one) !== 'different'),
    )
}

/** A fixed case ends at its first missed expectation. */
function repeatedCase(judgement: Judgement): RepeatedRun {
  const shown = (judgement.shown ?? []).filter(({ kind }) => !isRelative(kind))
  const isCutShort = shown.some(({ kind }) => hidesOthers(kind) || kind === 'missed-expectation')
  return { ...judgement, shown, isCutShort }
}

function countCaseRuns(repeated: readonly RepeatedRun[], signatures: readonly string[]): CaseRuns {
  const { runs, failed } = countSought(repeated, signatures)
  const found = repeated.flatMap((run) => {
    const failure = run.shown.find((one) => shows({ ...run, shown: [one] }, signatures))
    if (failure === undefined) return []
    // A run is described by its worst failure, which need not be the sought one.
    const observed = run.signature === failure.signature ? run.observed : failure.signature
    return { kind: failure.kind, observed }
  })
  const exited = found.filter(({ kind }) => kind === 'exit' || kind === 'exit-on-stop').length
  return { runs, failed, exited, observed: found[0]?.observed ?? null }
}
