/** Builds the record of a finished run, and saves it with its tables and report. */

import { join } from 'node:path'
import { histogramOf } from '../../../analysis/metrics/latency/rtt-histogram.ts'
import { recordWarnings } from '../../../analysis/metrics/record-warnings.ts'
import { checkThresholds } from '../../../analysis/metrics/thresholds.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { decideRun } from '../../../analysis/run/report/run-verdict.ts'
import { collectGarbage } from '../../machine/collect-garbage.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { rescueFolder } from '../../machine/files/temporary-folder.ts'
import { removeLeftovers } from '../../machine/files/write.ts'
import type { ChartRenderers } from '../../pages/chart-renderers.ts'
import { JOURNAL_FILE } from '../../store/recorded-folders.ts'
import type { RunFolders } from '../../store/store.ts'
import { type RunTables, writeRecord, writeRun } from '../../store/write-run.ts'
import { writeReport } from '../render-run.ts'
import type { Run } from '../run-state.ts'
import { buildRecord, findingsOfRecorders } from './build-record.ts'

/** The harness collects its garbage before it measures. A shorter run leaves too little to be worth another collection. */
const GARBAGE_S_MIN = 60

/** `onStored` is called between saving the record and rendering its report. */
export async function keepRun(
  run: Run,
  renderers?: ChartRenderers,
  onStored?: (record: RunRecord) => Promise<void>,
): Promise<RunRecord> {
  const { folders, options } = run.plan
  const record = await completeRecord(run)
  const tables = tablesOf(run, record)
  try {
    await writeRun(folders.results, record, tables)
  } catch (error) {
    return await saveElsewhere(folders, record, tables, error)
  }
  await removeLeftovers([join(folders.traces, JOURNAL_FILE)])
  if (options.report === false) return record

  await onStored?.(record)
  // Rendering briefly needs a lot of memory, so the run's garbage is collected first.
  if (record.durationS >= GARBAGE_S_MIN) collectGarbage()
  const { results, traces, id } = folders
  const problems = await writeReport(
    results,
    traces,
    record,
    tables.probes,
    tables.views,
    renderers,
  )
  if (problems.length > 0) {
    record.warnings.push({
      code: 'part-missing',
      message: problems.join('; '),
      advice: `The record is saved. To try again: swimbench report ${id}`,
    })
    // If this fails too, the earlier record.json remains.
    await writeRecord(folders.results, record).catch(() => {})
  }
  return record
}

/** The record with its findings, the results of its thresholds and its decision. */
async function completeRecord(run: Run): Promise<RunRecord> {
  const record = await buildRecord(run)
  // For a cluster that never formed, warnings about its metrics would only hide the cause.
  const warnings = run.measurement.beganAtNs === undefined ? [] : recordWarnings(record)
  record.warnings.push(...warnings, ...(await findingsOfRecorders(run, record)))
  record.thresholds = checkThresholds(record, run.plan.options.thresholds ?? [])
  record.decision = decideRun(record)
  return record
}

function tablesOf({ measurement, recorders }: Run, record: RunRecord): RunTables {
  const tables = {
    rtts: record.rtt === null ? histogramOf([]) : measurement.cycles.rtts,
    probes: measurement.cycles.table,
    views: measurement.views.table.rows,
    unanswered: [],
    accusers: measurement.accusers.states(measurement),
    evidence: [],
  }
  return Object.assign(tables, ...recorders.map((recorder) => recorder.tables?.()))
}

/** Saves a run in the temporary directory if its own folder cannot be written. The metrics are returned even if that fails. */
async function saveElsewhere(
  { id, results, traces }: RunFolders,
  record: RunRecord,
  tables: RunTables,
  error: unknown,
): Promise<RunRecord> {
  const folder = rescueFolder(id)
  const copy = await writeRun(folder, record, tables).then(
    () => folder,
    () => undefined,
  )
  const warning: Finding = {
    code: 'not-saved',
    message: `${messageOf(error)}; ${copy === undefined ? 'no copy could be saved elsewhere' : `the results were saved in ${copy} instead`}`,
    advice: (error instanceof UserError && error.suggestion) || 'Choose another folder with --out.',
  }
  const failed: RunRecord = {
    ...record,
    outcome: 'failed',
    warnings: [warning, ...record.warnings],
  }
  failed.decision = decideRun(failed)
  // Once a copy exists, the journal's space is better used for the record.
  if (copy !== undefined) await removeLeftovers([join(traces, JOURNAL_FILE)])
  await writeRecord(results, failed).catch(() => {})
  return failed
}
