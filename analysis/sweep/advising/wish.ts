/** The goal of `--advise`, and whether simulated runs meet it. */

import { healthyDeaths } from '../../metrics/detection/healthy-members.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { estimateRate, type RateEstimate } from '../../statistics/event-rate.ts'

/** The user's targets for `simulate --advise`. */
export type Wish = {
  /** Target for the full detection time. */
  readonly withinS: number
  /** Upper limit on healthy members declared dead per day, across the cluster. */
  readonly deathsPerDay: number
}

/** `open` means that the runs are too few or too short to decide. */
export type Answer = 'yes' | 'no' | 'open'

/** The result of testing a set of runs against the targets. */
export type Judged = {
  readonly crashes: number
  /** The fraction of crashes that were not fully detected in time. Undefined if no member crashed. */
  readonly late: Estimate | undefined
  /** False deaths per day. Undefined if there are no runs. */
  readonly deaths: (Estimate & { readonly count: number }) | undefined
  /** Whether the fraction of late detections is significantly below `LATE_MAX`. */
  readonly isInTime: Answer
  /** Whether the rate of false deaths is significantly below the target. */
  readonly isSeldomWrong: Answer
}

/** A mean with its 95 % interval. */
type Estimate = { readonly mean: number; readonly interval: readonly [number, number] }

/** The fraction of crashes that may miss the time goal, because a few are detected late by chance with any settings. */
export const LATE_MAX = 0.05
const DAY_HOURS = 24

export function judge(records: readonly RunRecord[], wish: Wish): Judged {
  const crashes = records.reduce((sum, { detection }) => sum + detection.length, 0)
  // Reuses the rate estimator for a fraction: with each crash counted as one hour, "per hour" means "per crash".
  const late = estimateRate(
    records.map(({ detection }) => ({
      events: detection.filter(({ allDeadS }) => !(allDeadS !== null && allDeadS <= wish.withinS))
        .length,
      hours: detection.length,
    })),
  )
  const deaths = estimateRate(
    records.flatMap((record) => {
      const events = healthyDeaths(record)
      return events === null ? [] : [{ events, hours: record.durationS / 3600 }]
    }),
  )
  return {
    crashes,
    late: late && {
      mean: late.perHour,
      interval: [late.interval[0], Math.min(1, late.interval[1])],
    },
    deaths: deaths && { ...inUnits(deaths, DAY_HOURS), count: deaths.events },
    isInTime: isBelow(late && inUnits(late, 1), LATE_MAX),
    isSeldomWrong: isBelow(deaths && inUnits(deaths, DAY_HOURS), wish.deathsPerDay),
  }
}

/** A quantile of the full detection time: infinite if it falls on a missed crash, and undefined without crashes. */
export function detectionQuantile(
  records: readonly RunRecord[],
  share: number,
): number | undefined {
  const times = Float64Array.from(
    records.flatMap(({ detection }) => detection),
    ({ allDeadS }) => allDeadS ?? Infinity,
  ).sort()
  return times[Math.max(0, Math.ceil(share * times.length) - 1)]
}

/** How many runs of `hoursEach` hours without a false death are needed to show that the rate is below the target. */
export function runsToTell(
  { deathsPerDay }: Pick<Wish, 'deathsPerDay'>,
  hoursEach: number,
): number {
  const rateWithoutEvents = estimateRate([{ events: 0, hours: 1 }])
  const hours = ((rateWithoutEvents?.interval[1] ?? 0) * DAY_HOURS) / deathsPerDay
  return Math.floor(hours / hoursEach) + 1
}

/** Whether the runs meet the goal on average, even if not with statistical significance. */
export function meetsGoalOnAverage({ late, deaths }: Judged, { deathsPerDay }: Wish): boolean {
  return late !== undefined && late.mean < LATE_MAX && (deaths?.mean ?? Infinity) < deathsPerDay
}

/** Converts a rate per hour to a rate per `hours` hours. */
function inUnits({ perHour, interval: [low, high] }: RateEstimate, hours: number): Estimate {
  return { mean: perHour * hours, interval: [low * hours, high * hours] }
}

function isBelow(share: Estimate | undefined, limit: number): Answer {
  if (share === undefined) return 'open'
  const [low, high] = share.interval
  return high < limit ? 'yes' : low > limit ? 'no' : 'open'
}
