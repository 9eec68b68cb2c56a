/**
 * Checks a member's cause against its CPU quota. To its threads, being throttled looks like waiting for a CPU or, on newer
 * kernels, like being blocked. Only the control group's counters tell these apart.
 */
import { formatDuration, formatPercent } from '../../../formatting/format.ts'
import type { SlowCause } from '../../../records/slow-cause.ts'
import { lengthOf, type Observations, type Period, unknownCause } from './observations.ts'

/** `cause` explains a delay of `delayNs` within `window`. */
export function withThrottling(
  cause: SlowCause,
  window: Period,
  delayNs: number,
  { throttlingOf }: Pick<Observations, 'throttlingOf'>,
): SlowCause {
  const member = cause.member ?? cause.delayedBy
  if (member === undefined || !['cpu-wait', 'blocked', 'unknown'].includes(cause.kind)) return cause
  let [throttledNs, times, lengthNs] = [0, 0, 0]
  for (const reading of throttlingOf(member, window)) {
    throttledNs += reading.throttledNs
    times += reading.times
    lengthNs += lengthOf(reading)
  }
  // The readings are further apart than the delay is long, so their total can only rule throttling out.
  if (throttledNs < delayNs / 2) return cause
  const meanNs = throttledNs / Math.max(1, times)
  const share = Math.min(1, throttledNs / lengthNs)
  const evidence = `the CPU quota of ${member} held it back ${formatPercent(share)} of the time, for ${formatDuration(meanNs / 1e9)} on average`
  if (share > 0.5 && meanNs >= delayNs / 2) return { kind: 'throttled', member, evidence }
  const both = `${cause.evidence}; ${evidence}`
  return cause.kind === 'blocked' ? unknownCause(both, member) : { ...cause, evidence: both }
}
