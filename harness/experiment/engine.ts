/** Performs a plan of trials: in order, as many at once as the executor allows, repeating those that are unusable. */
import { plural } from '../../analysis/formatting/format.ts'
import type { Command, FlawKind } from '../../analysis/judgement/flaws/treatments.ts'
import { type RunProblem, useOfRun } from '../../analysis/judgement/flaws/use-of-run.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { inParallel } from '../cluster/processes/in-parallel.ts'
import { UserError } from '../machine/errors.ts'
import { freeName } from '../records/store/run-id.ts'
import { type Partner, rendezvous } from '../run/rendezvous.ts'
import type { RunObserver } from '../run/run-options.ts'
import type { Executor } from './executors.ts'
import { type ExperimentObserver, type Position, roughly, type StepView } from './progress.ts'
import { isPinnedToSwitch, type MeasurementOwner, readAttempt, storedAttempts } from './storage.ts'
import { type Attempt, SCRIPTED, type Trial, type TrialResult } from './trial.ts'

/** What every experiment gets from its caller. Tests pass their own executor. */
export type Context = {
  readonly signal: AbortSignal
  readonly observer: ExperimentObserver
  readonly executor?: Executor | undefined
  readonly owner?: MeasurementOwner | undefined
}

export type Plan<T extends Trial> = {
  /** The trials of a group, such as a block, run back to back or side by side, and are reported together. */
  readonly groups: readonly (readonly T[])[]
  /** The trials of a group measure at the same time. If one is unusable, all of them are repeated. */
  readonly isTogether?: boolean | undefined
  /** The folders that hold a folder for each attempt. */
  readonly resultsDir: string
  readonly tracesDir: string
  /** Whether usable runs in `resultsDir` count as finished trials. */
  readonly reuses: boolean
  /** Called with the attempts that were made at the same time, before any of them is judged. */
  readonly attempted?: (attempts: readonly (Attempt & { readonly trial: T })[]) => void
  /** The caller decides when to stop, so an arm is not given up after repeated failures. */
  readonly neverGivesUp?: boolean
  /** Replaces the validity rule of sweeps. An exception ends the experiment. */
  readonly problemOf?: (attempt: Attempt, trial: T, hasAnyFormed: boolean) => RunProblem | undefined
  /** Stores and judges a finished group, and returns its step for the progress stream. An exception ends the experiment. */
  readonly finished: (
    results: readonly TrialResult<T>[],
    position: Position,
  ) => Promise<StepView | undefined> | StepView | undefined
}

const INVALID_ATTEMPTS_MAX = 3
const FAILED_ATTEMPTS_MAX = 2
const LOST_IN_A_ROW_MAX = 2
/** The time to start and stop a few members and write the record. */
const SETUP_MS = 4000
const BARE_RTT_MS = 4500

/** The duration of a serial plan, before any trial has been timed. */
export function expectedMs(trials: readonly Trial[]): number {
  return trials.reduce(
    (sum, { options: { durationMs, warmupMs, bareRtt } }) =>
      sum + durationMs + warmupMs + SETUP_MS + (bareRtt ? BARE_RTT_MS : 0),
    0,
  )
}

export function usualProblem(
  { record, error }: Attempt,
  command: Command,
  accepted?: readonly FlawKind[],
): RunProblem | undefined {
  const problem = record && useOfRun(record, command, accepted).problem
  // A cluster that did not form may have been short of CPU.
  if (error === undefined || problem?.kind === 'cpuShortage') return problem
  return { kind: 'failed', message: error.message }
}

/**
 * Resolves when every group is finished or the signal is aborted, and no process is left. An adaptive experiment calls
 * this again with a longer plan.
 */
export async function runPlan<T extends Trial>(
  plan: Plan<T>,
  context: Context & { readonly executor: Executor },
): Promise<void> {
  await new Scheduler(plan, context).run()
}

/**
 * Whether the stored runs overlapped in time. If swimbench was killed, one side's newest record may be from an earlier
 * attempt. Such records start at least one run duration apart, and must not be paired.
 */
function areSimultaneous(results: readonly TrialResult[]): boolean {
  const records = results.flatMap(({ record }) => record ?? [])
  const startsMs = records.map(({ startedAt }) => Date.parse(startedAt))
  const spreadS = (Math.max(...startsMs) - Math.min(...startsMs)) / 1000
  return records.every(({ durationS, config }) => spreadS < config.warmupS + durationS)
}

