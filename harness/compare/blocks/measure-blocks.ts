/** Builds two commits or implementations and measures them in interleaved blocks, or resumes such a measurement. */

import { randomInt } from 'node:crypto'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { BLOCKS_MIN } from '../../../analysis/compare/metrics/judge.ts'
import { STAGE_LOOKS } from '../../../analysis/compare/sections/judge-metrics.ts'
import { formatDurationShort, plural } from '../../../analysis/formatting/format.ts'
import { inParallel } from '../../cluster/processes/in-parallel.ts'
import { isMasked, maskCommand } from '../../machine/credentials.ts'
import { UserError } from '../../machine/errors.ts'
import { refuse } from '../../machine/option.ts'
import {
  type BlockRunOptions,
  decisiveOptions,
  isParallel,
  type Sizing,
  storedOptions,
  withWarmup,
} from '../../measurements/block-run-options.ts'
import { checkContract } from '../../measurements/building/check-contract.ts'
import { announceNetwork, requireNetworkOfRuns } from '../../measurements/building/network-needs.ts'
import { describeRevision, type Revision } from '../../measurements/building/revision.ts'
import {
  type Build,
  buildSide,
  refuseOverwritten,
  resolveSide,
} from '../../measurements/building/side.ts'
import { executedWith } from '../../measurements/building/side-settings.ts'
import { Deadline } from '../../measurements/experiment/deadline.ts'
import { type Context, expectedMs } from '../../measurements/experiment/engine.ts'
import { roughly } from '../../measurements/experiment/progress.ts'
import {
  differences,
  pinConditions,
  refuseChanges,
  storable,
} from '../../measurements/experiment/storage.ts'
import { SIDES, type SideName } from '../../measurements/side-names.ts'
import { writeStored } from '../../store/json-files.ts'
import { BLOCKS_FILE } from '../../store/recorded-folders.ts'
import { newId } from '../../store/run-id.ts'
import type { SettingsRequest } from '../../subjects/settings.ts'
import {
  type BlockSet,
  type MeasuredBlocks,
  mayStopEarly,
  readBlocks,
  type StoredBlocks,
} from './block-set.ts'
import { blockTrials, type Sides } from './block-trials.ts'
import { type Pairing, runBlocks } from './run-blocks.ts'
import { asSizedBefore, beforeSizing, sizeRuns, withFastProbes } from './sizing.ts'
import { measuringMs, planWithin } from './stopping.ts'

export type MeasureRequest = Context & {
  /** A git ref or a subject. An undefined base is the stored one, and an undefined candidate the working tree. */
  readonly base: string | undefined
  readonly candidate: string | undefined
  /** Default: the working directory. */
  readonly repositoryFolder?: string
  readonly blocks: number
  /** Set if `blocks` is only a default. `ms` is the time for the blocks, if the user set it. */
  readonly budget?: { readonly ms: number | undefined } | undefined
  /** Set for the steady scenario, whose runs are fitted to the subjects. */
  readonly sizing?: Sizing | undefined
  /** `--serial`. Cost runs and untimed trials then take turns too. */
  readonly isSerial?: boolean | undefined
  /** Default: the stored seed, or a random one. */
  readonly seed?: number | undefined
  readonly runOptions: BlockRunOptions
  /** For sides that are not builds of our agent. */
  readonly settings?: SettingsRequest | undefined
  /** The user set a measurement option, so `blocks`, `runOptions` and `settings` are not merely defaults. */
  readonly isParticular?: boolean
  /** Whether a measurement is followed by untimed trials. */
  readonly explains?: boolean
  readonly lacksValgrind?: BlockSet['lacksValgrind']
  readonly resumed?: StoredBlocks | undefined
  readonly begun?: Begun | undefined
  readonly criteria?: BlockSet['criteria']
  /** Set for a later stage of `compare --all`, which measures the same commits and needs no check of the contract. */
  readonly parent?: Pick<BlockSet, 'id' | SideName>
  /** The command's deadline, once its first stage has set one. */
  readonly deadline?: Deadline | undefined
  /** The time that the command needs after these blocks, such as for its untimed trials. Its deadline allows for that. */
  readonly laterMs?: ((sides: Sides) => number) | undefined
}

/** A measurement that has a folder and commits before its blocks are planned, because another stage comes first. */
export type Begun = Pick<MeasuredBlocks, 'id' | 'folder' | 'seed' | SideName>

export type BuiltSides = Pick<Pairing, 'builds'> & Pick<MeasureRequest, 'settings'>

export type Measured = MeasuredBlocks & {
  readonly pairing: Pairing
  readonly spentMs: number
  /** For the rest of the command. Undefined if the number of blocks is fixed, or if they are a later stage. */
  readonly deadline: Deadline | undefined
}

