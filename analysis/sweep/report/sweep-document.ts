/**
 * The report of a sweep: simulated or real runs of one configuration, or of several side by side.
 *
 * Some released names differ from the terms in the docs:
 * - `Survey` is a sweep, and a `point` is one of its configurations.
 * - `Wish` is the user's targets for `simulate --advise`.
 * - `figures` are metrics, and `lastVerdict` is the full detection time.
 * - `world` is the backend that ran the members, such as the simulator.
 */

import { reachChart } from '../../charts/update-charts.ts'
import type { Lead } from '../../documents/document.ts'
import {
  asideOf,
  asSentence,
  type Block,
  type Cell,
  type ColumnOf,
  chartsOf,
  type Document,
  numberColumn,
  part,
  presentOf,
  type Table,
  tableOf,
  tableOfItems,
  textColumn,
  unlessChartFails,
  warningsOf,
} from '../../documents/document.ts'
import { faultText } from '../../formatting/fault-text.ts'
import { ABSENT, formatDurationShort, plural } from '../../formatting/format.ts'
import { decide, headlineOf } from '../../judgement/decide.ts'
import { describeFailures, quoteOf } from '../../judgement/failures/run-failures.ts'
import { commonFindings } from '../../judgement/findings/common-findings.ts'
import { invalidRunWarnings } from '../../judgement/findings/invalid-runs.ts'
import { denyingIn } from '../../judgement/findings/use-of-run.ts'
import { updateWarnings } from '../../metrics/updates.ts'
import type { InvalidRuns } from '../../records/cpu-delay.ts'
import type { Decision } from '../../records/decision.ts'
import type { Finding } from '../../records/findings/finding.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { detectionOverRuns } from '../../run/charts/detection-chart.ts'
import { repeatText } from '../../run/report/run-verdict.ts'
import { libraryAdvice, type SearchState } from '../advising/library-advice.ts'
import type { Wish } from '../advising/wish.ts'
import { sweepQuestion } from '../judge-sweep.ts'
import { RUNS_FIGURES, type RunsFigureName } from '../repeated-runs.ts'
import { figureText } from '../runs-figure-text.ts'
import { type MeasuredPoint, measuredPoints, type SurveyPoint, soonest } from '../survey.ts'
import { capacityQuestion, detectionQuestion, UNCLEAR } from '../sweep-questions.ts'
import { type Capacity, capacities, capacityText, loadOf, tallyText } from '../update-capacity.ts'
import { adviceOf } from './advice.ts'
import { libraryAdviceReport } from './advice-library.ts'
import { detectionVsFalsePositivesChart } from './detection-vs-false-positives.ts'
import {
  COST_FIGURES,
  growthBlocks,
  growthVerdict,
  hasPeers,
  isLowerBound,
} from './sweep-growth.ts'
import { sweepSizesChart } from './sweep-sizes.ts'
import { sweptMetricChart } from './swept-metric.ts'

/** If a configuration name is longer than this (usually a command line), the name column may be truncated. */
const NAME_MAX = 40
/** The metrics of updates come first, so that the page of a sweep under load shows them without scrolling. */
const METRIC_NAMES = (Object.keys(RUNS_FIGURES) as RunsFigureName[]).sort(
  (one, other) => Number(other.startsWith('update')) - Number(one.startsWith('update')),
)
/** The metrics that a narrow terminal keeps, most important first. */
const BY_PRIORITY: readonly RunsFigureName[] = ['lastVerdict', 'falseDeaths', 'falseSuspicions']
/** The same for a sweep with updates. */
const BY_PRIORITY_UNDER_LOAD: readonly RunsFigureName[] = [
  'updateLatency',
  'updatesMissed',
  'updateLatencyP99',
  'updatesIncomplete',
  'updateFull',
  'updateBytes',
]
/**
 * The column rank of IP traffic in simulated sweeps. Traffic is the main cost of a library's settings, so a narrow
 * terminal keeps it in preference to everything but the full detection time and the rate of false deaths.
 */
const SIMULATED_TRAFFIC_RANK = 1.5

