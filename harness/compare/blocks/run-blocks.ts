/** Measures the blocks of a comparison or of one step of a bisection, and saves each as it finishes. */

import { BLOCKS_MIN } from '../../../analysis/compare/metrics/judge.ts'
import { isSuspected } from '../../../analysis/judgement/failures/failed-runs.ts'
import { isFailedRun } from '../../../analysis/judgement/findings/invalid-runs.ts'
import { useOfRun } from '../../../analysis/judgement/findings/use-of-run.ts'
import { UserError } from '../../machine/errors.ts'
import { isParallel } from '../../measurements/block-run-options.ts'
import { UnmeasurableError } from '../../measurements/building/build-checkout.ts'
import {
  type Context,
  type Plan,
  type Running,
  runPlan,
  usualProblem,
} from '../../measurements/experiment/engine.ts'
import { clusterExecutor, type Executor } from '../../measurements/experiment/executors.ts'
import { formingAsCpuAllows } from '../../measurements/experiment/forming.ts'
import type { Position, StepView } from '../../measurements/experiment/progress.ts'
import { adviceFor, type TrialResult } from '../../measurements/experiment/trial.ts'
import { SIDES } from '../../measurements/side-names.ts'
import { writeStored } from '../../store/json-files.ts'
import { BLOCKS_FILE } from '../../store/recorded-folders.ts'
import { activityOf } from './activity.ts'
import { blockRow } from './block-row.ts'
import {
  type BlockSet,
  commandOf,
  isComplete,
  type MeasuredBlock,
  type MeasuredBlocks,
  mayStopEarly,
  readBlocks,
} from './block-set.ts'
import { type BlockTrial, blockTrials, type Sides } from './block-trials.ts'
import { Shortages } from './shortage.ts'
import { measuringMs, nextBatchSize, reasonToStop, shouldAbandon } from './stopping.ts'
import { WARMING_UP, warmUp, whyUnsaved } from './warm-up.ts'

/** `runBlocks` adds finished blocks to `set`. */
export type Pairing = Sides & {
  readonly set: BlockSet
  readonly folder: string
  readonly tracesDir: string
  /** The id to pass to --resume. */
  readonly id: string
  isWarm?: boolean
  /** Replaces the stopping rule of a comparison. The subject's failures then neither stop nor abandon the blocks. */
  readonly isSettled?: (measured: MeasuredBlocks) => boolean
}

type Results = readonly TrialResult<BlockTrial>[]

/** The blocks from index `from` up to `to`, of `planned` in all. They measure at the same time if the batch `overlaps`. */
type Batch = Readonly<Record<'from' | 'to' | 'planned', number>> & { readonly overlaps: boolean }

const NO_RTT_NOTE =
  'This implementation reports no RTTs. Use --scenario crash to compare failure detection instead.'

/**
 * Measures the missing blocks among the first `count`. Runs up to `count` extra blocks to replace lost ones, or to
 * determine whether the candidate is at fault for repeated failures. Ends early, and sets `stopped` or `abandoned`, at
 * a verdict or when blocks keep being lost. Throws if runs keep failing for a reason other than the subject.
 */
export async function runBlocks(pairing: Pairing, count: number, context: Context): Promise<void> {
  const { set, folder, runOptions } = pairing
  delete set.abandoned
  await writeStored(folder, BLOCKS_FILE, set)
  await using executor = context.executor ?? clusterExecutor(runOptions.jobs)
  const runner = new BlockRunner(pairing, { ...context, executor })
  const missingBlocks = (): number => count - set.blocks.filter(isComplete).length
  if (!pairing.isWarm && missingBlocks() > 0 && set.stopped === undefined) {
    // Only RTT and CPU use depend on a warm machine.
    if (!isParallel(runOptions)) {
      context.observer.note(WARMING_UP)
      const { warmUps } = await warmUp(pairing, { ...context, executor })
      if (warmUps.length > 0) set.warmUps = [...(set.warmUps ?? []), ...warmUps]
    }
    pairing.isWarm = true
  }
  // Parallel blocks end out of order, so those of the next look start only when the earlier ones have been judged.
  const ends = (set.criteria?.stage === 'crash' && set.sequential?.looks) || [count]
  for (const [at, end] of ends.entries())
    if (at === 0 || !runner.isOver) await runner.run(ends[at - 1] ?? 0, end)
  // No extra blocks: a sequential plan has its own limit, and a plan below the minimum gives no verdict anyway.
  if (set.sequential !== undefined || count < BLOCKS_MIN) return
  for (let next = count; next < 2 * count && !runner.isOver; next++) {
    const { failures } = await readBlocks(pairing)
    if (missingBlocks() <= 0 && !(isSuspected(failures) && failures.candidate.failed > 1)) return
    await runner.run(next, next + 1)
  }
}

