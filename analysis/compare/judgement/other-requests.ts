/** An inferred RTT may be of a request that is not the probe. Its ✓ then needs the other kinds of request to be judged too. */
import { median } from 'simple-statistics'
import { hasUntimedMessages, type InferredRun } from '../../judgement/findings/rtt-limit.ts'
import { isFrom } from '../../metrics/catalogue.ts'
import type { Comparison, SideFinding } from '../../records/comparison.ts'
import { isNotWorse } from '../metrics/leaning.ts'

/** A rare kind is noticed in only some runs, and a single run may show one by chance. */
const RUN_SHARE_MIN = 0.25
/** The tail of a few requests is noisy, so it counts only if it grows by both this ratio and this time. */
const [TAIL_RATIO, TAIL_GROWTH_S] = [2, 0.001]

/** The metric covers only the median of the slowest other kind, and only if the base has one too. */
export function otherRequestFindings(
  { metrics, options, verdict }: Pick<Comparison, 'metrics' | 'options' | 'verdict'>,
  {
    base,
    candidate,
  }: { readonly base: readonly InferredRun[]; readonly candidate: readonly InferredRun[] },
): SideFinding[] {
  if (verdict === 'regression' || !options.primary.some((id) => isFrom(id, 'rtt'))) return []
  const slowest = metrics.find(({ metric }) => metric === 'otherRequests.p50')
  const isJudged =
    slowest !== undefined &&
    !hasLongerTail(base, candidate) &&
    (slowest.verdict !== 'inconclusive' || isNotWorse(slowest))
  return unjudgedRequests(candidate, Number(isJudged))
}

/** The finding for runs that have untimed messages, leftover requests, or more than `judgedCount` other kinds of request. */
export function unjudgedRequests(runs: readonly InferredRun[], judgedCount = 0): SideFinding[] {
  const withMore = runs.filter(
    (run) => (run.otherRequests?.length ?? 0) > judgedCount || hasUntimedMessages(run),
  )
  // No metric judges leftover requests, and a probe among them may be too rare to occur in many runs.
  const hasLeftovers = runs.some(({ leftoverRequests }) => leftoverRequests !== undefined)
  if (!hasLeftovers && withMore.length < Math.max(1, RUN_SHARE_MIN * runs.length)) return []
  return [
    {
      code: 'requests-unjudged',
      message: 'other messages could be probes, and their RTT was not judged',
      advice: 'Give the adapter patterns.rtt or a decoder.',
    },
  ]
}

function hasLongerTail(base: readonly InferredRun[], candidate: readonly InferredRun[]): boolean {
  const tailsOf = (runs: readonly InferredRun[]): number[] =>
    runs.flatMap(({ otherRequests }) => otherRequests?.[0]?.tail?.p95 ?? [])
  const [beforeS, afterS] = [tailsOf(base), tailsOf(candidate)]
  if (beforeS.length === 0 || afterS.length === 0) return false
  const usualS = median(beforeS)
  return median(afterS) > Math.max(TAIL_RATIO * usualS, usualS + TAIL_GROWTH_S)
}
