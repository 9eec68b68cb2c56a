/** The report of a system call capture, as a document of its own or as a section of a run's report. */

import { withCaptureFacts } from '../../capture/capture-frame.ts'
import {
  asideOf,
  asSentence,
  type Block,
  chartsOf,
  type Document,
  factsOf,
  numberOf,
  type Part,
  part,
  presentOf,
  type Table,
  tableOf,
  textOf,
  warningsOf,
} from '../../documents/document.ts'
import { formatCount, formatDuration, formatPercent, plural } from '../../formatting/format.ts'
import type { CaptureOf } from '../../records/capture-record.ts'
import type { SyscallReport } from '../../records/syscall-report.ts'
import { cyclesOf } from '../metrics/per-cycle.ts'
import { hasDurations } from '../metrics/syscall-warnings.ts'
import { ROWS_MAX } from '../metrics/traffic.ts'
import { ackDelays } from './ack-delays.ts'
import { callProblems } from './call-problems.ts'
import { costlyCallTexts } from './costly-calls.ts'
import { idleTimerText } from './idle-timer.ts'
import {
  lineFacts,
  medianText,
  overheadFacts,
  pingFacts,
  timingFacts,
  totalFacts,
  wakeUpFacts,
} from './syscall-facts.ts'
import { syscallHistograms } from './syscall-histograms.ts'
import { syscallNumbers } from './syscall-numbers.ts'
import type { SyscallReportInput } from './syscall-report-input.ts'
import { syscallReportInput } from './syscall-report-input.ts'
import {
  callTable,
  countedCallTable,
  cycleTable,
  descriptorTable,
  histogramTable,
  inferredTable,
  messageTable,
  peerTable,
  threadTable,
  waitTable,
} from './syscall-tables.ts'
import { syscallTimeline } from './syscall-timeline.ts'

const ROWS_SHORT = 8

const INFERRED_NOTE =
  'The message format is unknown, so requests and replies are paired by their content, or by size and time.'
const SUMMARY_NOTE = 'Times include the tracer’s overhead.'

/** The report of a trace that swimbench recorded. */
export function traceDocument(record: CaptureOf<'syscalls'>): Document {
  return withCaptureFacts(record, syscallDocument(syscallReportInput(record)))
}

export function syscallDocument(input: SyscallReportInput): Document {
  return {
    command: 'trace-syscalls',
    title: input.title,
    about: [input.about],
    blocks: syscallBlocks(input),
    foldsDetails: true,
    note: input.report.isSummary
      ? SUMMARY_NOTE
      : 'Durations include the tracer’s overhead. Percentiles have a resolution of 1 %. Confidence intervals (CI) are distribution-free and apply to this capture only.',
  }
}

/** The report's blocks, for embedding in another report. */
export function syscallBlocks(input: SyscallReportInput): Block[] {
  const { report, warnings, facts } = input
  if (report.isSummary) return summaryBlocks(input)
  return presentOf<Block>([
    textOf(
      ...[...callProblems(report), ...ackDelays(report)].map(({ text }) => text),
      // The shares are only of the traced calls.
      filterText(input),
      ...costlyCallTexts(report),
    ),
    textOf(idleTimerText(report)),
    { kind: 'numbers', numbers: syscallNumbers(input) },
    callPart(input),
    warningsOf(warnings),
    histogramPart(report),
    part('detail', 'calls-besides', 'Other metrics', [totalFacts(report)]),
    protocolPart(report),
    busiestPart(report),
    waitPart(report),
    part('detail', 'threads', 'Threads', [
      cappedTable('Threads', threadTable(report), [0, 7], [0, 0, 6, 1, 2, 3, 4, 5]),
      omittedCallsNote(report.rest.threads, 'calls on other threads'),
    ]),
    part('detail', 'peers', 'Peers', [
      cappedTable('Peers', peerTable(report), [0], [0, 0, 1, 0, 1]),
      omittedCallsNote(report.rest.peers, 'calls with other peers'),
    ]),
    part('detail', 'descriptors', 'Descriptors', [
      cappedTable('Descriptors', descriptorTable(report), [0, 1], [0, 1, 0, 4, 2, 3, 2, 3]),
      omittedCallsNote(report.rest.descriptors, 'calls on other descriptors'),
    ]),
    part('detail', 'capture', 'Overhead and coverage', [
      overheadFacts(input),
      lineFacts(report),
      unrecognizedPart(report),
    ]),
    part('reference', 'made-with', 'Environment', [
      facts.length === 0 ? undefined : { kind: 'facts', facts },
    ]),
  ])
}

function filterText({ filter }: SyscallReportInput): string {
  if (filter === undefined) return ''
  return filter === 'network'
    ? 'Only network calls were traced; --filter all adds sleeps, locks, the disk and the rest'
    : `Only calls of ${filter} were traced; --filter all adds the rest`
}

