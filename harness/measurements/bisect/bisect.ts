/**
 * Finds the commit that changed a metric: BAD is measured against GOOD, then a binary search follows. Each commit gets
 * a few blocks, and more while the result is undecided.
 */

import { randomInt } from 'node:crypto'
import { join } from 'node:path'
import { profileDiffOf } from '../../../analysis/metrics/changes/function-changes.ts'
import { trialChanges } from '../../../analysis/metrics/changes/trial-changes.ts'
import {
  blamedSide,
  failuresText,
  isSuspected,
} from '../../../analysis/metrics/comparison/blame.ts'
import { BLOCKS_MIN } from '../../../analysis/metrics/comparison/judge.ts'
import type { Metric } from '../../../analysis/metrics/comparison/metrics.ts'
import { describeFailures, preventsProfiling } from '../../../analysis/metrics/run-failures.ts'
import {
  type Bisection,
  type BisectionCommit,
  type BisectionStep,
  parseBisection,
} from '../../../analysis/records/bisection.ts'
import type { InvalidRuns } from '../../../analysis/records/cpu-delay.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { bisectionDocument } from '../../../analysis/reports/bisection-document.ts'
import type { Document } from '../../../analysis/reports/document.ts'
import { conclude } from '../../../analysis/searches/bisection/conclude.ts'
import {
  type Decision,
  decideCommit,
  decideEnds,
  type Look,
  lookSchedule,
  planLooks,
} from '../../../analysis/searches/bisection/decide.ts'
import {
  decideByFailures,
  soughtFailure,
} from '../../../analysis/searches/bisection/failure-search.ts'
import { differences, pinConditions, refuseChanges } from '../../experiment/storage.ts'
import { seedOf } from '../../experiment/trial.ts'
import { UserError } from '../../machine/errors.ts'
import { readJson, writeStored } from '../../records/store/json-files.ts'
import {
  BISECTION_FILE,
  findMeasurement,
  recordedFolders,
} from '../../records/store/recorded-folders.ts'
import { writePage } from '../../records/write-report.ts'
import {
  decisiveOptions,
  storedOptions,
  upgradedOptions,
  withWarmup,
} from '../blocks/block-run-options.ts'
import {
  type BlockSet,
  holdsBlocks,
  isComplete,
  type MeasuredBlock,
  type MeasuredBlocks,
  readBlocks,
  storedPlan,
} from '../blocks/block-set.ts'
import { type MeasureRequest, withStoredWarmup } from '../blocks/measure-blocks.ts'
import { runBlocks } from '../blocks/run-blocks.ts'
import { asSizedBefore, beforeSizing, sizeRuns, withFastProbes } from '../blocks/sizing.ts'
import { checkContract } from '../building/check-contract.ts'
import type { Revision } from '../building/revision.ts'
import { type Build, buildSide } from '../building/side.ts'
import { idleMark, shortageWarnings } from '../comparison/sides.ts'
import { explainSides, storedExplanation } from '../explanation/explain-sides.ts'
import { openRange, revisionOf, type StepResult, searchCommits } from './search-commits.ts'

export type BisectRequest = Omit<MeasureRequest, 'base' | 'candidate' | 'resumed' | 'criteria'> & {
  /** Git refs. */
  readonly good: string
  readonly bad: string
  readonly metric: Metric
  /** Is bisected instead, if GOOD and BAD differ in it and not in `metric`. */
  readonly fallbackMetric?: Metric
  /** The smallest change that matters, as a fraction. */
  readonly margin: number
  /** An id, a unique prefix, `latest` or a folder. */
  readonly resumeFrom?: string | undefined
  /** Whether to run untimed trials of the commit that is found. */
  readonly explains?: boolean
}

type Search = {
  readonly request: BisectRequest
  readonly folder: string
  readonly base: Build
  readonly bisection: Bisection
}

const VERDICTS = { moved: 'bad', 'not-moved': 'good', undecided: 'undecided' } as const

/** An interruption keeps what was measured, and makes the outcome `interrupted`. */
export async function bisect(request: BisectRequest): Promise<Bisection> {
  const search = await openSearch(request)
  const { bisection, folder } = search
  const measure = (revision: Revision): Promise<StepResult> => measureCommit(search, revision)
  await searchCommits(
    bisection,
    folder,
    { measure, conditions: () => conditionsIn(folder) },
    request,
  )
  if (request.explains) await explainCulprit(search)
  return bisection
}

