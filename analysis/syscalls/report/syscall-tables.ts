/** The tables of a capture of system calls. */

import type { DataTable } from '../../charts/chart.ts'
import type { Cell, Table } from '../../documents/document.ts'
import { type ColumnOf, numberColumn, tableOfItems, textColumn } from '../../documents/document.ts'
import {
  formatBytes,
  formatCount,
  formatDuration,
  formatDurationShort,
  formatNumber,
  formatPercent,
} from '../../formatting/format.ts'
import type {
  ProtocolReport,
  SyscallReport,
  SyscallRow,
  Traffic,
} from '../../records/syscall-report.ts'
import { cyclesOf } from '../metrics/per-cycle.ts'
import { hasDurations } from '../metrics/syscall-warnings.ts'
import { ackDelays } from './ack-delays.ts'
import { callProblems } from './call-problems.ts'
import { callsByTime, type TimedCall } from './call-times.ts'
import { threadName } from './syscall-timeline.ts'

const BARS = ['·', '▁', '▂', '▃', '▄', '▅', '▆', '▇', '█']
const ACTIVE_CALLS_SHORT = 6
const FREQUENT_SHARE = 0.1

export function callTable(report: SyscallReport, updates?: number): Table | undefined {
  const { bySyscall, spanS, callsPerSecond } = report
  if (bySyscall.length === 0) return undefined
  const { count } = cyclesOf(report)
  const [rateName, units] = updates
    ? ['per update', updates]
    : count
      ? ['per cycle', count]
      : ['per second', callsPerSecond === null ? null : spanS]
  const timeColumn = (name: 'mean' | 'p50' | 'p90' | 'p99' | 'max', rank: number) =>
    numberColumn<TimedCall>(name, rank, ({ timing }) => durationCell(timing[`${name}S`]))
  const rateText = (calls: number) => (units === null ? '' : formatNumber(calls / units))
  const { rows, rowsShort } = withFrequentCalls(report)
  const table = tableOfItems('System calls', rows, [
    textColumn('call', 0, ({ name }) => name),
    numberColumn('calls', 0, ({ calls }) => ({ text: formatCount(calls), sortBy: calls })),
    numberColumn(rateName, 0, ({ calls }) => ({ text: rateText(calls), sortBy: calls })),
    numberColumn('time', 3, ({ timeS }) => durationCell(timeS)),
    numberColumn('share', 1, shareCell),
    numberColumn('other waits', 5, ({ otherWaitS }) =>
      otherWaitS ? durationCell(otherWaitS) : { text: '', sortBy: 0 },
    ),
    timeColumn('mean', 9),
    timeColumn('p50', 2),
    timeColumn('p90', 10),
    timeColumn('p99', 4),
    timeColumn('max', 7),
    textColumn('errors', 6, (row) => ({ text: errorsText(row), sortBy: failures(row) })),
  ])
  return { ...table, rowsShort, isSortable: true }
}

/** The table of `strace -c`. */
export function countedCallTable(report: SyscallReport): Table {
  const { rows, rowsShort } = withFrequentCalls(report)
  const table = tableOfItems('System calls', rows, [
    textColumn('call', 0, ({ name }) => name),
    numberColumn('calls', 0, ({ calls }) => ({ text: formatCount(calls), sortBy: calls })),
    numberColumn('failed', 1, (row) => ({
      text: countOrBlank(failures(row)),
      sortBy: failures(row),
    })),
    numberColumn('time', 2, ({ timeS }) => durationCell(timeS)),
    numberColumn('share', 1, shareCell),
    numberColumn('mean', 3, ({ timing }) => durationCell(timing.meanS)),
  ])
  return { ...table, rowsShort, isSortable: true }
}

/**
 * Puts the frequent calls, and those that the summary names, after those with the most time, where a terminal still
 * shows them. A call that mostly rests has little time, however often it is made.
 */
function withFrequentCalls(report: SyscallReport): {
  readonly rows: readonly TimedCall[]
  readonly rowsShort: number
} {
  const bySyscall = callsByTime(report)
  const named = [...callProblems(report), ...ackDelays(report)].map(({ name }) => name)
  const most = Math.max(...bySyscall.map(({ calls }) => calls))
  const top = bySyscall.find(({ calls }) => calls === most)
  const isShown = (row: SyscallRow, rank: number) =>
    rank < ACTIVE_CALLS_SHORT ||
    row === top ||
    named.includes(row.name) ||
    row.calls >= report.calls * FREQUENT_SHARE
  const shown = bySyscall.filter(isShown)
  const others = bySyscall.filter((row, rank) => !isShown(row, rank))
  return { rows: [...shown, ...others], rowsShort: Math.max(ACTIVE_CALLS_SHORT, shown.length) }
}

export function waitTable({ waits, waitS }: SyscallReport): DataTable {
  return {
    columns: ['wait', 'length', 'calls', 'time', 'share of waiting', 'timed out'],
    rows: waits.map(({ length, fromS, toS, calls, totalS, timedOut }) => [
      length,
      toS === null
        ? `from ${formatDurationShort(fromS)}`
        : `${fromS === 0 ? 'less than' : `${formatDurationShort(fromS)} to`} ${formatDurationShort(toS)}`,
      formatCount(calls),
      formatDuration(totalS),
      // `ready` calls returned almost immediately, so they count as active time and have no share of waiting.
      length === 'ready' || waitS === 0 ? '' : formatPercent(totalS / waitS),
      formatCount(timedOut),
    ]),
  }
}

