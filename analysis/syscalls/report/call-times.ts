/**
 * Ranks system calls by the time for which they keep a thread from its work. That is their active time, and the waits that are
 * not rest: those for the disk, those before an ack, and those of a call that blocked.
 */
import { sum } from 'simple-statistics'
import type { SyscallReport, SyscallRow } from '../../records/syscall-report.ts'
import { purposeOfCall } from '../../round-trips/wait-purpose.ts'
import { blockedCalls } from './call-problems.ts'

export type TimedCall = SyscallRow & {
  /** Null if the capture has no durations for the call. */
  readonly timeS: number | null
  /** Of the sum of all `timeS`. */
  readonly share: number | null
  /** The waits that `timeS` leaves out. */
  readonly otherWaitS: number
}

/** The most time first. Calls without a time keep their order. */
export function callsByTime(report: SyscallReport): TimedCall[] {
  const blocked = blockedCalls(report)
  const calls = report.bySyscall.map((row) => {
    const { name, timing, waitS } = row
    const beforeAcks = report.ackWaits?.calls.find((call) => call.name === name)
    const beforeAcksS = (beforeAcks?.acks ?? 0) * (beforeAcks?.waitS ?? 0)
    // A receive that timed out has blocked, but its other waits are rest.
    const blockedS = row.kind === 'receive' ? (timing.maxS ?? 0) : waitS
    const isOfDisk = purposeOfCall(name) === 'disk'
    const heldS = isOfDisk ? waitS : blocked.includes(row) ? blockedS : beforeAcksS
    const otherWaitS = Math.max(0, waitS - heldS)
    return { ...row, otherWaitS, timeS: timing.count === 0 ? null : timing.totalS - otherWaitS }
  })
  const allNs = sum(calls.map(nanoseconds))
  return calls
    .map((call) => ({ ...call, share: allNs > 0 ? nanoseconds(call) / allNs : null }))
    .sort((one, other) => nanoseconds(other) - nanoseconds(one))
}

/** Rounded, so that the noise of a subtraction neither orders equal times nor enters a share. */
function nanoseconds({ timeS }: Pick<TimedCall, 'timeS'>): number {
  return Math.round(1e9 * (timeS ?? 0))
}
