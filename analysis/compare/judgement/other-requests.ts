/** An inferred RTT may be of a request that is not the probe. Its ✓ then needs the other kinds of request to be judged too. */
import { median, quantile } from 'simple-statistics'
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

/** The finding for a candidate that has untimed messages, slower leftover requests, or more than `judgedCount` other kinds of request. */
export function unjudgedRequests(runs: Runs, judgedCount = 0): SideFinding[] {
  const withMore = runs.candidate.filter(
    (run) => (run.otherRequests?.length ?? 0) > judgedCount || hasUntimedMessages(run),
  )
  const isCommon = withMore.length >= Math.max(1, RUN_SHARE_MIN * runs.candidate.length)
  if (!isCommon && !hasSlowerLeftovers(runs)) return []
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

/** A rare probe is in only some runs. If the base has no such requests, its longest RTT stands in for them. */
function hasSlowerLeftovers({ base, candidate }: Runs): boolean {
  const longestOf = (runs: readonly Run[]): number[] =>
    runs.flatMap(({ leftoverRequests }) => leftoverRequests?.max ?? [])
  const [ownS, afterS] = [longestOf(base), longestOf(candidate)]
  const beforeS = ownS.length > 0 ? ownS : base.flatMap(({ rtt }) => rtt?.max ?? [])
  if (beforeS.length === 0 || afterS.length === 0) return false
  return [0.5, 1 - RUN_SHARE_MIN].some((rank) =>
    hasGrown(quantile(beforeS, rank), quantile(afterS, rank)),
  )
}

function hasGrown(beforeS: number, afterS: number): boolean {
  return afterS > Math.max(TAIL_RATIO * beforeS, beforeS + TAIL_GROWTH_S)
}
