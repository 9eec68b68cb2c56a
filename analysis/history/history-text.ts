/** The wording of a history report, shared by all output formats. */

import { nameOf } from '../compare/samples/sample-runs.ts'
import type { Styled } from '../documents/document.ts'
import { firstFew, listed, plural } from '../formatting/format.ts'
import { changeIntervalText, changeText, levelText } from '../formatting/metric-text.ts'
import { circumstanceName, circumstanceText } from '../metrics/circumstances.ts'
import type { History, HistorySeries, HistoryStep, OtherGroup, OverallChange } from './history.ts'

const DIFFERENCES_NAMED = 4
const SERIES_NAMED = 4
const DAY = /^\d{4}-\d\d-\d\d/

/** The report's title: `rtt.p50 and rtt.p99 over 24 commits, 71 runs`. */
export function titleOf({ order, points, series }: History): string {
  const runs = points.reduce((sum, point) => sum + point.runs.length, 0)
  const commits = new Set(points.flatMap(({ sha }) => sha ?? [])).size
  const extent = `${order === 'given' || commits === 0 ? '' : `${plural(commits, 'commit')}, `}${plural(runs, 'run')}`
  return `${namesText(series, 'and')} over ${extent}`
}

/** `a, b and c`, or `12 series`. */
export function namesText(series: readonly HistorySeries[], conjunction: 'and' | 'or'): string {
  if (series.length > SERIES_NAMED) return `${series.length} series`
  return listed(series.map(nameOf), conjunction)
}

/** Whether the history has several series from another tool's files. */
export function isSuite({ order, series }: History): boolean {
  return order === 'given' && series.length > 1
}

/** Whether a suite's last date or revision lacks this series. */
export function isGone(history: History, { spreads }: HistorySeries): boolean {
  const last = history.points[spreads.findLastIndex(({ runs }) => runs > 0)]
  return isSuite(history) && last?.name !== history.points.at(-1)?.name
}

/** Labels each point with its name in the file. If an earlier one has the same name, its number is added. */
export function withNamedPoints(history: History): History {
  const firsts = new Map(history.points.toReversed().map((point) => [point.name, point]))
  const points = history.points.map((point) => {
    const { name, label, source = '', at } = point
    if (name === undefined) return point
    const rest = [!DAY.test(name) && at?.slice(0, 10), ...source.split(', ')].filter(
      (one) => one && one !== name,
    )
    return {
      ...point,
      label: firsts.get(name) === point ? name : `${name} ${label}`,
      source: rest.join(', '),
    }
  })
  return { ...history, points }
}

export function toned(
  text: string,
  { direction }: HistoryStep | OverallChange,
  series: HistorySeries,
): Styled {
  if (series.isDirectionUnknown) return { text, tone: 'attention' }
  return { text, tone: direction === 'worse' ? 'bad' : 'good' }
}

/** `rtt.p50 rose by 10.1 % at 1a2b3c4d “Add a lock”, from 125 µs to 138 µs.` */
export function headlineOf(
  { points }: History,
  series: HistorySeries,
  step: HistoryStep,
  subject = nameOf(series),
): string {
  const { before, after, commits } = step
  const [from, to] = [points[step.from], points[step.to]]
  const isExact = commits === 1 || (to?.name !== undefined && step.to === step.from + 1)
  const where = isExact
    ? `${DAY.test(to?.label ?? '') ? 'on' : 'at'} ${to?.label}${to?.subject ? ` “${to.subject}”` : ''}`
    : `between ${from?.label} and ${to?.label}`
  const place = to?.source ? `${where} (${to.source})` : where
  return `${subject} ${movementText(series, step)} ${place}, from ${levelText(series, before)} to ${levelText(series, after)}.`
}

/** `rose by 10.1 %`. */
export function movementText(
  { unit }: HistorySeries,
  { scale, change }: Pick<HistoryStep, 'scale' | 'change'>,
): string {
  const size = changeText({ scale, unit }, change)
    .replace(/^[+−]/, '')
    .replace(/^[×÷]/, 'a factor of')
  return `${change > 0 ? 'rose' : 'fell'} by ${size}`
}

/** Undefined if the newest value fits its level. */
export function departureText({ points }: History, series: HistorySeries): string | undefined {
  const { departure } = series
  if (departure === undefined) return undefined
  const [value, level] = [departure.value, departure.level].map((one) => levelText(series, one))
  return `${nameOf(series)} is ${value} at ${points[departure.index]?.label}, against ${level} before; further runs will show whether that lasts.`
}

