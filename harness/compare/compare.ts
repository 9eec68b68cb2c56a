/**
 * A comparison of two sides, from its request to its report. Stored results join at the rows.
 *
 *     request --> plan --> build --> stages --> rows --> answer --> report
 */
import { randomInt } from 'node:crypto'
import type { ComparisonReportInput } from '../../analysis/compare/report/comparison-report-input.ts'
import { neverStarts, quoteOf } from '../../analysis/judgement/failures/run-failures.ts'
import type { Comparison } from '../../analysis/records/comparison.ts'
import { interrupted, UserError } from '../machine/errors.ts'
import { areIdentical } from '../measurements/sides/identical-builds.ts'
import type { Destinations, WrittenReport } from '../pages/write-report.ts'
import { comparisonFolder } from '../store/comparison-folder.ts'
import { hadConflict, type MeasuredBlocks, readBlocks, storedPlan } from './blocks/block-set.ts'
import { buildSides } from './build-sides.ts'
import { identicalRows } from './identical.ts'
import { type JudgeOptions, judgeSides } from './judge-sides.ts'
import { newPlan } from './new-plan.ts'
import { keepNoiseFloor } from './noise-floor.ts'
import { criteriaFrom, type Plan, type Request } from './plan.ts'
import { resumedPlan } from './resume.ts'
import { type ComparedSides, sidesWithoutRuns } from './sides.ts'
import type { StagedSides } from './stage.ts'
import { answerFor, readSides, STAGES } from './stages.ts'
import { findStored } from './stored-answer.ts'
import { type WrittenComparison, writeComparison, writeOrRescue } from './write-comparison.ts'

export type ComparisonResult = WrittenComparison & {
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
  return await report(await measure(plan, request), request, plan, destinations)
}

/** Builds the sides, and measures the stages of the question. Two builds of one program need none. */
async function measure(plan: Plan, request: Request): Promise<StagedSides> {
  const { question, runOptions, criteria, seed, signal } = plan
  const built = await buildSides(plan)
  if (signal.aborted) throw interrupted('interrupted before anything was measured')
  let sides: StagedSides = sidesWithoutRuns(plan.revisions)
  if (!plan.measuresIdentical && (await areIdentical(built.builds)))
    return { ...sides, rows: await identicalRows({ ...plan, seed: request.seed ?? 0 }, built) }

  await using resources = new AsyncDisposableStack()
  for (const stage of STAGES[question.kind]) {
    const { steady, plan: blocks } = sides
    const ofStage = {
      ...plan,
      built,
      resources,
      deadline: steady?.deadline,
      isSerial: plan.isSerial || hadConflict(steady ?? {}),
      answerFor: (timed: MeasuredBlocks) => answerFor(timed, { ...runOptions, ...criteria, seed }),
    }
    const measured = await stage.measure(ofStage, sides)
    sides = { ...sides, ...(measured ?? (blocks && (await stage.read?.(blocks, sides)))) }
  }
  return sides
}

type Reporting = Pick<Plan, 'folder' | 'seed' | 'criteria'> & Partial<Pick<Plan, 'noiseKey'>>

/** Stored sides get a folder of their own for the report. They have no `noiseKey`, because they may have had other flags. */
async function rereading(sides: ComparedSides, request: Request): Promise<Reporting> {
  const labels = [sides.base.side.label, sides.candidate.side.label]
  const args = [request.base ?? [], request.candidate ?? []].flat()
  return {
    folder: await comparisonFolder(request.runOptions.resultsDir, labels, args),
    seed: request.seed ?? sides.plan?.seed ?? randomInt(2 ** 32),
    criteria: criteriaFrom(request.criteria),
  }
}

async function report(
  sides: StagedSides,
  { runOptions: { resultsDir, tracesDir }, signal }: Request,
  { folder, seed, criteria, noiseKey }: Reporting,
  destinations: Destinations,
): Promise<ComparisonResult> {
  const judged = await judgeSides(sides, folder, { ...criteria, seed, resultsDir, tracesDir })
  const { comparison } = judged
  const { plan: blocks, costFile } = sides
  const isInterrupted = blocks?.outcome === 'interrupted' || signal.aborted
  const noise =
    sides.isSelf && !isInterrupted && !comparison.failures?.blamed
      ? await keepNoiseFloor(resultsDir, comparison, sides.base.side, new Date(), noiseKey)
      : undefined
  const written = costFile
    ? await writeOrRescue(judged, costFile, folder, destinations)
    : await writeComparison(judged, noise, folder, destinations)
  if (!isInterrupted && !costFile?.measurement.isUnfinished) refuseUnstartable(comparison, folder)
  return { ...written, isInterrupted }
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
  const judged = await judgeBlocks(folder, folders)
  const { reportInput, ...written } = await writeComparison(judged, undefined, folder, { html })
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
  const sides = await readSides(await readBlocks({ folder, set }))
  return await judgeSides(sides, folder, {
    ...folders,
    ...criteriaFrom(set.criteria),
    seed: set.seed,
  })
}
