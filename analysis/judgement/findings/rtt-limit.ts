/** A threshold on the RTT is meant for the probes, whereas an inferred RTT may be of a quicker kind of request. */
import { isFrom } from '../../metrics/catalogue.ts'
import type { WithAssumptions } from '../../metrics/latency/rtt-assumptions.ts'
import type { Finding } from '../../records/findings/finding.ts'
import type { OtherRequests } from '../../records/round-trip.ts'
import type { RunRecord } from '../../records/run-record.ts'

export type InferredRun = WithAssumptions &
  Partial<Pick<RunRecord, 'otherRequests' | 'leftoverRequests' | 'warnings'>>

/** A delay can make messages impossible to pair, either beside the timed ones or for a part of the run. */
export function hasUntimedMessages({ rttAssumptions = [], warnings = [] }: InferredRun): boolean {
  return rttAssumptions.includes('gossip') || warnings.some(({ code }) => code === 'cycles-partial')
}

/** Whether the timed requests meet an upper limit on the RTT that other messages may exceed. */
export function isUnproven(
  { metric, operator, limit, isMet }: RunRecord['thresholds'][number],
  run: InferredRun,
): boolean {
  if (!isMet || !isFrom(metric, 'rtt') || !operator.startsWith('<')) return false
  const { otherRequests = [], leftoverRequests } = run
  return (
    hasUntimedMessages(run) ||
    (leftoverRequests?.max ?? 0) > limit ||
    otherRequests.some((kind) => counterpartOf(metric, kind) > limit)
  )
}

export function unprovenRttLimit(
  run: InferredRun & Pick<RunRecord, 'thresholds'>,
): Pick<Finding, 'message' | 'advice'> | undefined {
  const unproven = run.thresholds.find((one) => isUnproven(one, run))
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
