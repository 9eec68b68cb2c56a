/** Converts swim-rs logs to the tables that charts are drawn from. */
import type { ProbeTable } from '../../records/probe-table.ts'
import { ProbeTableBuilder } from '../../records/probe-table-builder.ts'
import type { ViewChange } from '../../records/view-change.ts'
import type { SwimRsLog } from './parse-log.ts'

export type SwimRsTables = {
  /**
   * Answered probes only, since swim-rs does not log timeouts. It logs no scheduled time, so the send time is
   * used.
   */
  readonly probes: ProbeTable
  readonly changes: readonly ViewChange[]
  readonly durationS: number
}

/**
 * Converts swim-rs logs to run tables. Time zero is the earliest timestamp of all logs. `agent` names a log's
 * writer.
 */
export function swimRsTables(
  logs: readonly { readonly agent: string; readonly log: SwimRsLog }[],
): SwimRsTables {
  let startS = Number.POSITIVE_INFINITY
  let endS = Number.NEGATIVE_INFINITY
  for (const { log } of logs) {
    const entries: { atS: number; rttS?: number }[] = [...log.samples, ...log.states, ...log.ticks]
    for (const entry of entries) {
      startS = Math.min(startS, entry.atS - (entry.rttS ?? 0))
      endS = Math.max(endS, entry.atS)
    }
  }
  if (startS > endS) startS = endS = 0
  const builder = new ProbeTableBuilder()
  const changes: ViewChange[] = []
  for (const { agent, log } of logs) {
    const knownPeers = new Set<string>()
    for (const { atS, from, rttS } of log.samples) {
      const sentAtS = atS - rttS - startS
      const cycle = { agent, target: from, intendedAtS: sentAtS, sentAtS, answerS: rttS }
      builder.append({ ...cycle, outcome: 'acked' })
      if (knownPeers.has(from)) continue
      knownPeers.add(from)
      changes.push(change(agent, from, atS - startS, 'alive'))
    }
    for (const { atS, member, status } of log.states) {
      changes.push(change(agent, member, atS - startS, status))
    }
  }
  return {
    probes: builder.build(),
    changes: changes.sort((a, b) => a.atS - b.atS),
    durationS: endS - startS,
  }
}

/** swim-rs logs neither incarnations nor reasons. */
function change(
  agent: string,
  member: string,
  atS: number,
  status: ViewChange['status'],
): ViewChange {
  return { atS, agent, member, status, incarnation: null, why: null, by: null }
}
