/** The library's `run`, `simulate` and `compare`. Each resolves to what its command prints with --json. */
import type { Comparison } from '../../analysis/records/comparison.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { compareFlags } from '../cli/flags/compare-flags.ts'
import { runFlags } from '../cli/flags/run-flags.ts'
import { simulateFlags } from '../cli/flags/simulate-flags.ts'
import { compareJob } from '../cli/jobs/compare-job.ts'
import { runJob } from '../cli/jobs/run-job.ts'
import { simulateJob } from '../cli/jobs/simulate-job.ts'
import type { Adapter } from '../cluster/implementations/adapter.ts'
import type { SurveySummary } from '../compare/survey/write-survey.ts'
import { adapterNames } from './adapter-arguments.ts'
import { callJob } from './call-job.ts'
import type { CompareOptions, RunOptions, SimulateOptions } from './options.ts'
import { invalidOption, positionalArguments, requireObject } from './to-arguments.ts'

type NoSweep = { readonly sweep?: undefined; readonly resume?: undefined }

/** Measures a cluster of real processes. */
export async function run(options: RunOptions = {}): Promise<RunRecord> {
  requireObject('options', options)
  const { implementation, ...rest } = options
  using scope = new DisposableStack()
  const named = positionalArguments({ implementation: adapterNames(implementation, scope) })
  return await callJob(runJob, runFlags, rest, named)
}

/** Simulates one run on virtual time. */
export function simulate(
  options: SimulateOptions & NoSweep & { readonly runs: 1; readonly advise?: undefined },
): Promise<RunRecord>
/** Simulates the default number of runs for each setting, and summarizes them. */
export function simulate(
  options?: SimulateOptions & { readonly runs?: undefined },
): Promise<SurveySummary>
/** Resolves to a record if that makes a single run, and otherwise to a summary, which has `points`. */
export function simulate(options: SimulateOptions): Promise<RunRecord | SurveySummary>
export async function simulate(options: SimulateOptions = {}): Promise<RunRecord | SurveySummary> {
  requireObject('options', options)
  return await callJob<RunRecord | SurveySummary>(simulateJob, simulateFlags, options)
}

/** Compares two sides and gives a verdict. */
export function compare(
  options: CompareOptions & NoSweep & { readonly candidate?: string | Adapter | undefined },
): Promise<Comparison>
/** With `sweep` or several candidates, resolves to a summary, which has `points`. */
export function compare(options: CompareOptions): Promise<Comparison | SurveySummary>
export async function compare(options: CompareOptions): Promise<Comparison | SurveySummary> {
  requireObject('options', options)
  const { base, candidate, ...rest } = options
  if (base === undefined && candidate !== undefined) throw invalidOption('base', 'a string', base)
  using scope = new DisposableStack()
  const sides = positionalArguments({
    base: adapterNames(base, scope),
    candidate: adapterNames(candidate, scope),
  })
  return await callJob<Comparison | SurveySummary>(compareJob, compareFlags, rest, sides)
}
