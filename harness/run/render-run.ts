/**
 * A run's report and charts, made from its data files: `report.html`, `report.md`, and every chart as
 * SVG and PNG. Rendering the same run again gives the same files.
 */

import { existsSync } from 'node:fs'
import { join, relative } from 'node:path'
import { type Block, type Link, withFiles } from '../../analysis/documents/document.ts'
import { type TimedNouns, timedNouns } from '../../analysis/metrics/latency/rtt-assumptions.ts'
import type { ProbeTable } from '../../analysis/records/probe-table.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import type { RunTables } from '../../analysis/records/run-tables.ts'
import type { ViewChange } from '../../analysis/records/view-change.ts'
import { runCharts } from '../../analysis/run/charts/run-charts.ts'
import { needsDiagnosis, runDocument } from '../../analysis/run/report/run-document.ts'
import type { ChartRenderers } from '../pages/chart-renderers.ts'
import { writeBesideRecord } from '../pages/export-file.ts'
import { unlessFailing, withinDeadline } from '../pages/rendering.ts'
import { writeCharts } from '../pages/write-charts.ts'
import { markdownOf, pageOf } from '../pages/write-report.ts'
import { readAccusers, readEvidence, readRunData, readUnanswered } from '../store/read-run.ts'
import type { StoredRun } from '../store/store.ts'

const dataFiles = ({ countedCycle }: TimedNouns) =>
  [
    ['record.json', 'Run record'],
    ['rtt.hdr', 'RTT histogram (HdrHistogram V2, base64)'],
    ['probes.csv.gz', `Every ${countedCycle}`],
    ['views.csv', 'Membership state changes seen by each member'],
    ['unanswered.jsonl', 'Unanswered pings, with packet evidence'],
    ['accusers.jsonl', 'Health of each reporter when it raised a suspicion'],
    ['evidence.jsonl', 'Signs of misconfiguration in packets'],
    ['report.md', 'This report as Markdown'],
  ] as const

const TRACE_FILES = [
  ['strace.txt', 'System calls (strace)'],
  ['bpftrace.txt', 'System calls (bpftrace)'],
  ['perf-trace.txt', 'System calls (perf)'],
] as const

const CAPTURE_FILES = [
  ['spans.jsonl', 'Spans (OTLP JSON lines)'],
  ['metrics.jsonl', 'Metrics (OTLP JSON lines)'],
  ['events.jsonl', 'Raw agent output'],
  ...TRACE_FILES,
] as const

/** Renders a stored run again. Returns a message for each file that could not be read or produced. */
export async function renderRun(
  run: StoredRun,
  { tracesDir }: { readonly tracesDir: string },
): Promise<readonly string[]> {
  const { probes, views, problems } = await readRunData(run.folder)
  const tracesFolder = join(tracesDir, run.id)
  return [...problems, ...(await writeReport(run.folder, tracesFolder, run.record, probes, views))]
}

/** Writes a run's reports and charts into its folder. Returns a message for each output that failed. */
export async function writeReport(
  folder: string,
  tracesFolder: string,
  record: RunRecord,
  probes: ProbeTable | undefined,
  changes: readonly ViewChange[],
  renderers?: ChartRenderers,
): Promise<string[]> {
  const problems: string[] = []
  const warn = (problem: string) => void problems.push(problem)
  const writeDocuments = async () => {
    const syscalls = await syscallsPart(record, tracesFolder)
    const diagnosis = await diagnosisPart(record, folder, { probes, changes })
    const document = withinDeadline(() =>
      runDocument(record, { probes, changes, diagnosis, syscalls }),
    )
    await writeBesideRecord(folder, 'report.md', markdownOf(document, warn))
    const page = withFiles(document, dataFileLinks(record, folder, tracesFolder))
    await writeBesideRecord(folder, 'report.html', pageOf(page, warn))
  }
  const drawCharts = () => {
    const charts = withinDeadline(() => runCharts(record, probes, changes))
    return writeCharts(folder, charts, 'charts/', { warn, renderers })
  }
  await Promise.all([
    unlessFailing('the charts', drawCharts, warn),
    unlessFailing('the report', writeDocuments, warn),
  ])
  return problems
}

async function syscallsPart(record: RunRecord, tracesFolder: string): Promise<Block[] | undefined> {
  if (!TRACE_FILES.some(([name]) => existsSync(join(tracesFolder, name)))) return undefined
  const { syscallReportInputOfRun } = await import('../syscalls/files/analyze-files.ts')
  const { syscallBlocks } = await import('../../analysis/syscalls/report/syscall-document.ts')
  const input = await syscallReportInputOfRun(tracesFolder, record)
  return input && withinDeadline(() => syscallBlocks(input))
}

async function diagnosisPart(
  record: RunRecord,
  folder: string,
  tables: RunTables,
): Promise<Block[]> {
  if (!needsDiagnosis(record, tables)) return []
  const { runDiagnosis } = await import('../../analysis/explain/report/run-diagnosis.ts')
  const { rows: unanswered } = await readUnanswered(folder)
  const { rows: accusers } = await readAccusers(folder)
  const { rows: evidence } = await readEvidence(folder)
  return withinDeadline(() => runDiagnosis(record, { ...tables, unanswered, accusers, evidence }))
}

function dataFileLinks(record: RunRecord, folder: string, tracesFolder: string): Link[] {
  const results = dataFiles(timedNouns(record)).map(([name, label]) => ({ path: name, label }))
  const captures = CAPTURE_FILES.map(([name, label]) => {
    return { path: relative(folder, join(tracesFolder, name)), label }
  })
  return [...results, ...captures].filter(({ path }) => existsSync(join(folder, path)))
}
