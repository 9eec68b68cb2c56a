/** Reports `perf stat` counters: totals, rates and a breakdown by thread. */

import { framedCapture } from '../capture/capture-frame.ts'
import { updateLoadText } from '../capture/target-label.ts'
import {
  asideOf,
  asSentence,
  type Block,
  type Cell,
  type Document,
  factsOf,
  part,
  presentOf,
  tableOf,
  textOf,
  warningsOf,
} from '../documents/document.ts'
import { formatCount, formatDuration, formatPercent, listed, plural } from '../formatting/format.ts'
import { cycleAssumptions, timedNouns } from '../metrics/latency/rtt-assumptions.ts'
import type { CaptureOf, CaptureRecord } from '../records/capture-record.ts'
import type { Finding } from '../records/findings/finding.ts'
import type { CounterReport, PerfThread } from '../records/perf-stat-report.ts'
import { haveSameEvents, type PerfStatRun } from './parse-perf-stat.ts'
import { caveatTexts, cyclesText, missingText, perfRatios, perfRows } from './perf-stat.ts'

/** The maximum number of threads listed in a terminal. */
const THREADS_SHORT = 12
/** Most virtual machines lack all six hardware counters. Naming them all would take two lines. */
const MISSING_NAMED = 2
/** The columns of the thread table: perf event, heading and column rank. */
const THREAD_EVENTS = [
  ['task-clock', 'task clock', 0],
  ['context-switches', 'switches', 1],
  ['cpu-migrations', 'migrations', 3],
  ['page-faults', 'faults', 2],
] as const

/** The counters of the first sentence, by the label of their row. */
const ANSWER_COUNTERS = {
  'task clock': 'of CPU time',
  instructions: 'instructions',
  'context switches': 'context switches',
}

export function perfStatDocument(record: CaptureOf<'perf-stat'>): Document {
  return framedCapture(record, 'Counters for', perfStatBlocks(record.perfStat, record.updates))
}

export function perfStatFileDocument(
  name: string,
  report: CounterReport,
  warnings: readonly Finding[],
  runs: readonly PerfStatRun[] = [],
): Document {
  const elapsed = report.wallS === null ? '' : ` (${formatDuration(report.wallS)})`
  const totals = haveSameEvents(runs)
    ? perfStatBlocks(report)
    : [
        counterTable({ ...report, wallS: null }, undefined),
        textOf(...caveatTexts(report), ...missingText(report)),
      ]
  return {
    command: 'perf-stat',
    title: `Counters in ${name}${runsText(runs)}${elapsed}`,
    about: [],
    blocks: presentOf([
      textOf(cpuTimeText(runs, report)),
      ...totals,
      runTable(runs),
      warningsOf(warnings),
    ]),
  }
}

/** Undefined unless every run states its CPU time. */
function cpuTimeText(
  runs: readonly PerfStatRun[],
  { wallS, counters }: CounterReport,
): string | undefined {
  const totalOf = (mode: 'user' | 'kernel'): number =>
    runs.reduce((sum, { cpuS }) => sum + (cpuS?.[mode] ?? Number.NaN), 0)
  const [userS, kernelS] = [totalOf('user'), totalOf('kernel')]
  const totalS = userS + kernelS
  if (!(totalS > 0)) return undefined
  // The kernel samples these two at its ticks, and omits children that were not waited for. The task clock is exact.
  const clockMs = counters.find(({ event }) => event === 'task-clock')?.value
  const cpuS = clockMs && haveSameEvents(runs) ? clockMs / 1000 : totalS
  const share = wallS === null ? '' : `, ${formatPercent(cpuS / wallS)} of a core`
  return `The command used ${formatDuration(cpuS)} of CPU time${share}: ${formatPercent(userS / totalS)} in user space and ${formatPercent(kernelS / totalS)} in the kernel`
}

