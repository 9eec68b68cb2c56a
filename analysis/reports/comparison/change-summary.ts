/** The significant changes that a comparison or bisection found, one line each, and their differential flame graph. */

import { formatBytes, formatDuration, formatNumber } from '../../formatting/format.ts'
import { changeIntervalText, changeText, metricText } from '../../formatting/metric-text.ts'
import { INSTRUCTIONS, MEMORY_GROWTH } from '../../metrics/changes/trial-changes.ts'
import type { ProfileDiff } from '../../metrics/profiles/diff-profiles.ts'
import type { Change, MetricComparison } from '../../records/comparison.ts'
import { type Block, type Fact, type Part, part } from '../document.ts'
import { diffSheetOf } from '../flamegraph/graph-sheet.ts'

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

/** Lists the changes, except failures, errors and the primary metrics, because the headline already states those. */
export function changeSummary(
  changes: readonly Change[] = [],
  metrics: readonly MetricComparison[] = [],
): Block | undefined {
  const metricOf = ({ kind, name }: Change): MetricComparison | undefined =>
    metrics.find(({ metric }) => kind === 'metric' && metric === name)
  const listedChanges = changes.filter(
    (change) =>
      change.kind !== 'failure' && change.kind !== 'error' && metricOf(change)?.role !== 'primary',
  )
  const lines = Map.groupBy(
    listedChanges,
    (change) => (metricOf(change) && STATISTIC.exec(change.name)?.[1]) ?? change,
  )
  const facts = [...lines.values()].flatMap((line): Fact[] => {
    const [change] = line
    if (change === undefined) return []
    const compared = line.flatMap((one) => metricOf(one) ?? [])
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
  const { kind, name, base, candidate, unit, per, caller, bytesEach } = change
  if (kind === 'metric' && name === MEMORY_GROWTH) return growthText(change)
  const format = unit === 'seconds' ? formatDuration : unit === 'bytes' ? wholeBytes : formatNumber
  const [from, to] = [base, candidate].map((value) => (value === 0 ? '0' : format(value)))
  const title = kind === 'metric' && name === INSTRUCTIONS ? 'instructions' : name
  const origin = caller === undefined ? '' : ` (called from ${caller})`
  const sizeNote =
    bytesEach === undefined
      ? ''
      : ` (${wholeBytes(bytesEach.base)} → ${wholeBytes(bytesEach.candidate)} each)`
  const period = per === undefined ? 'on average' : `per ${per === 'cycle' ? 'probe cycle' : per}`
  return `${title}${origin}: ${from} → ${to} ${period}${sizeNote}`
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
