/** Judges a sweep's stored runs, and writes its report, its charts and the summary that `--json` prints. */

import { allCharts } from '../../analysis/documents/document.ts'
import { neverStarts } from '../../analysis/judgement/failures/run-failures.ts'
import { invalidRunWarnings } from '../../analysis/judgement/findings/invalid-runs.ts'
import type { InvalidRuns } from '../../analysis/records/cpu-delay.ts'
import type { Decision } from '../../analysis/records/decision.ts'
import type { FailureCount } from '../../analysis/records/failures.ts'
import { type AdviceMetrics, libraryAdvice } from '../../analysis/sweep/advising/library-advice.ts'
import type { SearchStage } from '../../analysis/sweep/advising/library-search.ts'
import { advised, type Standing, triedOf } from '../../analysis/sweep/advising/search.ts'
import type { Wish } from '../../analysis/sweep/advising/wish.ts'
import { decidedSurvey } from '../../analysis/sweep/report/sweep-document.ts'
import {
  type MeasuredPoint,
  measuredPoints,
  type SurveyPoint,
} from '../../analysis/sweep/survey.ts'
import {
  type Capacity,
  capacities,
  loadOf,
  type PointLoad,
} from '../../analysis/sweep/update-capacity.ts'
import { interrupted, UserError } from '../machine/errors.ts'
import { writeCharts } from '../pages/write-charts.ts'
import { type Destinations, type WrittenReport, writeReport } from '../pages/write-report.ts'
import {
  plannedRuns,
  type StoredSurvey,
  type SurveyPlan,
  surveyedPoints,
  writeSurveyPlan,
} from './survey-store.ts'

import type { MeasuredSweep } from './sweep.ts'

export type WrittenSurvey = WrittenReport & {
  readonly decision: Decision
  /** The value of `--json`. */
  readonly summary: SurveySummary
}

export type SurveySummary = {
  readonly id: string
  readonly decision?: Decision
  readonly points: readonly (Pick<SurveyPoint, 'side' | 'settings'> & {
    /** Folders beside `survey.json`. */
    readonly runs: readonly string[]
    readonly figures: MeasuredPoint['figures']
    /** Only with `--updates`. */
    readonly load?: PointLoad
    /** Only with `--advise` on a library. */
    readonly stage?: SearchStage
  })[]
  /** Implementations that could not be installed or built. */
  readonly skipped?: readonly { readonly side: string; readonly reason: string }[]
  /** Only with `--updates`. */
  readonly capacity?: readonly Capacity[]
  readonly invalidRuns?: InvalidRuns
  /** The points in whose runs a member exited or hung. */
  readonly failures?: readonly (Pick<SurveyPoint, 'side' | 'settings'> & FailureCount)[]
  /** Only with `--advise`; null if no settings meet the goal. */
  readonly advice?: Advised | null | undefined
}

type Advised = Pick<SurveyPoint, 'settings' | 'inOtherWords'> & {
  readonly standing: Standing
  /** The only implementation for which the advice holds. */
  readonly implementation: string
  /** Only for a library: the metrics of the confirmation, and those of its defaults. */
  readonly metrics?: AdviceMetrics
  readonly defaults?: AdviceMetrics | undefined
}

export type SweepOutcome = WrittenSurvey & {
  readonly result: SurveySummary
  /** Why runs failed. */
  readonly problems: readonly string[]
}

export async function finishSweep(
  { survey, problems }: MeasuredSweep,
  reportOptions: Parameters<typeof writeSurvey>[2],
): Promise<WrittenSurvey & MeasuredSweep & { readonly result: SurveySummary }> {
  const plan = { ...survey.plan, decision: undefined }
  const written = await writeSurvey({ ...survey, plan }, problems, reportOptions)
  await writeSurveyPlan({ ...survey, plan: { ...plan, decision: written.decision } })
  return { ...written, result: written.summary, survey, problems }
}

export async function writeSurvey(
  { folder, plan }: StoredSurvey,
  problems: readonly string[],
  reportOptions: Destinations & { readonly isInterrupted?: boolean } = {},
): Promise<WrittenSurvey> {
  const { points, invalidRuns } = await surveyedPoints({ folder, plan })
  const failing = points.flatMap(({ side, settings, failures }) =>
    failures ? { side, settings, ...failures } : [],
  )
  const hasResult = failing.some((one) => !neverStarts(one))
  if (points.every(({ records }) => records.length === 0) && !hasResult) {
    if (problems.length > 0) throw new UserError(`no run completed: ${problems[0]}`)
    if (plannedRuns(plan) === 0)
      throw new UserError(`nothing can be measured: ${plan.points[0]?.unavailable}`)
    if (invalidRunWarnings(invalidRuns).length === 0)
      throw interrupted('interrupted before a run was finished')
  }
  const planned = reportOptions.isInterrupted === true ? plannedRuns(plan) : undefined
  const reasons = new Map(plan.points.map(({ side, unavailable }) => [side, unavailable]))
  const skipped = [...reasons].flatMap(([side, reason]) => (reason ? [{ side, reason }] : []))
  const { document, decision } = decidedSurvey({
    ...plan,
    points,
    planned,
    skipped,
    invalidRuns,
    problems,
  })
  const written = await writeReport(document, folder, reportOptions)
  await writeCharts(folder, allCharts(document.blocks), 'charts/')
  const files = [...written.files, { label: 'runs', path: folder }]
  const records = points.flatMap((point) => point.records)
  const summary = {
    id: plan.id,
    decision,
    points: measuredPoints(points).map(summarizePoint),
    ...(records.some(({ updates }) => updates) && { capacity: capacities(points) }),
    invalidRuns,
    ...(failing.length > 0 && { failures: failing }),
    ...(skipped.length > 0 && { skipped }),
    ...(plan.wish && { advice: adviceIn(points, plan.wish, plan.search) }),
  }
  return { ...written, files, decision, summary }
}

function summarizePoint(point: MeasuredPoint): SurveySummary['points'][number] {
  const { side, settings, figures, records, role } = point
  const runs = records.map(({ id }) => id)
  const load = loadOf(point)
  return {
    side,
    settings,
    runs,
    figures,
    ...(load && { load }),
    ...(role && { stage: role.stage }),
  }
}

function adviceIn(
  points: readonly SurveyPoint[],
  wish: Wish,
  search: SurveyPlan['search'],
): Advised | null {
  const implementation = points[0]?.side ?? ''
  if (search !== undefined) {
    const found = libraryAdvice(points, wish, search)
    if (found.advised === undefined) return null
    const { settings, standing, inOtherWords, metrics } = found.advised
    const defaults = found.defaults?.metrics
    return { settings, standing, inOtherWords, implementation, metrics, defaults }
  }
  const best = advised(points.map((point) => triedOf(point, wish)))
  if (best === undefined) return null
  const { settings, inOtherWords } = best.point
  return { settings, standing: best.standing, inOtherWords, implementation }
}
