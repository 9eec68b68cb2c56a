/** The report of a run: the verdict, the headline metrics and warnings, then the details. */

import {
  asideOf,
  type Block,
  chartsOf,
  type Document,
  type Link,
  linksOf,
  part,
  presentOf,
  type ReportWarning,
  textOf,
  unlessChartFails,
  warningsOf,
} from '../../documents/document.ts'
import { besideHeadline } from '../../documents/notes.ts'
import { formatDuration } from '../../formatting/format.ts'
import { assessRun, findingOf } from '../../judgement/findings/assess-run.ts'
import { isFromCycles } from '../../metrics/catalogue.ts'
import { omitsJoins, reportedStates } from '../../metrics/detection/reported-states.ts'
import { assumptionsText, timedNouns } from '../../metrics/latency/rtt-assumptions.ts'
import { MEMBER_COST_CHARTS } from '../../peers/cost-charts.ts'
import { costTable, slowAcksPart } from '../../peers/cost-numbers.ts'
import { warningsBesidePace } from '../../peers/pace-verdict.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { RunTables } from '../../records/run-tables.ts'
import { runCharts } from '../charts/run-charts.ts'
import { agentTable } from './agent-table.ts'
import { bareRttText } from './bare-rtt-text.ts'
import { detectionTableBlocks, falsePositiveBlocks, timedLineFacts } from './detection-blocks.ts'
import { areExchangesTelling, exchangeBlocks } from './exchange-blocks.ts'
import { headlineGroups, headlineNumbers } from './headline-numbers.ts'
import { hostsPart } from './hosts-part.ts'
import { latencyTable } from './latency-table.ts'
import { nextStep } from './lead-text.ts'
import { loadFacts } from './load-facts.ts'
import { counterPart, errorsPart, expectedCrashesText } from './member-parts.ts'
import { answerTimeText, disseminationPart, trafficTable } from './packet-statistics.ts'
import { probeFacts, segmentBlocks } from './rtt-blocks.ts'
import { configFacts, environmentFacts } from './run-facts.ts'
import { otherNumbers } from './run-numbers.ts'
import { repeatText, runVerdict, subjectOf } from './run-verdict.ts'
import { causeAdvice, leadingCauses } from './slow-cause-text.ts'
import { slowCycles } from './slow-cycles.ts'
import { thresholdTable } from './threshold-table.ts'
import { typicalBlocks } from './typical-blocks.ts'
import { updatesPart } from './update-blocks.ts'

/** Optional data beyond the record. Charts are drawn for the data provided. */
type RunParts = Pick<RunTables, 'probes' | 'changes'> & {
  /** Links to the run's files. */
  readonly links?: readonly Link[]
  /** The parts of other features, which a caller loads only for a run that needs them. */
  readonly diagnosis?: readonly Block[] | undefined
  readonly syscalls?: readonly Block[] | undefined
}

const SIDE_BY_SIDE_CHARTS: readonly string[] = ['rtt-cumulative', 'rtt-tail', 'rolling-jitter']

/** Whether the run had faults or false positives, and its state changes are available. */
export function needsDiagnosis(
  { accusations, faults }: RunRecord,
  { changes = [] }: RunTables,
): boolean {
  return accusations.length + faults.length > 0 && changes.length > 0
}

