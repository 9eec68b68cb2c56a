/** Measures the builds of two commits or implementations in interleaved blocks. */
import { join } from 'node:path'
import { BLOCKS_MIN } from '../../../analysis/compare/metrics/judge.ts'
import type { StageName } from '../../../analysis/compare/sections/checks.ts'
import { STAGE_LOOKS } from '../../../analysis/compare/sections/judge-metrics.ts'
import { formatDurationShort, plural } from '../../../analysis/formatting/format.ts'
import { describeRevision } from '../../building/checkout/revision.ts'
import { UserError } from '../../machine/errors.ts'
import { isParallel, storedOptions, withWarmup } from '../../measurements/block-run-options.ts'
import { Deadline } from '../../measurements/experiment/deadline.ts'
import { type Context, expectedMs, SETUP_MS } from '../../measurements/experiment/engine.ts'
import { roughly } from '../../measurements/experiment/progress.ts'
import { pinConditions, storable } from '../../measurements/experiment/storage.ts'
import { SIDES, type SideName } from '../../measurements/side-names.ts'
import { announceNetwork } from '../../measurements/sides/network-needs.ts'
import { executedWith } from '../../measurements/sides/side-settings.ts'
import { writeStored } from '../../store/json-files.ts'
import { BLOCKS_FILE } from '../../store/recorded-folders.ts'
import { type BuiltSides, checkContracts, isSelfComparison } from '../build-sides.ts'
import { DEFAULT_BLOCKS, type LaterStage, type Plan } from '../plan.ts'
import {
  type BlockSet,
  isShort,
  type MeasuredBlocks,
  mayStopEarly,
  readBlocks,
} from './block-set.ts'
import { blockTrials, type Sides } from './block-trials.ts'
import { measureFirstRound } from './first-round.ts'
import { type Bystander, type Pairing, recordsOf } from './round.ts'
import { BlockRunner, type RunnerOptions } from './run-blocks.ts'
import { beforeSizing, keptFootprint, runsMsOf } from './sizing.ts'
import { measuringMs, planWithin, type Spacing } from './stopping.ts'

/** The place of these blocks among the stages of their command. */
export type Turn =
  | {
      readonly kind: 'first'
      readonly bystander?: Bystander | undefined
      readonly answerOf: RunnerOptions['answerOf']
      /** The time that the command needs afterwards, such as for its untimed trials. Its deadline allows for that. */
      readonly laterMs: (sides: Sides) => number
    }
  | { readonly kind: 'later'; readonly stage: LaterStage }

export type Measured = MeasuredBlocks & {
  readonly pairing: Pairing
  readonly spentMs: number
  /** For the rest of the command. Undefined if the number of blocks is fixed, or if they are a later stage. */
  readonly deadline: Deadline | undefined
}

/** A command's deadline leaves at least this much beyond the budget, for a last round that is slower than the others. */
const SLACK_MS_MIN = 20_000

