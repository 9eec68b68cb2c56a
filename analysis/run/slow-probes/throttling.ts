/**
 * Checks a member's cause against its CPU quota. To its threads, being throttled looks like waiting for a CPU or, on newer
 * kernels, like being blocked. Only the control group's counters tell these apart.
 */
import { formatDuration, plural } from '../../formatting/format.ts'
import {
  lengthOf,
  type Observations,
  type Period,
  type SlowProbe,
  unknownCause,
} from '../../metrics/latency/cause-observations.ts'
import type { SlowCause } from '../../records/slow-cause.ts'

/** `cause` explains a delay of `delayNs` within `window`. */
export function withThrottling(
  cause: SlowCause,
  window: Period,
  delayNs: number,
  { throttlingOf }: Pick<Observations, 'throttlingOf'>,
): SlowCause {
  const member = cause.member ?? cause.delayedBy
  if (member === undefined || !['cpu-wait', 'blocked', 'unknown'].includes(cause.kind)) return cause
  let [throttledNs, allowedNs, times, lengthNs] = [0, 0, 0, 0]
  for (const reading of throttlingOf(member, window)) {
    throttledNs += reading.throttledNs
    allowedNs += reading.cores * lengthOf(reading)
    times += reading.times
    lengthNs += lengthOf(reading)
  }
  // The readings are further apart than the delay is long, so their total can only rule throttling out.
  if (throttledNs < delayNs / 2) return cause
  // The kernel adds up the time of all CPUs, and so does the quota. Their ratio does not depend on the number of CPUs.
  // It is the share of the time only for a steady load, so it decides, but is not printed.
  const deniedShare = throttledNs / (throttledNs + allowedNs)
  const meanNs = (deniedShare * lengthNs) / Math.max(1, times)
  const evidence = `the CPU quota of ${member} ran out ${plural(times, 'time')} in ${formatDuration(lengthNs / 1e9)}`
  if (deniedShare > 0.5 && meanNs >= delayNs / 2) return { kind: 'throttled', member, evidence }
  const both = `${cause.evidence}; ${evidence}`
  return cause.kind === 'blocked' ? unknownCause(both, member) : { ...cause, evidence: both }
}

/** For a cause that both ends share, each with about half of the delay. It stands unless a quota changes it at one of them. */
export function withSharedThrottling(
  cause: SlowCause,
  { prober, target }: SlowProbe,
  window: Period,
  delayNs: number,
  observations: Pick<Observations, 'throttlingOf'>,
): SlowCause {
  const ends = [prober, target].map((member) =>
    withThrottling({ ...cause, member }, window, delayNs / 2, observations),
  )
  const changed = ends.filter(({ kind }) => kind !== cause.kind)
  if (changed.length === 0) return cause
  const evidence = [...new Set(ends.map((end) => end.evidence))].join('; ')
  const isThrottled = ends.every(({ kind }) => kind === 'throttled')
  return isThrottled ? { kind: 'throttled', member: null, evidence } : unknownCause(evidence)
}
