/**
 * Finds the commit that changed a metric: BAD is measured against GOOD, then a binary search follows. Each commit gets
 * a few blocks, and more while the result is undecided.
 */

import { randomInt } from 'node:crypto'
import { join } from 'node:path'
import { blamedSide, failuresText } from '../../../analysis/judgement/failures/failed-runs.ts'
import { preventsProfiling } from '../../../analysis/judgement/failures/run-failures.ts'
import { profileDiffOf } from '../../../analysis/metrics/changes/function-changes.ts'
import { trialChanges } from '../../../analysis/metrics/changes/trial-changes.ts'
import { BLOCKS_MIN } from '../../../analysis/metrics/comparison/judge.ts'
import type { Metric } from '../../../analysis/metrics/comparison/metrics.ts'
import { type Bisection, parseBisection } from '../../../analysis/records/bisection.ts'
import type { InvalidRuns } from '../../../analysis/records/cpu-delay.ts'
import { bisectionDocument } from '../../../analysis/reports/bisection-document.ts'
import type { Document } from '../../../analysis/reports/document.ts'
import { lookSchedule, planLooks } from '../../../analysis/searches/bisection/decide.ts'
import { soughtFailure } from '../../../analysis/searches/bisection/failure-search.ts'
import { CommitGraph, GOOD } from '../../../analysis/searches/bisection/graph.ts'
import { differences, pinConditions, refuseChanges } from '../../experiment/storage.ts'
import { seedOf } from '../../experiment/trial.ts'
import { requireWritableFolder } from '../../machine/files/writable.ts'
import { readJson, writeStored } from '../../records/store/json-files.ts'
import {
  BISECTION_FILE,
  findMeasurement,
  recordedFolders,
} from '../../records/store/recorded-folders.ts'
import { writeResultPage } from '../../records/write-report.ts'
import { refuseSetup } from '../../run/scenarios/planned-scenario.ts'
import {
  decisiveOptions,
  storedOptions,
  upgradedOptions,
  withWarmup,
} from '../blocks/block-run-options.ts'
import { type BlockSet, holdsBlocks, readBlocks, storedPlan } from '../blocks/block-set.ts'
import { type MeasureRequest, withStoredWarmup } from '../blocks/measure-blocks.ts'
import { type Pairing, runBlocks } from '../blocks/run-blocks.ts'
import { asSizedBefore, beforeSizing, sizeRuns, withFastProbes } from '../blocks/sizing.ts'
import { checkContract } from '../building/check-contract.ts'
import type { CommitRange } from '../building/commits.ts'
import type { Revision } from '../building/revision.ts'
import { type Build, buildSide, refuseOverwritten } from '../building/side.ts'
import { idleMark, shortageWarnings } from '../comparison/sides.ts'
import { explainSides, storedExplanation } from '../explanation/explain-sides.ts'
import { isGoodBroken, isSettled, judgeBlocks } from './judge-blocks.ts'
import {
  commitOf,
  openRange,
  reopened,
  revisionOf,
  type StepResult,
  searchCommits,
} from './search-commits.ts'

export type BisectRequest = Omit<MeasureRequest, 'base' | 'candidate' | 'resumed' | 'criteria'> & {
  /** Git refs. */
  readonly good: string
  readonly bad: string
  readonly metric: Metric
  /** Is bisected instead, if GOOD and BAD differ in it and not in `metric`. */
  readonly fallbackMetric?: Metric
  /** A signature of `record.errors`, which is then followed instead of a metric or a failure. */
  readonly error?: string | undefined
  /** The smallest change that matters, as a fraction. */
  readonly margin: number
  /** An id, a unique prefix, `latest` or a folder. */
  readonly resumeFrom?: string | undefined
  /** Whether to run untimed trials of the commit that is found. */
  readonly explains?: boolean
}

type Search = Pick<CommitRange, 'trees'> & {
  readonly request: BisectRequest
  readonly folder: string
  readonly base: Build
  readonly bisection: Bisection
}

/** An interruption keeps what was measured, and makes the outcome `interrupted`. */
export async function bisect(request: BisectRequest): Promise<Bisection> {
  await refuseSetup(request.runOptions)
  await requireWritableFolder(request.runOptions.tracesDir)
  const search = await openSearch(request)
  const { bisection, folder, base: good, trees } = search
  const judge = {
    good,
    trees,
    build: (revision: Revision) => buildCommit(search.request, revision),
    measure: (build: Build) => measureCommit(search, build),
    conditions: () => conditionsIn(folder),
  }
  await searchCommits(bisection, folder, judge, request)
  if (request.explains) await explainCulprit(search)
  return bisection
}

