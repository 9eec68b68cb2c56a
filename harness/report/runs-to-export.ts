/** Selects the runs to export to other tools: a single run, or all runs of a sweep. */

import { basename, dirname, join, resolve } from 'node:path'
import { isRun, recordedFolders } from '../store/recorded-folders.ts'
import { resolveRun, runFolders, type StoredRun } from '../store/store.ts'
import { findSurvey, holdsSurvey } from '../sweep/survey-store.ts'

/** Yields the runs one at a time, because there may be thousands. */
export async function* runsToExport(name: string, resultsDir: string): AsyncGenerator<StoredRun> {
  const hasSingleRuns = async () => (await recordedFolders(resultsDir, isRun)).length > 0
  const isSingleRun = name === 'latest' && (await hasSingleRuns())
  if (isSingleRun || !(await holdsSurvey(name, resultsDir))) {
    yield withQualifiedId(await resolveRun(name, resultsDir))
    return
  }
  const { folder } = await findSurvey(name, resultsDir)
  for (const run of await runFolders(folder)) {
    yield withQualifiedId(await resolveRun(join(folder, run), resultsDir))
  }
}

/**
 * Run names repeat in every sweep and comparison, so the id is prefixed with that of the parent:
 * `simulate-…/point-01-run-001`.
 */
function withQualifiedId(run: StoredRun): StoredRun {
  const parent = dirname(resolve(run.folder))
  if (isRun(parent)) return run
  const id = join(basename(parent), run.id)
  return { ...run, id, record: { ...run.record, id } }
}
