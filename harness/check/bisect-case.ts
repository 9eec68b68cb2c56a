/**
 * Finds the commit at which a conformance case starts or stops failing. Each commit runs the case with a few seeds, and
 * with more while it is unclear which end it is like. The ends then get more runs too.
 */
import { join } from 'node:path'
import type { CaseName } from '../../analysis/conformance/guarantees.ts'
import type { Judgement } from '../../analysis/conformance/result.ts'
import { DEFAULT_MARGIN } from '../../analysis/metrics/comparison/judge.ts'
import type { Bisection, BisectionCommit, CaseRuns } from '../../analysis/records/bisection.ts'
import { decideCaseCommit, decideCaseEnds } from '../../analysis/searches/bisection/case-search.ts'
import { conclude } from '../../analysis/searches/bisection/conclude.ts'
import { lookSchedule, planLooks } from '../../analysis/searches/bisection/decide.ts'
import type { Context } from '../experiment/engine.ts'
import { pinConditions } from '../experiment/storage.ts'
import { UserError } from '../machine/errors.ts'
import { readBisection } from '../measurements/bisect/bisect.ts'
import {
  openRange,
  revisionOf,
  type StepResult,
  searchCommits,
} from '../measurements/bisect/search-commits.ts'
import { UnmeasurableError } from '../measurements/building/build-checkout.ts'
import type { Revision } from '../measurements/building/revision.ts'
import { writeStored } from '../records/store/json-files.ts'
import { BISECTION_FILE } from '../records/store/recorded-folders.ts'
import type { Fingerprint } from '../subjects/fingerprint.ts'
import { repeatCase } from './check.ts'
import type { CasePlan } from './plan.ts'

export type CommitPlan = Omit<CasePlan, 'resultsDir' | 'tracesDir'> & {
  readonly fingerprint: Fingerprint
}

export type CaseBisectRequest = Context &
  Pick<CasePlan, 'resultsDir' | 'tracesDir' | 'resumed'> & {
    /** Git refs. */
    readonly good: string
    readonly bad: string
    readonly repositoryFolder: string
    readonly name: CaseName
    /** The most runs per commit. */
    readonly runs: number
    /** Builds the commit. Throws `UnmeasurableError` if the commit is at fault. */
    planFor(revision: Revision): Promise<CommitPlan>
  }

/** Enough runs to decide a case that always fails at one end and never at the other. */
const FIRST_RUNS = 8

export async function bisectCase(
  request: CaseBisectRequest,
): Promise<{ readonly result: Bisection; readonly folder: string }> {
  const { name, runs, resumed } = request
  const { good, range } = await openRange(request.repositoryFolder, request)
  const goodPlan = await request.planFor(good)
  const { run, limits, simulation, fingerprint } = goodPlan
  const search = { name, isSimulated: simulation !== undefined }
  const options = { ...limits, preset: run.preset, protocol: run.protocol, warmupMs: run.warmupMs }
  const looks = lookSchedule(Math.min(FIRST_RUNS, runs), runs)
  const { reason: _, ...stored }: Bisection = resumed
    ? await readBisection(resumed)
    : {
        ...range,
        metric: name,
        case: search,
        margin: DEFAULT_MARGIN,
        looks,
        seed: run.seed,
        options,
      }
  const bisection = { ...stored, ...conclude(stored) }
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
  await pinConditions(folder, { programs: { GOOD: fingerprint }, settings }, request)
  await writeStored(folder, BISECTION_FILE, bisection)
  const plans = new Map([[good.checkout, goodPlan]])
  const judged = new Map<string, readonly Judgement[]>()
  const repeat: Repeat = async (commit, count) => {
    const { sha } = commit
    const earlier = judged.get(sha) ?? []
    if (earlier.length >= count || request.signal.aborted) return earlier
    const plan = plans.get(sha) ?? (await request.planFor(revisionOf(commit)))
    plans.set(sha, plan)
    const resultsDir = join(folder, sha.slice(0, 12))
    const tracesDir = join(request.tracesDir, bisection.id, sha.slice(0, 12))
    request.observer.note(`Running ${name} ${count} times at ${sha.slice(0, 8)}.`)
    const judgements = await repeatCase(
      name,
      count,
      { ...plan, resultsDir, tracesDir },
      request,
    ).catch((error) => {
      // Both ends have started on this machine, so another commit that does not start is at fault.
      if (!(error instanceof UserError) || Object.values(ends).includes(sha)) throw error
      throw new UnmeasurableError(error.message, { cause: error })
    })
    judged.set(sha, judgements)
    return judgements
  }
  const measure = ({ checkout: sha, subject }: Revision): Promise<StepResult> =>
    judgeCommit({ sha, subject }, bisection, repeat, request.signal)
  await searchCommits(bisection, folder, { measure }, request)
  return { result: bisection, folder }
}

/** Returns the judgements of at least `count` runs at a commit. */
type Repeat = (commit: BisectionCommit, count: number) => Promise<readonly Judgement[]>

/** Also updates the stored runs of both ends. */
async function judgeCommit(
  commit: BisectionCommit,
  bisection: Bisection,
  repeat: Repeat,
  signal: AbortSignal,
): Promise<StepResult> {
  const { commits, looks, steps } = bisection
  const [endsStep] = steps
  let step: StepResult
  for (const look of planLooks(commits.length, looks)) {
    const counts: CaseRuns[] = []
    for (const one of [commit, bisection.good, bisection.bad]) {
      const storedRuns =
        one === bisection.good
          ? bisection.case?.good
          : one === bisection.bad
            ? endsStep?.caseRuns
            : undefined
      if (storedRuns !== undefined && storedRuns.runs >= look.blocks) {
        counts.push(storedRuns)
        continue
      }
      const judgements = await repeat(one, look.blocks)
      if (signal.aborted) return undefined
      const count = countCaseRuns(judgements)
      const starved = judgements.filter(({ reason }) => reason === 'cpu-shortage')
      const where = one.sha.slice(0, 8)
      if (2 * starved.length > judgements.length)
        return { outcome: 'undecided', reason: `${where}: ${starved[0]?.observed}` }
      if (count.runs === 0)
        throw new UnmeasurableError(
          `the case is inconclusive at ${where}: ${judgements[0]?.observed}`,
        )
      counts.push(count)
    }
    const [caseRuns, good, bad] = counts as [CaseRuns, CaseRuns, CaseRuns]
    Object.assign(bisection.case ?? {}, { good })
    Object.assign(endsStep ?? {}, { caseRuns: bad, blocks: bad.runs })
    const isLast = look.blocks === looks.at(-1)
    const decision = endsStep
      ? decideCaseCommit(caseRuns, { good, bad }, look, isLast)
      : decideCaseEnds({ good, bad }, look, isLast)
    const reason = decision.verdict === 'skipped' ? `its members exit: ${caseRuns.observed}` : null
    step = {
      sha: commit.sha,
      ...decision,
      blocks: caseRuns.runs,
      change: null,
      interval: null,
      reason,
      caseRuns,
    }
    if (decision.verdict !== 'undecided') break
  }
  return step
}

/** Inconclusive runs are not counted. */
function countCaseRuns(judgements: readonly Judgement[]): CaseRuns {
  const failures = judgements.filter(({ result }) => result === 'failed')
  return {
    runs: judgements.filter(({ result }) => result !== 'inconclusive').length,
    failed: failures.length,
    exited: failures.filter(({ reason }) => reason === 'exited').length,
    observed: failures[0]?.observed ?? null,
  }
}