/** What the totals are of, unless that is one plain run. */
function runsText(runs: readonly PerfStatRun[]): string {
  const repeats = runs.find((run) => run.repeats !== undefined)?.repeats
  if (runs.length < 2) return repeats === undefined ? '' : `, mean of ${plural(repeats, 'run')}`
  const hasMeans = repeats !== undefined
  return `, sum of ${runs.length} ${hasMeans ? 'results, with means of repeated runs' : 'runs'}`
}

function runTable(runs: readonly PerfStatRun[]): Block | undefined {
  if (runs.length < 2) return undefined
  const rows = runs.map(({ command, wallS, counters }, index) => [
    `${index + 1} ${command ?? ''}`.trim(),
    formatDuration(wallS),
    perfRatios({ counters })
      .map(({ label, value }) => `${label}: ${value}`)
      .join(', '),
  ])
  return tableOf('Runs', { columns: ['run', 'elapsed', 'ratios'], rows }, { texts: [0, 2] })
}

export function perfStatBlocks(report: CounterReport, updates?: CaptureRecord['updates']): Block[] {
  const method = [
    // A terminal often has no room for the table's column of notes.
    ...caveatTexts(report),
    updates ? updateLoadText(updates) : (report.cycles ?? report.probeCycles) && cyclesText(report),
    ...missingText(report, MISSING_NAMED),
  ]
  return presentOf([
    textOf(answerText(report, updates?.published)),
    counterTable(report, updates?.published),
    factsOf(perfRatios(report).map(({ label, value }) => [label, value])),
    ...method.map((text) => (text ? asideOf(`${asSentence(text)}.`) : undefined)),
    threadPart(report),
  ])
}

/** What a probe cycle or an update costs. Undefined if their number is unknown. */
function answerText(report: CounterReport, updates: number | undefined): string | undefined {
  const rows = perfRows(report, updates)
  const costs = Object.entries(ANSWER_COUNTERS).flatMap(([label, noun]) => {
    const row = rows.find((one) => one.label === label)
    const amount = row?.perUpdate ?? row?.perCycle
    return amount ? `${amount} ${noun}` : []
  })
  if (costs.length === 0) return undefined
  return `The member uses ${listed(costs)} per ${unitOf(report, updates)}`
}

function unitOf({ probeCycles }: CounterReport, updates: number | undefined): string {
  return updates === undefined ? timedNouns(cycleAssumptions(probeCycles)).countedCycle : 'update'
}

function counterTable(report: CounterReport, updates: number | undefined): Block | undefined {
  const per = `per ${unitOf(report, updates)}`
  const columns = ['', 'total', 'per second', per, '']
  const rows = perfRows(report, updates).map(
    ({ label, total, perSecond, perCycle, perUpdate, note }): Cell[] => [
      ...[label, total, perSecond, perUpdate ?? perCycle],
      { text: note, look: 'quiet' },
    ],
  )
  return tableOf('Counters', { columns, rows }, { texts: [0, 4], ranks: [0, 0, 1, 0, 3] })
}

function threadPart({ threads, threadsIdle }: CounterReport): Block | undefined {
  const rows = threads.map((thread) => [
    `${thread.name} (${thread.tid})`,
    ...THREAD_EVENTS.map(([event]) => counterText(thread, event)),
  ])
  const columns = ['thread', ...THREAD_EVENTS.map(([, name]) => name)]
  const ranks = [0, ...THREAD_EVENTS.map(([, , rank]) => rank)]
  return part('detail', 'threads', 'Threads', [
    tableOf('Threads', { columns, rows }, { ranks, rowsShort: THREADS_SHORT }),
    asideOf(threadsIdle === 0 ? '' : `${plural(threadsIdle, 'thread')} never ran`),
  ])
}

function counterText({ counters }: PerfThread, event: string): string {
  const counter = counters.find((one) => one.event === event)
  if (counter === undefined || counter.value === null) return ''
  return counter.unit === 'ms' ? formatDuration(counter.value / 1000) : formatCount(counter.value)
}
