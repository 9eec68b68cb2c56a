/** Measures the builds of two commits or implementations in interleaved blocks. */
import { join } from 'node:path'
import { BLOCKS_MIN } from '../../../analysis/compare/metrics/judge.ts'
import type { StageName } from '../../../analysis/compare/sections/checks.ts'
import { STAGE_LOOKS } from '../../../analysis/compare/sections/judge-metrics.ts'
import { formatDurationShort, plural } from '../../../analysis/formatting/format.ts'
import { UserError } from '../../machine/errors.ts'
import { isParallel, storedOptions, withWarmup } from '../../measurements/block-run-options.ts'
import { announceNetwork } from '../../measurements/building/network-needs.ts'
import { describeRevision } from '../../measurements/building/revision.ts'
import { executedWith } from '../../measurements/building/side-settings.ts'
import { Deadline } from '../../measurements/experiment/deadline.ts'
import { type Context, expectedMs } from '../../measurements/experiment/engine.ts'
import { roughly } from '../../measurements/experiment/progress.ts'
import { pinConditions, storable } from '../../measurements/experiment/storage.ts'
import { SIDES, type SideName } from '../../measurements/side-names.ts'
import { writeStored } from '../../store/json-files.ts'
import { BLOCKS_FILE } from '../../store/recorded-folders.ts'
import { type BuiltSides, checkContracts, isSelfComparison } from '../build-sides.ts'
import { DEFAULT_BLOCKS, type LaterStage, type Plan } from '../plan.ts'
import { type BlockSet, type MeasuredBlocks, mayStopEarly, readBlocks } from './block-set.ts'
import { blockTrials, type Sides } from './block-trials.ts'
import { type Pairing, runBlocks } from './run-blocks.ts'
import { beforeSizing, type Sized, sizeRuns } from './sizing.ts'
import { measuringMs, planWithin } from './stopping.ts'

/** The place of these blocks among the stages of their command. */
export type Turn =
  | {
      readonly kind: 'first'
      /** The time that the command needs afterwards, such as for its untimed trials. Its deadline allows for that. */
      readonly laterMs: (sides: Sides) => number
      readonly lacksValgrind: boolean
      /** Called before the first block, if the clusters of the untimed trials have room beside the timed ones. */
      readonly startUntimed?: (pairing: Pairing, deadline: Deadline | undefined) => Promise<void>
    }
  | { readonly kind: 'later'; readonly stage: LaterStage }

export type Measured = MeasuredBlocks & {
  readonly pairing: Pairing
  readonly spentMs: number
  /** For the rest of the command. Undefined if the number of blocks is fixed, or if they are a later stage. */
  readonly deadline: Deadline | undefined
}

/** A command's deadline leaves at least this much beyond the budget, for a last block that is slower than the others. */
const SLACK_MS_MIN = 20_000

type PreparedSides = Sides &
  Sized & {
    /** Sizing has just run both sides, so they need no warm-up run. */
    readonly isWarm: boolean
    readonly design: Omit<BlockSet, SideName | 'options'>
  }

/** An interruption keeps the finished runs, and makes the outcome `interrupted`. */
export async function measureBlocks(plan: Plan, built: BuiltSides, turn: Turn): Promise<Measured> {
  const { id, folder, observer } = plan
  const note = (text: string): void => observer.note(text)
  const builtAtMs = performance.now()
  const sides = await prepareSides(plan, built, turn)
  const { builds, runOptions, blockMs, isWarm } = sides
  const set: BlockSet = storable({
    ...sides.design,
    base: builds.base.revision,
    candidate: builds.candidate.revision,
    executed: {
      base: executedWith(builds.base, runOptions.protocol),
      candidate: executedWith(builds.candidate, runOptions.protocol),
    },
    options: storedOptions(runOptions),
    settings: settingsOf(builds),
    criteria: { ...plan.criteria, stage: stageOf(plan, turn) },
    isUnexplained: !plan.explains || undefined,
  })
  await pinSides(plan, built)
  const tracesDir = join(runOptions.tracesDir, set.id)
  const pairing = { id, set, folder, tracesDir, builds, runOptions, isWarm }
  const deadline = deadlineFor(plan, turn, sides, builtAtMs)
  const isOpenEnded = deadline && mayStopEarly(set.sequential) && set.blocks.length === 0
  note(
    isOpenEnded
      ? describeOpenPlan(pairing, blockMs, deadline)
      : describePlan(pairing, blockMs, deadline),
  )
  if (set.planned < BLOCKS_MIN) {
    note(`A verdict needs at least ${BLOCKS_MIN} blocks, so the result will be inconclusive.`)
  }
  if (turn.kind === 'first' && sides.hasRoomForUntimed) await turn.startUntimed?.(pairing, deadline)
  const startedAtMs = performance.now()
  if (deadline === undefined) await runBlocks(pairing, set.planned, plan)
  else await runBlocksUntil(deadline, pairing, plan)
  const measured = await readBlocks(pairing)
  if (measured.outcome === 'interrupted') {
    const count = plural(measured.blocks.length, 'block')
    note(`Interrupted after ${count}; to continue: swimbench compare --resume ${id}`)
  }
  return { ...measured, pairing, spentMs: performance.now() - startedAtMs, deadline }
}

