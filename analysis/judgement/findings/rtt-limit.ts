/** A threshold on the RTT is meant for the probes, whereas an inferred RTT may be of a quicker kind of request. */
import { isFrom } from '../../metrics/catalogue.ts'
import type { Finding } from '../../records/findings/finding.ts'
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
      ({ limit }) =>
        rttAssumptions.includes('gossip') || otherRequests.some(({ p50 }) => p50 > limit),
    )
  return (
    unproven && {
      message: `the timed requests meet ${unproven.text}, but slower ones could be the probes`,
      advice: 'Give the adapter patterns.rtt or a decoder.',
    }
  )
}
