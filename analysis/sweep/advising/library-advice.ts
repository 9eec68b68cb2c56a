/** The result of a finished or interrupted search for a library's settings. The report and `--json` both use it. */

import { healthySuspicions } from '../../metrics/detection/healthy-members.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { SurveyPoint } from '../survey.ts'
import type { SearchRole, SearchStage } from './library-search.ts'
import { hoursOf, isAdvised, type Standing, standingOf } from './search.ts'
import { detectionQuantile, type Judged, judge, LATE_MAX, type Wish } from './wish.ts'

/** `isOver` is false while the search runs and after an interruption. `advised` is the recommended settings' label. */
export type SearchState = { readonly isOver: boolean; readonly advised?: string | undefined }

export type TriedSettings = SearchRole &
  Pick<SurveyPoint, 'settings' | 'inOtherWords' | 'records'> & {
    readonly isDefault: boolean
    readonly judged: Judged
    readonly standing: Standing
    readonly metrics: AdviceMetrics
  }

/** Part of `--json`. A detection time is null if its quantile falls on a crash that some member never detected. */
export type AdviceMetrics = {
  readonly simulatedS: number
  readonly crashes: number
  readonly lateCrashes: number
  readonly detectionMedianS: number | null
  readonly detectionP95S: number | null
  readonly falseSuspicions: number | null
  readonly falseDeaths: number | null
  /** The upper end of the 95 % confidence interval for false deaths per day. */
  readonly falseDeathsPerDayMax: number | null
  /** Sent per member, with IP headers, while members crash and rejoin. */
  readonly bytesPerSecond: number | null
  /** Sent per member without crashes; measured only for the recommended settings and the defaults. */
  readonly idleBytesPerSecond: number | null
}

export type LibraryAdvice = {
  /** In the order tried. Settings that reached the confirmation stage have only the runs of that stage. */
  readonly tried: readonly TriedSettings[]
  readonly defaults: TriedSettings | undefined
  readonly advised: TriedSettings | undefined
}

export const DEFAULTS_LABEL = 'defaults'

export function libraryAdvice(
  points: readonly SurveyPoint[],
  wish: Wish,
  { advised: label }: SearchState,
): LibraryAdvice {
  const measuredPoints = points.flatMap(({ role, ...point }) =>
    role && point.records.length > 0 ? { ...point, ...role } : [],
  )
  const tried = [...Map.groupBy(measuredPoints, (point) => point.label).values()].flatMap(
    (stagePoints) => {
      const pointAt = (stage: SearchStage) => stagePoints.find((point) => point.stage === stage)
      const point = pointAt('confirmation') ?? pointAt('search')
      if (point === undefined) return []
      const judged = judge(point.records, wish)
      const metrics = metricsOf(point.records, judged, pointAt('idle')?.records ?? [])
      const isDefault = point.label === DEFAULTS_LABEL
      return { ...point, isDefault, judged, standing: standingOf(judged), metrics }
    },
  )
  return {
    tried,
    defaults: tried.find(({ isDefault }) => isDefault),
    advised: tried.find(
      (one) => one.label === label && one.stage === 'confirmation' && isAdvised(one.standing),
    ),
  }
}

function metricsOf(
  records: readonly RunRecord[],
  { crashes, late, deaths }: Judged,
  idleRecords: readonly RunRecord[],
): AdviceMetrics {
  const detection = (share: number): number | null => {
    const seconds = detectionQuantile(records, share)
    return seconds === undefined || seconds === Infinity ? null : seconds
  }
  const suspicions = records.flatMap((record) => healthySuspicions(record) ?? [])
  return {
    simulatedS: hoursOf(records) * 3600,
    crashes,
    lateCrashes: Math.round((late?.mean ?? 0) * crashes),
    detectionMedianS: detection(0.5),
    detectionP95S: detection(1 - LATE_MAX),
    falseSuspicions: suspicions.length === 0 ? null : suspicions.reduce((sum, one) => sum + one),
    falseDeaths: deaths?.count ?? null,
    falseDeathsPerDayMax: deaths?.interval[1] ?? null,
    bytesPerSecond: trafficOf(records),
    idleBytesPerSecond: trafficOf(idleRecords),
  }
}

function trafficOf(records: readonly RunRecord[]): number | null {
  const rates = records.flatMap(({ traffic }) => traffic?.bytesPerMemberPerSecond ?? [])
  return rates.length === 0 ? null : rates.reduce((sum, rate) => sum + rate) / rates.length
}
