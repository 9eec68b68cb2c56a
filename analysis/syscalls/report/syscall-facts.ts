/** The details of a system call report, as lists of named figures. */

import { type Block, factsOf } from '../../documents/document.ts'
import {
  formatCount,
  formatDuration,
  formatInterval,
  formatNumber,
  formatPercent,
  plural,
} from '../../formatting/format.ts'
import { samplesNeeded } from '../../metrics/latency/quantile-interval.ts'
import type { CaptureCost } from '../../records/capture-record.ts'
import type { CallTiming, ProtocolReport, SyscallReport } from '../../records/syscall-report.ts'
import type { SyscallReportInput } from './syscall-report-input.ts'

export function totalFacts({
  spanS,
  workS,
  waitS,
  threads,
  rest,
}: SyscallReport): Block | undefined {
  const isTimed = workS + waitS > 0
  return factsOf([
    ['Duration', spanS === null ? '' : formatDuration(spanS)],
    ['Threads', `${rest.threads > 0 ? 'more than ' : ''}${formatCount(threads.length)}`],
    ['Active time', isTimed ? formatDuration(workS) : ''],
    ['Waiting', isTimed ? formatDuration(waitS) : ''],
  ])
}

export function wakeUpFacts({ wakeUps, wakeUpsPerDatagram }: SyscallReport): Block | undefined {
  const perDatagram = `${formatNumber(wakeUpsPerDatagram)}, on the threads that receive them`
  return factsOf([
    ['Wake-ups', formatCount(wakeUps)],
    ['Wake-ups per datagram', wakeUpsPerDatagram === null ? '' : perDatagram],
  ])
}

/** What became of the pings that the process sent and received. */
export function pingFacts({ cycles, answers }: ProtocolReport): Block | undefined {
  const ofSent = (count: number): string => (cycles.pings === 0 ? '' : formatCount(count))
  const acked = `${formatCount(answers.pings)}, of which ${formatCount(answers.answered)} acked`
  return factsOf([
    ['Pings sent', ofSent(cycles.pings)],
    ['Acked', ofSent(cycles.answered)],
    ['Acked through a relay', unlessZero(cycles.relayed)],
    ['In flight at the end', unlessZero(cycles.open)],
    ['Unanswered', ofSent(cycles.unanswered)],
    ['Acks of earlier pings', unlessZero(cycles.stray)],
    ['Pings received', answers.pings === 0 ? '' : acked],
  ])
}

export function timingFacts({ cycles, answers }: ProtocolReport): Block | undefined {
  const { rtt, reported } = cycles
  const difference =
    reported &&
    `on average ${formatDuration(Math.abs(reported.meanDifferenceS))} ${reported.meanDifferenceS < 0 ? 'shorter' : 'longer'} than from system calls`
  return factsOf([
    ['RTT', rtt.count === 0 ? '' : `${medianText(rtt)}; from the send call to the ack’s receive`],
    ['Active time from ping to ack', cycles.work.p50S ? medianText(cycles.work) : ''],
    [
      'Agent’s RTT',
      reported
        ? `p50 ${formatDuration(reported.agentP50S)} in ${plural(reported.joined, 'cycle')}; ${difference}`
        : '',
    ],
    [
      'Response',
      answers.time.count === 0
        ? ''
        : `${medianText(answers.time)}; from receiving a ping to sending its ack`,
    ],
  ])
}

/** The tracer's overhead, relative to a period without tracing. */
export function overheadFacts({ cost, tool }: SyscallReportInput): Block | undefined {
  if (cost === null) return undefined
  const under = `under ${tool ?? 'the tool'}`
  return factsOf([
    [`RTT p50 ${under}`, changeText(cost.rttP50S, formatDuration) ?? 'unknown'],
    [`CPU use ${under}`, changeText(cost.cpuCores, formatPercent) ?? 'unknown'],
    ['Baseline', baselineText(cost)],
    ['RTT source', cost.rttSource ?? ''],
  ])
}

/** The baseline is usually shorter than the capture, so the ratios are only as good as it is. */
function baselineText({ durationS, rttSamples }: CaptureCost): string {
  if (durationS.control === null) return ''
  const samples = rttSamples.control === null ? '' : `, ${plural(rttSamples.control, 'RTT sample')}`
  return `${formatDuration(durationS.control)}${samples}`
}

/** The lines of the tracer's output by kind, which add up to all lines. */
export function lineFacts({ lines, unfinished }: SyscallReport): Block | undefined {
  if (lines === null) return undefined
  return factsOf([
    ['Lines of output', formatCount(lines.lines)],
    ['Calls', formatCount(lines.calls)],
    ['Signals', unlessZero(lines.signals)],
    ['Exits', unlessZero(lines.exits)],
    ['Notices', unlessZero(lines.notices)],
    ['Continuations', unlessZero(lines.continuations)],
    ['Unrecognized', formatCount(lines.unrecognized)],
    ['Unfinished calls', unlessZero(unfinished)],
  ])
}

/** `p50 250 µs (95 % CI: 240 µs … 260 µs), max 1.2 ms, 45 samples`. */
export function medianText({ count, p50S, maxS, intervals }: CallTiming): string {
  const median =
    p50S === null
      ? `p50 needs ${samplesNeeded(0.5)} samples`
      : `p50 ${formatDuration(p50S)} (95 % CI: ${formatInterval(intervals.p50)})`
  return `${median}, max ${formatDuration(maxS)}, ${plural(count, 'sample')}`
}

/** `from 83 µs to 366 µs (4.40 ×)`. Undefined if either value is unknown. */
function changeText(
  { control, watched }: CaptureCost['cpuCores'],
  format: (value: number) => string,
): string | undefined {
  if (control === null || watched === null) return undefined
  const times = control > 0 ? ` (${slowdownText(watched / control)})` : ''
  return `from ${format(control)} to ${format(watched)}${times}`
}

/** A tracer saves nothing, so below 1 something else changed between the two periods. */
function slowdownText(ratio: number): string {
  return ratio < 1 ? 'unclear' : `${formatNumber(ratio)} ×`
}

function unlessZero(count: number): string {
  return count === 0 ? '' : formatCount(count)
}
