/**
 * `--resume`: turns a stored comparison into a plan, and refuses any change to what it measures. `MeasurementHandle` has already
 * restored its flags, and this adds what the first call chose for itself. Each stage then skips the runs that its folder has.
 */
import { existsSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { describeRevision, type Revision } from '../building/checkout/revision.ts'
import { readCost } from '../cost/cost-store.ts'
import { maskCommand } from '../machine/credentials.ts'
import { refuse } from '../machine/option.ts'
import {
  ableToMeasure,
  type BlockRunOptions,
  decisiveOptions,
  storedOptions,
} from '../measurements/block-run-options.ts'
import { differences, refuseChanges, storable } from '../measurements/experiment/storage.ts'
import { SIDES, type SideName } from '../measurements/side-names.ts'
import { resolveSide } from '../measurements/sides/side.ts'
import { COST_FILE, COST_FOLDER, holding } from '../store/recorded-folders.ts'
import type { SettingsRequest } from '../subjects/settings.ts'
import { type BlockSet, holdsBlocks, storedPlan } from './blocks/block-set.ts'
import { asSizedBefore, beforeSizing, withFastProbes } from './blocks/sizing.ts'
import { noiseKeyOf, refuseTask, revisionsOf } from './new-plan.ts'
import {
  type Criteria,
  criteriaFrom,
  type LaterStage,
  type Plan,
  type Question,
  type Request,
  type Timing,
} from './plan.ts'

type Stored = Pick<Plan, 'id' | 'seed'> & Record<SideName, Revision | undefined>

export async function resumedPlan(asked: Request, folder: string): Promise<Plan> {
  const set = holdsBlocks(folder) ? (await storedPlan(folder, folder)).set : undefined
  const criteria = criteriaFrom(asked.criteria, set?.criteria)
  const question = await storedQuestion(asked, criteria, folder)
  const stored = set ?? (await storedCounts(folder, question))
  const { id, seed } = stored
  const request = set ? withStoredOptions(asked, set) : asked
  const runOptions = ableToMeasure(request.runOptions, criteria.primary)
  const noiseKey = noiseKeyOf({ ...asked, base: asked.base ?? stored.base?.name }, criteria)
  const task = { ...request, question, runOptions, criteria, noiseKey }
  await refuseTask(task, folder)
  const revisions = await storedRevisions(request, stored)
  refuseChanges(id, [
    ...changedSides(stored, revisions),
    ...differences({ seed }, { seed: asked.seed ?? seed }),
  ])
  const timing = set && settledTiming(task, criteria, set)
  return { ...task, ...timing, id, folder, seed, revisions, measuresIdentical: true }
}

/** A comparison keeps the stages that it began with. */
async function storedQuestion(
  request: Request,
  criteria: Criteria,
  folder: string,
): Promise<Question> {
  const { question } = request
  const isCost = holding(COST_FILE)(folder)
  if (question.kind === 'cost' && !isCost)
    refuse('a comparison of runs cannot be resumed with --cost', 'Leave out --resume.')
  if (question.kind === 'cost') return question
  if (question.kind !== 'all')
    return { kind: existsSync(join(folder, COST_FOLDER)) ? 'plain' : 'timed' }
  const timingOf = async (stage: LaterStage): Promise<Timing> => {
    const timing = question.stages[stage]
    if (!holdsBlocks(join(folder, stage))) return timing
    const { set } = await storedPlan(join(folder, stage), folder)
    const runOptions = withStoredWarmup(timing.runOptions, set.options)
    return settledTiming({ ...request, ...timing, runOptions }, criteria, set)
  }
  return {
    ...question,
    stages: { crash: await timingOf('crash'), updates: await timingOf('updates') },
  }
}

/** For `--cost`, and for a plain comparison that was stopped before it planned its blocks. */
async function storedCounts(folder: string, { kind }: Question): Promise<Stored> {
  const { seed, base, candidate } = await readCost(
    kind === 'cost' ? folder : join(folder, COST_FOLDER),
  )
  return { id: basename(resolve(folder)), seed, base: base.revision, candidate: candidate.revision }
}

/** Unless the user names the sides again, a stored commit stays, since its branch may have moved. Installed subjects are looked up again. */
async function storedRevisions(request: Request, stored: Stored): Promise<Plan['revisions']> {
  if (request.base !== undefined) {
    const { base, candidate } = await revisionsOf(request)
    // Saved output gives the same edit another snapshot. The build restores the stored one, or refuses.
    const isSameEdit =
      candidate.commit?.changes !== undefined &&
      isDeepStrictEqual(candidate.commit, stored.candidate?.commit)
    return { base, candidate: (isSameEdit && stored.candidate) || candidate }
  }
  const revisionOf = async (earlier: Revision | undefined): Promise<Revision> =>
    earlier?.commit ? earlier : await resolveSide(request.repositoryFolder, earlier?.name)
  return { base: await revisionOf(stored.base), candidate: await revisionOf(stored.candidate) }
}

function changedSides(stored: Stored, revisions: Plan['revisions']): string[] {
  return SIDES.flatMap((side) => {
    const [before, now] = [stored[side], storable(revisions[side])]
    if (before === undefined || maskCommand(before.checkout) === now.checkout) return []
    return `the ${side} changed from ${describeRevision(before)} to ${describeRevision(now)}`
  })
}

/** The stored blocks keep their options and their looks. */
function settledTiming(request: Request, criteria: Criteria, set: BlockSet): Timing {
  const { limit, settings } = request
  if (limit.kind === 'time' && limit.ms !== undefined && limit.ms !== set.sequential?.budgetMs)
    refuse(
      'the --budget of a measurement cannot change, because a second chance makes false verdicts more likely',
      'Start a new measurement, without --resume.',
    )
  const sizing = set.options['isSized'] ? request.sizing : undefined
  const optionsWith = (chosen: SettingsRequest): BlockRunOptions => {
    const { runOptions } = request
    const unsized =
      sizing && !runOptions.isSized ? beforeSizing(runOptions, sizing, chosen) : runOptions
    return asSizedBefore(unsized, sizing ?? [], set.options)
  }
  const changesIn = (options: BlockRunOptions): string[] =>
    differences(decisiveOptions(set.options), decisiveOptions(storedOptions(options)))
  // The first call took fast probes only if both builds allowed them.
  const [fast, usual] = [
    optionsWith(withFastProbes(request.runOptions, settings)),
    optionsWith(settings),
  ]
  const runOptions = changesIn(usual).length < changesIn(fast).length ? usual : fast
  const blocks = limit.kind === 'blocks' ? limit.count : set.planned
  refuseChanges(set.id, [
    ...differences({ blocks: set.planned }, { blocks }),
    ...changesIn(runOptions),
  ])
  // Other criteria may need more blocks, and so does a measurement that stopped before its verdict.
  const hasEnded =
    set.stopped === 'budget' ||
    (set.stopped !== 'answered' && isDeepStrictEqual(criteriaFrom(set.criteria), criteria))
  const settled = { ...set, stopped: hasEnded ? set.stopped : undefined }
  return { runOptions, sizing, limit, design: { state: 'settled', set: settled } }
}

/** Restores the options that the first call chose for itself. */
export function withStoredOptions(request: Request, set: BlockSet): Request {
  const jobs = request.runOptions.jobs ?? (set.options['jobs'] as BlockRunOptions['jobs'])
  return { ...request, runOptions: withStoredWarmup({ ...request.runOptions, jobs }, set.options) }
}

/** Keeps the default warm-up as the first call chose it. */
export function withStoredWarmup(
  options: BlockRunOptions,
  stored: BlockSet['options'],
): BlockRunOptions {
  if (options.isDefaultWarmup !== true) return options
  return { ...options, warmupMs: Number(stored['warmupMs']), isDefaultWarmup: false }
}
