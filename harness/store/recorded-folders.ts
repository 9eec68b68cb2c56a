/**
 * Recognizes the kinds of folders in `results/`, and resolves a command's argument to one of them. It writes nothing.
 */

import { existsSync, readFileSync, statSync } from 'node:fs'
import { readdir, stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { rememberName } from '../machine/credentials.ts'
import { systemCode, UserError } from '../machine/errors.ts'
import { refuse } from '../machine/option.ts'
import type { OutFolders } from './out-folders.ts'

export const RUN_FILE = 'record.json'
/** In `traces/<id>`, until the run's record is saved. */
export const JOURNAL_FILE = 'journal.jsonl'
export const CAPTURE_FILE = 'capture.json'
/** These mark a folder that holds the runs of a comparison, or the comparisons of a bisection. */
export const BLOCKS_FILE = 'blocks.json'
export const BISECTION_FILE = 'bisection.json'
/** Marks a folder that holds the runs of a sweep. */
export const SURVEY_FILE = 'survey.json'
export const COST_FILE = 'cost.json'
/** The subfolder for the counted runs of a timed comparison. A plain one has them before it has `blocks.json`. */
export const COST_FOLDER = 'cost'
export const COUNTED_FILE = `${COST_FOLDER}/${COST_FILE}`
/** Marks a folder that holds the runs of a conformance check. */
export const CHECK_FILE = 'check.json'
/** Marks a folder that holds the runs of a field comparison. */
export const FIELD_FILE = 'field.json'
/** The folder for comparison reports. They are derived from runs, so it is not listed as a run. */
export const COMPARISONS = 'comparisons'

/** A generated id starts with its second, such as `20261122-193301`. The label and a random suffix follow. */
const SECOND_CHARS = 15
const CAPTURE_ID = /^\d{8}-\d{6}-(?:syscalls|flamegraph|perf-stat|clinic)-\w+$/
const DATED_FILES = [RUN_FILE, CAPTURE_FILE, BLOCKS_FILE, BISECTION_FILE, SURVEY_FILE, CHECK_FILE]
/** The labels in the ids of the measurements that each command resumes. */
const ID_LABELS: Readonly<Record<string, readonly string[]>> = {
  compare: ['compare', 'cost', 'survey'],
  simulate: ['simulate'],
  bisect: ['bisect'],
  check: ['check'],
}

/** The kind of result that an argument must name. */
type ResultKind = {
  readonly noun: string
  /** Naming one of these files selects the folder that contains it. */
  readonly files: readonly string[]
  /** The candidate folders, or a predicate that selects them from the folders in `resultsDir`. */
  readonly among: readonly string[] | ((folder: string) => boolean)
  /** The folder of the newest result. */
  readonly latest: () => Promise<string | undefined>
}

/** Returns a predicate that is true for a folder that contains any of these files. */
export function holding(...files: readonly string[]): (folder: string) => boolean {
  return (folder) => files.some((file) => existsSync(join(folder, file)))
}

/**
 * Whether the folder holds a single run. Also true if it has no record yet, because most such folders belong to runs.
 */
export function isRun(folder: string): boolean {
  const measurements = [BLOCKS_FILE, BISECTION_FILE, SURVEY_FILE, CHECK_FILE, FIELD_FILE]
  // A comparison of identical programs or of cost has no blocks. A user may also save such a file beside a run.
  if (holding('comparison.json', COST_FILE)(folder)) return holding(RUN_FILE)(folder)
  return !holding(CAPTURE_FILE, COUNTED_FILE, ...measurements)(folder)
}

/**
 * The sorted names of the accepted folders in `resultsDir`. Generated names come last, in the order of their start,
 * after samples and names that the user chose. A missing `resultsDir` gives an empty list.
 */
export async function recordedFolders(
  resultsDir: string,
  accepts: (folder: string) => boolean,
): Promise<string[]> {
  try {
    const entries = await readdir(resultsDir, { withFileTypes: true })
    const accepted = entries
      .filter(
        (entry) => entry.isDirectory() && !entry.name.startsWith('.') && entry.name !== COMPARISONS,
      )
      .map((entry) => entry.name)
      .filter((name) => accepts(join(resultsDir, name)))
    const areEmpty = await Promise.all(
      accepted.map((name) => isEmptyCapture(join(resultsDir, name))),
    )
    const names = accepted.filter((_, at) => !areEmpty[at])
    names.forEach(rememberName)
    const dated = names.filter(isDated).map((name) => join(resultsDir, name))
    return [
      ...names.filter((name) => !isDated(name)).sort(),
      ...oldestFirst(dated).map((folder) => basename(folder)),
    ]
  } catch (error) {
    if (systemCode(error) === 'ENOENT') return []
    throw new UserError(`${resultsDir} cannot be read: ${error}`, { cause: error })
  }
}

/** A capture writes its results at its end. So one that is running, or was killed, has nothing to list or to recover. */
async function isEmptyCapture(folder: string): Promise<boolean> {
  if (!CAPTURE_ID.test(basename(folder))) return false
  const names = await readdir(folder).catch(() => undefined)
  return names?.length === 0
}

function isDated(name: string): boolean {
  return /^\d{8}-/.test(name)
}

/** Sorts folders with generated ids. Only those that started in the same second are read. */
function oldestFirst(folders: readonly string[]): string[] {
  const starts = new Map<string, number>()
  const startOf = (folder: string): number => {
    if (!starts.has(folder)) starts.set(folder, startedAtMs(folder))
    return starts.get(folder) ?? 0
  }
  const secondOf = (folder: string): string => basename(folder).slice(0, SECOND_CHARS)
  return folders.toSorted((one, other) => {
    if (secondOf(one) !== secondOf(other)) return secondOf(one) < secondOf(other) ? -1 : 1
    return startOf(one) - startOf(other) || (one < other ? -1 : 1)
  })
}

/** The stored start survives a copy of the folder. Without one, the folder's own age has to do. */
function startedAtMs(folder: string): number {
  const path = DATED_FILES.map((file) => join(folder, file)).find(existsSync)
  try {
    const text = path === undefined ? '' : readFileSync(path, 'utf8')
    const storedMs = Date.parse(/"startedAt":\s*"([^"]+)"/.exec(text)?.[1] ?? '')
    if (!Number.isNaN(storedMs)) return storedMs
    const { birthtimeMs, mtimeMs } = statSync(folder)
    return birthtimeMs || mtimeMs
  } catch {
    // The command that opens the result reports why it cannot be read.
    return 0
  }
}

