/**
 * Corrects the clock of py-spy's trace, whose start is known only to some hundred microseconds, and on a busy machine to
 * milliseconds. That is longer than most answers take. A thread is idle before a ping and busy after it, so the true offset is the
 * one at which busy samples begin when the recorded periods of work do. Their end would not do, because work goes on after an ack.
 */
import { median } from 'simple-statistics'
import type { ThreadsPeriod } from '../../round-trips/trip-stacks.ts'
import { firstWhere } from '../../statistics/first-where.ts'
import type { StackChange } from '../readers/py-spy-trace.ts'

const OFFSET_S = { max: 5e-3, step: 10e-6 }
/** The rise in the count of samples must be this many standard deviations, because a thousand offsets are tried. */
const DEVIATIONS_MIN = 4
/** Pings at a steady rate fit at several offsets. Of those that fit nearly as well, the smallest is taken. */
const NEARLY = 0.9

/** `changes` are those of one process. They are unchanged if no offset stands out. */
export function onClockOf(
  periods: readonly ThreadsPeriod[],
  changes: readonly StackChange[],
): readonly StackChange[] {
  const byThread = Map.groupBy(changes, ({ tid }) => tid)
  const work = periods.filter(({ isWork, tids: [tid = 0] }) => isWork && byThread.has(tid))
  if (work.length === 0) return changes
  const lengthS = median(work.map(({ fromS, toS }) => toS - fromS))
  const reachS = OFFSET_S.max + lengthS
  const busyS = new Map([...byThread].map(([tid, own]) => [tid, busyTimes(own)]))
  // The time of each busy sample since each start that is near it.
  const sinceS = work
    .flatMap(({ tids: [tid = 0], fromS }) => {
      const times = busyS.get(tid) ?? []
      const near = times.slice(countBelow(times, fromS - reachS), countBelow(times, fromS + reachS))
      return near.map((atS) => atS - fromS)
    })
    .sort((one, other) => one - other)
  const countFrom = (fromS: number): number =>
    countBelow(sinceS, fromS + lengthS) - countBelow(sinceS, fromS)
  const steps = Math.round(OFFSET_S.max / OFFSET_S.step)
  const fits = Array.from({ length: 2 * steps + 1 }, (_, at) => {
    const offsetS = (at - steps) * OFFSET_S.step
    const [before, after] = [countFrom(offsetS - lengthS), countFrom(offsetS)]
    return { offsetS, rise: after - before, deviation: Math.sqrt(after + before) }
  }).filter(({ rise, deviation }) => rise > DEVIATIONS_MIN * deviation)
  const riseMax = Math.max(...fits.map(({ rise }) => rise))
  const [best] = fits
    .filter(({ rise }) => rise >= NEARLY * riseMax)
    .sort((one, other) => Math.abs(one.offsetS) - Math.abs(other.offsetS))
  return best ? changes.map((one) => ({ ...one, atS: one.atS - best.offsetS })) : changes
}

/** A thread is idle in the stack that lasts longest in all. */
function busyTimes(changes: readonly StackChange[]): number[] {
  const keys = changes.map(({ stack }) => stack.map(({ name }) => name).join())
  const totalsS = new Map<string | undefined, number>()
  changes.forEach(({ atS }, at) => {
    totalsS.set(keys[at], (totalsS.get(keys[at]) ?? 0) + (changes[at + 1]?.atS ?? atS) - atS)
  })
  const [[idle] = []] = [...totalsS].sort(([, one], [, other]) => other - one)
  return changes.flatMap(({ atS }, at) => (keys[at] === idle ? [] : atS))
}

function countBelow(sorted: readonly number[], limit: number): number {
  return firstWhere(0, sorted.length, (at) => (sorted[at] ?? limit) >= limit)
}
