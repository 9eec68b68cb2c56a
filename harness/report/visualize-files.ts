/** Plots stored runs, swim-rs logs or lists of latencies into a folder: one combined page, and an image of each chart. */

import { stat } from 'node:fs/promises'
import { basename, dirname, extname, join, resolve } from 'node:path'
import type { Chart } from '../../analysis/charts/chart.ts'
import type { Document } from '../../analysis/documents/document.ts'
import { firstFew, plural } from '../../analysis/formatting/format.ts'
import { unpasted } from '../../analysis/readers/pasted-text.ts'
import { chartsTogether } from '../../analysis/report/overlay.ts'
import {
  type RecordingSummary,
  recordingDocument,
  summarizeRecordings,
} from '../../analysis/report/recording-document.ts'
import { parseSwimRsLog, type SwimRsLog } from '../../analysis/report/swim-rs/parse-log.ts'
import { swimRsTables } from '../../analysis/report/swim-rs/tables.ts'
import {
  type Measurements,
  type Visualization,
  visualizationDocument,
  visualize,
} from '../../analysis/report/visualization.ts'
import { isPlainSamples, namesSampleFiles } from '../compare/samples/sample-source.ts'
import { messageOf, UserError } from '../machine/errors.ts'
import { readText } from '../machine/files/read.ts'
import { exportFile, exportTo, writeBesideRecord } from '../pages/export-file.ts'
import { refuseInputAsOutput } from '../pages/refuse-outputs.ts'
import { writeCharts } from '../pages/write-charts.ts'
import { pageOf } from '../pages/write-report.ts'
import { comparisonFolder } from '../store/comparison-folder.ts'
import { readRunData } from '../store/read-run.ts'
import { resolveRun } from '../store/store.ts'
import { readRecordings } from './read-recordings.ts'

const LOG_ADVICE =
  'For swim-rs, log at info level: RUST_LOG=info swim-rs 127.0.0.1:9000 2>&1 | tee node.log'
const PAGE_NAME = 'index.html'

/** A swim-rs node logs its first tick well within this much text, even after the output of its build. */
const LOG_HEAD_CHARS = 1_000_000

export type DrawnFiles<Drawn = Visualization> = {
  readonly document: Document
  readonly folder: string
  readonly visualizations: readonly Drawn[]
  readonly page: string
  readonly pictures: readonly string[]
}

export type DrawingPlaces = {
  readonly resultsDir: string
  /** The output folder. By default it is under `results/comparisons`. */
  readonly to?: string | undefined
  /** The path of an additional copy of the page. */
  readonly page?: string | undefined
}

export async function visualizeFiles(
  names: readonly string[],
  places: DrawingPlaces,
): Promise<DrawnFiles> {
  const visualizations = (await readMeasurements(names, places.resultsDir)).map(visualize)
  const own = visualizations.flatMap(({ charts }, index) => {
    const prefix = visualizations.length === 1 ? '' : `${index + 1}-`
    return charts.map((chart) => ({ ...chart, id: prefix + chart.id }))
  })
  const charts = [...chartsTogether(visualizations), ...own]
  const labels = visualizations.map(({ name }) => name)
  return {
    ...(await draw(visualizationDocument(visualizations), charts, { labels, names }, places)),
    visualizations,
  }
}

export async function visualizeRecordings(
  names: readonly string[],
  places: DrawingPlaces,
  by: string | undefined,
): Promise<DrawnFiles<RecordingSummary>> {
  const recordings = await readRecordings(names, by).catch((error: unknown) => {
    if (!(error instanceof UserError) || !names.some((name) => name.endsWith('.log'))) throw error
    throw new UserError(error.message, {
      suggestion: `${error.suggestion ?? ''}\n${LOG_ADVICE}`.trim(),
    })
  })
  const visualizations = summarizeRecordings(recordings)
  const labels = names.map((name) => (name === '-' ? 'standard input' : basename(name)))
  const document = recordingDocument(firstFew(labels, 3), visualizations)
  const charts = visualizations.flatMap((one) => one.charts)
  // The prefix keeps the page out of the folder of `compare` for the same two files.
  const folderLabels = labels.with(0, `latencies ${labels[0]}`)
  return {
    ...(await draw(document, charts, { labels: folderLabels, names }, places)),
    visualizations,
  }
}