/** Compares the culprit with its parent, because the commits since GOOD may have changed other things. */
async function explainCulprit({ request, folder, base, bisection }: Search): Promise<void> {
  const { repositoryFolder = process.cwd(), runOptions, signal, observer } = request
  const { culprit, commits } = bisection
  if (culprit === null || signal.aborted || preventsProfiling(soughtFailure(bisection.steps)))
    return
  const building = { signal, observer, project: runOptions.project }
  const build = (commit: BisectionCommit): Promise<Build> =>
    buildSide(repositoryFolder, revisionOf(commit), building, request.settings)
  const parent = commits[commits.findIndex(({ sha }) => sha === culprit.sha) - 1]
  const builds = { base: parent ? await build(parent) : base, candidate: await build(culprit) }
  const explanation = await explainSides({ folder, builds, runOptions, set: bisection }, request)
  if (explanation === undefined) return
  Object.assign(bisection, {
    changes: trialChanges(explanation),
    warnings: [...((await conditionsIn(folder)).warnings ?? []), ...explanation.warnings],
  })
  await writeStored(folder, BISECTION_FILE, bisection)
  await writePage(join(folder, 'report.html'), await bisectionReport(bisection, folder))
}

/** The report of a bisection, with the flame graph of the culprit if it was profiled. */
export async function bisectionReport(bisection: Bisection, folder: string): Promise<Document> {
  const explanation = await storedExplanation(folder)
  return bisectionDocument(bisection, explanation && profileDiffOf(explanation))
}

/** The runs that were discarded, and those that count despite a CPU shortage, over all steps. */
async function conditionsIn(
  folder: string,
): Promise<Pick<Bisection, 'invalidRuns' | 'warnings' | 'isIdle'>> {
  const commits = await recordedFolders(folder, holdsBlocks)
  const measured = await Promise.all(
    commits.map(async (commit) => readBlocks(await storedPlan(join(folder, commit), folder))),
  )
  const total = (kind: keyof InvalidRuns): number =>
    measured.reduce((sum, { invalidRuns }) => sum + invalidRuns[kind], 0)
  const invalidRuns = { cpuShortage: total('cpuShortage'), notConverged: total('notConverged') }
  const blocks = measured.flatMap((one) => one.blocks)
  const warnings = shortageWarnings({ blocks })
  return {
    invalidRuns,
    ...idleMark(blocks.flatMap(({ base }) => base ?? [])),
    ...(warnings.length > 0 && { warnings }),
  }
}

export async function readBisection(folder: string): Promise<Bisection> {
  const { bisection } = await readJson(join(folder, BISECTION_FILE), parseBisection, 'bisection')
  return { ...bisection, options: upgradedOptions(bisection.options) }
}

/** Checks the plan against the stored one, if any, then builds GOOD and saves the plan. */
async function openSearch(request: BisectRequest): Promise<Search> {
  const { repositoryFolder = process.cwd(), resumeFrom, signal, observer } = request
  const { resultsDir, project } = request.runOptions
  const note = (text: string): void => observer.note(text)
  const { good, range } = await openRange(repositoryFolder, request)
  const resumedFolder =
    resumeFrom && (await findMeasurement(resumeFrom, resultsDir, BISECTION_FILE))
  const stored = resumedFolder ? await readBisection(resumedFolder) : undefined
  const sizing = stored && !stored.options['isSized'] ? undefined : request.sizing
  const settings = sizing ? withFastProbes(request.runOptions, request.settings) : request.settings
  const unsizedOptions = sizing
    ? beforeSizing(request.runOptions, sizing, settings)
    : request.runOptions
  const options = stored
    ? asSizedBefore(withStoredWarmup(unsizedOptions, stored.options), sizing ?? [], stored.options)
    : unsizedOptions
  const newBisection: Bisection = {
    ...range,
    metric: (metricsOf(request).find(({ id }) => id === stored?.metric) ?? request.metric).id,
    margin: request.margin,
    looks: lookSchedule(BLOCKS_MIN, request.blocks),
    seed: request.seed ?? stored?.seed ?? randomInt(2 ** 32),
    options: storedOptions(options),
  }
  const { reason: _, ...bisection } = stored ? { ...stored, ...conclude(stored) } : newBisection
  refuseChanges(
    bisection.id,
    differences(resumeConditions(bisection), resumeConditions(newBisection)),
  )
  const building = { signal, observer, project }
  const base = await buildSide(repositoryFolder, good, building, settings)
  let runOptions = withWarmup(options, [base.program], note)
  await checkContract(base, runOptions, signal)
  if (sizing && !stored) {
    const sides = { builds: { base, candidate: base }, runOptions }
    runOptions = (await sizeRuns(sides, sizing, [request.metric.id], request)).runOptions
  }
  bisection.options = storedOptions(runOptions)
  const folder = resumedFolder || join(resultsDir, bisection.id)
  const programs = { [project?.start ?? 'GOOD']: base.fingerprint }
  await pinConditions(
    folder,
    { programs, settings: { ...base.settings }, scenarios: [runOptions.scenario] },
    request,
  )
  await writeStored(folder, BISECTION_FILE, bisection)
  const { isDefaultWarmup } = request.runOptions
  return {
    request: { ...request, settings, runOptions: { ...runOptions, isDefaultWarmup } },
    folder,
    base,
    bisection,
  }
}

