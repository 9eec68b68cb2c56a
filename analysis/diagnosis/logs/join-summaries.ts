/** A failed join spans several lines: a summary, and one line per seed. */
import { factOf, type LogEvent } from './log-event.ts'

/** Drops a summary if the lines with the seeds and their errors are present. */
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
