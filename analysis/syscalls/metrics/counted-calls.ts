/** The report of a table of `strace -c` or `perf trace -s`, which has each call's count, failures and time, and no single call. */

import { natureOf } from '../../records/call-kinds.ts'
import { noCycles } from '../../records/probe-cycles.ts'
import type { SyscallReport, SyscallRow } from '../../records/syscall-report.ts'
import type { CountedCall } from '../readers/strace/count-table.ts'
import { DurationHistogram } from './duration-histogram.ts'
import { withProbeCycles } from './per-cycle.ts'

/** The table counts failures without their error names. */
export const ANY_ERROR = 'failed'

/** `empty` is the report of the same input, in which no calls were found. Rows of the same name are added. */
export function withCountedCalls(
  empty: SyscallReport,
  counted: readonly CountedCall[],
): SyscallReport {
  const workS = sum(counted, 'seconds')
  const bySyscall = [...Map.groupBy(counted, ({ name }) => name)]
    .map(([name, rows]) => rowOf(name, rows, workS))
    .sort((a, b) => b.timing.totalS - a.timing.totalS || b.calls - a.calls)
  const totals = { calls: sum(counted, 'calls'), errors: sum(counted, 'errors'), workS }
  return withProbeCycles(
    { ...empty, ...totals, bySyscall, isSummary: true },
    noCycles('a summary has no datagrams'),
  )
}

function rowOf(name: string, rows: readonly CountedCall[], allS: number): SyscallRow {
  const [calls, errors, totalS] = [sum(rows, 'calls'), sum(rows, 'errors'), sum(rows, 'seconds')]
  const untimed = new DurationHistogram().timing()
  const isTimed = calls > 0 && rows.every(({ seconds }) => seconds >= 0)
  return {
    name,
    kind: natureOf(name).kind,
    calls,
    errors: errors > 0 ? { [ANY_ERROR]: errors } : {},
    timing: isTimed ? { ...untimed, count: calls, totalS, meanS: totalS / calls } : untimed,
    waitS: 0,
    timeShare: allS > 0 ? totalS / allS : null,
    histogram: [],
  }
}

/** A column that `strace -U` left out adds nothing. */
function sum(rows: readonly CountedCall[], column: 'calls' | 'errors' | 'seconds'): number {
  return rows.reduce((total, row) => total + (row[column] || 0), 0)
}
