/** Builds a history from runs: selects the comparable ones, orders them, and searches for change points. */

import { runValues } from '../compare/judgement/run-values.ts'
import { spreadOf } from '../compare/metrics/compare-metric.ts'
import type { Origin } from '../compare/samples/series.ts'
import {
  BACKLOG_METRICS,
  isFromCycles,
  METRICS,
  PEER_METRICS,
  ROLLOUT_METRICS,
  titleFor,
  usualMetrics,
} from '../metrics/catalogue.ts'
import { circumstancesOf, differences, groupComparable } from '../metrics/circumstances.ts'
import { roughPercentile } from '../metrics/latency/missing-percentile.ts'
import { assumptionsIn, timedNouns } from '../metrics/latency/rtt-assumptions.ts'
import { PERCENTILE_NAMES } from '../metrics/latency/summarize-latency.ts'
import { when } from '../metrics/record-warnings.ts'
import type { Side } from '../records/comparison.ts'
import type { Finding } from '../records/findings/finding.ts'
import type { LineCommit } from '../records/line-commit.ts'
import type { Quantity } from '../records/quantity.ts'
import type { RunRecord } from '../records/run-record.ts'
import type { History, HistoryRun, HistorySeries, OtherGroup } from './history.ts'
import { historyWarnings } from './history-warnings.ts'
import { lastingChanges } from './overall.ts'
import { isWithin, type Line, lineOf, type PointWithRuns, pointsOf, type Since } from './points.ts'
import { findSteps } from './steps.ts'

export type HistoryRequest = {
  readonly runs: readonly HistoryRun[]
  /** If undefined, the usual metrics for this kind of run are shown. */
  readonly metrics: readonly Quantity[] | undefined
  /** The first-parent history, oldest first; undefined if no repository was found. */
  readonly commits: readonly LineCommit[] | undefined
  readonly since: Since | undefined
  /** The id of a run. Only runs comparable with it are shown. By default, the group with the most commits is shown. */
  readonly like: string | undefined
}

export function historyRun(record: RunRecord): HistoryRun {
  const { node, kernel } = record.environment
  return {
    ...runValues(record),
    commit: record.commit,
    hasCrashes: record.detection.length > 0,
    rough: roughValues(record),
    circumstances: circumstancesOf(record),
    versions: { Node: node, kernel },
  }
}

function roughValues({ rtt, slowest }: RunRecord): Record<string, number> {
  if (!rtt?.count) return {}
  return Object.fromEntries(
    PERCENTILE_NAMES.flatMap((name) => {
      const value = rtt[name] === null ? roughPercentile(rtt, name, slowest) : null
      return value === null ? [] : [[`rtt.${name}`, value]]
    }),
  )
}

/**
 * Builds metric series over commits; undefined if no run qualifies. If the repository has none of the commits,
 * runs are ordered by time.
 */
export function buildHistory({
  runs,
  metrics,
  commits,
  since,
  like,
}: HistoryRequest): History | undefined {
  const repositoryLine = commits === undefined ? undefined : lineOf(commits)
  const line =
    repositoryLine !== undefined && runs.some((run) => repositoryLine.has(run.commit?.sha))
      ? repositoryLine
      : undefined
  const offLine = line === undefined ? [] : runs.filter((run) => !line.has(run.commit?.sha))
  const runsInRange = runs.filter(
    (run) => (line === undefined || line.has(run.commit?.sha)) && isWithin(run, since, line),
  )
  const groups = groupComparable(runsInRange).sort(mostCommitsFirst)
  const chosenGroup =
    like === undefined ? groups[0] : groups.find((group) => group.some(({ id }) => id === like))
  if (chosenGroup === undefined) return undefined
  const allPoints = pointsOf(chosenGroup, line)
  const points = since?.kind === 'last' ? lastCommits(allPoints, since.commits) : allPoints
  const hasPeers = chosenGroup.some(({ values }) => typeof values['peers.joinTime'] === 'number')
  const areRollouts = chosenGroup.every(
    ({ values }) => values['peers.backlog'] && values['peers.cpuPerReplaced'],
  )
  const hasWaited = chosenGroup.some(({ values }) => values['peers.backlog'])
  const peerIds = areRollouts ? ROLLOUT_METRICS : hasWaited ? BACKLOG_METRICS : PEER_METRICS
  const defaultIds = hasPeers
    ? peerIds
    : usualMetrics(
        chosenGroup.some(({ hasCrashes }) => hasCrashes),
        chosenGroup.some(({ values }) => typeof values['updates.missed'] === 'number'),
      )
  const quantities = metrics ?? METRICS.filter(({ id }) => defaultIds.includes(id))
  const showsCycles = quantities.some(({ id }) => isFromCycles(id))
  const rttAssumptions = showsCycles ? assumptionsIn(points.flatMap((point) => point.runs)) : []
  const nouns = timedNouns({ rttAssumptions })
  const series = quantities.map((metric) =>
    seriesOf(points, { ...metric, title: titleFor(metric, nouns) }),
  )
  const order = line === undefined ? 'time' : 'commits'
  const history: History = {
    order,
    ...(rttAssumptions.length > 0 && { rttAssumptions }),
    circumstances: chosenGroup[0]?.circumstances ?? {},
    samples: null,
    points: points.map(({ point }) => point),
    series,
    others: groups
      .filter((group) => group !== chosenGroup)
      .map((group) => otherGroup(chosenGroup, group))
      // The sort is stable, so equally similar groups keep their order, with the most commits first.
      .sort((one, other) => one.differences.length - other.differences.length),
    warnings: [
      ...(like === undefined ? newerLeftOut(chosenGroup, runsInRange, line) : []),
      ...historyWarnings({ order, points, series, offLine }),
    ],
  }
  return order === 'time' && points.every(({ point }) => point.sha)
    ? withUnknownOrder(history)
    : history
}

