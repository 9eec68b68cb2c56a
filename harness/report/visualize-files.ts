/** Plots stored runs and swim-rs logs into a folder: one combined page, and an image of each chart. */

import { stat } from 'node:fs/promises'
import { basename, dirname, extname, join, resolve } from 'node:path'
import { plural } from '../../analysis/formatting/format.ts'
import { unpasted } from '../../analysis/readers/pasted-text.ts'
import { chartsTogether } from '../../analysis/report/overlay.ts'
import { parseSwimRsLog, type SwimRsLog } from '../../analysis/report/swim-rs/parse-log.ts'
import { swimRsTables } from '../../analysis/report/swim-rs/tables.ts'
import {
  type Measurements,
  type Visualization,
  visualizationDocument,
  visualize,
} from '../../analysis/report/visualization.ts'
import { messageOf, UserError } from '../machine/errors.ts'
import { readText } from '../machine/files/read.ts'
import { writeWhole } from '../machine/files/write.ts'
import { exportFile } from '../pages/export-file.ts'
import { writeCharts } from '../pages/write-charts.ts'
import { pageOf } from '../pages/write-report.ts'
import { readRunData } from '../store/read-run.ts'
import { comparisonFolder } from '../store/recorded-folders.ts'
import { resolveRun } from '../store/store.ts'

const PAGE_NAME = 'index.html'

export type DrawnFiles = {
  readonly folder: string
  readonly visualizations: readonly Visualization[]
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
  { resultsDir, to, page: copyPath }: DrawingPlaces,
): Promise<DrawnFiles> {
  const visualizations = (await readMeasurements(names, resultsDir)).map(visualize)
  const labels = visualizations.map(({ name }) => name)
  const drawingsDir = to ?? comparisonFolder(resultsDir, labels)
  const page = pageOf(visualizationDocument(visualizations))
  const write = to === undefined ? writeWhole : exportFile
  await write(drawingsDir, PAGE_NAME, page)
  if (copyPath !== undefined) await writeWhole(dirname(copyPath), basename(copyPath), page)
  const pictures = await writeCharts(drawingsDir, chartsTogether(visualizations), '', { write })
  for (const [index, { charts }] of visualizations.entries()) {
    const prefix = visualizations.length === 1 ? '' : `${index + 1}-`
    pictures.push(...(await writeCharts(drawingsDir, charts, prefix, { write })))
  }
  return {
    folder: drawingsDir,
    visualizations,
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
  const log = parseSwimRsLog(unpasted(text))
  if (log.samples.length + log.states.length + log.ticks.length > 0) return { path, log }
  throw new UserError(`${path} is neither a run record nor a swim-rs log`, {
    suggestion: 'Log at info level: RUST_LOG=info swim-rs 127.0.0.1:9000 2>&1 | tee node.log',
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
