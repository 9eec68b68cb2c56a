/** Removes the RTTs from the trace of a member among scripted peers, because they measure the script. */
import type { CallTiming, SyscallReport } from '../../records/syscall-report.ts'

const UNTIMED: CallTiming = {
  count: 0,
  totalS: 0,
  meanS: null,
  minS: null,
  p50S: null,
  p90S: null,
  p99S: null,
  maxS: null,
  intervals: { p50: null, p90: null, p99: null },
}

export function withoutRoundTrips({ rttWithheld: _, ...report }: SyscallReport): SyscallReport {
  const { protocol } = report
  return {
    ...report,
    inferred: null,
    protocol: protocol && {
      ...protocol,
      cycles: { ...protocol.cycles, rtt: UNTIMED, reported: null },
    },
  }
}