type Sweep = {
  readonly command: 'simulate' | 'compare'
  readonly id: string
  readonly points: readonly SurveyPoint[]
  /** The command's arguments. */
  readonly args?: readonly string[]
  /** The user's targets for detection time and false deaths, if the sweep searched for settings. */
  readonly wish?: Wish | undefined
  /** The state of the search, if it was for a library's settings rather than the built-in agent's. */
  readonly search?: SearchState | undefined
  /** Number of planned runs, if the sweep was interrupted. */
  readonly planned?: number | undefined
  /** Implementations that could not be installed or built. */
  readonly skipped?: readonly { readonly side: string; readonly reason: string }[]
  readonly invalidRuns?: InvalidRuns
  /** Why trials failed in all their attempts. Known only to the command that made them. */
  readonly problems?: readonly string[]
  /** Stored when the sweep ended. */
  readonly decision?: Decision | undefined
}

/** A sweep that has no lead and no failure gets no headline. */
export function decidedSurvey(sweep: Sweep): { document: Document; decision: Decision } {
  const { lead, ...report } = sweepReport(sweep)
  const decision = sweep.decision ?? decideSweep(lead, sweep)
  const failures = sweep.points.flatMap((point) => point.failures ?? [])
  const more =
    failures.length > 0 ? { quote: quoteOf(failures) } : lead?.word && { word: lead.word }
  const hasHeadline = lead !== undefined || failures.length > 0
  const verdict = hasHeadline && { verdict: { ...headlineOf(decision), ...more } }
  return { document: { ...report, ...verdict }, decision }
}

type SweepReport = Omit<Document, 'verdict'> & { readonly lead: Lead | undefined }

function sweepReport(sweep: Sweep): SweepReport {
  const points = measuredPoints(sweep.points)
  const records = points.flatMap((point) => point.records)
  const invalid = invalidWarnings(sweep)
  if (records[0] === undefined) {
    const lead = { question: UNCLEAR, word: 'Inconclusive', text: 'No run was valid.' }
    const blocks = presentOf([warningsOf(invalid)])
    return { command: sweep.command, title: 'no valid runs', lead, about: [sweep.id], blocks }
  }
  if (sweep.wish && sweep.search)
    return libraryAdviceDocument(sweep, sweep.wish, sweep.search, records)
  const { config, seed, environment, world } = records[0]
  // The title lists only the settings that all runs share. Settings that differ appear in the configuration names.
  const isSameInAllRuns = (settingOf: (record: RunRecord) => unknown) =>
    new Set(records.map(settingOf)).size === 1
  const hasOneSize = isSameInAllRuns((record) => record.config.nodes)
  const figures = metricBlocks(points, sweep.points.length)
  const isSimulated = world === 'simulated'
  const advice = sweep.wish && adviceOf(points, sweep.wish, sweep)
  const skipped = (sweep.skipped ?? []).map(
    ({ side, reason }): Finding => ({
      code: 'side-unavailable',
      message: `${side} was skipped: ${reason}`,
      advice: `When it is available: swimbench compare --resume ${sweep.id}`,
    }),
  )
  const titleParts = [
    ...(records[0].simulation || (hasPeers(points) && isSameInAllRuns(subjectText))
      ? [subjectText(records[0])]
      : []),
    `${plural(records.length, isSimulated ? 'simulated run' : 'run')} of ${hasOneSize ? plural(config.nodes, 'member') : 'clusters'}${hasPeers(points) ? ' among scripted peers' : ''}`,
    ...(isSameInAllRuns((record) => record.config.scenario) ? [config.scenario] : []),
    ...(isSameInAllRuns((record) => record.config.requestedDurationS)
      ? [formatDurationShort(config.requestedDurationS)]
      : []),
    ...(config.preset !== null && isSameInAllRuns((record) => record.config.preset)
      ? [`preset ${config.preset}`]
      : []),
  ]
  return {
    command: sweep.command,
    title: titleParts.join(', '),
    lead: advice ? advice.verdict : leadingResult(points),
    about: [
      `seeds from ${seed}${repeatText(records[0])}`,
      sweep.id,
      ...(records.some(({ parallel }) => parallel)
        ? ['parallel runs: RTT and CPU not measured']
        : []),
    ],
    blocks: presentOf([
      ...(advice?.blocks ?? []),
      ...(advice ? [part('detail', 'figures', 'All metrics', figures)] : figures),
      interruptionWarning(records.length, sweep),
      thresholdTable(records),
      warningsOf([...skipped, ...invalid, ...distinctWarnings(records)]),
      ...chartParts(points, advice === undefined),
    ]),
    note: `Written by swimbench ${environment.swimbench}. Means over runs${isSimulated ? ', on virtual time' : ''}; rates are per 1,000 member-hours.`,
  }
}

