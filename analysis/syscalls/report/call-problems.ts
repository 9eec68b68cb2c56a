/** Names the calls that blocked or failed. */
import { formatCount, formatDuration, plural } from '../../formatting/format.ts'
import type { SyscallReport, SyscallRow } from '../../records/syscall-report.ts'
import { STALL_S_MIN } from '../metrics/call-tally.ts'
import { ANY_ERROR } from '../metrics/counted-calls.ts'

type CallProblem = { readonly name: string; readonly text: string }

const NAMED_MAX = 2
/** A thread that waits in these is held up. One that waits in a poll, a receive, an accept or a futex may be at rest. */
const HOLDS_UP = /^(?:connect|flock|fcntl|send|p?write)|sync/
/** Many short waits matter if they fill this share of the trace, and are longer than a wait for a CPU. */
const HABIT = { spanShareMin: 0.1, meanSMin: 0.002 }

/**
 * Most errors are answers that a program expects, such as EAGAIN, EINPROGRESS and ENOENT, so only listed ones count.
 * One of the first kind is enough. The second kind is normal now and then, as when a peer restarts.
 */
const GRAVE = /^E(?:TIMEDOUT|MFILE|NFILE|NOSPC|DQUOT|IO|MSGSIZE)$/
const OF_NETWORK =
  /^E(?:CONN(?:REFUSED|RESET|ABORTED)|PIPE|(?:HOST|NET)(?:UNREACH|DOWN)|NOBUFS|ADDRNOTAVAIL|ADDRINUSE)$/
/** These count only for `OUTGOING` calls, which a firewall or a wrong address makes fail. */
const REFUSAL = /^E(?:PERM|ACCES|INVAL|BADF|AFNOSUPPORT|DESTADDRREQ)$/
const OUTGOING = /^(?:connect|bind|send(?:to|m?msg)?)$/
const FREQUENT = { countMin: 3, shareMin: 0.05 }

/** The longest blocked come first, and then those that failed most often. */
export function callProblems(report: SyscallReport): CallProblem[] {
  const blocked = blockedCalls(report)
  const failed = report.bySyscall
    .filter((row) => !blocked.includes(row))
    .flatMap((row) => failureOf(row, report) ?? [])
    .sort((a, b) => b.count - a.count)
  return [
    ...blocked.map((row) => ({ name: row.name, text: blockedText(row, report) })),
    ...failed.map(({ name, text }) => ({ name, text: `The system call ${name} ${text}` })),
  ].slice(0, NAMED_MAX)
}

export function blockedCalls(report: SyscallReport): SyscallRow[] {
  return report.bySyscall.filter((row) => hasBlocked(row, report)).sort((a, b) => b.waitS - a.waitS)
}

function hasBlocked(row: SyscallRow, { workS, spanS }: SyscallReport): boolean {
  const { name, waitS, timing, calls, longest } = row
  const hasTimedOut = row.kind === 'receive' && longest?.errno === 'ETIMEDOUT'
  if (!(HOLDS_UP.test(name) || hasTimedOut) || waitS <= Math.max(workS, STALL_S_MIN)) return false
  const isHabit = waitS >= HABIT.spanShareMin * (spanS ?? 0) && waitS / calls >= HABIT.meanSMin
  return isHabit || (timing.maxS ?? 0) >= STALL_S_MIN
}

function blockedText(row: SyscallRow, report: SyscallReport): string {
  const { name, waitS, timing, calls, longest } = row
  const longestS = timing.maxS ?? 0
  const ofTrace = report.spanS === null ? '' : `, in a trace of ${formatDuration(report.spanS)}`
  const target = longest?.target ? ` (${longest.target})` : ''
  // The other waits of a receive are rest.
  const isOneCall = row.kind === 'receive' || waitS - longestS < STALL_S_MIN
  if (isOneCall) {
    const hasFailed = longest?.errno && !longest.errno.startsWith('ERESTART')
    const end = hasFailed ? ` and failed with ${longest.errno}` : ''
    return `One ${name}${target} blocked for ${formatDuration(longestS)}${end}${ofTrace}`
  }
  const failure = failureOf(row, report)
  const total = `The system call ${name} blocked for ${formatDuration(waitS)} in all${ofTrace}`
  const slowest = `The longest of ${plural(calls, 'call')} took ${formatDuration(longestS)}${target}`
  return `${total}${failure ? `, and ${failure.text}` : ''}. ${slowest}`
}

function failureOf(
  row: SyscallRow,
  report: SyscallReport,
): (CallProblem & { readonly count: number }) | undefined {
  const { name, calls, errors, kind } = row
  if (kind === 'wait') return undefined
  const isFrequent = (count: number): boolean =>
    count === calls || count >= Math.max(FREQUENT.countMin, FREQUENT.shareMin * calls)
  const harmless = (name === 'connect' && report.routeFailures) || {}
  const harmful = Object.entries(errors)
    .map(([errno, count]) => [errno, count - (harmless[errno] ?? 0)] as const)
    .filter(([, count]) => count > 0)
  const found = harmful.find(([errno, count]) => {
    if (errno === ANY_ERROR) return mostlyFails(row, count, report)
    const isListed = OF_NETWORK.test(errno) || (REFUSAL.test(errno) && OUTGOING.test(name))
    // A program tries once whether it has a route, as for IPv6.
    if (errno === 'ENETUNREACH' && count < FREQUENT.countMin) return false
    return GRAVE.test(errno) || (isListed && isFrequent(count))
  })
  if (found === undefined) return undefined
  const [errno, count] = found
  const cause = errno === ANY_ERROR ? '' : ` with ${errno}`
  return {
    name,
    count,
    text: `failed${cause} in ${formatCount(count)} of ${plural(calls, 'call')}`,
  }
}

/** A table of counts names no errors. A connect that does not block returns EINPROGRESS, and getsockopt then reads its result. */
function mostlyFails({ name, calls }: SyscallRow, count: number, report: SyscallReport): boolean {
  const checks = report.bySyscall.find((row) => row.name === 'getsockopt')?.calls ?? 0
  const failures = name === 'connect' ? count - checks : count
  return OUTGOING.test(name) && failures >= Math.max(FREQUENT.countMin, calls / 2)
}
