/** Estimates the offset between the clocks of two logs from the events that both contain. */
import type { ViewChange } from '../../records/view-change.ts'

/** The statuses that all members learn at nearly the same time, regardless of when they joined. */
const SHARED: ReadonlySet<ViewChange['status']> = new Set(['dead', 'left'])
/** The longest time that a membership update takes to reach all members. */
const SPREAD_S = 3
const MATCHES_MIN = 2
/** The number of occurrences of one event that are compared. More would not improve the estimate. */
const MOMENTS_MAX = 50

/** The seconds by which `one` is ahead: the offset that aligns the most shared events, or 0 if no offset does better. */
export function clockOffsetS(one: readonly ViewChange[], other: readonly ViewChange[]): number {
  const theirs = momentsOf(other)
  const differences = [...momentsOf(one)]
    .flatMap(([event, timesS]) =>
      timesS.flatMap((atS) => (theirs.get(event) ?? []).map((theirS) => atS - theirS)),
    )
    .sort((a, b) => a - b)
  let best = { count: 0, middle: 0 }
  let to = 0
  for (const [from, least] of differences.entries()) {
    while ((differences[to] ?? Number.POSITIVE_INFINITY) <= least + SPREAD_S) to += 1
    const middle = differences[(from + to) >> 1] as number
    if (to - from > best.count) best = { count: to - from, middle }
  }
  const alignedWithoutOffset = differences.filter(
    (difference) => Math.abs(difference) <= SPREAD_S,
  ).length
  return best.count < MATCHES_MIN || alignedWithoutOffset >= best.count ? 0 : best.middle
}

function momentsOf(changes: readonly ViewChange[]): Map<string, number[]> {
  const moments = new Map<string, number[]>()
  for (const { member, status, atS } of changes) {
    if (!SHARED.has(status)) continue
    const event = `${status} ${member}`
    const times = moments.get(event)
    if (times === undefined) moments.set(event, [atS])
    else if (times.length < MOMENTS_MAX && atS - (times.at(-1) ?? 0) > SPREAD_S) times.push(atS)
  }
  return moments
}
