/** How things are in a cluster at the moment: what there is to know of it while it lives, wherever that comes from. */
import type { Standing } from '../../charts/view-matrix.ts'
import type { Diagnosis } from '../../diagnosis/diagnose.ts'
import type { Story } from '../../diagnosis/recorded/story.ts'
import type { ClusterSizes } from '../../figures/views/cluster-sizes.ts'
import type { AgentRecord, RunRecord } from '../../records/run-record.ts'

export type LiveState = Standing & {
  readonly title: string
  /** Who watches sees only some of what members think: a view that is missing says nothing. */
  readonly isPartial: boolean
  /** Of the time that is shown. */
  readonly durationS: number
  readonly story: Story
  /** For sources with more evidence than `story` holds. Otherwise it is derived from `story`. */
  readonly diagnosis?: Diagnosis | undefined
  /** How large members took the cluster to be; empty where they only say whom they doubt. */
  readonly sizes: readonly ClusterSizes[]
  readonly faults: RunRecord['faults']
  /** How crashes were noticed so far. */
  readonly detection: RunRecord['detection']
  readonly thresholds: RunRecord['thresholds']
  /** How long suspicions last, by how many accuse; empty where nobody tells. */
  readonly suspicionS: readonly number[]
  readonly rttP50S: number | null
}

/** What there is to know of one member besides. */
export type LiveDetails = {
  readonly unanswered: Story['unanswered']
  /** Its figures so far, where it is measured. */
  readonly agent: AgentRecord | undefined
}

/** Something that a person would want to know at once. */
export type LiveNote = { readonly atS: number; readonly text: string }

/** Where a page has more to say of a member, and of why it is doubted. */
export const aboutPath = (member: string) => `about-${member}`
export const evidencePath = (member: string) => `evidence-${member}`

/** The places of those that run. */
export function runningOf({ members }: Standing): number[] {
  return [...members.keys()].filter((member) => members[member]?.isRunning === true)
}
