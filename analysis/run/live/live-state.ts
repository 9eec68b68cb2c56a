/** The current state of a running cluster, independent of the source of the data. */

import type { Diagnosis } from '../../explain/diagnose.ts'
import type { Story } from '../../explain/stored-runs/story.ts'
import type { ClusterSizes } from '../../metrics/views/cluster-sizes.ts'
import type { AgentRecord, RunRecord } from '../../records/run-record.ts'
import type { Standing } from './view-matrix.ts'

export type LiveState = Standing & {
  readonly title: string
  /** Whether only some state changes are observed, so that a missing view means unknown. */
  readonly isPartial: boolean
  /** Length of the displayed period. */
  readonly durationS: number
  /** The timeline of probes and state changes that the diagnosis reads. */
  readonly story: Story
  /** Set by sources that have more evidence than `story` holds. If absent, the diagnosis is derived from `story`. */
  readonly diagnosis?: Diagnosis | undefined
  /** Cluster sizes reported by members; empty if only suspicions are observed. */
  readonly sizes: readonly ClusterSizes[]
  readonly faults: RunRecord['faults']
  /** Detection times of the crashes so far. */
  readonly detection: RunRecord['detection']
  readonly thresholds: RunRecord['thresholds']
  /** Suspicion timeout by number of reporters; empty if unknown. */
  readonly suspicionS: readonly number[]
  readonly rttP50S: number | null
  readonly rttAssumptions?: RunRecord['rttAssumptions']
  /** The application updates so far. Those that are missing may still arrive. */
  readonly updates?: RunRecord['updates']
}

/** Additional data for one member's detail view. */
export type LiveDetails = {
  readonly unanswered: Story['unanswered']
  /** The member's metrics so far, if measured. */
  readonly agent: AgentRecord | undefined
}

/** An entry in the live event feed. */
export type LiveNote = { readonly atS: number; readonly text: string }

/** URL paths of a member's details and of the evidence for its suspicion. */
export const aboutPath = (member: string) => `about-${member}`
export const evidencePath = (member: string) => `evidence-${member}`

/** The indexes of the running members. */
export function runningOf({ members }: Standing): number[] {
  return [...members.keys()].filter((member) => members[member]?.isRunning === true)
}
