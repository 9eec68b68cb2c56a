/** Reduces one run of a field comparison to its values, using only what members reported to their application. */

import { sum } from 'simple-statistics'
import { CATALOGUE } from '../metrics/catalogue.ts'
import {
  isListed,
  lifeAt,
  type Pair,
  pairsOf,
  type Transition,
  transitionsOf,
} from '../metrics/detection/member-lists.ts'
import type { Values } from '../records/field.ts'
import type { RunRecord } from '../records/run-record.ts'
import type { Mark, Timeline } from '../records/timeline.ts'

/** A phase lasts from the mark with its name until the next mark. */
export type Phase =
  | ('crash' | 'silent' | 'hung' | 'silent-under-loss')
  | ('slow' | 'loss' | 'one-way' | 'pause')
  | ('recovery' | 'join' | 'traffic')

/** The phases whose detection time counts from their mark. In the `crash` phase, it counts from the process's exit. */
const DETECTIONS = new Map<string, SampleKey>([
  ['silent', 'silentDetectionS'],
  ['hung', 'hungDetectionS'],
  ['silent-under-loss', 'lossDetectionS'],
])

type RateKey = Extract<keyof Values, `${string}Deaths`>
type SampleKey = Exclude<keyof Values, RateKey>
type Window = { readonly from: Mark; readonly to: Mark }
/** An observer added a peer to its member list, or removed it. */
type Change = { readonly atS: number; readonly isListed: boolean }

/** The field metrics that cover a whole run. */
export function costValues(record: RunRecord): Values {
  const entries = CATALOGUE.flatMap(({ field, of }) => {
    const value = of(record)
    return field && typeof value === 'number' ? [[field.key, [rounded(value)]]] : []
  })
  return Object.fromEntries(entries)
}

export function fieldValues(timeline: Timeline, marks: readonly Mark[]): Values {
  const values: Values = {}
  const transitions = Map.groupBy(transitionsOf(timeline, Number.POSITIVE_INFINITY), keyOf)
  const add = (key: SampleKey, value: number | null) => {
    values[key] = [...(values[key] ?? []), value === null ? null : rounded(value)]
  }
  for (const [index, from] of marks.entries()) {
    const to = marks[index + 1]
    if (to === undefined) break
    const window = { from, to }
    const lives = timeline.lives.filter(
      ({ startedAtS, exit }) => startedAtS <= from.atS && (exit === null || exit.atS >= from.atS),
    )
    const members = lives.map(({ member }) => member)
    const unaffectedMembers = members.filter((member) => !from.members.includes(member))
    const subject = lives.find(({ member }) => from.members.includes(member))
    const lengthS = to.atS - from.atS
    const changes = (pairs: readonly Pair[]) =>
      pairs.map((pair) => changesOf(timeline, transitions.get(keyOf(pair)) ?? [], pair, window))
    const removals = (healthy: readonly string[]): number =>
      changes(pairsOf(members, healthy))
        .flat()
        .filter((change) => !change.isListed && change.atS > from.atS).length
    const count = (key: RateKey, healthy: readonly string[]): void => {
      const { events = 0, hours = 0 } = values[key] ?? {}
      values[key] = {
        events: events + removals(healthy),
        hours: rounded(hours + (healthy.length * lengthS) / 3600),
      }
    }
    const detection = DETECTIONS.get(from.name)
    if (from.name === 'crash' && subject?.exit) {
      const pairs = pairsOf(unaffectedMembers, [subject.member])
      add('detectionS', timeUntilAll(changes(pairs), false, subject.exit.atS))
    } else if (detection !== undefined) {
      add(
        detection,
        timeUntilAll(changes(pairsOf(unaffectedMembers, from.members)), false, from.atS),
      )
    } else if (from.name === 'join' && subject !== undefined) {
      const pairs = [...pairsOf(members, [subject.member]), ...pairsOf([subject.member], members)]
      add('joinS', timeUntilAll(changes(pairs), true, subject.readyAtS ?? from.atS))
    } else if (from.name === 'recovery') {
      add('recoveryS', timeUntilAll(changes(pairsOf(members, members)), true, from.atS))
    } else if (from.name === 'slow') {
      count('slowDeaths', unaffectedMembers)
    } else if (from.name === 'one-way') {
      count('oneWayDeaths', unaffectedMembers)
    } else if (from.name === 'pause') {
      count('pauseDeaths', members)
      add('pauseRemovals', removals(from.members))
    } else if (from.name === 'loss') {
      count('lossDeaths', members)
      const deadS = changes(pairsOf(members, members)).map((pairChanges) =>
        unlistedS(pairChanges, window),
      )
      add('lossDeadShare', sum(deadS) / deadS.length / lengthS)
    } else if (from.name === 'traffic' && timeline.traffic !== null) {
      add('bytesPerS', sentDuring(timeline, 'bytes', window) / members.length / lengthS)
      add('packetsPerS', sentDuring(timeline, 'packets', window) / members.length / lengthS)
    }
  }
  return values
}

function keyOf({ agent, member }: Pair): string {
  return `${agent} ${member}`
}

/**
 * The times at which the observer added the peer to its member list or removed it, from the observer's last start until
 * the end of the window.
 */
function changesOf(
  timeline: Timeline,
  transitions: readonly Transition[],
  pair: Pair,
  { from, to }: Window,
): Change[] {
  const sinceS = lifeAt(timeline, pair.agent, from.atS)?.startedAtS ?? from.atS
  const changes: Change[] = [{ atS: sinceS, isListed: false }]
  for (const { atS, after } of transitions) {
    if (atS < sinceS || atS > to.atS) continue
    // One identity replacing another in the same instant is not a death.
    if (changes.length > 1 && changes.at(-1)?.atS === atS) changes.pop()
    const change = { atS, isListed: isListed(after) }
    if (change.isListed !== changes.at(-1)?.isListed) changes.push(change)
  }
  return changes
}

/** The time from `fromS` until all pairs are first in the wanted state at once; null if they never are. */
function timeUntilAll(
  pairs: readonly (readonly Change[])[],
  shouldBeListed: boolean,
  fromS: number,
): number | null {
  const moments = pairs
    .flat()
    .map(({ atS }) => Math.max(atS, fromS))
    .sort((a, b) => a - b)
  const reachedS = moments.find((nowS) =>
    pairs.every(
      (changes) => changes.findLast(({ atS }) => atS <= nowS)?.isListed === shouldBeListed,
    ),
  )
  return reachedS === undefined ? null : reachedS - fromS
}

function unlistedS(changes: readonly Change[], window: Window): number {
  return sum(
    changes.map((change, index) =>
      change.isListed ? 0 : overlapS(change.atS, changes[index + 1]?.atS ?? window.to.atS, window),
    ),
  )
}

/** A sample that straddles an end of the window counts in proportion. */
function sentDuring({ traffic }: Timeline, unit: 'bytes' | 'packets', window: Window): number {
  const samples = (traffic ?? []).filter(({ fromS, toS }) => toS > fromS)
  return sum(
    samples.map(
      ({ udp, tcp, fromS, toS }) =>
        ((udp[unit] + tcp[unit]) * overlapS(fromS, toS, window)) / (toS - fromS),
    ),
  )
}

function overlapS(fromS: number, toS: number, { from, to }: Window): number {
  return Math.max(0, Math.min(toS, to.atS) - Math.max(fromS, from.atS))
}

function rounded(value: number): number {
  return Number(value.toPrecision(4))
}
