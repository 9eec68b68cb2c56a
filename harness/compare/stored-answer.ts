/**
 * Decides whether stored results answer a comparison of two commits, so that nothing needs measuring. They must be of the
 * same content and of the same question. Where nothing can be measured, any result of the same content will do.
 */

import { statSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { BLOCKS_MIN } from '../../analysis/compare/metrics/judge.ts'
import { decisionOf } from '../../analysis/compare/report/comparison-verdict.ts'
import { exitCodeUnder } from '../../analysis/judgement/decide.ts'
import { blamedSide } from '../../analysis/judgement/failures/failed-runs.ts'
import { missesChangedCode } from '../../analysis/metrics/program-relation.ts'
import { EXIT_CODES } from '../../analysis/records/exit-codes.ts'
import { thisMachine } from '../machine/doctor/examine.ts'
import { UserError } from '../machine/errors.ts'
import { callgrindAvailability } from '../machine/tools/valgrind.ts'
import type { Revision } from '../measurements/building/revision.ts'
import { storedRequest } from '../measurements/experiment/storage.ts'
import { methodOptions } from '../measurements/options.ts'
import { ADAPTER_FILE, hasAdapter, nearestFolder } from '../subjects/project-folder.ts'
import {
  type BlockSet,
  findMeasuredBlocks,
  type MeasuredBlocks,
  type StoredBlocks,
} from './blocks/block-set.ts'
import { isAsRequested } from './blocks/measure-blocks.ts'
import { readCostStage } from './cost-stage.ts'
import { criteriaFrom, judgeComparison } from './judge-sides.ts'
import type { StagedRequest } from './measure-stages.ts'
import type { RecordedSide } from './named-side.ts'
import { haveCommonSettings, recordedSides } from './sides.ts'
import { sidesOf } from './staged-sides.ts'
import { storedExplanation } from './traced-trials/explain-sides.ts'

const METHOD_FLAGS = [...Object.keys(methodOptions), 'blocks', 'budget', 'serial']

/** The newest finished measurement of these commits for this question, or failing that and with `acceptsAny`, for another. */
export async function storedMeasurement(
  commits: readonly [Revision, Revision],
  request: StagedRequest,
  acceptsAny: boolean,
): Promise<MeasuredBlocks | undefined> {
  const { resultsDir } = request.runOptions
  const answer = await findMeasuredBlocks(
    resultsDir,
    commits,
    async (stored) =>
      isUsable(stored) &&
      (await hasSameQuestion(stored, request)) &&
      !(await lacksCounts(stored.folder)),
  )
  if (answer !== undefined || !acceptsAny) return answer
  return await findMeasuredBlocks(resultsDir, commits, isUsable)
}

function isUsable({ set }: StoredBlocks): boolean {
  return set.criteria?.stage === undefined && !mayHaveRunOthers(set)
}

/**
 * The newest measurement of these commits, if it found a regression under a workload of its own, such as crashes. Timing an idle
 * cluster could not undo that, so it answers a request that names no workload.
 */
export async function storedRegression(
  commits: readonly [Revision, Revision],
  request: StagedRequest,
): Promise<MeasuredBlocks | undefined> {
  const { runOptions, isParticular, criteria, failOn } = request
  if (isParticular) return undefined
  const blocks = await findMeasuredBlocks(runOptions.resultsDir, commits, isUsable)
  if (blocks === undefined) return undefined
  const flags = await flagsOf(blocks.folder)
  if (blocks.options['scenario'] === 'steady' && !flags.some((name) => name in methodOptions))
    return undefined
  const explanation = await storedExplanation(blocks.folder)
  const options = {
    ...runOptions,
    ...criteriaFrom({}, { criteria }),
    seed: blocks.seed,
    explanation,
  }
  // Its runs may be too noisy for the requested margin, which is no reason to refuse a new measurement.
  const judged = await judgeComparison(await sidesOf(blocks), options).catch((error: unknown) => {
    if (!(error instanceof UserError)) throw error
  })
  const exitCode =
    judged && exitCodeUnder(decisionOf(judged.comparison), ['regression', ...(failOn ?? [])])
  return exitCode === EXIT_CODES.failed ? blocks : undefined
}

async function flagsOf(folder: string): Promise<string[]> {
  const stored = await storedRequest(folder).catch(() => undefined)
  return Object.keys(stored?.request ?? {})
}

async function hasSameQuestion(
  { set, folder }: StoredBlocks,
  request: StagedRequest,
): Promise<boolean> {
  if (!isAsRequested(request, set) || set.stopped === 'answered') return false
  if (request.explains && set.isUnexplained) return false
  if (set.lacksValgrind && (await callgrindAvailability(thisMachine())).ok) return false
  // A fixed number of blocks can be judged by any criteria. Any other measurement stopped as soon as its own were decided.
  if (set.sequential && !isDeepStrictEqual(criteriaFrom({}, set), criteriaFrom({}, request)))
    return false
  // Without a flag, the comparison would choose that value for itself, and might count first.
  const given = request.owner?.invocation.input ?? {}
  return (await flagsOf(folder)).every((name) => !METHOD_FLAGS.includes(name) || name in given)
}

/** Whether counting failed or ran out of time. Reusing that would pass a gate again without looking at the cost. */
export async function lacksCounts(folder: string): Promise<boolean> {
  const cost = await readCostStage(folder, undefined)
  return typeof cost === 'string' || cost?.isUnfinished === true
}

/**
 * An adapter that is not committed can change while both commits stay the same. So can a program outside them, and
 * earlier releases did not record what a project's sides ran.
 */
function mayHaveRunOthers({ startedAt, executed, options }: BlockSet): boolean {
  const folder = nearestFolder('.', hasAdapter)
  if (executed === undefined && (folder ?? options['project']) !== undefined) return true
  if (missesChangedCode(executed?.base, executed?.candidate)) return true
  return folder !== undefined && statSync(join(folder, ADAPTER_FILE)).mtime > new Date(startedAt)
}

/** Why the recorded runs of two commits cannot give a verdict, as a clause. Undefined if they can. Both must have runs. */
export function shortcomingOfRuns(
  base: RecordedSide,
  candidate: RecordedSide,
  primary: readonly string[] | undefined,
): string | undefined {
  if (!haveCommonSettings(base, candidate)) return 'have different settings'
  const sides = recordedSides(base, candidate, primary)
  if (sides.failures && blamedSide(sides.failures)) return undefined
  const runs = [sides.base.side.runs, sides.candidate.side.runs]
  if (runs.some(({ length }) => length < BLOCKS_MIN))
    return `are fewer than the ${BLOCKS_MIN} a side that a verdict needs`
  const lacking = primary?.find((id) =>
    runs.flat().every(({ values }) => typeof values[id] !== 'number'),
  )
  return lacking && `have no ${lacking}`
}