function stageOf({ question }: Plan, turn: Turn): StageName | undefined {
  if (question.kind !== 'all') return undefined
  return turn.kind === 'later' ? turn.stage : 'steady'
}

/** Locks the folder and records the programs and their settings. All runs in one folder must share them. */
export async function pinSides(plan: Plan, { builds }: BuiltSides): Promise<void> {
  const { folder, runOptions } = plan
  const programs = Object.fromEntries(
    SIDES.map((side) => [builds[side].revision.name, builds[side].fingerprint]),
  )
  const scenarios = [runOptions.scenario]
  await pinConditions(folder, { programs, settings: { ...settingsOf(builds) }, scenarios }, plan)
}

function settingsOf(builds: Pairing['builds']): BlockSet['settings'] {
  return Object.fromEntries(
    SIDES.flatMap((side) => {
      const { settings, changed = [] } = builds[side]
      return settings === undefined ? [] : [[side, { ...settings, turned: [...changed] }]]
    }),
  )
}

/** A measurement with a time budget has one deadline for the whole command, which counts from the end of the builds. */
function deadlineFor(
  { limit, sizing }: Plan,
  turn: Turn,
  sides: PreparedSides,
  builtAtMs: number,
): Deadline | undefined {
  const { sequential, blocksAtOnce = 1 } = sides.design
  const hasBudget = limit.kind === 'time' && (sizing ?? sequential?.budgetMs) !== undefined
  if (!hasBudget || turn.kind === 'later') return undefined
  const warmUpMs = performance.now() - builtAtMs
  const afterMs = Math.max(SLACK_MS_MIN, 2 * sides.blockMs * blocksAtOnce, turn.laterMs(sides))
  const totalMs =
    warmUpMs + measuringMs(sequential?.budgetMs, sides.runOptions, blocksAtOnce) + afterMs
  return new Deadline(10_000 * Math.ceil(totalMs / 10_000), builtAtMs)
}

/** At the deadline, the blocks under way are dropped, and the measurement ends as if its budget were spent. */
async function runBlocksUntil(
  deadline: Deadline,
  pairing: Pairing,
  context: Context,
): Promise<void> {
  const { set, folder, id } = pairing
  await deadline.limit(context.signal, (signal) =>
    runBlocks(pairing, set.planned, { ...context, signal }),
  )
  if (!deadline.hasPassed || context.signal.aborted || set.abandoned !== undefined) return
  if (set.blocks.length === 0) {
    throw new UserError(`no block was finished within ${roughly(deadline.totalMs)}`, {
      suggestion: `Stop other work on this machine, and continue with --resume ${id}. With --blocks, a comparison has no time limit.`,
    })
  }
  set.stopped ??= 'budget'
  await writeStored(folder, BLOCKS_FILE, set)
}

/** Checks that the sides can be measured, and settles the design if it is open. */
async function prepareSides(
  plan: Plan,
  { builds, settings }: BuiltSides,
  turn: Turn,
): Promise<PreparedSides> {
  const { design, observer, criteria } = plan
  const programs = SIDES.map((side) => builds[side].program)
  await announceNetwork(programs, plan, plan.question.kind === 'all')
  const sizing = design.state === 'open' ? plan.sizing : undefined
  const unsized = sizing ? beforeSizing(plan.runOptions, sizing, settings) : plan.runOptions
  const asked = { builds, runOptions: withWarmup(unsized, programs, (text) => observer.note(text)) }
  if (turn.kind === 'first') await checkContracts(asked, plan.signal)
  const sized = sizing
    ? await sizeRuns(asked, sizing, criteria.primary ?? [], plan, true)
    : withoutSizing(asked)
  const sides = { ...sized, builds, isWarm: sizing !== undefined }
  return {
    ...sides,
    design: design.state === 'settled' ? design.set : newDesign(plan, turn, sides),
  }
}

