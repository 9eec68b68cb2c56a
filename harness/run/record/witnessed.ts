/** Packet statistics of the measurement window, in the form of a record. */

import { summarizeSamples } from '../../../analysis/metrics/latency/summarize-latency.ts'
import type { Ping } from '../../../analysis/packets/ping.ts'
import type { AgentRecord, RunRecord } from '../../../analysis/records/run-record.ts'
import type { TimedEvidence } from '../../cluster/packets/evidence-log.ts'
import type { PacketStatistics } from '../../cluster/packets/packet-statistics.ts'

export type Witnessed = {
  /** Null if no packet could be decoded. */
  readonly figures: RunRecord['witnessed']
  readonly unanswered: readonly Ping[]
  readonly evidence?: readonly TimedEvidence[]
  readonly byMember: ReadonlyMap<string, Pick<AgentRecord, 'messages' | 'selfRefutations'>>
}

export function witnessedBy(
  packetStatistics: PacketStatistics,
  members: readonly string[],
): Witnessed {
  const { answers, cycles, updateAges, refutations, unanswered, unread } = packetStatistics
  const byMember = members.map((member) => {
    const { sent, received, malformed } = packetStatistics.trafficOf(member).totals()
    const selfRefutations = refutations.get(member) ?? 0
    return [member, { messages: { sent, received, malformed }, selfRefutations }] as const
  })
  const figures = {
    answerTime: summarizeSamples([answers]),
    newsAge: summaryOfAges(updateAges),
    unread,
  }
  return {
    figures: answers.count === 0 ? null : { ...figures, ackedByStream: cycles.byStream },
    unanswered,
    evidence: [...packetStatistics.evidence.entries],
    byMember: new Map(byMember),
  }
}

export function summaryOfAges({ alive, suspect, dead, left }: PacketStatistics['updateAges']) {
  return {
    alive: summarizeSamples([alive]),
    suspect: summarizeSamples([suspect]),
    dead: summarizeSamples([dead]),
    left: summarizeSamples([left]),
  }
}