/** An interruption keeps the finished runs, and makes the outcome `interrupted`. */
export async function measureBlocks(plan: Plan, built: BuiltSides, turn: Turn): Promise<Measured> {
  const { id, sizing, criteria, observer } = plan
  const builtAtMs = performance.now()
  const draft = await openPairing(plan, built, turn)
  const { set } = draft
  const startedAtMs = performance.now()
  const fitting = draft.runOptions.isSized &&
    sizing && { sizing, metrics: criteria.primary ?? [], isShort: isShort(set) }
  const { sequential } = set
  const isTimeLimited = sequential !== undefined && stageOf(plan, turn) === undefined
  const announce = (sides: Pairing, atOnce: number): void =>
    observer.note(describePlan(sides, atOnce))
  const request = {
    blocksMax: isTimeLimited ? Number.POSITIVE_INFINITY : (sequential?.looks[0] ?? set.planned),
    announce,
    bystander: turn.kind === 'first' ? turn.bystander : undefined,
    footprint: keptFootprint(draft),
    mayStop: isTimeLimited && mayStopEarly(sequential),
  }
  const first =
    fitting && set.blocks.length === 0
      ? await measureFirstRound(draft, { ...fitting, ...request }, plan)
      : undefined
  const pairing = first?.pairing ?? draft
  const answerOf = turn.kind === 'first' ? turn.answerOf : undefined
  const runner = new BlockRunner(pairing, plan, { fitting, answerOf })
  const { blocksAtOnce = 1 } = set
  // The first round's pace, and not its result, settles how many blocks the budget allows.
  const firstRound = first ? recordsOf(first).length / SIDES.length : 0
  const replan = (): void => {
    const blockMs = runner.roundMs / blocksAtOnce
    Object.assign(
      set,
      planWithin(sequential?.budgetMs, blockMs, spacingOf(plan, draft), blocksAtOnce, firstRound),
    )
  }
  if (first) await runner.takeFirst(first, isTimeLimited && firstRound > 0 ? replan : undefined)
  else announce(pairing, blocksAtOnce)
  const { roundMs } = runner
  const deadline = deadlineFor(plan, turn, pairing, roundMs, builtAtMs)
  if (deadline && runner.needsMore && !isShort(set))
    observer.note(
      `A round takes about ${roughly(runner.lastRoundMs)}, and the command at most ${roughly(deadline.totalMs)} in all.`,
    )
  if (deadline === undefined) await runner.runUpTo(set.planned)
  else await runUntil(deadline, runner, pairing, plan)
  const measured = await readBlocks(pairing)
  if (measured.outcome === 'interrupted' && measured.blocks.length > 0) {
    const count = plural(measured.blocks.length, 'block')
    observer.note(`Interrupted after ${count}; to continue: swimbench compare --resume ${id}`)
  }
  return { ...measured, pairing, spentMs: performance.now() - startedAtMs, deadline }
}

/** Checks that the sides can be measured, and stores their plan. */
async function openPairing(plan: Plan, built: BuiltSides, turn: Turn): Promise<Pairing> {
  const { id, folder, design, observer } = plan
  const { builds, settings } = built
  const programs = SIDES.map((side) => builds[side].program)
  await announceNetwork(programs, plan, plan.question.kind === 'all')
  const sizing = design.state === 'open' ? plan.sizing : undefined
  const unsized = sizing ? beforeSizing(plan.runOptions, sizing, settings) : plan.runOptions
  const runOptions = withWarmup(unsized, programs, (text) => observer.note(text))
  if (turn.kind === 'first') await checkContracts({ builds, runOptions }, plan.signal)
  const set: BlockSet = storable({
    ...(design.state === 'settled' ? design.set : newDesign(plan, turn, { builds, runOptions })),
    base: builds.base.revision,
    candidate: builds.candidate.revision,
    executed: {
      base: executedWith(builds.base, runOptions.protocol),
      candidate: executedWith(builds.candidate, runOptions.protocol),
    },
    options: storedOptions(runOptions),
    settings: settingsOf(builds),
    criteria: { ...plan.criteria, stage: stageOf(plan, turn) },
  })
  await pinSides(plan, built)
  const tracesDir = join(runOptions.tracesDir, set.id)
  return { id, set, folder, tracesDir, builds, runOptions }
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
  pairing: Pairing,
  roundMs: number,
  builtAtMs: number,
): Deadline | undefined {
  const { sequential, blocksAtOnce = 1 } = pairing.set
  const hasBudget = limit.kind === 'time' && (sizing ?? sequential?.budgetMs) !== undefined
  if (!hasBudget || turn.kind === 'later') return undefined
  const budgetMs = measuringMs(sequential?.budgetMs, pairing.runOptions, blocksAtOnce)
  const afterMs = Math.max(SLACK_MS_MIN, 2 * roundMs, turn.laterMs(pairing))
  const totalMs = performance.now() - builtAtMs + budgetMs + afterMs
  return new Deadline(10_000 * Math.ceil(totalMs / 10_000), builtAtMs)
}

