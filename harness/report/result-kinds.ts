/** Lists and finds stored results. Each kind has a marker file, a parser, a section in the list and a report. */

import { existsSync } from 'node:fs'
import { stat } from 'node:fs/promises'
import { basename, dirname, join, relative } from 'node:path'
import { checkDocument } from '../../analysis/check/report/check-document.ts'
import { storedComparisonDocument } from '../../analysis/compare/report/comparison-document.ts'
import type { Document, Link } from '../../analysis/documents/document.ts'
import { fieldDocument, fieldSummary } from '../../analysis/field/field-document.ts'
import { parseComparison } from '../../analysis/records/comparison.ts'
import { captureDocument } from '../../analysis/report/capture-document.ts'
import type { Recorded } from '../../analysis/report/recorded-document.ts'
import { runDocument } from '../../analysis/run/report/run-document.ts'
import { bisectionReport } from '../bisect/bisect.ts'
import { readBisection } from '../bisect/search-commits.ts'
import { renderCapture } from '../capture/render-capture.ts'
import { readCheck } from '../check/check.ts'
import { readBlocks, storedPlan } from '../compare/blocks/block-set.ts'
import { judgeBlocks, reportBlocks } from '../compare/compare.ts'
import { ROUND_RUNS } from '../cost/cost-rounds.ts'
import { readCost } from '../cost/cost-store.ts'
import { readField } from '../field/measure-field.ts'
import { messageOf } from '../machine/errors.ts'
import { readText } from '../machine/files/read.ts'
import { refuse } from '../machine/option.ts'
import { exportPage, writeOutputs, writePage } from '../pages/write-report.ts'
import { renderRun } from '../run/render-run.ts'
import { readJson } from '../store/json-files.ts'
import type { OutFolders } from '../store/out-folders.ts'
import { filesOfCapture, recordedFiles } from '../store/recorded-files.ts'
import {
  BISECTION_FILE,
  BLOCKS_FILE,
  CAPTURE_FILE,
  CHECK_FILE,
  COMPARISONS,
  COST_FILE,
  COUNTED_FILE,
  FIELD_FILE,
  RUN_FILE,
  recordedFolders,
  resolveFolder,
  SURVEY_FILE,
} from '../store/recorded-folders.ts'
import { type BrokenRun, captureIn, runFolders, runIn } from '../store/store.ts'
import { plannedRuns, readSurvey } from '../sweep/survey-store.ts'
import { writeSurvey } from '../sweep/write-sweep.ts'

const PAGE = 'report.html'

export type ResultLocation = OutFolders & { readonly folder: string }
type Request = ResultLocation & {
  /** Where to write the page instead of the result's folder, or a copy of it. */
  readonly html: string | undefined
  readonly warn: (text: string) => void
}
type Report = {
  /** The value that the measuring command prints with `--json`. */
  readonly summary: object
  readonly document: Document
  readonly files: readonly Link[]
}

type Row<Section extends keyof Recorded> = NonNullable<Recorded[Section]>[number]
/** Listed as a comparison, whatever the section of its kind. */
type ComparisonRow = Row<'comparisons'> & { readonly section: 'comparisons' }

type Kind<T, Section extends keyof Recorded> = {
  readonly file: string
  /** Throws a `UserError` for an invalid file. */
  parse(folder: string): Promise<T>
  readonly section: Section
  row(stored: T, location: ResultLocation): Promise<Row<Section> | ComparisonRow>
  report(stored: T, request: Request): Promise<Report>
}
export type ResultKind = Kind<unknown, keyof Recorded>

const kind = <T, Section extends keyof Recorded>(one: Kind<T, Section>): ResultKind => one

const RUN = kind({
  file: RUN_FILE,
  parse: runIn,
  section: 'runs',
  row: async ({ record }) => ({ record }),
  async report(run, request) {
    const outputFolders = outputFoldersOf(run.id, request)
    const problems = await renderRun(run, request).catch((error) => [messageOf(error)])
    problems.forEach(request.warn)
    return {
      summary: run.record,
      document: runDocument(run.record),
      files: recordedFiles(outputFolders),
    }
  },
})

