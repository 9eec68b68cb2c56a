/** What a bisection needs of the random case: a schedule to follow, and its runs at each commit. */
import { join } from 'node:path'
import type { SearchedRun } from '../../../analysis/bisect/failure-search.ts'
import { INTERRUPTED } from '../../../analysis/check/judge.ts'
import { failuresBySignature, judgementIn } from '../../../analysis/check/random/judge-run.ts'
import { parseSchedule, reseeded, type Schedule } from '../../../analysis/check/random/schedule.ts'
import { scheduleText } from '../../../analysis/check/random/schedule-text.ts'
import type { Judgement } from '../../../analysis/check/result.ts'
import {
  answersTo,
  hidesOthers,
  identityOf,
  isRelative,
} from '../../../analysis/judgement/failures/failure.ts'
import type { StoredFailure } from '../../../analysis/records/failures.ts'
import { type CasePlan, executorFor } from '../../check/plan.ts'
import { performRandomCase } from '../../check/random/random-case.ts'
import {
  type Outcome,
  type RandomSide,
  refuseImpossibleSchedule,
  scheduleRunner,
} from '../../check/random/runner.ts'
import type { Context } from '../../measurements/experiment/engine.ts'
import { seedOf } from '../../measurements/experiment/trial.ts'
import { readJson, writeStored } from '../../store/json-files.ts'

type SidePlan = CasePlan & { readonly side: RandomSide }

export type RepeatedRun = Judgement & SearchedRun

/** A resumed bisection follows the schedule that it began with. */
const SCHEDULE_FILE = 'schedule.json'

/** The stored schedule, the given one, or that of a failure which BAD has and GOOD lacks. */
export async function findSchedule(
  {
    schedule: given,
    budgetMs,
  }: { readonly schedule: Schedule | undefined; readonly budgetMs: number },
  good: SidePlan,
  openBad: () => Promise<Pick<SidePlan, 'side'>>,
  context: Context,
): Promise<Schedule | undefined> {
  const stored = await readJson(
    join(good.resultsDir, SCHEDULE_FILE),
    parseSchedule,
    'schedule',
  ).catch(() => undefined)
  let schedule = stored?.value ?? given
  const sides = { commit: (await openBad()).side, base: good.side }
  if (schedule !== undefined) refuseImpossibleSchedule(schedule, sides.commit)
  else {
    const plan = { ...sides, seed: good.run.seed, budgetMs, commands: { check: '' } }
    const { random } = await performRandomCase(plan, good, context)
    // The bisection compares the ends itself, so it can also follow a failure that the search had no time to blame.
    const [worst] = random?.failures ?? []
    const status = worst?.against?.status
    if (status === 'new' || status === 'inconclusive') schedule = worst?.schedule
  }
  if (schedule === undefined) return undefined
  context.observer.note(`Following this schedule: ${scheduleText(schedule)}.`)
  await writeStored(good.resultsDir, SCHEDULE_FILE, schedule)
  return schedule
}

/** Adds runs to the `earlier` ones until there are `count`. */
export async function repeatSchedule(
  schedule: Schedule,
  earlier: readonly RepeatedRun[],
  count: number,
  plan: SidePlan,
  context: Context,
): Promise<RepeatedRun[]> {
  await using executor = context.executor ?? (await executorFor(plan))
  const { resultsDir, tracesDir, side } = plan
  const run = scheduleRunner({ resultsDir, tracesDir }, { ...context, executor })
  const failed = new AbortController()
  const signal = AbortSignal.any([context.signal, failed.signal])
  const outcomes = await Promise.all(
    Array.from({ length: count - earlier.length }, (_, index) => {
      const offset = seedOf(plan.run.seed, earlier.length + index)
      return run({ schedule: reseeded(schedule, offset), side, name: 'random' }, signal).catch(
        (error) => failed.abort(error),
      )
    }),
  )
  failed.signal.throwIfAborted()
  return [
    ...earlier,
    ...outcomes.flatMap((one) => (one ? judgementOf(one, schedule.signature) : [])),
  ]
}

/** Another crash may have hidden the sought failure, and counts as a different one. Other failures hide nothing. */
function judgementOf(outcome: Outcome, sought: string | undefined): RepeatedRun {
  const { failures, doubt } = outcome
  const isSought = (one: StoredFailure): boolean => sought !== undefined && answersTo(one, sought)
  // A logged error matters only if it is the point of the schedule.
  const found = [...failuresBySignature(outcome).values()].filter(
    (one) => !isRelative(one.kind) || isSought(one),
  )
  const ending = failures.find(({ kind }) => hidesOthers(kind))
  const run = { shown: found.map(identityOf), isCutShort: ending !== undefined }
  const failure = (sought === undefined ? found[0] : found.find(isSought)) ?? ending
  if (failure !== undefined) return { ...judgementIn(outcome, failure), ...run }
  return { ...(doubt ?? { ...INTERRUPTED, result: 'passed', reason: null }), ...run }
}
