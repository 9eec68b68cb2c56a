/** A threshold on the RTT is meant for the probes, whereas an inferred RTT may be of a quicker kind of request. */
import { isFrom } from '../../metrics/catalogue.ts'
import type { Finding } from '../../records/findings/finding.ts'
import type { OtherRequests } from '../../records/round-trip.ts'
import type { RunRecord } from '../../records/run-record.ts'

export function unprovenRttLimit({
  thresholds,
  otherRequests = [],
  rttAssumptions = [],
}: Pick<RunRecord, 'thresholds' | 'otherRequests' | 'rttAssumptions'>):
  | Pick<Finding, 'message' | 'advice'>
  | undefined {
  const unproven = thresholds
    .filter(
      ({ metric, operator, isMet }) => isMet && isFrom(metric, 'rtt') && operator.startsWith('<'),
    )
    .find(
      ({ metric, limit }) =>
        rttAssumptions.includes('gossip') ||
        otherRequests.some((kind) => counterpartOf(metric, kind) > limit),
    )
  return (
    unproven && {
      message: `the timed requests meet ${unproven.text}, but other messages could be the probes`,
      advice: 'Give the adapter patterns.rtt or a decoder.',
    }
  )
}

/** The kind's figure for the metric, or the next higher one that is stored. */
function counterpartOf(metric: string, { p50, tail }: OtherRequests): number {
  if (tail === undefined || metric === 'rtt.p50') return p50
  if (metric === 'rtt.p99.9') return tail.max
  return metric === 'rtt.p99' || metric === 'rtt.mean' ? tail.p99 : tail.p95
}