function metricsOf({ metric, fallbackMetric }: BisectRequest): Metric[] {
  return fallbackMetric ? [metric, fallbackMetric] : [metric]
}

function resumeConditions({ good, bad, metric, margin, looks, seed, options }: Bisection) {
  const blocks = looks.at(-1)
  return { good: good.sha, bad: bad.sha, metric, margin, blocks, seed, ...decisiveOptions(options) }
}

/** Builds a commit and measures it against GOOD. Returns undefined if interrupted. */
async function measureCommit(
  { request, base, bisection, folder: parent }: Search,
  revision: Revision,
): Promise<StepResult> {
  const { repositoryFolder = process.cwd(), signal, observer } = request
  const { commits, looks } = bisection
  const building = { signal, observer, project: request.runOptions.project }
  const candidate = await buildSide(repositoryFolder, revision, building, request.settings)
  const id = revision.checkout.slice(0, 12)
  const folder = join(parent, id)
  const stored = holdsBlocks(folder) ? (await storedPlan(folder, parent)).set : undefined
  // A commit may need a longer warm-up than GOOD. Both sides of its blocks then get that.
  const runOptions = stored
    ? withStoredWarmup(request.runOptions, stored.options)
    : withWarmup(request.runOptions, [candidate.program], (text) => observer.note(text))
  await checkContract(candidate, runOptions, signal)
  const set: BlockSet = stored ?? {
    schemaVersion: 1,
    id,
    startedAt: new Date().toISOString(),
    // Gives the blocks of each commit their own order.
    seed: seedOf(bisection.seed, Number.parseInt(id.slice(0, 6), 16)),
    planned: looks.at(-1) ?? 0,
    base: base.revision,
    candidate: revision,
    options: storedOptions(runOptions),
    blocks: [],
  }
  const tracesDir = join(runOptions.tracesDir, bisection.id, id)
  const pairing = {
    id: bisection.id,
    set,
    folder,
    tracesDir,
    builds: { base, candidate },
    runOptions,
  }
  let step: BisectionStep | undefined
  for (const look of planLooks(commits.length, looks)) {
    await runBlocks(pairing, look.blocks, request)
    if (signal.aborted) return undefined
    const measured = await readBlocks(pairing)
    const { failures, abandoned } = measured
    const failed = failures.base.failed + failures.candidate.failed
    const blamed = blamedSide(failures) ?? null
    if (abandoned !== undefined) {
      const reason =
        failed > 0 ? failuresText({ ...failures, blamed: blamed ?? 'both' }) : abandoned
      return { outcome: 'undecided', reason: `${id.slice(0, 8)}: ${reason}` }
    }
    step = {
      ...judgeByMetrics(measured, look, bisection, metricsOf(request)),
      ...(failed > 0 && { failures: { ...failures, blamed } }),
    }
    if (step.verdict !== 'undecided') break
  }
  return step
}

/** The first step chooses the bisection's metric: one that changed, or else one that is undecided. */
function judgeByMetrics(
  measured: MeasuredBlocks,
  look: Look,
  bisection: Bisection,
  metrics: readonly Metric[],
): BisectionStep {
  const tested = metrics.filter(({ id }) => bisection.steps.length === 0 || id === bisection.metric)
  const sharedLook = {
    ...look,
    level: look.level / tested.length,
    share: look.share / tested.length,
  }
  const steps = tested.map((metric) => judgeCommit(measured, sharedLook, bisection, metric))
  const indexes = ['bad', 'undecided'].map((one) =>
    steps.findIndex(({ verdict }) => verdict === one),
  )
  const chosen = indexes.find((index) => index >= 0) ?? 0
  bisection.metric = (tested[chosen] as Metric).id
  return steps[chosen] as BisectionStep
}

