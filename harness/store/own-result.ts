/**
 * Decides whether swimbench made the folder of a result, and so may replace the reports in it. The folder's name proves nothing: a
 * user may have a `results` folder too, and may keep a copy of a record in it, beside a `report.md` of their own.
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, dirname, join, resolve, sep } from 'node:path'
import { isGeneratedId, wasCreated } from '../machine/files/ownership.ts'
import { writeNew } from '../machine/files/write.ts'
import { jsonObject } from '../machine/json-object.ts'
import { unlessGone } from '../machine/process-info.ts'
import {
  BISECTION_FILE,
  BLOCKS_FILE,
  CAPTURE_FILE,
  CHECK_FILE,
  COST_FILE,
  FIELD_FILE,
  holding,
  RUN_FILE,
  SURVEY_FILE,
} from './recorded-folders.ts'

const MARKER_FILE = '.swimbench'
const MARKER_TEXT = 'swimbench made this folder, and replaces its reports without a backup.\n'
/** The marker of a folder in `results/comparisons`. It holds the digest of the inputs that the report is about. */
export const INPUTS_FILE = '.inputs'

/** These records have the name of their folder as their `id`. */
const NAMED_RECORDS = [CAPTURE_FILE, BLOCKS_FILE, BISECTION_FILE, SURVEY_FILE, CHECK_FILE]
const UNNAMED_RECORDS = ['comparison.json', COST_FILE]

export function isOwnResult(folder: string): boolean {
  return holding(MARKER_FILE, INPUTS_FILE)(folder) || wasCreated(folder) || isUnmarkedResult(folder)
}

/** Marks a folder that this process has created, so that later commands recognize it. Any other folder stays as it is. */
export async function markOwnResult(folder: string): Promise<void> {
  if (!wasCreated(folder) || holding(MARKER_FILE, INPUTS_FILE)(folder)) return
  // Without the marker, a later report only makes a backup that was not needed.
  await writeNew(join(folder, MARKER_FILE), MARKER_TEXT).catch(() => {})
}

/** Whether the folder is ours, and has a record that an output must not replace. */
export function holdsResult(folder: string): boolean {
  const records = [RUN_FILE, ...NAMED_RECORDS, COST_FILE, FIELD_FILE]
  return holding(...records)(folder) && isOwnResult(folder)
}

/** Releases up to 0.13.0 wrote no marker. Their record vouches for a folder, if that is still where and how they left it. */
function isUnmarkedResult(folder: string): boolean {
  const name = basename(resolve(folder))
  const has = (file: string): boolean => existsSync(join(folder, file))
  const namesFolder = (file: string): boolean => has(file) && idIn(join(folder, file)) === name
  if (!dirname(resolve(folder)).split(sep).includes('results')) return false
  return (
    (has('probes.csv.gz') && namesFolder(RUN_FILE)) ||
    NAMED_RECORDS.some(namesFolder) ||
    (isGeneratedId(name) && UNNAMED_RECORDS.some(has)) ||
    (has(FIELD_FILE) && readdirSync(folder).some(isFieldPart))
  )
}

function isFieldPart(name: string): boolean {
  return name === 'experiment.json' || /^run-.+-(?:defaults|tuned)-/.test(name)
}

function idIn(path: string): unknown {
  return unlessGone(undefined, () => jsonObject(readFileSync(path, 'utf8'))?.['id'])
}
