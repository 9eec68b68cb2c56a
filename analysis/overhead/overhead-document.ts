/**
 * The report of `overhead`: a table per metric that compares every arm with its baselines. An arm is one way of
 * instrumenting the cluster, such as with spans or under strace.
 */

import {
  asideOf,
  type Cell,
  type Column,
  type Document,
  type Part,
  part,
  presentOf,
  warningsOf,
} from '../documents/document.ts'
import { formatDuration, formatDurationShort, formatPercent, plural } from '../formatting/format.ts'
import { isTooWide, TOO_FEW_RUNS } from '../formatting/metric-text.ts'
import type { InvalidRuns } from '../records/cpu-delay.ts'
import type { Environment } from '../records/environment.ts'
import type { Finding } from '../records/findings/finding.ts'
import type { RunRecord } from '../records/run-record.ts'
import {
  type ArmComparison,
  type ArmCost,
  OVERHEAD_METRICS,
  type OverheadMetric,
  type Ratio,
} from './arms.ts'

/** The result that `overhead --json` prints. */
export type Overhead = {
  readonly outcome: 'complete' | 'interrupted'
  readonly seed: number
  readonly nodes: number
  readonly rounds: number
  readonly runDurationS: number
  readonly preset: string
  readonly probeIntervalS: number
  readonly transport: string | null
  readonly commit: RunRecord['commit']
  readonly environment: Environment
  readonly arms: readonly (ArmCost & { readonly label: string })[]
  /** Arms that this machine cannot measure. */
  readonly skipped: readonly {
    readonly name: string
    readonly label: string
    readonly reason: string
    readonly advice: string
  }[]
  readonly invalidRuns?: InvalidRuns
  readonly warnings: readonly Finding[]
}

type MetricFormat = {
  readonly title: string
  readonly format: (value: number | null) => string
}
const METRIC_FORMATS: Readonly<Record<OverheadMetric, MetricFormat>> = {
  rttP50S: { title: 'RTT p50', format: formatDuration },
  rttP99S: { title: 'RTT p99', format: formatDuration },
  cpuCores: { title: 'CPU per agent', format: formatPercent },
}
const TRACERS: readonly string[] = ['strace', 'bpftrace']

export function overheadDocument(overhead: Overhead): Document {
  const { outcome, arms, skipped, warnings } = overhead
  const isTraced = arms.some(({ name }) => TRACERS.includes(name))
  return {
    command: 'overhead',
    title: 'Instrumentation overhead',
    ...(arms.filter(({ runs }) => runs.length > 0).length < 2 && {
      verdict: { tone: 'attention', word: 'Inconclusive', text: 'There are too few valid runs.' },
    }),
    ...(outcome === 'interrupted' && {
      verdict: { tone: 'attention', text: 'Interrupted before all rounds were finished.' },
    }),
    about: aboutOf(overhead),
    blocks: presentOf([
      ...OVERHEAD_METRICS.map((metric) => metricPart(overhead, metric)),
      asideOf(
        'Ratios are geometric means over rounds, with 95 % intervals; an interval containing 1 means no significant difference.',
      ),
      asideOf(isTraced ? 'CPU covers the agents only, not the tracing tool.' : ''),
      warningsOf([
        ...skipped.map(({ label, reason, advice }) => ({
          message: `${label} was skipped: ${reason}`,
          advice,
        })),
        ...warnings,
      ]),
    ]),
  }
}

function aboutOf(overhead: Overhead): string[] {
  const { nodes, rounds, runDurationS, probeIntervalS, transport, seed, commit } = overhead
  return [
    plural(nodes, 'agent'),
    `a probe every ${formatDurationShort(probeIntervalS)}`,
    `${plural(rounds, 'round')} of ${formatDurationShort(runDurationS)}`,
    `transport ${transport ?? 'unknown'}`,
    `seed ${seed}`,
    `Node ${overhead.environment.node}`,
    ...(commit === null
      ? []
      : [`commit ${commit.sha.slice(0, 8)}${commit.dirty ? ' with uncommitted changes' : ''}`]),
  ]
}

/** Returns undefined if no arm has the metric. The warnings explain why. */
function metricPart({ arms }: Overhead, metric: OverheadMetric): Part | undefined {
  if (arms.every(({ typical }) => typical[metric] === null)) return undefined
  const { title, format } = METRIC_FORMATS[metric]
  const labels = new Map(arms.map(({ name, label }) => [name, label]))
  const baselines = [...new Set(arms.flatMap((arm) => arm.comparisons.map((one) => one.baseline)))]
  const columns: Column[] = [
    { name: '', holds: 'text', rank: 0 },
    { name: 'typical', holds: 'number', rank: 0 },
    ...baselines.flatMap((baseline, index): Column[] => [
      { name: `× ${labels.get(baseline)}`, holds: 'number', rank: 2 * index },
      { name: '95 % interval', holds: 'text', rank: 2 * index + 1 },
    ]),
  ]
  const rows = arms.map(({ label, typical, comparisons }): Cell[] => [
    label,
    format(typical[metric]),
    ...baselines.flatMap((baseline) =>
      ratioCells(
        comparisons.find((one) => one.baseline === baseline),
        metric,
      ),
    ),
  ])
  return part('answer', metric, title, [{ kind: 'table', label: title, columns, rows }])
}

/** The ratio and its 95 % interval. The ratio is highlighted if the interval excludes 1. */
function ratioCells(comparison: ArmComparison | undefined, metric: OverheadMetric): Cell[] {
  if (comparison === undefined) return ['', '']
  const { ratio, interval }: Ratio = comparison[metric]
  if (ratio === null) return ['–', '']
  const text = ratioText(ratio)
  if (interval === null || isTooWide([interval[0] - 1, interval[1] - 1])) {
    return [text, { text: TOO_FEW_RUNS, look: 'quiet' }]
  }
  const [low, high] = interval
  const range = `${ratioText(low)} … ${ratioText(high)}`
  if (low > 1) return [{ text, tone: 'attention' }, range]
  return high < 1 ? [{ text, tone: 'good' }, range] : [text, { text: range, look: 'quiet' }]
}

function ratioText(ratio: number): string {
  return ratio.toFixed(ratio >= 10 ? 1 : ratio >= 2 ? 2 : 3)
}