function withoutSizing(sides: Sides): Sized {
  const { runOptions } = sides
  const blockMs = expectedMs(blockTrials(sides, 1, 0).flat()) / (runOptions.isDuet ? 2 : 1)
  return {
    runOptions,
    blockMs,
    blockMsMin: blockMs,
    blocksAtOnce: 1,
    warmUps: [],
    hasRoomForUntimed: false,
    reusable: undefined,
  }
}

function newDesign(plan: Plan, turn: Turn, sides: Sides & Sized): PreparedSides['design'] {
  const { blocksAtOnce, warmUps, reusable } = sides
  return {
    schemaVersion: 1,
    id: turn.kind === 'later' ? turn.stage : plan.id,
    startedAt: new Date().toISOString(),
    seed: plan.seed,
    ...looksOf(plan, stageOf(plan, turn), sides),
    ...(blocksAtOnce > 1 && { blocksAtOnce }),
    ...(turn.kind === 'first' && turn.lacksValgrind && { lacksValgrind: true }),
    ...(warmUps.length > 0 && { warmUps }),
    ...(reusable && { sizing: reusable }),
    blocks: [],
  }
}

/** Scenarios with faults have long runs, and keep the default number of blocks unless the user sets a budget. */
function looksOf(
  { limit, sizing }: Plan,
  stage: StageName | undefined,
  sides: Sides & Sized,
): Pick<BlockSet, 'planned' | 'sequential'> {
  if (limit.kind === 'blocks') return { planned: limit.count }
  if (stage === undefined && (sizing !== undefined || limit.ms !== undefined)) {
    // The clock ends a comparison, so its plan must not run out first. An A/A test makes all of its blocks.
    const isSelf = isSelfComparison(sides)
    const blockMs = isSelf ? sides.blockMs : sides.blockMsMin
    return planWithin(limit.ms, blockMs, isSelf, sides.blocksAtOnce)
  }
  const looks = stage ? STAGE_LOOKS[stage] : [DEFAULT_BLOCKS]
  return { planned: Math.max(...looks), sequential: { looks, budgetMs: limit.ms } }
}

/** Most comparisons end at their first look, so its time says more than the number of planned blocks. */
function describeOpenPlan(
  { set, runOptions }: Pairing,
  blockMs: number,
  deadline: Deadline,
): string {
  if (runOptions.ignoresJoins)
    return `Starting both sides a few more times, to rule out chance (${set.id}).`
  const [firstLook = set.planned] = set.sequential?.looks ?? []
  const sides = SIDES.map((side) => describeRevision(set[side])).join(' against ')
  return `Timing ${sides}, in blocks of one run each. A clear change shows in about ${roughly(firstLook * blockMs)}, and the command takes at most ${roughly(deadline.totalMs)} in all (seed ${set.seed}; ${set.id}).`
}

function describePlan(pairing: Pairing, blockMs: number, deadline: Deadline | undefined): string {
  const { planned, blocks, seed, base, candidate, id, sequential, blocksAtOnce = 1 } = pairing.set
  const limitPrefix = mayStopEarly(sequential) ? 'at most ' : ''
  const names = [describeRevision(base), describeRevision(candidate)]
  const sidesText = names[0] === names[1] ? `${names[0]} against itself` : names.join(' against ')
  const progress = blocks.length === 0 ? '' : `${blocks.length} of `
  const time = roughly(
    Math.min(
      blockMs * (planned - blocks.length),
      Math.max(BLOCKS_MIN * blockMs, sequential?.budgetMs ?? Infinity),
    ),
  )
  const runDuration = formatDurationShort(pairing.runOptions.durationMs / 1000)
  const estimate = isParallel(pairing.runOptions)
    ? `in parallel (about ${time} if serial)`
    : `about ${time}`
  const pace = [
    ...(blocksAtOnce > 1 && planned > 1
      ? [`${Math.min(blocksAtOnce, planned)} blocks at a time`]
      : []),
    deadline ? `at most ${roughly(deadline.totalMs)} in all` : estimate,
  ].join(', ')
  const runs = `two ${pairing.runOptions.isDuet ? 'simultaneous ' : ''}runs of ${runDuration}`
  return `${sidesText}: ${progress}${limitPrefix}${plural(planned, 'block')} of ${runs}, ${pace}; seed ${seed}; ${id}`
}