/** The report of an `strace -c` table, or of `perf trace -s`. */
function summaryBlocks({ report, warnings, tool }: SyscallReportInput): Block[] {
  const { calls, errors, workS } = report
  const numbers = presentOf([
    numberOf('System calls', formatCount(calls), ''),
    errors === 0
      ? undefined
      : numberOf('Failed', formatCount(errors), formatPercent(errors / calls)),
    hasDurations(report) ? numberOf('Time in calls', formatDuration(workS), '') : undefined,
  ])
  return presentOf<Block>([
    textOf(...callProblems(report).map(({ text }) => text)),
    { kind: 'numbers', numbers },
    part('answer', 'calls', 'System calls', [
      countedCallTable(report),
      asideOf(
        tool === 'perf'
          ? 'Times include waiting.'
          : 'Times are CPU time in the kernel. With strace -w, they include waiting.',
      ),
    ]),
    warningsOf(warnings),
    unrecognizedPart(report),
  ])
}

function callPart({ report, updates }: SyscallReportInput): Part | undefined {
  const { reason } = cyclesOf(report)
  return part('answer', 'calls', 'System calls', [
    callTable(report, updates),
    !report.sent.datagrams || updates !== undefined || reason === null
      ? undefined
      : textOf(`No figures per probe cycle: ${reason}`),
    asideOf(
      `${hasDurations(report) ? 'Time includes waits for the disk and before an ack, but not idle time.' : 'Sorted by number of calls.'}${rareCallsText(report.rest.syscalls)}`,
    ),
  ])
}

function histogramPart(report: SyscallReport): Part | undefined {
  const charts = chartsOf(syscallHistograms(report.bySyscall), [
    histogramTable(report),
    asideOf('Each character covers a doubling of duration.'),
  ])
  const durations = part('detail', 'durations', 'Durations, by active time', [charts])
  return durations && { ...durations, isOpen: true }
}

/** Waits are identified by call duration, so this section needs a capture with durations. */
function waitPart(report: SyscallReport): Part | undefined {
  if (!hasDurations(report)) return undefined
  return part('detail', 'waits', 'Waiting', [
    shortTable('Waits by duration', waitTable(report), [0, 1], [0, 0, 0, 1, 2, 3]),
    wakeUpFacts(report),
    asideOf(
      'Polls and other waits that return within 50 µs count as active time. Receives, reads and writes that take 1 ms or more count as waiting, and so do receives of 50 µs or more on a thread that often blocks in them.',
    ),
  ])
}

function protocolPart(report: SyscallReport): Part | undefined {
  const { protocol } = report
  if (protocol === null) {
    return part('detail', 'protocol', 'Inferred RTT', [
      factsOf([['Inferred RTT', report.inferred ? medianText(report.inferred.rtt) : '']]),
      shortTable('Inferred RTT per peer', inferredTable(report), [0], [0, 1, 0, 2, 1]),
      asideOf(report.inferred ? INFERRED_NOTE : ''),
    ])
  }
  return part('detail', 'protocol', 'Probe cycles', [
    pingFacts(protocol),
    timingFacts(protocol),
    part('detail', 'average-cycle', 'From ping to ack', [
      shortTable('Calls in an average round trip', cycleTable(protocol), [0], [0, 0, 0, 1]),
      asideOf(
        'A call belongs to the round trip whose message it carries. Waits and receives that returned EAGAIN are split among those in progress on that thread. Replies to other members are excluded.',
      ),
    ]),
    part('detail', 'messages', 'Messages', [
      shortTable('Messages', messageTable(protocol), [0, 1], [0, 0, 0, 1]),
    ]),
  ])
}

function busiestPart({ busiest }: SyscallReport): Part | undefined {
  const timeline = syscallTimeline(busiest)
  if (timeline === undefined || busiest === null) return undefined
  const { calls, lengthS, atS } = busiest
  const summary = `${plural(calls, 'call')} in ${formatDuration(lengthS)}, ${formatDuration(atS)} into the capture`
  return part('detail', 'busiest', 'Timeline', [chartsOf([timeline], [textOf(summary)])])
}

function unrecognizedPart({ unrecognized: lines }: SyscallReport): Part | undefined {
  if (lines.length === 0) return undefined
  const title = 'Unrecognized lines'
  const table: Table = {
    kind: 'table',
    label: title,
    columns: [
      { name: 'line', holds: 'text', rank: 0 },
      { name: 'text', holds: 'text', rank: 0, mayBeCut: true },
    ],
    rows: lines.map(({ line, text }) => [String(line), text]),
  }
  return part('detail', 'unrecognized', title, [table])
}

function shortTable(
  label: string,
  data: Parameters<typeof tableOf>[1],
  texts: readonly number[],
  ranks: readonly number[],
): Table | undefined {
  return tableOf(label, data, { texts, ranks, rowsShort: ROWS_SHORT })
}

/** For a list of which the report keeps only the busiest entries. */
function cappedTable(...args: Parameters<typeof shortTable>): Table | undefined {
  const table = shortTable(...args)
  return table && { ...table, isPartial: table.rows.length >= ROWS_MAX }
}

function rareCallsText(count: number): string {
  return count === 0
    ? ''
    : ` ${asSentence(plural(count, 'call'))} of rarer kinds are counted together.`
}

function omittedCallsNote(count: number, what: string): Block | undefined {
  return asideOf(count === 0 ? '' : `and ${count} ${what}`)
}
