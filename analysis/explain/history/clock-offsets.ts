/** Estimates the clock offset of each log by comparing the timestamps of events that several logs report. */

import { UNKNOWN_WRITER } from '../../records/observation.ts'
import { firstWhere } from '../../statistics/first-where.ts'
import type { Event, Signal } from '../model/event.ts'
import { append, compareText } from './events.ts'

export type Clocks = {
  /** By member: how many seconds its log is ahead of the clock that most inputs use. */
  readonly offsets: ReadonlyMap<string, number>
  /** Members whose logs disagree with the others about the time, by an unknown amount. */
  readonly unaligned: readonly string[]
}

/** A membership update reaches all members within this time. */
const SPREAD_S = 3
/** Time zones differ by multiples of 15 minutes, and by at most 26 hours. */
const [ZONE_STEP_S, OFFSET_S_MAX] = [900, 26 * 3600]
/** If only one event suggests an offset larger than this, a restart is more likely than a wrong clock. */
const SKEW_S_MAX = 300
/** A member that misses gossip learns of an update at the next state sync. */
const LATE_S = 60
/**
 * The minimum number of anchors or logs that must agree on a time. A join produces one anchor for the joining member
 * and one per peer, so a single join needs two peers to reach this number.
 */
const AGREEING_MIN = 3
/**
 * The minimum number of separate bursts of updates ("moments") that must show the same offset. A pause or a healed
 * partition can delay one or two bursts, but does not delay this many by the same amount.
 */
const MOMENTS_MIN = 3
const ROUNDS_MAX = 3
/** How many occurrences of the same event are kept per log. More would cost time and add no information. */
const OCCURRENCES_MAX = 50
/** The log label used for packet captures and recorded runs. They have a single clock, which is trusted. */
const CAPTURE = ''
const DEPARTURES: readonly Signal[] = ['membership:dead', 'membership:left', 'membership:gone']

/**
 * An event that several logs can report, and that can therefore align their clocks. `update`: a death, leave or join
 * received by gossip. `join`: the writer's own join, whose timestamp has no gossip delay. `reply`: a suspicion or its
 * refutation, which can be minutes apart if the member was paused.
 */
type Anchor = {
  readonly key: string
  readonly atS: number
  readonly kind: 'update' | 'join' | 'reply'
}
/** The sorted times of the events with each key. */
type Timeline = Map<string, number[]>

/** Aligns each log in turn with the logs that are already aligned. */
export function clocksOf(events: readonly Event[]): Clocks {
  const byLog = anchorsByLog(events)
  let pendingLogs = [...byLog].sort(
    ([one, oneAnchors], [other, otherAnchors]) =>
      otherAnchors.length - oneAnchors.length || compareText(one, other),
  )
  const timeline: Timeline = new Map()
  const offsets = new Map<string, number>()
  if (pendingLogs.length < 2) return { offsets, unaligned: [] }
  // Two passes are needed, because a log may share events only with a log that is aligned after it.
  for (let pass = 0; pass < 2; pass++) {
    pendingLogs = pendingLogs.filter(([log, anchors]) => {
      const offsetS = offsets.size === 0 ? 0 : offsetOf(anchors, timeline)
      if (offsetS === undefined) return true
      offsets.set(log, offsetS)
      for (const { key, atS } of anchors) insert(timeline, key, atS - offsetS)
      return false
    })
  }
  const isSkewed = [...offsets.values()].some((offsetS) => offsetS !== 0)
  if (isSkewed) realignWithPeers(offsets, byLog)
  // Repeat, because each realigned log adds to the majority that the next round compares against.
  for (let round = 0; round < ROUNDS_MAX && (isSkewed || pendingLogs.length > 0); round++) {
    if (!followMajority(offsets, byLog)) break
  }
  const unaligned = pendingLogs
    .filter(
      ([log, anchors]) => log !== CAPTURE && !offsets.has(log) && disagrees(anchors, timeline),
    )
    .map(([log]) => log)
    .concat(isSkewed ? contradictingLogs(offsets, byLog) : [])
  const baseS = offsets.get(CAPTURE) ?? mostFrequent([...offsets.values()])
  const shifted = [...offsets].map(
    ([log, offsetS]) => [log, snapToTimeZone(offsetS - baseS)] as const,
  )
  return {
    offsets: new Map(shifted.filter(([, offsetS]) => offsetS !== 0)),
    unaligned: unaligned.sort(),
  }
}

/**
 * Realigns each log against all the peers that it met. The first logs were aligned with only a few others, whose
 * reports may have been late.
 */