function buildCommit(request: BisectRequest, revision: Revision): Promise<Build> {
  const { repositoryFolder = process.cwd(), runOptions, signal, observer, settings } = request
  const building = { signal, observer, project: runOptions.project }
  return buildSide(repositoryFolder, revision, building, settings)
}

/** Compares the culprit with its first parent, because the commits since GOOD may have changed other things. */
async function explainCulprit({ request, folder, base, bisection }: Search): Promise<void> {
  const { runOptions, signal } = request
  const { culprit } = bisection
  if (culprit === null || signal.aborted || preventsProfiling(soughtFailure(bisection.steps)))
    return
  const build = (sha: string): Promise<Build> =>
    buildCommit(request, revisionOf(commitOf(bisection, sha)))
  const [parent = GOOD] = new CommitGraph(bisection).parentsOf(culprit.sha)
  const builds = {
    base: parent === GOOD ? base : await build(parent),
    candidate: await build(culprit.sha),
  }
  await refuseOverwritten([builds.base, builds.candidate])
  const explanation = await explainSides({ folder, builds, runOptions, set: bisection }, request)
  if (explanation === undefined) return
  Object.assign(bisection, {
    changes: trialChanges(explanation),
    warnings: [...((await conditionsIn(folder)).warnings ?? []), ...explanation.warnings],
  })
  await writeStored(folder, BISECTION_FILE, bisection)
  const report = await bisectionReport(bisection, folder)
  await writeResultPage(join(folder, 'report.html'), () => report)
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
  const { good, range, trees } = await openRange(repositoryFolder, request)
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
    ...(request.error !== undefined && { error: request.error }),
    margin: request.margin,
    looks: lookSchedule(BLOCKS_MIN, request.blocks),
    seed: request.seed ?? stored?.seed ?? randomInt(2 ** 32),
    options: storedOptions(options),
  }
  const bisection = stored ? reopened(stored, range) : newBisection
  refuseChanges(
    bisection.id,
    differences(resumeConditions(bisection), resumeConditions(newBisection)),
  )
  const base = await buildCommit({ ...request, settings }, good)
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
    trees,
  }
}

function metricsOf({ metric, fallbackMetric }: BisectRequest): Metric[] {
  return fallbackMetric ? [metric, fallbackMetric] : [metric]
}

function resumeConditions(bisection: Bisection) {
  const { good, bad, metric, error, margin, looks, seed, options } = bisection
  const blocks = looks.at(-1)
  return {
    good: good.sha,
    bad: bad.sha,
    metric,
    error,
    margin,
    blocks,
    seed,
    ...decisiveOptions(options),
  }
}

/** Measures a commit against GOOD. Returns undefined if interrupted. */
async function measureCommit(
  { request, base, bisection, folder: parent }: Search,
  candidate: Build,
): Promise<StepResult> {
  const { signal, observer } = request
  const { revision } = candidate
  const { commits, looks } = bisection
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
  // Earlier releases stopped a commit's blocks by the rule of a comparison.
  delete set.stopped
  const tracesDir = join(runOptions.tracesDir, bisection.id, id)
  const pairing: Pairing = {
    id: bisection.id,
    set,
    folder,
    tracesDir,
    builds: { base, candidate },
    runOptions,
    isSettled: (measured) => isSettled(measured, bisection),
  }
  for (const look of planLooks(commits.length, looks)) {
    await runBlocks(pairing, look.blocks, request)
    if (signal.aborted) return undefined
    const measured = await readBlocks(pairing)
    const { failures, abandoned } = measured
    if (abandoned !== undefined || isGoodBroken(measured)) {
      const hasFailures = failures.base.failed + failures.candidate.failed > 0
      const blamed = blamedSide(failures) ?? 'both'
      const reason = hasFailures ? failuresText({ ...failures, blamed }) : abandoned
      return { outcome: 'undecided', reason: `${id.slice(0, 8)}: ${reason}` }
    }
    const { step, ...choices } = judgeBlocks(measured, look, bisection, metricsOf(request))
    if (step.verdict === 'undecided' && look.blocks !== looks.at(-1)) continue
    Object.assign(bisection, choices)
    return step
  }
  return undefined
}
