/** Performs a command's job with library options. */
import { flagsOfOwnScenario } from '../cli/flags/scenario-flags.ts'
import type { Frontend } from '../cli/jobs/frontend.ts'
import { registerScenario } from '../run/scenarios/find-scenario.ts'
import { callbackFrontend } from './callback-frontend.ts'
import { libraryCall } from './library-call.ts'
import type { JobOptions } from './options.ts'
import { type FlagShapes, flagArguments, requireObject } from './to-arguments.ts'

export function callJob<Result>(
  job: (argv: readonly string[], frontend: Frontend) => Promise<{ readonly result: Result }>,
  flags: FlagShapes,
  { signal, onProgress, scenario, scenarioOptions = {}, ...options }: JobOptions,
  positionals: readonly string[] = [],
): Promise<Result> {
  return libraryCall({ signal, onProgress }, async (stop, report) => {
    requireObject('scenarioOptions', scenarioOptions)
    using registered = typeof scenario === 'object' ? registerScenario(scenario) : undefined
    const named = flagArguments({ scenario: registered?.key ?? scenario }, flags)
    const shapes = { ...flags, ...(await flagsOfOwnScenario(named, flags)) }
    const argv = [
      ...positionals,
      ...named,
      ...flagArguments({ ...scenarioOptions, ...options }, shapes),
    ]
    return (await job(argv, callbackFrontend(stop, report))).result
  })
}
