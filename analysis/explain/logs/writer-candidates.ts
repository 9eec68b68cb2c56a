/**
 * Finds the fields and prefix words that could name the writer of each line. A field qualifies only if the lines with
 * each of its values could come from a single process.
 */

import { parseLevel } from '../../readers/logs/log-record.ts'
import { leadingTimestamp } from '../../readers/logs/timestamps.ts'
import { hostOf, phrasesIn, withoutRandomSuffix } from '../../readers/member-labels.ts'
import { isGenericName } from './file-labels.ts'
import type { LogEvent } from './log-event.ts'
import { gistOf, hasSeveralWriters } from './mixed-writers.ts'
import { differ, identityIn, splitAtStarts } from './writers.ts'

export type Candidate = {
  /** Identifies the field: an envelope layer's index and a field name, or one of `LAST_WORDS`. */
  readonly key: string
  /** The number of distinct values. */
  readonly values: number
  /** How many of its values are names or addresses of members. */
  readonly named: number
  /** The most values that are in use at one time. */
  readonly concurrent: number
  /** A collector added the field, and several values that look like names or ids are in use at one time. */
  readonly isPlausible: boolean
  /**
   * Whether further evidence suggests a writer field: its name, the form of its values, or different messages for
   * different values (which would not be the case for a shard key).
   */
  readonly isCorroborated: boolean
  /** Whether the value is a word in the message rather than an envelope field. */
  readonly isInMessage: boolean
}

type Events = readonly LogEvent[]

const ORIGIN_KEY =
  /program|container|task|alloc|instance|stream|source|host|node|pod|machine|server|agent|ident|origin|replica|writer|emitter|sender|heading|\b(?:vm|tag|app)/
const OTHER_KEY =
  /time|date|offset|seq|partition|shard|thread|size|bytes|length|caller|module|logger|severity|level|priority/
/** The id of a container or machine, or the generated name of a pod. */
const INSTANCE_ID = /[\da-f]{12}|[\da-f]{8}-[\da-z]{4}|\d+[.-]\d+[.-]\d+[.-]\d+/
const PROGRAM_FIELDS = ['caller', 'msg', '@module']
/** The share of lines that may lack the field, since continuation lines do not have it. */
const ABSENT_SHARE_MAX = 0.25
/**
 * The threshold, in bits, for concluding that messages depend on the field's value. If values were assigned at random,
 * about one file in a hundred would reach it.
 */
const DEPENDENCE_BITS = 7
const VALUE_CHARS_MAX = 300
const KEYS_MAX = 100
const LAST_WORDS = ['last word 1', 'last word 2', 'last word 3']

/** The best candidate comes first. `groups` are the events of each known label. */
export function candidatesIn(groups: readonly Events[], unrelated: Events): Candidate[] {
  const informative = groups.map((events) => events.filter(({ facts }) => facts.length > 0))
  const events = informative.flat()
  const allEvents = groups.length === 1 ? [...groups.flat(), ...unrelated] : []
  const nonGossipEvents = allEvents.filter(({ facts }) => facts.length === 0)
  return keysIn(events)
    .filter((key) => isIndependent(events, key))
    .flatMap((key) => candidateOf(key, informative, nonGossipEvents) ?? [])
    .sort((a, b) => b.named - a.named || b.concurrent - a.concurrent || a.values - b.values)
}

/** Groups events by the field's value. A line without the field inherits the value of the previous line. */
export function splitBy(events: Events, key: string): Map<string, LogEvent[]> {
  let previous = ''
  return Map.groupBy(events, (event) => {
    previous = markOf(event, key) || previous
    return previous
  })
}

/** Every spelling of the members that the events mention. */
export function namesIn(events: Events): Set<string> {
  const subjects = new Set<string>()
  for (const fact of events.flatMap(({ facts }) => facts)) {
    subjects.add(fact.subject)
    if ('address' in fact && fact.address) subjects.add(fact.address)
  }
  subjects.delete('')
  return new Set([...subjects].flatMap((name) => [name, withoutRandomSuffix(name), hostOf(name)]))
}

function keysIn(events: Events): string[] {
  const samples = [events[0], events[events.length >> 1], events.at(-1)]
  const keys = samples.flatMap((event) =>
    (event?.record.marks ?? []).flatMap((marks, layer) =>
      Array.from(marks.keys(), (name) => `${layer} ${name}`),
    ),
  )
  return [...new Set(keys)]
    .filter((key) => !OTHER_KEY.test(key))
    .slice(0, KEYS_MAX)
    .concat(LAST_WORDS)
}

function markOf({ record }: LogEvent, key: string): string | undefined {
  const fromEnd = LAST_WORDS.indexOf(key) + 1
  if (fromEnd > 0) {
    const words = record.message.slice(-VALUE_CHARS_MAX).match(/[\p{L}\d][\p{L}\w./-]*/gu)
    const word = words?.at(-fromEnd) ?? ''
    return /^[\p{L}\w.-]*$/u.test(word) && /\p{L}/u.test(word) && /[\d-]/.test(word)
      ? word
      : undefined
  }
  const value = record.marks[Number.parseInt(key, 10)]?.get(key.slice(key.indexOf(' ') + 1))
  return value && value.length <= VALUE_CHARS_MAX && !/\s/.test(value) ? value : undefined
}

