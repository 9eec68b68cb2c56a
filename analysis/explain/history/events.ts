/** Queries on lists of events in time order. */

import { firstWhere } from '../../statistics/first-where.ts'
import { runsOf } from '../../statistics/runs-of.ts'
import type { Event, Signal, Span } from '../model/event.ts'

/** The direct ping got no ack in time. */
export const MISSED_PINGS: readonly Signal[] = [
  'probe:failed',
  'probe:indirect',
  'probe:tcp-only',
  'probe:no-direct-ack',
]
/** The host answered that nothing listens on the port. */
export const REFUSALS: readonly Signal[] = ['stream:refused', 'port-closed']

/**
 * The gap that separates one attempt's log lines from the next attempt's. It is just under a second because the lines
 * of one attempt share a second, and many logs have timestamps in whole seconds.
 */
export const SAME_SECOND_S = 0.9

export function only(events: readonly Event[], ...signals: readonly Signal[]): Event[] {
  return events.filter(({ signal }) => signals.includes(signal))
}

export function during(events: readonly Event[], span: Span): Event[] {
  return events.slice(...rangeOf(events, span))
}

/** The indexes of the first event in the span and of the first after it. */
export function rangeOf(
  events: readonly Event[],
  { fromS, toS }: Span,
): [from: number, to: number] {
  const from = firstWhere(0, events.length, (index) => (events[index] as Event).atS >= fromS)
  return [from, firstWhere(from, events.length, (index) => (events[index] as Event).atS > toS)]
}

export function spanOf(events: readonly Event[]): Span {
  return { fromS: events[0]?.atS ?? 0, toS: events.at(-1)?.atS ?? 0 }
}

/** The time from the first event to the last. */
export function secondsOf(events: readonly Event[]): number {
  const { fromS, toS } = spanOf(events)
  return toS - fromS
}

export function widened({ fromS, toS }: Span, marginS: number): Span {
  return { fromS: fromS - marginS, toS: toS + marginS }
}

export function overlaps(one: Span, other: Span): boolean {
  return one.fromS <= other.toS && other.fromS <= one.toS
}

export function byTime(one: Event, other: Event): number {
  return one.atS - other.atS
}

export function compareText(one: string, other: string): number {
  return one === other ? 0 : one < other ? -1 : 1
}

/** The other members that take part in the events. */
export function peersIn(events: readonly Event[], member: string | undefined): Set<string> {
  const peers = new Set<string>()
  for (const { observer, subject } of events) peers.add(observer).add(subject)
  peers.delete('')
  peers.delete(member ?? '')
  return peers
}

export function gapsOf(events: readonly Event[]): number[] {
  return events.slice(1).map(({ atS }, index) => atS - (events[index] as Event).atS)
}

/** Splits events into bursts at every gap longer than `gapS`. */
export function burstsOf(events: readonly Event[], gapS: number): Event[][] {
  return runsOf(events, (earlier, later) => later.atS - earlier.atS <= gapS)
}

export function hasPurpose({ traits }: Event, purpose: string): boolean {
  return traits.kind === 'stream' && traits.purpose === purpose
}

export function append<Key, Value>(lists: Map<Key, Value[]>, key: Key, value: Value): void {
  const list = lists.get(key)
  if (list === undefined) lists.set(key, [value])
  else list.push(value)
}

/** Indexes the events by both their observer and their subject. */
export function byMember(events: readonly Event[]): Map<string, Event[]> {
  const lists = new Map<string, Event[]>()
  for (const event of events) {
    if (event.observer !== '') append(lists, event.observer, event)
    if (event.subject !== '' && event.subject !== event.observer)
      append(lists, event.subject, event)
  }
  // Copy each list to release the spare capacity that V8 reserves for a growing array.
  for (const [member, list] of lists) lists.set(member, list.slice())
  return lists
}
