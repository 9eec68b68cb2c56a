/** Builds the records of runs whose harness was killed, by replaying their journals. */

import { existsSync } from 'node:fs'
import { basename, join } from 'node:path'
import { formatBytes, formatNumber } from '../../../analysis/formatting/format.ts'
import { when } from '../../../analysis/metrics/record-warnings.ts'
import type { Fault } from '../../../analysis/records/fault.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { RttSource } from '../../../analysis/records/round-trip.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { ReceivedEvent } from '../../cluster/members/member-rows.ts'
import { messageOf } from '../../machine/errors.ts'
import { linesIn } from '../../machine/files/read.ts'
import { jsonObject } from '../../machine/json-object.ts'
import { isRunning } from '../../machine/process-info.ts'
import { NEVER } from '../../machine/wait.ts'
import type { OutFolders } from '../../store/out-folders.ts'
import { JOURNAL_FILE, RUN_FILE, recordedFolders } from '../../store/recorded-folders.ts'
import type { RunFolders } from '../../store/store.ts'
import type { MeasuredProcess } from '../record/agent-life.ts'
import { keepRun } from '../record/keep-run.ts'
import { recordersFor } from '../recorders/list.ts'
import { type RunOptions, soleAgent } from '../run-options.ts'
import { Run, type RunPlan } from '../run-state.ts'
import {
  JOURNAL_VERSION,
  type JournalEntry,
  type JournalHeader,
  type ProcessState,
} from './journal.ts'

/**
 * The built-in agent reports at least every 15 s. A member that lags the others by more than this limit is assumed to
 * have stopped reporting.
 */
const REPORT_LAG_NS_MAX = 20e9
/** A smaller loss is covered by the general warning about a recovered run. */
const LOSS_WARNING_S_MIN = 1

const RECOVERED: Finding = {
  code: 'run-recovered',
  message:
    'this record is incomplete: swimbench was killed, and the metrics were recovered from raw data. Packet statistics, baseline RTT and any crash still being detected are missing',
  advice: null,
}

/** A run whose members and faults come from a journal instead of a cluster. */
class RecoveredRun extends Run {
  readonly processes = new Map<number, ProcessState & MeasuredProcess>()
  journaledFaults: Fault[] = []
  journaledUnreported: Run['unreported'] = []
  journaledParts: Partial<RunRecord> = {}

  override get addresses(): string[] {
    return [...new Set([...this.processes.values()].flatMap(({ addresses }) => addresses))]
  }

  override get unreported(): Run['unreported'] {
    return this.journaledUnreported
  }

  override get faults(): Fault[] {
    return this.journaledFaults
  }
}

/** Recovers every killed run. Returns the reasons for those that could not be recovered or saved. */
export async function recoverRuns({ resultsDir, tracesDir }: OutFolders): Promise<string[]> {
  const isUnfinished = (folder: string) =>
    existsSync(join(folder, JOURNAL_FILE)) &&
    !existsSync(join(resultsDir, basename(folder), RUN_FILE))
  const problems: string[] = []
  for (const id of await recordedFolders(tracesDir, isUnfinished)) {
    const folders = { id, results: join(resultsDir, id), traces: join(tracesDir, id) }
    try {
      const { warnings } = await keepRun(await recoveredRun(folders))
      const unsaved = warnings.find(({ code }) => code === 'not-saved')
      if (unsaved) problems.push(`${id}: ${unsaved.message}. ${unsaved.advice}`)
    } catch (error) {
      problems.push(`${id} has no record: ${messageOf(error)}`)
    }
  }
  return problems
}

