/** Clusters that share a machine distort each other's RTT and CPU use, so parallel runs do not have these metrics. */

import { summarizeLatency } from '../metrics/latency/summarize-latency.ts'
import type { RunRecord } from '../records/run-record.ts'

/** Removes these metrics from the record of a parallel run. */
export function withoutDistortedMetrics(record: RunRecord): RunRecord {
  if (record.parallel === undefined) return record
  const { packetRtt: _, ...rest } = record
  return {
    ...rest,
    rtt: null,
    relayed: null,
    bareRtt: null,
    lag: null,
    runtime: null,
    slowest: [],
    cpu: { perAgent: null },
    ...(record.updates && { updates: { ...record.updates, cpuPerUpdate: null } }),
    machineCpu: null,
    witnessed: record.witnessed && { ...record.witnessed, answerTime: summarizeLatency([]) },
    perAgent: record.perAgent.map((agent) => ({ ...agent, rtt: null, lag: null, cpuCores: null })),
  }
}
