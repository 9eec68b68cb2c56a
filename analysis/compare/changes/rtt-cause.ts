/**
 * Explains a change in the median RTT by time. The untimed trials have the stacks of each side's typical round trips, and the cause is
 * the site that takes longer in the candidate's.
 */
import { sum } from 'simple-statistics'
import { isChange } from '../../judgement/rule.ts'
import type { Comparison } from '../../records/comparison.ts'
import type { Explanation, ProbeActivity } from '../../records/explanation.ts'
import type { TailCause } from '../../records/tail.ts'
import { holdingSite, timesBySite } from '../../round-trips/sites.ts'
import { timesOfProbe } from '../tail/tail-cause.ts'

/** Of each side. With fewer, one stall of the machine could decide. */
const PROBES_MIN = 5

/** Candidate − base. Undefined unless the median RTT has changed. */
export function rttChangeS({ metrics = [] }: Pick<Comparison, 'metrics'>): number | undefined {
  const median = metrics.find(({ metric }) => metric === 'rtt.p50')
  if (median?.unit !== 'seconds' || !isChange(median.verdict)) return undefined
  const { baseLevel, candidateLevel } = median
  return baseLevel && candidateLevel ? candidateLevel - baseLevel : undefined
}

export function rttCauseOf(explanation: Explanation, delayS: number): Comparison['rttCause'] {
  const { base = [], candidate = [] } = explanation.typicalProbes ?? {}
  if (delayS <= 0 || Math.min(base.length, candidate.length) < PROBES_MIN) return undefined
  const meanTimes = (probes: readonly ProbeActivity[]) =>
    probes
      .flatMap((probe) => timesOfProbe(probe, explanation))
      .map((time) => ({ ...time, timeS: time.timeS / probes.length }))
  const [before, after] = [meanTimes(base), meanTimes(candidate)]
  const totalS = (times: typeof before, { member, activity }: TailCause): number =>
    sum(
      times.flatMap((one) => (one.member === member && one.activity === activity ? one.timeS : [])),
    )
  const usual = timesBySite(before)
  const usualS = (key: string): number => usual.get(key)?.timeS ?? 0
  // Renaming a function moves its time to another site, but adds nothing to all the waits or work of the member.
  const grown = [...timesBySite(after)].filter(
    ([key, { cause, timeS }]) =>
      totalS(after, cause) - totalS(before, cause) >= (timeS - usualS(key)) / 2,
  )
  const held = holdingSite(new Map(grown), delayS, usualS)
  return held && { site: held.cause, addedS: held.timeS }
}
