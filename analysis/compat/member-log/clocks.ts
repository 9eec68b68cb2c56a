/** Estimates the offset between the clocks of two logs from the events that both contain. */
import type { ViewChange } from '../../records/view-change.ts'

/** The statuses that all members learn at nearly the same time, regardless of when they joined. */
const CLUSTER_WIDE_STATUSES: ReadonlySet<ViewChange['status']> = new Set(['dead', 'left'])
/** The longest time that a membership update takes to reach all members. */
const DISSEMINATION_S = 3
const MATCHES_MIN = 2
/** The number of occurrences of one event that are compared. More would not improve the estimate. */
const OCCURRENCES_MAX = 50

/**
 * The seconds by which the clock of `localChanges` is ahead of the reference log. This is the offset that aligns the
 * most shared events, or 0 if no offset aligns more events than the unshifted clocks do.
 */
export function clockOffsetS(
  localChanges: readonly ViewChange[],
  reference: readonly ViewChange[],
): number {
  const referenceTimes = eventTimesOf(reference)
  const differences = [...eventTimesOf(localChanges)]
    .flatMap(([event, timesS]) =>
      timesS.flatMap((atS) =>
        (referenceTimes.get(event) ?? []).map((referenceS) => atS - referenceS),
      ),
    )
    .sort((a, b) => a - b)
  let best = { count: 0, middle: 0 }
  let to = 0
  for (const [from, least] of differences.entries()) {
    while ((differences[to] ?? Number.POSITIVE_INFINITY) <= least + DISSEMINATION_S) to += 1
    const middle = differences[(from + to) >> 1] as number
    if (to - from > best.count) best = { count: to - from, middle }
  }
  const alignedWithoutOffset = differences.filter(
    (difference) => Math.abs(difference) <= DISSEMINATION_S,
  ).length
  return best.count < MATCHES_MIN || alignedWithoutOffset >= best.count ? 0 : best.middle
}

function eventTimesOf(changes: readonly ViewChange[]): Map<string, number[]> {
  const timesByEvent = new Map<string, number[]>()
  for (const { member, status, atS } of changes) {
    if (!CLUSTER_WIDE_STATUSES.has(status)) continue
    const event = `${status} ${member}`
    const times = timesByEvent.get(event)
    if (times === undefined) timesByEvent.set(event, [atS])
    else if (times.length < OCCURRENCES_MAX && atS - (times.at(-1) ?? 0) > DISSEMINATION_S)
      times.push(atS)
  }
  return timesByEvent
}