const CAPTURE = kind({
  file: CAPTURE_FILE,
  parse: captureIn,
  section: 'captures',
  async row({ id, record }, { folder, tracesDir }) {
    const files = filesOfCapture(record, { results: folder, traces: join(tracesDir, id) })
    return { record, page: files.find(({ path }) => path.endsWith('.html'))?.path }
  },
  async report({ id, record }, request) {
    const outputFolders = outputFoldersOf(id, request)
    await renderCapture(record, request.folder, captureDocument)
    const files = filesOfCapture(record, outputFolders)
    return { summary: record, document: captureDocument(record), files }
  },
})

/** A folder has the first kind whose marker file it contains. */
const RESULT_KINDS: readonly ResultKind[] = [
  kind({
    file: SURVEY_FILE,
    parse: readSurvey,
    section: 'surveys',
    async row({ folder, plan }) {
      const finished = await runFolders(folder)
      const command = [plan.command, ...plan.args].join(' ')
      const progress = { finished: finished.length, planned: plannedRuns(plan) }
      return { id: basename(folder), startedAt: plan.startedAt, command, ...progress }
    },
    // A search for settings ends before its plan does.
    report: (sweep, { html }) => writeSurvey(sweep, [], { html, isInterrupted: !sweep.plan.wish }),
  }),
  kind({
    file: FIELD_FILE,
    parse: (folder) => readField(join(folder, FIELD_FILE)),
    section: 'fields',
    row: async (record, { folder }) => ({ id: basename(folder), record }),
    async report(field, request) {
      const files = await writeReportPage(() => fieldDocument(field), request)
      return { summary: field, document: fieldSummary(field), files }
    },
  }),
  kind({
    file: CHECK_FILE,
    parse: (folder) => readCheck(join(folder, CHECK_FILE)),
    section: 'checks',
    row: async (record) => ({ record }),
    async report(check, request) {
      const documentWithLinks = (page: string) =>
        checkDocument(check, (to) => relative(dirname(page), to))
      return {
        summary: check,
        document: checkDocument(check),
        files: await writeReportPage(documentWithLinks, request),
      }
    },
  }),
  kind({
    file: BISECTION_FILE,
    parse: readBisection,
    section: 'bisections',
    row: async (record) => ({ record }),
    async report(summary, request) {
      const document = await bisectionReport(summary, request.folder)
      return { summary, document, files: await writeReportPage(() => document, request) }
    },
  }),
  kind({
    file: 'comparison.json',
    async parse(folder) {
      const path = join(folder, 'comparison.json')
      const advice = { suggestion: 'Run swimbench compare again; it reuses the recorded runs.' }
      const { comparison } = await readJson(path, parseComparison, 'comparison', advice)
      // A comparison does not store its date.
      return { record: comparison, date: (await stat(path)).mtime }
    },
    section: 'comparisons',
    async row({ record, date }, { folder }) {
      return { id: basename(folder), record, startedAt: date.toISOString() }
    },
    async report({ record }, { folder, html }) {
      const [document, path] = [storedComparisonDocument(record), join(folder, PAGE)]
      // The page that `compare` wrote has more charts than comparison.json alone can provide.
      if (!existsSync(path)) await writePage(path, document)
      const copy = { label: 'report', path: html, content: await readText(path) }
      const { files } = await writeOutputs([copy])
      return { summary: record, document, files: [{ label: 'report', path }, ...files] }
    },
  }),
  // A comparison without its result. It is unfinished unless all of its blocks are there.
  kind({
    file: BLOCKS_FILE,
    parse: (folder) => storedPlan(folder, dirname(folder)),
    section: 'unfinished',
    async row(stored, location) {
      const { id, startedAt, blocks, planned } = stored.set
      if (blocks.length > 0 && (await readBlocks(stored)).outcome === 'complete') {
        const { comparison: record } = await judgeBlocks(stored.folder, location)
        return { section: 'comparisons', id: basename(stored.folder), record, startedAt }
      }
      const command = `compare --resume ${id}`
      return { id, startedAt, command, finished: blocks.length, planned }
    },
    report: (_, request) => reportBlocks(request.folder, request, request.html),
  }),
  // A comparison that was stopped while it counted.
  ...[COST_FILE, COUNTED_FILE].map((file) =>
    kind({
      file,
      parse: (folder) => readCost(join(folder, dirname(file))),
      section: 'unfinished',
      async row({ startedAt, runs }, { folder }) {
        const id = basename(folder)
        const finished = runs.filter(({ side }) => side === 'candidate').length
        const planned = Math.max(ROUND_RUNS, finished + 1)
        return { id, startedAt, command: `compare --resume ${id}`, finished, planned }
      },
      report: async (_, { folder }) =>
        refuse(
          `${basename(folder)} has no verdict yet`,
          `Continue it: swimbench compare --resume ${basename(folder)}`,
        ),
    }),
  ),
  CAPTURE,
  RUN,
]

