/** `swimbench compare` with two sides: finds or measures their runs, judges them, and writes the report. */

import { randomInt } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { ComparisonReportInput } from '../../analysis/compare/report/comparison-report-input.ts'
import { neverStarts, quoteOf } from '../../analysis/judgement/failures/run-failures.ts'
import { usualMetrics } from '../../analysis/metrics/catalogue.ts'
import type { Comparison } from '../../analysis/records/comparison.ts'
import { amongOf } from '../cost/cost-cluster.ts'
import { interrupted, UserError } from '../machine/errors.ts'
import { refuse } from '../machine/option.ts'
import { ableToMeasure, refuseParallel } from '../measurements/block-run-options.ts'
import { areIdentical } from '../measurements/building/identical-builds.ts'
import { isBuildable, resolveSide } from '../measurements/building/side.ts'
import type { Destinations, WrittenReport } from '../pages/write-report.ts'
import { findScenario } from '../run/scenarios/find-scenario.ts'
import { comparisonFolder } from '../store/recorded-folders.ts'
import { newId } from '../store/run-id.ts'
import { implementationNamed } from '../subjects/registry.ts'
import { holdsBlocks, readBlocks, storedPlan } from './blocks/block-set.ts'
import { buildSides, type MeasureRequest, withStoredPlan } from './blocks/measure-blocks.ts'
import { buildForCost } from './cost-question.ts'
import { storedBeginning } from './cost-stage.ts'
import { identicalReportInput } from './identical.ts'
import { type Criteria, criteriaFrom, type JudgeOptions, judgeSides } from './judge-sides.ts'
import {
  type Built,
  measureStages,
  type StagedRequest,
  type StagedSides,
} from './measure-stages.ts'
import {
  type CommitSide,
  isCommit,
  type NamedSide,
  refuseSame,
  refuseSameCommit,
  sideNamed,
} from './named-side.ts'
import { keepNoiseFloor } from './noise-floor.ts'
import { refuseRequest, requestDigest } from './refuse-request.ts'
import { reportCost } from './report-cost.ts'
import { sidesOfFile } from './samples/file-sides.ts'
import { sampleSides } from './samples/sample-sides.ts'
import { recordedSides } from './sides.ts'
import { sidesOf } from './staged-sides.ts'
import { shortcomingOfRuns, storedMeasurement, storedRegression } from './stored-answer.ts'
import { storedExplanation } from './traced-trials/explain-sides.ts'
import { writeComparison } from './write-comparison.ts'

export type CompareRequest = Omit<StagedRequest, 'resumed' | 'criteria'> & {
  /** `needed`: unless stored results answer the question. */
  readonly measure: 'always' | 'needed' | 'never'
  /** An id, a unique prefix, `latest` or a folder. */
  readonly resumeFrom?: string | undefined
  /** The value of `--by`, for tables. */
  readonly by?: string | undefined
}

export type ComparisonResult = WrittenReport & {
  readonly reportInput: ComparisonReportInput
  /** There are fewer blocks than planned, or the untimed trials were cut short. */
  readonly isInterrupted: boolean
}

/** The sides were not measured, because they are the same program. */
type IdenticalSides = { readonly identical: Built }

