/** A survey of simulated clusters, as many at a time as there are cores. */
import { availableParallelism } from 'node:os'
import { readCommit } from '../../machine/commit.ts'
import { readEnvironment } from '../../machine/environment.ts'
import { plannedRuns, type StoredSurvey } from '../../records/store/survey-store.ts'
import type { RunOptions } from '../../run/run-options.ts'
import { plannedScenario } from '../../run/scenarios/planned-scenario.ts'
import { openSimulator } from '../../run/simulation/open-simulator.ts'
import { type PerformRun, performSurvey, type SurveyObserver } from './perform-survey.ts'

/** `options`: one for each point of the plan. */
export async function simulateSurvey(
  survey: StoredSurvey,
  options: readonly RunOptions[],
  signal: AbortSignal,
  observer: SurveyObserver,
): Promise<string[]> {
  // Bad options are told here, before there are threads.
  for (const one of options) await plannedScenario(one)
  const [environment, commit] = await Promise.all([readEnvironment(), readCommit()])
  const { folder, plan } = survey
  const runs = plannedRuns(plan)
  const scenarios = options.map(({ scenario }) => scenario)
  await using threads = new AsyncDisposableStack()
  const lanes = Array.from({ length: Math.min(runs, availableParallelism()) }, (): PerformRun => {
    const thread = threads.use(openSimulator({ environment, commit }, scenarios))
    return async ({ point, name, seed }) => {
      const asked = options[point] as RunOptions
      // They are read together: nobody reads a report of each.
      const run = { ...asked, name, seed, signal, report: false, resultsDir: folder }
      const record = await thread.run(run)
      if (record === undefined || record.outcome === 'complete') return record
      return record.warnings[0]?.message ?? `the run ${record.outcome}`
    }
  })
  // Not before all are done may the threads end.
  return await performSurvey(survey, lanes, signal, observer)
}
