/** The tables that a run stores beside its record. */

import type { AccuserState } from './accuser-state.ts'
import type { PacketEvidence } from './packet-evidence.ts'
import type { ProbeTable } from './probe-table.ts'
import type { UnansweredPing } from './unanswered-ping.ts'
import type { ViewChange } from './view-change.ts'

export type RunTables = {
  readonly probes?: ProbeTable | undefined
  readonly changes?: readonly ViewChange[]
  readonly unanswered?: readonly UnansweredPing[] | undefined
  readonly accusers?: readonly AccuserState[] | undefined
  readonly evidence?: readonly PacketEvidence[] | undefined
}
