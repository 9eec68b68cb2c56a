/** All that was measured into a folder: runs, captures and comparisons, each with the page that tells of it. */
import { existsSync } from 'node:fs'
import { stat } from 'node:fs/promises'
import { basename, join, relative } from 'node:path'
import type { CheckResult } from '../../analysis/conformance/result.ts'
import { type Bisection, parseBisection } from '../../analysis/records/bisection.ts'
import type { CaptureRecord } from '../../analysis/records/capture-record.ts'
import { parseComparison } from '../../analysis/records/comparison.ts'
import type { Filed, Recorded } from '../../analysis/reports/recorded-document.ts'
import { messageOf } from '../machine/errors.ts'
import { readText } from '../machine/files/read.ts'
import { readCheck } from './read-check.ts'
import { listCaptures } from './store/capture-store.ts'
import {
  BISECTION_FILE,
  CHECK_FILE,
  COMPARISONS,
  RUN_FILE,
  recordedFolders,
  SURVEY_FILE,
} from './store/recorded-folders.ts'
import { type BrokenRun, listRuns, unreadable } from './store/store.ts'
import { plannedRuns, readSurvey } from './store/survey-store.ts'

type Folders = { readonly resultsDir: string; readonly tracesDir: string }

/** Pages are named as they are found from the folder `from`. */
export async function listRecorded(
  { resultsDir, tracesDir }: Folders,
  from: string,
): Promise<{ readonly recorded: Recorded; readonly broken: readonly BrokenRun[] }> {
  const ofRuns = await listRuns(resultsDir)
  const ofCaptures = await listCaptures(resultsDir)
  const ofSurveys = await listSurveys(resultsDir, from)
  const ofComparisons = await listComparisons(resultsDir, from)
  const ofBisections = await listBisections(resultsDir, from)
  const ofChecks = await listChecks(resultsDir, from)
  return {
    recorded: {
      runs: ofRuns.runs.map(({ record, folder }) => {
        return { record, page: pageAmong([join(folder, 'report.html')], from) }
      }),
      captures: ofCaptures.captures.map(({ record, folder }) => {
        return { record, page: pageAmong(pagesOf(record, folder, tracesDir), from) }
      }),
      surveys: ofSurveys.surveys,
      comparisons: ofComparisons.comparisons,
      bisections: ofBisections.bisections,
      checks: ofChecks.checks,
    },
    broken: [ofRuns, ofCaptures, ofSurveys, ofComparisons, ofBisections, ofChecks].flatMap(
      ({ broken }) => broken,
    ),
  }
}

async function listSurveys(resultsDir: string, from: string) {
  const surveys: Recorded['surveys'][number][] = []
  const broken: BrokenRun[] = []
  const isSurvey = (folder: string) => existsSync(join(folder, SURVEY_FILE))
  for (const id of await recordedFolders(resultsDir, isSurvey)) {
    const folder = join(resultsDir, id)
    try {
      const { plan } = await readSurvey(folder)
      const { startedAt, command, args } = plan
      const finished = await recordedFolders(folder, (run) => existsSync(join(run, RUN_FILE)))
      surveys.push({
        ...{ id, startedAt, command: [command, ...args].join(' ') },
        ...{ finished: finished.length, planned: plannedRuns(plan) },
        page: pageAmong([join(folder, 'report.html')], from),
      })
    } catch (error) {
      broken.push({ id, folder, problem: messageOf(error) })
    }
  }
  return { surveys, broken }
}

/**
 * Those of recorded runs, and those that were measured, which lie beside their blocks. A comparison has no date
 * of its own: it is as old as its file.
 */
async function listComparisons(resultsDir: string, from: string) {
  const comparisons: Recorded['comparisons'][number][] = []
  const broken: BrokenRun[] = []
  for (const folder of await foldersWith('comparison.json', resultsDir)) {
    const id = basename(folder)
    try {
      const path = join(folder, 'comparison.json')
      const read = parseComparison(await readText(path))
      const startedAt = (await stat(path)).mtime.toISOString()
      const page = pageAmong([join(folder, 'report.html')], from)
      if (read.ok) comparisons.push({ id, record: read.comparison, startedAt, page })
      else broken.push({ id, folder, problem: read.problem })
    } catch (error) {
      broken.push({ id, folder, problem: unreadable(error) })
    }
  }
  return { comparisons, broken }
}

async function listBisections(resultsDir: string, from: string) {
  const bisections: Filed<Bisection>[] = []
  const broken: BrokenRun[] = []
  for (const folder of await foldersWith(BISECTION_FILE, resultsDir)) {
    const read = await readText(join(folder, BISECTION_FILE)).then(
      parseBisection,
      (error: unknown) => ({ ok: false as const, problem: unreadable(error) }),
    )
    const page = pageAmong([join(folder, 'report.html')], from)
    if (read.ok) bisections.push({ record: read.bisection, page })
    else broken.push({ id: basename(folder), folder, problem: read.problem })
  }
  return { bisections, broken }
}

async function listChecks(resultsDir: string, from: string) {
  const checks: Filed<CheckResult>[] = []
  const broken: BrokenRun[] = []
  for (const folder of await foldersWith(CHECK_FILE, resultsDir)) {
    try {
      const record = await readCheck(join(folder, CHECK_FILE))
      checks.push({ record, page: pageAmong([join(folder, 'report.html')], from) })
    } catch (error) {
      broken.push({ id: basename(folder), folder, problem: messageOf(error) })
    }
  }
  return { checks, broken }
}

async function foldersWith(file: string, resultsDir: string): Promise<string[]> {
  const places = [resultsDir, join(resultsDir, COMPARISONS)]
  const found = places.map(async (place) => {
    const names = await recordedFolders(place, (folder) => existsSync(join(folder, file)))
    return names.map((name) => join(place, name))
  })
  return (await Promise.all(found)).flat()
}

/** The one of clinic is clinic's own. */
function pagesOf(record: CaptureRecord, folder: string, tracesDir: string): string[] {
  if (record.kind === 'clinic') return [join(tracesDir, record.id, record.clinic.page)]
  return ['report.html', 'flamegraph.html'].map((name) => join(folder, name))
}

function pageAmong(paths: readonly string[], from: string): string | undefined {
  const path = paths.find((one) => existsSync(one))
  return path === undefined ? undefined : relative(from, path)
}
