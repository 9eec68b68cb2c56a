/**
 * The report of `history`: change points first, then a chart for each metric, then the commits. In the code, `steps`
 * are change points, `strays` are outliers and `circumstances` are the settings and environment of a run.
 */

import { nameOf } from '../compare/samples/sample-runs.ts'
import { costMetricNamed } from '../cost/metrics/cost-metrics.ts'
import {
  asideOf,
  asSentence,
  type Block,
  type ColumnOf,
  chartsOf,
  type Document,
  type Fact,
  type ListItem,
  listOf,
  numberColumn,
  part,
  presentOf,
  type ReportWarning,
  type Styled,
  type Table,
  tableOfItems,
  textColumn,
  unlessChartFails,
  warningsOf,
} from '../documents/document.ts'
import { besideHeadline } from '../documents/notes.ts'
import { plural } from '../formatting/format.ts'
import { changeText, extentText, levelText, rangeText } from '../formatting/metric-text.ts'
import { printableStrings } from '../formatting/printable.ts'
import { decide, headlineOf } from '../judgement/decide.ts'
import { circumstanceName, circumstanceText } from '../metrics/circumstances.ts'
import { assumptionsText } from '../metrics/latency/rtt-assumptions.ts'
import type { Decision } from '../records/decision.ts'
import type { History, HistoryPoint, HistorySeries, HistoryStep } from './history.ts'
import { historyChart } from './history-chart.ts'
import { historySentence, inOrder, overallBeyondSteps } from './history-headline.ts'
import { historyQuestion } from './history-question.ts'
import {
  bisectText,
  commonText,
  culpritText,
  differenceText,
  isGone,
  isSuite,
  namesText,
  stepText,
  titleOf,
  toned,
  withNamedPoints,
} from './history-text.ts'
import { outlierWarnings } from './history-warnings.ts'
import { isAbrupt, MARGIN } from './overall.ts'
import { seriesTable } from './series-table.ts'
import { sparkline } from './sparkline.ts'
import { POINTS_MIN } from './steps.ts'
import { clampOutliers } from './strays.ts'

const POINTS_SHORT = 15
/** A suite can have hundreds of series. Its table has them all, and --metric gives the chart of any. */
const CHARTS_MAX = 40
/**
 * Only this many groups of excluded runs are listed, most similar first. Runs that the user expected to be included are
 * most likely in those groups.
 */
const EXCLUDED_GROUPS_MAX = 3
/** The maximum width of a sparkline, which with its two labels fits the narrowest terminals in common use. */
const SPARK_COLUMNS = 56
/** A shorter series is listed instead, because a few blocks show nothing. */
const SPARK_POINTS_MIN = 8

export function historyDocument(untrustedHistory: History): Document {
  // File names and commit subjects also end up in chart data, so they are sanitized here.
  const history = withNamedPoints(printableStrings(untrustedHistory))
  const { series, order, circumstances, others: excludedGroups } = history
  const steps = series.flatMap((one) => [
    ...overallItems(history, one),
    ...one.steps.filter(isAbrupt).map((step) => stepItem(history, one, step)),
  ])
  const charts = inOrder(history)
    .filter(isChartable)
    .slice(0, CHARTS_MAX)
    .map((one) =>
      unlessChartFails(() => chartsOf([historyChart(history, one)], [seriesBlock(history, one)])),
    )
  // The headline states a single change in full, unless there is a command to run next.
  const listsSteps = !isSuite(history) && (order !== 'given' || steps.length > 1)
  const decision = history.decision ?? decideHistory(printableStrings(untrustedHistory))
  return {
    command: 'history',
    title: titleOf(history),
    verdict: headlineOf(decision),
    about: [commonText(history)],
    blocks: presentOf<Block>([
      listsSteps ? listOf(steps) : undefined,
      ...(isSuite(history)
        ? [seriesTable(history)]
        : [
            factsBlock(
              history,
              series.filter((one) => !isChartable(one)),
            ),
            ...charts,
          ]),
      asideOf(history.layout ? `${history.layout}.` : ''),
      warningsOf(shownWarnings(history).map((one) => besideHeadline(decision.sentence, one))),
      asideOf(scopeText(history)),
      part('detail', 'changes', 'Changes', [
        listsSteps ? undefined : listOf(steps),
        asideOf(negligibleChangesText(history)),
      ]),
      part('detail', 'series', 'Each series', isSuite(history) ? charts : []),
      part('detail', 'method', 'Method', [asideOf(assumptionsText(history))]),
      part('detail', 'points', order === 'given' ? 'Runs' : 'Commits', [
        pointTable({ ...history, series: series.slice(0, CHARTS_MAX) }),
      ]),
      order === 'given'
        ? undefined
        : part('reference', 'common', 'Settings shared by these runs', [
            { kind: 'facts', facts: factsOf(circumstances) },
          ]),
      part('detail', 'others', 'Excluded runs with other settings', [
        listOf(excludedGroups.slice(0, EXCLUDED_GROUPS_MAX).map(excludedGroupItem)),
        asideOf(moreExcludedText(excludedGroups.length - EXCLUDED_GROUPS_MAX)),
      ]),
    ]),
    note: 'Each point is the median of a commit’s runs. Change points are found with E-divisive. The interval of a change assumes that its position is correct.',
  }
}

