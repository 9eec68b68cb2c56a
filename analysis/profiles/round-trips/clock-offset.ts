/**
 * Corrects the times of py-spy's samples, which are off by some hundred microseconds, and on a busy machine by milliseconds. That is
 * longer than most answers take. The true offset is the one at which samples of a known place begin exactly when they should: those of
 * asyncio's `sendto` when the recorded periods of work end, or else all busy ones when the periods start.
 */
import { median } from 'simple-statistics'
import type { ThreadsPeriod } from '../../round-trips/trip-stacks.ts'
import { firstWhere } from '../../statistics/first-where.ts'
import { type StackChange, stretchesOf } from '../readers/py-spy-trace.ts'

const OFFSET_S = { max: 5e-3, step: 10e-6 }
/** The rise in the count of samples must be this many standard deviations, because a thousand offsets are tried. */
const DEVIATIONS_MIN = 4
const SENDS = /(?:^|Transport\.)sendto$/

/** `changes` are those of one process. They are unchanged if no offset stands out. */
export function onClockOf(
  periods: readonly ThreadsPeriod[],
  changes: readonly StackChange[],
): readonly StackChange[] {
  const byThread = Map.groupBy(changes, ({ tid }) => tid)
  const work = periods.filter(({ isWork, tids: [tid = 0] }) => isWork && byThread.has(tid))
  if (work.length === 0) return changes
  const lengthS = median(work.map(({ fromS, toS }) => toS - fromS))
  /** The time of each sample since each edge that is near it. */
  const since = (edge: 'fromS' | 'toS', timesOf: (own: StackChange[]) => number[]): number[] =>
    [...byThread].flatMap(([tid, own]) => {
      const times = timesOf(own)
      return work
        .filter(({ tids }) => tids[0] === tid)
        .flatMap(({ [edge]: edgeS }) => {
          const [first, last] = [-1, 1].map((side) =>
            countBelow(times, edgeS + side * (OFFSET_S.max + lengthS)),
          )
          return times.slice(first, last).map((atS) => atS - edgeS)
        })
    })
  const offsetS =
    risingEdge(since('toS', sendTimes), lengthS) ?? risingEdge(since('fromS', busyTimes), lengthS)
  return offsetS ? changes.map((one) => ({ ...one, atS: one.atS - offsetS })) : changes
}

/** The time after which there are most times more than before it, within `widthS` on either side. */
function risingEdge(timesS: readonly number[], widthS: number): number | undefined {
  const sorted = timesS.toSorted((one, other) => one - other)
  const countFrom = (fromS: number): number =>
    countBelow(sorted, fromS + widthS) - countBelow(sorted, fromS)
  const steps = Math.round(OFFSET_S.max / OFFSET_S.step)
  const fits = Array.from({ length: 2 * steps + 1 }, (_, at) => {
    const atS = (at - steps) * OFFSET_S.step
    const [before, after] = [countFrom(atS - widthS), countFrom(atS)]
    return { atS, rise: after - before, deviation: Math.sqrt(after + before) }
  })
    .filter(({ rise, deviation }) => rise > DEVIATIONS_MIN * deviation)
    // Samples of a short call fit until the edge reaches the first of them, so the latest of equal fits is the right one.
    .sort((one, other) => other.rise - one.rise || other.atS - one.atS)
  return fits[0]?.atS
}

function sendTimes(changes: readonly StackChange[]): number[] {
  return changes.flatMap(({ atS, stack }) => (SENDS.test(stack.at(-1)?.name ?? '') ? atS : []))
}

function busyTimes(changes: readonly StackChange[]): number[] {
  return stretchesOf(changes).flatMap(({ atS, isIdle }) => (isIdle ? [] : atS))
}

function countBelow(sorted: readonly number[], limit: number): number {
  return firstWhere(0, sorted.length, (at) => (sorted[at] ?? limit) >= limit)
}