/** For commits that no repository here knows. A change among them is neither a gain nor a loss. */
export function withUnknownOrder(history: History): History {
  if (!history.series.some((one) => lastingChanges(one).length > 0)) return history
  const unknown: Finding = {
    code: 'order-unknown',
    message: 'these commits are not in a repository here, so their order is unknown',
    advice: `Run history in their repository${history.order === 'given' ? ', or add a column of dates' : ''}.`,
  }
  return {
    ...history,
    series: history.series.map((one) => ({ ...one, isDirectionUnknown: true })),
    warnings: [unknown, ...history.warnings.filter(({ code }) => code !== 'ordered-by-time')],
  }
}

/** After a change of machine or settings, the largest group is the old one, and says nothing about the newest commits. */
function newerLeftOut(
  shown: readonly HistoryRun[],
  all: readonly HistoryRun[],
  line: Line | undefined,
): Finding[] {
  const isAlike = ({ circumstances }: HistoryRun): boolean =>
    ['implementation', 'scenario'].every(
      (key) => circumstances[key] === shown[0]?.circumstances[key],
    )
  const clean = all.filter((run) => isAlike(run) && !run.commit?.dirty)
  const newest = pointsOf(clean, line).at(-1)
  const [run] = newest?.runs ?? []
  const isShown = shown.some(
    (one) => one === run || (one.commit && one.commit.sha === run?.commit?.sha),
  )
  return when(
    run !== undefined && !isShown,
    'newest-left-out',
    `${newest?.point.label} is newer, but its runs had another machine or other settings, and are left out`,
    `To see them: swimbench history --like ${run?.id}`,
  )
}

/**
 * Builds a history from plain samples, one point per run in the order given. `about` describes what counts as a
 * run.
 */
export function sampleHistory(
  { label, runs }: Side,
  quantities: readonly Quantity[],
  about: string,
  since: number | undefined,
): History {
  const points = runs.slice(since === undefined ? 0 : -since).map(
    (run): PointWithRuns => ({
      point: {
        label: run.id,
        sha: null,
        dirty: false,
        subject: null,
        at: null,
        position: null,
        runs: [run.id],
      },
      runs: [{ ...run, commit: null, circumstances: {}, versions: {} }],
    }),
  )
  const series = quantities.map(
    (quantity): HistorySeries => ({
      ...seriesOf(
        points,
        quantity,
        Math.max(1, quantities.filter((one) => !one.series?.measure).length),
      ),
      ...(quantity.series?.isDirectionUnknown && { isDirectionUnknown: true }),
      ...(quantity.series?.rateUnit && { rateUnit: quantity.series.rateUnit }),
    }),
  )
  return {
    order: 'given',
    circumstances: {},
    samples: `${label}: ${about}`,
    points: points.map(({ point }) => point),
    series,
    others: [],
    warnings: historyWarnings({ order: 'given', points, series, offLine: [] }),
  }
}

/** Adds what the file says about each run: its name, its date and its line. */
export function withOrigins(history: History, origins: readonly Origin[]): History {
  const points = history.points.map((point, index) => {
    // `--since` keeps the last points.
    const { position, run, atMs, line = position } = origins.at(index - history.points.length) ?? {}
    const source = [run, line !== position && `line ${line}`].filter(Boolean).join(', ')
    return {
      ...point,
      ...(source && { source }),
      ...(run && { name: run }),
      ...(atMs !== undefined && { at: new Date(atMs).toISOString() }),
    }
  })
  return { ...history, points }
}

function seriesOf(
  points: readonly PointWithRuns[],
  quantity: Quantity,
  searches?: number,
): HistorySeries {
  const { id, title, unit, better } = quantity
  const spreads = points.map(({ runs }) => spreadOf(runs.flatMap((run) => run.values[id] ?? [])))
  const series = {
    id,
    title,
    unit,
    better,
    spreads,
    ...findSteps(points, spreads, quantity, searches),
  }
  if (spreads.some(({ median }) => median !== null)) return series
  const rough = spreadOf(points.at(-1)?.runs.flatMap((run) => run.rough?.[id] ?? []) ?? []).median
  return rough === null ? series : { ...series, rough }
}

/** The points of the last `count` commits, including those of their runs with uncommitted changes. */
function lastCommits(points: readonly PointWithRuns[], count: number): readonly PointWithRuns[] {
  const names = [...new Set(points.map(({ point }) => point.sha ?? point.label))].slice(-count)
  return points.filter(({ point }) => names.includes(point.sha ?? point.label))
}

function mostCommitsFirst(one: readonly HistoryRun[], other: readonly HistoryRun[]): number {
  const latest = (runs: readonly HistoryRun[]) =>
    runs
      .map(({ startedAt }) => startedAt)
      .sort()
      .at(-1)
  const isOlder = (latest(one) ?? '') < (latest(other) ?? '')
  return commitsIn(other) - commitsIn(one) || other.length - one.length || (isOlder ? 1 : -1)
}

function commitsIn(runs: readonly HistoryRun[]): number {
  return new Set(runs.map(({ id, commit }) => commit?.sha ?? id)).size
}

function otherGroup(shownRuns: readonly HistoryRun[], group: readonly HistoryRun[]): OtherGroup {
  const [here, there] = [shownRuns[0]?.circumstances, group[0]?.circumstances]
  return {
    runs: group.length,
    commits: commitsIn(group),
    run: group.at(-1)?.id ?? '',
    differences: differences(here ?? {}, there ?? {}),
  }
}
