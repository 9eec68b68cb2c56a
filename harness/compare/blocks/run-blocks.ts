/** Measures the blocks of a comparison or of one step of a bisection in rounds, saves them, and stops at a verdict. */

import type { Decided } from '../../../analysis/compare/judgement/decide-comparison.ts'
import { BLOCKS_MIN } from '../../../analysis/compare/metrics/judge.ts'
import { isSuspected } from '../../../analysis/judgement/failures/failed-runs.ts'
import { neverStarts } from '../../../analysis/judgement/failures/run-failures.ts'
import { findingOf } from '../../../analysis/judgement/findings/assess-run.ts'
import { isFailedRun } from '../../../analysis/judgement/findings/invalid-runs.ts'
import { useOfRun } from '../../../analysis/judgement/findings/use-of-run.ts'
import { UnmeasurableError } from '../../building/checkout/build-checkout.ts'
import { UserError } from '../../machine/errors.ts'
import { isParallel } from '../../measurements/block-run-options.ts'
import { type Context, SETUP_MS } from '../../measurements/experiment/engine.ts'
import { clusterExecutor, type Executor } from '../../measurements/experiment/executors.ts'
import type { Position } from '../../measurements/experiment/progress.ts'
import { adviceFor, type TrialResult } from '../../measurements/experiment/trial.ts'
import { SIDES } from '../../measurements/side-names.ts'
import { writeStored } from '../../store/json-files.ts'
import { BLOCKS_FILE } from '../../store/recorded-folders.ts'
import {
  commandOf,
  comparedRuns,
  isComplete,
  type MeasuredBlock,
  type MeasuredBlocks,
  mayStopEarly,
  primaryMetrics,
  readBlocks,
} from './block-set.ts'
import { type BlockTrial, failedAlone, type Sides } from './block-trials.ts'
import { levelCaches } from './level-caches.ts'
import { type Look, lookAt } from './look.ts'
import { SWAMPED } from './refit.ts'
import {
  type BlockResults,
  type MeasuredRound,
  measureRound,
  type Pairing,
  recordsOf,
} from './round.ts'
import { progressText, roundRow } from './round-row.ts'
import { Shortages } from './shortage.ts'
import { type Fitting, goalOf, runsMsOf } from './sizing.ts'
import {
  measuringMs,
  nextRoundSize,
  reasonToStop,
  shortMs,
  shouldAbandon,
  stateOfTiming,
} from './stopping.ts'

export type RunnerOptions = {
  /** Undefined if every run has the length of the options. */
  readonly fitting?: Fitting | undefined
  /** The answer that the command would give if it ended with these blocks. */
  readonly answerOf?: ((measured: MeasuredBlocks) => Promise<Decided>) | undefined
  /** Replaces the stopping rule of a comparison. The subject's failures then neither stop nor abandon the blocks. */
  readonly isSettled?: (measured: MeasuredBlocks) => boolean
}

/** If a side does not start, nothing can be timed. The other's runs only have to show that it does start. */
const START_ONLY_MS = 500

/** Adds finished blocks to the pairing's `set`. */
export class BlockRunner {
  readonly #pairing: Pairing
  readonly #context: Context
  readonly #options: RunnerOptions
  #shortages: Shortages
  readonly #storedCount: number
  /** Aborted when no more blocks are needed. */
  readonly #stop = new AbortController()
  /** The index of the next block. */
  #next = 0
  #blocksAtOnce: number
  #overheadMs: number
  /** A side does not start, so nothing can be timed. */
  #isStartOnly = false
  #startedAtMs = performance.now()
  /** What this runner has measured itself. */
  readonly #measured = { rounds: 0, blocks: 0 }
  #shown = 0
  #lostInARow = 0
  #hasCompleteBlock = false
  /** What the finished blocks show. */
  #latest: { readonly look: Look; readonly text: string } | undefined

  constructor(pairing: Pairing, context: Context, options: RunnerOptions = {}) {
    this.#pairing = pairing
    this.#context = context
    this.#options = options
    this.#shortages = new Shortages(pairing.set)
    this.#storedCount = pairing.set.blocks.length
    this.#blocksAtOnce = pairing.set.blocksAtOnce ?? 1
    this.#overheadMs = runsMsOf(pairing.runOptions, pairing.runOptions.warmupMs + SETUP_MS)
    delete pairing.set.abandoned
  }

  get needsMore(): boolean {
    const { stopped, planned } = this.#pairing.set
    return (
      !stopped &&
      !this.#stop.signal.aborted &&
      !this.#context.signal.aborted &&
      this.#next < planned
    )
  }

