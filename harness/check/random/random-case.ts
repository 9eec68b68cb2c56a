/** Performs the random case for `check` and `bisect`: searches, stores each failure's schedule, and sums up. */
import { join, relative } from 'node:path'
import { INTERRUPTED, inconclusive } from '../../../analysis/check/judge.ts'
import { LASTING_SUSPICION } from '../../../analysis/check/liveness.ts'
import { judgementIn } from '../../../analysis/check/random/judge-run.ts'
import { isAmong, LOADS, type Schedule } from '../../../analysis/check/random/schedule.ts'
import type { CaseResult, Judgement, RandomFailure } from '../../../analysis/check/result.ts'
import { RANDOM } from '../../../analysis/conformance/guarantees.ts'
import { plural } from '../../../analysis/formatting/format.ts'
import { shellWord } from '../../../analysis/formatting/shell-word.ts'
import {
  type Failure,
  identityOf,
  severityOf,
} from '../../../analysis/judgement/failures/failure.ts'
import { removeFolder } from '../../machine/files/write.ts'
import type { Context } from '../../measurements/experiment/engine.ts'
import { roughly } from '../../measurements/experiment/progress.ts'
import { writeStored } from '../../store/json-files.ts'
import { type CasePlan, executorFor } from '../plan.ts'
import { withCallNames } from './calls.ts'
import { caveatOf, doubtAbout, schedulesOf, unjudgedOf } from './coverage.ts'
import { openFinds } from './finds.ts'
import { performSearch, type SearchEffects } from './perform-search.ts'
import { discardRun, scheduleRunner } from './runner.ts'
import { lostLoads, type Search, type SearchPlan } from './search-state.ts'
import {
  countOf,
  failureIn,
  isError,
  type Suspect,
  standsOut,
  statusOf,
  type Tally,
  witnessOf,
} from './suspect.ts'

export type RandomPlan = SearchPlan & {
  /** The shell commands that repeat and bisect a schedule, without the flag that names it. */
  readonly commands: { readonly check: string; readonly bisect?: string | undefined }
}

export const RANDOM_SUMMARY =
  'Random faults, settings and API calls cause no crash, leak or lasting split.'

/** An error that is neither blamed nor cleared is reported only if more runs than this have shown it. */
const ERROR_RUNS_OF_NOTE = 5
const WORST_FIRST = [undefined, 'new', 'inconclusive', 'flaky', 'known']

export function unfinishedRandomCase(command: string): CaseResult {
  const repeat = `${command} --case ${RANDOM}`
  return {
    name: RANDOM,
    summary: RANDOM_SUMMARY,
    ...INTERRUPTED,
    runs: [],
    durationS: 0,
    timeline: null,
    repeat,
  }
}

/**
 * Writes `found-N.json` to `resultsDir` during the search, and `failure-N.json` in the order of the report at its end.
 * Keeps one run of each failure in the subfolder `random`.
 */
export async function performRandomCase(
  plan: RandomPlan,
  where: Pick<CasePlan, 'resultsDir' | 'tracesDir' | 'jobs' | 'simulation'>,
  context: Context,
): Promise<CaseResult> {
  const { observer, signal } = context
  const folders = {
    resultsDir: join(where.resultsDir, RANDOM),
    tracesDir: join(where.tracesDir, RANDOM),
  }
  // A resumed search starts again.
  for (const folder of Object.values(folders)) await removeFolder(folder)
  await using executor = context.executor ?? (await executorFor(where))
  const startedMs = performance.now()
  const elapsed = (): string => roughly(performance.now() - startedMs)
  const storeFind = await openFinds(where.resultsDir)
  const effects: SearchEffects = {
    run: scheduleRunner(folders, { ...context, executor }),
    discard: (run) => discardRun(folders, run),
    async save({ suspect, news }) {
      const { observed, location } = shownFailure(suspect)
      const text = `${news === 'new' ? 'New' : 'Found'} after ${elapsed()}: ${observed}${location ? `, at ${location}` : ''}`
      const file = await storeFind(scheduleOf(suspect, plan))
      if (news !== 'shrunk') observer.note(`${text} (saved as ${shortPath(file)})`)
    },
    progress: ({ coverage }) =>
      observer.busy?.(`${plural(coverage.judged, 'run')} judged after ${elapsed()}`),
  }
  const what = plan.replay
    ? `Repeating the schedule ${plural(plan.replay.runs, 'time')}`
    : `Running random schedules with seed ${plan.seed}`
  observer.note(`${what}, for at most ${roughly(plan.budgetMs)}.`)
  const search = await performSearch(plan, effects, signal).finally(() =>
    observer.busy?.(undefined),
  )
  const suspects = reportedSuspects(search)
  const failures = await Promise.all(
    suspects.map((suspect, index) =>
      storeFailure(suspect, `failure-${index + 1}.json`, search, plan, where.resultsDir),
    ),
  )
  for (const id of search.kept)
    if (!failures.some(({ run }) => run === id)) await discardRun(folders, id)
  const [[first], [worst]] = [failures, suspects]
  const { coverage, tallies } = search
  const status = worst && (statusOf(worst) ?? 'new')
  const doubt = signal.aborted ? INTERRUPTED : (doubtAbout(coverage) ?? untested(search))
  const observed = `no ${plan.base ? 'new ' : ''}failure in ${plural(coverage.judged, 'judged run')}`
  const judgement: Judgement =
    worst !== undefined && status !== 'known'
      ? judgementIn(witnessOf(worst).outcome, worst.failure)
      : { ...INTERRUPTED, result: 'passed', reason: null, observed }
  const isDoubtful = doubt !== undefined && status !== 'new'
  const { exercised, features, skipped } = coverage
  return {
    ...unfinishedRandomCase(plan.commands.check),
    ...(isDoubtful ? doubt : judgement),
    durationS: (performance.now() - startedMs) / 1000,
    repeat: first?.repeat ?? `${plan.commands.check} --case ${RANDOM} --seed ${plan.seed}`,
    ...(first?.against && !isDoubtful && { against: first.against }),
    random: {
      runs: tallies.commit.runs,
      schedules: schedulesOf(coverage),
      judged: coverage.judged,
      unjudged: unjudgedOf(coverage),
      ...(plan.base && { base: { runs: tallies.base.runs, usable: tallies.base.usable } }),
      exercised,
      features,
      checks: exercised['checks'] ? (plan.commit.run.program.checks ?? null) : null,
      failures,
      caveat: baseCaveatOf(tallies.base) ?? caveatOf(coverage, plan.replay?.runs) ?? null,
      spent: search.spent,
      skippedSteps: skipped.steps,
      rareErrors: [...search.suspects.values()].filter(
        (one) => statusOf(one) === 'flaky' && !suspects.includes(one),
      ).length,
    },
  }
}