/** The report of a sweep that searched for a library's settings (`simulate SUBJECT --advise`). */
function libraryAdviceDocument(
  sweep: Sweep,
  wish: Wish,
  search: SearchState,
  records: readonly RunRecord[],
): SweepReport {
  const { id, points } = sweep
  const [first] = records as [RunRecord]
  const advice = libraryAdvice(points, wish, search)
  const { verdict, blocks } = libraryAdviceReport(advice, wish, { id, ...search })
  // Faults that affect all members from the start, such as packet loss, are named in the title.
  const conditions = (first.faults ?? [])
    .filter(({ from, to, startedAtS }) => from === null && to === null && startedAtS <= 0)
    .map((fault) => faultText(fault).replace(/: all$/, ''))
  // If settings are recommended, show only the warnings from their runs. Warnings from the runs of rejected settings do
  // not apply to the recommendation. Without a recommendation, show the warnings from all runs.
  const runWarnings = distinctWarnings(advice.advised?.records ?? records)
  return {
    command: 'simulate',
    title: [
      `settings for ${subjectText(first)}`,
      plural(first.config.nodes, 'member'),
      first.config.scenario,
      ...conditions,
    ].join(', '),
    lead: verdict,
    about: [
      plural(records.length, 'simulated run'),
      `seeds from ${first.seed}${repeatText(first)}`,
      id,
    ],
    blocks: presentOf([...blocks, warningsOf(runWarnings)]),
    note: `Written by swimbench ${first.environment.swimbench}. The library's own code ran on virtual time. A false death is a healthy member declared dead; rates are for the whole cluster.`,
  }
}

function subjectText({ implementation }: RunRecord): string {
  return presentOf([implementation?.name, implementation?.version ?? undefined]).join(' ')
}

/** The metric tables of a sweep that is still in progress. At least one configuration must have a run. */
export function surveyFigures(points: readonly SurveyPoint[]): readonly Block[] {
  return presentOf(metricBlocks(measuredPoints(points), points.length))
}

/** `planned` is the number of configurations, including those that have no runs yet. */
function metricBlocks(points: readonly MeasuredPoint[], planned: number): (Block | undefined)[] {
  const [first] = points as [MeasuredPoint, ...MeasuredPoint[]]
  if (planned === 1) return [metricTable(first)]
  if (hasPeers(points)) return growthBlocks(points)
  // Under load, the updates take the room of the false positives in a terminal. The page's footnote gives the unit.
  const caption = 'False positive rates (suspected, declared dead) are per 1,000 member-hours.'
  return [pointTable(points), asideOf(points.some(loadOf) ? '' : caption)]
}

/** Warns about invalid runs, and names the configurations that have no valid run and so appear in no table. */
function invalidWarnings({ id, points, skipped = [], invalidRuns }: Sweep): Finding[] {
  const counts = invalidRunWarnings(invalidRuns)
  const missing = points
    .filter(({ side, records }) => !records[0] && !skipped.some((one) => one.side === side))
    .map(pointName)
  if (counts.length === 0 || missing.length === 0) return counts
  const advice = `When the cause is fixed: swimbench compare --resume ${id}`
  return [
    ...counts,
    { code: 'no-valid-run', message: `no valid run of ${missing.join(', ')}`, advice },
  ]
}

function interruptionWarning(runs: number, { planned, command, id }: Sweep): Block | undefined {
  if (planned === undefined || planned <= runs) return undefined
  const message = `interrupted: ${runs} of ${plural(planned, 'run')} are finished. To continue: swimbench ${command} --resume ${id}`
  return warningsOf([{ message, advice: null }])
}

/**
 * Adds to the `lead` what any sweep must show. Members that exited or hung come first, because their runs appear in no
 * table.
 */
