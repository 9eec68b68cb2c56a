/** An inferred RTT may be of a request that is not the probe. Its ✓ then needs the other kinds of request to be judged too. */
import { isFrom } from '../../metrics/catalogue.ts'
import type { Comparison, SideFinding } from '../../records/comparison.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { isNotWorse } from '../metrics/leaning.ts'

/** A rare kind is noticed in only some runs, and a single run may show one by chance. */
const RUN_SHARE_MIN = 0.25

/** `candidate` has the candidate's runs. The metric covers only the slowest other kind, and only if the base has one too. */
export function otherRequestFindings(
  { metrics, options, verdict }: Pick<Comparison, 'metrics' | 'options' | 'verdict'>,
  candidate: readonly Pick<RunRecord, 'otherRequests' | 'rttAssumptions'>[],
): SideFinding[] {
  if (verdict === 'regression' || !options.primary.some((id) => isFrom(id, 'rtt'))) return []
  const slowest = metrics.find(({ metric }) => metric === 'otherRequests.p50')
  const isJudged =
    slowest !== undefined && (slowest.verdict !== 'inconclusive' || isNotWorse(slowest))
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
