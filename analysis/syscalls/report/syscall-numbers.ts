/** The headline numbers of a system call capture. */

import { type HeadlineNumber, numberOf, presentOf } from '../../documents/document.ts'
import {
  formatCount,
  formatDuration,
  formatInterval,
  formatNumber,
  formatPercent,
  plural,
} from '../../formatting/format.ts'
import { cycleAssumptions, timedNouns } from '../../metrics/latency/rtt-assumptions.ts'
import { CYCLE_SOURCE_WORDS } from '../../records/probe-cycles.ts'
import type { CallTiming, SyscallReport } from '../../records/syscall-report.ts'
import { cyclesOf } from '../metrics/per-cycle.ts'
import type { SyscallReportInput } from './syscall-report-input.ts'

/** More empty reads on descriptors that may be sockets leave the share of empty receives unknown. */
const UNKNOWN_SHARE_MAX = 0.05

export function syscallNumbers({ report, updates }: SyscallReportInput): HeadlineNumber[] {
  const { protocol, inferred, rttWithheld, receives, callsPerSecond, calls } = report
  const { count, source } = cyclesOf(report)
  const rate = callsPerSecond === null ? '' : `${formatNumber(callsPerSecond)} per second`
  return presentOf([
    numberOf('System calls', formatCount(calls), rate),
    updates
      ? numberOf(
          'Calls per update',
          formatNumber(calls / updates),
          `${plural(Math.round(updates), 'update')} in the cluster; includes failure detection`,
        )
      : undefined,
    !updates && count && source
      ? numberOf(
          `Calls per ${timedNouns(cycleAssumptions(report.probeCycles)).countedCycle}`,
          formatNumber(calls / count),
          `${plural(count, 'cycle')}, ${CYCLE_SOURCE_WORDS[source]}`,
        )
      : undefined,
    medianNumber('RTT p50 from system calls', protocol?.cycles.rtt),
    medianNumber('RTT p50, inferred', inferred?.rtt),
    cycleRttNumber(report),
    rttWithheld === undefined ? undefined : numberOf('RTT', 'unknown', rttWithheld),
    receives.calls === 0 || (receives.nothingOfUnknown ?? 0) > UNKNOWN_SHARE_MAX * receives.calls
      ? undefined
      : numberOf(
          'Receives with EAGAIN',
          formatPercent(receives.nothing / receives.calls),
          `${formatCount(receives.nothing)} of ${formatCount(receives.calls)} on sockets`,
        ),
  ])
}

function cycleRttNumber({ cycleRtt, probeCycles }: SyscallReport): HeadlineNumber | undefined {
  if (cycleRtt === undefined) return undefined
  const { p50S, meanS, count } = cycleRtt
  const isReported = probeCycles?.source === 'events' || probeCycles?.source === 'log'
  const note = `${plural(count, 'sample')}, timed ${isReported ? 'by the member' : 'on the network'}`
  return numberOf(p50S === null ? 'RTT mean' : 'RTT p50', formatDuration(p50S ?? meanS), note)
}

function medianNumber(label: string, timing: CallTiming | undefined): HeadlineNumber | undefined {
  if (timing === undefined || timing.p50S === null) return undefined
  const interval = `95 % CI: ${formatInterval(timing.intervals.p50)}`
  return numberOf(label, formatDuration(timing.p50S), interval)
}