function realignWithPeers(
  offsets: Map<string, number>,
  byLog: ReadonlyMap<string, readonly Anchor[]>,
): void {
  const reports = new Map<string, { log: string; atS: number }[]>()
  const meetingsOf = (log: string): Anchor[] =>
    byLog.get(log)?.filter(({ key }) => key.startsWith('met ')) ?? []
  for (const log of offsets.keys()) {
    for (const { key, atS } of meetingsOf(log)) append(reports, key, { log, atS })
  }
  for (const [log, offsetS] of offsets) {
    const timeline: Timeline = new Map()
    const meetings = meetingsOf(log).map((anchor) => ({ ...anchor, atS: anchor.atS - offsetS }))
    for (const key of new Set(meetings.map((anchor) => anchor.key))) {
      for (const other of reports.get(key) ?? []) {
        if (other.log !== log) insert(timeline, key, other.atS - (offsets.get(other.log) ?? 0))
      }
    }
    offsets.set(log, offsetS + (offsetByPeers(meetings, timeline) ?? 0))
  }
}

/**
 * Corrects the offsets of logs that disagree with the majority, and returns whether any offset changed. This is needed
 * because one misaligned log adds a second timestamp for each event to the timeline, and logs that are aligned later
 * can then match the wrong timestamp.
 */
function followMajority(
  offsets: Map<string, number>,
  byLog: ReadonlyMap<string, readonly Anchor[]>,
): boolean {
  let hasMoved = false
  const { updatesOf, timeline } = alignedUpdates(offsets, byLog)
  for (const log of byLog.keys()) {
    const sharedAnchors = updatesOf(log).filter(({ key }) => timeline.has(key))
    const onTime = sharedAnchors.filter((anchor) => isOnTime(anchor, timeline)).length
    if (onTime * 2 >= sharedAnchors.length) continue
    const [best] = shiftsOf(sharedAnchors, timeline)
      .map(({ offsetS, anchors }) => ({ offsetS, anchors: [...new Set(anchors)] }))
      .sort((one, other) => other.anchors.length - one.anchors.length)
    if (best === undefined || momentsIn(best.anchors) < MOMENTS_MIN) continue
    if (best.anchors.length <= Math.max(2 * onTime, sharedAnchors.length / 2)) continue
    offsets.set(log, (offsets.get(log) ?? 0) + best.offsetS)
    hasMoved = true
  }
  return hasMoved
}

/**
 * Finds logs whose times contradict the majority. The logs on each side of a partition can agree with each other and
 * still be offset from the other side. Joins that both sides logged reveal this.
 */
function contradictingLogs(
  offsets: ReadonlyMap<string, number>,
  byLog: ReadonlyMap<string, readonly Anchor[]>,
): string[] {
  const { updatesOf, timeline } = alignedUpdates(offsets, byLog)
  return [...offsets.keys()].filter((log) => {
    const joins = updatesOf(log).filter(({ key }) => key.startsWith('joined ') && timeline.has(key))
    const isOff = (anchor: Anchor): boolean => !isOnTime(anchor, timeline, LATE_S)
    return log !== CAPTURE && joins.length >= AGREEING_MIN && joins.every(isOff)
  })
}

function alignedUpdates(
  offsets: ReadonlyMap<string, number>,
  byLog: ReadonlyMap<string, readonly Anchor[]>,
): { updatesOf: (log: string) => Anchor[]; timeline: Timeline } {
  const updatesOf = (log: string): Anchor[] =>
    (byLog.get(log) ?? [])
      .filter(({ kind }) => kind === 'update')
      .map((anchor) => ({ ...anchor, atS: anchor.atS - (offsets.get(log) ?? 0) }))
  return { updatesOf, timeline: majorityTimeline([...offsets.keys()].flatMap(updatesOf)) }
}

/**
 * Builds a timeline of the times that most logs agree on. A time is kept for an event if at least `AGREEING_MIN`
 * reports support it, and more than half as many as support the event's most common time.
 */
function majorityTimeline(anchors: readonly Anchor[]): Timeline {
  const timeline: Timeline = new Map()
  for (const [key, reports] of Map.groupBy(anchors, (anchor) => anchor.key)) {
    const timesS = reports.map(({ atS }) => atS).sort((one, other) => one - other)
    const groups = timesS
      .map((atS, from) => ({ from, count: indexOf(timesS, atS + SPREAD_S) - from }))
      .sort((one, other) => other.count - one.count)
    for (const { from, count } of groups) {
      if (count < AGREEING_MIN || count * 2 <= (groups[0]?.count ?? 0)) break
      insert(timeline, key, timesS[from + (count >> 1)] as number)
    }
  }
  return timeline
}

