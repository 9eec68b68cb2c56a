/**
 * Finds the commit that changed a metric: BAD is measured against GOOD, then a binary search follows. Each commit gets
 * a few blocks, and more while the result is undecided.
 */

import { randomInt } from 'node:crypto'
import { basename, dirname, join } from 'node:path'
import { bisectionDocument } from '../../analysis/bisect/bisection-document.ts'
import { lookSchedule } from '../../analysis/bisect/decide.ts'
import { soughtFailure } from '../../analysis/bisect/failure-search.ts'
import { CommitGraph, GOOD } from '../../analysis/bisect/graph.ts'
import { profileDiffOf } from '../../analysis/compare/changes/function-changes.ts'
import { trialChanges } from '../../analysis/compare/changes/trial-changes.ts'
import { unjudgedRequests } from '../../analysis/compare/judgement/replies.ts'
import { BLOCKS_MIN } from '../../analysis/compare/metrics/judge.ts'
import { withCause } from '../../analysis/compare/tail/tail-cause.ts'
import type { Document } from '../../analysis/documents/document.ts'
import { blamedSide, failuresText } from '../../analysis/judgement/failures/failed-runs.ts'
import { preventsProfiling } from '../../analysis/judgement/failures/run-failures.ts'
import { commonFindings } from '../../analysis/judgement/findings/common-findings.ts'
import { denyingIn } from '../../analysis/judgement/findings/use-of-run.ts'
import { includesBacklog, isFrom, type Metric } from '../../analysis/metrics/catalogue.ts'
import { assumptionsIn } from '../../analysis/metrics/latency/rtt-assumptions.ts'
import type { Bisection } from '../../analysis/records/bisection.ts'
import type { InvalidRuns } from '../../analysis/records/cpu-delay.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import { TAIL_METRIC } from '../../analysis/records/tail.ts'
import type { Revision } from '../building/checkout/revision.ts'
import {
  type BlockSet,
  comparedRuns,
  hadConflict,
  holdsBlocks,
  type MeasuredBlock,
  readBlocks,
  type StoredBlocks,
  storedPlan,
} from '../compare/blocks/block-set.ts'
import { measureFirstRound } from '../compare/blocks/first-round.ts'
import { BlockRunner } from '../compare/blocks/run-blocks.ts'
import { asSizedBefore, beforeSizing, withFastProbes } from '../compare/blocks/sizing.ts'
import { shortageWarnings } from '../compare/measured-sides.ts'
import { withStoredWarmup } from '../compare/resume.ts'
import { idleMark, ratesAssuming } from '../compare/scope-marks.ts'
import { explainSides, storedExplanation } from '../compare/traced-trials/explain-sides.ts'
import { requireWritableFolder } from '../machine/files/writable.ts'
import {
  type BlockRunOptions,
  decisiveOptions,
  type Sizing,
  storedOptions,
  withWarmup,
} from '../measurements/block-run-options.ts'
import type { Context } from '../measurements/experiment/engine.ts'
import { differences, refuseChanges } from '../measurements/experiment/storage.ts'
import { seedOf } from '../measurements/experiment/trial.ts'
import { proveWithBase } from '../measurements/sides/base-recipe.ts'
import { checkContract } from '../measurements/sides/check-contract.ts'
import { announceNetwork, requireNetworkOfRuns } from '../measurements/sides/network-needs.ts'
import { type Build, buildSide, refuseOverwritten } from '../measurements/sides/side.ts'
import { writeResultPage } from '../pages/write-report.ts'
import { clusterNeeds, refuseSetup } from '../run/scenarios/planned-scenario.ts'
import { BISECTION_FILE, findMeasurement, recordedFolders } from '../store/recorded-folders.ts'
import type { SettingsRequest } from '../subjects/settings.ts'
import { isGoodBroken, isSettled, judgeBlocks } from './judge-blocks.ts'
import {
  commitOf,
  driveBisection,
  type Measurer,
  type OpenedRange,
  revisionOf,
  storeBisection,
} from './search-commits.ts'

export type BisectRequest = Context & {
  /** Default: the working directory. */
  readonly repositoryFolder?: string
  /** The most blocks for one commit. */
  readonly blocks: number
  readonly runOptions: BlockRunOptions
  readonly sizing?: Sizing | undefined
  readonly settings?: SettingsRequest | undefined
  readonly isSerial?: boolean | undefined
  readonly seed?: number | undefined
  /** Git refs. */
  readonly good: string
  readonly bad: string
  readonly metric: Metric
  /** The metric to bisect instead, if GOOD and BAD differ in it and not in `metric`. */
  readonly fallbackMetric?: Metric
  /** Follows the share of slow probes: `always` instead of `metric`, or as a `fallback` for it. */
  readonly followsTail?: 'always' | 'fallback'
  /** A signature of `record.errors`, which is then followed instead of a metric or a failure. */
  readonly error?: string | undefined
  /** The smallest change that matters, as a fraction. */
  readonly margin: number
  /** An id, a unique prefix, `latest` or a folder. */
  readonly resumeFrom?: string | undefined
  /** Whether to run untimed trials of the commit that is found. */
  readonly explains?: boolean
}

