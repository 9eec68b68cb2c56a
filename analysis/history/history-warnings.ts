/** The warnings about a history, each with advice. */

import { nameOf } from '../compare/samples/sample-runs.ts'
import { firstFew, plural } from '../formatting/format.ts'
import { levelText } from '../formatting/metric-text.ts'
import { methodWarnings } from '../metrics/measurement-methods.ts'
import { when } from '../metrics/record-warnings.ts'
import type { Finding } from '../records/findings/finding.ts'
import type { History, HistoryRun, HistorySeries } from './history.ts'
import type { PointWithRuns } from './points.ts'
import { POINTS_MIN } from './steps.ts'

type HistoryInput = {
  readonly order: History['order']
  readonly points: readonly PointWithRuns[]
  readonly series: readonly HistorySeries[]
  /** Runs whose commit is not in the first-parent history. */
  readonly offLine: readonly HistoryRun[]
}

const NAMED_MAX = 3

export function historyWarnings(input: HistoryInput): Finding[] {
  if (input.points.length === 0) return offLine(input)
  return [
    ...methodWarnings(input.points.map(({ point, runs }) => ({ label: point.label, runs }))),
    ...fewPoints(input),
    ...offLine(input),
    ...byTime(input),
    ...dirty(input),
    ...outlierWarnings({ ...input, points: input.points.map(({ point }) => point) }),
    ...singleRuns(input),
  ]
}

function fewPoints({ order, series }: HistoryInput): Finding[] {
  const shortSeries = series.filter(({ considered }) => considered < POINTS_MIN)
  const counts = [...new Set(shortSeries.map(({ considered }) => considered))]
  const countsText =
    counts.length === 1
      ? `there ${counts[0] === 1 ? 'is' : 'are'} ${counts[0]}`
      : firstFew(
          shortSeries.map(({ id, considered }) => `${id} has ${considered}`),
          NAMED_MAX,
        )
  return when(
    shortSeries.length > 0,
    'too-few-for-change-points',
    `change points need ${POINTS_MIN} ${order === 'given' ? 'runs' : 'clean commits'}; ${countsText}`,
    order === 'given' ? null : 'To compare two commits, use `swimbench compare`.',
  )
}

function offLine({ offLine: runs }: HistoryInput): Finding[] {
  const shas = [...new Set(runs.map(({ commit }) => commit?.sha.slice(0, 8) ?? 'no commit'))]
  const shasText = shas.slice(0, NAMED_MAX).join(', ') + (shas.length > NAMED_MAX ? ', …' : '')
  return when(
    runs.length > 0,
    'off-line',
    `${plural(runs.length, 'run')} left out: not in the first-parent history of HEAD (${shasText})`,
    null,
  )
}

function byTime({ order, points }: HistoryInput): Finding[] {
  return when(
    order === 'time' && points.length >= 2,
    'ordered-by-time',
    'these commits are not in a repository here, so they are ordered by their first measurement',
    'Run history in their repository to get commit order.',
  )
}

function dirty({ points }: HistoryInput): Finding[] {
  const count = points.filter(({ point }) => point.dirty).length
  const [are, has] = count === 1 ? ['is', 'has'] : ['are', 'have']
  return when(
    count > 0,
    'dirty-runs',
    `${plural(count, 'point')} marked + ${has} uncommitted changes and ${are} ignored for change points`,
    null,
  )
}

/** Reports outliers. The advice is about the newest outlier, because it may be the start of a lasting change. */
export function outlierWarnings({
  order,
  points,
  series,
}: Pick<History, 'order' | 'points' | 'series'>): Finding[] {
  const indices = [...new Set(series.flatMap((one) => one.strays))].sort((a, b) => a - b)
  const newest = indices.at(-1)
  if (newest === undefined) return []
  const labelAt = (index: number) => points[index]?.label ?? ''
  const descriptions = indices.slice(-NAMED_MAX).map((index) => {
    const values = series
      .filter((one) => one.strays.includes(index))
      .map((one) => `${nameOf(one)} ${levelText(one, one.spreads[index]?.median ?? null)}`)
    return `${labelAt(index)} (${firstFew(values, NAMED_MAX)})`
  })
  const before = points.findLastIndex(
    (point, index) => index < newest && !point.dirty && !indices.includes(index),
  )
  const predicate = indices.length === 1 ? 'is an outlier, ignored' : 'are outliers, ignored'
  const command = `swimbench compare ${labelAt(before)} ${labelAt(newest)}`
  return [
    {
      code: 'strays',
      message: `${plural(indices.length, order === 'given' ? 'run' : 'commit')} ${predicate} for change points: ${indices.length > NAMED_MAX ? '…, ' : ''}${descriptions.join(', ')}`,
      advice:
        order === 'commits' && before >= 0
          ? `To rule out machine noise, run \`${command}\`.`
          : null,
    },
  ]
}

function singleRuns({ order, points }: HistoryInput): Finding[] {
  const clean = points.filter(({ point }) => !point.dirty)
  const singleRunCount = clean.filter(({ runs }) => runs.length === 1).length
  const subjectText =
    singleRunCount === clean.length
      ? 'every commit has'
      : `${singleRunCount} of ${clean.length} commits have`
  return when(
    order !== 'given' && singleRunCount > 0 && singleRunCount * 2 >= clean.length,
    'single-runs',
    `${subjectText} a single run, which says nothing about the spread between runs`,
    'Measure each commit several times, over different hours if you can.',
  )
}