class BlockRunner {
  readonly #pairing: Pairing
  readonly #context: Context & { readonly executor: Executor }
  readonly #stop = new AbortController()
  readonly #shortages: Shortages
  readonly #showsStored: boolean
  readonly #storedCount: number
  #startedAtMs: number | undefined
  #blocksAtOnce: number
  #batchesMeasured = 0
  #lostInARow = 0
  #hasRepeated = false
  #hasCompleteBlock = false

  constructor(pairing: Pairing, context: Context & { readonly executor: Executor }) {
    this.#pairing = pairing
    this.#context = { ...context, signal: AbortSignal.any([context.signal, this.#stop.signal]) }
    this.#shortages = new Shortages(pairing.set)
    this.#showsStored = pairing.isWarm !== true
    this.#storedCount = pairing.set.blocks.length
    this.#blocksAtOnce = pairing.set.blocksAtOnce ?? 1
    if (pairing.set.stopped !== undefined) this.#stop.abort()
  }

  get isOver(): boolean {
    return this.#context.signal.aborted
  }

  /** Measures the blocks from index `from` up to `to`, unless they are stored. */
  async run(from: number, to: number): Promise<void> {
    this.#startedAtMs ??= performance.now()
    let next = from
    while (this.#blocksAtOnce > 1 && next < to && !this.isOver) {
      const end = Math.min(to, next + nextBatchSize(this.#pairing.set, next, this.#blocksAtOnce))
      await this.#runBatch({ from: next, to: end, planned: to, overlaps: true })
      next = end
    }
    if (next === from || (next < to && !this.isOver))
      await this.#runBatch({ from: next, to, planned: to, overlaps: false })
  }

  async #runBatch(batch: Batch): Promise<void> {
    const { set, folder, tracesDir, runOptions } = this.#pairing
    const { executor } = this.#context
    const plan: Plan<BlockTrial> = {
      groups: blockTrials(this.#pairing, batch.to, set.seed).slice(batch.from),
      isTogether: runOptions.isDuet,
      overlapsGroups: batch.overlaps,
      resultsDir: folder,
      tracesDir,
      reuses: true,
      neverGivesUp: true,
      attempted: (attempts) => this.#shortages.take(attempts),
      problemOf: (attempt) =>
        usualProblem(
          attempt,
          commandOf(set),
          this.#shortages.accepts(attempt.record) ? ['short-of-cpu'] : [],
        ),
      ...(!isParallel(runOptions) && { status: (running) => this.#status(running, batch) }),
      finished: (results, position) => this.#finished(results, position, batch),
    }
    const blocksAtOnce = this.#blocksAtOnce
    await runPlan(plan, {
      ...this.#context,
      executor: batch.overlaps ? formingAsCpuAllows(executor, SIDES.length) : executor,
    })
    // A run that had to be repeated may have suffered from the others.
    if (this.#hasRepeated) this.#blocksAtOnce = Math.ceil(blocksAtOnce / 2)
    this.#hasRepeated = false
  }

  async #finished(
    results: Results,
    inBatch: Position,
    batch: Batch,
  ): Promise<StepView | undefined> {
    const { set, runOptions } = this.#pairing
    const { planned } = batch
    const finished = batch.from + inBatch.finished
    const block = await saveBlock(this.#pairing, results)
    const isStored = results.every((result) => result.isStored)
    const lost = results.filter(({ problem }) => problem !== undefined)
    this.#lostInARow = lost.length === 0 ? 0 : this.#lostInARow + 1
    this.#warnOfMissingRtt(block)
    this.#hasRepeated ||= !isStored && results.some(({ rejected }) => rejected.length > 0)
    // Stored blocks are judged once, when the last of them has been shown, and so are overlapping blocks.
    const isLast = !batch.overlaps || finished === batch.to
    if (isLast && !isStored) this.#batchesMeasured++
    if (isLast && (!isStored || finished >= this.#storedCount) && !this.#stop.signal.aborted)
      await this.#stopIfDone(lost)
    if (isStored && !this.#showsStored) return undefined
    const limitMs =
      set.sequential && measuringMs(set.sequential.budgetMs, runOptions, set.blocksAtOnce)
    const budgetMs = this.#stop.signal.aborted ? 0 : (limitMs ?? Infinity)
    const elapsedMs = this.#elapsedMs
    const blockMs = elapsedMs / Math.max(1, batch.to - this.#storedCount)
    const plannedMs = batch.overlaps ? blockMs * (planned - batch.to) : inBatch.leftMs
    const leftMs = Math.min(plannedMs, Math.max(0, budgetMs - elapsedMs))
    return blockRow(block, { finished, planned, leftMs }, mayStopEarly(set.sequential))
  }

  #status(running: Running<BlockTrial>, { overlaps, from, to }: Batch): string {
    const numbers = overlaps ? [from + 1, to] : [...running.keys()].map(({ block }) => block)
    const [first, last] = [Math.min(...numbers), Math.max(...numbers)]
    const blocks = first === last ? `Block ${first}` : `Blocks ${first} to ${last}`
    return `${blocks}: ${activityOf(running)}.`
  }

  get #elapsedMs(): number {
    return performance.now() - (this.#startedAtMs ?? 0)
  }

  async #stopIfDone(lost: Results): Promise<void> {
    const { set, folder, id, isSettled } = this.#pairing
    const measured = await readBlocks(this.#pairing)
    const { blocks, failures } = measured
    const elapsedMs = this.#elapsedMs
    const blockMs = elapsedMs / Math.max(1, this.#batchesMeasured)
    const isSubjects = ({ record }: Results[number]): boolean =>
      !!record && !!useOfRun(record, commandOf(set)).failure
    const error = lost.find((one) => isFailedRun(one.problem) && !isSubjects(one))
    if (error !== undefined && this.#lostInARow >= 2) throw repeatedFailureError(error, id)
    if (isSettled?.(measured)) return this.#stop.abort()
    if (isSettled && lost.every(isSubjects)) return
    const progress = { blocks, failures, elapsedMs, blockMs }
    const stopped = isSettled ? undefined : reasonToStop(set, progress)
    const [first] = lost
    if (first !== undefined && stopped !== 'decided' && shouldAbandon(progress, this.#lostInARow))
      set.abandoned = `the runs of the ${first.trial.arm} stayed invalid (${first.problem?.message})`
    else if (stopped !== undefined) set.stopped = stopped
    else return
    await writeStored(folder, BLOCKS_FILE, set)
    this.#stop.abort()
  }

  #warnOfMissingRtt(block: MeasuredBlock): void {
    if (!isComplete(block)) return
    const hasNoRtt = SIDES.map((side) => block[side]).every(
      (record) =>
        record?.rtt === null &&
        !record.parallel &&
        !record.updates &&
        !record.peers &&
        record.detection.length === 0,
    )
    if (hasNoRtt && !this.#hasCompleteBlock)
      this.#context.observer.note({ text: NO_RTT_NOTE, tone: 'attention' })
    this.#hasCompleteBlock = true
  }
}

async function saveBlock({ set, folder }: Pairing, results: Results): Promise<MeasuredBlock> {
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
  const common = { block, first, problems, ...(isShort && { isShortOfCpu: true as const }) }
  const entry = { ...common, base: base?.id ?? null, candidate: candidate?.id ?? null }
  set.blocks = [...set.blocks.filter((one) => one !== storedEntry), entry].sort(
    (a, b) => a.block - b.block,
  )
  await writeStored(folder, BLOCKS_FILE, set)
  return { ...common, base, candidate }
}

function repeatedFailureError(lost: TrialResult<BlockTrial>, id: string): UserError {
  const { trial, problem, record } = lost
  const unsaved = whyUnsaved(record)
  const suggestion =
    `${unsaved?.advice ?? adviceFor(lost) ?? ''} Finished blocks are saved. Continue with --resume ${id}.`.trim()
  // `UnmeasurableError` makes a bisection skip the commit, which is right only if the candidate failed.
  const ErrorClass = trial.arm === 'candidate' && !unsaved ? UnmeasurableError : UserError
  return new ErrorClass(`2 blocks in a row failed: ${trial.label}: ${problem?.message}`, {
    suggestion,
  })
}
