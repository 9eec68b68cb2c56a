/** The warnings about a history, each with advice. */

import { plural } from '../../formatting/format.ts'
import { metricText } from '../../formatting/metric-text.ts'
import type { Warning } from '../../records/run-record.ts'
import { methodWarnings } from '../comparison/measurement-methods.ts'
import type { History, HistoryRun, HistorySeries } from './history.ts'
import type { PointWithRuns } from './points.ts'
import { POINTS_MIN } from './steps.ts'

type Shown = {
  readonly order: History['order']
  readonly points: readonly PointWithRuns[]
  readonly series: readonly HistorySeries[]
  /** Runs whose commit is not in the first-parent history. */
  readonly offLine: readonly HistoryRun[]
}

const NAMED_MAX = 3

export function historyWarnings(shown: Shown): Warning[] {
  if (shown.points.length === 0) return offLine(shown)
  return [
    ...methodWarnings(shown.points.map(({ point, runs }) => ({ label: point.label, runs }))),
    ...fewPoints(shown),
    ...offLine(shown),
    ...byTime(shown),
    ...dirty(shown),
    ...strays(shown),
    ...single(shown),
  ]
}

function fewPoints({ order, series }: Shown): Warning[] {
  const short = series.filter(({ considered }) => considered < POINTS_MIN)
  if (short.length === 0) return []
  const counts = [...new Set(short.map(({ considered }) => considered))]
  const have =
    counts.length === 1
      ? `there ${counts[0] === 1 ? 'is' : 'are'} ${counts[0]}`
      : short.map(({ id, considered }) => `${id} has ${considered}`).join(', ')
  return [
    {
      code: 'too-few-for-change-points',
      message: `change points need ${POINTS_MIN} ${order === 'given' ? 'runs' : 'clean commits'}; ${have}`,
      advice: order === 'given' ? null : 'To compare two commits, use `swimbench compare`.',
    },
  ]
}

function offLine({ offLine: runs }: Shown): Warning[] {
  if (runs.length === 0) return []
  const shas = [...new Set(runs.map(({ commit }) => commit?.sha.slice(0, 8) ?? 'no commit'))]
  const named = shas.slice(0, NAMED_MAX).join(', ') + (shas.length > NAMED_MAX ? ', …' : '')
  return [
    {
      code: 'off-line',
      message: `${plural(runs.length, 'run')} left out: not in the first-parent history of HEAD (${named})`,
      advice: null,
    },
  ]
}

function byTime({ order, points }: Shown): Warning[] {
  if (order !== 'time' || points.length < 2) return []
  return [
    {
      code: 'ordered-by-time',
      message:
        'these commits are not in a repository here, so they are ordered by their first measurement',
      advice: 'Run history in their repository to get commit order.',
    },
  ]
}

function dirty({ points }: Shown): Warning[] {
  const count = points.filter(({ point }) => point.dirty).length
  if (count === 0) return []
  const [are, have] = count === 1 ? ['is', 'has'] : ['are', 'have']
  return [
    {
      code: 'dirty-runs',
      message: `${plural(count, 'point')} marked + ${have} uncommitted changes and ${are} ignored for change points`,
      advice: null,
    },
  ]
}

/** Reports outliers. The advice is about the newest, because it may be the first commit of a new level. */
function strays({ order, points, series }: Shown): Warning[] {
  const indices = [...new Set(series.flatMap((one) => one.strays))].sort((a, b) => a - b)
  const newest = indices.at(-1)
  if (newest === undefined) return []
  const labelAt = (index: number) => points[index]?.point.label ?? ''
  const descriptions = indices.slice(-NAMED_MAX).map((index) => {
    const values = series
      .filter((one) => one.strays.includes(index))
      .map(({ id, unit, spreads }) => `${id} ${metricText(unit, spreads[index]?.median ?? null)}`)
    return `${labelAt(index)} (${values.join(', ')})`
  })
  const before = points.findLastIndex(
    ({ point }, index) => index < newest && !point.dirty && !indices.includes(index),
  )
  const how = indices.length === 1 ? 'is an outlier, ignored' : 'are outliers, ignored'
  const command = `swimbench compare ${labelAt(before)} ${labelAt(newest)} --measure`
  return [
    {
      code: 'strays',
      message: `${plural(indices.length, order === 'given' ? 'run' : 'commit')} ${how} for change points: ${indices.length > NAMED_MAX ? '…, ' : ''}${descriptions.join(', ')}`,
      advice:
        order === 'commits' && before >= 0
          ? `To rule out machine noise, run \`${command}\`.`
          : null,
    },
  ]
}

function single({ order, points }: Shown): Warning[] {
  const clean = points.filter(({ point }) => !point.dirty)
  const alone = clean.filter(({ runs }) => runs.length === 1).length
  if (order === 'given' || alone === 0 || alone * 2 < clean.length) return []
  const which =
    alone === clean.length ? 'every commit has' : `${alone} of ${clean.length} commits have`
  return [
    {
      code: 'single-runs',
      message: `${which} a single run, which says nothing about the spread between runs`,
      advice: 'Measure each commit several times, over different hours if you can.',
    },
  ]
}