function anchorsByLog(events: readonly Event[]): Map<string, Anchor[]> {
  const anchors = new Map<string, Anchor[]>()
  /** By log: when its writer joined; NaN between its start and its join. */
  const joinedS = new Map<string, number>()
  const counts = new Map<string, number>()
  const writers = new Set<string>()
  for (const { traits, observer } of events) if (traits.isLogged) writers.add(observer)
  const hasAddress = ({ traits }: Event): boolean =>
    traits.kind === 'membership' && !!traits.address
  const joinsHaveAddresses = events.some((one) => one.traits.isLogged && hasAddress(one))
  const add = (log: string, key: string, atS: number, kind: Anchor['kind']): void => {
    const count = counts.get(`${log} ${key}`) ?? 0
    if (count >= OCCURRENCES_MAX) return
    counts.set(`${log} ${key}`, count + 1)
    append(anchors, log, { key, atS, kind })
  }
  for (const event of events) {
    const { signal, traits, observer, subject, atS } = event
    if (traits.isWan || observer === UNKNOWN_WRITER || 'isRestated' in traits) continue
    const log = traits.isLogged ? observer : CAPTURE
    if (DEPARTURES.includes(signal)) add(log, `gone ${subject}`, atS, 'update')
    else if (signal === 'suspicion') add(log, `${observer} suspects ${subject}`, atS, 'reply')
    else if (log === CAPTURE) continue
    else if (signal === 'refutation') {
      add(log, `${subject} suspects ${observer}`, atS, 'reply')
      add(log, `back ${observer}`, atS, 'reply')
    } else if (signal === 'membership:alive') {
      if (observer === subject) {
        // A new leader lists all members by name, including itself. That is not a start.
        if (hasAddress(event) || !joinsHaveAddresses) joinedS.set(log, Number.NaN)
      } else if (Number.isNaN(joinedS.get(log))) {
        joinedS.set(log, atS)
        for (const key of ['joined', 'back']) add(log, `${key} ${observer}`, atS, 'join')
      } else if (atS > (joinedS.get(log) ?? Number.NEGATIVE_INFINITY) + 1) {
        // The 1 s margin skips peers that the writer discovered during its own join: they may have joined long before.
        const isBack = counts.has(`${log} gone ${subject}`)
        add(log, `${isBack ? 'back' : 'joined'} ${subject}`, atS, 'update')
      }
      // Two members learn of each other at the same time: when the later one joins.
      if (observer !== subject && writers.has(subject)) {
        const isOwnJoin = atS <= (joinedS.get(log) ?? Number.NEGATIVE_INFINITY) + 1
        add(log, `met ${[observer, subject].sort()}`, atS, isOwnJoin ? 'join' : 'update')
      }
    }
  }
  return anchors
}

/**
 * Returns the clock offset that aligns the most bursts of the log's anchors with the timeline, or undefined if no
 * offset has enough evidence.
 */
function offsetOf(anchors: readonly Anchor[], timeline: Timeline): number | undefined {
  const sharedAnchors = anchors.filter(({ key }) => timeline.has(key))
  const onTime = sharedAnchors.filter((anchor) => isOnTime(anchor, timeline))
  const byJoin = offsetByPeers(sharedAnchors.filter(isJoin), timeline)
  if (byJoin !== undefined) return byJoin
  const unshiftedMoments = momentsIn(onTime)
  if (unshiftedMoments > 0 && unshiftedMoments * 2 >= momentsIn(sharedAnchors)) return 0
  const candidates = shiftsOf(sharedAnchors, timeline)
    .map(({ offsetS, anchors }) => ({ offsetS, support: supportOf(offsetS, anchors) }))
    .sort((one, other) => other.support - one.support)
  const [best] = candidates
  const runnerUp = candidates.find(
    ({ offsetS }) => Math.abs(offsetS - (best?.offsetS ?? 0)) > 2 * SPREAD_S,
  )
  // Clocks usually agree, so a non-zero offset must score more than twice as high as offset 0, plus one point.
  const toBeat = Math.max(2 * unshiftedMoments + 1, runnerUp?.support ?? 0)
  if (best !== undefined && best.support > toBeat) return snapToTimeZone(best.offsetS)
  return unshiftedMoments > 0 ? 0 : undefined
}

/**
 * Estimates the offset from the peers that the writer met when it joined. One peer may have learned of the join late,
 * but not most of them.
 */
function offsetByPeers(joins: readonly Anchor[], timeline: Timeline): number | undefined {
  const onTime = joins.filter((anchor) => isOnTime(anchor, timeline))
  const shifts = onTime.length * 2 >= joins.length ? [] : shiftsOf(joins, timeline)
  const [best, ...others] = shifts
    .map(({ offsetS, anchors }) => ({ offsetS, peers: new Set(anchors).size }))
    .sort((one, other) => other.peers - one.peers)
  if (best === undefined || best.peers <= 2 * onTime.length)
    return onTime.length > 0 ? 0 : undefined
  const runnerUp = others.find(({ offsetS }) => Math.abs(offsetS - best.offsetS) > 2 * SPREAD_S)
  // Peers log a member's join again after it restarts, which suggests a second offset. If two offsets have similar
  // support, the caller decides from the other events.
  const isClear = best.peers >= AGREEING_MIN && best.peers > 2 * (runnerUp?.peers ?? 0)
  return isClear && Math.abs(best.offsetS) <= SKEW_S_MAX ? best.offsetS : undefined
}

