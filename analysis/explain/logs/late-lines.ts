/**
 * Finds the times at which a writer stalled, from lines that reached the system log long after their own timestamps. The
 * journal reads a service's output at once, so the process or its whole host stood still. Collectors that send batches
 * are late anyway, and are not used.
 */
import type { LogEvent } from './log-event.ts'

/** Longer than memberlist's timeout for a connection. */
const LATE_S_MIN = 10
/** The two timestamps may differ in year and time zone, which are multiples of this. */
const ZONE_STEP_S = 900
/** A deadline that passed during a stall is noticed within this time of its end. */
const AFTERMATH_S = 15

/** Marks the timeouts that may be the writer's own doing. `lines` are all that one program wrote to one system log. */
export function markTimeoutsAfterLateLines(lines: readonly LogEvent[]): void {
  const timeouts = lines.filter(({ facts }) => facts.some(isTimeout))
  if (timeouts.length === 0) return
  const lags = lines.flatMap(({ atS, record: { time, outerTime } }) => {
    if (time === undefined || outerTime === undefined || Number.isNaN(atS)) return []
    const differenceS = outerTime.atS - time.atS
    return { atS, lagS: differenceS - ZONE_STEP_S * Math.round(differenceS / ZONE_STEP_S) }
  })
  // A lag that all lines share is a difference between two clocks.
  const usualS = lags.reduce((least, { lagS }) => Math.min(least, lagS), Number.POSITIVE_INFINITY)
  const late = lags.filter(({ lagS }) => lagS - usualS >= LATE_S_MIN)
  for (const event of timeouts) {
    if (
      !late.some(
        ({ atS, lagS }) => atS <= event.atS && event.atS <= atS + lagS - usualS + AFTERMATH_S,
      )
    )
      continue
    event.facts = event.facts.map((fact) =>
      isTimeout(fact) ? { ...fact, isAfterLateLines: true } : fact,
    )
  }
}

function isTimeout(fact: LogEvent['facts'][number]): boolean {
  return fact.kind === 'stream' && fact.outcome === 'stalled'
}
