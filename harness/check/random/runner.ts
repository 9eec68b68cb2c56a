/** Runs schedules on the commit or its base, as many at once as the machine allows, and judges each run. */

import { join } from 'node:path'
import { inconclusive } from '../../../analysis/check/judge.ts'
import type { Repertoire } from '../../../analysis/check/random/generate.ts'
import {
  failuresBySignature,
  type JudgedRun,
  judgeRun,
} from '../../../analysis/check/random/judge-run.ts'
import { skippedSteps } from '../../../analysis/check/random/marks.ts'
import type { Schedule } from '../../../analysis/check/random/schedule.ts'
import { MARKS } from '../../../analysis/check/verdict.ts'
import type { Failure } from '../../../analysis/judgement/failures/failure.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { SimulatorDefect } from '../../cluster/simulation/library/simulator-process.ts'
import { removeFolder } from '../../machine/files/write.ts'
import { refuse } from '../../machine/option.ts'
import { type Context, runPlan } from '../../measurements/experiment/engine.ts'
import type { Executor } from '../../measurements/experiment/executors.ts'
import { SCRIPTED, type TrialResult } from '../../measurements/experiment/trial.ts'
import type { Mutation } from '../../network/damage/damage-log.ts'
import { registerScenario } from '../../run/scenarios/find-scenario.ts'
import { withFeatures } from '../../subjects/own-agent.ts'
import type { CasePlan } from '../plan.ts'
import { lastDamageOf } from './last-damage.ts'
import { type Rules, scheduleScenario } from './scenario.ts'
import { Turns } from './turns.ts'

/** One commit of the subject, opened for the random case. */
export type RandomSide = {
  readonly run: Omit<CasePlan['run'], 'seed'>
  /** The same without run-time checks, if both builds exist. */
  readonly unchecked?: RandomSide['run'] | undefined
  readonly repertoire: Repertoire
  readonly stopsItself: RegExp | undefined
  readonly callNames?: readonly string[] | undefined
  /** The deadlines and exemptions under these features. */
  rulesFor(features: Schedule['features']): Rules
}

export type Outcome = JudgedRun & {
  /** Its failures and errors, by signature. */
  readonly bySignature: ReadonlyMap<string, Failure>
  /** Whether the cluster formed, so that the schedule began. */
  readonly hasFormed: boolean
  /** The steps that had no effect, and why. */
  readonly skipped?: readonly string[] | undefined
  /** The mutations of the last packets before a crash. */
  readonly lastDamage?: readonly Mutation[] | undefined
  /** With the seed of this run. */
  readonly schedule: Schedule
  /** Undefined if nothing was recorded. The run's folders exist only if it was kept. */
  readonly record: Pick<RunRecord, 'id' | 'durationS' | 'implementation'> | undefined
}

export type RunRequest = {
  readonly schedule: Schedule
  readonly side: RandomSide
  /** The start of the run's name. */
  readonly name: string
  /** Whether to keep the run's folders. Hundreds of runs that show nothing are not worth their disk space. */
  readonly isKept?: boolean
  /** Ends the run soon after healing, without judging its recovery. */
  readonly isBrief?: boolean | undefined
  /** Called when the machine had room for the run. */
  readonly onStart?: (() => void) | undefined
}

/** Resolves to undefined if the run was cancelled, or if the signal was aborted before it was finished. */
export type RunSchedule = (request: RunRequest, signal: AbortSignal) => Promise<Outcome | undefined>

