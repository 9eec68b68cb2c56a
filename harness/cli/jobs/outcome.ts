/** What a job returns: `result` is the value of `--json`, and the rest serves the terminal report. */
import type { Comparison } from '../../../analysis/records/comparison.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { ComparisonResult } from '../../compare/comparison/compare.ts'
import type { SurveySummary, WrittenSurvey } from '../../compare/survey/write-survey.ts'
import type { StoredSurvey } from '../../records/store/survey-store.ts'

export type RunOutcome = {
  readonly kind: 'run'
  readonly result: RunRecord
  readonly flags: { readonly open: boolean; readonly out: string }
}

export type SweepOutcome = {
  readonly kind: 'sweep'
  readonly result: SurveySummary
  readonly flags: { readonly open: boolean }
  readonly report: WrittenSurvey
  /** Why runs failed. */
  readonly problems: readonly string[]
}

export type ComparisonOutcome = {
  readonly kind: 'comparison'
  readonly result: Comparison
  readonly flags: { readonly open: boolean; readonly 'fail-on': readonly string[] | undefined }
  readonly report: ComparisonResult
}

export type Outcome = RunOutcome | SweepOutcome | ComparisonOutcome

export function runOutcome(record: RunRecord, flags: RunOutcome['flags']): RunOutcome {
  return { kind: 'run', result: record, flags }
}

/** Writes the report for the runs that have finished. */
export async function sweepOutcome(
  survey: StoredSurvey,
  problems: readonly string[],
  flags: SweepOutcome['flags'] & {
    readonly html?: string | undefined
    readonly markdown?: string | undefined
  },
  signal: AbortSignal,
): Promise<SweepOutcome> {
  const { writeSurvey } = await import('../../compare/survey/write-survey.ts')
  const report = await writeSurvey(survey, problems, { ...flags, isInterrupted: signal.aborted })
  return { kind: 'sweep', result: report.summary, flags, report, problems }
}
