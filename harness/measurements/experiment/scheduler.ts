/**
 * Performs a plan of trials: in order, as many at once as their kind allows, repeating those that are unusable. It does not
 * look into what an attempt yields, which is a run record, a cost run or the readings of an untimed trial.
 */

import { plural } from '../../../analysis/formatting/format.ts'
import { isFailedRun } from '../../../analysis/judgement/findings/invalid-runs.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { inParallel } from '../../cluster/processes/in-parallel.ts'
import { LastingError, UserError } from '../../machine/errors.ts'
import { type Partner, rendezvous } from '../../run/rendezvous.ts'
import { freeName } from '../../store/run-id.ts'
import { type ExperimentObserver, type Position, roughly, type StepView } from './progress.ts'
import type { Attempt, PlannedTrial, TrialResult } from './trial.ts'

/** `T` is a trial, and `R` what an attempt at it yields. */
export type Schedule<T extends PlannedTrial, R> = {
  /** The trials of a group, such as a block, run back to back or side by side, and are reported together. */
  readonly groups: readonly (readonly T[])[]
  /** The trials of a group measure at the same time. If one is unusable, all of them are repeated. */
  readonly isTogether?: boolean | undefined
  /** With `isTogether`: all groups measure at the same time too. Only the groups with an unusable trial are repeated. */
  readonly overlapsGroups?: boolean | undefined
  /** Resolves when the trial may start, or to false if it must not be made. Its whole group must get the same answer. */
  readonly admits?: ((trial: T) => Promise<boolean>) | undefined
  /** Each attempt gets a name that no folder in these has. */
  readonly resultsDir: string
  readonly tracesDir: string
  /** Called with the attempts of a group that were made at the same time, before any of them is judged. */
  readonly attempted?: (attempts: readonly (Attempt<R> & { readonly trial: T })[]) => void
  /** The caller decides when to stop, so an arm is not given up after repeated failures. */
  readonly neverGivesUp?: boolean
  /** When an arm is given up, the other trials of its groups are still worth measuring. */
  readonly areArmsIndependent?: boolean
  /** Stores and judges a finished group, and returns its step for the progress stream. An exception ends the experiment. */
  readonly finished: (
    results: readonly TrialResult<T, R>[],
    position: Position,
  ) => Promise<StepView | undefined> | StepView | undefined
}

/** What the engine gives one attempt. */
export type Turn<R> = {
  readonly name: string
  readonly signal: AbortSignal
  /** Set if the other trials of its group measure at the same time. */
  readonly partner: Partner | undefined
  /** From the previous attempt at the same trial. */
  readonly rejected: R | undefined
  /** Redraws the status, with this trial among the running ones. */
  showRunning(): void
}

/** How the attempts at one kind of trial are made, found again and judged. */
export type TrialKind<T extends PlannedTrial, R> = {
  /** The most attempts that can be under way at once. */
  readonly width: number
  /** A `UserError` makes the attempt fail. Any other exception ends the experiment. */
  perform(trial: T, turn: Turn<R>): Promise<R>
  /** What an attempt that threw has left behind. */
  recover?(name: string): Promise<R | undefined>
  /** The attempts of an earlier call, oldest first. */
  stored(trial: T): Promise<readonly R[]>
  /** Whether stored attempts overlapped in time. Default: they did. */
  areSimultaneous?(records: readonly R[]): boolean
  /** Whether an interruption has cut the attempt short. Default: such an attempt throws. */
  isCutShort?(record: R): boolean
  /** Why the attempt must be repeated. An exception ends the experiment. */
  problemOf(attempt: Attempt<R>, trial: T): Finding | undefined
  /** The duration of a group, before any has been timed. */
  expectedMs(trials: readonly T[]): number
}

type Surroundings = { readonly signal: AbortSignal; readonly observer: ExperimentObserver }

/** Trials that are attempted at the same time, and repeated together. */
type Unit<T extends PlannedTrial, R> = readonly TrialResult<T, R>[]

const INVALID_ATTEMPTS_MAX = 3
const FAILED_ATTEMPTS_MAX = 2
const LOST_IN_A_ROW_MAX = 2

/**
 * Resolves when every group is finished or the signal is aborted, and no process is left. An adaptive experiment calls
 * this again with a longer plan.
 */
export async function runTrials<T extends PlannedTrial, R>(
  plan: Schedule<T, R>,
  kind: TrialKind<T, R>,
  surroundings: Surroundings,
): Promise<void> {
  await new Scheduler(plan, kind, surroundings).run()
}

function mayRepeatAfter(problems: readonly Finding[]): boolean {
  const failures = problems.filter(isFailedRun).length
  return problems.length < INVALID_ATTEMPTS_MAX && failures < FAILED_ATTEMPTS_MAX
}

