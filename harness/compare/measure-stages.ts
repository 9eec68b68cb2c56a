/**
 * Measures a comparison as a list of stages. Each stores its runs in the comparison's folder, and continues with them when it
 * is resumed.
 */

import { randomInt } from 'node:crypto'
import { existsSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { needsTracing } from '../../analysis/compare/judgement/counted-stage.ts'
import { interimText } from '../../analysis/compare/report/comparison-verdict.ts'
import type { StageName } from '../../analysis/compare/sections/checks.ts'
import { outweighsMedian } from '../../analysis/compare/tail/tail-row.ts'
import { costMetricNamed } from '../../analysis/cost/metrics/cost-metrics.ts'
import { isCandidateBroken } from '../../analysis/judgement/failures/failed-runs.ts'
import type { Explanation } from '../../analysis/records/explanation.ts'
import type { ProfileDiff } from '../../analysis/stacks/diff-profiles.ts'
import { interrupted } from '../machine/errors.ts'
import { withinDeadline } from '../measurements/experiment/deadline.ts'
import { refuseChanges } from '../measurements/experiment/storage.ts'
import { COST_FOLDER } from '../store/recorded-folders.ts'
import { newId } from '../store/run-id.ts'
import { isComplete, type MeasuredBlocks } from './blocks/block-set.ts'
import {
  type Begun,
  type BuiltSides,
  changedSides,
  type Measured,
  type MeasureRequest,
  measureBlocks,
  pinSides,
} from './blocks/measure-blocks.ts'
import type { Pairing } from './blocks/run-blocks.ts'
import { hadConflict } from './blocks/warm-up.ts'
import {
  type BuiltForCost,
  type CostQuestion,
  type CountedSides,
  countForVerdict,
} from './cost-question.ts'
import { canCountQuickly, checkValgrind, countFirst, countForGate } from './cost-stage.ts'
import { followLeaks } from './follow-leaks.ts'
import { criteriaFrom, judgeComparison } from './judge-sides.ts'
import { settleReports } from './settle-reports.ts'
import type { ComparedSides } from './sides.ts'
import { sidesOf, untimedSides } from './staged-sides.ts'
import {
  ALL_BUDGET_MS,
  laterStagesMs,
  measureLaterStages,
  STEADY_SHARE,
  type StageRequests,
  toExplain,
} from './stages.ts'
import { explainingMs, explainSides } from './traced-trials/explain-sides.ts'

export type StagedRequest = MeasureRequest & {
  readonly failOn?: readonly string[]
  readonly needsProof?: boolean
  /** The user has named no question, so the cost is counted first where that is quick. */
  readonly isPlain?: boolean
  /** Set by `--all`. The request itself describes the steady stage, and `budget` is that of all stages. */
  readonly stages?: StageRequests | undefined
  /** Set by `--cost`. `blocks` and `budget` are then those of the counted runs. */
  readonly cost?: CostQuestion | undefined
}

/** `--cost` chooses its cluster while it builds, because the settings of the builds depend on it. */
export type Built = BuiltSides & { readonly forCost?: BuiltForCost }

/** `folder` is set if the runs were measured just now, and the report belongs beside them. */
export type LocatedSides = {
  readonly sides: ComparedSides
  readonly folder?: string
  readonly blocks?: MeasuredBlocks
  /** Set if untimed trials were run just now. */
  readonly explanation?: Explanation | undefined
  /** The flame graph of a change that was counted just now. */
  readonly picture?: ProfileDiff | undefined
}

export type StagedSides = LocatedSides | { readonly counted: CountedSides }

/** What the stages so far have found. */
type Progress = Pick<LocatedSides, 'explanation' | 'picture'> & {
  readonly request: StagedRequest
  readonly built: Built
  /** Set if the counts give the verdict. */
  readonly counted?: CountedSides
  /** Set once a block has been timed. */
  readonly blocks?: Measured
  readonly pairings: Partial<Record<StageName, Pairing>>
}

type Stage = (progress: Progress) => Promise<Partial<Progress>>

/** Of all cores. */
const LIGHT_MEMBER_SHARE = 0.005

const PLAIN: readonly Stage[] = [checkReports, count, time, trace]
/** Stored blocks check that the request is unchanged. Counts that ran out of time continue only after that. */
const PLAIN_WITH_BLOCKS: readonly Stage[] = [checkReports, time, count, trace]
const NAMED_QUESTION: readonly Stage[] = [checkReports, time, trace]
const COST: readonly Stage[] = [countAlone]
const ALL: readonly Stage[] = [checkReports, time, timeCrashesAndUpdates, soak, countLast, trace]

export async function measureStages(request: StagedRequest, built: Built): Promise<StagedSides> {
  let progress: Progress = { request, built, pairings: {} }
  for (const stage of stagesOf(request)) progress = { ...progress, ...(await stage(progress)) }
  const { blocks, counted, explanation, picture } = progress
  if (counted) return { counted }
  if (blocks)
    return { sides: await sidesOf(blocks), folder: blocks.folder, blocks, explanation, picture }
  const { begun, runOptions } = progress.request
  const sides = begun && (await untimedSides(begun, built, runOptions.project))
  if (begun && sides) return { sides, folder: begun.folder, picture }
  throw interrupted('interrupted before a block was finished: there is nothing to compare yet')
}

/** A resumed measurement keeps the stages that it began with. */
function stagesOf({ stages, cost, isPlain, resumed, begun }: StagedRequest): readonly Stage[] {
  if (stages) return ALL
  if (cost) return COST
  if (resumed)
    return existsSync(join(resumed.folder, COST_FOLDER)) ? PLAIN_WITH_BLOCKS : NAMED_QUESTION
  return isPlain || begun ? PLAIN : NAMED_QUESTION
}

async function checkReports({ request, built }: Progress): Promise<Partial<Progress>> {
  await settleReports(built, request, request.stages !== undefined)
  return {}
}

async function countAlone({ request, built }: Progress): Promise<Partial<Progress>> {
  if (!built.forCost) return {}
  return { counted: await countForVerdict(built.forCost, request, request.explains === true) }
}

async function count({ request, built }: Progress): Promise<Partial<Progress>> {
  if (request.begun) refuseOtherCommits(request.begun, built)
  if (request.signal.aborted || !(await canCountQuickly(built, request))) return {}
  if (!(await checkValgrind(request))) return { request: { ...request, lacksValgrind: true } }
  const begun = request.begun ?? beginningOf(request, built)
  await pinSides(begun.folder, built.builds, request)
  const picture = await countFirst(begun, request, request.explains === true)
  return { request: { ...request, begun }, picture }
}

function refuseOtherCommits(begun: Begun, { builds }: BuiltSides): void {
  const now = { base: builds.base.revision, candidate: builds.candidate.revision }
  refuseChanges(begun.id, changedSides(begun, now))
}

function beginningOf({ resumed, seed, runOptions }: StagedRequest, { builds }: BuiltSides): Begun {
  if (resumed) return { ...resumed.set, folder: resumed.folder }
  const id = newId('compare')
  return {
    id,
    folder: join(runOptions.resultsDir, id),
    seed: seed ?? randomInt(2 ** 32),
    base: builds.base.revision,
    candidate: builds.candidate.revision,
  }
}

async function time({ request, built }: Progress): Promise<Partial<Progress>> {
  const { stages, budget, begun, signal } = request
  const budgetMs = budget?.ms ?? ALL_BUDGET_MS
  const timing: MeasureRequest = {
    ...request,
    ...(stages && budget && { budget: { ms: STEADY_SHARE * budgetMs } }),
    laterMs: (sides) =>
      (stages ? laterStagesMs(sides, budgetMs) : 0) +
      (request.explains ? explainingMs(sides, request) : 0),
  }
  if (begun && signal.aborted) return {}
  const blocks = await measureBlocks(timing, built).catch((error: unknown) => {
    // An interrupted warm-up throws, which must not cost the counts their report.
    if (begun && signal.aborted) return undefined
    throw error
  })
  if (blocks === undefined || blocks.blocks.length === 0) return {}
  const isSerial = request.isSerial || hadConflict(blocks.warmUps)
  return {
    request: { ...request, isSerial, deadline: blocks.deadline },
    blocks,
    pairings: { steady: blocks.pairing },
  }
}

async function timeCrashesAndUpdates({
  request,
  blocks,
  pairings,
}: Progress): Promise<Partial<Progress>> {
  const { stages, budget } = request
  if (!blocks || !stages) return {}
  const leftMs = (budget?.ms ?? ALL_BUDGET_MS) - blocks.spentMs
  const later = await withinDeadline(request, (limited) =>
    measureLaterStages(blocks, limited, stages, leftMs),
  )
  return { pairings: { ...pairings, ...later } }
}

async function soak({ request, blocks, pairings }: Progress): Promise<Partial<Progress>> {
  if (blocks) await withinDeadline(request, (limited) => followLeaks(blocks, pairings, limited))
  return {}
}

async function countLast({ request, blocks }: Progress): Promise<Partial<Progress>> {
  if (blocks)
    await withinDeadline(request, (limited) =>
      countForGate(blocks, limited, request.explains === true),
    )
  return {}
}

async function trace({ request, blocks, pairings }: Progress): Promise<Partial<Progress>> {
  if (!request.explains || blocks?.outcome !== 'complete' || blocks.abandoned) return {}
  if (!blocks.blocks.some(isComplete) || isCandidateBroken(blocks.failures)) return {}
  const sides = await sidesOf(blocks)
  const judgeOptions = {
    ...request.runOptions,
    needsProof: request.needsProof,
    ...criteriaFrom({}, blocks),
    seed: blocks.seed,
  }
  const { comparison, counts } = await judgeComparison(sides, judgeOptions)
  const timed = (comparison.changes ?? []).filter(({ name }) => !costMetricNamed(name))
  if (comparison.flaws?.some(({ kind }) => kind === 'shared-file')) return {}
  // A count cannot say in which part of a round trip a few probes are slow.
  const hasSlowRow = comparison.extraRows?.some(({ verdict }) => verdict === 'regression')
  const isSteadyOpen = hasSlowRow || !counts || needsTracing(counts, timed)
  const ofSections = sides.all && toExplain(sides.all.stages, pairings)
  const isAnswered = sides.all && comparison.verdict === 'regression'
  const pairing = ofSections ?? (isSteadyOpen && !isAnswered ? blocks.pairing : undefined)
  if (pairing === undefined) return {}
  // If all probes are slower, an ordinary profile shows why.
  const tail =
    pairing === blocks.pairing && outweighsMedian(comparison) ? comparison.tail : undefined
  const hasTimedRegression = hasSlowRow || comparison.verdict === 'regression'
  const leakTrials = hasTimedRegression ? 'never' : whenToSeekLeaks(blocks)
  request.observer.note(interimText(comparison))
  return {
    explanation: await explainSides(
      { ...pairing, folder: blocks.folder, tail, leakTrials },
      request,
    ),
  }
}

/** Frequent collections multiply a member's CPU use. Beside the traced clusters, busy members would overload the machine. */
function whenToSeekLeaks({ blocks }: MeasuredBlocks): 'beside' | 'afterwards' {
  const coresMax = LIGHT_MEMBER_SHARE * availableParallelism()
  const isBusy = blocks.some(({ candidate }) => (candidate?.cpu.perAgent ?? 0) > coresMax)
  return isBusy ? 'afterwards' : 'beside'
}