export async function compare(
  requested: CompareRequest,
  requestedCriteria: Criteria,
  destinations: Destinations,
): Promise<ComparisonResult> {
  const { resultsDir, tracesDir } = requested.runOptions
  // `--cost` has no plan of blocks to restore.
  const resumeFrom = requested.cost ? undefined : requested.resumeFrom
  const begun = resumeFrom === undefined ? undefined : await storedBeginning(resumeFrom)
  const resumed =
    resumeFrom === undefined || begun ? undefined : await storedPlan(resumeFrom, resultsDir)
  const request =
    resumed === undefined ? { ...requested, begun } : withStoredPlan(requested, resumed)
  const criteria = {
    ...criteriaFrom(requestedCriteria, resumed?.set),
    ...(request.stages && { stage: 'steady' as const }),
  }
  await refuseParallel(request.runOptions, {
    metrics: criteria.primary,
    isNormalized: criteria.normalizeBy !== 'none',
    hasLivePage: request.observer.spectator !== undefined,
  })
  const runOptions = ableToMeasure(request.runOptions, criteria.primary)
  const found = await findSides({ ...request, runOptions, criteria })
  if ('identical' in found) {
    const reportInput = await judgeIdentical(found.identical, { ...request, runOptions }, criteria)
    const folder = found.identical.forCost?.folder ?? join(resultsDir, newId('compare'))
    const written = await writeComparison(reportInput, undefined, folder, destinations)
    return { ...written, reportInput, isInterrupted: false }
  }
  if ('counted' in found) {
    const { file, folder } = found.counted
    const report = await reportCost(found.counted, criteria.margin, destinations)
    const isInterrupted = request.signal.aborted
    if (!isInterrupted && !file.measurement.isUnfinished)
      refuseUnstartable(report.reportInput.comparison, folder)
    return { ...report, isInterrupted }
  }
  const { sides, blocks, ...located } = found
  const labels = [sides.base.side.label, sides.candidate.side.label]
  const folder = located.folder ?? comparisonFolder(resultsDir, labels)
  const seed = request.seed ?? blocks?.seed ?? randomInt(2 ** 32)
  const explanation = located.explanation ?? (blocks && (await storedExplanation(blocks.folder)))
  const judgeOptions = {
    ...criteria,
    seed,
    resultsDir,
    tracesDir,
    explanation,
    needsProof: request.needsProof,
  }
  const judged = await judgeSides(sides, folder, judgeOptions)
  const reportInput = { ...judged, profiles: located.picture ?? judged.profiles }
  const isInterrupted = blocks?.outcome === 'interrupted' || request.signal.aborted
  // A stored A/A test that is only read again may have been measured with other flags.
  const digest =
    located.folder &&
    requestDigest({
      ...requested,
      runOptions: ableToMeasure(requested.runOptions, criteria.primary),
      resumed,
      criteria,
    })
  const noise =
    sides.isSelf && !isInterrupted && !reportInput.comparison.failures?.blamed
      ? await keepNoiseFloor(
          resultsDir,
          reportInput.comparison,
          sides.base.side,
          new Date(),
          digest,
        )
      : undefined
  const written = await writeComparison(reportInput, noise, folder, destinations)
  if (!isInterrupted) refuseUnstartable(reportInput.comparison, folder)
  return { ...written, reportInput, isInterrupted }
}

/** The result has the fields that a measurement of the same question would have. */
async function judgeIdentical(
  { builds, forCost }: Built,
  { runOptions, seed = 0, stages }: CompareRequest,
  criteria: Pick<JudgeOptions, 'margin' | 'primary'>,
): Promise<ComparisonReportInput> {
  const { margin } = criteria
  if (forCost) {
    const { setup } = forCost
    const reportInput = identicalReportInput(builds, { margin, seed: setup.seed })
    const cost = { members: setup.members, among: amongOf(setup), phases: [], functions: [] }
    return { ...reportInput, comparison: { ...reportInput.comparison, cost } }
  }
  const { crashMs } = await findScenario(runOptions.scenario)
  const primary = criteria.primary ?? usualMetrics(crashMs !== undefined, !!runOptions.updates)
  return identicalReportInput(builds, { margin, primary, seed, hasSections: !!stages })
}

/** If neither side ever formed a cluster, the command or the adapter is probably wrong, and the advice says how. */
function refuseUnstartable({ failures, reason }: Comparison, folder: string): void {
  const counts = failures ? [failures.base, failures.candidate] : []
  if (!reason || !counts.every(neverStarts) || counts.length === 0) return
  const advice = counts.find(({ example }) => example?.advice)?.example?.advice ?? []
  throw new UserError([reason, ...quoteOf(counts)].join('\n'), {
    suggestion: [advice, `The report is in ${folder}`].flat().join('\n'),
  })
}

type Folders = Pick<JudgeOptions, 'resultsDir' | 'tracesDir'>

/** Reports on the finished blocks of a comparison that was killed before it wrote its result. */
export async function reportBlocks(
  folder: string,
  folders: Folders,
  html: string | undefined,
): Promise<WrittenReport & { readonly summary: Comparison }> {
  const reportInput = await judgeBlocks(folder, folders)
  const written = await writeComparison(reportInput, undefined, folder, { html })
  return { ...written, summary: reportInput.comparison }
}

/** Judges the stored blocks of a comparison, and writes nothing. */
export async function judgeBlocks(
  folder: string,
  folders: Folders,
): Promise<ComparisonReportInput> {
  const { set } = await storedPlan(folder, folders.resultsDir)
  if (set.blocks.length === 0) {
    throw new UserError(`${set.id} has no finished block`, {
      suggestion: `Continue it: swimbench compare --resume ${set.id}`,
    })
  }
  const sides = await sidesOf(await readBlocks({ folder, set }))
  const explanation = await storedExplanation(folder)
  const judgeOptions = { ...folders, ...criteriaFrom({}, set), seed: set.seed, explanation }
  return await judgeSides(sides, folder, judgeOptions)
}

