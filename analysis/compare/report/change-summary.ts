/** The significant changes that a comparison or bisection found, one line each, and their differential flame graph. */

import { costMetricNamed } from '../../cost/metrics/cost-metrics.ts'
import { type Block, type Fact, type Part, part } from '../../documents/document.ts'
import { formatBytes, formatDuration, formatNumber } from '../../formatting/format.ts'
import { changeIntervalText, changeText, metricText } from '../../formatting/metric-text.ts'
import { timedNouns } from '../../metrics/latency/rtt-assumptions.ts'
import type { Change, MetricComparison, Row } from '../../records/comparison.ts'
import type { ProfileDiff } from '../../stacks/diff-profiles.ts'
import { diffSheetOf } from '../../stacks/graph/graph-sheet.ts'
import { INSTRUCTIONS, MEMORY_GROWTH } from '../changes/trial-changes.ts'

/** The label of each summary line, keyed by the kind of change or by the first part of a metric's id. */
const LABELS: Readonly<Record<string, string>> = {
  function: 'CPU',
  cpu: 'CPU',
  syscall: 'Syscalls',
  message: 'Messages',
  messages: 'Messages',
  traffic: 'Messages',
  memory: 'Memory',
  growth: 'Leaks',
  counter: 'Counters',
  updates: 'Updates',
  rtt: 'Latency',
  answer: 'Latency',
  lag: 'Latency',
  detection: 'Detection',
  news: 'Detection',
  falsePositives: 'Detection',
}
/** Matches metrics that are statistics of one distribution. They tend to change together, so they share a line. */
const STATISTIC = /^(rtt|answer|lag)\./

/** The changes other than failures, errors, costs and the primary metrics, which the verdict already states. */
export function secondaryChanges(
  changes: readonly Change[] = [],
  metrics: readonly MetricComparison[] = [],
): Change[] {
  return changes.filter(
    (change) =>
      change.kind !== 'failure' &&
      change.kind !== 'error' &&
      costMetricNamed(change.name) === undefined &&
      metricOf(change, metrics)?.role !== 'primary',
  )
}

function metricOf(
  { kind, name }: Change,
  metrics: readonly MetricComparison[],
): MetricComparison | undefined {
  return metrics.find(({ metric }) => kind === 'metric' && metric === name)
}

/** A change in a counter, or one that the untimed trials found. Those list only what is beyond their own margins. */
export function changeRow(change: Change): Row {
  const { kind, name, unit, base, candidate, verdict } = change
  return {
    id: name,
    name: `${subjectOf(change)} ${periodText(change)}`,
    unit,
    better: candidate > base === (verdict === 'regression') ? 'lower' : 'higher',
    scale: 'difference',
    base,
    candidate,
    change: candidate - base,
    interval: null,
    margin: 0,
    verdict,
    clause: changeSentence(change),
    nextStep:
      kind === 'function'
        ? "look at it in the report's flame graph"
        : 'check whether the commit intends that',
    isMinor: true,
  }
}

/** Names from the subject keep their case. */
function subjectOf({ kind, name, unit }: Change): string {
  const subjects: Partial<Record<Change['kind'], string>> = {
    function: `CPU in ${name}`,
    syscall: `calls of ${name}`,
    message: `${name} ${unit === 'bytes' ? 'traffic' : 'messages'}`,
    metric: name === MEMORY_GROWTH ? 'memory growth' : 'instructions',
  }
  return subjects[kind] ?? name
}

function changeSentence(change: Change): string {
  const { kind, name } = change
  if (kind === 'function') return `${name}${callerText(change)} ${cpuText(change)}`
  return `${subjectOf(change)} went from ${levelTexts(change).join(' to ')} ${periodText(change)}`
}

/** The function or system call that may explain a regression, as the object of "look at". */
export function suspectClause(change: Change): string {
  const { kind, name } = change
  if (kind === 'function') return `${name}${callerText(change)}, which ${cpuText(change)}`
  return `the calls of ${name}, which went from ${levelTexts(change).join(' to ')} ${periodText(change)}`
}

