/** A parsed gossip log message, before it is turned into observations. */
import type { LogRecord } from '../../readers/logs/log-record.ts'
import type { Product } from '../model/coverage.ts'
import type { Fact } from './products/message-table.ts'
import type { Warning } from './warning.ts'

export type LogEvent = {
  readonly record: LogRecord
  readonly line: number
  readonly text: string
  readonly isWan: boolean
  readonly product: Product | undefined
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
        (fact.kind === 'stream'
          ? fact.purpose === 'join'
          : fact.kind === 'rejection' && fact.isOutbound),
    )
  const detailedSeconds = new Set(events.filter(isDetailed).map(({ atS }) => Math.round(atS)))
  for (const event of events) {
    const stream = factOf(event, 'stream')
    if (stream?.purpose !== 'join' || stream.outcome !== 'failed' || stream.subject !== '') continue
    if ([-1, 0, 1].some((step) => detailedSeconds.has(Math.round(event.atS) + step)))
      event.facts = []
  }
}
