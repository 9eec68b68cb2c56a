/** What a history says, in words: the same in terminal and HTML. */

import { plural } from '../../formatting/format.ts'
import { changeIntervalText, changeText, metricText } from '../../formatting/metric-text.ts'
import { circumstanceName, circumstanceText } from '../../metrics/comparison/circumstances.ts'
import type {
  History,
  HistorySeries,
  HistoryStep,
  OtherGroup,
} from '../../metrics/history/history.ts'

const DIFFERENCES_NAMED = 4

/** `rtt.p50 and rtt.p99 over 24 commits, 71 runs`. */
export function titleOf({ order, points, series }: History): string {
  const runs = points.reduce((sum, point) => sum + point.runs.length, 0)
  const commits = new Set(points.map(({ sha, label }) => sha ?? label)).size
  const over =
    order === 'given' ? plural(runs, 'run') : `${plural(commits, 'commit')}, ${plural(runs, 'run')}`
  const ids = series.map(({ id }) => id)
  const last = ids.pop() ?? ''
  return `${ids.length === 0 ? last : `${ids.join(', ')} and ${last}`} over ${over}`
}

/** `+10.1 % (+8.2 % … +12.0 %), worse: 125 µs → 138 µs`. */
export function stepText(step: HistoryStep, { unit }: HistorySeries): string {
  const scaled = { scale: step.scale, unit }
  const within = step.interval === null ? '' : ` (${changeIntervalText(scaled, step.interval)})`
  const levels = `${metricText(unit, step.before)} → ${metricText(unit, step.after)}`
  return `${changeText(scaled, step.change)}${within}, ${step.direction}: ${levels}`
}

/**
 * Which commits may have done it, where it is not the one that is named or not known to be. Those between were not
 * measured, or only with changes, or stand apart.
 */
export function culpritText({ points }: History, { from, commits }: HistoryStep): string {
  const before = points[from]?.label ?? ''
  if (commits === null) return `after ${before}`
  if (commits === 1) return `the first commit after ${before}`
  const others = commits === 2 ? 'the commit' : `one of the ${commits - 1} commits`
  return `or ${others} before it, after ${before}`
}

/** The command that looks closer; none where there is nothing between. */
export function bisectText(
  { points }: History,
  { id }: HistorySeries,
  { from, to, commits }: HistoryStep,
): string | undefined {
  const [good, bad] = [points[from]?.label, points[to]?.label]
  if (commits === null || commits < 2 || good === undefined || bad === undefined) return undefined
  return `swimbench bisect ${good} ${bad} --metric ${id}`
}

/** `agents 6 instead of 4, spans off instead of on`. */
export function differenceText({ differences }: OtherGroup): string {
  const texts = differences.map(({ key, here, there }) => {
    const name = circumstanceName(key)
    if (there === null) return `${name} unknown`
    const text = `${name} ${circumstanceText(key, there)}`
    return here === null ? text : `${text} instead of ${circumstanceText(key, here)}`
  })
  const left = texts.length - DIFFERENCES_NAMED
  const named = texts.slice(0, DIFFERENCES_NAMED).join(', ')
  return left > 0 ? `${named} and ${left} more` : named
}

/** What the runs have in common, the most telling of it. */
export function commonText({ circumstances, samples }: History): string {
  if (samples !== null) return samples
  const { realtime, tool } = circumstances
  /** Nothing where the runs do not tell it. */
  const told = (key: string, before = '', after = '') => {
    const value = circumstances[key] ?? null
    return value === null ? [] : [before + circumstanceText(key, value) + after]
  }
  return [
    ...told('scenario'),
    ...told('nodes', '', ' agents'),
    ...told('requestedDurationS'),
    ...told('transport'),
    ...told('spans', 'spans '),
    ...(realtime === true ? ['real-time priority'] : []),
    ...(tool === 'none' ? [] : told('tool', 'under ')),
    ...told('host', 'on '),
  ].join(', ')
}