/** A point's value is named as a median, because `compare` shows means. */
export function valueText({ points }: History, series: HistorySeries, index: number): string {
  const { median = null, runs = 0 } = series.spreads[index] ?? {}
  const basis = runs > 1 ? ` (the median of ${runs} runs)` : ''
  return `${levelText(series, median)} at ${points[index]?.label}${basis}`
}

/** The first and the last value of a series. Undefined if it has none. */
export function endsText(history: History, series: HistorySeries): string | undefined {
  const values = series.spreads.flatMap(({ median }, index) =>
    median === null ? [] : valueText(history, series, index),
  )
  if (values.length === 0) return undefined
  return `${nameOf(series)} was ${values[0]}${values.length > 1 ? ` and ${values.at(-1)}` : ''}.`
}

/** Describes a change point: `+10.1 % (+8.2 % … +12.0 %), worse: 125 µs → 138 µs`. */
export function stepText(step: HistoryStep | OverallChange, series: HistorySeries): string {
  const { unit, isDirectionUnknown } = series
  const movement = step.change > 0 ? 'higher' : 'lower'
  const scaled = { scale: step.scale, unit }
  const interval = 'interval' in step ? step.interval : null
  const intervalNote = interval === null ? '' : ` (${changeIntervalText(scaled, interval)})`
  const levels = `${levelText(series, step.before)} → ${levelText(series, step.after)}`
  return `${changeText(scaled, step.change)}${intervalNote}, ${isDirectionUnknown ? movement : step.direction}: ${levels}`
}

/**
 * Names the commits that may have caused a change. Commits between the two points are candidates too: they were not
 * measured, were measured only with uncommitted changes, or were outliers.
 */
export function culpritText({ points }: History, { from, commits }: HistoryStep): string {
  const before = points[from]?.label ?? ''
  if (commits === null) return `after ${before}`
  if (commits === 1) return `the first commit after ${before}`
  const candidates = commits === 2 ? 'the commit' : `one of the ${commits - 1} commits`
  return `or ${candidates} before it, after ${before}`
}

/** The `bisect` command that narrows a change down. Returns undefined unless there are commits between the points. */
export function bisectText(
  { points }: History,
  { id }: HistorySeries,
  { from, to, commits }: HistoryStep,
): string | undefined {
  const [good, bad] = [points[from]?.label, points[to]?.label]
  if (commits === null || commits < 2 || good === undefined || bad === undefined) return undefined
  return `swimbench bisect ${good} ${bad} --metric ${id}`
}

/** How excluded runs differ from the included ones: `agents 6 instead of 4, spans off instead of on`. */
export function differenceText({ differences }: OtherGroup): string {
  const texts = differences.map(({ key, here, there }) => {
    const name = circumstanceName(key)
    if (there === null) return `${name} unknown`
    if (here === null) return `${name} ${circumstanceText(key, there)}`
    const texts = [there, here].map((value) => circumstanceText(key, value))
    // A backend's text ends with what else ran, in brackets. That may be the only difference.
    const parts = texts.map((text) => text.split(/ \(|\)/))
    if (key === 'world' && parts[0]?.[0] === parts[1]?.[0])
      return `measured ${parts.map(([, company = 'alone']) => company).join(' instead of ')}`
    return `${name} ${texts.join(' instead of ')}`
  })
  return firstFew(texts, DIFFERENCES_NAMED)
}

/** Summarizes the most important settings that the runs share. */
export function commonText({ circumstances, samples }: History): string {
  if (samples !== null) return samples
  const { realtime, tool } = circumstances
  /** Empty if the runs did not record this setting. */
  const setting = (key: string, before = '', after = '') => {
    const value = circumstances[key] ?? null
    return value === null ? [] : [before + circumstanceText(key, value) + after]
  }
  return [
    ...setting('scenario'),
    ...setting('nodes', '', ' agents'),
    ...setting('requestedDurationS'),
    ...(circumstances['updates'] === 'none' ? [] : setting('updates', 'updates: ')),
    ...setting('transport'),
    ...setting('spans', 'spans '),
    ...(realtime === true ? ['real-time priority'] : []),
    ...(tool === 'none' ? [] : setting('tool', 'under ')),
    ...setting('host', 'on '),
  ].join(', ')
}