async function draw(
  document: Document,
  charts: readonly Chart[],
  { labels, names }: Readonly<Record<'labels' | 'names', readonly string[]>>,
  { resultsDir, to, page: copyPath }: DrawingPlaces,
): Promise<Omit<DrawnFiles, 'visualizations'>> {
  if (to !== undefined) await refuseInputAsOutput('--to', join(to, PAGE_NAME), names)
  const drawingsDir = to ?? (await comparisonFolder(resultsDir, labels, names))
  const page = pageOf(document)
  const write = to === undefined ? writeBesideRecord : exportFile
  await write(drawingsDir, PAGE_NAME, page)
  if (copyPath !== undefined) await exportTo(copyPath, page)
  const pictures = await writeCharts(drawingsDir, charts, '', { write })
  return {
    folder: drawingsDir,
    document,
    page: copyPath ?? join(drawingsDir, PAGE_NAME),
    pictures: pictures.map((name) => join(drawingsDir, name)),
  }
}

type NamedLog = { readonly path: string; readonly log: SwimRsLog }

/** In the order of `names`. Logs in the same folder form one cluster, at the position of the first of them. */
export async function readMeasurements(
  names: readonly string[],
  resultsDir: string,
): Promise<Measurements[]> {
  const sources: (Measurements | NamedLog[])[] = []
  const clusters = new Map<string, NamedLog[]>()
  for (const name of names) {
    if (!(await isLog(name))) {
      sources.push(await runMeasurements(name, resultsDir))
      continue
    }
    const cluster = clusters.get(dirname(name)) ?? []
    if (cluster.length === 0) sources.push(cluster)
    cluster.push(await readLog(name))
    clusters.set(dirname(name), cluster)
  }
  return sources.map((source) => (Array.isArray(source) ? logMeasurements(source) : source))
}

export async function isLog(name: string): Promise<boolean> {
  const stats = await stat(name).catch(() => undefined)
  return stats?.isFile() === true && extname(name) !== '.json'
}

/** Whether every argument names samples. A stored result or a swim-rs log keeps its meaning. */
export async function areRecordings(
  names: readonly string[],
  isStored: (name: string) => Promise<boolean>,
): Promise<boolean> {
  for (const name of names) {
    if (name !== '-' && !isPlainSamples(name) && !(await namesSampleFiles(name))) return false
    if (await isStored(name)) return false
    const text = (await isLog(name)) ? await readText(name).catch(() => '') : ''
    if (swimRsLogIn(text.slice(0, LOG_HEAD_CHARS))) return false
  }
  return true
}

function swimRsLogIn(text: string): SwimRsLog | undefined {
  const log = parseSwimRsLog(unpasted(text))
  return log.samples.length + log.states.length + log.ticks.length > 0 ? log : undefined
}

async function runMeasurements(name: string, resultsDir: string): Promise<Measurements> {
  const { id, folder, record } = await resolveRun(name, resultsDir)
  const { probes, views, problems } = await readRunData(folder)
  if (probes === undefined) {
    throw new UserError(`cannot plot run ${id}: ${problems.join('; ')}`)
  }
  const { probeTimeoutS } = record.implementation.settings
  return {
    name: id,
    probes,
    changes: views,
    durationS: record.durationS,
    probeTimeoutS: typeof probeTimeoutS === 'number' ? probeTimeoutS : undefined,
    faults: record.faults,
    notes: problems,
  }
}

async function readLog(path: string): Promise<NamedLog> {
  const text = await readText(path).catch((cause) => {
    throw new UserError(`${path} cannot be read: ${messageOf(cause)}`, { cause })
  })
  const log = swimRsLogIn(text)
  if (log) return { path, log }
  throw new UserError(`${path} is neither a run record nor a swim-rs log`, {
    suggestion: `Report a list of latencies without runs or logs beside it. ${LOG_ADVICE}`,
  })
}

function logMeasurements(logs: readonly NamedLog[]): Measurements {
  const [first] = logs
  const tables = swimRsTables(
    logs.map(({ path, log }) => ({ agent: basename(path, extname(path)), log })),
  )
  const name =
    logs.length === 1 || first === undefined
      ? basename(first?.path ?? '')
      : `${basename(dirname(resolve(first.path)))} (${plural(logs.length, 'log')})`
  return {
    name,
    ...tables,
    probeTimeoutS: undefined,
    faults: [],
    notes: [
      'swim-rs logs only the probes that were acked.',
      ...logs.flatMap(({ path, log }) => parseWarnings(path, log)),
    ],
  }
}

function parseWarnings(path: string, { problemCount, problems }: SwimRsLog): string[] {
  const [first] = problems
  if (first === undefined) return []
  const count = plural(problemCount, 'line')
  return [`${path}: ${count} could not be read, the first is line ${first.line}: ${first.reason}`]
}