export function scheduleRunner(
  folders: Pick<CasePlan, 'resultsDir' | 'tracesDir'>,
  context: Context & { readonly executor: Executor },
): RunSchedule {
  const { executor } = context
  const turns = new Turns(executor.width)
  let [started, hasAnyFormed] = [0, false]
  return async ({ schedule, side, name, isKept, isBrief, onStart }, signal) => {
    let hasStarted = false
    const start = (): void => {
      if (!hasStarted) onStart?.()
      hasStarted = true
    }
    using _turn = await turns.take()
    if (signal.aborted) return undefined
    const run = (schedule.unchecked && side.unchecked) || side.run
    const { features } = schedule
    const rules = side.rulesFor(features)
    using scenario = registerScenario(scheduleScenario(schedule, rules, isBrief), 'check-random')
    const mutations = schedule.steps.flatMap((step) => step.mutations ?? [])
    const options = {
      ...SCRIPTED,
      ...run,
      ...(run.program.isOurs ? { protocol: withFeatures(run.protocol, features) } : {}),
      features,
      ...(mutations.length > 0 && { mutations }),
      isCold: true,
      scenario: scenario.key,
      nodes: schedule.members,
      seed: schedule.seed,
    }
    const id = `${name}.run${++started}`
    let result: TrialResult | undefined
    await runPlan(
      {
        ...folders,
        groups: [[{ name: id, label: name, options }]],
        reuses: false,
        // Another schedule is worth as much as a repeat.
        problemOf: () => undefined,
        finished: ([one]) => {
          result = one
          return undefined
        },
      },
      {
        signal,
        executor,
        observer: { note() {}, step() {}, progress: start, busy: (text) => text && start() },
      },
    )
    const { record, error } = result ?? {}
    hasAnyFormed ||= record?.timeline !== undefined
    // The program or the virtual network cannot be started at all.
    if (error !== undefined && !hasAnyFormed && !record?.exits?.length) throw error
    const doubt = inconclusive('incomplete', error?.message ?? '')
    const judged = record
      ? judgeRun(record, schedule, rules.limits, side.stopsItself)
      : {
          failures: [],
          errors: [],
          exercised: [],
          doubt,
          isInstrumentFailure: error instanceof SimulatorDefect,
        }
    const { durationS = 0, implementation } = record ?? {}
    const outcome = {
      ...judged,
      exercised: [...judged.exercised, ...(run.program.checks ? ['checks'] : [])],
      bySignature: failuresBySignature(judged),
      hasFormed: record?.marks?.some((mark) => mark.name === MARKS.affected) === true,
      skipped: skippedSteps(record ?? {}, schedule).map(
        ({ index, step, reason }) =>
          `step ${index + 1} (${step.kind}) was skipped, because ${reason}`,
      ),
      lastDamage: record && lastDamageOf(record, judged.failures),
      schedule,
      record: implementation && { id, durationS, implementation },
    }
    if (!(isKept && result && outcome.record)) await discardRun(folders, id)
    return result && outcome
  }
}

export async function discardRun(
  { resultsDir, tracesDir }: Pick<CasePlan, 'resultsDir' | 'tracesDir'>,
  id: string,
): Promise<void> {
  for (const parent of [resultsDir, tracesDir]) await removeFolder(join(parent, id))
}

/** Refuses a schedule that the subject cannot perform, because a pass would mean nothing. */
export function refuseImpossibleSchedule(
  { steps, features }: Schedule,
  { run, repertoire }: RandomSide,
): void {
  const { name } = run.program
  const feature = Object.entries(features).find(
    ([key, value]) =>
      !Object.hasOwn(repertoire.features, key) ||
      !repertoire.features[key]?.some((one) => typeof one === typeof value),
  )
  if (feature !== undefined)
    refuse(
      `the schedule sets ${feature.join('=')}, which is not a feature of ${name}`,
      'Check the implementation that the schedule was found on, or remove the feature from the file.',
    )
  const step = steps.find(
    ({ kind, largerThanBytes }) =>
      !repertoire.kinds.includes(kind) ||
      (largerThanBytes !== undefined && !repertoire.filtersBySize),
  )
  if (step !== undefined)
    refuse(
      `the schedule's ${step.kind} step cannot be performed on ${run.isSimulated ? 'simulated ' : ''}${name} members`,
      run.isSimulated ? 'Leave out --simulate.' : 'Remove the step from the file.',
    )
}