class Scheduler<T extends Trial> {
  readonly #plan: Plan<T>
  readonly #executor: Executor
  readonly #observer: ExperimentObserver
  readonly #failed = new AbortController()
  readonly #signal: AbortSignal
  readonly #lostInARow = new Map<string | undefined, readonly RunProblem[]>()
  readonly #running = new Set<T>()
  #startedAtMs = performance.now()
  #finishedGroups = 0
  #measuredGroups = 0
  #peakConcurrency = 1
  #hasAnyFormed = false
  #isPinnedToSwitch = false

  constructor(plan: Plan<T>, { executor, observer, signal }: Context & { executor: Executor }) {
    this.#plan = plan
    this.#executor = executor
    this.#observer = observer
    this.#signal = AbortSignal.any([signal, this.#failed.signal])
  }

  async run(): Promise<void> {
    const { groups, reuses, resultsDir } = this.#plan
    const attemptsOf = reuses ? await storedAttempts(resultsDir) : async () => []
    this.#isPinnedToSwitch = await isPinnedToSwitch(resultsDir)
    const pending: TrialResult<T>[][] = []
    for (const group of groups) {
      const results: TrialResult<T>[] = []
      for (const trial of group) results.push(this.#restore(trial, await attemptsOf(trial.name)))
      const isPaired = !this.#plan.isTogether || areSimultaneous(results)
      if (isPaired && results.every(({ isStored }) => isStored)) await this.#report(results)
      else pending.push(isPaired ? results : results.map((one) => ({ ...one, isStored: false })))
    }
    this.#startedAtMs = performance.now()
    const { width } = this.#executor
    await inParallel(pending, Math.ceil(width / (groups[0]?.length ?? 1)), async (results) => {
      try {
        await this.#finishGroup(results)
      } catch (error) {
        this.#failed.abort()
        throw error
      }
    }).finally(() => this.#observer.busy?.(undefined))
  }

  #restore(trial: T, records: readonly RunRecord[]): TrialResult<T> {
    const problems = records.map((record) => this.#problemOf({ record }, trial))
    // Of simultaneous runs only the last attempt counts, because earlier attempts overlapped with other runs.
    const first = this.#plan.isTogether ? records.length - 1 : 0
    const record = records.findLast((_, index) => index >= first && problems[index] === undefined)
    const rejected = problems.flatMap((one) => (one && one.kind !== 'failed' ? [one] : []))
    return { trial, record, rejected, isStored: record !== undefined }
  }

  async #finishGroup(group: readonly TrialResult<T>[]): Promise<void> {
    const missing = group.filter(({ isStored }) => !isStored)
    const units = this.#plan.isTogether ? [group] : missing.map((one) => [one])
    const measured = new Map<T, TrialResult<T>>()
    await inParallel(units, this.#executor.width, async (unit) => {
      for (const result of await this.#measure(unit)) measured.set(result.trial, result)
    })
    if (!missing.every(({ trial }) => measured.has(trial))) return
    this.#measuredGroups++
    await this.#report(
      group.map((storedResult) => measured.get(storedResult.trial) ?? storedResult),
    )
  }

  /** Attempts these trials at the same time, until all are usable or out of attempts. Returns no results if interrupted. */
  async #measure(unit: readonly TrialResult<T>[]): Promise<readonly TrialResult<T>[]> {
    const cause = unit.flatMap(
      ({ trial }) => this.#recentLosses(trial)[LOST_IN_A_ROW_MAX - 1] ?? [],
    )[0]
    if (cause !== undefined && !this.#signal.aborted) {
      const problem = { ...cause, message: `skipped after repeated failures (${cause.message})` }
      return unit.map((storedResult) => ({ ...storedResult, problem }))
    }
    const problems: RunProblem[] = []
    for (let results = unit; !this.#signal.aborted; ) {
      results = await this.#attemptAll(results)
      if (results.length === 0) break
      const unusable = results.find(({ problem }) => problem !== undefined)
      if (unusable?.problem !== undefined) {
        problems.push(unusable.problem)
        const failures = problems.filter(({ kind }) => kind === 'failed').length
        if (problems.length < INVALID_ATTEMPTS_MAX && failures < FAILED_ATTEMPTS_MAX) {
          this.#observer.note(`Repeating ${unusable.trial.label}: ${unusable.problem.message}`)
          continue
        }
      }
      for (const { trial, problem } of results) {
        if (trial.arm !== undefined && !this.#plan.neverGivesUp)
          this.#lostInARow.set(trial.arm, problem ? [...this.#recentLosses(trial), problem] : [])
      }
      return results
    }
    return []
  }