type Search = Measurer & { readonly request: BisectRequest }

/** An interruption keeps what was measured, and makes the outcome `interrupted`. */
export async function bisect(request: BisectRequest): Promise<Bisection> {
  await refuseSetup(request.runOptions)
  await requireWritableFolder(request.runOptions.tracesDir)
  const {
    resumeFrom,
    runOptions: { resultsDir },
  } = request
  const resumed = resumeFrom
    ? await findMeasurement(resumeFrom, resultsDir, BISECTION_FILE)
    : undefined
  const search = await driveBisection(request, { resultsDir, resumed }, (range) =>
    openSearch(request, range),
  )
  if (request.explains) await explainCulprit(search, search.folder)
  return search.bisection
}

async function buildCommit(request: BisectRequest, revision: Revision): Promise<Build> {
  const { repositoryFolder = process.cwd(), runOptions, signal, observer, settings } = request
  const needs = await clusterNeeds(runOptions)
  const building = {
    signal,
    observer,
    needs,
    project: runOptions.project,
    isRemote: Boolean(runOptions.hosts),
  }
  return await buildSide(repositoryFolder, revision, building, settings)
}

/** Compares the culprit with its first parent, because the commits since GOOD may have changed other things. */
async function explainCulprit(
  { request, good: base, bisection }: Search,
  folder: string,
): Promise<void> {
  const { runOptions, signal } = request
  const { culprit, tail } = bisection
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
  const isSerial = request.isSerial || (await stepsIn(folder)).some(({ set }) => hadConflict(set))
  const explanation = await explainSides(
    { folder, builds, runOptions, set: bisection, tail },
    { ...request, isSerial },
  )
  if (explanation === undefined || request.signal.aborted) return
  Object.assign(bisection, {
    ...(tail && { tail: withCause(tail, explanation) }),
    changes: ratesAssuming(trialChanges(explanation), bisection.rttAssumptions),
    warnings: [
      ...((await conditionsIn(folder, bisection)).warnings ?? []),
      ...explanation.warnings,
    ],
  })
  await storeBisection(folder, bisection)
  const report = await bisectionReport(bisection, folder)
  await writeResultPage(join(folder, 'report.html'), () => report)
}

/** The report of a bisection, with the flame graph of the culprit if it was profiled. */
export async function bisectionReport(bisection: Bisection, folder: string): Promise<Document> {
  const explanation = await storedExplanation(folder)
  return bisectionDocument(bisection, explanation && profileDiffOf(explanation))
}

async function stepsIn(folder: string): Promise<StoredBlocks[]> {
  const commits = await recordedFolders(folder, holdsBlocks)
  return await Promise.all(commits.map((commit) => storedPlan(join(folder, commit), folder)))
}

/** The runs that were discarded, and those that count despite a CPU shortage or an unfinished cost, over all steps. */
async function conditionsIn(
  folder: string,
  { metric, steps }: Bisection,
): Promise<Pick<Bisection, 'invalidRuns' | 'warnings' | 'isIdle' | 'rttAssumptions'>> {
  const measured = await Promise.all((await stepsIn(folder)).map(readBlocks))
  const total = (kind: keyof InvalidRuns): number =>
    measured.reduce((sum, { invalidRuns }) => sum + invalidRuns[kind], 0)
  const invalidRuns = { cpuShortage: total('cpuShortage'), notConverged: total('notConverged') }
  const blocks = measured.flatMap((one) => one.blocks)
  const warnings = [...shortageWarnings({ blocks }), ...findingsOfRuns(blocks, metric)]
  // A commit may only seem to behave like GOOD because its slow probes were not timed.
  const [unjudged] = measured
    .filter(({ candidate }) =>
      steps.some(({ sha, verdict }) => sha === candidate.checkout && verdict === 'good'),
    )
    .flatMap((one) => unjudgedRequests(comparedRuns(one.blocks)))
  if (unjudged && isFrom(metric, 'rtt')) warnings.push(unjudged)
  const rttAssumptions = assumptionsIn(Object.values(comparedRuns(blocks)).flat())
  return {
    invalidRuns,
    ...(rttAssumptions.length > 0 && { rttAssumptions }),
    ...idleMark(blocks.flatMap(({ base }) => base ?? [])),
    ...(warnings.length > 0 && { warnings }),
  }
}

/** An unfinished cost matters only to a metric that includes the backlog. */
function findingsOfRuns(blocks: readonly MeasuredBlock[], metric: string): Finding[] {
  const runs = Object.values(comparedRuns(blocks)).flat()
  const findings = commonFindings(runs.map((record) => denyingIn(record, 'bisect')))
  return findings.filter(({ code }) => code !== 'cost-unfinished' || includesBacklog(metric))
}

