/** Creates, lists and finds runs and captures on disk. Listing reports a broken record instead of throwing. */

import { existsSync, statSync } from 'node:fs'
import { readdir, rm, rmdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import {
  type CaptureKind,
  type CaptureRecord,
  parseCaptureRecord,
} from '../../analysis/records/capture-record.ts'
import { parseRunRecord, type RunRecord } from '../../analysis/records/run-record.ts'
import { rememberName } from '../machine/credentials.ts'
import { messageOf, systemCode, UserError } from '../machine/errors.ts'
import { readGzippedText, readText } from '../machine/files/read.ts'
import { makeFolder } from '../machine/files/write.ts'
import { refuse } from '../machine/option.ts'
import { type Parsed, writeStored } from './json-files.ts'
import type { OutFolders } from './out-folders.ts'
import {
  CAPTURE_FILE,
  holding,
  isRun,
  RUN_FILE,
  recordedFolders,
  resolveFolder,
} from './recorded-folders.ts'
import { newId } from './run-id.ts'

export type RunFolders = {
  readonly id: string
  /** `results/<id>` */
  readonly results: string
  /** `traces/<id>` */
  readonly traces: string
}

type Dated = { readonly id: string; readonly startedAt: string }
type Stored<T> = { readonly id: string; readonly folder: string; readonly record: T }
export type StoredRun = Stored<RunRecord>
export type StoredCapture = Stored<CaptureRecord>
export type BrokenRun = { readonly id: string; readonly folder: string; readonly problem: string }

/** Creates both folders of a run, so that an unwritable location is noticed before anything starts. */
export async function createRun(
  id: string,
  resultsDir: string,
  tracesDir: string,
): Promise<RunFolders> {
  rememberName(id)
  const folders = { id, results: join(resultsDir, id), traces: join(tracesDir, id) }
  for (const folder of [folders.results, folders.traces]) await refuseTaken(id, folder)
  await makeFolder(folders.results)
  await makeFolder(folders.traces)
  return folders
}

export function createCapture(
  kind: CaptureKind,
  { resultsDir, tracesDir }: OutFolders,
  startedAt = new Date(),
): Promise<RunFolders> {
  return createRun(newId(kind, startedAt), resultsDir, tracesDir)
}

/** Call it last: the record signals that all other files of the capture are on disk. */
export function writeCapture(folders: RunFolders, record: CaptureRecord): Promise<void> {
  return writeStored(folders.results, CAPTURE_FILE, record)
}

/** Removes the empty folders and trace files of a run that has no record. Trace files with content are kept. */
export async function abandonRun(folders: RunFolders): Promise<void> {
  for (const name of await readdir(folders.traces).catch(() => [])) {
    const path = join(folders.traces, name)
    const { size } = await stat(path)
    if (size === 0) await rm(path)
  }
  await rmdir(folders.results).catch(() => {})
  await rmdir(folders.traces).catch(() => {})
}

/** A kind of folder with one record. */
type RecordKind<T> = {
  readonly noun: string
  readonly file: string
  accepts(folder: string): boolean
  parse(text: string): Parsed<{ readonly record: T }>
}

const RUN = { noun: 'run', file: RUN_FILE, accepts: isRun, parse: parseRunRecord }
const CAPTURE = {
  noun: 'capture',
  file: CAPTURE_FILE,
  accepts: holding(CAPTURE_FILE),
  parse: parseCaptureRecord,
}

/** All runs under `resultsDir`, oldest first. A missing folder has none. */
export async function listRuns(resultsDir: string) {
  const { stored: runs, broken } = await listStored(RUN, resultsDir)
  return { runs, broken }
}

/** The readable records among the `countMax` that were written last, newest first. Each is read only when it is needed. */
export async function* latestRuns(resultsDir: string, countMax: number): AsyncGenerator<RunRecord> {
  const written = (await recordedFolders(resultsDir, holding(RUN_FILE))).map((id) => {
    const folder = join(resultsDir, id)
    return {
      folder,
      atMs: statSync(join(folder, RUN_FILE), { throwIfNoEntry: false })?.mtimeMs ?? 0,
    }
  })
  for (const { folder } of written
    .sort((a, b) => a.atMs - b.atMs)
    .slice(-countMax)
    .reverse()) {
    const parsed = await readRecord(RUN, folder)
    if (parsed.ok) yield parsed.record
  }
}

export async function listCaptures(resultsDir: string) {
  const { stored: captures, broken } = await listStored(CAPTURE, resultsDir)
  return { captures, broken }
}

/** Finds the run that `argument` names: an id, a unique prefix of one, `latest`, or a path. */
export async function resolveRun(argument: string, resultsDir: string): Promise<StoredRun> {
  return runIn(await folderOf(RUN, argument, resultsDir), argument)
}

export async function resolveCapture(argument: string, resultsDir: string): Promise<StoredCapture> {
  return captureIn(await folderOf(CAPTURE, argument, resultsDir))
}

export async function runIn(folder: string, argument = folder): Promise<StoredRun> {
  if (isRun(folder)) return storedIn(RUN, folder)
  const [run] = await runFolders(folder)
  const advice = run === undefined ? 'See `swimbench report`.' : `Name one: ${join(folder, run)}`
  return refuse(`${argument} is not the directory of a single run`, advice)
}

export function captureIn(folder: string): Promise<StoredCapture> {
  return storedIn(CAPTURE, folder)
}

/** The names of the folders in `folder` that have a run record. */
export function runFolders(folder: string): Promise<string[]> {
  return recordedFolders(folder, holding(RUN_FILE, `${RUN_FILE}.gz`))
}

async function listStored<T extends Dated>(kind: RecordKind<T>, resultsDir: string) {
  const stored: Stored<T>[] = []
  const broken: BrokenRun[] = []
  for (const id of await recordedFolders(resultsDir, kind.accepts)) {
    const folder = join(resultsDir, id)
    const parsed = await readRecord(kind, folder)
    if (parsed.ok) stored.push({ id, folder, record: parsed.record })
    else broken.push({ id, folder, problem: parsed.problem })
  }
  stored.sort((a, b) => (a.record.startedAt < b.record.startedAt ? -1 : 1))
  return { stored, broken }
}

function folderOf(kind: RecordKind<Dated>, argument: string, resultsDir: string): Promise<string> {
  const { noun, file, accepts: among } = kind
  const latest = async () => (await listStored(kind, resultsDir)).stored.at(-1)?.folder
  return resolveFolder(argument, resultsDir, { noun, files: [file], among, latest })
}

async function storedIn<T extends Dated>(kind: RecordKind<T>, folder: string): Promise<Stored<T>> {
  const { noun, file } = kind
  const read = await readRecord(kind, folder)
  if (read.ok) {
    rememberName(read.record.id)
    return { id: read.record.id, folder, record: read.record }
  }
  throw new UserError(`${join(folder, file)} is not a ${noun} record: ${read.problem}`, {
    suggestion: `Run \`swimbench report\` to list valid ${noun}s.`,
  })
}

async function readRecord<T>(
  { file, parse }: RecordKind<T>,
  folder: string,
): Promise<Parsed<{ readonly record: T }>> {
  const path = join(folder, file)
  const isCompressed = !existsSync(path) && existsSync(`${path}.gz`)
  try {
    return parse(await (isCompressed ? readGzippedText(`${path}.gz`) : readText(path)))
  } catch (error) {
    if (systemCode(error) !== 'ENOENT')
      return { ok: false, problem: `unreadable: ${messageOf(error)}` }
    return { ok: false, problem: 'no record: the measurement is still running or was killed' }
  }
}

/** Throws if the folder is not empty, so that a run never overwrites another. */
async function refuseTaken(id: string, folder: string): Promise<void> {
  const names = await readdir(folder).catch(() => [])
  if (names.length === 0) return
  refuse(
    `run ${id} already exists: ${folder}`,
    'Give the run another --name, or remove that folder.',
  )
}
