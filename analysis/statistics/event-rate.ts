/** Estimates the rate of an event from its counts in several runs. */
import { studentTQuantile } from './student-t.ts'

export type RateEstimate = {
  readonly events: number
  readonly perHour: number
  /** The 95 % interval. If no event occurred, it starts at zero and only its upper bound is informative. */
  readonly interval: readonly [number, number]
}

const CONFIDENCE = 0.95
const TAIL = (1 - CONFIDENCE) / 2

/**
 * Returns undefined if the runs have no duration. Events within a run may come in bursts, so the interval is widened by
 * the overdispersion between runs. With three or more runs its coverage is 93 to 100 %, with or without bursts.
 * To check: `test/analysis/statistics/event-rate.test.ts`.
 */
export function estimateRate(
  runs: readonly { readonly events: number; readonly hours: number }[],
): RateEstimate | undefined {
  const events = runs.reduce((sum, run) => sum + run.events, 0)
  const hours = runs.reduce((sum, run) => sum + run.hours, 0)
  if (!(hours > 0)) return undefined
  const perHour = events / hours
  const [least, most] = garwoodInterval(events)
  const [low, high] = [least / hours, most / hours]
  if (events === 0 || runs.length < 2) return { events, perHour, interval: [low, high] }
  const chiSquared = runs.reduce((sum, run) => {
    const expected = perHour * run.hours
    return expected === 0 ? sum : sum + (run.events - expected) ** 2 / expected
  }, 0)
  const dispersion = Math.max(1, chiSquared / (runs.length - 1))
  const factor = Math.exp(
    studentTQuantile(CONFIDENCE, runs.length - 1) * Math.sqrt(dispersion / events),
  )
  return {
    events,
    perHour,
    interval: [Math.min(low, perHour / factor), Math.max(high, perHour * factor)],
  }
}

/** The exact confidence interval for the mean of a Poisson count (Garwood 1936). */
function garwoodInterval(events: number): [number, number] {
  const least = events === 0 ? 0 : solve((mean) => 1 - poissonCdf(events - 1, mean) < TAIL, events)
  return [least, solve((mean) => poissonCdf(events, mean) > TAIL, events)]
}

/** Finds, by bisection, the mean at which `isBelow` becomes false. */
function solve(isBelow: (mean: number) => boolean, events: number): number {
  let [low, high] = [0, events + 10 * Math.sqrt(events + 1) + 10]
  for (let step = 0; step < 60; step++) {
    const middle = (low + high) / 2
    if (isBelow(middle)) low = middle
    else high = middle
  }
  return low
}

/** The Poisson probability of at most `events` for the given mean. */
function poissonCdf(events: number, mean: number): number {
  // Terms are computed as logarithms, because the first ones underflow for a large mean.
  let logTerm = -mean
  let sum = Math.exp(logTerm)
  for (let count = 1; count <= events; count++) {
    logTerm += Math.log(mean / count)
    sum += Math.exp(logTerm)
  }
  return sum
}