function decideSweep(lead: Lead | undefined, sweep: Sweep): Decision {
  const { points, planned, problems = [] } = sweep
  const failing = points.flatMap((point) =>
    point.failures ? { name: pointName(point), count: point.failures } : [],
  )
  const records = points.flatMap((point) => point.records)
  const missed = records.filter(({ thresholds }) => thresholds.some(({ isMet }) => !isMet)).length
  const isInterrupted = planned !== undefined && records.length < planned
  // A search for settings plans more configurations than it needs, and an interruption is named by itself.
  const needed = sweep.wish || isInterrupted ? [] : points
  const doubts = commonFindings(records.map((record) => denyingIn(record, 'sweep')))
  const facts = {
    hasDoubtfulRuns: doubts.length > 0,
    unmeasured: needed.filter((point) => point.records.length === 0).map(pointName),
    usableRuns: records.length,
    failures: failing.map(({ count }) => count),
    hasLostTrial: problems.length > 0,
    hasMissedThreshold: missed > 0,
    isInterrupted,
  }
  const sentence = presentOf([
    ...failing.map(({ name, count }) => describeFailures(count, `“${name}”`)),
    missed > 0 ? `${plural(missed, 'run')} missed a threshold` : undefined,
    ...doubts.map(({ message }) => asSentence(message)),
    lead?.text,
  ]).join('. ')
  return decide(sweepQuestion(facts, lead?.question), sentence)
}

function pointName({ side, settings }: Pick<SurveyPoint, 'side' | 'settings'>): string {
  return [side, ...Object.entries(settings).flat()].join(' ')
}

/** The headline of a sweep without targets: the update rate that was carried, and which configuration detects crashes fastest. */
function leadingResult(points: readonly MeasuredPoint[]): Lead | undefined {
  if (hasPeers(points)) return growthVerdict(points)
  const fastest = points.length > 1 ? soonest(points) : undefined
  const found = capacities(points)
  if (found.length === 0)
    return fastest && { question: detectionQuestion(points, fastest.isBetter), text: fastest.text }
  const isRateSwept = points.some(({ settings }) => 'updates' in settings)
  const named = (one: Capacity): string =>
    found.length > 1 ? `“${pointName(one)}” ${capacityText(one)}` : asSentence(capacityText(one))
  const texts = found.length > 1 && !isRateSwept ? [tallyText(found)] : found.map(named)
  return {
    question: capacityQuestion(points, found, fastest?.isBetter === false),
    text: presentOf([...texts, fastest?.text]).join('. '),
  }
}

function metricTable({ figures }: MeasuredPoint): Table | undefined {
  const rows = Object.values(figures).map((figure) => {
    const { mean, interval, expected } = figureText(figure)
    return [figure.name, mean, interval, expected]
  })
  const columns = ['', 'mean', '95 % interval', 'theory']
  const look = { texts: [0, 2, 3], ranks: [0, 0, 1, 2] }
  return tableOf('Metrics over all runs', { columns, rows }, look)
}

/** A row per configuration, and a column for each metric that any of them has. */
function pointTable(points: readonly MeasuredPoint[]): Table {
  // Prefer IP traffic to the counts of decoded messages: only IP traffic is counted alike for all implementations.
  const redundantMetrics = points.every(({ figures }) => figures.ipBytes)
    ? ['messages', 'bytes']
    : []
  const metricNames = METRIC_NAMES.filter(
    (name) => !redundantMetrics.includes(name) && points.some(({ figures }) => figures[name]),
  )
  const isLoaded = points.some(loadOf)
  const byPriority = isLoaded ? BY_PRIORITY_UNDER_LOAD : BY_PRIORITY
  const rankOf = (name: RunsFigureName) => {
    const priority = byPriority.indexOf(name)
    return priority === -1 ? byPriority.length + 1 : priority
  }
  const hasCrashes = points.some(({ crashes }) => crashes > 0)
  const isSimulated = points.every(({ records }) => records[0]?.world === 'simulated')
  const metricColumns = metricNames.flatMap((name): ColumnOf<MeasuredPoint>[] => {
    const short = points.flatMap(({ figures }) => figures[name]?.short ?? [])[0] ?? ''
    const rank =
      isSimulated && !isLoaded && name === 'ipBytes' ? SIMULATED_TRAFFIC_RANK : rankOf(name)
    return [
      numberColumn(short, rank, ({ figures: { [name]: figure } }) =>
        figure ? { text: figureText(figure).mean, sortBy: figure.mean } : ABSENT,
      ),
      // A narrow terminal drops the interval of a rate before the rate itself.
      textColumn('95 % CI', 2 * rankOf(name) + (isLoaded ? 6 : 0), ({ figures }) =>
        figures[name] ? figureText(figures[name]).interval : ABSENT,
      ),
    ]
  })
  const missed = (point: MeasuredPoint) => `${point.missed} of ${point.crashes}`
  const saturated = (point: MeasuredPoint) =>
    `${loadOf(point)?.saturatedRuns ?? 0} of ${point.records.length}`
  const mayBeCut = points.some(({ name }) => name.length > NAME_MAX)
  const table = tableOfItems('Metrics by configuration', points, [
    { ...textColumn('', 0, ({ name }) => name), mayBeCut },
    ...(hasCrashes ? [numberColumn('missed', byPriority.length, missed)] : []),
    ...(isLoaded ? [numberColumn('saturated', 0, saturated)] : []),
    ...metricColumns,
  ])
  return { ...table, isSortable: true }
}

