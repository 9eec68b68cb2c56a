/**
 * Runs one check. On real processes it runs each case once and repeats those that fail; in a simulation it runs each
 * case once per seed. With `--against`, `against.ts` plans the repeats. It writes `check.json` and the report to `results/<id>/`.
 */

import { join, relative } from 'node:path'
import { decideCheck } from '../../analysis/check/decision.ts'
import { INTERRUPTED, inconclusive, judgeCase } from '../../analysis/check/judge.ts'
import { appearanceOf, resultText } from '../../analysis/check/report/case-text.ts'
import { checkDocument } from '../../analysis/check/report/check-document.ts'
import { timelineDocument } from '../../analysis/check/report/timeline-document.ts'
import {
  type CaseResult,
  type CheckResult,
  type Judgement,
  parseCheck,
} from '../../analysis/check/result.ts'
import { type CaseName, RANDOM } from '../../analysis/conformance/guarantees.ts'
import { withFiles } from '../../analysis/documents/document.ts'
import { formatDurationShort, plural } from '../../analysis/formatting/format.ts'
import { findingOf } from '../../analysis/judgement/findings/assess-run.ts'
import { denyingIn, useOfRun } from '../../analysis/judgement/findings/use-of-run.ts'
import { removeFolder } from '../machine/files/write.ts'
import { refuseOnWindows } from '../machine/platform.ts'
import { type Context, type Plan, runPlan } from '../measurements/experiment/engine.ts'
import { roughly, type StepView } from '../measurements/experiment/progress.ts'
import { pinConditions, readAttempt } from '../measurements/experiment/storage.ts'
import type { Attempt, TrialResult } from '../measurements/experiment/trial.ts'
import { writeResultPage } from '../pages/write-report.ts'
import { registerScenario } from '../run/scenarios/find-scenario.ts'
import { readJson, writeStored } from '../store/json-files.ts'
import { CHECK_FILE } from '../store/recorded-folders.ts'
import { newId } from '../store/run-id.ts'
import { abandonRun, listRuns, runFolders } from '../store/store.ts'
import { fingerprintOf } from '../subjects/fingerprint.ts'
import { BASE_PREFIX, basePlanOf, nextRepeats, sideTrials } from './against.ts'
import { endedByBudget, expectedRunMs, expectedTotalMs } from './budget.ts'
import { CASES } from './cases/registry.ts'
import { type CasePlan, type CaseTrial, type CheckPlan, executorFor, trialsOf } from './plan.ts'
import { listFinds } from './random/finds.ts'
import { performRandomCase, type RandomPlan, unfinishedRandomCase } from './random/random-case.ts'
import { type CaseRun, type Finished, representativeRun, summarize } from './summary.ts'
import { caseScenario } from './trial.ts'

export type WrittenCheck = { readonly result: CheckResult; readonly page: string }

/** A longer timer would fire at once. */
const TIMER_MS_MAX = 2 ** 31 - 1

type TrialResults = readonly TrialResult<CaseTrial>[]

/**
 * Saves `check.json` after each run, or each simulated case. Throws if the program or the virtual network cannot be
 * started at all. `openRandom` adds the random case, whose build may replace that of the others, and so comes last.
 */
