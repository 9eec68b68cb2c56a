/**
 * Runs a scenario on a cluster. Scenarios need no code for interruptions and failures: after either, the stage's
 * pending and later calls never resolve, so the scenario simply stops.
 */
import { onAbort } from '../../machine/wait.ts'
import type { Scenario, Stage } from './scenario.ts'

/** Runs one operation of a scenario, unless the scenario has ended. */
export type Act = <T>(operation: () => Promise<T>) => Promise<T>

/** Resolves when the scenario has finished or was interrupted. Rejects if one of its operations has failed. */
export async function executeScenario(
  scenario: Scenario,
  options: Readonly<Record<string, number>>,
  stageFor: (act: Act, signal: AbortSignal) => Stage,
  signal: AbortSignal,
): Promise<void> {
  const failure = Promise.withResolvers<never>()
  const interruption = Promise.withResolvers<void>()
  using _abort = onAbort(signal, () => interruption.resolve())
  const pending = new Set<Promise<unknown>>()
  const neverSettles = new Promise<never>(() => {})
  // Cancels the waits that are still pending when the scenario ends.
  const scenarioEnded = new AbortController()
  const act: Act = async (operation) => {
    if (scenarioEnded.signal.aborted || signal.aborted) return neverSettles
    const promise = operation()
    pending.add(promise)
    try {
      const result = await promise
      return signal.aborted ? neverSettles : result
    } catch (error) {
      failure.reject(error)
      return neverSettles
    } finally {
      pending.delete(promise)
    }
  }
  try {
    await Promise.race([
      (async () =>
        scenario.run(stageFor(act, AbortSignal.any([signal, scenarioEnded.signal])), options))(),
      interruption.promise,
      failure.promise,
    ])
  } finally {
    scenarioEnded.abort()
    // A member that is being started must exist before all members are stopped.
    await Promise.allSettled(pending)
  }
}
