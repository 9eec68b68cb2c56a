/**
 * Counts the failures of each side by signature, and asks `attribute` about each. Counting only failed runs would let a
 * new failure hide in runs that an old one fails anyway.
 */
import type { FailureTally, StoredFailure } from '../../records/failures.ts'
import type { Proportion } from '../../statistics/fisher.ts'
import { attribute, type FailureBlame, type FailureRates } from './attribute.ts'
import { hidesOthers, likenessOf, severityOf } from './failure.ts'

export type AttributedFailure = FailureBlame & {
  /** One failure, or a group: one bug can fail in several ways, each of them too rare to be blamed alone. */
  readonly of: StoredFailure | 'all' | 'exits'
  readonly candidate: Proportion
  readonly base: Proportion
  /** The base's failure is only probably the same. */
  readonly isProbable: boolean
}

type Shown = NonNullable<FailureTally['shown']>

/** How many runs showed each signature, worst first. `runs` has the failures of each run. */
export function countShown(runs: readonly (readonly StoredFailure[])[]): Shown {
  return [...Map.groupBy(runs.flat(), ({ signature }) => signature).values()]
    .map((all) => ({
      ...(all[0] as StoredFailure),
      hasStack: all.every(({ hasStack }) => hasStack),
      runs: all.length,
    }))
    .sort((a, b) => severityOf(a.kind) - severityOf(b.kind))
}

/**
 * The candidate's signatures, worst first, and then the groups. The test of all failures is the command's own, and has
 * its `rank`. The others share a further error rate of the same order, with most of it for the most frequent signature.
 */
export function attributeTallies(
  candidate: FailureTally,
  base: FailureTally,
  { rank = 1, runsMax }: Pick<FailureRates, 'rank' | 'runsMax'> = {},
): AttributedFailure[] {
  const exitsOf = ({ runs, exited }: FailureTally): Proportion => ({ runs, failed: exited })
  const allOf = ({ runs, failed }: FailureTally): Proportion => ({ runs, failed })
  const bySignature = (candidate.shown ?? []).map((failure) => ({
    of: failure,
    candidate: { runs: candidate.runs, failed: failure.runs },
    ...countInBase(failure, candidate.shown ?? [], base),
  }))
  const exits = {
    of: 'exits' as const,
    candidate: exitsOf(candidate),
    base: exitsOf(base),
    isProbable: false,
  }
  const all = {
    of: 'all' as const,
    candidate: allOf(candidate),
    base: allOf(base),
    isProbable: false,
  }
  const order = [all, ...byFrequency(bySignature), exits]
  return [...bySignature, exits, all].map((counts) => ({
    ...counts,
    ...attribute({ ...counts, rank: rank * (order.indexOf(counts) + 1), runsMax }),
  }))
}

/**
 * Orders tests for their ranks. The total of both sides says nothing about which side is worse, so this order does not
 * bias the tests. What every run of both sides shows can never be blamed, and comes last.
 */
export function byFrequency<Counts extends Pick<FailureRates, 'base' | 'candidate'>>(
  tests: readonly Counts[],
): Counts[] {
  const totalOf = ({ base, candidate }: Counts): number => {
    const failed = base.failed + candidate.failed
    return failed === base.runs + candidate.runs ? 0 : failed
  }
  return tests.toSorted((a, b) => totalOf(b) - totalOf(a))
}

/**
 * A signature that only the base has may be this failure under an earlier name, and then counts as it. If not, and it
 * ended its runs, those could not have shown this failure: a commit that fixes a crash is not to blame for what that
 * crash has hidden.
 */
function countInBase(
  failure: StoredFailure,
  ofCandidate: Shown,
  base: FailureTally,
): Pick<AttributedFailure, 'base' | 'isProbable'> {
  const shown = base.shown ?? []
  const runsOf = (some: Shown): number => some.reduce((sum, { runs }) => sum + runs, 0)
  const vanished = shown.filter(
    (one) => !ofCandidate.some((own) => own.signature === one.signature),
  )
  const matches = shown.filter(
    (one) =>
      one.signature === failure.signature ||
      (vanished.includes(one) && likenessOf(one, failure) !== 'different'),
  )
  const failed = Math.min(base.runs, runsOf(matches))
  const hidden = runsOf(vanished.filter((one) => !matches.includes(one) && hidesOthers(one.kind)))
  return {
    base: { runs: Math.max(failed, base.runs - hidden), failed },
    isProbable: matches.length > 0 && !matches.some((one) => likenessOf(one, failure) === 'same'),
  }
}
