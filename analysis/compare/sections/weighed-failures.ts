/**
 * Attributes the failures that `compare --all` weighs: false positives and logged errors. They are ordinary under
 * faults, so only a difference between the sides counts.
 */

import { attribute, type FailureBlame } from '../../judgement/failures/attribute.ts'
import { causeOf, type Failure, likenessOf } from '../../judgement/failures/failure.ts'
import { byFrequency } from '../../judgement/failures/failure-tally.ts'
import { failuresOf } from '../../judgement/failures/failures-of.ts'
import { loggedErrors } from '../../judgement/failures/reported-failures.ts'
import { isRewording } from '../../judgement/failures/rewording.ts'
import type { StoredFailure } from '../../records/failures.ts'
import { effectOf } from '../../records/findings/finding.ts'
import type { MemberError } from '../../records/member-errors.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { fisherP, type Proportion } from '../../statistics/fisher.ts'
import { STAGES, type StageName } from './checks.ts'
import type { Blocks } from './judge-metrics.ts'

/** How many runs of each side had a failure. If they are of several stages, `stage` is the one that had most. */
type StageCounts = {
  readonly stage: StageName
  readonly base: Proportion
  readonly candidate: Proportion
}

export type WeighedFailure = StageCounts &
  Pick<FailureBlame, 'status'> & {
    readonly failure: Failure
    /** The error of the base that this one seems to replace. */
    readonly rewords: string | undefined
  }

type BlocksByStage = ReadonlyMap<StageName, Blocks>
type Listed = Record<keyof Blocks, readonly (readonly Failure[])[]> & { readonly stage: StageName }

/** The candidate's failures, the most significant difference first. */
export function weighFailures(measured: BlocksByStage): WeighedFailure[] {
  const listed = [...measured].map(([stage, { base, candidate }]) => ({
    stage,
    base: base.map(weighedIn),
    candidate: candidate.map(weighedIn),
  }))
  const all = listed.flatMap(({ candidate }) => candidate.flat())
  const failures = [...new Map(all.map((one) => [one.signature, one])).values()]
  const tests = failures.map((failure) => {
    const byStage = listed.map((stage) => countIn(stage, failure))
    return { failure, byStage, ...totalOf(byStage) }
  })
  const reworded = rewordings(measured)
  return byFrequency(tests)
    .map(({ failure, byStage, ...total }, index): WeighedFailure => {
      // A failure may need a crash or a load, or be rare in every stage.
      const counts = [total, ...byStage].reduce((best, one) => (pOf(one) < pOf(best) ? one : best))
      const { status } = attribute({
        ...counts,
        // The failed runs of the stages are the first tests.
        rank: STAGES.length + index + 1,
        isRelative: true,
      })
      const rewords = failure.kind === 'logged-error' ? reworded.get(causeOf(failure)) : undefined
      return { ...counts, failure, rewords, status: rewords === undefined ? status : 'known' }
    })
    .sort((a, b) => pOf(a) - pOf(b))
}

function weighedIn(record: RunRecord): Failure[] {
  return failuresOf(record, 'compare').filter(({ kind }) => effectOf(kind, 'compare') === 'weigh')
}

function countIn({ stage, base, candidate }: Listed, failure: StoredFailure): StageCounts {
  const count = (runs: Listed['base']): Proportion => ({
    runs: runs.length,
    failed: runs.filter((shown) => shown.some((one) => likenessOf(one, failure) === 'same')).length,
  })
  return { stage, base: count(base), candidate: count(candidate) }
}

function totalOf(byStage: readonly StageCounts[]): StageCounts {
  const total = (side: keyof Blocks): Proportion => ({
    runs: byStage.reduce((sum, one) => sum + one[side].runs, 0),
    failed: byStage.reduce((sum, one) => sum + one[side].failed, 0),
  })
  const [most] = byStage.toSorted((a, b) => b.candidate.failed - a.candidate.failed)
  return { stage: most?.stage ?? 'steady', base: total('base'), candidate: total('candidate') }
}

function pOf({ base, candidate }: StageCounts): number {
  return fisherP(candidate, base)
}

/** By the signature of an error that only the candidate logs, the vanished one that it rewords. Each excuses one. */
function rewordings(measured: BlocksByStage): Map<string, string> {
  const errorsOf = (side: keyof Blocks): Map<string, MemberError[]> =>
    Map.groupBy(
      [...measured.values()].flatMap((blocks) => blocks[side].flatMap(loggedErrors)),
      ({ signature }) => signature,
    )
  const [before, after] = [errorsOf('base'), errorsOf('candidate')]
  const vanished = new Map([...before].filter(([signature]) => !after.has(signature)))
  const pairs = new Map<string, string>()
  for (const [signature, added] of after) {
    if (before.has(signature)) continue
    const [former] = [...vanished].find(([, earlier]) => isRewording(added, earlier)) ?? []
    if (former === undefined) continue
    pairs.set(signature, former)
    vanished.delete(former)
  }
  return pairs
}