function cpuText(change: Change): string {
  const { base, candidate } = change
  const amount = `${formatDuration(Math.abs(candidate - base))} ${candidate > base ? 'more' : 'less'}`
  return `takes ${amount} CPU time ${periodText(change)}`
}

export function changeSummary(
  changes: readonly Change[] = [],
  metrics: readonly MetricComparison[] = [],
): Block | undefined {
  const lines = Map.groupBy(
    secondaryChanges(changes, metrics),
    (change) => (metricOf(change, metrics) && STATISTIC.exec(change.name)?.[1]) ?? change,
  )
  const facts = [...lines.values()].flatMap((line): Fact[] => {
    const [change] = line
    if (change === undefined) return []
    const compared = line.flatMap((one) => metricOf(one, metrics) ?? [])
    return [[labelOf(change), compared.length > 0 ? metricsText(compared) : trialText(change)]]
  })
  const byLabel = Map.groupBy(facts, ([label]) => label)
  return facts.length === 0 ? undefined : { kind: 'facts', facts: [...byLabel.values()].flat() }
}

export function flameGraphPart(diff: ProfileDiff | undefined): Part | undefined {
  return part('detail', 'flame-graph', 'Differential flame graph', [
    diff && { kind: 'graph', sheets: [diffSheetOf(diff)], inWords: [] },
  ])
}

function labelOf({ kind, name }: Change): string {
  const key = kind === 'metric' ? (name.split('.')[0] ?? '') : kind
  return Object.hasOwn(LABELS, key) ? (LABELS[key] ?? '') : 'Other'
}

function metricsText(metrics: readonly MetricComparison[]): string {
  const [first, ...others] = metrics
  if (first === undefined || others.length > 0) {
    const shortTitle = ({ title }: MetricComparison, at: number): string =>
      at === 0 ? title : (title.split(' ').at(-1) ?? '')
    return metrics
      .map((one, at) => `${shortTitle(one, at)} ${changeText(one, one.change)}`)
      .join(', ')
  }
  const { title, unit, baseLevel, candidateLevel, change, interval } = first
  const levels = `${metricText(unit, baseLevel)} → ${metricText(unit, candidateLevel)}`
  return `${title}: ${levels}, ${changeText(first, change)} (${changeIntervalText(first, interval)})`
}

/** Describes a change in a counter, or one that the untimed trials found. */
function trialText(change: Change): string {
  const { kind, name, bytesEach } = change
  if (kind === 'metric' && name === MEMORY_GROWTH) return growthText(change)
  const title = kind === 'metric' && name === INSTRUCTIONS ? 'instructions' : name
  const sizeNote =
    bytesEach === undefined
      ? ''
      : ` (${wholeBytes(bytesEach.base)} → ${wholeBytes(bytesEach.candidate)} each)`
  return `${title}${callerText(change)}: ${levelTexts(change).join(' → ')} ${periodText(change)}${sizeNote}`
}

function levelTexts({ base, candidate, unit }: Change): string[] {
  const format = unit === 'seconds' ? formatDuration : unit === 'bytes' ? wholeBytes : formatNumber
  return [base, candidate].map((value) => (value === 0 ? '0' : format(value)))
}

function callerText({ caller }: Change): string {
  return caller === undefined ? '' : ` (called from ${caller})`
}

function periodText(change: Change): string {
  const { per, stage } = change
  const period =
    per === undefined
      ? 'on average'
      : `per ${per === 'cycle' ? timedNouns(change).countedCycle : per}`
  return stage === 'updates' && per !== 'update' ? `${period} in the runs with updates` : period
}

function wholeBytes(bytes: number): string {
  return formatBytes(Math.round(bytes))
}

function growthText({ base, candidate }: Change): string {
  const rate = (bytes: number): string => `${wholeBytes(bytes)} per minute`
  const isFlat = (bytes: number): boolean => bytes < 0.02 * Math.max(base, candidate)
  const now = isFlat(candidate) ? 'flat' : `grows ${rate(candidate)}`
  return `${now}; ${isFlat(base) ? 'flat' : `grew ${rate(base)}`} before`
}