/** A command's deadline leaves at least this much beyond the budget, for a last block that is slower than the others. */
const SLACK_MS_MIN = 20_000

type PreparedSides = Sides & {
  /** The expected duration of a block, or its share of the time of those that overlap. */
  readonly blockMs: number
  readonly blocksAtOnce?: number | undefined
  readonly isSized: boolean
  /** Sizing has just run both sides, so they need no warm-up run. */
  readonly isWarm: boolean
  readonly warmUps?: BlockSet['warmUps']
}

/** An interruption keeps the finished runs, and makes the outcome `interrupted`. */
export async function measureBlocks(
  request: MeasureRequest,
  built?: BuiltSides,
): Promise<Measured> {
  const { resumed, observer } = request
  const note = (text: string): void => observer.note(text)
  const builtSides = built ?? (await buildSides(request))
  const builtAtMs = performance.now()
  const sides = await prepareSides(request, builtSides)
  const { builds, runOptions, blockMs, isWarm } = sides
  const set = blockSetOf(sides, request)
  if (resumed !== undefined) {
    refuseChanges(set.id, changesTo(resumed.set, set))
    await checkContracts(sides, request.signal)
    // Keep the stored stop reason only if it still applies: changed criteria may need more blocks.
    const isSettled =
      resumed.set.stopped === 'budget' || isDeepStrictEqual(resumed.set.criteria, set.criteria)
    if (isSettled && resumed.set.stopped !== 'answered') set.stopped = resumed.set.stopped
  }
  const { id } = request.parent ?? set
  const folder = (resumed ?? request.begun)?.folder ?? join(runOptions.resultsDir, set.id)
  await pinSides(folder, builds, request)
  const tracesDir = join(runOptions.tracesDir, set.id)
  const pairing = { id, set, folder, tracesDir, builds, runOptions, isWarm }
  const deadline = deadlineFor(request, sides, set, builtAtMs)
  note(describePlan(pairing, blockMs, deadline))
  if (set.planned < BLOCKS_MIN) {
    note(`A verdict needs at least ${BLOCKS_MIN} blocks, so the result will be inconclusive.`)
  }
  const startedAtMs = performance.now()
  if (deadline === undefined) await runBlocks(pairing, set.planned, request)
  else await runBlocksUntil(deadline, pairing, request)
  const measured = await readBlocks(pairing)
  if (measured.outcome === 'interrupted') {
    const count = plural(measured.blocks.length, 'block')
    note(`Interrupted after ${count}; to continue: swimbench compare --resume ${id}`)
  }
  return { ...measured, pairing, spentMs: performance.now() - startedAtMs, deadline }
}