/** Checks the plan against the stored one, if any, and builds GOOD. */
async function openSearch(
  request: BisectRequest,
  { good, range, stored }: OpenedRange,
): Promise<Search> {
  const { signal, observer } = request
  const note = (text: string): void => observer.note(text)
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
    metric: followedMetric(request, stored),
    ...(request.error !== undefined && { error: request.error }),
    margin: request.margin,
    looks: lookSchedule(BLOCKS_MIN, request.blocks),
    seed: request.seed ?? stored?.seed ?? randomInt(2 ** 32),
    options: storedOptions(options),
  }
  const bisection = stored ?? newBisection
  refuseChanges(
    bisection.id,
    differences(resumeConditions(bisection), resumeConditions(newBisection)),
  )
  await requireNetworkOfRuns([good], options, request)
  const base = await buildCommit({ ...request, settings }, good)
  await announceNetwork([base.program], { ...request, runOptions: options })
  const needsEvents = !sizing || !!options.updates || !!options.peers
  await proveWithBase([base], { ...request, runOptions: options }, { needsEvents })
  const runOptions = withWarmup(options, [base.program], note)
  await checkContract(base, runOptions, signal)
  bisection.options = storedOptions(runOptions)
  const programs = { [runOptions.project?.start ?? 'GOOD']: base.fingerprint }
  const { isDefaultWarmup } = request.runOptions
  const search: Search = {
    request: { ...request, settings, sizing, runOptions: { ...runOptions, isDefaultWarmup } },
    bisection,
    pinned: { programs, settings: { ...base.settings }, scenarios: [runOptions.scenario] },
    good: base,
    build: (revision) => buildCommit(search.request, revision),
    prepare: (build, folder) => prepareCommit(search, build, folder),
    conditions: (folder) => conditionsIn(folder, bisection),
  }
  return search
}

/** A resumed search keeps the fallback that it has turned to. */
function followedMetric(request: BisectRequest, stored: Bisection | undefined): string {
  const { followsTail, metric } = request
  if (followsTail === 'always' || (followsTail && stored?.metric === TAIL_METRIC))
    return TAIL_METRIC
  if (followsTail && stored?.requestKinds) return stored.metric
  return (metricsOf(request).find(({ id }) => id === stored?.metric) ?? metric).id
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

async function prepareCommit(
  { request, good: base, bisection }: Search,
  candidate: Build,
  folder: string,
): ReturnType<Measurer['prepare']> {
  const { signal, observer, sizing } = request
  const { revision } = candidate
  const id = basename(folder)
  const stored = holdsBlocks(folder) ? (await storedPlan(folder, dirname(folder))).set : undefined
  // A commit may need a longer warm-up than GOOD. Both sides of its blocks then get that.
  const runOptions = stored
    ? asSizedBefore(
        withStoredWarmup(request.runOptions, stored.options),
        sizing ?? [],
        stored.options,
      )
    : withWarmup(request.runOptions, [candidate.program], (text) => observer.note(text))
  await checkContract(candidate, runOptions, signal)
  const set: BlockSet = stored ?? {
    schemaVersion: 1,
    id,
    startedAt: new Date().toISOString(),
    // Gives the blocks of each commit their own order.
    seed: seedOf(bisection.seed, Number.parseInt(id.slice(0, 6), 16)),
    planned: bisection.looks.at(-1) ?? 0,
    base: base.revision,
    candidate: revision,
    options: storedOptions(runOptions),
    blocks: [],
  }
  const tracesDir = join(runOptions.tracesDir, bisection.id, id)
  const draft = {
    id: bisection.id,
    set,
    folder,
    tracesDir,
    builds: { base, candidate },
    runOptions,
  }
  // The first step chooses what all others follow.
  const ignoresTail = bisection.steps.length > 0 && bisection.metric === 'rtt.p50'
  const fitting = sizing && { sizing, metrics: [request.metric.id], ignoresTail }
  const [blocksMax = 1] = bisection.looks
  const first =
    fitting && set.blocks.length === 0
      ? await measureFirstRound(draft, { ...fitting, blocksMax, mayStop: true }, request)
      : undefined
  const runner = new BlockRunner(first?.pairing ?? draft, request, {
    fitting,
    isSettled: (measured) => isSettled(measured, bisection),
  })
  if (first) await runner.takeFirst(first)
  return async (look, isLast) => {
    await runner.runUpTo(look.blocks)
    if (signal.aborted) return undefined
    const measured = await readBlocks(draft)
    const { failures, abandoned } = measured
    if (abandoned !== undefined || isGoodBroken(measured)) {
      const hasFailures = failures.base.failed + failures.candidate.failed > 0
      const blamed = blamedSide(failures) ?? 'both'
      const reason = hasFailures ? failuresText({ ...failures, blamed }) : abandoned
      return { outcome: 'undecided', reason: `${id.slice(0, 8)}: ${reason}` }
    }
    const { step, ...choices } = judgeBlocks(
      measured,
      look,
      bisection,
      metricsOf(request),
      request.followsTail === 'fallback',
    )
    if (step.verdict !== 'undecided' || isLast) Object.assign(bisection, choices)
    return step
  }
}
