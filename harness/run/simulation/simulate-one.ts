/** A single simulated run, with all that a real one leaves behind. */
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { readCommit } from '../../machine/commit.ts'
import { readEnvironment } from '../../machine/environment.ts'
import { newRunId } from '../../records/store/run-id.ts'
import type { RunObserver, RunOptions } from '../run-options.ts'
import { plannedScenario } from '../scenarios/planned-scenario.ts'
import { openSimulator } from './open-simulator.ts'
import { simulateRun } from './simulate-run.ts'

/** Undefined when it was interrupted before there was anything. */
export async function simulateOne(
  options: RunOptions,
  observer: RunObserver,
): Promise<RunRecord | undefined> {
  // Bad options are told here, before there is a thread.
  const scenario = await plannedScenario(options)
  const what = { scenario: scenario.name, nodes: options.nodes }
  const name = newRunId(what, new Date(), Math.random)
  const [environment, commit] = await Promise.all([readEnvironment(), readCommit()])
  // Whoever takes part has to be in the same thread.
  if (observer.spectator !== undefined) {
    return simulateRun({ ...options, name }, { environment, commit }, observer)
  }
  await using thread = openSimulator({ environment, commit }, [options.scenario])
  return await thread.run({ ...options, name, report: true }, observer)
}
