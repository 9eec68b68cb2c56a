/** What went wrong with the members of a cluster. Every cluster reports it, and a run's record includes it. */
import type { RunRecord } from './run-record.ts'

export type Conduct = Pick<RunRecord, 'exits' | 'crashes' | 'violations' | 'warnings'> &
  /** What a scenario did to the members, which may excuse an exit. */
  Partial<Pick<RunRecord, 'perAgent' | 'hosts' | 'faults' | 'timeline'>> & {
    readonly config: Pick<RunRecord['config'], 'nodes'>
  }

/** Whether it has the measurements of a run too. */
export function isRunRecord(conduct: Conduct): conduct is RunRecord {
  return 'outcome' in conduct
}
