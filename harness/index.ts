/** The public API of `swimbench`. See docs/reference/library.md. */

export type { CheckResult } from '../analysis/check/result.ts'
export type { ExplainResult } from '../analysis/explain/report/explain-result.ts'
export type { Comparison } from '../analysis/records/comparison.ts'
export type { RunRecord } from '../analysis/records/run-record.ts'
export type { ExplainOptions } from './explain/options.ts'
export type {
  CheckOptions,
  CompareOptions,
  Progress,
  RunOptions,
  SimulateOptions,
} from './library/api.ts'
export { check, compare, run, simulate } from './library/api.ts'
export { explain } from './library/explain.ts'
export { UserError } from './machine/errors.ts'
export type { Scenario } from './run/scenarios/scenario.ts'
export type { Adapter } from './subjects/adapter.ts'
export type { SurveySummary as SweepSummary } from './sweep/write-sweep.ts'
