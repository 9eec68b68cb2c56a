/** The headline numbers of a system call capture. */

import {
  formatCount,
  formatDuration,
  formatInterval,
  formatNumber,
  formatPercent,
  plural,
} from '../../formatting/format.ts'
import { samplesNeeded } from '../../metrics/latency/quantile-interval.ts'
import { cyclesOf } from '../../metrics/syscalls/per-cycle.ts'
import { CYCLE_SOURCE_WORDS } from '../../records/probe-cycles.ts'
import type { CallTiming, SyscallReport } from '../../records/syscall-report.ts'
import { type HeadlineNumber, numberOf, presentOf } from '../document.ts'
import { slowdownText } from './syscall-facts.ts'
import type { SyscallFindings } from './syscall-findings.ts'

export function syscallNumbers({ report, cost, tool, updates }: SyscallFindings): HeadlineNumber[] {
  const { protocol, inferred, wakeUpsPerDatagram, receives, callsPerSecond, calls } = report
  return presentOf([
    numberOf(
      'System calls',
      formatCount(calls),
      callsPerSecond === null ? '' : `${formatNumber(callsPerSecond)} per second`,
    ),
    updates === undefined
      ? perCycleNumber(report)
      : numberOf(
          'Calls per update',
          formatNumber(calls / updates),
          `${plural(Math.round(updates), 'update')} in the cluster; includes failure detection`,
        ),
    ...(protocol === null || protocol.cycles.pings === 0 ? [] : cycleNumbers(protocol)),
    inferred === null ? undefined : medianNumber('RTT p50, inferred', inferred.rtt),
    wakeUpsPerDatagram === null
      ? undefined
      : numberOf('Wake-ups per datagram', formatNumber(wakeUpsPerDatagram), 'on receiving threads'),
    receives.calls === 0
      ? undefined
      : numberOf(
          'Empty receives',
          formatPercent(receives.nothing / receives.calls),
          `${formatCount(receives.nothing)} of ${formatCount(receives.calls)}`,
        ),
    overheadNumber('RTT while traced', cost?.rttP50S, tool, formatDuration),
    overheadNumber('CPU while traced', cost?.cpuCores, tool, formatPercent),
  ])
}

function perCycleNumber(report: SyscallReport): HeadlineNumber | undefined {
  const { count, source } = cyclesOf(report)
  if (!count || source === null) return undefined
  return numberOf(
    'Calls per probe cycle',
    formatNumber(report.calls / count),
    `${plural(count, 'cycle')}, ${CYCLE_SOURCE_WORDS[source]}`,
  )
}

function cycleNumbers({
  cycles,
}: NonNullable<SyscallReport['protocol']>): (HeadlineNumber | undefined)[] {
  return [
    medianNumber('Active time per cycle, p50', cycles.work),
    cycles.rtt.count === 0 ? undefined : medianNumber('RTT p50 from system calls', cycles.rtt),
    numberOf('Calls from ping to ack', formatNumber(cycles.callsPerCycle), 'mean of acked cycles'),
    cycles.reported === null
      ? undefined
      : numberOf(
          'RTT p50 reported by the agent',
          formatDuration(cycles.reported.agentP50S),
          `${formatCount(cycles.reported.joined)} cycles; ${formatDuration(cycles.reported.boundaryP50S)} from system calls`,
        ),
  ]
}

function medianNumber(label: string, { p50S, intervals, count }: CallTiming): HeadlineNumber {
  const note =
    p50S === null
      ? `needs ${samplesNeeded(0.5)} samples, has ${formatCount(count)}`
      : `95 % CI: ${formatInterval(intervals.p50)}`
  return numberOf(label, formatDuration(p50S), note)
}

/**
 * A slowdown of this factor or more is highlighted, because the results then reflect the tracer as much as the process.
 */
const ALARMING_RATIO = 2

/** The tracer's overhead: a metric with the tracer (`watched`) relative to its value without (`control`). */
function overheadNumber(
  label: string,
  pair: { readonly control: number | null; readonly watched: number | null } | undefined,
  tool: string | null,
  format: (value: number) => string,
): HeadlineNumber | undefined {
  if (pair === undefined || pair.control === null || pair.watched === null) return undefined
  const slowdown = pair.control > 0 ? pair.watched / pair.control : null
  const note = `${format(pair.control)} without ${tool ?? 'the tool'}, ${format(pair.watched)} with it`
  return {
    label,
    value: slowdown === null ? format(pair.watched) : slowdownText(slowdown),
    note,
    alarming: slowdown !== null && slowdown >= ALARMING_RATIO,
  }
}