function isJoin({ kind }: Anchor): boolean {
  return kind === 'join'
}

/** Returns candidate clock offsets, each with the anchors that it would align with the timeline. */
function shiftsOf(
  anchors: readonly Anchor[],
  timeline: Timeline,
): { offsetS: number; anchors: Anchor[] }[] {
  const votes = anchors
    .flatMap((anchor) =>
      (timeline.get(anchor.key) ?? []).map((atS) => ({ anchor, offsetS: anchor.atS - atS })),
    )
    .filter(({ offsetS }) => Math.abs(offsetS) > SPREAD_S && Math.abs(offsetS) <= OFFSET_S_MAX)
  // Group the offsets into overlapping bins, so that a bin boundary cannot split a cluster of similar offsets.
  return [0, 0.5]
    .flatMap((shift) => [
      ...Map.groupBy(votes, ({ offsetS }) => Math.floor(offsetS / (2 * SPREAD_S) + shift)).values(),
    ])
    .map((bin) => ({
      offsetS: median(bin.map((vote) => vote.offsetS)),
      anchors: bin.map(({ anchor }) => anchor),
    }))
}

/** Scores an offset: one point per aligned burst of anchors, plus one if the offset is unlikely to arise by chance. */
function supportOf(offsetS: number, anchors: readonly Anchor[]): number {
  const isSkew = Math.abs(offsetS) <= SKEW_S_MAX
  if (isSkew && anchors.every(({ kind }) => kind === 'reply')) return 0
  const isPlausible = isSkew
    ? anchors.some(isJoin) && (offsetS > 0 || offsetS < -LATE_S)
    : snapToTimeZone(offsetS) % ZONE_STEP_S === 0
  return momentsIn(anchors) + Number(isPlausible)
}

/** Counts the bursts of anchors. Updates that arrive together, as after a pause, are only one piece of evidence. */
function momentsIn(anchors: readonly Anchor[]): number {
  let [count, lastS] = [0, Number.NEGATIVE_INFINITY]
  for (const { atS } of anchors) {
    if (atS - lastS <= SPREAD_S) continue
    count += 1
    lastS = atS
  }
  return count
}

/**
 * Whether a log shares membership updates with the others and none of them lines up. With only a few updates, a
 * difference that a late state sync could explain is tolerated.
 */
function disagrees(anchors: readonly Anchor[], timeline: Timeline): boolean {
  const sharedAnchors = anchors.filter(({ key, kind }) => kind !== 'reply' && timeline.has(key))
  const withinS = momentsIn(sharedAnchors) >= MOMENTS_MIN ? SPREAD_S : LATE_S
  return (
    sharedAnchors.length > 0 && !sharedAnchors.some((anchor) => isOnTime(anchor, timeline, withinS))
  )
}

function isOnTime({ key, atS }: Anchor, timeline: Timeline, withinS = SPREAD_S): boolean {
  const timesS = timeline.get(key) ?? []
  return (timesS[indexOf(timesS, atS - withinS)] ?? Number.POSITIVE_INFINITY) <= atS + withinS
}

function insert(timeline: Timeline, key: string, atS: number): void {
  const timesS = timeline.get(key) ?? []
  if (timesS.length >= 2 * OCCURRENCES_MAX || isOnTime({ key, atS, kind: 'update' }, timeline))
    return
  timeline.set(key, timesS.toSpliced(indexOf(timesS, atS), 0, atS))
}

function indexOf(timesS: readonly number[], atS: number): number {
  return firstWhere(0, timesS.length, (index) => (timesS[index] as number) >= atS)
}

/** Rounds an offset to a time zone difference if it is within `SPREAD_S` of one. */
function snapToTimeZone(offsetS: number): number {
  const zoneS = Math.round(offsetS / ZONE_STEP_S) * ZONE_STEP_S
  return Math.abs(offsetS - zoneS) <= SPREAD_S ? zoneS + 0 : offsetS
}

/** The median among the most frequent values. */
function mostFrequent(values: readonly number[]): number {
  const groups = [...Map.groupBy(values, (value) => value).values()]
  const maxCount = Math.max(...groups.map(({ length }) => length))
  return median(groups.filter(({ length }) => length === maxCount).flat())
}

function median(values: readonly number[]): number {
  return values.toSorted((one, other) => one - other)[values.length >> 1] ?? 0
}
