/**
 * A comparison of two sides, from its request to its report:
 *
 *     stored result -------------------------------------+
 *     plan --> build --> same program? --> measureStages +--> judgeSides --> writeComparison
 */
import { randomInt } from 'node:crypto'
import type { ComparisonReportInput } from '../../analysis/compare/report/comparison-report-input.ts'
import { neverStarts, quoteOf } from '../../analysis/judgement/failures/run-failures.ts'
import type { Comparison } from '../../analysis/records/comparison.ts'
import { interrupted, UserError } from '../machine/errors.ts'
import { areIdentical } from '../measurements/sides/identical-builds.ts'
import type { Destinations, WrittenReport } from '../pages/write-report.ts'
import { comparisonFolder } from '../store/comparison-folder.ts'
import { readBlocks, storedPlan } from './blocks/block-set.ts'
import { buildSides } from './build-sides.ts'
import { type BuiltForCost, buildForCost, countForVerdict } from './cost-question.ts'
import { identicalReportInput } from './identical.ts'
import { type JudgeOptions, judgeSides } from './judge-sides.ts'
import { measureStages } from './measure-stages.ts'
import { newPlan } from './new-plan.ts'
import { keepNoiseFloor } from './noise-floor.ts'
import { criteriaFrom, type Plan, type Request } from './plan.ts'
import { costReportInput, writeCost } from './report-cost.ts'
import { resumedPlan } from './resume.ts'
import { type LocatedSides, locatedSides } from './staged-sides.ts'
import { findStored } from './stored-answer.ts'
import { writeComparison } from './write-comparison.ts'

export type ComparisonResult = WrittenReport & {
  readonly reportInput: ComparisonReportInput
  /** There are fewer blocks than planned, or the untimed trials were cut short. */
  readonly isInterrupted: boolean
}

/** `resumedFolder` is that of `--resume`. */
export async function compare(
  request: Request,
  destinations: Destinations,
  resumedFolder: string | undefined,
): Promise<ComparisonResult> {
  const stored = resumedFolder ? undefined : await findStored(request)
  if (stored) return await report(stored, request, await rereading(stored, request), destinations)

  const plan = resumedFolder ? await resumedPlan(request, resumedFolder) : await newPlan(request)
  const { question, folder, signal } = plan
  const built =
    question.kind === 'cost' ? await buildForCost(plan, question) : await buildSides(plan)
  if (signal.aborted) throw interrupted('interrupted before anything was measured')
  if (!plan.measuresIdentical && (await areIdentical(built.builds))) {
    const reportInput = await identicalReportInput({ ...plan, seed: request.seed ?? 0 }, built)
    const written = await writeComparison(reportInput, undefined, folder, destinations)
    return { ...written, reportInput, isInterrupted: false }
  }
  if ('setup' in built) return await compareCost(plan, built, destinations)
  return await report(await measureStages(plan, built), request, plan, destinations)
}

type Reporting = Pick<Plan, 'folder' | 'seed' | 'criteria'> & Partial<Pick<Plan, 'noiseKey'>>

/** Stored sides get a folder of their own for the report. They have no `noiseKey`, because they may have had other flags. */
async function rereading({ sides, blocks }: LocatedSides, request: Request): Promise<Reporting> {
  const labels = [sides.base.side.label, sides.candidate.side.label]
  const args = [request.base ?? [], request.candidate ?? []].flat()
  return {
    folder: await comparisonFolder(request.runOptions.resultsDir, labels, args),
    seed: request.seed ?? blocks?.seed ?? randomInt(2 ** 32),
    criteria: criteriaFrom(request.criteria),
  }
}

async function report(
  { sides, blocks, explanation, picture }: LocatedSides,
  { runOptions, signal }: Request,
  { folder, seed, criteria, noiseKey }: Reporting,
  destinations: Destinations,
): Promise<ComparisonResult> {
  const { resultsDir, tracesDir } = runOptions
  const options = { ...criteria, seed, resultsDir, tracesDir, explanation }
  const judged = await judgeSides(sides, folder, options)
  const { comparison } = judged
  const reportInput = { ...judged, profiles: picture ?? judged.profiles }
  const isInterrupted = blocks?.outcome === 'interrupted' || signal.aborted
  const noise =
    sides.isSelf && !isInterrupted && !comparison.failures?.blamed
      ? await keepNoiseFloor(resultsDir, comparison, sides.base.side, new Date(), noiseKey)
      : undefined
  const written = await writeComparison(reportInput, noise, folder, destinations)
  if (!isInterrupted) refuseUnstartable(comparison, folder)
  return { ...written, reportInput, isInterrupted }
}

async function compareCost(
  plan: Plan,
  { setup, bisectFlags }: BuiltForCost,
  destinations: Destinations,
): Promise<ComparisonResult> {
  const { id, folder, criteria, signal } = plan
  const { file, picture } = await countForVerdict(plan, setup)
  const reporting = { margin: criteria.margin, bisectFlags }
  const reportInput = costReportInput(file.measurement, picture, setup, reporting, id)
  const written = await writeCost(file, reportInput, folder, destinations)
  if (!signal.aborted && !file.measurement.isUnfinished)
    refuseUnstartable(reportInput.comparison, folder)
  return { ...written, isInterrupted: signal.aborted }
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
  const { sides, explanation } = await locatedSides(await readBlocks({ folder, set }))
  const judgeOptions = { ...folders, ...criteriaFrom(set.criteria), seed: set.seed, explanation }
  return await judgeSides(sides, folder, judgeOptions)
}
