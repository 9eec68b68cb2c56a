/** The warnings that can be derived from the report of a system call capture, each with advice. */

import { formatCount, formatNumber, formatPercent, plural } from '../../formatting/format.ts'
import { when } from '../../metrics/record-warnings.ts'
import type { Finding, FindingCode } from '../../records/findings/finding.ts'
import type { SyscallReport } from '../../records/syscall-report.ts'
import { NAMES_MAX } from './call-tally.ts'
import { UNDECODED_SHARE_MAX, undecodedShare } from './per-cycle.ts'

export function syscallWarnings(report: SyscallReport, tool: string | null): Finding[] {
  const { calls, lines, lost, inOrder, protocol, rest } = report
  const unrecognized = lines?.unrecognized ?? 0
  const undecoded = protocol === null ? 0 : undecodedShare(protocol)
  const { pings = 0, unanswered = 0, answered = 0 } = protocol?.cycles ?? {}
  return [
    ...when(
      calls === 0,
      'no-calls',
      'the capture contains no system calls',
      'Increase --duration, or use --filter all.',
    ),
    ...when(
      unrecognized > 0,
      'unrecognized-lines',
      `${plural(unrecognized, 'line')} of ${formatCount(lines?.lines)} ${unrecognized === 1 ? 'was' : 'were'} not recognized and skipped`,
      'The full report lists the first few. If they are valid tracer output, please report a bug.',
    ),
    ...when(
      lost > 0,
      'lost-calls',
      `the tracer's buffer overflowed: ${plural(lost, 'call')} lost, ${formatCount(calls)} kept`,
      'Trace fewer calls with --filter, or reduce --duration.',
    ),
    ...noTimes(report),
    ...when(
      hasDurations(report) && tool === 'strace' && !report.isSummary,
      'slow-tool',
      'strace stops the process twice per call, which inflates all durations',
      'Counts and order are reliable. For timings, use --tool bpftrace.',
    ),
    ...when(
      !inOrder,
      'out-of-order',
      'calls are not in time order: pings and acks on different threads are not matched, and the timeline covers only part of the capture',
      tool === 'bpftrace'
        ? 'bpftrace could not keep up: trace fewer calls with --filter.'
        : 'Write all threads to one file: use strace -f instead of -ff.',
    ),
    ...when(
      undecoded > UNDECODED_SHARE_MAX,
      'undecoded',
      `${formatPercent(undecoded)} of the datagrams are truncated or are not protocol messages`,
      tool === 'bpftrace'
        ? 'bpftrace keeps only the start of each datagram. Use --tool strace to capture whole ones.'
        : 'Run strace with -s 1500 to capture whole datagrams.',
    ),
    ...when(
      unanswered > 0,
      'unanswered-pings',
      `${plural(unanswered, 'ping')} of ${formatCount(pings)} got no ack within the capture; round trips cover the ${formatNumber(answered)} that did`,
      'The peer is down or slow, or tracing delayed it. Compare with an untraced run.',
    ),
    ...when(
      rest.syscalls > 0,
      'left-out',
      `${plural(rest.syscalls, 'call')} are grouped together because the capture has more than ${NAMES_MAX} call names`,
      'Check that the file is not corrupted.',
    ),
  ]
}

function noTimes(report: SyscallReport): Finding[] {
  const { calls, spanS } = report
  if (calls === 0 || report.isSummary || (hasDurations(report) && spanS !== null)) return []
  const [code, what, options]: [FindingCode, string, string] = hasDurations(report)
    ? ['no-times', 'timestamps: rates, the timeline and RTTs', '-ttt']
    : spanS !== null
      ? ['no-durations', 'call durations: active and waiting times', '-T']
      : ['no-durations', 'timestamps or call durations: all timings', '-ttt -T']
  const message = `the capture has no ${what} are unavailable`
  return [{ code, message, advice: `Run strace with ${options}.` }]
}

/** Without call durations, active and waiting times are unknown, which is different from zero. */
export function hasDurations({ bySyscall }: Pick<SyscallReport, 'bySyscall'>): boolean {
  return bySyscall.some(({ timing }) => timing.count > 0)
}
