/** Narrows a run record to one with all optional metrics present, as the built-in agent reports them. */
import type { ProbeCounts, RunRecord } from '../../analysis/records/run-record.ts'

export type ToldRecord = RunRecord & {
  readonly rtt: NonNullable<RunRecord['rtt']>
  readonly relayed: NonNullable<RunRecord['relayed']>
  readonly lag: NonNullable<RunRecord['lag']>
  readonly probes: Readonly<Record<keyof ProbeCounts, number>>
  readonly falsePositives: { readonly suspicions: number; readonly deaths: number }
  readonly messages: NonNullable<RunRecord['messages']>
  readonly telemetry: NonNullable<RunRecord['telemetry']>
}

/** Throws if any of these metrics is missing. */
export function told(record: RunRecord): ToldRecord {
  const { rtt, relayed, lag, probes, falsePositives, messages, telemetry } = record
  const parts = { rtt, relayed, lag, messages, telemetry, ...probes, ...falsePositives }
  for (const [name, part] of Object.entries(parts)) {
    if (part === null) throw new Error(`${record.id} does not tell ${name}`)
  }
  return record as ToldRecord
}