  #recentLosses({ arm }: T): readonly RunProblem[] {
    return this.#lostInARow.get(arm) ?? []
  }

  /** Makes one attempt at each of these trials at the same time. Returns no results if interrupted. */
  async #attemptAll(unit: readonly TrialResult<T>[]): Promise<TrialResult<T>[]> {
    const partners = unit.length > 1 ? rendezvous(unit.length) : []
    const attempts: Attempt[] = []
    await inParallel([...unit.entries()], unit.length, async ([index, { trial, record }]) => {
      using partner = partners[index]
      attempts[index] = await this.#attempt(trial, record, partner)
    })
    const isCutShort = attempts.some(({ record }) => record?.outcome !== 'complete')
    if (this.#signal.aborted && isCutShort) return []
    this.#plan.attempted?.(unit.map(({ trial }, index) => ({ ...attempts[index], trial })))
    return unit.map(({ trial, rejected }, index) => {
      const attempt = attempts[index] ?? {}
      const problem = this.#problemOf(attempt, trial)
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
    rejected: RunRecord | undefined,
    partner: Partner | undefined,
  ): Promise<Attempt> {
    const { resultsDir, tracesDir } = this.#plan
    const name = freeName(trial.name, [resultsDir, tracesDir])
    const attemptOptions = {
      name,
      resultsDir,
      tracesDir,
      signal: this.#signal,
      ...(partner && { partner }),
      ...(this.#isPinnedToSwitch && { forwarding: 'switch' as const }),
    }
    // A report of each run would block the others. `swimbench report` can write it later.
    const options = { report: false, ...trial.options, ...attemptOptions }
    try {
      return { record: await this.#executor.run(options, this.#runObserver(trial), rejected) }
    } catch (error) {
      if (!(error instanceof UserError)) throw error
      return { error, record: await readAttempt(resultsDir, name) }
    } finally {
      this.#running.delete(trial)
    }
  }

  /** Shows the phases of a single run of known length, and otherwise which trials are running. */
  #runObserver(trial: T): RunObserver {
    const observer = this.#observer
    const runsAlone = this.#executor.width === 1 && !this.#plan.isTogether
    const showsPhases = runsAlone && trial.options.durationMs > SCRIPTED.durationMs
    return {
      spectator: observer.spectator,
      // A trial's crashes and deaths are in its record. Printing them would bury the results.
      note() {},
      progress: (progress) => {
        this.#hasAnyFormed ||= progress.phase === 'measuring'
        if (showsPhases) return observer.progress(progress)
        const { size } = this.#running.add(trial)
        this.#peakConcurrency = Math.max(this.#peakConcurrency, size)
        const names = [...this.#running].map(({ label }) => label)
        const elapsed = roughly(performance.now() - this.#startedAtMs)
        observer.busy?.(
          `${this.#finishedGroups} of ${this.#plan.groups.length} done after ${elapsed}; running ${size > 3 ? plural(size, 'cluster') : names.join(', ')}`,
        )
      },
    }
  }

  #problemOf(attempt: Attempt, trial: T): RunProblem | undefined {
    const { problemOf } = this.#plan
    return problemOf
      ? problemOf(attempt, trial, this.#hasAnyFormed)
      : usualProblem(attempt, 'sweep')
  }

  async #report(results: readonly TrialResult<T>[]): Promise<void> {
    const { groups, finished } = this.#plan
    // Parallel groups finish in waves, so the first to finish represents its whole wave.
    const timedGroups = Math.max(this.#measuredGroups, this.#peakConcurrency / results.length)
    const groupMs =
      this.#measuredGroups === 0
        ? expectedMs(results.map(({ trial }) => trial))
        : (performance.now() - this.#startedAtMs) / timedGroups
    const planned = groups.length
    const count = ++this.#finishedGroups
    const position = { finished: count, planned, leftMs: groupMs * (planned - count) }
    const view = await finished(results, position)
    if (view !== undefined) this.#observer.step({ ...position, ...view })
  }
}
