/** The row of the table of exchanges for probes that the members report, or that a decoder finds. */
import { summedLinks } from '../../../analysis/metrics/detection/member-links.ts'
import {
  answeredShareOf,
  outcomesOfProbes,
} from '../../../analysis/metrics/latency/request-counts.ts'
import { cycleAt } from '../../../analysis/records/probe-table.ts'
import { type Exchange, KNOWN_PROBE, LINKS_MAX } from '../../../analysis/records/round-trip.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { UNKNOWN_MEMBER } from '../../../analysis/records/traffic.ts'
import type { CycleLog } from './cycle-log.ts'

/** Its RTT is the record's own. In a very long run, the links are estimated from a sample of the cycles. */
export function probeExchange(
  record: RunRecord,
  { figures: { count }, table }: CycleLog,
): Exchange {
  const outcomes = outcomesOfProbes(record.probes) ?? { replies: [], unanswered: 0, unread: 0 }
  const hasLinks = record.config.nodes ** 2 <= LINKS_MAX
  const links = Array.from({ length: hasLinks ? table.length : 0 }, (_, row) => {
    const { agent, target } = cycleAt(table, row)
    return { from: agent, to: target || UNKNOWN_MEMBER, count: table.cycles[row] ?? 1 }
  })
  return {
    name: KNOWN_PROBE,
    isTimed: true,
    count,
    perSecond: count / record.durationS,
    ...answeredShareOf(outcomes),
    ...outcomes,
    ...(hasLinks && { links: summedLinks(links) }),
  }
}
