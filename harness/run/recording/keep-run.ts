/** Builds the record of a finished run, and saves it with its tables and report. */

import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { unansweredPing } from '../../../analysis/diagnosis/packets/ping.ts'
import { histogramOf } from '../../../analysis/metrics/latency/rtt-histogram.ts'
import { withoutDistortedMetrics } from '../../../analysis/metrics/parallel-run.ts'
import { peerWarnings, withoutScriptedTimings } from '../../../analysis/metrics/peers.ts'
import { recordWarnings } from '../../../analysis/metrics/record-warnings.ts'
import { checkThresholds } from '../../../analysis/metrics/thresholds.ts'
import { ProbeTableBuilder } from '../../../analysis/records/probe-table-builder.ts'
import type { RunRecord, Warning } from '../../../analysis/records/run-record.ts'
import { evidenceRows } from '../../cluster/packets/evidence-log.ts'
import { collectGarbage } from '../../machine/collect-garbage.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { temporaryDirectory } from '../../machine/files/user-cache.ts'
import { removeLeftovers } from '../../machine/files/write.ts'
import type { ChartRenderers } from '../../records/chart-renderers.ts'
import { writeReport } from '../../records/render-run.ts'
import { JOURNAL_FILE } from '../../records/store/recorded-folders.ts'
import type { RunFolders } from '../../records/store/store.ts'
import { type RunTables, writeRecord, writeRun } from '../../records/write-run.ts'
import { buildRecord, type RunFacts } from './build-record.ts'
import { withSpans } from './cycle-spans.ts'
import { Parts } from './parts.ts'
import {
  leftOut,
  memoryWarnings,
  networkWarnings,
  refusedTelemetryWarnings,
  runWarnings,
  unknownMemberWarnings,
} from './run-warnings.ts'
import { withCauses } from './slow-causes.ts'
import { stallWarnings } from './stalls.ts'

const RECOVERED: Warning = {
  code: 'run-recovered',
  message:
    'this record is incomplete: swimbench was killed, and the metrics were recovered from raw data. Packet statistics, baseline RTT and any crash still being detected are missing',
  advice: null,
}

/** The harness collects its garbage before it measures. A shorter run leaves too little to be worth another collection. */
const GARBAGE_S_MIN = 60

export type MeasuredFacts = RunFacts & {
  /** Undefined when no spans were received. */
  readonly spansPath?: string | undefined
  /** The share of the raw captures that was dropped. */
  readonly capturesLeftOut?: number
  /** Telemetry requests refused because they did not come from the run's agents. */
  readonly unauthorizedRequests?: number
  /** Probe cycles that were sent and have no reported outcome. */
  readonly unaccounted: number
  readonly warnings: readonly Warning[]
  /** Undefined for a run outside a pool. */
  readonly pooled?: Pick<RunRecord, 'cpuDelay' | 'parallel'> | undefined
  readonly renderers?: ChartRenderers
  /** Called between saving the record and rendering its report. */
  readonly onStored?: (record: RunRecord) => Promise<void>
}

