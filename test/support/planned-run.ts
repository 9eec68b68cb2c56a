/** Returns the run options that `swimbench run` would derive from the given arguments. */
import { Parser } from '@oclif/core'
import Run from '../../harness/cli/commands/run.ts'
import { inputOf } from '../../harness/cli/flags/option-flags.ts'
import { planRun, runOptions } from '../../harness/run/perform-run.ts'
import { subjectIn } from '../../harness/subjects/typed-commands.ts'

export const { signal } = new AbortController()

export async function plannedRun(...argv: string[]) {
  const { args, flags } = await Parser.parse(argv, { flags: Run.flags, args: Run.args })
  return planRun(subjectIn(args.subject ?? []), inputOf(runOptions, flags), {
    signal,
    isLive: false,
    note() {},
  })
}