/** Locks the folder and records the programs and their settings. In a resumed measurement, they must be the same. */
export async function pinSides(
  folder: string,
  builds: Pairing['builds'],
  request: MeasureRequest,
): Promise<void> {
  const programs = Object.fromEntries(
    SIDES.map((side) => [builds[side].revision.name, builds[side].fingerprint]),
  )
  const scenarios = [request.runOptions.scenario]
  await pinConditions(folder, { programs, settings: { ...settingsOf(builds) }, scenarios }, request)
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
  { budget, parent, laterMs }: MeasureRequest,
  sides: PreparedSides,
  { sequential }: BlockSet,
  builtAtMs: number,
): Deadline | undefined {
  const hasBudget = budget !== undefined && (sides.isSized || sequential?.budgetMs !== undefined)
  if (!hasBudget || parent !== undefined) return undefined
  const warmUpMs = performance.now() - builtAtMs
  const afterMs = Math.max(SLACK_MS_MIN, 2 * sides.blockMs, laterMs?.(sides) ?? 0)
  const totalMs = warmUpMs + measuringMs(sequential?.budgetMs, sides.runOptions) + afterMs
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

function sizingOf({ resumed, sizing }: MeasureRequest): Sizing | undefined {
  return resumed && !resumed.set.options['isSized'] ? undefined : sizing
}

/** Chooses the options of the runs. A resumed measurement keeps the options that it chose. */
async function prepareSides(
  request: MeasureRequest,
  { builds, settings }: BuiltSides,
): Promise<PreparedSides> {
  const { resumed, signal, observer, criteria } = request
  const sizing = sizingOf(request)
  const isSized = sizing !== undefined
  await announceNetwork(
    SIDES.map((side) => builds[side].program),
    request,
    criteria?.stage !== undefined,
  )
  const requestedOptions = withWarmup(
    sizing && !request.runOptions.isSized
      ? beforeSizing(request.runOptions, sizing, settings)
      : request.runOptions,
    SIDES.map((side) => builds[side].program),
    (text) => observer.note(text),
  )
  if (resumed === undefined) {
    const sides = { builds, runOptions: requestedOptions }
    if (request.parent === undefined) await checkContracts(sides, signal)
    const sized = sizing && (await sizeRuns(sides, sizing, criteria?.primary ?? [], request, true))
    if (sized) return { ...sized, builds, isSized, isWarm: true }
  }
  const runOptions = asSizedBefore(requestedOptions, sizing ?? [], resumed?.set.options ?? {})
  const trials = blockTrials({ builds, runOptions }, 1, 0).flat()
  const blocksAtOnce = resumed?.set.blocksAtOnce
  const blockMs = expectedMs(trials) / (runOptions.isDuet ? 2 : 1)
  return { builds, runOptions, blockMs, blocksAtOnce, isSized, isWarm: false }
}

function isSelfComparison({ builds }: Sides): boolean {
  return builds.base.revision.checkout === builds.candidate.revision.checkout
}

async function checkContracts(sides: Sides, signal: AbortSignal): Promise<void> {
  const distinct = isSelfComparison(sides) ? SIDES.slice(0, 1) : SIDES
  await inParallel(distinct, distinct.length, (side) =>
    checkContract(sides.builds[side], sides.runOptions, signal),
  )
}

/** The contents of `blocks.json` at the start of this call. */
function blockSetOf(sides: PreparedSides, request: MeasureRequest): BlockSet {
  const { builds } = sides
  const stored = request.resumed?.set
  return storable({
    schemaVersion: 1,
    id:
      (stored ?? request.begun)?.id ??
      (request.parent && request.criteria?.stage) ??
      newId('compare'),
    startedAt: stored?.startedAt ?? new Date().toISOString(),
    seed: request.seed ?? (stored ?? request.begun)?.seed ?? randomInt(2 ** 32),
    ...planOf(request, sides),
    blocksAtOnce: sides.blocksAtOnce === 1 ? undefined : sides.blocksAtOnce,
    base: builds.base.revision,
    candidate: builds.candidate.revision,
    executed: {
      base: executedWith(builds.base, sides.runOptions.protocol),
      candidate: executedWith(builds.candidate, sides.runOptions.protocol),
    },
    options: storedOptions(sides.runOptions),
    criteria: request.criteria,
    ...(request.explains === false && { isUnexplained: true }),
    lacksValgrind: (stored ?? request).lacksValgrind,
    settings: settingsOf(builds),
    blocks: stored?.blocks ?? [],
    warmUps: sides.warmUps?.length ? sides.warmUps : stored?.warmUps,
  })
}

/** Faster probes have shorter RTTs, so fast probes are used only if both sides support them. */
export async function buildSides(
  request: MeasureRequest,
  prefersFastProbes = sizingOf(request) !== undefined,
): Promise<BuiltSides> {
  const { repositoryFolder = process.cwd(), signal, observer, runOptions } = request
  const building = { signal, observer, project: runOptions.project }
  const settings = prefersFastProbes
    ? withFastProbes(runOptions, request.settings)
    : request.settings
  const revisions = {
    base: await revisionOf('base', request),
    candidate: await revisionOf('candidate', request),
  }
  await requireNetworkOfRuns(Object.values(revisions), runOptions, request)
  const build = (side: SideName): Promise<Build> =>
    buildSide(repositoryFolder, revisions[side], building, settings)
  const builds = { base: await build('base'), candidate: await build('candidate') }
  await refuseOverwritten([builds.base, builds.candidate])
  const commonOptions = beforeSizing(runOptions, [], settings)
  const [one, other] = SIDES.map(
    (side) => (builds[side].settings ?? commonOptions).protocol.probeIntervalMs,
  )
  return prefersFastProbes && one !== other ? buildSides(request, false) : { builds, settings }
}

/** Scenarios with faults have long runs, and keep their number of blocks unless there is a budget. */
function planOf(
  { blocks, budget, resumed, criteria }: MeasureRequest,
  sides: PreparedSides,
): Pick<BlockSet, 'planned' | 'sequential'> {
  // A resumed measurement keeps the significance level of its earlier looks, even with --blocks.
  if (budget === undefined) return { planned: blocks, sequential: resumed?.set.sequential }
  if (resumed !== undefined) {
    const { planned, sequential } = resumed.set
    if (budget.ms === undefined || budget.ms === sequential?.budgetMs)
      return { planned, sequential }
    refuse(
      'the --budget of a measurement cannot change, because a second chance makes false verdicts more likely',
      'Start a new measurement with --measure.',
    )
  }
  if (criteria?.stage) {
    const looks = STAGE_LOOKS[criteria.stage]
    return { planned: looks.at(-1) ?? blocks, sequential: { looks, budgetMs: budget.ms } }
  }
  if (sides.isSized || budget.ms !== undefined)
    return planWithin(budget.ms, sides.blockMs, isSelfComparison(sides), sides.blocksAtOnce)
  return { planned: blocks, sequential: { looks: [blocks] } }
}

/** Whether a stored measurement was made as the request asks, with at least as many blocks or as much time. */
export function isAsRequested(request: MeasureRequest, set: BlockSet): boolean {
  const { options, sequential, planned } = set
  const { budget, blocks, settings } = request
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
  const isEnough =
    budget?.ms === undefined
      ? planned >= blocks && (budget !== undefined || sequential?.alpha === undefined)
      : (sequential?.budgetMs ?? 0) >= budget.ms
  return isEnough && differences(decisiveOptions(options), expectedOptions).length === 0
}

/** Restores the options that the original call chose. If an earlier release made that call, restores all stored options. */
export function withStoredPlan<R extends MeasureRequest>(request: R, resumed: StoredBlocks): R {
  const { set } = resumed
  const { base, isParticular } = request
  const jobs = request.runOptions.jobs ?? (set.options['jobs'] as BlockRunOptions['jobs'])
  const runOptions = { ...request.runOptions, jobs }
  const hasCredentials =
    (base === undefined && isMasked([set.base.name, set.candidate.name])) ||
    (!isParticular && isMasked(set.options))
  if (hasCredentials) {
    refuse(
      `${set.id} cannot be resumed from its id, because the credentials in its commands are not stored`,
      `Repeat the original command and add --resume ${set.id}.`,
    )
  }
  noteFormerTiming(runOptions, set.options, request.observer)
  if (isParticular === true) {
    return { ...request, resumed, runOptions: withStoredTiming(runOptions, set.options) }
  }
  const hasExternalSubjects = set.options['project'] || !set.base.commit || !set.candidate.commit
  if (base === undefined && set.settings === undefined && hasExternalSubjects) {
    refuse(
      `${set.id} does not record the settings of its sides`,
      `Repeat the original command and add --resume ${set.id}.`,
    )
  }
  return {
    ...request,
    resumed,
    blocks: set.planned,
    runOptions: { ...runOptions, ...set.options, jobs, isDefaultWarmup: false },
    settings: storedSettings(set),
  }
}

/** Keeps the default warm-up, and the wait for rest or its absence, as the first call chose them. */
export function withStoredTiming(
  { untilRest: _, ...requested }: BlockRunOptions,
  stored: BlockSet['options'],
): BlockRunOptions {
  const options = {
    ...requested,
    ...(stored['untilRest'] === true && { untilRest: true as const }),
  }
  if (options.isDefaultWarmup !== true) return options
  return { ...options, warmupMs: Number(stored['warmupMs']), isDefaultWarmup: false }
}

export function noteFormerTiming(
  { untilRest }: BlockRunOptions,
  stored: BlockSet['options'],
  observer: Context['observer'],
): void {
  if (!untilRest || stored['untilRest']) return
  observer.note(
    'Warning: an earlier release started this measurement, so its runs end without waiting for the backlog. For the whole cost, start again without --resume.',
  )
}

function storedSettings({ options, settings }: BlockSet): SettingsRequest {
  const changed = Object.values(settings ?? {}).flatMap(({ protocol, turned }) =>
    turned.map((key) => [key, protocol[key]]),
  )
  const preset = options['preset'] === 'default' ? undefined : options['preset']
  return { preset: preset as SettingsRequest['preset'], changed: Object.fromEntries(changed) }
}

/** A stored commit stays pinned, since its branch may have moved. Installed subjects are looked up again. */
async function revisionOf(side: SideName, request: MeasureRequest): Promise<Revision> {
  const earlier =
    request.parent ??
    (request.base === undefined ? (request.resumed?.set ?? request.begun) : undefined)
  const stored = earlier?.[side]
  if (stored?.commit) return stored
  return await resolveSide(request.repositoryFolder ?? process.cwd(), stored?.name ?? request[side])
}

export function changedSides(
  before: Pick<BlockSet, SideName>,
  now: Pick<BlockSet, SideName>,
): string[] {
  return SIDES.filter((side) => maskCommand(before[side].checkout) !== now[side].checkout).map(
    (side) =>
      `the ${side} changed from ${describeRevision(before[side])} to ${describeRevision(now[side])}`,
  )
}

function changesTo(before: BlockSet, now: BlockSet): string[] {
  const resumeConditions = ({ planned, seed, options }: BlockSet) => ({
    blocks: planned,
    seed,
    ...decisiveOptions(options),
  })
  return [
    ...changedSides(before, now),
    ...differences(resumeConditions(before), resumeConditions(now)),
  ]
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