class Scheduler<T extends PlannedTrial, R> {
  readonly #plan: Schedule<T, R>
  readonly #kind: TrialKind<T, R>
  readonly #observer: ExperimentObserver
  readonly #failed = new AbortController()
  readonly #signal: AbortSignal
  readonly #lostInARow = new Map<string | undefined, readonly Finding[]>()
  readonly #running = new Set<T>()
  #startedAtMs = performance.now()
  #finishedGroups = 0
  #measuredGroups = 0
  #peakConcurrency = 1

  constructor(plan: Schedule<T, R>, kind: TrialKind<T, R>, { observer, signal }: Surroundings) {
    this.#plan = plan
    this.#kind = kind
    this.#observer = observer
    this.#signal = AbortSignal.any([signal, this.#failed.signal])
  }

  async run(): Promise<void> {
    const { groups } = this.#plan
    const pending: TrialResult<T, R>[][] = []
    for (const group of groups) {
      const results: TrialResult<T, R>[] = []
      for (const trial of group) results.push(this.#restore(trial, await this.#kind.stored(trial)))
      const records = results.flatMap(({ record }) => (record === undefined ? [] : [record]))
      const isPaired = this.#belongTogether(records)
      if (isPaired && results.every(({ isStored }) => isStored)) await this.#report(results)
      else pending.push(isPaired ? results : results.map((one) => ({ ...one, isStored: false })))
    }
    this.#startedAtMs = performance.now()
    const { width } = this.#kind
    const batches = this.#plan.overlapsGroups ? [pending] : pending.map((group) => [group])
    await inParallel(batches, Math.ceil(width / (groups[0]?.length ?? 1)), async (batch) => {
      try {
        await this.#finishGroups(batch)
      } catch (error) {
        this.#failed.abort()
        throw error
      }
    }).finally(() => this.#observer.busy?.(undefined))
  }

  /** Whether the stored attempts can stay in one group. If not, the whole group is measured again. */
  #belongTogether(stored: readonly R[]): boolean {
    return !this.#plan.isTogether || (this.#kind.areSimultaneous?.(stored) ?? true)
  }

  #restore(trial: T, records: readonly R[]): TrialResult<T, R> {
    const problems = records.map((record) => this.#kind.problemOf({ record }, trial))
    // Of simultaneous runs only the last attempt counts, because earlier attempts overlapped with other runs.
    const first = this.#plan.isTogether ? records.length - 1 : 0
    const record = records.findLast((_, index) => index >= first && problems[index] === undefined)
    const rejected = problems.flatMap((one) => (one && !isFailedRun(one) ? [one] : []))
    return { trial, record, rejected, isStored: record !== undefined }
  }

  async #finishGroups(groups: readonly Unit<T, R>[]): Promise<void> {
    const isMissing = ({ isStored }: TrialResult<T, R>): boolean => !isStored
    const alone = groups.flat().filter(isMissing)
    const turns = this.#plan.isTogether ? [groups] : alone.map((one) => [[one]])
    const measured = new Map<T, TrialResult<T, R>>()
    await inParallel(turns, this.#kind.width, async (units) => {
      for (const result of await this.#measure(units)) measured.set(result.trial, result)
    })
    for (const group of groups) {
      if (!group.filter(isMissing).every(({ trial }) => measured.has(trial))) continue
      this.#measuredGroups++
      await this.#report(
        group.map((storedResult) => measured.get(storedResult.trial) ?? storedResult),
      )
    }
  }

  /** Attempts these units at the same time, until each is usable or out of attempts. An interrupted unit has no results. */
  async #measure(units: readonly Unit<T, R>[]): Promise<TrialResult<T, R>[]> {
    const finished: TrialResult<T, R>[] = []
    let open: { readonly unit: Unit<T, R>; readonly problems: readonly Finding[] }[] = []
    for (const unit of this.#signal.aborted ? [] : units) {
      const { skipped, others } = this.#splitOffGivenUp(unit)
      finished.push(...skipped)
      if (others.length > 0) open.push({ unit: others, problems: [] })
    }
    while (open.length > 0 && !this.#signal.aborted) {
      const attempted = await this.#attemptAll(open.map(({ unit }) => unit))
      open = open.flatMap((earlier, index) => {
        const unit = attempted[index] ?? []
        const { trial, problem } = unit.find((one) => one.problem !== undefined) ?? {}
        const problems = [...earlier.problems, ...(problem ? [problem] : [])]
        if (problem && mayRepeatAfter(problems)) {
          this.#observer.note(`Repeating ${trial?.label}: ${problem.message}`)
          return { unit, problems }
        }
        this.#countLosses(unit)
        finished.push(...unit)
        return []
      })
    }
    return finished
  }

  #splitOffGivenUp(unit: Unit<T, R>): Record<'skipped' | 'others', Unit<T, R>> {
    const cause = unit.flatMap(({ trial }) => this.#causeToGiveUp(trial) ?? [])[0]
    if (cause === undefined) return { skipped: [], others: unit }
    const problem = { ...cause, message: `skipped after repeated failures (${cause.message})` }
    const others = unit.filter(
      ({ trial }) => this.#plan.areArmsIndependent && !this.#causeToGiveUp(trial),
    )
    const skipped = unit.filter((one) => !others.includes(one)).map((one) => ({ ...one, problem }))
    return { skipped, others }
  }

  #countLosses(unit: Unit<T, R>): void {
    for (const { trial, problem } of unit) {
      if (trial.arm !== undefined && !this.#plan.neverGivesUp)
        this.#lostInARow.set(trial.arm, problem ? [...this.#recentLosses(trial), problem] : [])
    }
  }

  #causeToGiveUp(trial: T): Finding | undefined {
    return this.#recentLosses(trial)[LOST_IN_A_ROW_MAX - 1]
  }

  #recentLosses({ arm }: T): readonly Finding[] {
    return this.#lostInARow.get(arm) ?? []
  }

  /** Makes one attempt at each trial of these units, all at the same time. */
  async #attemptAll(units: readonly Unit<T, R>[]): Promise<Unit<T, R>[]> {
    const all = units.flat()
    const partners = all.length > 1 ? rendezvous(all.length) : []
    const attempts = new Map<T, Attempt<R>>()
    await inParallel([...all.entries()], all.length, async ([index, { trial, record }]) => {
      using partner = partners[index]
      if (this.#plan.admits && !(await this.#plan.admits(trial))) return
      attempts.set(trial, await this.#attempt(trial, record, partner))
    })
    return units.map((unit) => this.#judge(unit, attempts))
  }

  /** Returns no results if the unit was interrupted, or not admitted. */
  #judge(unit: Unit<T, R>, attempts: ReadonlyMap<T, Attempt<R>>): Unit<T, R> {
    if (!unit.every(({ trial }) => attempts.has(trial))) return []
    const own = unit.map(({ trial }) => ({ ...attempts.get(trial), trial }))
    const isCutShort = own.some(
      ({ record }) => record === undefined || this.#kind.isCutShort?.(record),
    )
    if (this.#signal.aborted && isCutShort) return []
    this.#plan.attempted?.(own)
    return unit.map(({ trial, rejected }) => {
      const attempt = attempts.get(trial) ?? {}
      const problem = this.#kind.problemOf(attempt, trial)
      const allProblems = problem === undefined ? rejected : [...rejected, problem]
      return {
        trial,
        record: undefined,
        ...attempt,
        problem,
        rejected: allProblems,
        isStored: false,
      }
    })
  }

  async #attempt(
    trial: T,
    rejected: R | undefined,
    partner: Partner | undefined,
  ): Promise<Attempt<R>> {
    const { resultsDir, tracesDir } = this.#plan
    const name = freeName(trial.name, [resultsDir, tracesDir])
    const showRunning = (): void => this.#showRunning(trial)
    const turn = { name, signal: this.#signal, partner, rejected, showRunning }
    try {
      return { record: await this.#kind.perform(trial, turn) }
    } catch (error) {
      if (!(error instanceof UserError) || error instanceof LastingError) throw error
      return { error, record: await this.#kind.recover?.(name) }
    } finally {
      this.#running.delete(trial)
    }
  }

  #showRunning(trial: T): void {
    const { size } = this.#running.add(trial)
    this.#peakConcurrency = Math.max(this.#peakConcurrency, size)
    const names = [...this.#running].map(({ label }) => label)
    const elapsed = roughly(performance.now() - this.#startedAtMs)
    this.#observer.busy?.(
      `${this.#finishedGroups} of ${this.#plan.groups.length} done after ${elapsed}; running ${size > 3 ? plural(size, 'cluster') : names.join(', ')}`,
    )
  }

  async #report(results: readonly TrialResult<T, R>[]): Promise<void> {
    const { groups, finished } = this.#plan
    // Parallel groups finish in waves, so the first to finish represents its whole wave.
    const timedGroups = Math.max(this.#measuredGroups, this.#peakConcurrency / results.length)
    const groupMs =
      this.#measuredGroups === 0
        ? this.#kind.expectedMs(results.map(({ trial }) => trial))
        : (performance.now() - this.#startedAtMs) / timedGroups
    const planned = groups.length
    const count = ++this.#finishedGroups
    const position = { finished: count, planned, leftMs: groupMs * (planned - count) }
    const view = await finished(results, position)
    if (view !== undefined) this.#observer.step({ ...position, ...view })
  }
}