/**
 * The overview charts and, if `isSwept`, a section of charts per flag. `isSwept` means that all combinations of flag
 * values were run, so the effect of one flag can be plotted. That does not hold for a search for settings.
 */
function chartParts(points: readonly MeasuredPoint[], isSwept: boolean): (Block | undefined)[] {
  const flags = isSwept ? new Set(points.flatMap(({ settings }) => Object.keys(settings))) : []
  const overview = () => [
    points.length > 1
      ? detectionVsFalsePositivesChart(points)
      : detectionOverRuns(points.flatMap(({ records }) => records)),
    sweepSizesChart(points),
    reachChart(
      points.flatMap(({ name, records: [first] }) =>
        first?.updates ? { name, updates: first.updates } : [],
      ),
    ),
  ]
  const charted = hasPeers(points) ? COST_FIGURES : METRIC_NAMES
  // A chart would draw a lower bound as if it were the value.
  const exact = (name: RunsFigureName) => points.filter((point) => !isLowerBound(point, name))
  const byFlag = (flag: string) => charted.map((name) => sweptMetricChart(exact(name), flag, name))
  return [
    unlessChartFails(() => chartsOf(overview(), [])),
    ...[...flags].map((flag) =>
      part('detail', `by-${flag}`, `By ${flag}`, [
        unlessChartFails(() => chartsOf(byFlag(flag), [])),
      ]),
    ),
  ]
}

/** The number of runs that met each threshold. Returns undefined without thresholds. */
function thresholdTable(records: readonly RunRecord[]): Table | undefined {
  const byText = Map.groupBy(
    records.flatMap(({ thresholds }) => thresholds),
    ({ text }) => text,
  )
  const rows = [...byText].map(([text, results]): Cell[] => {
    const met = results.filter(({ isMet }) => isMet).length
    const tone = met === results.length ? 'good' : 'bad'
    return [text, { text: `${met} of ${plural(results.length, 'run')}`, tone }]
  })
  return tableOf('Thresholds', { columns: ['threshold', 'met by'], rows }, { texts: [0, 1] })
}

/** Warnings that only restate the metrics in the tables. */
const REDUNDANT_WARNINGS: ReadonlySet<string> = new Set([
  'false-positives',
  'updates-saturated',
  'updates-missed',
])

/** Lists each kind of warning once, with the number of runs that had it. */
function distinctWarnings(records: readonly RunRecord[]) {
  const runWarnings = records.flatMap((record) =>
    [...record.warnings, ...updateWarnings(record)].map((one) => ({ ...one, id: record.id })),
  )
  return [...Map.groupBy(runWarnings, ({ code }) => code)].flatMap(([code, occurrences]) => {
    const [first] = occurrences
    if (first === undefined || REDUNDANT_WARNINGS.has(code)) return []
    const runs = new Set(occurrences.map(({ id }) => id)).size
    const { message, advice } = first
    return { code, message: runs === 1 ? message : `${message} (in ${runs} runs)`, advice }
  })
}