/** At the deadline, the blocks under way are dropped, and the measurement ends as if its budget were spent. */
async function runUntil(
  deadline: Deadline,
  runner: BlockRunner,
  { set, folder, id }: Pairing,
  context: Context,
): Promise<void> {
  await deadline.limit(context.signal, (signal) => runner.runUpTo(set.planned, signal))
  if (!deadline.hasPassed || context.signal.aborted || set.abandoned !== undefined) return
  if (set.blocks.length === 0) {
    throw new UserError(`no block was finished within ${roughly(deadline.totalMs)}`, {
      suggestion: `Stop other work on this machine, and continue with --resume ${id}. With --blocks, a comparison has no time limit.`,
    })
  }
  set.stopped ??= 'budget'
  await writeStored(folder, BLOCKS_FILE, set)
}

function newDesign(plan: Plan, turn: Turn, sides: Sides): Omit<BlockSet, SideName | 'options'> {
  const lastRun = keptFootprint(sides)?.rtt
  return {
    schemaVersion: 1,
    id: turn.kind === 'later' ? turn.stage : plan.id,
    startedAt: new Date().toISOString(),
    seed: plan.seed,
    ...looksOf(plan, stageOf(plan, turn), sides),
    ...(lastRun && { lastRun }),
    blocks: [],
  }
}

/** Scenarios with faults have long runs, and keep the default number of blocks unless the user sets a budget. */
function looksOf(
  plan: Plan,
  stage: StageName | undefined,
  sides: Sides,
): Pick<BlockSet, 'planned' | 'sequential'> {
  const { limit, sizing } = plan
  if (limit.kind === 'blocks') return { planned: limit.count }
  if (stage === undefined && (sizing !== undefined || limit.ms !== undefined))
    return planWithin(
      limit.ms,
      runsMsOf(sides.runOptions, expectedMs(blockTrials(sides, 1, 0).flat()) / 2),
      spacingOf(plan, sides),
    )
  const looks = stage ? STAGE_LOOKS[stage] : [DEFAULT_BLOCKS]
  return { planned: Math.max(...looks), sequential: { looks, budgetMs: limit.ms } }
}

function spacingOf({ criteria }: Plan, sides: Sides): Spacing {
  if (isSelfComparison(sides)) return 'atTheEnd'
  return criteria.bound === undefined ? 'growing' : 'everyRound'
}

function describePlan({ set, runOptions }: Pairing, blocksAtOnce: number): string {
  const { planned, blocks, seed, id, sequential } = set
  const [one, other] = SIDES.map((side) => describeRevision(set[side]))
  const roundMs = runsMsOf(runOptions, runOptions.warmupMs + runOptions.durationMs + SETUP_MS)
  const runs = `two ${runOptions.isDuet ? 'simultaneous ' : ''}runs of ${formatDurationShort(runOptions.durationMs / 1000)}`
  const count = sequential ? 'blocks' : plural(planned, 'block')
  const parts = [
    `${count} of ${runs}`,
    ...(blocksAtOnce > 1 ? [`${blocksAtOnce} at a time`] : []),
    ...(isParallel(runOptions) ? ['in parallel'] : []),
    ...(blocks.length > 0 ? [`after ${blocks.length} stored ones`] : []),
  ]
  const allMs =
    sequential && runOptions.isSized
      ? measuringMs(sequential.budgetMs, runOptions)
      : Math.ceil((planned - blocks.length) / blocksAtOnce) * roundMs
  const timeLeft = mayStopEarly(sequential)
    ? 'It ends as soon as the answer is clear'
    : `That takes about ${roughly(allMs)}${isParallel(runOptions) ? ' if serial' : ''}`
  const time = set.stopped ? 'No more are needed' : timeLeft
  const caveat =
    !sequential && planned < BLOCKS_MIN
      ? ` A verdict needs at least ${BLOCKS_MIN} blocks, so the result will be inconclusive.`
      : ''
  return `Timing ${one} against ${one === other ? 'itself' : other}: ${parts.join(', ')}. ${time} (seed ${seed}; ${id}).${caveat}`
}