export async function performCheck(
  plan: CheckPlan,
  context: Context,
  openRandom?: () => Promise<RandomPlan>,
): Promise<WrittenCheck> {
  const { cases, limits, notGuaranteed, attempts, simulation, resumed, against } = plan
  if (simulation === undefined) refuseOnWindows('check without --simulate')
  const { program, simulator: _, ...settings } = plan.run
  const { observer } = context
  const resumedCheck =
    resumed === undefined ? undefined : await readCheck(join(resumed, CHECK_FILE))
  const startedAt = new Date()
  const id = resumedCheck?.id ?? newId('check', startedAt)
  const folder = resumed ?? join(plan.resultsDir, id)
  const traces = join(plan.tracesDir, id)
  const programs = {
    [program.name]: await fingerprintOf(program),
    ...(against?.base && { BASE: against.base.fingerprint }),
  }
  const pinnedSettings = {
    ...settings,
    subject: program.name,
    cases,
    attempts,
    limits,
    notGuaranteed,
    against: against?.sha,
  }
  const seeds = simulation && { runs: simulation.runs }
  await pinConditions(folder, { programs, settings: { ...pinnedSettings, ...seeds } }, context)
  const finished: Finished = { commit: new Map(), base: new Map() }
  let random =
    openRandom &&
    (resumedCheck?.cases.find(({ name }) => name === RANDOM) ?? unfinishedRandomCase(plan.command))
  const resultSoFar = (): CheckResult => ({
    ...summarize(plan, finished, folder, random),
    startedAt: resumedCheck?.startedAt ?? startedAt.toISOString(),
    durationS: (resumedCheck?.durationS ?? 0) + (Date.now() - startedAt.getTime()) / 1000,
  })
  const save = (): Promise<void> => writeStored(folder, CHECK_FILE, resultSoFar())
  if (resumedCheck === undefined) await save()
  const folders = { resultsDir: folder, tracesDir: traces }
  const { budgetMs } = plan
  const budget = new AbortController()
  const runAll = async (): Promise<void> => {
    if (cases.length > 0) {
      using _timer = budgetMs === undefined ? undefined : abortAfter(budget, budgetMs)
      const signal = AbortSignal.any([context.signal, budget.signal])
      await runCases({ ...plan, ...folders }, finished, save, { ...context, signal })
    }
    if (openRandom && random?.reason === 'interrupted' && !context.signal.aborted)
      random = await performRandomCase(await openRandom(), { ...plan, ...folders }, context)
  }
  await runAll().catch(async (error: unknown) => {
    // The folder is kept if it has a record or a failing schedule, because messages have referred to those.
    const kept = [...(await runFolders(folder)), ...(await listFinds(folder))]
    if (resumedCheck === undefined && kept.length === 0) await removeFolder(folder)
    await abandonRun({ id, results: folder, traces }).catch(() => {})
    throw error
  })
  // Rendering blocks the event loop, so it waits until no cluster is running.
  const reached = resultSoFar()
  const isOverBudget =
    budgetMs !== undefined &&
    budget.signal.aborted &&
    !context.signal.aborted &&
    reached.interrupted
  const judgedResult = isOverBudget ? endedByBudget(reached, budgetMs, plan, finished) : reached
  const pages = judgedResult.cases.map(async (one): Promise<CaseResult> => {
    if (one.name === RANDOM) return await withFailurePages(one, folders)
    const run = one.reason && representativeRun(one.name, plan, finished)?.record?.id
    return { ...one, timeline: await writeTimeline(one, run, folders) }
  })
  const { runs } = simulation ? { runs: [] } : await listRuns(folder)
  const exits = runs
    .filter(({ record }) => !record.id.startsWith(BASE_PREFIX))
    .flatMap(({ record }) => useOfRun(record, 'check').failure ?? [])
    .filter(({ name }) => name === 'exit')
  const complete = {
    ...judgedResult,
    cases: await Promise.all(pages),
    ...(exits.length > 0 && { exits }),
  }
  const result = { ...complete, decision: decideCheck(complete) }
  await writeStored(folder, CHECK_FILE, result)
  const page = join(folder, 'report.html')
  await writeResultPage(page, () => checkDocument(result, (path) => relative(folder, path)))
  if (result.interrupted) observer.note(`To continue: swimbench check --resume ${id}`)
  if (isOverBudget)
    observer.note(`The --budget has ended. To continue: swimbench check --resume ${id}`)
  return { result, page }
}

function abortAfter(controller: AbortController, ms: number): Disposable {
  const timer = setTimeout(() => controller.abort(), Math.min(ms, TIMER_MS_MAX))
  return { [Symbol.dispose]: () => clearTimeout(timer) }
}

export async function readCheck(path: string): Promise<CheckResult> {
  const advice = { suggestion: 'Run swimbench check again.' }
  return (await readJson(path, parseCheck, 'check result', advice)).value
}