/** The first step compares BAD with GOOD, and decides whether the search is for a failure or for the metric. */
function judgeCommit(
  { blocks, failures, candidate }: MeasuredBlocks,
  look: Look,
  { steps, margin, looks }: Bisection,
  metric: Metric,
): BisectionStep {
  const [ends] = steps
  const complete = blocks.filter(isComplete).slice(0, look.blocks)
  const isBlamed = blamedSide(failures) === 'candidate'
  const targetFailure = ends === undefined && isBlamed ? failures.candidate : soughtFailure(steps)
  if (targetFailure !== undefined || isBlamed) {
    const { verdict, confidence } = targetFailure
      ? decideByFailures(failures, targetFailure, look.blocks === looks.at(-1))
      : ({ verdict: 'skipped', confidence: null } as const)
    const reason = verdict === 'skipped' ? describeFailures(failures.candidate, 'the commit') : null
    const sha = candidate.checkout
    return { sha, verdict, blocks: blocks.length, change: null, interval: null, confidence, reason }
  }
  const logRatios = blockDifferences(complete, metric)
  const decision =
    ends === undefined
      ? decideEnds(logRatios, Math.log1p(margin), look)
      : decideCommit(logRatios, Math.log1p(ends.change ?? 0), look)
  // Do not conclude that GOOD and BAD are equivalent while only BAD has had failed runs, or either lacks updates.
  const hasDoubt =
    isSuspected(failures) || failures.base.undelivered || failures.candidate.undelivered
  const isOpen = ends === undefined && decision.verdict === 'not-moved' && hasDoubt
  return stepOf(
    candidate.checkout,
    isOpen ? { ...decision, verdict: 'undecided' } : decision,
    logRatios.length,
  )
}

function stepOf(sha: string, decision: Decision, blocks: number): BisectionStep {
  const { verdict, estimate, interval, confidence } = decision
  return {
    sha,
    verdict: VERDICTS[verdict],
    blocks,
    change: blocks >= 1 ? Math.expm1(estimate) : null,
    interval: blocks >= 2 ? [Math.expm1(interval[0]), Math.expm1(interval[1])] : null,
    confidence: verdict === 'undecided' ? null : confidence,
    reason: null,
  }
}

/** The logarithm of commit ÷ GOOD for each complete block that has the metric. Throws if half of them lack it. */
export function blockDifferences(blocks: readonly MeasuredBlock[], metric: Metric): number[] {
  const pairs = blocks.flatMap(({ base, candidate }) =>
    base && candidate ? [[base, candidate]] : [],
  )
  const isMissing = (record: RunRecord): boolean => metric.of(record) === null
  const runsWithoutMetric = pairs.flatMap((pair) => pair.find(isMissing) ?? [])
  if (runsWithoutMetric[0] !== undefined && 2 * runsWithoutMetric.length >= pairs.length) {
    throw new UserError(`${metric.id} was not measured in ${runsWithoutMetric[0].id}`, {
      suggestion: runsWithoutMetric[0].updates
        ? 'Use a lower --updates rate if deliveries are missing, and otherwise a longer --duration.'
        : `The run has only ${runsWithoutMetric[0].rtt?.count ?? 0} samples. Use a longer --duration or a shorter --probe-interval.`,
    })
  }
  return pairs
    .filter((pair) => !pair.some(isMissing))
    .map((pair) => pair.map((record) => logarithm(record, metric)))
    .map(([base = 0, candidate = 0]) => candidate - base)
}

function logarithm(record: RunRecord, { id, of }: Metric): number {
  const value = of(record) ?? undefined
  if (value === undefined)
    throw new UserError(`${record.implementation.name} does not report ${id}`)
  if (value > 0) return Math.log(value)
  const suggestion = 'Bisect by a metric that is above zero in every run, such as rtt.p50.'
  throw new UserError(
    `${id} was ${value} in ${record.id}, so a relative change cannot be computed`,
    { suggestion },
  )
}
