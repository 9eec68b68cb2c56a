/** Estimates the probe period from the send times of a cluster's requests, and finds the message sent at each tick. */
import { median, quantile } from 'simple-statistics'
import { firstWhere } from '../../statistics/first-where.ts'

export type ProbeTimer = {
  readonly periodNs: number
  /** The allowed deviation of the gap between two ticks from the period, as a share of the period. */
  readonly tolerance: number
}

/** A message that may be a probe. `weight` is 1 for an answered one that looks like other requests. */
type Candidate = { readonly sentNs: number; readonly weight: number }

const [TOLERANCE_MIN, TOLERANCE_MAX] = [0.03, 0.6]
const BUSY_TOLERANCE = 0.1
/**
 * Penalties for irregular gaps, in the unit of `Candidate.weight`: for skipped ticks, for a tick that is off schedule,
 * and for two probes in one period.
 */
const [SKIPPED, SLIPPED, EARLY] = [0.1, 0.35, 1]

/**
 * `series` has the send times of each member's answered requests, in order. Some probes may be missing from it, and
 * some entries may not be probes.
 */
export function probeTimer(series: readonly (readonly number[])[]): ProbeTimer | undefined {
  const gapsAt = (lag: number): number[] =>
    series.flatMap((times) => times.slice(lag).map((atNs, index) => atNs - (times[index] ?? 0)))
  const gapsNs = gapsAt(1).sort((a, b) => a - b)
  if (gapsNs.length === 0) return undefined
  const exactNs = commonGap([gapsNs, gapsAt(2), gapsAt(3), gapsAt(4)].flat(), gapsNs.length / 2)
  const gapsNear = (centreNs: number): number[] =>
    gapsNs.filter((gapNs) => Math.abs(gapNs - centreNs) <= TOLERANCE_MAX * centreNs)
  // On a busy machine, the gaps of two periods meet the tolerance more often than those of one.
  const isMultiple = (ns: number): boolean =>
    [2, 3, 4].some(
      (periods) =>
        gapsNs.filter((gapNs) => Math.abs((periods * gapNs) / ns - 1) < BUSY_TOLERANCE).length >
        gapsNs.length / 2,
    )
  if (exactNs !== undefined && !isMultiple(exactNs))
    return { periodNs: exactNs, tolerance: TOLERANCE_MIN }
  const periodNs = median(gapsNear(gapsNs[Math.floor(0.35 * gapsNs.length)] as number))
  const errors = gapsNear(periodNs).map((gapNs) => Math.abs(gapNs / periodNs - 1))
  const tolerance = Math.min(TOLERANCE_MAX, Math.max(TOLERANCE_MIN, 3 * quantile(errors, 0.6)))
  return { periodNs, tolerance }
}

/**
 * The period of a timer without jitter: the shortest gap that occurs nearly as often as the most frequent gap.
 * Undefined if no gap occurs at least `countMin` times.
 */
function commonGap(gapsNs: number[], countMin: number): number | undefined {
  gapsNs.sort((a, b) => a - b)
  const counts = gapsNs.map((gapNs, first) => {
    const limitNs = gapNs * (1 + TOLERANCE_MIN)
    return firstWhere(first, gapsNs.length, (index) => (gapsNs[index] as number) > limitNs) - first
  })
  const highestCount = counts.reduce((a, b) => Math.max(a, b), 0)
  if (highestCount < countMin) return undefined
  const first = counts.findIndex((count) => count >= 0.75 * highestCount)
  return gapsNs[first + ((counts[first] ?? 0) >> 1)]
}

/**
 * Selects the subsequence of one member's candidates with the highest total weight minus gap penalties, by dynamic
 * programming. `candidates` must be in send order.
 */
export function onTimer<Item extends Candidate>(
  candidates: readonly Item[],
  timer: ProbeTimer,
): Item[] {
  type Step = { readonly item: Item; readonly total: number; readonly before: Step | undefined }
  const steps: Step[] = []
  // The highest-scoring step among those too old for their gap to be checked against the period.
  let bestDistantStep: Step | undefined
  let firstRecentIndex = 0
  for (const item of candidates) {
    for (; firstRecentIndex < steps.length; firstRecentIndex++) {
      const step = steps[firstRecentIndex] as Step
      if (item.sentNs - step.item.sentNs <= 3.5 * timer.periodNs) break
      if (step.total > (bestDistantStep?.total ?? 0)) bestDistantStep = step
    }
    let [before, total] = [bestDistantStep, (bestDistantStep?.total ?? 0) - SLIPPED]
    for (let index = firstRecentIndex; index < steps.length; index++) {
      const step = steps[index] as Step
      const totalViaStep = step.total - costOf(item.sentNs - step.item.sentNs, timer)
      if (totalViaStep > total) [before, total] = [step, totalViaStep]
    }
    steps.push({ item, total: total + item.weight, before })
  }
  const chosen: Item[] = []
  let last = steps.reduce<Step | undefined>(
    (best, step) => (step.total > (best?.total ?? 0) ? step : best),
    undefined,
  )
  for (; last !== undefined; last = last.before) chosen.push(last.item)
  return chosen.reverse()
}

function costOf(gapNs: number, { periodNs, tolerance }: ProbeTimer): number {
  const periods = gapNs / periodNs
  if (periods < 0.1) return Number.POSITIVE_INFINITY
  const ticks = Math.max(1, Math.round(periods))
  const error = Math.abs(periods - ticks)
  if (error <= tolerance) return (ticks === 1 ? 0 : SKIPPED) + (0.02 * error) / tolerance
  // A late tick is followed by a short gap, so a gap that is only a little short costs less.
  return periods < 0.75 ? EARLY : SLIPPED
}
