/** Reduces a run record to that of an implementation that reports only membership. */
import type { ProbeCounts, RunRecord } from '../../analysis/records/run-record.ts'

const UNKNOWN: ProbeCounts = {
  intended: null,
  skipped: null,
  sent: null,
  acked: null,
  ackedIndirect: null,
  timedOut: null,
  inFlight: null,
  late: null,
}

export function untold(record: RunRecord): RunRecord {
  return {
    ...record,
    implementation: {
      name: 'serf',
      version: null,
      transport: null,
      settings: {},
      ownDefaults: [],
      suspicion: null,
    },
    config: { ...record.config, preset: null },
    rtt: null,
    relayed: null,
    lag: null,
    runtime: null,
    probes: UNKNOWN,
    messages: null,
    telemetry: null,
    slowest: [],
    perAgent: record.perAgent.map((agent) => ({
      ...agent,
      rtt: null,
      lag: null,
      probes: UNKNOWN,
      messages: null,
      selfRefutations: null,
      localHealthMax: null,
    })),
  }
}
