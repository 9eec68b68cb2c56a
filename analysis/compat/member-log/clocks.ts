/** How far apart the clocks of two logs are, by what both tell of. */
import type { ViewChange } from '../../records/view-change.ts'

/** What all members hear of within a moment, whenever they joined. */
const SHARED: ReadonlySet<ViewChange['status']> = new Set(['dead', 'left'])
/** News takes no longer. */
const TOGETHER_S = 3
const MATCHES_MIN = 2
/** Times of one kind of event that are looked at: they show what there is to show. */
const MOMENTS_MAX = 50

/** The difference at which most of what both tell fits together; 0 where that fits as well as any. */
export function aheadOf(one: readonly ViewChange[], other: readonly ViewChange[]): number {
  const theirs = momentsOf(other)
  const differences = [...momentsOf(one)]
    .flatMap(([what, timesS]) =>
      timesS.flatMap((atS) => (theirs.get(what) ?? []).map((theirS) => atS - theirS)),
    )
    .sort((a, b) => a - b)
  let best = { count: 0, middle: 0 }
  let to = 0
  for (const [from, least] of differences.entries()) {
    while ((differences[to] ?? Number.POSITIVE_INFINITY) <= least + TOGETHER_S) to += 1
    const middle = differences[(from + to) >> 1] as number
    if (to - from > best.count) best = { count: to - from, middle }
  }
  const asTheyAre = differences.filter((difference) => Math.abs(difference) <= TOGETHER_S).length
  return best.count < MATCHES_MIN || asTheyAre >= best.count ? 0 : best.middle
}

function momentsOf(changes: readonly ViewChange[]): Map<string, number[]> {
  const moments = new Map<string, number[]>()
  for (const { member, status, atS } of changes) {
    if (!SHARED.has(status)) continue
    const what = `${status} ${member}`
    const times = moments.get(what)
    if (times === undefined) moments.set(what, [atS])
    else if (times.length < MOMENTS_MAX && atS - (times.at(-1) ?? 0) > TOGETHER_S) times.push(atS)
  }
  return moments
}
