/** An inferred RTT may be of a request that is not the probe. Its ✓ then needs the other kinds of request to be judged too. */
import { median } from 'simple-statistics'
import { isFrom } from '../../metrics/catalogue.ts'
import type { Comparison, SideFinding } from '../../records/comparison.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { isNotWorse } from '../metrics/leaning.ts'

/** A rare kind is noticed in only some runs, and a single run may show one by chance. */
const RUN_SHARE_MIN = 0.25
/** The tail of a few requests is noisy, so it counts only if it grows by both this ratio and this time. */
const [TAIL_RATIO, TAIL_GROWTH_S] = [2, 0.001]

type Run = Pick<RunRecord, 'otherRequests' | 'rttAssumptions'>

/** The metric covers only the median of the slowest other kind, and only if the base has one too. */
export function otherRequestFindings(
  { metrics, options, verdict }: Pick<Comparison, 'metrics' | 'options' | 'verdict'>,
  { base, candidate }: { readonly base: readonly Run[]; readonly candidate: readonly Run[] },
): SideFinding[] {
  if (verdict === 'regression' || !options.primary.some((id) => isFrom(id, 'rtt'))) return []
  const slowest = metrics.find(({ metric }) => metric === 'otherRequests.p50')
  const isJudged =
    slowest !== undefined &&
    !hasLongerTail(base, candidate) &&
    (slowest.verdict !== 'inconclusive' || isNotWorse(slowest))
  const withMore = candidate.filter(
    ({ otherRequests = [], rttAssumptions = [] }) =>
      otherRequests.length > Number(isJudged) || rttAssumptions.includes('gossip'),
  )
  if (withMore.length < Math.max(1, RUN_SHARE_MIN * candidate.length)) return []
  return [
    {
      code: 'requests-unjudged',
      message: 'another kind of request could be the probe, and may have become slower',
      advice: 'Give the adapter patterns.rtt or a decoder.',
    },
  ]
}

function hasLongerTail(base: readonly Run[], candidate: readonly Run[]): boolean {
  const tailsOf = (runs: readonly Run[]): number[] =>
    runs.flatMap(({ otherRequests }) => otherRequests?.[0]?.tail?.p95 ?? [])
  const [beforeS, afterS] = [tailsOf(base), tailsOf(candidate)]
  if (beforeS.length === 0 || afterS.length === 0) return false
  const usualS = median(beforeS)
  return median(afterS) > Math.max(TAIL_RATIO * usualS, usualS + TAIL_GROWTH_S)
}
