/** Chooses the thread that a simulation runs in. */
import { isScenarioObject } from '../scenarios/find-scenario.ts'
import { type Surroundings, simulateRun } from './simulate-run.ts'
import { SimulationThread } from './simulation-thread.ts'

export type Simulator = Pick<SimulationThread, 'run'> & AsyncDisposable

/** A worker thread, except for scenario objects: their functions cannot leave the calling thread. */
export function openSimulator(surroundings: Surroundings, scenarios: readonly string[]): Simulator {
  if (!scenarios.some(isScenarioObject)) return new SimulationThread(surroundings)
  return {
    async run(options, watcher) {
      const record = await simulateRun(options, surroundings, watcher)
      return watcher === undefined && record.outcome === 'interrupted' ? undefined : record
    },
    async [Symbol.asyncDispose]() {},
  }
}