/** The complete report names the outliers as its table does, and a summary only counts them. */
function shownWarnings(history: History): ReportWarning[] {
  const { length } = history.series.flatMap(visibleOutliers)
  const brief = length > 0 && { brief: `${plural(length, 'outlier')} ignored` }
  return history.warnings.map((one) =>
    one.code === 'strays' ? { ...one, ...outlierWarnings(history)[0], ...brief } : one,
  )
}

/** One line for what was not searched. If nothing was, the headline says so. */
function scopeText(history: History): string {
  const { series, points, warnings } = history
  const short = series.filter(
    ({ considered, steps }) => considered < POINTS_MIN && steps.length === 0,
  )
  const isSearched = short.length < series.length
  const items = [
    isSearched &&
      short.length > 0 &&
      `${namesText(short, 'and')} (fewer than ${POINTS_MIN} values)`,
    isSearched && points.some(({ dirty }) => dirty) && 'uncommitted changes (+)',
    warnings.some(({ code }) => code === 'off-line') &&
      'runs outside the first-parent history of HEAD',
  ].filter(Boolean)
  const gone = series.filter((one) => isGone(history, one))
  return [
    items.length > 0 && `Not judged: ${items.join(', ')}.`,
    gone.length > 0 && `Not in the last run: ${namesText(gone, 'and')}.`,
  ]
    .filter(Boolean)
    .join(' ')
}

/** The outliers that lie beyond the other values by the margin. The newest is named in the headline. */
function visibleOutliers({ spreads, strays, departure }: HistorySeries): number[] {
  const medians = spreads.map(({ median }) => median)
  const clamped = clampOutliers(medians, strays)
  return strays.filter(
    (at) =>
      at !== departure?.index && Math.abs((medians[at] ?? 0) / (clamped[at] ?? 0) - 1) > MARGIN,
  )
}

function factsOf(circumstances: History['circumstances']): Fact[] {
  return Object.entries(circumstances).map(([key, value]) => [
    circumstanceName(key),
    circumstanceText(key, value),
  ])
}

export function decideHistory(history: History): Decision {
  const named = withNamedPoints(history)
  return decide(historyQuestion(named), historySentence(named))
}

/** Lists the negligible changes in one sentence, so that they are not mistaken for relevant ones. Those that add up are not negligible. */
function negligibleChangesText({ points, series }: History): string {
  const entries = series
    .filter((one) => !overallBeyondSteps(one))
    .flatMap(({ id, title, unit, steps }) =>
      steps
        .filter(({ isSlight, isGradual }) => isSlight && !isGradual)
        .map(({ to, scale, change }) => {
          return `${nameOf({ id, title })} ${changeText({ scale, unit }, change)} at ${points[to]?.label ?? ''}`
        }),
    )
  return entries.length === 0 ? '' : `Within the margin or the noise: ${entries.join(', ')}.`
}

function overallItems({ points, order }: History, series: HistorySeries): ListItem[] {
  const overall = overallBeyondSteps(series)
  if (overall === undefined) return []
  const [first, last] = [points[overall.from], points[overall.to]]
  const canCompare = order === 'commits' && !first?.dirty && !last?.dirty
  const flag = costMetricNamed(series.id) ? ' --cost' : ''
  const command = `swimbench compare ${first?.label} ${last?.label}${flag}`
  return [
    {
      text: [
        { text: nameOf(series), look: 'strong' },
        ` since ${first?.label} `,
        toned(stepText(overall, series), overall, series),
      ],
      notes: canCompare
        ? [['To rule out a change in the machine: ', { text: command, look: 'code' }]]
        : [],
    },
  ]
}

