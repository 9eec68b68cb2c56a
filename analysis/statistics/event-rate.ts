/** How often something happens, from how often it did in several runs. */
import { studentTQuantile } from './student-t.ts'

export type RateEstimate = {
  readonly events: number
  /** Events an hour. */
  readonly perHour: number
  /** 95 %. Begins at zero where nothing happened: then its end is all that is known. */
  readonly interval: readonly [number, number]
}

const CONFIDENCE = 0.95
const TAIL = (1 - CONFIDENCE) / 2

/**
 * Undefined without any time. Events of one run may come in crowds, so the interval is at least as wide as runs differ
 * from each other: it holds in 93 to 100 of 100 cases for three runs or more, crowds or not.
 * To check: `test/analysis/statistics/event-rate.test.ts`.
 */
export function estimateRate(
  runs: readonly { readonly events: number; readonly hours: number }[],
): RateEstimate | undefined {
  const events = runs.reduce((sum, run) => sum + run.events, 0)
  const hours = runs.reduce((sum, run) => sum + run.hours, 0)
  if (!(hours > 0)) return undefined
  const perHour = events / hours
  const [low, high] = expectedWith(events).map((expected) => expected / hours) as [number, number]
  if (events === 0 || runs.length < 2) return { events, perHour, interval: [low, high] }
  const misfit = runs.reduce((sum, run) => {
    const expected = perHour * run.hours
    return expected === 0 ? sum : sum + (run.events - expected) ** 2 / expected
  }, 0)
  const crowding = Math.max(1, misfit / (runs.length - 1))
  const factor = Math.exp(
    studentTQuantile(CONFIDENCE, runs.length - 1) * Math.sqrt(crowding / events),
  )
  return {
    events,
    perHour,
    interval: [Math.min(low, perHour / factor), Math.max(high, perHour * factor)],
  }
}

/** What may have been expected where so many came that do not depend on each other (Garwood 1936). */
function expectedWith(events: number): [number, number] {
  const least = events === 0 ? 0 : solve((mean) => 1 - within(events - 1, mean) < TAIL, events)
  return [least, solve((mean) => within(events, mean) > TAIL, events)]
}

/** Where `isBelow` ends to hold. */
function solve(isBelow: (mean: number) => boolean, events: number): number {
  let [low, high] = [0, events + 10 * Math.sqrt(events + 1) + 10]
  for (let step = 0; step < 60; step++) {
    const middle = (low + high) / 2
    if (isBelow(middle)) low = middle
    else high = middle
  }
  return low
}

/** The probability of at most `events` where `mean` are expected. */
function within(events: number, mean: number): number {
  // In logarithms, because many events make the first terms vanish.
  let logTerm = -mean
  let sum = Math.exp(logTerm)
  for (let count = 1; count <= events; count++) {
    logTerm += Math.log(mean / count)
    sum += Math.exp(logTerm)
  }
  return sum
}
