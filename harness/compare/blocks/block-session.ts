/**
 * Measures two builds in interleaved blocks. A block is one run of each, back to back or (with `--jobs`) side by side,
 * so that drift affects both. Each finished block is saved; an interruption loses only the blocks under way.
 */

import { join } from 'node:path'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { inParallel } from '../../cluster/in-parallel.ts'
import { UserError } from '../../machine/errors.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { freeName } from '../../records/store/run-id.ts'
import type { Build } from '../building/build-revision.ts'
import { describeRevision } from '../building/revision.ts'
import { UnmeasurableError } from '../building/unmeasurable-error.ts'
import { attempt } from './attempt.ts'
import { planOrder, SIDES, type SideName } from './block-order.ts'
import { type BlockRunOptions, isParallel } from './block-run-options.ts'
import { type BlockSet, writeBlockSet } from './block-set.ts'
import {
  type BlocksObserver,
  isComplete,
  type MeasuredBlock,
  type MeasuredBlocks,
  measuredBlocks,
  readBlocks,
} from './measured-blocks.ts'
import { Runner } from './runner.ts'
import { TimeLeft } from './time-left.ts'

const ATTEMPTS_MAX = 2
/** If so many blocks in a row fail, somebody has to look at the machine or at the commits. */
const INCOMPLETE_IN_A_ROW_MAX = 2
/** Long enough for files to be cached and the CPU to reach its speed. The numbers are thrown away. */
const WARM_UP_RUN_MS = 2000

export type SessionParts = {
  /** The plan, and what was finished earlier. */
  readonly set: BlockSet
  /** `results/<id>` and `traces/<id>`. */
  readonly folder: string
  readonly tracesFolder: string
  readonly builds: Readonly<Record<SideName, Build>>
  readonly runOptions: BlockRunOptions
  readonly signal: AbortSignal
  readonly observer: BlocksObserver
}

type FinishedRun = { readonly name: string; readonly record: RunRecord }

/** What the blocks of one `measureUpTo` share. */
type Batch = { readonly runner: Runner; readonly signal: AbortSignal; readonly count: number }

export class BlockSession {
  readonly #parts: SessionParts
  readonly #order: readonly SideName[]
  readonly #timeLeft: TimeLeft
  #set: BlockSet
  #blocks: MeasuredBlock[]
  #runsAtOnce = 1
  /** Blocks that finish together are saved in turn. */
  #saved = Promise.resolve()
  #isWarm = false
  /** Whether the observer was told of the blocks that had been measured before. */
  #isTold = false

  private constructor(parts: SessionParts, set: BlockSet, blocks: MeasuredBlock[]) {
    this.#parts = parts
    this.#set = set
    this.#blocks = blocks
    this.#order = planOrder(set.planned, set.seed)
    this.#timeLeft = new TimeLeft(parts.runOptions)
  }

  /**
   * Goes on with an earlier measurement if there is one: complete blocks are kept, incomplete ones measured
   * again.
   */
  static async open(parts: SessionParts): Promise<BlockSession> {
    const set = { ...parts.set, blocks: parts.set.blocks.filter(isComplete) }
    const session = new BlockSession(parts, set, await readBlocks(parts.folder, set))
    await writeBlockSet(parts.folder, set)
    return session
  }

