/** `simulate`, from arguments to a single run, a sweep or advice on settings. */
import { interrupted, UserError } from '../../machine/errors.ts'
import type { StoredSurvey } from '../../records/store/survey-store.ts'
import type { RunOptions } from '../../run/run-options.ts'
import { shownOn } from '../command-line/live-page.ts'
import { foldersOf } from '../flags/run-flags.ts'
import { flagsOfOwnScenario } from '../flags/scenario-flags.ts'
import {
  runsFrom,
  type SimulateFlags,
  SWEPT_IN_SIMULATIONS,
  simulateFlags,
  simulationFrom,
  wishFrom,
} from '../flags/simulate-flags.ts'
import { isGiven, variationsOf } from '../flags/sweep-flag.ts'
import type { Frontend } from './frontend.ts'
import { type RunOutcome, runOutcome, type SweepOutcome, sweepOutcome } from './outcome.ts'
import { parseArguments } from './parse-arguments.ts'

export async function simulateJob(
  argv: readonly string[],
  frontend: Frontend,
): Promise<RunOutcome | SweepOutcome> {
  const { signal } = frontend
  const asked = await readFlags(argv)
  const { resultsDir } = foldersOf(asked.out)
  if (asked.resume !== undefined) refuseChangedFlags(argv)
  const resumed =
    asked.resume === undefined ? undefined : await resume(asked.resume, resultsDir, asked.runs)
  const args = resumed?.plan.args ?? [...argv]
  const { sweep } = await readFlags(args)
  const variations = variationsOf(sweep, SWEPT_IN_SIMULATIONS, args)
  const options: RunOptions[] = []
  for (const { args: more } of variations) {
    options.push(await simulationFrom(await readFlags([...args, ...more]), signal))
  }
  const [first, ...others] = options as [RunOptions, ...RunOptions[]]
  const wish = resumed === undefined ? wishFrom(asked) : resumed.plan.wish
  const plan = { args, seed: asked.seed, rounds: runsFrom(asked) }
  const isSingle = (plan.rounds === 1 && wish === undefined) || asked.ui
  if (resumed === undefined && isSingle && others.length === 0) {
    return await singleRun({ ...first, seed: plan.seed }, asked, frontend)
  }
  if (wish !== undefined) {
    const { advise, planAdvice } = await import('../../compare/advising/advise.ts')
    const begun = resumed ?? (await planAdvice({ ...plan, wish }, first))
    const found = await advise(begun, first, await frontend.simulationDisplay(asked, []))
    return await sweepOutcome(found.survey, found.problems, asked, signal)
  }
  const { planSurvey } = await import('../../compare/survey/plan-survey.ts')
  const { simulateSurvey } = await import('../../compare/survey/simulate-survey.ts')
  const points = variations.map(({ settings }) => ({ side: 'swimbench', settings }))
  const survey = resumed ?? (await planSurvey({ command: 'simulate', ...plan, points }, resultsDir))
  const display = await frontend.simulationDisplay(asked, survey.plan.points)
  const problems = await simulateSurvey(survey, options, signal, display)
  return await sweepOutcome(survey, problems, asked, signal)
}

async function singleRun(
  options: RunOptions,
  flags: SimulateFlags,
  frontend: Frontend,
): Promise<RunOutcome> {
  const { simulateOne } = await import('../../run/simulation/simulate-one.ts')
  const display = frontend.runDisplay(flags)
  const page = await frontend.livePage(flags, { command: 'simulate', hasHands: true })
  const record = await simulateOne(options, shownOn(page, display))
  if (record === undefined) throw interrupted('interrupted before the run was finished')
  return runOutcome(record, flags)
}

async function readFlags(argv: readonly string[]): Promise<SimulateFlags> {
  const shapes = { ...simulateFlags, ...(await flagsOfOwnScenario(argv, simulateFlags)) }
  return (await parseArguments(argv, shapes)).flags
}

/** A resumed simulation keeps the flags it was started with. */
function refuseChangedFlags(argv: readonly string[]): void {
  const own: ReadonlySet<string> = new Set(['resume', 'runs', 'out', 'open', 'quiet'])
  const [other] =
    Object.entries(simulateFlags).find(
      ([name, flag]) => !own.has(name) && isGiven(name, flag, argv),
    ) ?? []
  if (other === undefined) return
  throw new UserError(`--${other} cannot be changed with --resume`, {
    suggestion: 'Leave it out, or start a new simulation without --resume.',
    exitCode: 2,
  })
}

async function resume(
  argument: string,
  resultsDir: string,
  runs: number | undefined,
): Promise<StoredSurvey> {
  const { findSurvey } = await import('../../records/store/survey-store.ts')
  const { replanRuns } = await import('../../compare/survey/plan-survey.ts')
  const survey = await findSurvey(argument, resultsDir, 'simulate')
  return runs === undefined ? survey : await replanRuns(survey, runs)
}
