/** The sentences of a system call report, which `syscallTexts` exports. Today's report has lists of facts instead. */

import {
  formatCount,
  formatDuration,
  formatNumber,
  formatPercent,
  plural,
} from '../../formatting/format.ts'
import type { SyscallReport } from '../../records/syscall-report.ts'
import { changeText, medianText } from '../../syscalls/report/syscall-facts.ts'
import type { SyscallReportInput } from '../../syscalls/report/syscall-report-input.ts'

/** The totals: `1,155 calls in 9.98 s (116 per second) on 3 threads: 12.5 ms active, 29.7 s waiting`. */
export function callsText(report: SyscallReport): string {
  const { calls, spanS, callsPerSecond, workS, waitS, threads, rest } = report
  const span =
    spanS === null
      ? ''
      : ` in ${formatDuration(spanS)} (${formatNumber(callsPerSecond)} per second)`
  const more = rest.threads > 0 ? 'more than ' : ''
  const times =
    workS + waitS > 0 ? `: ${formatDuration(workS)} active, ${formatDuration(waitS)} waiting` : ''
  return `${plural(calls, 'call')}${span} on ${more}${plural(threads.length, 'thread')}${times}`
}

/** Breaks down the tracer's output: `1,200 lines = 1,155 calls + 3 signals + …`. Undefined if it has no line counts. */
export function linesText({ lines, unfinished }: SyscallReport): string | undefined {
  if (lines === null) return undefined
  const parts = [
    plural(lines.calls, 'call'),
    plural(lines.signals, 'signal'),
    plural(lines.exits, 'exit'),
    plural(lines.notices, 'notice'),
    plural(lines.continuations, 'continuation'),
    `${formatCount(lines.unrecognized)} unrecognized`,
  ]
  const unfinishedNote = unfinished === 0 ? '' : `; ${plural(unfinished, 'call')} unfinished`
  return `${plural(lines.lines, 'line')} = ${parts.join(' + ')}${unfinishedNote}`
}

export function wakeUpText({ wakeUps, wakeUpsPerDatagram, receives }: SyscallReport): string {
  const perDatagram =
    wakeUpsPerDatagram === null
      ? ''
      : `, ${formatNumber(wakeUpsPerDatagram)} per datagram on receiving threads`
  const emptyReceives =
    receives.calls === 0
      ? ''
      : `; ${formatCount(receives.nothing)} of ${plural(receives.calls, 'receive')} (${formatPercent(receives.nothing / receives.calls)}) returned no data`
  return `${plural(wakeUps, 'wake-up')}${perDatagram}${emptyReceives}`
}

/** Summarizes the probe cycles. Returns undefined if the process sent no pings. */
export function cyclesText({ protocol, calls }: SyscallReport): string | undefined {
  if (protocol === null || protocol.cycles.pings === 0) return undefined
  const { pings, answered, open, relayed, unanswered, stray, callsPerCycle, work } = protocol.cycles
  const outcome = [
    `${formatCount(answered)} acked`,
    relayed === 0 ? '' : `${formatCount(relayed)} acked through a relay`,
    open === 0 ? '' : `${formatCount(open)} in flight at the end`,
    `${formatCount(unanswered)} unanswered`,
  ].filter((part) => part !== '')
  const strayNote =
    stray === 0 ? '' : ` (${plural(stray, 'ack')} for pings sent before the capture)`
  const perCycle =
    callsPerCycle === null
      ? ''
      : `. A cycle takes ${formatNumber(callsPerCycle)} calls between ping and ack and ${formatDuration(work.p50S ?? work.meanS)} of active time (${work.p50S === null ? 'mean' : 'p50'})`
  return `${plural(pings, 'ping')} sent: ${outcome.join(', ')}${strayNote}${perCycle}. In total, the process makes ${formatNumber(calls / pings)} calls per ping`
}

/** Describes the RTT as measured at the system call boundary. Returns undefined if no round trip was seen. */
export function boundaryText({ protocol }: SyscallReport): string | undefined {
  if (protocol === null || protocol.cycles.rtt.count === 0) return undefined
  const { rtt, reported } = protocol.cycles
  const agentComparison =
    reported === null
      ? ''
      : `. For the ${plural(reported.joined, 'cycle')} that the agent also timed, it reports a p50 of ${formatDuration(reported.agentP50S)}, against ${formatDuration(reported.boundaryP50S)} from system calls; on average the agent’s RTT is ${formatDuration(Math.abs(reported.meanDifferenceS))} ${reported.meanDifferenceS < 0 ? 'shorter' : 'longer'}`
  return `RTT from system calls, from the start of the ping’s send call to the end of the call that received its ack: ${medianText(rtt)}${agentComparison}`
}

/** Describes how many pings the process acked, and how fast. Returns undefined if it received no pings. */
export function answersText({ protocol }: SyscallReport): string | undefined {
  if (protocol === null || protocol.answers.pings === 0) return undefined
  const { pings, answered, time } = protocol.answers
  const responseTime =
    time.count === 0 ? '' : `. Time from receiving a ping to sending its ack: ${medianText(time)}`
  return `The process acked ${formatCount(answered)} of ${plural(pings, 'ping')} received${responseTime}`
}

/** Describes the RTT inferred from undecoded datagrams. Returns undefined if none was inferred. */
export function inferredText({ inferred }: SyscallReport): string | undefined {
  if (inferred === null) return undefined
  return `The datagram format is unknown, so requests and replies are paired by direction, size and time. Inferred RTT: ${medianText(inferred.rtt)}`
}

/** The tracing overhead, relative to an equally long period without tracing. Returns undefined if it was not measured. */
export function costText({ cost, tool }: SyscallReportInput): string | undefined {
  if (cost === null) return undefined
  const rtt = changeText(cost.rttP50S, formatDuration)
  const cpu = changeText(cost.cpuCores, formatPercent)
  const source = cost.rttSource === null ? '' : ` (${cost.rttSource})`
  const parts = [
    rtt === undefined ? 'the effect on RTT is unknown' : `RTT p50 went ${rtt}${source}`,
    cpu === undefined ? 'the effect on CPU usage is unknown' : `CPU usage went ${cpu} of a core`,
  ]
  return `Under ${tool ?? 'the tool'}, ${parts.join('; ')}`
}