async function findSides(
  request: CompareRequest & MeasureRequest,
): Promise<StagedSides | IdenticalSides> {
  const { base, candidate, measure, runOptions } = request
  const { resultsDir } = runOptions
  if (request.resumeFrom !== undefined) return measureNow(request)
  if (base === undefined) refuse('compare needs a base')
  const isInstalled = [base, candidate ?? ''].some((name) => implementationNamed(name))
  if (measure === 'always' || (isInstalled && measure !== 'never')) return measureNow(request)
  const path = existsSync(base) ? base : join(resultsDir, base)
  if (candidate === undefined && holdsBlocks(path)) {
    const blocks = await readBlocks(await storedPlan(path, resultsDir))
    return { sides: await sidesOf(blocks), blocks }
  }
  const places = {
    resultsDir,
    repository: process.cwd(),
    acceptsUnknownChanges: measure === 'never',
    by: request.by,
  }
  const one = await sideNamed(base, places)
  if (one.kind === 'samples' && candidate === undefined)
    return { sides: sampleSides(sidesOfFile(one.samples)) }
  const other = await sideNamed(candidate, places)
  if (isCommit(one) && isCommit(other)) return await findCommits(one, other, request)
  refuseSame(one, other)
  return fromRecorded(one, other, request)
}

/** Prefers an earlier measurement, then recorded runs, and measures if neither answers the question. */
async function findCommits(
  base: CommitSide,
  candidate: CommitSide,
  request: CompareRequest & MeasureRequest,
): Promise<StagedSides | IdenticalSides> {
  const { measure, observer, isParticular, criteria } = request
  // A project that has been measured only through flags or `run` gives no way to build its commits.
  const mayMeasure = measure !== 'never' && (isParticular || isBuildable(process.cwd()))
  const commits = [base.revision, candidate.revision] as const
  const regression = await storedRegression(commits, request)
  const blocks = regression ?? (await storedMeasurement(commits, request, !mayMeasure))
  if (blocks !== undefined) {
    const reason = regression ? ', which had other flags and found a regression' : ''
    observer.note(`Reusing the measurement ${blocks.id}${reason}; use --measure to measure again.`)
    return { sides: await sidesOf(blocks), blocks }
  }
  refuseSame(base, candidate)
  const haveRuns = base.runs.length > 0 && candidate.runs.length > 0
  if (!haveRuns && measure !== 'never') return await measureNow(request)
  if (!mayMeasure) return fromRecorded(base, candidate, request)
  const shortcoming = isParticular
    ? 'may not have the given flags'
    : shortcomingOfRuns(base, candidate, criteria?.primary)
  if (shortcoming === undefined) return fromRecorded(base, candidate, request)
  observer.note(`Measuring, because the recorded runs ${shortcoming}.`)
  return await measureNow(request)
}

function fromRecorded(
  base: NamedSide,
  candidate: NamedSide,
  { measure, criteria }: CompareRequest & MeasureRequest,
): StagedSides {
  const empty = [base, candidate].filter(isCommit).find(({ runs }) => runs.length === 0)
  if (empty === undefined) return { sides: recordedSides(base, candidate, criteria?.primary) }
  const edit = empty.revision.commit?.dirty ? ' as it is now' : ''
  throw new UserError(`there are no recorded runs of ${empty.label}${edit}`, {
    suggestion:
      measure === 'never'
        ? 'Omit --no-measure to measure both sides now.'
        : 'Name two commits to measure them now, or record runs first with swimbench run.',
  })
}

async function measureNow(
  request: CompareRequest & MeasureRequest,
): Promise<StagedSides | IdenticalSides> {
  const { base, candidate, budget, resumeFrom } = request
  const built = await build(request)
  if (request.signal.aborted) throw interrupted('interrupted before anything was measured')
  // An A/A test, --blocks and --resume ask for measurements, whatever the programs.
  const mayAnswerAtOnce = base !== candidate && budget !== undefined && !resumeFrom
  if (mayAnswerAtOnce && (await areIdentical(built.builds))) return { identical: built }
  return await measureStages(request, built)
}

async function build(request: CompareRequest & MeasureRequest): Promise<Built> {
  const { base, candidate, cost, resumeFrom, repositoryFolder = process.cwd() } = request
  if (cost) {
    const forCost = await buildForCost(request, cost, resumeFrom)
    return { builds: forCost.setup.builds, forCost }
  }
  await refuseRequest(request)
  // The same name twice asks for an A/A test. Two names for one commit are a mistake.
  if (base !== candidate && request.resumed === undefined) {
    refuseSameCommit(
      await resolveSide(repositoryFolder, base),
      await resolveSide(repositoryFolder, candidate),
    )
  }
  return await buildSides(request)
}