/** Whether most lines have the field, and its value is not simply the peer that the message is about. */
function isIndependent(events: Events, key: string): boolean {
  let [absentCount, aboutPeerCount] = [0, 0]
  for (const event of events) {
    const value = markOf(event, key)
    if (value === undefined) {
      if (++absentCount > ABSENT_SHARE_MAX * events.length) return false
      continue
    }
    const isSubject = event.facts.some(
      (fact) =>
        fact.kind !== 'self' &&
        [fact.subject, 'address' in fact && fact.address].some(
          (name) => name && hostOf(name) === hostOf(value),
        ),
    )
    // A writer is the subject of a few of its own lines, such as its join, but most lines are about peers.
    if (isSubject && ++aboutPeerCount > events.length / 2) return false
  }
  return events.length > 0
}

function candidateOf(
  key: string,
  groups: readonly Events[],
  nonGossipEvents: Events,
): Candidate | undefined {
  const events = groups.flat()
  const splits = groups.map((group) => withQuietWriters(splitBy(group, key), nonGossipEvents, key))
  if (splits.every(({ size }) => size <= 1)) return undefined
  const values = [...new Set(splits.flatMap((split) => [...split.keys()]))]
  if (values.some((value) => parseLevel(value) ?? leadingTimestamp(value))) return undefined
  const names = namesIn(events)
  const named = values.filter((value) => phrasesIn(value).some((one) => names.has(one))).length
  const parts = splits.flatMap((split) => [...split.values()])
  const isLineId = named * 2 < values.length && parts.flat().length < 2 * values.length
  if (isLineId || parts.some((part) => hasSeveralWriters(part) || hasSeveralNames(part)))
    return undefined
  const { isShared, bits } = dependenceOf(parts)
  // If no message occurs with several values, the field is probably a message category rather than a writer.
  if (!isShared && !ORIGIN_KEY.test(key) && !/^\d+ word/.test(key)) return undefined
  const layer = events[0]?.record.marks[Number.parseInt(key, 10)]
  const concurrent = Math.max(...splits.map((split) => concurrencyOf([...split.values()])))
  return {
    key,
    named,
    concurrent,
    values: values.length,
    isPlausible:
      concurrent > 1 &&
      layer !== undefined &&
      !PROGRAM_FIELDS.some((name) => layer.has(name)) &&
      // journald's trusted fields, such as _STREAM_ID, differ between the services of one member.
      !/^\d+ _[a-z]+_/.test(key) &&
      values.filter(isNameLike).length > 1,
    isCorroborated:
      ORIGIN_KEY.test(key) ||
      (isShared && (bits >= DEPENDENCE_BITS || values.every((value) => INSTANCE_ID.test(value)))),
    isInMessage: layer === undefined,
  }
}

/**
 * Adds writers that logged no gossip events. A field value counts as a writer if it shares non-gossip messages with a
 * known writer, which suggests the same program.
 */
function withQuietWriters(
  split: Map<string, LogEvent[]>,
  nonGossipEvents: Events,
  key: string,
): Map<string, LogEvent[]> {
  split.delete('')
  const byValue = Map.groupBy(nonGossipEvents, (event) => markOf(event, key) ?? '')
  const knownGists = new Set(
    [...split.keys()].flatMap((value) => byValue.get(value) ?? []).map(gistOf),
  )
  for (const [value, events] of byValue) {
    const matchingEvents = events.filter((event) => knownGists.has(gistOf(event)))
    if (value !== '' && matchingEvents.length > 0)
      split.set(value, (split.get(value) ?? []).concat(matchingEvents))
  }
  return split
}

function hasSeveralNames(events: Events): boolean {
  const names = splitAtStarts(events).map((run) => identityIn(run).name)
  const first = names.find(Boolean) ?? ''
  return names.some((name) => differ(name, first))
}

/**
 * Measures how strongly messages depend on the field's value. `isShared`: some message occurs with several values.
 * `bits`: how improbable it is that a message would occur with only one value by chance.
 */
function dependenceOf(parts: readonly Events[]): { isShared: boolean; bits: number } {
  const total = parts.flat().length
  const uses = parts.flatMap((part) => part.map((event) => ({ part, event })))
  let [isShared, bits] = [false, 0]
  for (const sameGist of Map.groupBy(uses, ({ event }) => gistOf(event)).values()) {
    const firstPart = sameGist[0]?.part ?? []
    if (sameGist.some(({ part }) => part !== firstPart)) isShared = true
    else if (sameGist[0]?.event.facts.length)
      bits = Math.max(bits, (sameGist.length - 1) * Math.log2(total / firstPart.length))
  }
  // The message also depends on the value if the lines of a single value contain all the gossip events.
  const [gossipPart, ...otherGossipParts] = parts.filter((part) =>
    part.some(({ facts }) => facts.length > 0),
  )
  if (gossipPart !== undefined && otherGossipParts.length === 0) {
    const count = gossipPart.filter(({ facts }) => facts.length > 0).length
    bits = Math.max(bits, (count - 1) * Math.log2(parts.length))
  }
  return { isShared, bits }
}

function isNameLike(value: string): boolean {
  return !/^\d{1,11}$/.test(value) && (!isGenericName(value) || /\d|server|client/.test(value))
}

function concurrencyOf(parts: readonly Events[]): number {
  const edges = parts.flatMap((events): [atS: number, step: number][] => {
    const timesS = events.map(({ atS }) => atS).filter(Number.isFinite)
    if (timesS.length === 0) return []
    const fromS = timesS.reduce((a, b) => Math.min(a, b))
    return [
      [fromS, 1],
      [timesS.reduce((a, b) => Math.max(a, b), fromS + 1e-3), -1],
    ]
  })
  let [activeCount, maxCount] = [0, 0]
  for (const [, step] of edges.sort((a, b) => a[0] - b[0] || a[1] - b[1])) {
    activeCount += step
    maxCount = Math.max(maxCount, activeCount)
  }
  return maxCount
}