  /** The expected time of the next round. A start that had to wait for gossip or for a CPU would overrate it many times. */
  get roundMs(): number {
    const { runOptions } = this.#pairing
    const runsMs = runsMsOf(runOptions, runOptions.durationMs)
    return runsMs + Math.min(this.#overheadMs, runOptions.warmupMs + runsMs)
  }

  /** The time of the last round without a repeat, however long its start took. */
  get lastRoundMs(): number {
    const { runOptions } = this.#pairing
    return runsMsOf(runOptions, runOptions.durationMs) + this.#overheadMs
  }

  /** Saves and judges the round that `measureFirstRound` has kept. `replan` is called in between, when `roundMs` is known. */
  async takeFirst(round: MeasuredRound, replan = (): void => {}): Promise<void> {
    this.#startedAtMs -= round.overheadMs + runsMsOf(this.#pairing.runOptions, round.windowMs)
    this.#next = round.blocks.length
    this.#shortages = round.shortages
    this.#learnPace(round)
    replan()
    await this.#take(round, this.#pairing.set.planned)
  }

  /**
   * Measures the missing blocks among the first `count`. Runs up to `count` extra blocks to replace lost ones, or to
   * determine whether the candidate is at fault for repeated failures. Ends early, and sets `stopped` or `abandoned`, at
   * a verdict or when blocks keep being lost. Throws if runs keep failing for a reason other than the subject.
   */
  async runUpTo(count: number, interruption = this.#context.signal): Promise<void> {
    const { set, folder, runOptions, builds } = this.#pairing
    await writeStored(folder, BLOCKS_FILE, set)
    if (set.stopped !== undefined) this.#stop.abort()
    else if (this.#next === 0 && !isParallel(runOptions))
      await levelCaches(builds.base, builds.candidate)
    await using resources = new AsyncDisposableStack()
    const executor = this.#context.executor ?? resources.use(clusterExecutor(runOptions.jobs))
    const signal = AbortSignal.any([interruption, this.#stop.signal])
    const context = { ...this.#context, executor, signal }
    // Stored blocks are shown even if no more are needed.
    while (this.#next < count && (!signal.aborted || this.#next < this.#storedCount))
      await this.#runRound(this.#endOfRound(count), count, context)
    // No extra blocks: a sequential plan has its own limit, and a plan below the minimum gives no verdict anyway.
    if (set.sequential !== undefined || count < BLOCKS_MIN) return
    while (this.#next < 2 * count && !signal.aborted) {
      const { failures } = await readBlocks(this.#pairing)
      const isUnclear = isSuspected(failures) && failures.candidate.failed > 1
      if (set.blocks.filter(isComplete).length >= count && !isUnclear) return
      await this.#runRound(this.#next + 1, this.#next + 1, context)
    }
  }

  #endOfRound(count: number): number {
    const { set, runOptions } = this.#pairing
    if (!isParallel(runOptions))
      return Math.min(count, this.#next + nextRoundSize(set, this.#next, this.#blocksAtOnce))
    // Parallel blocks end out of order, so those of the next look start only when the earlier ones have been judged.
    const looks = (set.criteria?.stage === 'crash' && set.sequential?.looks) || []
    return looks.find((look) => look > this.#next) ?? count
  }

  async #runRound(
    to: number,
    planned: number,
    context: Context & { executor: Executor },
  ): Promise<void> {
    const { runOptions } = this.#pairing
    const blocks = (await readBlocks(this.#pairing)).blocks.filter(isComplete)
    const { fitting, isSettled } = this.#options
    const state = stateOfTiming(this.#pairing.set, blocks, this.#latest?.look, !!isSettled)
    const goal = this.#isStartOnly ? undefined : fitting && goalOf(runOptions, fitting, state)
    const earlier = logRatiosOf(blocks)
    const [from, soFar] = [this.#next, this.#latest?.text]
    const round = { from, to, goal, earlier, soFar, shortages: this.#shortages }
    const durationMs = this.#isStartOnly ? START_ONLY_MS : runOptions.durationMs
    const pairing = { ...this.#pairing, runOptions: { ...runOptions, durationMs } }
    this.#next = to
    if (!isParallel(runOptions)) {
      const measured = await measureRound(pairing, round, context)
      if (measured.endedBy !== 'overload') return await this.#take(measured, planned)
      context.observer.note(SWAMPED)
      this.#next = from
      this.#blocksAtOnce = Math.floor((to - from) / 2)
      return
    }
    const finished = async (block: BlockResults, { leftMs }: Position): Promise<undefined> =>
      void (await this.#take(
        { ...round, blocks: [block], gapFactors: new Map(), windowMs: 0, overheadMs: 0 },
        planned,
        leftMs,
      ))
    await measureRound(this.#pairing, { ...round, finished }, context)
  }

  async #take(round: MeasuredRound, planned: number, expectedMs?: number): Promise<void> {
    const blocks: MeasuredBlock[] = []
    for (const results of round.blocks) {
      blocks.push(enterBlock(this.#pairing, results, round.gapFactors))
      this.#lostInARow = results.some(({ problem }) => problem) ? this.#lostInARow + 1 : 0
    }
    if (blocks.length === 0) return
    const { set, folder } = this.#pairing
    const fresh = round.blocks.filter((results) => results.some(({ isStored }) => !isStored))
    if (fresh.length > 0) {
      this.#measured.rounds++
      this.#measured.blocks += fresh.length
      this.#learnPace(round)
      if (set.criteria?.bound) set.msPerBlock = Math.round(this.lastRoundMs / fresh.length)
    }
    await writeStored(folder, BLOCKS_FILE, set)
    this.#warnOfMissingRtt(blocks)
    // A run that had to be repeated may have suffered from the others.
    if (fresh.flat().some(({ rejected }) => rejected.length > 0))
      this.#blocksAtOnce = Math.ceil(this.#blocksAtOnce / 2)
    // Stored blocks are judged once, when the last of them has been shown.
    const isNews = fresh.length > 0 || blocks.some(({ block }) => block >= this.#storedCount)
    const lost = (round.blocks.at(-1) ?? []).filter(({ problem }) => problem !== undefined)
    // A round that was cut short may have missed what a whole one shows.
    if (isNews && !this.#stop.signal.aborted && !round.endedBy) await this.#stopIfDone(lost)
    this.#show(blocks, planned, expectedMs)
  }

  #learnPace(round: MeasuredRound): void {
    const runs = round.blocks.flat()
    // A repeat's time is no part of a usual round.
    if (runs.every(({ rejected }) => rejected.length === 0)) this.#overheadMs = round.overheadMs
    this.#isStartOnly =
      this.#options.fitting?.sizing.includes('durationMs') === true &&
      recordsOf(round).length === 0 &&
      runs.some(({ record }) => record && findingOf(record, 'not-formed'))
  }

  #show(blocks: readonly MeasuredBlock[], planned: number, expectedMs: number | undefined): void {
    const { set, runOptions } = this.#pairing
    const limitMs =
      shortMs(set, this.#latest?.look) ??
      (set.sequential && measuringMs(set.sequential.budgetMs, runOptions, set.blocksAtOnce))
    const budgetMs = this.#stop.signal.aborted ? 0 : (limitMs ?? Infinity)
    const blockMs = this.#elapsedMs / Math.max(1, this.#measured.blocks)
    const plannedMs = expectedMs ?? blockMs * (planned - this.#next)
    const leftMs = Math.max(0, Math.min(plannedMs, budgetMs - this.#elapsedMs))
    this.#shown += blocks.length
    const position = { finished: this.#shown, planned, leftMs }
    const row = roundRow(blocks, position, mayStopEarly(set.sequential), this.#latest?.look.timings)
    this.#context.observer.step({ ...position, ...row })
  }

  get #elapsedMs(): number {
    return performance.now() - this.#startedAtMs
  }

  async #stopIfDone(lost: BlockResults): Promise<void> {
    const { set, folder, id } = this.#pairing
    const { isSettled } = this.#options
    const measured = await readBlocks(this.#pairing)
    const { blocks, failures } = measured
    const elapsedMs = this.#elapsedMs
    const roundMs = elapsedMs / Math.max(1, this.#measured.rounds)
    const isSubjects = ({ record }: BlockResults[number]): boolean =>
      !!record && !!useOfRun(record, commandOf(set)).failure
    const error = lost.find((one) => isFailedRun(one.problem) && !isSubjects(one))
    if (error !== undefined && this.#lostInARow >= 2) throw repeatedFailureError(error, id)
    if (isSettled?.(measured)) return this.#stop.abort()
    if (isSettled && lost.every(isSubjects)) return
    await this.#judge(measured)
    const progress = { blocks, failures, look: this.#latest?.look, elapsedMs, blockMs: roundMs }
    const stopped = isSettled ? undefined : reasonToStop(set, progress)
    const [first] = lost
    const isHopeless =
      shouldAbandon(progress, this.#lostInARow) || hasNothingStarted(this.#pairing, failures)
    if (first !== undefined && stopped !== 'decided' && isHopeless)
      set.abandoned = `the runs of the ${first.trial.arm} stayed invalid (${first.problem?.message})`
    else if (stopped !== undefined) set.stopped = stopped
    else return
    await writeStored(folder, BLOCKS_FILE, set)
    this.#stop.abort()
  }

  async #judge(measured: MeasuredBlocks): Promise<void> {
    if (measured.sequential === undefined || !measured.blocks.some(isComplete)) return
    const answer = await this.#options.answerOf?.({ ...measured, stopped: 'decided' })
    this.#latest = answer && {
      look: lookAt(answer, comparedRuns(measured.blocks)),
      text: progressText(answer.comparison),
    }
  }

  #warnOfMissingRtt(blocks: readonly MeasuredBlock[]): void {
    const block = blocks.find(isComplete)
    if (block === undefined || this.#hasCompleteBlock) return
    this.#hasCompleteBlock = true
    const hasNoRtt = SIDES.map((side) => block[side]).every(
      (record) =>
        record?.rtt === null &&
        !record.parallel &&
        !record.updates &&
        !record.peers &&
        record.detection.length === 0,
    )
    if (!hasNoRtt) return
    const { set } = this.#pairing
    const judgesCpu = set.criteria && primaryMetrics(set, blocks).includes('cpu.perAgent')
    const text = `The runs have no RTT${judgesCpu ? ', so their CPU use is judged' : ''}.`
    this.#context.observer.note({ text, tone: 'attention' })
  }
}

function logRatiosOf(blocks: readonly MeasuredBlock[]): number[] {
  return blocks.flatMap(({ base, candidate }) =>
    base?.rtt?.p50 && candidate?.rtt?.p50 ? Math.log(candidate.rtt.p50 / base.rtt.p50) : [],
  )
}

/** If nothing has started, alone or in a cluster, the command is probably wrong, and each block would wait for the same timeout. */
function hasNothingStarted(sides: Sides, failures: MeasuredBlocks['failures']): boolean {
  return (
    failedAlone(sides).length === SIDES.length && SIDES.every((side) => neverStarts(failures[side]))
  )
}

function enterBlock(
  { set }: Pairing,
  results: BlockResults,
  factors: MeasuredRound['gapFactors'],
): MeasuredBlock {
  const { block, arm: first } = (results[0] as TrialResult<BlockTrial>).trial
  const [base, candidate] = SIDES.map(
    (side) => results.find(({ trial, problem }) => trial.arm === side && !problem)?.record,
  )
  const storedEntry = set.blocks.find((one) => one.block === block)
  const failures = results.flatMap(({ trial, rejected }) =>
    rejected.filter(isFailedRun).map(({ message }) => `${trial.label}: ${message}`),
  )
  const isShort = [base, candidate].some((record) => record?.cpuDelay?.isShort)
  const problems = [...(storedEntry?.problems ?? []), ...failures]
  const [ofBase, ofCandidate] = [base, candidate].map((record) => record && factors.get(record.id))
  const isSame = storedEntry?.base === base?.id && storedEntry?.candidate === candidate?.id
  const stored = isSame ? storedEntry?.gapFactors : undefined
  const gapFactors = ofBase && ofCandidate ? { base: ofBase, candidate: ofCandidate } : stored
  const common = {
    block,
    first,
    problems,
    ...(isShort && { isShortOfCpu: true as const }),
    ...(gapFactors && { gapFactors }),
  }
  const entry = { ...common, base: base?.id ?? null, candidate: candidate?.id ?? null }
  set.blocks = [...set.blocks.filter((one) => one !== storedEntry), entry].sort(
    (a, b) => a.block - b.block,
  )
  return { ...common, base, candidate }
}

function repeatedFailureError(lost: TrialResult<BlockTrial>, id: string): UserError {
  const { trial, problem, record } = lost
  // A run that could not be written, as on a full disk, says nothing against its commit.
  const unsaved = record?.warnings.find(({ code }) => code === 'not-saved')
  const suggestion =
    `${unsaved?.advice ?? adviceFor(lost) ?? ''} Finished blocks are saved. Continue with --resume ${id}.`.trim()
  // `UnmeasurableError` makes a bisection skip the commit, which is right only if the candidate failed.
  const ErrorClass = trial.arm === 'candidate' && !unsaved ? UnmeasurableError : UserError
  return new ErrorClass(`2 blocks in a row failed: ${trial.label}: ${problem?.message}`, {
    suggestion,
  })
}
