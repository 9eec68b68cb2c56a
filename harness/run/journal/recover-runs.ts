/** Builds the records of runs whose harness was killed, by replaying their journals. */

import { existsSync } from 'node:fs'
import { basename, join } from 'node:path'
import { isolationsOf } from '../../../analysis/metrics/detection/isolations.ts'
import { outagesOf } from '../../../analysis/metrics/detection/outages.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { messageOf } from '../../machine/errors.ts'
import { linesIn } from '../../machine/files/read.ts'
import { isRunning } from '../../machine/process-info.ts'
import type { OutFolders } from '../../records/store/out-folders.ts'
import { JOURNAL_FILE, RUN_FILE, recordedFolders } from '../../records/store/recorded-folders.ts'
import type { MeasuredProcess } from '../recording/agent-life.ts'
import { keepRun, type MeasuredFacts } from '../recording/keep-run.ts'
import { Measurement } from '../recording/measurement.ts'
import { oldNewsS } from '../recording/view-log.ts'
import {
  JOURNAL_VERSION,
  type JournalEntry,
  type JournalHeader,
  type ProcessState,
} from './journal.ts'

/** Recovers every killed run. Returns the reasons for those that could not be recovered or saved. */
export async function recoverRuns({ resultsDir, tracesDir }: OutFolders): Promise<string[]> {
  const isUnfinished = (folder: string) =>
    existsSync(join(folder, JOURNAL_FILE)) &&
    !existsSync(join(resultsDir, basename(folder), RUN_FILE))
  const problems: string[] = []
  for (const id of await recordedFolders(tracesDir, isUnfinished)) {
    const folders = { id, results: join(resultsDir, id), traces: join(tracesDir, id) }
    try {
      const { warnings } = await keepRun(
        folders,
        await replay(id, join(folders.traces, JOURNAL_FILE)),
      )
      const unsaved = warnings.find(({ code }) => code === 'not-saved')
      if (unsaved) problems.push(`${id}: ${unsaved.message}. ${unsaved.advice}`)
    } catch (error) {
      problems.push(`${id} has no record: ${messageOf(error)}`)
    }
  }
  return problems
}

async function replay(id: string, path: string): Promise<MeasuredFacts> {
  const lines = linesIn(path)
  await using _file = { [Symbol.asyncDispose]: async () => void (await lines.return()) }
  const header = parsed<JournalHeader>((await lines.next()).value ?? '')
  if (header?.schemaVersion !== JOURNAL_VERSION) throw new Error(`${path} is not a valid journal`)
  if (isRunning(header.harness)) throw new Error('it is still running')
  const { program, scenario } = header
  // The header has the parts of the options and the scenario that a record is built from.
  const options = {
    ...header.options,
    report: false,
    program: program && { ...program, suspicionTimeoutMs: () => program.suspicionMs },
  } as unknown as MeasuredFacts['options']

  let faults: RunRecord['faults'] = []
  const processes = new Map<number, ProcessState & MeasuredProcess>()
  const agents = () => [...new Set([...processes.values()].flatMap(({ addresses }) => addresses))]
  const outages = () => [...outagesOf(faults), ...isolationsOf(faults, agents())]
  const measurement = new Measurement({ agents, outages, oldNewsS: oldNewsS(options) })
  let last = { checkpointNs: 0, convergenceS: null as number | null }
  const apply = (entry: JournalEntry) => {
    if ('checkpointNs' in entry) last = entry
    else if ('faults' in entry) faults = entry.faults
    else if ('phase' in entry) {
      const { beganAtNs, endedAtNs, isFrozen } = entry.phase
      if (beganAtNs !== undefined && measurement.beganAtNs === undefined)
        measurement.begin(beganAtNs)
      if (endedAtNs !== undefined) measurement.end(endedAtNs)
      if (isFrozen) measurement.freeze()
    } else if ('state' in entry) {
      // The measurement tells processes apart by identity, so each keeps its object.
      const state = { ...entry.state, describeEnd: () => entry.state.end }
      processes.set(entry.process, Object.assign(processes.get(entry.process) ?? {}, state))
    } else {
      const process = processes.get(entry.process)
      if (process !== undefined) measurement.take(process, entry.event)
    }
  }
  const pending: JournalEntry[] = []
  for await (const line of lines) {
    const entry = parsed<JournalEntry>(line)
    if (entry === undefined) break
    pending.push(entry)
    if ('checkpointNs' in entry) pending.splice(0).forEach(apply)
  }
  if (measurement.beganAtNs === undefined) throw new Error('it was killed before measuring began')
  measurement.end(measurement.endedAtNs ?? last.checkpointNs)
  const usageOf = (process: object) => (process as ProcessState).usage
  return {
    id,
    options,
    measurement,
    faults,
    addresses: agents(),
    outcome: 'interrupted',
    environment: header.environment,
    commit: header.commit,
    convergenceS: last.convergenceS,
    startedAt: new Date(header.startedAt),
    scenario: scenario as MeasuredFacts['scenario'],
    sampler: { start() {}, stop() {}, machine: undefined, usageOf },
    bareRtt: null,
    networkUsage: undefined,
    witnessed: undefined,
    spansPath: undefined,
    spansReceived: 0,
    capturesLeftOut: 0,
    strangersRefused: 0,
    unaccounted: 0,
    warnings: [],
    isRecovered: true,
  }
}

/** Undefined for a line that was cut off. */
function parsed<T extends object>(line: string): T | undefined {
  try {
    const value = JSON.parse(line)
    return value instanceof Object ? (value as T) : undefined
  } catch {
    return undefined
  }
}
