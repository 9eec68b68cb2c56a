/** An inferred RTT may be of a request that is not the probe. Its ✓ then needs the other kinds of request to be judged too. */
import { median } from 'simple-statistics'
import { hasUntimedMessages, type InferredRun } from '../../judgement/findings/rtt-limit.ts'
import { isFrom } from '../../metrics/catalogue.ts'
import type { Comparison, SideFinding } from '../../records/comparison.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { isNotWorse } from '../metrics/leaning.ts'

type Run = InferredRun & Partial<Pick<RunRecord, 'rtt'>>
type Runs = { readonly base: readonly Run[]; readonly candidate: readonly Run[] }

/** A rare kind is noticed in only some runs, and a single run may show one by chance. */
const RUN_SHARE_MIN = 0.25
/** The tail of a few requests is noisy, so it counts only if it grows by both this ratio and this time. */
const [TAIL_RATIO, TAIL_GROWTH_S] = [2, 0.001]
/** On a busy machine, a prompt state sync takes up to this much longer than a probe. */
const LEFTOVER_EXCESS_S = 0.005

/** The metric covers only the median of the slowest other kind, and only if the base has one too. */
export function otherRequestFindings(
  { metrics, options, verdict }: Pick<Comparison, 'metrics' | 'options' | 'verdict'>,
  runs: Runs,
): SideFinding[] {
  if (verdict === 'regression' || !options.primary.some((id) => isFrom(id, 'rtt'))) return []
  const slowest = metrics.find(({ metric }) => metric === 'otherRequests.p50')
  const isJudged =
    slowest !== undefined &&
    !hasLongerTail(runs) &&
    (slowest.verdict !== 'inconclusive' || isNotWorse(slowest))
  return unjudgedRequests(runs, Number(isJudged))
}

/** The finding for a candidate that has untimed messages, slow leftover requests, or more than `judgedCount` other kinds of request. */
export function unjudgedRequests(runs: Runs, judgedCount = 0): SideFinding[] {
  const withMore = runs.candidate.filter(
    (run) => (run.otherRequests?.length ?? 0) > judgedCount || hasUntimedMessages(run),
  )
  const isCommon = withMore.length >= Math.max(1, RUN_SHARE_MIN * runs.candidate.length)
  if (!isCommon && !hasSlowLeftovers(runs)) return []
  return [
    {
      code: 'requests-unjudged',
      message: 'other messages could be probes, and their RTT was not judged',
      advice: 'Give the adapter patterns.rtt or a decoder.',
    },
  ]
}

function hasLongerTail({ base, candidate }: Runs): boolean {
  const tailsOf = (runs: readonly InferredRun[]): number[] =>
    runs.flatMap(({ otherRequests }) => otherRequests?.[0]?.tail?.p95 ?? [])
  const [beforeS, afterS] = [tailsOf(base), tailsOf(candidate)]
  if (beforeS.length === 0 || afterS.length === 0) return false
  return hasGrown(median(beforeS), median(afterS))
}

/**
 * Only the longest of a run's leftover requests is known. It says little about a probe among them if it is long, even if
 * it was as long in the base. If the base has no such requests, its longest RTT stands in for them.
 */
function hasSlowLeftovers({ base, candidate }: Runs): boolean {
  const longestOf = (runs: readonly Run[]): number[] =>
    runs.flatMap(({ leftoverRequests }) => leftoverRequests?.max ?? [])
  const [ownS, afterS] = [longestOf(base), longestOf(candidate)]
  if (afterS.length === 0) return false
  const slow = candidate.filter(
    ({ leftoverRequests, rtt }) =>
      (leftoverRequests?.max ?? 0) > (rtt?.p50 ?? 0) + LEFTOVER_EXCESS_S,
  )
  if (slow.length >= RUN_SHARE_MIN * afterS.length) return true
  const beforeS = ownS.length > 0 ? ownS : base.flatMap(({ rtt }) => rtt?.max ?? [])
  return beforeS.length > 0 && hasGrown(median(beforeS), median(afterS))
}

function hasGrown(beforeS: number, afterS: number): boolean {
  return afterS > Math.max(TAIL_RATIO * beforeS, beforeS + TAIL_GROWTH_S)
}
