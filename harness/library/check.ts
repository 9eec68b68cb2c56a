/** The library's `check`. */
import type { CheckResult } from '../../analysis/conformance/result.ts'
import { checkFlags } from '../cli/flags/check-flags.ts'
import { checkJob } from '../cli/jobs/check-job.ts'
import { adapterNames } from './adapter-arguments.ts'
import { callJob } from './call-job.ts'
import type { OptionsOf, RunOptions } from './options.ts'
import { positionalArguments, requireObject } from './to-arguments.ts'

export type CheckOptions = OptionsOf<typeof checkFlags> &
  Pick<RunOptions, 'implementation' | 'signal' | 'onProgress'>

/** Runs the conformance suite. A failed case is part of the result, not an error. */
export async function check(options: CheckOptions = {}): Promise<CheckResult> {
  requireObject('options', options)
  const { implementation, ...rest } = options
  using scope = new DisposableStack()
  const named = positionalArguments({ implementation: adapterNames(implementation, scope) })
  return await callJob(checkJob, checkFlags, rest, named)
}