/** Worst first. Errors and unfinished runs are ordinary under faults, unless they keep repeating on the commit alone. */
export function reportedSuspects({ suspects, tallies }: Search): Suspect[] {
  const isReported = (suspect: Suspect): boolean => {
    const status = statusOf(suspect) ?? 'new'
    if (!isError(suspect) || status === 'new') return true
    return (
      status !== 'known' &&
      countOf(tallies.commit, suspect).failed > ERROR_RUNS_OF_NOTE &&
      standsOut(suspect, tallies)
    )
  }
  const rank = (suspect: Suspect): number => WORST_FIRST.indexOf(statusOf(suspect))
  const isHarmless = ({ failure }: Suspect): boolean =>
    failure.signature.includes(LASTING_SUSPICION)
  return [...suspects.values()]
    .filter(isReported)
    .sort(
      (a, b) =>
        rank(a) - rank(b) ||
        severityOf(a.failure.kind) - severityOf(b.failure.kind) ||
        Number(isHarmless(a)) - Number(isHarmless(b)) ||
        b.sightings - a.sightings,
    )
}

function baseCaveatOf({ runs, formed }: Tally): string | undefined {
  if (runs === 0 || formed > 0) return undefined
  return `The base formed no cluster in ${plural(runs, 'random run')}, so nothing was compared`
}

/** A commit cannot pass by no longer taking the steps that its base takes, or those of the given schedule. */
function untested(search: Search): Judgement | undefined {
  const { commit, base, replay } = search.plan
  const loads = replay?.schedule.steps
    .map(({ kind }) => kind)
    .filter((kind) => isAmong(LOADS, kind))
  const lost = new Set([
    ...lostLoads(search),
    ...(loads ?? []).filter((kind) => !search.tallies.commit.exercised.has(kind)),
    ...(base?.repertoire.kinds ?? []).filter((kind) => !commit.repertoire.kinds.includes(kind)),
    ...(base?.run.program.checks && !commit.run.program.checks ? ['run-time checks'] : []),
  ])
  const observed = `the members do not support ${[...lost].join(' or ')}, which the ${replay ? 'schedule' : 'base'} has`
  return lost.size > 0 ? inconclusive('incomplete', observed) : undefined
}

function scheduleOf(
  suspect: Suspect,
  { commit }: SearchPlan,
): Schedule & { readonly signature: string } {
  const { outcome, runs, failed } = witnessOf(suspect)
  return {
    ...withCallNames(outcome.schedule, commit.callNames),
    signature: suspect.failure.signature,
    repeats: { runs, failed },
  }
}

/** A location within the working directory is given relative to it. */
function shownFailure(suspect: Suspect): Failure {
  const failure = failureIn(suspect)
  return { ...failure, location: failure.location && shortPath(failure.location) }
}

function shortPath(file: string): string {
  const nearby = relative('.', file)
  return nearby.startsWith('..') ? file : nearby
}

async function storeFailure(
  suspect: Suspect,
  name: string,
  { tallies, kept }: Search,
  plan: RandomPlan,
  folder: string,
): Promise<RandomFailure> {
  const { commands, replay } = plan
  const { signature } = suspect.failure
  const status = statusOf(suspect)
  const found = countOf(tallies.commit, suspect)
  const schedule = { ...scheduleOf(suspect, plan), ...(replay && { repeats: found }) }
  await writeStored(folder, name, schedule)
  const file = join(folder, name)
  const flag = `--schedule ${shellWord(shortPath(file))}`
  const runs = [witnessOf(suspect), ...suspect.witnesses].flatMap(
    ({ outcome }) => outcome.record?.id ?? [],
  )
  const failure = shownFailure(suspect)
  return {
    ...judgementIn(witnessOf(suspect).outcome, failure),
    ...identityOf(failure),
    member: failure.member,
    quote: failure.quote,
    location: failure.location ?? null,
    found,
    ...(status && {
      against: {
        status,
        signature,
        commit: found,
        base: countOf(tallies.base, suspect),
        ...(suspect.weight?.isProbable && { isProbable: true }),
      },
    }),
    schedule,
    isShrunk: suspect.shrinking?.isShortest === true,
    file,
    run: runs.find((id) => kept.has(id)) ?? null,
    timeline: null,
    repeat: `${commands.check} ${flag}`,
    ...(commands.bisect && status === 'new' && { bisect: `${commands.bisect} ${flag}` }),
  }
}
