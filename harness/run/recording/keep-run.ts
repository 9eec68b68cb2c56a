/** When a run is over: works out its record, and writes that with its tables and its report. */

import { unansweredPing } from '../../../analysis/diagnosis/packets/ping.ts'
import { histogramOf } from '../../../analysis/figures/latency/rtt-histogram.ts'
import { withoutDistortedMetrics } from '../../../analysis/figures/parallel-run.ts'
import { recordWarnings } from '../../../analysis/figures/record-warnings.ts'
import { checkThresholds } from '../../../analysis/figures/thresholds.ts'
import type { RunRecord, Warning } from '../../../analysis/records/run-record.ts'
import { evidenceRows } from '../../cluster/packets/evidence-log.ts'
import { collectGarbage } from '../../machine/collect-garbage.ts'
import { writeReport } from '../../records/render-run.ts'
import type { RunFolders } from '../../records/store/store.ts'
import { writeRecord, writeRun } from '../../records/write-run.ts'
import { buildRecord, type RunFacts } from './build-record.ts'
import { withSpans } from './cycle-spans.ts'
import { leftOut } from './left-out.ts'
import { Parts } from './parts.ts'
import { metStrangers, packetsLeftOut, refusedReports, runWarnings } from './run-warnings.ts'

export type MeasuredFacts = RunFacts & {
  /** Undefined when no spans were received. */
  readonly spansPath: string | undefined
  /** Of the raw captures, the share that was left out. */
  readonly capturesLeftOut: number
  /** Requests to store telemetry that came from others than the run's agents. */
  readonly strangersRefused: number
  /** Cycles that were sent and of which nobody told the end. */
  readonly unaccounted: number
  readonly warnings: readonly Warning[]
  /** Undefined for a run outside a pool. */
  readonly pooled?: Pick<RunRecord, 'cpuDelay' | 'parallel'> | undefined
}

export async function keepRun(folders: RunFolders, facts: MeasuredFacts): Promise<RunRecord> {
  const { measurement, options, spansPath } = facts
  const { cycles, views } = measurement
  const parts = new Parts()
  const record = withoutDistortedMetrics({ ...buildRecord(facts, parts), ...facts.pooled })
  if (spansPath !== undefined) {
    record.slowest = await parts.make('spans of the slowest cycles', record.slowest, () =>
      withSpans(record.slowest, spansPath, (atS) => measurement.nanosecondAt(atS)),
    )
  }
  record.warnings = [
    // For a cluster that never formed, these would only bury the reason.
    ...(measurement.beganAtNs === undefined ? [] : recordWarnings(record)),
    ...facts.warnings,
    ...(await runWarnings(record, measurement, facts.unaccounted)),
    ...packetsLeftOut(facts.networkUsage),
    ...metStrangers(views.strangers),
    ...refusedReports(facts.strangersRefused),
    ...leftOut(measurement, facts.capturesLeftOut),
    ...parts.missing,
  ]
  record.thresholds = checkThresholds(record, options.thresholds ?? [])
  const unanswered = (facts.witnessed?.unanswered ?? []).map((cycle) =>
    unansweredPing(cycle, (atNs) => measurement.secondsAt(atNs)),
  )
  const rtts = record.parallel === undefined ? cycles.rtts : histogramOf([])
  const tables = {
    ...{ rtts, probes: cycles.table, views: views.table.rows },
    ...{ unanswered, accusers: measurement.accusers.states(measurement) },
    evidence: evidenceRows(facts.witnessed?.evidence ?? [], measurement),
  }
  await writeRun(folders.results, record, tables)
  if (options.report === false) return record

  // Drawing takes much memory for a moment, and should find that of the run free.
  collectGarbage()
  const ofReport = new Parts()
  await ofReport.make('the report', undefined, () =>
    writeReport(folders.results, folders.traces, record, tables.probes, tables.views),
  )
  if (ofReport.missing.length > 0) {
    record.warnings.push(...ofReport.missing)
    await writeRecord(folders.results, record)
  }
  return record
}