/** A folder without any of the files counts as a run whose record is missing. */
export function kindOf(folder: string): ResultKind {
  return RESULT_KINDS.find(({ file }) => existsSync(join(folder, file))) ?? RUN
}

async function writeReportPage(document: (page: string) => Document, { folder, html }: Request) {
  const path = html ?? join(folder, PAGE)
  const write = html === undefined ? writePage : exportPage
  await write(path, document(path))
  return [{ label: 'report', path }]
}

/** The page of a run or capture links to the files beside it, and so cannot be written elsewhere. */
function outputFoldersOf(id: string, { folder, tracesDir, html }: Request) {
  if (html === undefined) return { results: folder, traces: join(tracesDir, id) }
  refuse(
    '--html is not available for a single run or capture',
    `The page of ${id} is in ${folder}, with the files that it links to.`,
  )
}

/** The paths of pages are relative to the folder `from`. */
export async function listRecorded(folders: OutFolders, from: string) {
  const sections = new Map(RESULT_KINDS.map(({ section }) => [section, [] as object[]]))
  const broken: BrokenRun[] = []
  for (const folder of await resultFolders(folders.resultsDir)) {
    const kind = kindOf(folder)
    try {
      const listed = await kind.row(await kind.parse(folder), { ...folders, folder })
      const { section, ...row } = { section: kind.section, ...listed }
      const page = row.page ?? join(folder, 'report.html')
      const link = existsSync(page) ? relative(from, page) : undefined
      sections.get(section)?.push({ ...row, page: link })
    } catch (error) {
      broken.push({ id: basename(folder), folder, problem: messageOf(error) })
    }
  }
  return { recorded: Object.fromEntries(sections) as unknown as Required<Recorded>, broken }
}

/** The `kind` of each section's entries in `report --json`. A run has none, and a capture has its own. */
const ENTRY_KINDS: Readonly<Record<keyof Recorded, string | undefined>> = {
  runs: undefined,
  captures: undefined,
  comparisons: 'comparison',
  unfinished: 'unfinished-comparison',
  surveys: 'sweep',
  bisections: 'bisection',
  checks: 'check',
  fields: 'field',
}

/** The list as `report --json` prints it, oldest first. Every entry has `id` and `startedAt`. */
export function listEntries(recorded: Partial<Recorded>): object[] {
  type Row = { readonly record?: object; readonly page?: string | undefined }
  const entries = Object.entries(ENTRY_KINDS).flatMap(([section, kind]) => {
    const rows: readonly Row[] = recorded[section as keyof Recorded] ?? []
    return rows.map(({ record, page: _, ...row }) => ({ ...(kind && { kind }), ...record, ...row }))
  })
  return (entries as { startedAt: string }[]).sort((a, b) => a.startedAt.localeCompare(b.startedAt))
}

/** `name` is a path, an id, a unique prefix, or `latest`: the last run or capture, or else the last other result. */
export async function findResult(name: string, { resultsDir }: OutFolders): Promise<string> {
  const candidateFolders = await resultFolders(resultsDir)
  const latest = async () => {
    const dated: [startedAt: string, folder: string][] = []
    for (const folder of candidateFolders.filter((one) => [RUN, CAPTURE].includes(kindOf(one)))) {
      const stored = await kindOf(folder)
        .parse(folder)
        .catch(() => undefined)
      if (stored) dated.push([(stored as Recorded['runs'][number]).record.startedAt, folder])
    }
    return dated.sort().at(-1)?.[1] ?? candidateFolders.findLast((folder) => kindOf(folder) !== RUN)
  }
  const files = RESULT_KINDS.map(({ file }) => file).reverse()
  return resolveFolder(name, resultsDir, { noun: 'run', files, among: candidateFolders, latest })
}

async function resultFolders(resultsDir: string): Promise<string[]> {
  const foldersIn = async (parent: string, accepts: (folder: string) => boolean) =>
    (await recordedFolders(parent, accepts)).map((name) => join(parent, name))
  const isNotRun = (folder: string) => kindOf(folder) !== RUN
  return [
    ...(await foldersIn(join(resultsDir, COMPARISONS), isNotRun)),
    ...(await foldersIn(resultsDir, () => true)),
  ]
}