async function runCases(
  check: CheckPlan,
  finished: Finished,
  save: () => Promise<void>,
  context: Context,
): Promise<void> {
  const { observer } = context
  const { simulation, limits } = check
  const count = plural(check.cases.length, 'case')
  const announcement = simulation
    ? `Simulating ${count} with ${plural(simulation.runs, 'seed')} each, from`
    : `Running ${count} with seed`
  const base = basePlanOf(check)
  using scenarios = new DisposableStack()
  await using executor = context.executor ?? (await executorFor(check))
  const slowFirst = check.cases.toSorted(
    (a, b) => Number(!CASES[a].isSlow) - Number(!CASES[b].isSlow),
  )
  const sidesOf = (name: CaseName) =>
    (base ? [check, base] : [check]).map((side) => {
      const script = caseScenario(CASES[name], side.limits, side.notGuaranteed?.[name])
      const key = `check-${name}${side === base ? '-base' : ''}`
      const scenario = scenarios.use(registerScenario(script, key)).key
      return (count?: number) => sideTrials(name, scenario, side, side === base, count)
    })
  const trialsByCase = new Map(slowFirst.map((name) => [name, sidesOf(name)]))
  const performed = new Set<string>()
  const commonPlan = commonPlanOf(check)
  /** The time until each case has this many runs per side. A finished run tells more than the deadlines do. */
  const estimate = (counts: readonly (readonly [CaseName, number])[]): string => {
    const runsMs = counts.flatMap(([name, count]) => {
      const runs = finished.commit.get(name) ?? []
      const measuredMs = runs.flatMap(({ record }) => (record ? 1000 * record.durationS : []))
      const { warmupMs } = check.run
      const runMs =
        measuredMs.length > 0
          ? warmupMs + Math.max(...measuredMs)
          : expectedRunMs(name, limits, warmupMs)
      return Array<number>(Math.max(0, count - runs.length) * (base ? 2 : 1)).fill(runMs)
    })
    // Virtual time says nothing about the time that a simulation takes.
    if (simulation !== undefined || runsMs.length === 0) return ''
    return ` This takes about ${roughly(expectedTotalMs(runsMs, executor.width))}.`
  }
  const limit = check.budgetMs === undefined ? '' : ` The --budget is ${roughly(check.budgetMs)}.`
  observer.note(
    `${announcement} ${check.run.seed}. Deadlines: detection ${formatDurationShort(limits.detectionS)}, repair ${formatDurationShort(limits.repairS)}.${estimate(check.cases.map((name) => [name, 1]))}${limit}`,
  )
  /** Gives each case this many runs on each side, by default its first ones. The sides take turns. */
  const perform = (
    counts: readonly (readonly [CaseName, number?])[],
    onFinished: Plan<CaseTrial>['finished'],
  ): Promise<void> => {
    const trials = counts.flatMap(([name, count]) => {
      const [own = [], others = []] = trialsByCase.get(name)?.map((side) => side(count)) ?? []
      return own.flatMap((trial, index) => [trial, others[index] ?? []].flat())
    })
    const groups = trials.filter(({ name }) => !performed.has(name)).map((trial) => [trial])
    for (const { name } of trials) performed.add(name)
    return runPlan({ ...commonPlan, groups, finished: onFinished }, { ...context, executor })
  }
  const addResults = async (results: TrialResults): Promise<undefined> => {
    for (const result of results) {
      const { label, isBase } = result.trial
      const side = finished[isBase ? 'base' : 'commit']
      const runs = [...(side.get(label) ?? []), caseRunOf(result, (isBase && base) || check)]
      side.set(
        label,
        runs.toSorted((one, other) => one.seed - other.seed),
      )
      if (check.simulation === undefined || runs.length % check.simulation.runs === 0) await save()
    }
  }
  const finishCase = async (results: TrialResults): Promise<StepView> => {
    const [first] = results as [TrialResult<CaseTrial>]
    const { label, isBase } = first.trial
    await addResults(results)
    if (isBase) return {}
    const { result, observed } = representativeRun(label, check, finished)?.judgement ?? INTERRUPTED
    if (check.simulation) {
      if (finished.commit.get(label)?.length !== check.simulation.runs) return {}
    } else if (result === 'failed' && check.attempts > 1) {
      if (!first.isStored)
        observer.note(`Repeating ${label}: ${observed}.${estimate([[label, check.attempts]])}`)
      await perform([[label, check.attempts]], addResults)
    }
    const runs = (finished.commit.get(label) ?? []).map(({ judgement, seed }) => ({
      result: judgement.result,
      ...(check.simulation && { seed }),
    }))
    const { mark, tone } = appearanceOf(result)
    return { line: [{ text: mark, tone }, ` ${label}: ${resultText(result, runs)}`] }
  }
  await perform(
    slowFirst.map((name) => [name]),
    finishCase,
  )
  while (base !== undefined && !context.signal.aborted) {
    const repeats = nextRepeats(check, finished)
    if (repeats.length === 0) break
    const wanted = repeats.map(([name, count]) => `${name} ${count} times`)
    observer.note(
      `Running ${wanted.join(', ')}, here and on ${check.against?.name}.${estimate(repeats)}`,
    )
    await perform(repeats, addResults)
  }
}

