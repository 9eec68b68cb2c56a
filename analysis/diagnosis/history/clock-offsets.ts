/** Estimates how far the clocks of logs differ, from deaths and leaves that several logs report. */
import type { Event } from '../model/event.ts'
import { append, compareText, only } from './events.ts'

/** A membership update reaches all members within this time. */
const SPREAD_S = 3
const MATCHES_MIN = 2
/** Per member and state; more occurrences add nothing. */
const OCCURRENCES_MAX = 50
/** The largest difference between time zones. */
const OFFSET_S_MAX = 26 * 3600

type Occurrences = ReadonlyMap<string, readonly number[]>

/** By member: how many seconds its clock is ahead of the log with the most updates. */
export function clockOffsets(events: readonly Event[]): Map<string, number> {
  const shared = only(events, 'membership:dead', 'membership:left').filter(
    ({ traits }) => traits.isLogged && !traits.isWan && !('isRestated' in traits),
  )
  const [longest, ...others] = [...Map.groupBy(shared, ({ observer }) => observer)].sort(
    (one, other) => other[1].length - one[1].length || compareText(one[0], other[0]),
  )
  const reference = occurrencesIn(longest?.[1] ?? [])
  const offsets = others.map(
    ([name, own]) => [name, offset(occurrencesIn(own), reference)] as const,
  )
  return new Map(offsets.filter(([, seconds]) => seconds !== 0))
}

/** The shift that aligns the most updates; 0 unless it aligns most of them, and more than no shift does. */
function offset(own: Occurrences, reference: Occurrences): number {
  const differences: number[] = []
  let possible = 0
  for (const [update, timesS] of own) {
    const theirs = reference.get(update) ?? []
    possible += Math.min(timesS.length, theirs.length)
    for (const atS of timesS) for (const theirS of theirs) differences.push(atS - theirS)
  }
  const unshifted = differences.filter((seconds) => Math.abs(seconds) <= SPREAD_S).length
  if (unshifted * 2 >= possible) return 0
  differences.sort((one, other) => one - other)
  let best = { count: 0, seconds: 0 }
  let to = 0
  for (const [from, least] of differences.entries()) {
    while ((differences[to] ?? Number.POSITIVE_INFINITY) <= least + SPREAD_S) to += 1
    const seconds = differences[(from + to) >> 1] as number
    if (to - from > best.count) best = { count: to - from, seconds }
  }
  const isClear = best.count >= MATCHES_MIN && best.count * 2 > possible
  return isClear && Math.abs(best.seconds) <= OFFSET_S_MAX ? best.seconds : 0
}

function occurrencesIn(events: readonly Event[]): Occurrences {
  const occurrences = new Map<string, number[]>()
  for (const { signal, subject, atS } of events) {
    const update = `${signal} ${subject}`
    const timesS = occurrences.get(update) ?? []
    const isNew = atS - (timesS.at(-1) ?? Number.NEGATIVE_INFINITY) > SPREAD_S
    if (isNew && timesS.length < OCCURRENCES_MAX) append(occurrences, update, atS)
  }
  return occurrences
}
