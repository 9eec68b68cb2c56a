/** Builds a history from all recorded runs. */

import { existsSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { COST_METRICS, costMetricNamed } from '../../analysis/cost/metrics/cost-metrics.ts'
import { plural } from '../../analysis/formatting/format.ts'
import { buildHistory, historyRun } from '../../analysis/history/build-history.ts'
import { usualCostMetrics } from '../../analysis/history/cost-history.ts'
import type { History } from '../../analysis/history/history.ts'
import { type Attempt, attemptOf, newestFailureIn } from '../../analysis/history/newest-failure.ts'
import type { Since } from '../../analysis/history/points.ts'
import { useOfRun } from '../../analysis/judgement/findings/use-of-run.ts'
import { METRICS } from '../../analysis/metrics/catalogue.ts'
import { when } from '../../analysis/metrics/record-warnings.ts'
import type { Quantity } from '../../analysis/records/quantity.ts'
import { type CommitLine, commitOnLine, readCommitLine } from '../building/checkout/commits.ts'
import { closest } from '../machine/closest.ts'
import { UserError } from '../machine/errors.ts'
import { refuse } from '../machine/option.ts'
import {
  BISECTION_FILE,
  BLOCKS_FILE,
  holding,
  RUN_FILE,
  recordedFolders,
} from '../store/recorded-folders.ts'
import { listRuns } from '../store/store.ts'
import { subjectFolder } from '../subjects/registry.ts'
import { recordedCostRuns } from './cost-runs.ts'

export type HistoryOptions = {
  /** Metric ids; undefined for the defaults. */
  readonly metrics: readonly string[] | undefined
  readonly since: SinceRequest | undefined
  readonly scenario: string | undefined
  /** A run id or prefix. Selects the runs that are comparable with it. */
  readonly like: string | undefined
  /** The value of `--by`, for a table. */
  readonly by?: string | undefined
  readonly resultsDir: string
  /** Where the repository is looked for first. */
  readonly folder: string
}

export type SinceRequest =
  Exclude<Since, { kind: 'commit' }> | { readonly kind: 'ref'; readonly ref: string }

export type ReadHistory = {
  readonly history: History
  /** Why runs or samples were left out. May contain untrusted text. */
  readonly problems: readonly string[]
}

export async function readHistory(options: HistoryOptions): Promise<ReadHistory> {
  const { resultsDir, scenario, since } = options
  if (options.by !== undefined)
    refuse('--by names the columns of a table', 'Name its file, or omit --by.')
  const metrics = options.metrics && metricsNamed(options.metrics, [...METRICS, ...COST_METRICS])
  const costs = metrics?.filter(({ id }) => costMetricNamed(id)) ?? []
  if (costs.length > 0 && costs.length < (metrics?.length ?? 0))
    refuse('cost metrics come from runs of their own', 'Ask for the other metrics separately.')
  if (costs.length > 0) return await readCostHistory(costs, options)
  const recorded = await recordedRuns(resultsDir)
  if (metrics === undefined && scenario === undefined && recorded.runs.length === 0) {
    const { runs } = await recordedCostRuns(resultsDir)
    if (runs.length > 0) return await readCostHistory(usualCostMetrics(runs), options)
  }
  const problems = recorded.broken.map(({ folder, problem }) => `${folder}: ${problem}`)
  const complete = recorded.runs.filter(({ record }) => !useOfRun(record, 'compare').problem)
  const excludedCount = recorded.runs.length - complete.length
  if (excludedCount > 0)
    problems.push(
      `${plural(excludedCount, 'run')} excluded: interrupted, failed, short of CPU or not converged`,
    )
  const selectedRuns = complete.filter(
    ({ record: { config } }) => scenario === undefined || config.scenario === scenario,
  )
  if (selectedRuns.length === 0) throw nothingRecorded(options)
  const like =
    options.like === undefined
      ? undefined
      : idNamed(options.like, { ...recorded, runs: selectedRuns })
  const shas = new Set(selectedRuns.flatMap(({ record }) => record.commit?.sha ?? []))
  const line = await commitLineFor(shas, options.folder)
  const history = buildHistory({
    runs: selectedRuns.map(({ id, record }) => ({ ...historyRun(record), id })),
    metrics,
    commits: line?.commits,
    since: await sinceOf(since, line),
    like,
  })
  if (history === undefined) throw nothingLeft(options)
  const records = recorded.runs
    .map(({ record }) => record)
    .filter(({ config }) => scenario === undefined || config.scenario === scenario)
  const unreadable = recorded.broken.filter(({ folder }) =>
    existsSync(join(folder, RUN_FILE)),
  ).length
  return { history: withGaps(history, records.map(attemptOf), line, unreadable), problems }
}

/** From the runs of `compare --cost`, `compare --all` and `bisect --cost`. */
async function readCostHistory(
  metrics: readonly Quantity[],
  options: HistoryOptions,
): Promise<ReadHistory> {
  const { resultsDir, scenario, since } = options
  if (scenario !== undefined) refuse('cost metrics have no --scenario', 'Omit --scenario.')
  const { runs, attempts, problems } = await recordedCostRuns(resultsDir)
  if (runs.length === 0) {
    throw new UserError(`there are no cost runs in ${resultsDir}`, {
      suggestion: 'Record some: swimbench compare HEAD~1 HEAD --cost',
    })
  }
  const like = options.like && runs.find(({ id }) => id.startsWith(options.like ?? ''))?.id
  if (options.like !== undefined && !like)
    refuse(`no cost run is named ${options.like}`, 'See `swimbench report`.')
  const shas = new Set(runs.flatMap(({ commit }) => commit?.sha ?? []))
  const line = await commitLineFor(shas, options.folder)
  const history = buildHistory({
    runs,
    metrics,
    commits: line?.commits,
    since: await sinceOf(since, line),
    like,
  })
  if (history === undefined) throw nothingLeft(options)
  return { history: withGaps(history, attempts, line, problems.length), problems }
}

/** Adds what has no point: the failures of the newest commit, and the records that could not be read. */
function withGaps(
  history: History,
  attempts: readonly Attempt[],
  line: CommitLine | undefined,
  unreadable: number,
): History {
  const message = `${plural(unreadable, 'record')} could not be read`
  const gaps = when(unreadable > 0, 'unreadable-record', message, 'Repair or remove each of them.')
  return {
    ...history,
    ...newestFailureIn(attempts, line?.commits),
    warnings: [...history.warnings, ...gaps],
  }
}

/** The history of the repository around `folder`, or else of swimbench's own: the first that has one of these commits. */
async function commitLineFor(
  shas: ReadonlySet<string>,
  folder: string,
): Promise<CommitLine | undefined> {
  let first: CommitLine | undefined
  for (const repositoryFolder of [folder, dirname(fileURLToPath(import.meta.url))]) {
    const line = await readCommitLine(repositoryFolder)
    if (line?.commits.some(({ sha }) => shas.has(sha))) return line
    first ??= line
  }
  return first
}

async function sinceOf(
  since: SinceRequest | undefined,
  line: CommitLine | undefined,
): Promise<Since | undefined> {
  if (since?.kind !== 'ref') return since
  if (line !== undefined) return { kind: 'commit', sha: await commitOnLine(line, since.ref) }
  refuse(
    `--since ${since.ref}: not in a git repository`,
    'Write --since 30 or --since 2026-11-01, or run it in the repository.',
  )
}

export function metricsNamed(
  names: readonly string[],
  availableMetrics: readonly Quantity[],
): Quantity[] {
  const ids = availableMetrics.map(({ id }) => id)
  return [...new Set(names)].map((name) => {
    const metric = availableMetrics.find(({ id }) => id === name)
    if (metric !== undefined) return metric
    const closestName = closest(name, ids)
    return refuse(
      `unknown metric ${name}`,
      closestName === undefined
        ? `Available metrics: ${ids.join(', ')}.`
        : `Did you mean ${closestName}?`,
    )
  })
}

function nothingRecorded(options: HistoryOptions): UserError {
  const { resultsDir, scenario, folder } = options
  const runsText =
    scenario === undefined ? 'complete runs' : `complete runs of scenario ${scenario}`
  const run = `swimbench run ${subjectFolder(folder) ?? ''}`.trim()
  return new UserError(`there are no ${runsText} in ${resultsDir}`, {
    suggestion:
      scenario === undefined
        ? `Record a run: ${run} --duration 30s`
        : `Record a run: ${run} --scenario ${scenario}, or omit --scenario.`,
  })
}

/** Runs were found, but --since or --like leaves none of them. */
function nothingLeft({ like }: HistoryOptions): UserError {
  return new UserError(
    like === undefined
      ? 'no runs match --since'
      : `${like} is older than --since, or its commit is not in the history of HEAD`,
    { suggestion: 'Omit --since, or choose an earlier start.' },
  )
}

/** Each id is the run's path within `results/`, because runs of two measurements can share a name. */
type RecordedRuns = Awaited<ReturnType<typeof listRuns>>

/** Includes the runs in the folders of comparisons and bisections. */
export async function recordedRuns(resultsDir: string, prefix = ''): Promise<RecordedRuns> {
  const listed = await listRuns(resultsDir)
  const runs = listed.runs.map(({ id, folder, record }) => ({ id: prefix + id, folder, record }))
  // Within a measurement, a folder without a record is a run that failed and was repeated.
  const broken = listed.broken.filter(
    ({ folder }) => prefix === '' || existsSync(join(folder, RUN_FILE)),
  )
  for (const name of await recordedFolders(resultsDir, holding(BLOCKS_FILE, BISECTION_FILE))) {
    const inner = await recordedRuns(join(resultsDir, name), `${prefix}${name}/`)
    runs.push(...inner.runs)
    broken.push(...inner.broken)
  }
  return { runs, broken }
}

/** The id of the run that `argument` names: an id, a unique prefix, `latest`, or a folder. */
export function idNamed(argument: string, { runs }: RecordedRuns): string {
  const [newest] = runs.toSorted((a, b) => (a.record.startedAt < b.record.startedAt ? 1 : -1))
  if (argument === 'latest' && newest !== undefined) return newest.id
  const path = resolve(argument.replace(new RegExp(`/${RUN_FILE}$`), ''))
  const exact = runs.find(({ id, folder }) => id === argument || resolve(folder) === path)
  const matching = exact === undefined ? runs.filter(({ id }) => id.startsWith(argument)) : [exact]
  const [firstMatch] = matching
  if (firstMatch === undefined) {
    refuse(`no matching complete run is named ${argument}`, 'See `swimbench report`.')
  }
  if (matching.length === 1) return firstMatch.id
  const exampleIds = matching.slice(0, 5).map(({ id }) => id)
  refuse(
    `${argument} matches ${matching.length} runs`,
    `Use a longer prefix: ${exampleIds.join(', ')}`,
  )
}
