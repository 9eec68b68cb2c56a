/** Performs a plan of trials that leave run records. `scheduler.ts` orders and repeats them, and an executor makes them. */
import { useOfRun } from '../../../analysis/judgement/findings/use-of-run.ts'
import type { Command } from '../../../analysis/records/findings/declaration.ts'
import type { Finding, FindingKind } from '../../../analysis/records/findings/finding.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { RunObserver, RunProgress, StartedMembers } from '../../run/run-options.ts'
import type { Executor } from './executors.ts'
import type { ExperimentObserver } from './progress.ts'
import { runTrials, type Schedule, type TrialKind, type Turn } from './scheduler.ts'
import { type MeasurementOwner, readAttempt, storedAttempts } from './storage.ts'
import { type Attempt, SCRIPTED, type Trial } from './trial.ts'

/** What every experiment gets from its caller. Tests pass their own executor. */
export type Context = {
  readonly signal: AbortSignal
  readonly observer: ExperimentObserver
  readonly executor?: Executor | undefined
  readonly owner?: MeasurementOwner | undefined
}

/** The latest progress of each trial that is under way. */
export type Running<T extends Trial> = ReadonlyMap<T, RunProgress>

export type Plan<T extends Trial> = Schedule<T, RunRecord> & {
  /** Whether usable runs in `resultsDir` count as finished trials. */
  readonly reuses: boolean
  /** Replaces the status line that lists the running trials. */
  readonly status?: (running: Running<T>) => string
  /** Called when the members of an attempt listen, and without them when the attempt has ended. */
  readonly watch?: ((members?: StartedMembers) => void) | undefined
  /** Further methods of an attempt's observer. The turn's `name` is the id of its record. */
  readonly observe?: (trial: T, turn: Turn<RunRecord>) => Partial<RunObserver>
  /** Replaces the validity rule of sweeps. An exception ends the experiment. */
  readonly problemOf?: (attempt: Attempt, trial: T, hasAnyFormed: boolean) => Finding | undefined
}

/** The time to start and stop a few members and write the record. */
export const SETUP_MS = 4000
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
  accepted?: readonly FindingKind[],
): Finding | undefined {
  const problem = record && useOfRun(record, command, accepted).problem
  // A cluster that did not form may have been short of CPU.
  if (error === undefined || problem?.code === 'short-of-cpu') return problem
  return { code: 'unfinished', message: error.message, advice: null }
}

/** `runTrials` for trials that leave run records. */
export async function runPlan<T extends Trial>(
  plan: Plan<T>,
  context: Context & { readonly executor: Executor },
): Promise<void> {
  const { resultsDir, tracesDir, reuses, isTogether, problemOf } = plan
  const { executor, observer } = context
  const attemptsOf = reuses ? await storedAttempts(resultsDir) : async () => []
  let hasAnyFormed = false
  const running = new Map<T, RunProgress>()
  /** Shows the phases of a single run of known length, and otherwise which trials are running. */
  const observerOf = (trial: T, turn: Turn<RunRecord>): RunObserver => ({
    spectator: observer.spectator,
    // A trial's crashes and deaths are in its record. Printing them would bury the results.
    note() {},
    ...(plan.watch && { started: plan.watch }),
    ...plan.observe?.(trial, turn),
    progress(progress) {
      hasAnyFormed ||= progress.phase === 'measuring'
      const runsAlone = executor.width === 1 && !isTogether
      if (runsAlone && trial.options.durationMs > SCRIPTED.durationMs) observer.progress(progress)
      else if (plan.status) observer.busy?.(plan.status(running.set(trial, progress)))
      else turn.showRunning()
    },
  })
  const kind: TrialKind<T, RunRecord> = {
    width: executor.width,
    perform(trial, turn) {
      const { name, signal, partner, rejected } = turn
      const own = { name, resultsDir, tracesDir, signal, ...(partner && { partner }) }
      // A report of each run would block the others. `swimbench report` can write it later.
      const options = { report: false, ...trial.options, ...own }
      return executor.run(options, observerOf(trial, turn), rejected).finally(() => {
        running.delete(trial)
        plan.watch?.()
      })
    },
    recover: (name) => readAttempt(resultsDir, name),
    stored: ({ name }) => attemptsOf(name),
    areSimultaneous,
    isCutShort: ({ outcome }) => outcome !== 'complete',
    problemOf: (attempt, trial) =>
      problemOf ? problemOf(attempt, trial, hasAnyFormed) : usualProblem(attempt, 'sweep'),
    expectedMs,
  }
  await runTrials(plan, kind, context)
}

/**
 * Whether the stored runs overlapped in time. If swimbench was killed, one side's newest record may be from an earlier
 * attempt. Such records start at least one run duration apart, and must not be paired.
 */
function areSimultaneous(records: readonly RunRecord[]): boolean {
  const startsMs = records.map(({ startedAt }) => Date.parse(startedAt))
  const spreadS = (Math.max(...startsMs) - Math.min(...startsMs)) / 1000
  return records.every(({ durationS, config }) => spreadS < config.warmupS + durationS)
}
