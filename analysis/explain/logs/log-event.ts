/** Parsed gossip log messages, and their times, before they are turned into observations. */
import type { LogRecord } from '../../readers/logs/log-record.ts'
import { COMPLETENESS, inNearestYear, type Timestamp } from '../../readers/logs/timestamps.ts'
import type { Warning } from '../../readers/logs/warning.ts'
import type { Product } from '../../records/observation.ts'
import type { Fact } from './products/message-table.ts'

export type LogEvent = {
  readonly record: LogRecord
  readonly line: number
  readonly text: string
  readonly isWan: boolean
  readonly product?: Product | undefined
  facts: readonly Fact[]
  /**
   * The time in seconds. NaN until `LogClock` has resolved it, and still NaN afterwards if the line has no timestamp.
   */
  atS: number
  /** Set for a warning or error that no message table understood. */
  readonly unread?: (Warning & { readonly isGossip: boolean }) | undefined
  /** The cached result of `gistOf`. */
  gist?: string
}

export function factOf<Kind extends Fact['kind']>(
  event: LogEvent,
  kind: Kind,
): (Fact & { kind: Kind }) | undefined {
  return event.facts.find((fact): fact is Fact & { kind: Kind } => fact.kind === kind)
}

/** Whether the event could be part of a start banner, which has no timestamps. */
export function isBanner({ facts }: LogEvent): boolean {
  return facts.length > 0 && facts.every(({ kind }) => kind === 'self' || kind === 'started')
}

/**
 * A failed join spans several lines: a summary, and one line per seed. Drops a summary if the lines with the seeds and
 * their errors are present.
 */
export function dropJoinSummaries(events: readonly LogEvent[]): void {
  const isDetailed = ({ facts }: LogEvent): boolean =>
    facts.some(
      (fact) =>
        fact.subject !== '' &&
        ((fact.kind === 'stream' && fact.purpose === 'join') ||
          (fact.kind === 'rejection' && fact.isOutbound) ||
          (fact.kind === 'name-conflict' && fact.nodeId !== undefined)),
    )
  const detailedSeconds = new Set(events.filter(isDetailed).map(({ atS }) => Math.round(atS)))
  for (const event of events) {
    const stream = factOf(event, 'stream')
    if (stream?.purpose !== 'join' || stream.outcome !== 'failed' || stream.subject !== '') continue
    if ([-1, 0, 1].some((step) => detailedSeconds.has(Math.round(event.atS) + step)))
      event.facts = []
  }
}

const DAY_S = 86_400
/** Time zones differ by multiples of 15 minutes. */
const ZONE_STEP_S = 900

/** Completes the timestamps of a log from their context. */
export class LogClock {
  /** A reference time close to the log's timestamps, used to infer a missing year. */
  #nearS: number
  /**
   * By timestamp completeness (such as no date or no zone): the correction to add to such timestamps. It is learned
   * from lines that have both an incomplete timestamp and a more complete one.
   */
  readonly #offsetsS = new Map<number, number>()
  #lastUndatedS: number | undefined

  constructor(nearS: number) {
    this.#nearS = nearS
  }

  learn({ time, outerTime }: LogRecord): void {
    if (time === undefined || time.completeness < COMPLETENESS.noZone) return
    this.#nearS = time.atS
    if (outerTime === undefined || outerTime.completeness >= time.completeness) return
    const offsetS = time.atS - this.#withDate(outerTime)
    const stepS = outerTime.completeness === COMPLETENESS.noDate ? 1 : ZONE_STEP_S
    this.#offsetsS.set(outerTime.completeness, Math.round(offsetS / stepS) * stepS)
  }

  /** NaN without a timestamp. */
  secondsOf(time: Timestamp | undefined): number {
    return time ? this.#withDate(time) + (this.#offsetsS.get(time.completeness) ?? 0) : Number.NaN
  }

  #withDate({ atS, completeness }: Timestamp): number {
    if (completeness > COMPLETENESS.noYear) return atS
    if (completeness === COMPLETENESS.noYear) {
      this.#nearS = inNearestYear(atS, this.#nearS)
      return this.#nearS
    }
    // A time of day wraps at midnight; an uptime of more than a day does not.
    const days = atS < DAY_S ? Math.round(((this.#lastUndatedS ?? atS) - atS) / DAY_S) : 0
    this.#lastUndatedS = atS + days * DAY_S
    return this.#lastUndatedS
  }
}

export function isNewestFirst(events: readonly LogEvent[]): boolean {
  let trend = 0
  let lastS = Number.NaN
  for (const { atS } of events) {
    if (Number.isNaN(atS)) continue
    trend += Math.sign(atS - lastS) || 0
    lastS = atS
  }
  return trend < 0
}

/**
 * Fills in missing timestamps. A start banner gets the time of the next line, and any other line gets the time of the
 * previous line.
 */
export function fillTimes(events: readonly LogEvent[], previousS: number): void {
  let beforeS = previousS
  for (const event of events) {
    if (!Number.isNaN(event.atS)) beforeS = event.atS
    else if (!isBanner(event)) event.atS = beforeS
  }
  let afterS = beforeS
  for (const event of events.toReversed()) {
    if (Number.isNaN(event.atS)) event.atS = afterS
    else afterS = event.atS
  }
}
