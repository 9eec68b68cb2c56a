/** Makes a history of everything that is recorded, or of plain samples. */
import { dirname } from 'node:path'
import { fileURLToPath } from 'node:url'
import { METRICS } from '../../../analysis/figures/comparison/metrics.ts'
import { plural } from '../../../analysis/figures/format.ts'
import {
  buildHistory,
  historyRun,
  sampleHistory,
} from '../../../analysis/figures/history/build-history.ts'
import type { History } from '../../../analysis/figures/history/history.ts'
import type { Since } from '../../../analysis/figures/history/points.ts'
import { currentName } from '../../../analysis/records/former-names.ts'
import type { Quantity } from '../../../analysis/records/quantity.ts'
import { implementationIn } from '../../cluster/implementations/registry.ts'
import { closest } from '../../machine/closest.ts'
import { UserError } from '../../machine/errors.ts'
import { readPlainSamples } from '../comparison/plain-samples.ts'
import { type CommitLine, commitOnLine, readCommitLine } from './commit-line.ts'
import { idNamed, recordedRuns } from './recorded-runs.ts'

export type HistoryOptions = {
  /** Ids; the usual ones otherwise. */
  readonly metrics: readonly string[] | undefined
  /** Where the history begins. */
  readonly since: SinceRequest | undefined
  readonly scenario: string | undefined
  /** A run, by its id or the beginning of it: wanted are the runs that are comparable with it. */
  readonly like: string | undefined
  readonly resultsDir: string
  /** Where the repository is looked for first. */
  readonly folder: string
}

export type SinceRequest =
  | Exclude<Since, { kind: 'commit' }>
  | { readonly kind: 'ref'; readonly ref: string }

export type ReadHistory = {
  readonly history: History
  /** What could not be read. May hold text that others wrote. */
  readonly problems: readonly string[]
}

export async function readHistory(options: HistoryOptions): Promise<ReadHistory> {
  const { resultsDir, scenario, since } = options
  const metrics = options.metrics && metricsNamed(options.metrics, METRICS)
  const recorded = await recordedRuns(resultsDir)
  const problems = recorded.broken.map(({ folder, problem }) => `${folder}: ${problem}`)
  const complete = recorded.runs.filter(
    ({ record }) => record.outcome === 'complete' && !record.cpuDelay?.isShort,
  )
  const left = recorded.runs.length - complete.length
  if (left > 0)
    problems.push(`${plural(left, 'run')} excluded: interrupted, failed or short of CPU`)
  const wanted = complete.filter(
    ({ record: { config } }) => scenario === undefined || config.scenario === scenario,
  )
  if (wanted.length === 0) throw await nothingRecorded(options)
  const like =
    options.like === undefined ? undefined : idNamed(options.like, { ...recorded, runs: wanted })
  const shas = new Set(wanted.flatMap(({ record }) => record.commit?.sha ?? []))
  const line = await lineOf(shas, options.folder)
  const history = buildHistory({
    runs: wanted.map(({ id, record }) => ({ ...historyRun(record), id })),
    metrics,
    commits: line?.commits,
    since: await sinceOf(since, line),
    like,
  })
  if (history === undefined) throw nothingLeft(options)
  return { history, problems }
}

/** `argument` is `label=file`. */
export async function readSampleHistory(
  argument: string,
  { metrics, since, scenario, like }: HistoryOptions,
): Promise<ReadHistory> {
  if (since !== undefined && since.kind !== 'last') {
    throw new UserError('plain samples have neither dates nor commits', {
      suggestion: 'Use --since 30 for the last 30 samples.',
      exitCode: 2,
    })
  }
  if (scenario !== undefined || like !== undefined) {
    throw new UserError('--scenario and --like choose among recorded runs, not plain samples', {
      exitCode: 2,
    })
  }
  const { side, quantities, about, problems } = await readPlainSamples(argument)
  const chosen = metrics === undefined ? quantities.slice(0, 1) : metricsNamed(metrics, quantities)
  return { history: sampleHistory(side, chosen, about, since?.commits), problems }
}

/** The repository around `folder`, or else that of swimbench itself: the first that knows a commit of these. */
async function lineOf(shas: ReadonlySet<string>, folder: string): Promise<CommitLine | undefined> {
  let first: CommitLine | undefined
  for (const place of [folder, dirname(fileURLToPath(import.meta.url))]) {
    const line = await readCommitLine(place)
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
  throw new UserError(`--since ${since.ref}: not in a git repository`, {
    suggestion: 'Write --since 30 or --since 2026-11-01, or run it in the repository.',
    exitCode: 2,
  })
}

function metricsNamed(names: readonly string[], known: readonly Quantity[]): Quantity[] {
  const ids = known.map(({ id }) => id)
  return [...new Set(names.map(currentName))].map((name) => {
    const found = known.find(({ id }) => id === name)
    if (found !== undefined) return found
    const near = closest(name, ids)
    throw new UserError(`unknown metric ${name}`, {
      suggestion:
        near === undefined ? `Available metrics: ${ids.join(', ')}.` : `Did you mean ${near}?`,
      exitCode: 2,
    })
  })
}

async function nothingRecorded(options: HistoryOptions): Promise<UserError> {
  const { resultsDir, scenario, folder } = options
  const what = scenario === undefined ? 'complete runs' : `complete runs of scenario ${scenario}`
  const theirs = await implementationIn(folder)
  const run = theirs === undefined ? 'swimbench run' : `swimbench run ${theirs.name}@.`
  return new UserError(`there are no ${what} in ${resultsDir}`, {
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