  get measured(): MeasuredBlocks {
    return measuredBlocks(this.#parts.folder, this.#set, this.#blocks)
  }

  /** How long it will take to have `count` blocks. */
  leftMs(count: number): number {
    return this.#timeLeft.of(2 * (count - this.#blocks.length), this.#runsAtOnce)
  }

  /** Measures until there are `count` blocks of those planned, or somebody interrupts. */
  async measureUpTo(count: number): Promise<MeasuredBlocks> {
    const { runOptions, observer } = this.#parts
    if (!this.#isTold) for (const block of this.#blocks) this.#tell(block, count)
    this.#isTold = true
    const finished = new Set(this.#blocks.map(({ block }) => block))
    const missing = this.#order
      .map((first, index) => ({ block: index + 1, first }))
      .filter(({ block }) => block <= count && !finished.has(block))
    if (missing.length > 0) await this.#warmUp()
    await using runner = new Runner(runOptions.jobs, observer)
    this.#runsAtOnce = runner.width
    const failed = new AbortController()
    const signal = AbortSignal.any([this.#parts.signal, failed.signal])
    let incompleteInARow = 0
    await inParallel(missing, Math.ceil(runner.width / SIDES.length), async ({ block, first }) => {
      try {
        const measured = await this.#measureBlock(block, first, { runner, signal, count })
        if (measured === undefined) return
        incompleteInARow = isWhole(measured) ? 0 : incompleteInARow + 1
        if (incompleteInARow >= INCOMPLETE_IN_A_ROW_MAX) throw this.#hopeless(measured)
      } catch (error) {
        failed.abort()
        throw error
      }
    })
    return this.measured
  }

  /** One discarded run of each build, so that the first block is no different from the others. */
  async #warmUp(): Promise<void> {
    // Only RTT and CPU use depend on it.
    if (this.#isWarm || isParallel(this.#parts.runOptions)) return
    const { builds, runOptions, signal, observer } = this.#parts
    observer.note('Warming up with one discarded run of each build.')
    for (const side of SIDES) {
      if (signal.aborted) return
      await using scratch = await temporaryFolder()
      const durationMs = Math.min(WARM_UP_RUN_MS, runOptions.durationMs)
      const options = {
        ...runOptions,
        ...builds[side].settings,
        durationMs,
        bareRtt: false,
        name: 'warm-up',
        seed: this.#set.seed,
        program: builds[side].program,
        report: false,
        resultsDir: join(scratch.path, 'results'),
        tracesDir: join(scratch.path, 'traces'),
        signal,
      }
      const told = await attempt(options, observer)
      if (typeof told === 'string' && !signal.aborted) {
        const name = describeRevision(builds[side].revision)
        const message = `${name} cannot be measured: ${told}`
        throw side === 'base' ? new UserError(message) : new UnmeasurableError(message)
      }
    }
    this.#isWarm = true
  }

  /** Undefined if somebody interrupted: then the block does not count. */
  async #measureBlock(
    block: number,
    first: SideName,
    batch: Batch,
  ): Promise<MeasuredBlock | undefined> {
    const before = this.#parts.set.blocks.find((one) => one.block === block)
    const problems = [...(before?.problems ?? [])]
    const runs: Partial<Record<SideName, FinishedRun>> = {}
    const second: SideName = first === 'base' ? 'candidate' : 'base'
    await inParallel([first, second], batch.runner.width, async (side) => {
      const run = await this.#measureSide(block, side, problems, batch)
      if (run !== undefined) runs[side] = run
    })
    const { base, candidate } = runs
    if (batch.signal.aborted && (base === undefined || candidate === undefined)) return undefined
    const measured = { block, first, base: base?.record, candidate: candidate?.record, problems }
    const entry = {
      ...measured,
      base: base?.name ?? null,
      candidate: candidate?.name ?? null,
    }
    this.#blocks = [...this.#blocks, measured].sort((a, b) => a.block - b.block)
    const blocks = [...this.#set.blocks, entry].sort((a, b) => a.block - b.block)
    this.#set = { ...this.#set, blocks }
    this.#saved = this.#saved.then(() => writeBlockSet(this.#parts.folder, this.#set))
    await this.#saved
    this.#tell(measured, batch.count)
    return measured
  }

  /** A run of one side that came to its end, at the second attempt at the latest. */
  async #measureSide(
    block: number,
    side: SideName,
    problems: string[],
    { runner, signal }: Batch,
  ): Promise<FinishedRun | undefined> {
    const { builds, runOptions, folder, tracesFolder, observer } = this.#parts
    for (let number = 1; number <= ATTEMPTS_MAX && !signal.aborted; number++) {
      const planned = `block-${String(block).padStart(2, '0')}-${side}`
      const name = freeName(planned, [folder, tracesFolder])
      const beganAtMs = performance.now()
      const options = {
        ...runOptions,
        ...builds[side].settings,
        name,
        // The same for both sides, so that their agents make the same choices.
        seed: (this.#set.seed + block) % 2 ** 32,
        program: builds[side].program,
        // Nobody reads a report of each; whoever wants one can have it made.
        report: false,
        resultsDir: folder,
        tracesDir: tracesFolder,
        signal,
      }
      const told = await runner.attempt(options)
      if (typeof told !== 'string') {
        this.#timeLeft.took(performance.now() - beganAtMs)
        return { name: told.id, record: told }
      }
      if (signal.aborted) return undefined
      problems.push(`block ${block}, ${side}: ${told}`)
      const next = number < ATTEMPTS_MAX ? 'retrying' : 'the block stays incomplete'
      observer.note(`Block ${block}, ${side}, failed; ${next}: ${told}`)
    }
    return undefined
  }

  #tell(block: MeasuredBlock, count: number): void {
    this.#parts.observer.block(block, { planned: count, leftMs: this.leftMs(count) })
  }

  #hopeless({ base, problems }: MeasuredBlock): UserError {
    const message = `${INCOMPLETE_IN_A_ROW_MAX} blocks in a row failed: ${problems.at(-1) ?? ''}`
    const suggestion = `Finished blocks are saved. Continue with --resume ${this.#set.id}.`
    // If the base did run, the fault is the candidate's, and a bisection skips that commit.
    if (base === undefined) return new UserError(message, { suggestion })
    return new UnmeasurableError(message, { suggestion })
  }
}

function isWhole({ base, candidate }: MeasuredBlock): boolean {
  return base !== undefined && candidate !== undefined
}
