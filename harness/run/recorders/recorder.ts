/** A recorder observes one aspect of a run. It has only the methods that it needs, which are called in the order below. */
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { Cluster } from '../../cluster/members/cluster.ts'
import type { ReceivedEvent } from '../../cluster/members/member-rows.ts'
import type { StartedCluster } from '../../cluster/start-cluster.ts'
import type { RunTables } from '../../store/write-run.ts'
import type { MeasuredProcess } from '../record/agent-life.ts'

/** A simulation has only the cluster. */
export type Members = { readonly cluster: Cluster } & Partial<Omit<StartedCluster, 'cluster'>>

export interface Recorder {
  /** Before the members start. Clean-up belongs in `run.resources`. */
  open?(): unknown
  /** Each event, from the members' first line to their last. */
  take?(event: ReceivedEvent, process: MeasuredProcess): void
  /** The members have started. If their cluster broke while it formed, the steps up to `drain` are skipped. */
  attach?(members: Members): void
  warmUp?(members: Members): unknown
  begin?(members: Members): unknown
  /** The scenario is over. The measurement goes on until this resolves, which it must when `signal` is aborted. */
  extend?(members: Members, signal: AbortSignal): Promise<void>
  end?(members: Members): unknown
  /** Slow work, after every recorder has ended. */
  collect?(members: Members): unknown
  /** Waits for late results of a complete run, before the members stop. */
  drain?(): Promise<void>
  /** Untimed work on the members of a complete run. Nothing that they do meanwhile may enter its metrics. */
  explain?(members: Members): Promise<void>
  /** The recorder's fields of the record while the run goes on, for the journal and the live page. */
  soFar?(): Partial<RunRecord>
  /** The recorder's fields of the record. A recovered run calls only the methods from here on. */
  part?(): Partial<RunRecord>
  /** Returns the record with the fields that depend on other recorders' parts. */
  revise?(record: RunRecord): RunRecord | Promise<RunRecord>
  findings?(record: RunRecord): readonly Finding[] | Promise<readonly Finding[]>
  tables?(): Partial<RunTables>
}