/** Runs one case with `count` seeds, and reuses the runs that are already in the plan's folder. */
export async function repeatCase(
  name: CaseName,
  count: number,
  plan: CasePlan,
  context: Context,
): Promise<Judgement[]> {
  await using executor = context.executor ?? (await executorFor(plan))
  const script = caseScenario(CASES[name], plan.limits, plan.notGuaranteed?.[name])
  using scenario = registerScenario(script, `check-${name}`)
  const groups = trialsOf(name, scenario.key, plan, count).map((trial) => [trial])
  const judgements: Judgement[] = []
  const finished = ([result]: TrialResults): StepView => {
    judgements.push(judge(result, name, plan))
    return {}
  }
  await runPlan({ ...commonPlanOf(plan), groups, finished }, { ...context, executor })
  return judgements
}

function commonPlanOf(check: CasePlan): Omit<Plan<CaseTrial>, 'groups' | 'finished'> {
  let hasAnyStarted = false
  return {
    resultsDir: check.resultsDir,
    tracesDir: check.tracesDir,
    reuses: true,
    // A cluster that does not form or converge is a finding of the check, not an invalid run.
    problemOf(attempt, { label, isBase }, hasAnyFormed) {
      const hasStarted = attempt.record && findingOf(attempt.record, 'not-formed') === undefined
      hasAnyStarted ||= hasAnyFormed || hasStarted === true
      if (!hasAnyStarted && attempt.error && !isBase) throw attempt.error
      const { reason, observed: message } = judge(attempt, label, check)
      if (reason === 'cpu-shortage') return { code: 'short-of-cpu', message, advice: null }
      return reason === 'interrupted' || !attempt.record
        ? { code: 'unfinished', message, advice: null }
        : undefined
    },
  }
}

function caseRunOf(result: TrialResult<CaseTrial>, plan: CheckPlan): CaseRun {
  const { trial, rejected, record } = result
  return {
    judgement: judge(result, trial.label, plan),
    seed: trial.options.seed,
    rejected,
    denying: record && denyingIn(record, 'check'),
    record: record && {
      id: record.id,
      durationS: record.durationS,
      implementation: record.implementation,
      warnings: record.warnings,
    },
  }
}

function judge(attempt: Attempt | undefined, name: CaseName, plan: CasePlan): Judgement {
  if (attempt?.record) return judgeCase(attempt.record, plan.limits, plan.notGuaranteed?.[name])
  return attempt?.error ? inconclusive('incomplete', attempt.error.message) : INTERRUPTED
}

type Folders = Pick<CasePlan, 'resultsDir' | 'tracesDir'>

async function withFailurePages(result: CaseResult, parents: Folders): Promise<CaseResult> {
  const { random } = result
  if (random === undefined) return result
  const folders = {
    resultsDir: join(parents.resultsDir, RANDOM),
    tracesDir: join(parents.tracesDir, RANDOM),
  }
  const pages = random.failures.map(async (failure, index) => {
    const shown = {
      ...result,
      ...failure,
      against: failure.against,
      random: { ...random, failures: [failure] },
    }
    return {
      ...failure,
      timeline: await writeTimeline(shown, failure.run, folders, `timeline-${index + 1}.html`),
    }
  })
  const failures = await Promise.all(pages)
  return { ...result, timeline: failures[0]?.timeline ?? null, random: { ...random, failures } }
}

/** Returns the path of the page, or null if the run has no record. */
async function writeTimeline(
  result: CaseResult,
  run: string | null | undefined,
  { resultsDir: results, tracesDir: traces }: Folders,
  name = 'timeline.html',
): Promise<string | null> {
  const record = run ? await readAttempt(results, run) : undefined
  if (!record) return null
  const folder = join(results, record.id)
  const timeline = join(folder, name)
  const output = relative(folder, join(traces, record.id, 'events.jsonl'))
  const files = [
    ...(record.world === 'simulated' ? [] : [{ label: "Members' output", path: output }]),
    { label: 'Run record', path: 'record.json' },
  ]
  await writeResultPage(timeline, () => withFiles(timelineDocument(result, record), files))
  return timeline
}
