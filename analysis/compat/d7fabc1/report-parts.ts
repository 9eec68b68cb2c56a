/** The single tables and sentences that 0.1.0 exported. They are now parts of documents. */
import type { DataTable } from '../../charts/chart.ts'
import * as verdicts from '../../compare/report/comparison-verdict.ts'
import { metricTable } from '../../compare/report/metric-table.ts'
import { segmentChangeBlocks } from '../../compare/report/segment-changes.ts'
import { plainText, type Table } from '../../documents/document.ts'
import { extentText, rangeText } from '../../formatting/metric-text.ts'
import * as history from '../../history/history-text.ts'
import * as perf from '../../perf-stat/perf-stat.ts'
import type { Comparison, MetricComparison } from '../../records/comparison.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { SyscallReport } from '../../records/syscall-report.ts'
import { bareRttText } from '../../run/report/bare-rtt-text.ts'
import * as facts from '../../run/report/run-facts.ts'
import * as run from '../../run/report/run-verdict.ts'
import * as slow from '../../run/report/slow-cycle-text.ts'
import * as thresholds from '../../run/report/threshold-table.ts'
import type { SyscallDiff } from '../../syscalls/metrics/diff.ts'
import { diffTable, diffTexts } from '../../syscalls/report/syscall-diff.ts'
import { medianText } from '../../syscalls/report/syscall-facts.ts'
import * as tables from '../../syscalls/report/syscall-tables.ts'
import { currentRecord, forBothFormats } from './shapes.ts'
import * as texts from './syscall-texts.ts'

type SegmentChanges = Parameters<typeof segmentChangeBlocks>[0]

/** @deprecated Use the `facts` blocks of a `Document`. */
export type Fact = readonly [name: string, text: string]

/** @deprecated Use `runDocument`. */
export const subjectOf = forBothFormats(run.subjectOf)
/** @deprecated Use `runDocument`. */
export const verdictOf = forBothFormats(run.runVerdict)
/** @deprecated Use `runDocument`. */
export const floorText = forBothFormats(bareRttText)
/** @deprecated Use `runDocument`. */
export const pausesText = facts.pausesText
/** @deprecated Use `runDocument`. */
export const slowestText = slow.slowestText
/** @deprecated Use `comparisonDocument`. */
export const VERDICT_WORDS = verdicts.VERDICT_WORDS
/** @deprecated Use `captureDocument`. */
export const perfCyclesText = perf.cyclesText
/** @deprecated Use `captureDocument`. */
export const perfMissingText = perf.missingText
/** @deprecated Use `captureDocument`. */
export const perfRatios = perf.perfRatios
/** @deprecated Use `captureDocument`. */
export const perfRows = perf.perfRows
/** @deprecated Use `syscallDiffDocument`. */
export const syscallDiffTexts = diffTexts

/** @deprecated Use `historyDocument`. */
export const historyTexts = {
  bisectText: history.bisectText,
  commonText: history.commonText,
  culpritText: history.culpritText,
  differenceText: history.differenceText,
  extentText,
  rangeText,
  stepText: history.stepText,
  titleOf: history.titleOf,
}

/** @deprecated Use `syscallDocument`. */
export const syscallTexts = {
  answersText: texts.answersText,
  boundaryText: texts.boundaryText,
  callsText: texts.callsText,
  costText: texts.costText,
  cyclesText: texts.cyclesText,
  inferredText: texts.inferredText,
  linesText: texts.linesText,
  medianText,
  wakeUpText: texts.wakeUpText,
}

/** @deprecated Use `syscallDocument`. */
export const syscallTables = {
  callTable: (report: SyscallReport): DataTable => plainTable(formerCallTable(report)),
  callSortKeys: (report: SyscallReport): (number | undefined)[][] =>
    (formerCallTable(report)?.rows ?? []).map((row) =>
      row.map((cell) => (typeof cell === 'string' ? undefined : cell.sortBy)),
    ),
  cycleTable: tables.cycleTable,
  descriptorTable: tables.descriptorTable,
  inferredTable: tables.inferredTable,
  messageTable: tables.messageTable,
  peerTable: tables.peerTable,
  threadTable: tables.threadTable,
  waitTable: tables.waitTable,
}

/** @deprecated Use `syscallDiffDocument`. */
export function syscallDiffTable(diff: SyscallDiff): DataTable {
  return plainTable(diffTable(diff))
}

/** @deprecated Use `runDocument`. */
export function thresholdTable(given: RunRecord): DataTable | undefined {
  const record = currentRecord(given)
  if (record.thresholds.length === 0) return undefined
  const { columns, rows } = plainTable(thresholds.thresholdTable(record))
  return {
    columns: columns.slice(0, 3),
    rows: rows.map((row, index) => [
      ...row.slice(0, 2),
      record.thresholds[index]?.isMet ? 'met' : 'missed',
    ]),
  }
}

/** @deprecated Use `comparisonDocument`. */
export function comparisonRows(
  comparison: Comparison,
): { metric: MetricComparison; cells: readonly string[] }[] {
  return (['primary', 'exploratory'] as const).flatMap((role) =>
    comparison.metrics.flatMap((metric) => {
      const { rows } = plainTable(metricTable({ ...comparison, metrics: [metric] }, role))
      return rows.map((cells) => ({ metric, cells }))
    }),
  )
}

/** @deprecated Use `comparisonDocument`. */
export function segmentChangeTable(changes: SegmentChanges): DataTable {
  return plainTable(segmentChangeBlocks(changes).find((block) => block?.kind === 'table'))
}

/** @deprecated Use `comparisonDocument`. */
export function segmentText(changes: SegmentChanges): string {
  const pieces = segmentChangeBlocks(changes).flatMap((block) =>
    block?.kind === 'text' ? block.text : [],
  )
  return pieces.map(plainText).join('')
}

/** The call table as in 0.1.0, which had no column for calls per cycle or second, and a histogram before the errors. */
function formerCallTable(report: SyscallReport): Table | undefined {
  const table = tables.callTable(report)
  if (table === undefined) return undefined
  const histograms = tables.histogramTable(report)
  // The two tables order their rows differently.
  const byCall = new Map(histograms.rows.map(([call = '', ...cells]) => [plainText(call), cells]))
  const former = <T>(cells: readonly T[], histogram: readonly T[] = []): T[] =>
    cells.toSpliced(2, 1).toSpliced(-1, 0, ...histogram)
  return {
    ...table,
    columns: former(table.columns, histograms.columns.slice(1)),
    rows: table.rows.map((row) => former(row, byCall.get(plainText(row[0] ?? '')))),
  }
}

function plainTable(table: Table | undefined): DataTable {
  return {
    columns: table?.columns.map(({ name }) => name) ?? [],
    rows: table?.rows.map((row) => row.map(plainText)) ?? [],
  }
}