export function threadTable(report: SyscallReport): DataTable {
  const durationText = (seconds: number) => formatDuration(hasDurations(report) ? seconds : null)
  return {
    columns: [
      'thread',
      'calls',
      'failed',
      'active',
      'waiting',
      'wake-ups',
      'datagrams in',
      'top calls',
    ],
    rows: report.threads.map((thread) => [
      threadName(thread),
      formatCount(thread.calls),
      countOrBlank(thread.errors),
      durationText(thread.workS),
      durationText(thread.waitS),
      hasDurations(report) ? formatCount(thread.wakeUps) : '',
      countOrBlank(thread.datagramsReceived),
      thread.mostly.map(({ name, calls }) => `${name} ${formatCount(calls)}`).join(', '),
    ]),
  }
}

export function descriptorTable({ descriptors }: SyscallReport): DataTable {
  return {
    columns: ['descriptor', 'target', 'calls', 'failed', 'sent', 'bytes', 'received', 'bytes'],
    rows: descriptors.map(({ fd, what, calls, errors, sent, received }) => [
      fd < 0 ? 'unknown' : String(fd),
      what,
      formatCount(calls),
      countOrBlank(errors),
      ...trafficCells(sent),
      ...trafficCells(received),
    ]),
  }
}

export function peerTable({ peers }: SyscallReport): DataTable {
  return {
    columns: ['peer', 'sent', 'bytes', 'received', 'bytes'],
    rows: peers.map(({ address, sent, received }) => [
      address,
      ...trafficCells(sent),
      ...trafficCells(received),
    ]),
  }
}

/** The calls of an average round trip, from the ping's send call to the receiving of its ack. */
export function cycleTable({ cycles }: ProtocolReport): DataTable {
  return {
    columns: ['call', 'per round trip', 'active', 'waiting'],
    rows: cycles.byCall.map(({ name, calls, workS: work, waitS }) => [
      name,
      formatNumber(calls),
      formatDuration(work),
      waitS === 0 ? '' : formatDuration(waitS),
    ]),
  }
}

export function messageTable({ messages, undecoded, toItself }: ProtocolReport): DataTable {
  const rows = messages.map(({ kind, direction, count, bytes }) => [
    kind,
    direction,
    formatCount(count),
    formatBytes(bytes),
  ])
  const extraRows = [
    ...(undecoded === 0 ? [] : [['not decoded', '', formatCount(undecoded), '']]),
    ...(toItself === 0 ? [] : [['to itself', 'sent', formatCount(toItself), '']]),
  ]
  return { columns: ['message', 'direction', 'datagrams', 'bytes'], rows: [...rows, ...extraRows] }
}

export function inferredTable({ inferred }: SyscallReport): DataTable {
  return {
    columns: ['peer', 'samples', 'p50, inferred', 'p90', 'max'],
    rows: (inferred?.peers ?? []).map(({ address, rtt }) => [
      address,
      formatCount(rtt.count),
      formatDuration(rtt.p50S),
      formatDuration(rtt.p90S),
      formatDuration(rtt.maxS),
    ]),
  }
}

function shareCell({ share }: TimedCall): Cell {
  return { text: formatPercent(share), sortBy: share ?? 0 }
}

function durationCell(seconds: number | null): Cell {
  return { text: formatDuration(seconds), sortBy: seconds ?? -1 }
}

function failures({ errors }: SyscallRow): number {
  return Object.values(errors).reduce((sum, count) => sum + count, 0)
}

function errorsText({ errors }: SyscallRow): string {
  return Object.entries(errors)
    .map(([errno, count]) => `${errno} ${formatCount(count)}`)
    .join(', ')
}

function countOrBlank(count: number | null): string {
  return count === 0 ? '' : formatCount(count)
}

/** The datagram count (or the call count if there are no datagrams), and the bytes. */
function trafficCells({ calls, datagrams, bytes }: Traffic): [string, string] {
  return calls === 0 ? ['', ''] : [formatCount(datagrams || calls), formatBytes(bytes)]
}

/** The histograms of durations for formats without charts. */
export function histogramTable({ bySyscall }: SyscallReport): Table {
  const columns = [
    textColumn<SyscallRow>('call', 0, ({ name }) => name),
    histogramColumn(bySyscall),
  ]
  return tableOfItems('Durations', bySyscall, columns)
}

/** Draws every call's histogram over the same range, with one character for each doubling. */
function histogramColumn(rows: readonly SyscallRow[]): ColumnOf<SyscallRow> {
  const bins = rows.flatMap(({ histogram }) => histogram)
  const edges = [...new Set(bins.map(({ fromS }) => fromS))].sort((a, b) => a - b)
  const longestS = Math.max(0, ...bins.map(({ toS }) => toS))
  const range = `${formatDurationShort(edges[0])} – ${formatDurationShort(longestS)}`
  return textColumn(
    edges.length === 0 ? 'histogram' : `histogram, ${range}`,
    1,
    ({ histogram }) => {
      const maxCount = Math.max(...histogram.map(({ count }) => count))
      const byEdge = new Map(histogram.map(({ fromS, count }) => [fromS, count]))
      const bars = edges.map(
        (edge) => BARS[Math.ceil((8 * (byEdge.get(edge) ?? 0)) / maxCount)] ?? '',
      )
      return { text: bars.join(''), look: 'code' }
    },
  )
}