/** Reads the journal twice: first to find where its data ends, then to measure up to there. */
async function recoveredRun(folders: RunFolders): Promise<Run> {
  const path = join(folders.traces, JOURNAL_FILE)
  const header = await readHeader(path)
  if (isRunning(header.harness)) throw new Error('it is still running')
  const { program, commit, environment } = header
  // The header has the parts of the options and the scenario that a record is built from.
  const options = {
    ...header.options,
    report: false,
    signal: NEVER,
    // Earlier releases stored no program for the built-in agent.
    program: program
      ? { ...program, commit, suspicionTimeoutMs: () => program.suspicionMs }
      : soleAgent(commit),
  } as unknown as RunOptions
  const scenario = header.scenario as RunPlan['scenario']
  const startedAt = new Date(header.startedAt)
  const run = new RecoveredRun({ folders, options, scenario, environment, startedAt })
  run.sampler.usageOf = (process) => (process as ProcessState).usage
  const extent = await readExtent(path)
  await replay(path, run, extent.completeUntilNs)
  run.warnings.push(...extentWarnings(extent))
  run.recorders = [
    ...recordersFor(run),
    { part: () => run.journaledParts, revise: (record) => asRecovered(record, header) },
  ]
  return run
}

/** Removes what a journal cannot tell. It has events, but no log lines. */
function asRecovered(built: RunRecord, header: JournalHeader): RunRecord {
  const { errors: _, errorsCut: _cut, ...record } = built
  return {
    ...record,
    measuredUnder: { ...record.measuredUnder, methodVersion: methodVersionOf(header) },
    detection: record.detection.filter((one) => (one.allDeadS ?? one.backAtS) !== null),
    telemetry: null,
    // Counters arrive periodically, and without a second reading their rate is unknown.
    messages: record.messages?.sentPerMemberPerSecond === 0 ? null : record.messages,
    warnings: [RECOVERED],
  }
}

/** The version that the journal's own release gave to its records. Journals began with 0.4.0, and state it since 0.8.0. */
function methodVersionOf({ methodVersion, environment }: Partial<JournalHeader>): number {
  return methodVersion ?? (environment?.swimbench === '0.7.0' ? 4 : 3)
}

type JournalExtent = {
  /** The end of the measurement window, or else the last checkpoint. */
  readonly endedAtNs: number
  /** All probe cycles up to this time are in the journal. */
  readonly completeUntilNs: number
  /** Set if the journal stopped at its size limit. */
  readonly limitBytes: number | undefined
}

/**
 * Finds how much of the run the journal covers. Probe cycles arrive in batches, seconds after they ended, because
 * frequent reports would disturb the RTTs. The record must leave out the time whose cycles had not been reported yet.
 */
async function readExtent(path: string): Promise<JournalExtent> {
  const reports = new ReportTimes()
  let phase: Partial<Extract<JournalEntry, { phase: unknown }>['phase']> = {}
  let checkpointNs = 0
  let limitBytes: number | undefined
  for await (const entry of entriesOf(path)) {
    if ('limitBytes' in entry) limitBytes = entry.limitBytes
    else if ('checkpointNs' in entry) checkpointNs = entry.checkpointNs
    else if ('phase' in entry) phase = entry.phase
    else if ('event' in entry) reports.take(entry.process, entry.event)
    else if ('state' in entry && entry.state.exit !== undefined) reports.exited.add(entry.process)
  }
  const { beganAtNs, endedAtNs = checkpointNs, isFrozen } = phase
  if (beganAtNs === undefined) {
    throw new Error(
      limitBytes === undefined
        ? 'it was killed before measuring began'
        : 'its journal was full before measuring began. Raise --traces-max',
    )
  }
  const reportedNs = isFrozen ? endedAtNs : Math.min(endedAtNs, reports.completeUntilNs)
  return { endedAtNs, completeUntilNs: Math.max(beganAtNs, reportedNs), limitBytes }
}

/** Follows how far each source of probe cycles has reported. */
class ReportTimes {
  /** By process: the time of its latest probe cycles or counters. */
  readonly #byProcess = new Map<number, number>()
  /** A process that has exited will report nothing more. */
  readonly exited = new Set<number>()
  #source: RttSource = 'events'
  #latestCycleNs = 0

  take(process: number, event: ReceivedEvent): void {
    if (event.event === 'probes') {
      this.#source = event.source ?? 'events'
      this.#latestCycleNs = Math.max(this.#latestCycleNs, event.timeNs)
    } else if (event.event !== 'stats') return
    this.#byProcess.set(process, event.timeNs)
  }

