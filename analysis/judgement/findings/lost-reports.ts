/** Finds a candidate that no longer reports what its base did. It may well be faster for it, so timings cannot show this. */
import type { MembershipReport, RunRecord } from '../../records/run-record.ts'

type Run = Pick<RunRecord, 'implementation'>

/** The changes of membership that every run of the base reported, and this run of the candidate did not. */
export function lostReports(base: readonly Run[], { implementation }: Run): MembershipReport[] {
  const { name, unreported = [] } = implementation
  // A user's program may have another name in each version, but is no version of a built-in implementation.
  const earlier = base
    .map((run) => run.implementation)
    .filter((one) => one.name === name || !(one.isBuiltIn || one.name === 'swimbench'))
  if (earlier.length === 0) return []
  return unreported.filter((report) => earlier.every((one) => !one.unreported?.includes(report)))
}
