/** A threshold on the RTT is meant for the probes, whereas an inferred RTT may be of a quicker kind of request. */
import { isFrom } from '../../metrics/catalogue.ts'
import type { Finding } from '../../records/findings/finding.ts'
import type { OtherRequests } from '../../records/round-trip.ts'
import type { RunRecord } from '../../records/run-record.ts'

export type InferredRun = Pick<RunRecord, 'otherRequests' | 'rttAssumptions' | 'warnings'>

/** A delay can make messages impossible to pair, either beside the timed ones or for a part of the run. */
export function hasUntimedMessages({ rttAssumptions = [], warnings = [] }: InferredRun): boolean {
  return rttAssumptions.includes('gossip') || warnings.some(({ code }) => code === 'cycles-partial')
}

export function unprovenRttLimit(
  run: InferredRun & Pick<RunRecord, 'thresholds'>,
): Pick<Finding, 'message' | 'advice'> | undefined {
  const { thresholds, otherRequests = [] } = run
  const unproven = thresholds
    .filter(
      ({ metric, operator, isMet }) => isMet && isFrom(metric, 'rtt') && operator.startsWith('<'),
    )
    .find(
      ({ metric, limit }) =>
        hasUntimedMessages(run) ||
        otherRequests.some((kind) => counterpartOf(metric, kind) > limit),
    )
  return (
    unproven && {
      message: `the timed requests meet ${unproven.text}, but other messages could be slower probes`,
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
