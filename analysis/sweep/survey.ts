/**
 * The results of a sweep (`Survey` in the code), in which several implementations or settings are each measured in
 * several runs. The fastest is called better only if it also has no more false positives, because settings usually
 * trade detection time against false positives.
 */

import { DEFAULT_SETTING } from '../metrics/circumstances.ts'
import type { FailureCount } from '../records/failures.ts'
import type { RunRecord } from '../records/run-record.ts'
import type { SearchRole } from './advising/library-search.ts'
import { type RunsFigure, type RunsFigureName, runsFigures } from './repeated-runs.ts'

/** One configuration in a sweep: an implementation and its settings. */
export type SurveyPoint = {
  /** The name of the implementation. */
  readonly side: string
  /** The value of each swept flag, as typed; `default` if omitted. */
  readonly settings: Readonly<Record<string, string>>
  readonly records: readonly RunRecord[]
  /** Absent unless a member exited or hung. */
  readonly failures?: FailureCount | undefined
  /** The same settings in each program's configuration syntax, keyed by program. */
  readonly inOtherWords?: Readonly<Record<string, readonly string[]>> | undefined
  /** The point's stage and label in a search for a library's settings; absent in other sweeps. */
  readonly role?: SearchRole | undefined
}

export type MeasuredPoint = SurveyPoint & {
  /** Display name from the implementation and overridden settings: `serf`, `loss 5%`. */
  readonly name: string
  readonly isAtDefaults: boolean
  /** The metrics over all runs. `lastVerdict` is the full detection time. */
  readonly figures: Partial<Record<RunsFigureName, RunsFigure>>
  readonly crashes: number
  /** Number of crashes not detected by every survivor. */
  readonly missed: number
}

/** Metrics of the configurations that have at least one run. */
export function measuredPoints(points: readonly SurveyPoint[]): MeasuredPoint[] {
  const sides = new Set(points.map(({ side }) => side))
  return points
    .filter(({ records }) => records.length > 0)
    .map((point) => {
      const { side, settings, records } = point
      const changedSettings = Object.entries(settings).filter(
        ([, value]) => value !== DEFAULT_SETTING,
      )
      const words = changedSettings.map(([flag, value]) => settingText(flag, value))
      const crashes = records.flatMap(({ detection }) => detection)
      return {
        ...point,
        name: [...(sides.size > 1 || words.length === 0 ? [side] : []), ...words].join(', '),
        isAtDefaults: changedSettings.length === 0,
        figures: runsFigures(records),
        crashes: crashes.length,
        missed: crashes.filter(({ allDeadS }) => allDeadS === null).length,
      }
    })
}

/** Formats a setting as `loss 5%`, or a switch as `no lifeguard` or `with lifeguard`. */
function settingText(flag: string, value: string): string {
  const [, feature = flag] = /^no-(.*)/.exec(flag) ?? []
  if (value !== 'yes' && value !== 'no') return `${flag} ${value}`
  return (value === 'yes') === (feature === flag) ? `with ${feature}` : `no ${feature}`
}

/**
 * Describes the configuration with the shortest full detection time. `isBetter` requires that it is significantly
 * fastest, missed no crash and has no more false positives than the others. Undefined if fewer than two can be compared.
 */
export function soonest(
  points: readonly MeasuredPoint[],
): { readonly isBetter: boolean; readonly text: string } | undefined {
  const timedPoints = points.flatMap((point) => {
    const { lastVerdict } = point.figures
    return lastVerdict === undefined ? [] : [{ point, lastVerdict }]
  })
  const [fastest, ...others] = timedPoints.toSorted(
    (one, other) => one.lastVerdict.mean - other.lastVerdict.mean,
  )
  if (fastest === undefined || others.length === 0) return undefined
  const isSignificant = others.every(({ lastVerdict }) => isBelow(fastest.lastVerdict, lastVerdict))
  if (!isSignificant) return { isBetter: false, text: 'No configuration is significantly fastest' }
  const { name, figures, missed } = fastest.point
  const fastestText = `${name} has the shortest full detection time`
  if (missed > 0) return { isBetter: false, text: `${fastestText}, and missed ${missed}` }
  const withFewerFalseDeaths = others.filter(({ point }) =>
    hasMoreFalseDeaths(figures, point.figures),
  )
  if (withFewerFalseDeaths.length === 0) {
    return { isBetter: true, text: `${fastestText}, and no more false positives than the others` }
  }
  const rivalNames =
    withFewerFalseDeaths.length === others.length
      ? 'all others'
      : withFewerFalseDeaths.map(({ point }) => `“${point.name}”`).join(' and ')
  return { isBetter: false, text: `${fastestText}, but more false positives than ${rivalNames}` }
}

function isBelow({ interval }: RunsFigure, other: RunsFigure): boolean {
  return interval !== undefined && other.interval !== undefined && interval[1] < other.interval[0]
}

/** Compares the observed rates without a significance test: any excess disqualifies a configuration from being better. */
function hasMoreFalseDeaths(
  one: MeasuredPoint['figures'],
  other: MeasuredPoint['figures'],
): boolean {
  const [rate, otherRate] = [one.falseDeaths, other.falseDeaths]
  return rate === undefined || otherRate === undefined || rate.mean > otherRate.mean
}