export function runDocument(record: RunRecord, parts: RunParts = {}): Document {
  const { probes, changes = [], links = [], diagnosis = [], syscalls } = parts
  const built = unlessChartFails(() => runCharts(record, probes, changes))
  const charts = Array.isArray(built) ? built : []
  const agents = agentTable(record.perAgent, timedNouns(record))
  const mainCharts = mainChartIds(record)
    .flatMap((main) => charts.filter(({ id }) => id === main))
    .slice(0, record.peers ? undefined : 2)
  const chartsWithId = (...ids: readonly string[]) =>
    charts.filter((chart) => ids.includes(chart.id) && !mainCharts.includes(chart))
  const detection = part('detail', 'detection-and-accusations', 'Failure detection', [
    chartsOf(chartsWithId('detection')),
    ...(charts.some(({ id }) => id === 'detection') ? detectionTableBlocks(record) : []),
    ...diagnosis,
    ...falsePositiveBlocks(record),
    disseminationPart(record),
  ])
  const verdict = runVerdict(record)
  const headline = headlineNumbers(record)
  const updates = updatesPart(record)
  const slowest = slowCycles(record)
  const hasCrashes = record.detection.length > 0
  const showsRtt = headlineGroups(record).includes('rtt')
  const isSteady = record.faults.length === 0
  const showsExchanges = showsRtt && isSteady && areExchangesTelling(record)
  // After a crash the slowest probes are those to the dead member, which need no explanation.
  const slowText = hasCrashes ? undefined : textOf(leadingCauses(record), causeAdvice(record))
  const latency = part('detail', 'latency', 'Round-trip time', [
    chartsOf(chartsWithId('rtt-distribution')),
    chartsOf(chartsWithId('rtt-over-time')),
    chartsOf(chartsWithId(...SIDE_BY_SIDE_CHARTS)),
    latencyTable(record),
    textOf(bareRttText(record)),
    textOf(answerTimeText(record)),
    probeFacts(record),
  ])
  const blocks: (Block | undefined)[] = [
    costTable(record),
    ...(showsRtt ? typicalBlocks(record) : []),
    showsRtt ? slowText : undefined,
    { kind: 'numbers', numbers: headline },
    ...(showsExchanges ? exchangeBlocks(record) : []),
    timedLineFacts(record),
    thresholdTable(record),
    thresholdAssumptions(record),
    showsRtt ? undefined : slowText,
    textOf(expectedCrashesText(record)),
    warningsOf(runWarnings(record, verdict.text)),
    nextStep(record),
    errorsPart(record),
    Array.isArray(built) ? undefined : built,
    chartsOf(mainCharts.slice(0, 1)),
    updates && { ...updates, isOpen: true },
    // Without faults, the slowest probes are the first thing to explain. Otherwise they mostly show the faults.
    isSteady && slowest ? { ...slowest, isOpen: true } : undefined,
    ...mainCharts.slice(1).map((chart) => chartsOf([chart])),
    isSteady ? latency : undefined,
    part('detail', 'exchanges', 'Exchanges', [
      ...(showsExchanges ? [] : exchangeBlocks(record)),
      chartsOf(chartsWithId('member-links')),
    ]),
    hasCrashes ? detection : undefined,
    part('detail', 'views', 'Membership views', [
      chartsOf(chartsWithId('cluster-size', 'member-views')),
    ]),
    part('detail', 'besides', 'Other metrics', [
      { kind: 'numbers', numbers: otherNumbers(record, headlineGroups(record)) },
    ]),
    isSteady ? undefined : latency,
    part('detail', 'where-it-goes', 'RTT breakdown', [
      chartsOf(chartsWithId('segments'), segmentBlocks(record)),
    ]),
    hasCrashes ? undefined : detection,
    hostsPart(record, probes),
    isSteady ? undefined : slowest && { ...slowest, isOpen: !hasCrashes },
    slowAcksPart(record),
    part('detail', 'load', 'Message load and resource use', [
      chartsOf(chartsWithId('message-load', 'resources')),
      { kind: 'facts', facts: loadFacts(record) },
      trafficTable(record),
    ]),
    counterPart(record),
    syscalls && part('detail', 'syscalls', 'System calls', syscalls),
    part('detail', 'agents', agents.label, [agents]),
    part('reference', 'environment', 'Environment', [
      { kind: 'facts', facts: environmentFacts(record) },
    ]),
    part('reference', 'configuration', 'Configuration', [
      { kind: 'facts', facts: configFacts(record) },
    ]),
    part('detail', 'files', 'Files', [linksOf(links)]),
  ]
  return {
    command: 'run',
    title: subjectOf(record),
    verdict,
    about: aboutOf(record),
    blocks: presentOf(blocks),
    foldsDetails: true,
    note: `Written by swimbench ${record.environment.swimbench}. Durations use CLOCK_MONOTONIC. Percentiles have distribution-free 95 % confidence intervals, which apply to this run only.`,
  }
}

function runWarnings(record: RunRecord, headline: string): ReportWarning[] {
  return [...warningsBesidePace(record), ...assessRun(record, ['short-run'])].map((warning) => {
    const { message } =
      (warning.code === 'cycles-skipped' && findingOf(record, 'many-cycles-skipped')) || warning
    return besideHeadline(headline, warning, message)
  })
}

/** The RTT's numbers state its assumptions, but a threshold can show an RTT in a summary that lacks them. */
function thresholdAssumptions(record: RunRecord): Block | undefined {
  const isShown = record.thresholds.some(({ metric }) => isFromCycles(metric))
  const isStated = headlineGroups(record).includes('rtt')
  return asideOf(isShown && !isStated ? assumptionsText(record) : '')
}

/** The page opens with the first two of these that the run has, or with all among peers. With updates, it opens with their part instead. */
function mainChartIds({ updates, faults, peers }: RunRecord): readonly string[] {
  if (peers !== undefined) return MEMBER_COST_CHARTS
  if (updates !== undefined) return []
  return faults.length === 0
    ? ['rtt-distribution', 'rtt-over-time', 'member-views']
    : ['detection', 'member-views', 'rtt-over-time']
}

function convergenceOf(record: RunRecord): string[] {
  const { convergenceS, world } = record
  if (convergenceS !== null) return [`converged in ${formatDuration(convergenceS)}`]
  const isKnown = reportedStates(record).membership && !omitsJoins(record)
  return world === 'simulated' || !isKnown ? [] : ['never converged']
}

function aboutOf(record: RunRecord): string[] {
  const { id, startedAt, seed, commit, measuredUnder, environment } = record
  return [
    id,
    `started ${startedAt.slice(0, 16).replace('T', ' ')} UTC`,
    `seed ${seed}${repeatText(record)}`,
    ...convergenceOf(record),
    ...(record.parallel ? ['parallel run: RTT and CPU not measured'] : []),
    // Spans and the version of Node say nothing about another implementation.
    ...(record.implementation.name === 'swimbench'
      ? [measuredUnder.spans ? 'spans on' : 'spans off', `Node ${environment.node}`]
      : []),
    ...(measuredUnder.realtime ? ['real-time priority'] : []),
    ...(commit === null
      ? []
      : [`commit ${commit.sha.slice(0, 8)}${commit.dirty ? ' (dirty)' : ''}`]),
  ]
}