  get completeUntilNs(): number {
    // A log line is read when it is written, and the packet observer reports for all members at once.
    if (this.#source === 'log') return Number.POSITIVE_INFINITY
    if (this.#source !== 'events') return this.#latestCycleNs
    const timesNs = [...this.#byProcess].flatMap(([process, atNs]) =>
      this.exited.has(process) ? [] : [atNs],
    )
    const latestNs = Math.max(...timesNs)
    return Math.min(...timesNs.filter((atNs) => latestNs - atNs <= REPORT_LAG_NS_MAX))
  }
}

function extentWarnings({ endedAtNs, completeUntilNs, limitBytes }: JournalExtent): Finding[] {
  const lostS = (endedAtNs - completeUntilNs) / 1e9
  return [
    ...when(
      limitBytes !== undefined,
      'journal-full',
      `the journal reached its limit of ${formatBytes(limitBytes ?? 0)}, so the record ends earlier than the run did`,
      'Raise --traces-max; the journal may use a quarter of it.',
    ),
    ...when(
      lostS >= LOSS_WARNING_S_MIN,
      'end-left-out',
      `the last ${formatNumber(lostS)} s are left out, because their probe cycles had not been reported yet`,
      'To end a run early without losing data, use Ctrl-C or SIGTERM.',
    ),
  ]
}

async function replay(path: string, run: RecoveredRun, untilNs: number): Promise<void> {
  const { measurement, processes } = run
  measurement.end(untilNs)
  for await (const entry of entriesOf(path)) {
    if ('checkpointNs' in entry) {
      run.convergenceS = entry.convergenceS
      run.journaledUnreported = entry.unreported ?? []
      run.network = entry.forwarding && { forwarding: entry.forwarding }
    } else if ('faults' in entry) {
      run.journaledFaults = faultsUntil(entry.faults, measurement.durationS)
    } else if ('phase' in entry) {
      const { beganAtNs, isFrozen } = entry.phase
      if (beganAtNs !== undefined && measurement.beganAtNs === undefined)
        measurement.begin(beganAtNs)
      if (isFrozen) measurement.freeze()
    } else if ('state' in entry) {
      // The measurement distinguishes processes by object identity, so each keeps its object.
      const state = { ...entry.state, describeEnd: () => entry.state.end }
      processes.set(entry.process, Object.assign(processes.get(entry.process) ?? {}, state))
    } else if ('event' in entry) {
      const process = processes.get(entry.process)
      if (process !== undefined) measurement.take(process, entry.event)
    } else if (!('limitBytes' in entry)) Object.assign(run.journaledParts, entry)
  }
}

/** The faults as they were known at `endS`. An unexpected exit is kept whenever it happened. */
function faultsUntil(faults: readonly Fault[], endS: number): Fault[] {
  const ifKnown = (atS: number | null) => (atS !== null && atS <= endS ? atS : null)
  return faults
    .filter(({ kind, startedAtS }) => startedAtS <= endS || kind === 'died')
    .map((one) => ({ ...one, endedAtS: ifKnown(one.endedAtS), agreedAtS: ifKnown(one.agreedAtS) }))
}

async function readHeader(path: string): Promise<JournalHeader> {
  for await (const line of linesIn(path)) {
    const header = jsonObject<JournalHeader>(line)
    if (header?.schemaVersion === JOURNAL_VERSION) return header
    break
  }
  throw new Error(`${path} is not a valid journal`)
}

/** The entries up to the last checkpoint, followed by the mark of a full journal if there is one. */
async function* entriesOf(path: string): AsyncGenerator<JournalEntry> {
  const pending: JournalEntry[] = []
  for await (const line of linesIn(path)) {
    const entry = jsonObject<JournalEntry | JournalHeader>(line)
    if (entry === undefined) return
    if ('schemaVersion' in entry) continue
    if ('limitBytes' in entry) yield entry
    else pending.push(entry)
    if ('checkpointNs' in entry) yield* pending.splice(0)
  }
}
