/** Applies `attribute` to the runs of one fixed case at a commit and at its base, and says how many more it needs. */
import { attribute } from '../judgement/failures/attribute.ts'
import { isRelative } from '../judgement/failures/failure.ts'
import {
  type AttributedFailure,
  attributeTallies,
  countShown,
} from '../judgement/failures/failure-tally.ts'
import type { FailureTally } from '../records/failures.ts'
import type { Proportion } from '../statistics/fisher.ts'
import { type Attribution, type Judgement, storedStatusOf } from './result.ts'

type Runs = readonly Pick<Judgement, 'result' | 'reason' | 'shown'>[]

export type AttributedCase = {
  /** Undefined if there is nothing to report. Until `runsWanted` is undefined, it is provisional. */
  readonly attribution: Attribution | undefined
  /** The runs that each side needs before the next look, including those that it has. */
  readonly runsWanted: number | undefined
}

/** `round` runs fit into one round of repeats. A simulation gets up to `simulatedFactor` times its first runs. */
const RUNS = { round: 6, max: 24, simulatedFactor: 4 }
/** Every round waits for its slowest run, so a round adds at least this share. */
const GROWTH_MIN = 1.25

/** `firstRuns` is the number of runs per side before any repeat. The case is the `rank`-th that its check tests. */
export function attributeRuns(runs: Runs, baseRuns: Runs, firstRuns = 1, rank = 1): AttributedCase {
  const tried = Math.min(runs.length, baseRuns.length)
  const runsMax = Math.max(RUNS.max, RUNS.simulatedFactor * firstRuns)
  const [commit, base] = [tallyOf(runs), tallyOf(baseRuns)]
  const attributed = attributeTallies(commit, base, { rank, runsMax })
  const overload = attributeOverload(runs, baseRuns, rank)
  const blamed = [...attributed, overload].find(({ status }) => status === 'new')
  if (blamed !== undefined) return { attribution: stored(blamed, 'new'), runsWanted: undefined }

  const wanted = (needed: number): number | undefined => {
    if (needed === 0 || tried >= runsMax) return undefined
    const enough = Math.max(tried + needed, Math.ceil(GROWTH_MIN * tried))
    return Math.min(enough, Math.max(RUNS.round, 2 * tried), runsMax)
  }
  const all = attributed.find(({ of }) => of === 'all') as AttributedFailure
  if (commit.failed === 0) {
    if (all.status === 'fixed') return { attribution: stored(all, 'fixed'), runsWanted: undefined }
    // A case that is inconclusive on the commit cannot be shown to be fixed.
    const mayBeFixed = commit.runs > 0 && tried < RUNS.round
    const mayOverload = overload.status === 'undecided' && commit.runs === 0 && tried < RUNS.round
    const needed = Math.max(mayBeFixed ? all.runsNeeded : 0, mayOverload ? overload.runsNeeded : 0)
    return { attribution: undefined, runsWanted: wanted(needed) }
  }
  const signatures = attributed.filter(({ of }) => typeof of !== 'string')
  const neededBy = ({ status, runsNeeded, base: ofBase }: AttributedFailure): number => {
    // More runs are useless if those of the base never get far enough.
    if (ofBase.runs === 0 && tried >= RUNS.round) return 0
    if (status !== 'undecided') return runsNeeded
    // One failure among the many first runs of a simulation has not been given a chance to repeat.
    if (tried <= firstRuns && runsNeeded === 0) return tried
    // The test of all failures has the larger error rate, so it may decide sooner.
    return all.status === 'undecided' && all.runsNeeded > 0
      ? Math.min(runsNeeded, all.runsNeeded)
      : runsNeeded
  }
  const open = signatures.find((one) => neededBy(one) > 0)
  const runsWanted = wanted(Math.max(0, ...signatures.map(neededBy)))
  if (open && runsWanted !== undefined)
    return { attribution: stored(open, 'inconclusive'), runsWanted }
  // The commit still has a failure that it has less often than the base.
  const settled = signatures.map((one) => {
    const blame = one.status === 'fixed' ? { ...one, status: 'known' as const } : one
    return stored(one, storedStatusOf(blame, one.isProbable))
  })
  const [attribution] = (['inconclusive', 'flaky', 'known'] as const).flatMap((worst) =>
    settled.filter(({ status }) => status === worst),
  )
  return { attribution, runsWanted: undefined }
}

/** Whether the commit has failed, and some run of either side has not. Only then can chance blame the commit. */
export function isTested(runs: Runs, baseRuns: Runs): boolean {
  const hasFailed = ({ result }: Runs[number]): boolean => result === 'failed'
  return runs.some(hasFailed) && ![...runs, ...baseRuns].every(hasFailed)
}

/** Inconclusive runs are not counted. */
function tallyOf(runs: Runs): FailureTally {
  const decided = runs.filter(({ result }) => result !== 'inconclusive')
  const failed = decided.filter(({ result }) => result === 'failed')
  return {
    runs: decided.length,
    failed: failed.length,
    exited: failed.filter(({ reason }) => reason === 'exited').length,
    shown: countShown(
      failed.map(({ shown = [] }) => shown.filter(({ kind }) => !isRelative(kind))),
    ),
  }
}

/** A run that was short of CPU decides no case, but a commit whose own load keeps causing that is at fault. */
function attributeOverload(runs: Runs, baseRuns: Runs, rank: number): AttributedFailure {
  const of = { kind: 'cpu-overload', signature: 'cpu-overload', hasStack: false } as const
  const countIn = (side: Runs): Proportion => {
    const failed = side.filter(({ shown }) => shown?.some(({ kind }) => kind === of.kind)).length
    const others = side.filter(({ result }) => result !== 'inconclusive').length
    return { runs: Math.min(side.length, failed + others), failed }
  }
  const counts = { candidate: countIn(runs), base: countIn(baseRuns) }
  return { of, ...counts, isProbable: false, ...attribute({ ...counts, rank, isRelative: true }) }
}

function stored(failure: AttributedFailure, status: Attribution['status']): Attribution {
  const { of, candidate, base, isProbable } = failure
  return {
    status,
    signature: typeof of === 'string' ? null : of.signature,
    commit: candidate,
    base,
    ...(isProbable && status === 'flaky' && { isProbable }),
  }
}