export async function keepRun(folders: RunFolders, facts: MeasuredFacts): Promise<RunRecord> {
  const record = await completeRecord(facts)
  const tables = tablesOf(facts, record)
  try {
    await writeRun(folders.results, record, tables)
  } catch (error) {
    return await saveElsewhere(folders, record, tables, error)
  }
  await removeLeftovers([join(folders.traces, JOURNAL_FILE)])
  if (facts.options.report === false) return record

  await facts.onStored?.(record)
  // Rendering briefly needs a lot of memory, so the run's garbage is collected first.
  if (record.durationS >= GARBAGE_S_MIN) collectGarbage()
  const { results, traces, id } = folders
  const problems = await writeReport(
    results,
    traces,
    record,
    tables.probes,
    tables.views,
    facts.renderers,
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

/** The record with its spans, warnings and threshold results. */
async function completeRecord(facts: MeasuredFacts): Promise<RunRecord> {
  const { measurement, options, spansPath } = facts
  const { views } = measurement
  const parts = new Parts()
  const record = withoutScriptedTimings(
    withoutDistortedMetrics({ ...buildRecord(facts, parts), ...facts.pooled }),
  )
  const { probes, updates } = record
  const counters = measurement.counters.recorded(probes.sent ?? probes.acked, updates?.published)
  if (counters !== undefined) record.counters = counters
  if (facts.isRecovered) {
    record.detection = record.detection.filter((one) => (one.allDeadS ?? one.backAtS) !== null)
    record.telemetry = null
    // The costs and the updates were last written at different times.
    if (facts.updates) record.updates = facts.updates
    // Counters arrive periodically, and without a second reading their rate is unknown.
    if (record.messages?.sentPerMemberPerSecond === 0) record.messages = null
  }
  record.slowest = parts.compute('the causes of the slowest cycles', record.slowest, () =>
    withCauses(record, measurement),
  )
  if (spansPath !== undefined) {
    try {
      record.slowest = await withSpans(record.slowest, spansPath, (s) =>
        measurement.nanosecondAt(s),
      )
    } catch (error) {
      parts.miss('spans of the slowest cycles', error)
    }
  }
  record.warnings = [
    ...(facts.isRecovered ? [RECOVERED] : []),
    // For a cluster that never formed, warnings about its metrics would only hide the cause.
    ...(measurement.beganAtNs === undefined ? [] : recordWarnings(record)),
    ...facts.warnings,
    ...peerWarnings(record),
    ...measurement.counters.warnings(),
    ...memoryWarnings(measurement.processes, facts.sampler),
    ...stallWarnings(record, measurement),
    ...(await runWarnings(record, measurement, facts.unaccounted)),
    ...networkWarnings(facts.networkUsage),
    ...unknownMemberWarnings(views.unknownMembers),
    ...refusedTelemetryWarnings(facts.unauthorizedRequests ?? 0),
    ...leftOut(measurement, facts.capturesLeftOut ?? 0),
    ...parts.missing,
  ]
  record.thresholds = checkThresholds(record, options.thresholds ?? [])
  return record
}

function tablesOf(facts: MeasuredFacts, record: RunRecord): RunTables {
  const { measurement } = facts
  const { cycles, views } = measurement
  const unanswered = (facts.witnessed?.unanswered ?? []).map((cycle) =>
    unansweredPing(cycle, (atNs) => measurement.secondsAt(atNs)),
  )
  const rtts =
    record.parallel === undefined && record.peers === undefined ? cycles.rtts : histogramOf([])
  return {
    rtts,
    probes: record.peers === undefined ? cycles.table : new ProbeTableBuilder().build(),
    views: views.table.rows,
    unanswered,
    accusers: measurement.accusers.states(measurement),
    evidence: evidenceRows(facts.witnessed?.evidence ?? [], measurement),
  }
}

/** Saves a run in the temporary directory if its own folder cannot be written. The metrics are returned even if that fails. */
async function saveElsewhere(
  { id, results, traces }: RunFolders,
  record: RunRecord,
  tables: RunTables,
  error: unknown,
): Promise<RunRecord> {
  const folder = join(temporaryDirectory(), `swimbench-${randomUUID()}`, id)
  const copy = await writeRun(folder, record, tables).then(
    () => folder,
    () => undefined,
  )
  const warning = {
    code: 'not-saved',
    message: `${messageOf(error)}; ${copy === undefined ? 'no copy could be saved elsewhere' : `the results were saved in ${copy} instead`}`,
    advice: (error instanceof UserError && error.suggestion) || 'Choose another folder with --out.',
  }
  const failed: RunRecord = {
    ...record,
    outcome: 'failed',
    warnings: [warning, ...record.warnings],
  }
  // Once a copy exists, the journal's space is better used for the record.
  if (copy !== undefined) await removeLeftovers([join(traces, JOURNAL_FILE)])
  await writeRecord(results, failed).catch(() => {})
  return failed
}