/**
 * The folder of the measurement that `command` started last, however little it has stored: passing over it would give
 * the verdict of another question. Undefined if no generated id is the command's.
 */
export async function lastStartedBy(
  command: string,
  { resultsDir, tracesDir }: OutFolders,
): Promise<string | undefined> {
  const isOwn = (folder: string): boolean => {
    const [, label = ''] = /^\d{8}-\d{6}-([a-z]+)-\w+$/.exec(basename(folder)) ?? []
    return ID_LABELS[command]?.includes(label) === true && !holding(RUN_FILE)(folder)
  }
  const results = await recordedFolders(resultsDir, isOwn)
  // A cost comparison of 0.7.0 wrote only raw data until it ended.
  const traces = (await recordedFolders(tracesDir, isOwn)).filter((id) => !results.includes(id))
  const last = oldestFirst([
    ...results.map((id) => join(resultsDir, id)),
    ...traces.map((id) => join(tracesDir, id)),
  ]).at(-1)
  if (last === undefined) return undefined
  const id = basename(last)
  if (results.includes(id) && (await readdir(last)).some((name) => name.endsWith('.json')))
    return last
  refuse(
    `the latest measurement, ${id}, cannot be resumed: it has no stored plan in ${resultsDir}`,
    'Repeat its command without --resume. To resume an earlier one, give its id: `swimbench report` lists them.',
  )
}

/** The folder that `argument` names: an id, a unique prefix of one, `latest`, or a path. */
export async function resolveFolder(
  argument: string,
  resultsDir: string,
  { noun, files, among, latest }: ResultKind,
): Promise<string> {
  const fileNames = files.slice(0, 2).join(' or ')
  const stats = await stat(argument).catch(() => undefined)
  if (stats?.isDirectory()) return argument
  if (stats?.isFile()) {
    if (files.includes(basename(argument))) return dirname(argument)
    refuse(
      `${argument} is not named ${fileNames}`,
      `Name the ${noun}'s folder, or the ${fileNames} in it.`,
    )
  }
  if (argument === 'latest') {
    const last = await latest()
    if (last !== undefined) return last
    throw new UserError(`there are no ${noun}s in ${resultsDir}`, {
      suggestion: 'Record a run: swimbench run --duration 30s',
    })
  }
  const folders =
    typeof among === 'function'
      ? (await recordedFolders(resultsDir, among)).map((id) => join(resultsDir, id))
      : among
  const matching = folders.map((folder) => basename(folder)).filter((id) => id.startsWith(argument))
  const fullId = matching.length === 1 ? matching[0] : argument
  const match = folders.findLast((folder) => basename(folder) === fullId)
  if (match !== undefined) return match
  if (matching.length > 1) {
    refuse(
      `${argument} matches ${matching.length} ${noun}s`,
      `Use a longer prefix: ${matching.slice(0, 5).join(', ')}`,
    )
  }
  refuse(
    `there is no ${noun} ${argument} in ${resultsDir}`,
    `See \`swimbench report\`, or name the path of a ${fileNames}.`,
  )
}

/** The folder of a measurement that contains `file`. `argument` is resolved as in `resolveFolder`. */
export async function findMeasurement(
  argument: string,
  resultsDir: string,
  file: string,
  ...alternatives: readonly string[]
): Promise<string> {
  const accepts = holding(file, ...alternatives)
  const latest = async () => {
    const names = await recordedFolders(resultsDir, accepts)
    // A field comparison's folder has no date in its name, so modification times determine which is the newest.
    const savedMs = (name: string) =>
      statSync(join(resultsDir, name, file), { throwIfNoEntry: false })?.mtimeMs ?? 0
    if (!names.some(isDated)) names.sort((one, other) => savedMs(one) - savedMs(other))
    const last = names.at(-1)
    return last === undefined ? undefined : join(resultsDir, last)
  }
  const kind = { noun: 'measurement', files: [file, ...alternatives], among: accepts, latest }
  const folder = await resolveFolder(argument, resultsDir, kind)
  if (accepts(folder)) return folder
  refuse(
    `${folder} cannot be resumed: it has no ${file}`,
    'Repeat its command without --resume, or give the id of another measurement.',
  )
}
