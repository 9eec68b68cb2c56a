/** The input for diagnosing a stored or live run: its state changes, probes and packet evidence. */

import type { AccuserState } from '../../records/accuser-state.ts'
import type { PacketEvidence } from '../../records/packet-evidence.ts'
import type { ProbeTable } from '../../records/probe-table.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { RunTables } from '../../records/run-tables.ts'
import type { UnansweredPing } from '../../records/unanswered-ping.ts'
import type { ViewChange } from '../../records/view-change.ts'
import { type CountedRejections, countedRejections } from './counted-rejections.ts'

/** The recorded data of a run, with all lists in time order. */
export type Story = {
  /** For titles, such as the id of a run. */
  readonly label: string
  readonly changes: readonly ViewChange[]
  readonly probes?: ProbeTable | undefined
  /** The packets of probes that got no ack in time. */
  readonly unanswered?:
    | {
        readonly pings: readonly UnansweredPing[]
        /** Whether packets were seen at both ends, and not only in transit. */
        readonly seesArrivals: boolean
      }
    | undefined
  /** The CPU and health state of members when they reported a suspicion. */
  readonly accusers?: readonly AccuserState[] | undefined
  /** Signs of misconfiguration in the packets. */
  readonly evidence?: readonly PacketEvidence[] | undefined
  readonly rejections?: CountedRejections | undefined
  /** If set, times count from this moment; otherwise from 1970. */
  readonly beganAtS?: number | undefined
  /** Warnings about the input. */
  readonly doubts: readonly string[]
}

/** Builds the diagnosis input from a run. Injected faults are left out, because they must not serve as evidence. */
export function storyOfRun(
  record: RunRecord,
  { probes, changes = [], unanswered, accusers, evidence }: RunTables,
): Story {
  const { id, startedAt } = record
  const hasSenders = evidence?.some(({ kind }) => kind === 'rejection')
  return {
    label: id,
    changes,
    probes,
    unanswered: unanswered && { pings: unanswered, seesArrivals: true },
    accusers,
    evidence,
    beganAtS: Date.parse(startedAt) / 1000,
    ...(hasSenders ? { doubts: [] } : countedRejections(record, changes)),
  }
}
