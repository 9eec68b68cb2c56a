/** Returns the run options that `swimbench run` would derive from the given arguments. */
import { Parser } from '@oclif/core'
import Run from '../../harness/cli/commands/run.ts'
import { inputOf } from '../../harness/cli/flags/option-flags.ts'
import { planRun, runOptions } from '../../harness/run/perform-run.ts'

export const { signal } = new AbortController()

export async function plannedRun(...argv: string[]) {
  const { args, flags } = await Parser.parse(argv, { flags: Run.flags, args: Run.args })
  return planRun(args.subject, inputOf(runOptions, flags), { signal, isLive: false, note() {} })
}
