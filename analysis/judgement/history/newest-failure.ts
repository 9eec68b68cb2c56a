/** A failed run has no values, so a history without this would show a commit that only crashes as unchanged. */
import type { RunRecord } from '../../records/run-record.ts'
import { countFailures, describeFailures } from '../failures/run-failures.ts'
import { useOfRun } from '../findings/use-of-run.ts'
import type { History } from './history.ts'

/** Considers the runs of the newest run's subject and commit. Outside a repository, that is the newest run alone. */
export function newestFailureIn(records: readonly RunRecord[]): Pick<History, 'newestFailure'> {
  const newest = records.toSorted((a, b) => a.startedAt.localeCompare(b.startedAt)).at(-1)
  if (newest === undefined) return {}
  const { commit, implementation } = newest
  const isOfSameCode = (one: RunRecord): boolean =>
    commit !== null &&
    !commit.dirty &&
    one.commit?.sha === commit.sha &&
    !one.commit.dirty &&
    one.implementation.name === implementation.name
  const runs = records.filter((one) => one === newest || isOfSameCode(one))
  const count = countFailures(runs.map((one) => useOfRun(one, 'compare').failure))
  const owner = commit === null ? newest.id : commit.sha.slice(0, 8)
  return count.failed === 0 ? {} : { newestFailure: describeFailures(count, owner) }
}