function stepItem(history: History, series: HistorySeries, step: HistoryStep): ListItem {
  const point = history.points[step.to]
  const bisect = bisectText(history, series, step)
  return {
    text: [
      { text: nameOf(series), look: 'strong' },
      ` at ${point?.label ?? ''} `,
      toned(stepText(step, series), step, series),
    ],
    notes: presentOf([
      point?.subject ?? (point?.source || undefined),
      `${asSentence(culpritText(history, step))}.`,
      step.isReverted && 'This change was undone later.',
      step.alongside.length === 0 ? undefined : `Also changed: ${step.alongside.join(', ')}.`,
      bisect === undefined ? undefined : ['To investigate: ', { text: bisect, look: 'code' }],
    ]),
  }
}

/** A series needs at least two points to get a chart. */
function isChartable({ spreads }: HistorySeries): boolean {
  return spreads.filter(({ median }) => median !== null).length > 1
}

function factsBlock({ points }: History, series: readonly HistorySeries[]): Block | undefined {
  if (series.length === 0) return undefined
  const facts = series.map((one): Fact => {
    const { title, spreads, rough } = one
    if (rough !== undefined) {
      const value = `~${levelText(one, rough)} at ${points.at(-1)?.label}`
      return [title, `${value}; rough, so a history needs longer runs`]
    }
    const measuredPoint = spreads.find(({ median }) => median !== null)
    const text = measuredPoint && levelText(one, measuredPoint.median)
    return [title, text ?? 'no data: too few samples, or not measured']
  })
  return { kind: 'facts', facts }
}

/** The series as a sparkline from its first commit to its last, with marks at its change points. */
function seriesBlock({ points }: History, series: HistorySeries): Block {
  const { title, unit, spreads, steps, strays } = series
  const medians = spreads.map(({ median }) => median)
  if (points.length < SPARK_POINTS_MIN) {
    const notes = points.map(({ label, subject }, index) =>
      `${label}  ${levelText(series, medians[index] ?? null)}  ${subject ?? ''}`.trimEnd(),
    )
    return { kind: 'list', items: [{ text: [{ text: title, look: 'strong' }], notes }] }
  }
  const measuredMedians = medians.filter((value) => value !== null)
  const extent = extentText(
    unit,
    Math.min(...measuredMedians),
    Math.max(...measuredMedians),
    series.rateUnit,
  )
  const { line, marks } = sparkline(
    clampOutliers(medians, series.departure ? [] : strays),
    steps.filter(isAbrupt).map(({ to }) => to),
    SPARK_COLUMNS,
  )
  const first = points[0]?.label ?? ''
  const notes: Styled[] = [{ text: `${first} ${line} ${points.at(-1)?.label}`, look: 'code' }]
  if (marks !== '')
    notes.push({ text: `${' '.repeat(first.length)} ${marks}`, look: 'code', tone: 'attention' })
  return {
    kind: 'list',
    items: [{ text: [{ text: title, look: 'strong' }, `  ${extent}`], notes }],
  }
}

/** A row per commit or run, newest first. */
function pointTable({ order, points, series }: History): Table {
  const isInInputOrder = order === 'given'
  const count = series.length
  const metricColumns = series.flatMap((one, rank): ColumnOf<HistoryPoint>[] => {
    const median = numberColumn(nameOf(one), rank, (_, index) => {
      const step = one.steps.filter(isAbrupt).find(({ to }) => to === index)
      const text = levelText(one, one.spreads[index]?.median ?? null)
      return step ? toned(text, step, one) : text
    })
    const range = textColumn('range', 1 + count + rank, (_, index) => rangeText(one, index))
    return isInInputOrder ? [median] : [median, range]
  })
  const commitColumns: ColumnOf<HistoryPoint>[] = [
    numberColumn('runs', count, ({ runs }) => String(runs.length)),
    textColumn('date', 3 + 2 * count, ({ at }) => at?.slice(0, 10) ?? ''),
    { ...textColumn('subject', 2 + 2 * count, ({ subject }) => subject ?? ''), mayBeCut: true },
  ]
  const table = tableOfItems('Points', points, [
    textColumn(isInInputOrder ? 'run' : 'commit', 0, ({ label }) => label),
    ...metricColumns,
    ...(isInInputOrder ? [] : commitColumns),
  ])
  return { ...table, rows: table.rows.toReversed(), rowsShort: POINTS_SHORT }
}

function excludedGroupItem(group: History['others'][number]): ListItem {
  const { runs, commits, run } = group
  return {
    text: `${plural(runs, 'run')} of ${plural(commits, 'commit')}: ${differenceText(group)}`,
    notes: [{ text: `swimbench history --like ${run}`, look: 'code' }],
  }
}

function moreExcludedText(count: number): string {
  if (count <= 0) return ''
  const [kinds, differ] = count === 1 ? ['kind', 'differs'] : ['kinds', 'differ']
  return `${count} more ${kinds} of run ${differ} at least as much. Use --like RUN to select one.`
}
