/**
 * Decides whether stored results answer a comparison, so that nothing needs measuring. They must be of the
 * same content and of the same question. Where nothing can be measured, any result of the same content will do.
 */

import { existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { BLOCKS_MIN } from '../../analysis/compare/metrics/judge.ts'
import { blamedSide } from '../../analysis/judgement/failures/failed-runs.ts'
import { missesChangedCode } from '../../analysis/metrics/program-relation.ts'
import type { Decision } from '../../analysis/records/decision.ts'
import type { Revision } from '../building/checkout/revision.ts'
import { changedSurroundings, hasGainedRights } from '../building/identity/surroundings.ts'
import { thisMachine } from '../machine/doctor/examine.ts'
import { UserError } from '../machine/errors.ts'
import { refuse } from '../machine/option.ts'
import { allowance } from '../machine/rights/this-process.ts'
import { callgrindAvailability } from '../machine/tools/valgrind.ts'
import { onlyOnce } from '../machine/wait.ts'
import { decisiveOptions, storedOptions } from '../measurements/block-run-options.ts'
import { differences, storedInvocation } from '../measurements/experiment/storage.ts'
import { methodOptions } from '../measurements/options.ts'
import { SIDES } from '../measurements/side-names.ts'
import { isBuildable, projectAt } from '../measurements/sides/side.ts'
import { ADAPTER_FILE, hasAdapter, nearestFolder } from '../subjects/project-folder.ts'
import { implementationNamed } from '../subjects/registry.ts'
import {
  type BlockSet,
  findMeasuredBlocks,
  holdsBlocks,
  type MeasuredBlocks,
  readBlocks,
  type StoredBlocks,
  storedPlan,
} from './blocks/block-set.ts'
import { asSizedBefore, beforeSizing, withFastProbes } from './blocks/sizing.ts'
import { buildSides } from './build-sides.ts'
import { readCostStage } from './cost-stage.ts'
import { type JudgeOptions, judgeComparison } from './judge-sides.ts'
import {
  type CommitSide,
  isCommit,
  type NamedSide,
  type RecordedSide,
  refuseSame,
  sideNamed,
} from './named-side.ts'
import { criteriaFrom, DEFAULT_BLOCKS, type Request } from './plan.ts'
import { sidesOfFile } from './samples/file-sides.ts'
import { sampleSides } from './samples/sample-sides.ts'
import { type ComparedSides, haveCommonSettings, recordedSides } from './sides.ts'
import { type LocatedSides, locatedSides } from './staged-sides.ts'

const METHOD_FLAGS = [...Object.keys(methodOptions), 'blocks', 'budget', 'serial']

/** Returns undefined if the sides must be measured. */
export async function findStored(request: Request): Promise<LocatedSides | undefined> {
  const { base, candidate, measure, runOptions } = request
  const { resultsDir } = runOptions
  if (base === undefined) refuse('compare needs a base')
  const isInstalled = [base, candidate ?? ''].some((name) => implementationNamed(name))
  if (measure === 'always' || (isInstalled && measure !== 'never')) return undefined
  const path = existsSync(base) ? base : join(resultsDir, base)
  if (candidate === undefined && holdsBlocks(path)) {
    const blocks = await readBlocks(await storedPlan(path, resultsDir))
    return await locatedSides(blocks)
  }
  const places = {
    resultsDir,
    repository: request.repositoryFolder,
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

/** Prefers an earlier measurement to recorded runs. */
async function findCommits(
  base: CommitSide,
  candidate: CommitSide,
  request: Request,
): Promise<LocatedSides | undefined> {
  const { measure, observer, isParticular, criteria } = request
  // A project that has been measured only through flags or `run` gives no way to build its commits.
  const mayMeasure = measure !== 'never' && (isParticular || isBuildable(request.repositoryFolder))
  const commits = [base.revision, candidate.revision] as const
  const regression = await storedRegression(commits, request, mayMeasure)
  const blocks = regression ?? (await storedMeasurement(commits, request, !mayMeasure))
  if (blocks !== undefined) {
    const reason = regression ? ', which had other flags and found a regression' : ''
    observer.note(`Reusing the measurement ${blocks.id}${reason}; use --measure to measure again.`)
    return await locatedSides(blocks)
  }
  refuseSame(base, candidate)
  const haveRuns = base.runs.length > 0 && candidate.runs.length > 0
  if (!haveRuns && measure !== 'never') return undefined
  if (!mayMeasure) return fromRecorded(base, candidate, request)
  const shortcoming = isParticular
    ? 'may not have the given flags'
    : await shortcomingOfRuns(base, candidate, { ...request.runOptions, ...criteriaFrom(criteria) })
  if (shortcoming === undefined) return fromRecorded(base, candidate, request)
  observer.note(`Measuring, because the recorded runs ${shortcoming}.`)
  return undefined
}

function fromRecorded(
  base: NamedSide,
  candidate: NamedSide,
  { measure, criteria }: Request,
): LocatedSides {
  const empty = [base, candidate].filter(isCommit).find(({ runs }) => runs.length === 0)
  if (empty === undefined) return { sides: recordedSides(base, candidate, criteria.primary) }
  const edit = empty.revision.commit?.dirty ? ' as it is now' : ''
  throw new UserError(`there are no recorded runs of ${empty.label}${edit}`, {
    suggestion:
      measure === 'never'
        ? 'Omit --no-measure to measure both sides now.'
        : 'Name two commits to measure them now, or record runs first with swimbench run.',
  })
}

/** The newest finished measurement of these commits for this question, or failing that and with `acceptsAny`, for another. */
async function storedMeasurement(
  commits: readonly [Revision, Revision],
  request: Request,
  acceptsAny: boolean,
): Promise<MeasuredBlocks | undefined> {
  const { resultsDir } = request.runOptions
  const changes: string[] = []
  const built = onlyOnce(() => contentsOfBuilds(commits, request))
  const isCurrent = async (set: BlockSet): Promise<boolean> => {
    const change = await changeSince(set, request, built)
    if (change !== undefined) changes.push(change)
    return change === undefined
  }
  const answer = await findMeasuredBlocks(
    resultsDir,
    commits,
    async (stored) =>
      isUsable(stored) &&
      (await hasSameQuestion(stored, request)) &&
      !(await lacksCounts(stored.folder)) &&
      (acceptsAny || (await isCurrent(stored.set))),
  )
  if (answer === undefined && !acceptsAny && changes.length > 0)
    request.observer.note(`Measuring again, because ${changes[0]}.`)
  if (acceptsAny) return answer ?? (await findMeasuredBlocks(resultsDir, commits, isUsable))
  // If neither side ever ran, the cause may have been the machine's, such as a port in use.
  const hasRun = answer?.blocks.some((block) => block.base ?? block.candidate)
  return hasRun || (answer && blamedSide(answer.failures)) ? answer : undefined
}

/** Why a measurement does not stand for one made now, as a clause. The sides are built only if nothing else speaks against it. */
async function changeSince(
  { executed }: BlockSet,
  { repositoryFolder, runOptions: { project } }: Request,
  built: () => Promise<(string | undefined)[]>,
): Promise<string | undefined> {
  const sides = SIDES.map((side) => executed?.[side])
  const change = await changedSurroundings(sides, repositoryFolder, project)
  if (change !== undefined) return `${change} has changed`
  if (await hasGainedRights(sides)) return 'this machine now allows more instruments'
  // A built-in subject is identified by its commit and its surroundings.
  if ((await projectAt(repositoryFolder, project)) === undefined) return undefined
  const contents = sides.map((side) => side?.content)
  return isDeepStrictEqual(contents, await built()) ? undefined : 'the builds give other programs'
}

/** If the sides have to be measured after all, the measurement uses these builds. */
async function contentsOfBuilds(
  [base, candidate]: readonly [Revision, Revision],
  request: Request,
): Promise<(string | undefined)[]> {
  const { builds } = await buildSides({ ...request, revisions: { base, candidate } })
  return SIDES.map((side) => builds[side].executed?.content)
}

function isUsable({ set }: StoredBlocks): boolean {
  return set.criteria?.stage === undefined && !mayHaveRunOthers(set)
}

/**
 * The newest measurement of these commits, if it found a regression under a workload of its own, such as crashes. Timing an idle
 * cluster could not undo that, so it answers a request that names no workload.
 */
async function storedRegression(
  commits: readonly [Revision, Revision],
  request: Request,
  mayMeasure: boolean,
): Promise<MeasuredBlocks | undefined> {
  const { runOptions, isParticular, criteria } = request
  if (isParticular) return undefined
  const blocks = await findMeasuredBlocks(runOptions.resultsDir, commits, isUsable)
  if (blocks === undefined) return undefined
  if (mayMeasure && (await hasGainedRights(Object.values(blocks.executed ?? {})))) return undefined
  const flags = await flagsOf(blocks.folder)
  if (flags === undefined) return undefined
  if (blocks.options['scenario'] === 'steady' && !flags.some((name) => name in methodOptions))
    return undefined
  const { sides, explanation } = await locatedSides(blocks)
  const options = {
    ...runOptions,
    ...criteriaFrom(criteria),
    seed: blocks.seed,
    explanation,
  }
  return (await markOf(sides, options)) === 'bad' ? blocks : undefined
}

/** Undefined if another release made the measurement. */
async function flagsOf(folder: string): Promise<string[] | undefined> {
  const stored = await storedInvocation(folder).catch(() => undefined)
  return stored && Object.keys(stored.input)
}

async function hasSameQuestion({ set, folder }: StoredBlocks, request: Request): Promise<boolean> {
  if (!isAsRequested(request, set) || set.stopped === 'answered') return false
  if (request.explains && set.isUnexplained) return false

  if (set.lacksValgrind && (await callgrindAvailability(thisMachine())).ok) return false
  // A fixed number of blocks can be judged by any criteria. Any other measurement stopped as soon as its own were decided.
  if (
    set.sequential &&
    !isDeepStrictEqual(criteriaFrom(set.criteria), criteriaFrom(request.criteria))
  )
    return false
  // Without a flag, the comparison would choose that value for itself, and might count first.
  const given = request.owner?.invocation.input ?? {}
  const flags = await flagsOf(folder)
  return flags?.every((name) => !METHOD_FLAGS.includes(name) || name in given) ?? false
}

/** Whether a stored measurement was made as the request asks, with at least as many blocks or as much time. */
export function isAsRequested(request: Request, set: BlockSet): boolean {
  const { options, sequential, planned } = set
  const { limit, settings } = request
  const sizing = options['isSized'] ? request.sizing : undefined
  const requestedOptions = sizing
    ? asSizedBefore(
        beforeSizing(request.runOptions, sizing, withFastProbes(request.runOptions, settings)),
        sizing,
        options,
      )
    : request.runOptions
  const expectedOptions = { ...decisiveOptions(storedOptions(requestedOptions)) }
  if (requestedOptions.isDefaultWarmup)
    expectedOptions['warmupMs'] = Math.max(requestedOptions.warmupMs, Number(options['warmupMs']))
  if (differences(decisiveOptions(options), expectedOptions).length > 0) return false
  if (limit.kind === 'blocks') return planned >= limit.count && sequential?.alpha === undefined
  return limit.ms === undefined
    ? planned >= DEFAULT_BLOCKS
    : (sequential?.budgetMs ?? 0) >= limit.ms
}

/** Whether counting failed or ran out of time. Reusing that would pass a gate again without looking at the cost. */
export async function lacksCounts(folder: string): Promise<boolean> {
  const cost = await readCostStage(folder, undefined)
  return typeof cost === 'string' || cost?.isUnfinished === true
}

/** An adapter that is not committed can change while both commits stay the same. So can a program outside them. */
function mayHaveRunOthers({ startedAt, executed }: BlockSet): boolean {
  const folder = nearestFolder('.', hasAdapter)
  if (missesChangedCode(executed?.base, executed?.candidate)) return true
  return folder !== undefined && statSync(join(folder, ADAPTER_FILE)).mtime > new Date(startedAt)
}

export type StoredQuestion = Omit<JudgeOptions, 'seed'>

/** Why the recorded runs of two commits give no verdict, as a clause. Undefined if they give one. */
export async function shortcomingOfRuns(
  base: RecordedSide,
  candidate: RecordedSide,
  question: StoredQuestion,
): Promise<string | undefined> {
  if (base.runs.length === 0 || candidate.runs.length === 0) return 'lack a side'
  if (!haveCommonSettings(base, candidate)) return 'have different settings'
  const wereBlind = [...base.runs, ...candidate.runs].some(
    ({ record }) => record.measuredUnder?.loopback === 'uncaptured',
  )
  if (wereBlind && (await allowance()).may.packets) return 'were made without capturing packets'
  const sides = recordedSides(base, candidate, question.primary)
  if (sides.failures && blamedSide(sides.failures) === 'candidate') return undefined
  if (Math.min(sides.base.side.runs.length, sides.candidate.side.runs.length) < BLOCKS_MIN)
    return `are fewer than the ${BLOCKS_MIN} a side that a verdict needs`
  return (await markOf(sides, { ...question, seed: 0 })) === 'attention'
    ? 'give no verdict'
    : undefined
}

/** Stored runs may be too noisy for the requested margin, which is no reason to refuse a new measurement. */
async function markOf(sides: ComparedSides, options: JudgeOptions): Promise<Decision['mark']> {
  try {
    return (await judgeComparison(sides, options)).ruling.mark
  } catch (error) {
    if (error instanceof UserError) return 'attention'
    throw error
  }
}
