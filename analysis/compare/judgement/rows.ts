/**
 * Everything that a comparison measured, as one list of rows. The answer, the headline and the table all read it.
 * Counters and untimed trials have hundreds of values, so they list only their changes, and each of those is a row,
 * unless it is only a note (`weigh-trials.ts`).
 */
import { type CostCell, cellsOf, leadingCell } from '../../cost/judgement/cost-cells.ts'
import { costMetricId } from '../../cost/metrics/cost-metrics.ts'
import { costRow } from '../../cost/report/cost-row.ts'
import { changeClause } from '../../formatting/metric-text.ts'
import { isChange } from '../../judgement/rule.ts'
import type { Change, Comparison, MetricComparison, Row } from '../../records/comparison.ts'
import type { CostPhaseName } from '../../records/cost.ts'
import { MEMORY_GROWTH } from '../changes/trial-changes.ts'
import { countsForVerdict } from '../metrics/compare-sides.ts'
import { isSuite, worstFirst as seriesByRank } from '../metrics/series-rules.ts'
import { changeRow, isTime, secondaryChanges } from '../report/change-summary.ts'
import { isRequiredMetric } from '../sections/checks.ts'
import { outweighsMedian } from '../tail/tail-row.ts'
import { isCostAlone } from './comparison.ts'

/**
 * Among rows with the same verdict, the earlier role leads. A `main` row is a metric that the question is about, or the
 * leading count. What the cluster does or leaks (`behaviour`) matters more than what it costs. A member's `total` CPU time
 * says how large a cost is, and the time of a `function` or system call where it is.
 */
const ROLES = [
  'main',
  'extra',
  'primary',
  'behaviour',
  'total',
  'function',
  'count',
  'other',
  'incidental',
] as const

export type RankedRow = Row & { readonly role: (typeof ROLES)[number] }

const BEHAVIOUR = /^(?:detection|falsePositives|probes|growth)\.|^updates\.(?:missed|incomplete)$/
export const CPU_METRIC = 'cpu.perAgent'
/** An idle member uses thousandths of a core, which read better as a percentage. */
export const CPU_WORDING = { title: "a member's CPU use", unit: 'share' } as const
/** The phases that the summary shows even if they are unchanged. */
const KEY_PHASES: Readonly<Record<'alone' | 'besideTimings', readonly CostPhaseName[]>> = {
  alone: ['idle', 'sync', 'updates', 'turnover'],
  besideTimings: ['idle'],
}

/** The worst first. */
export function rowsOf(comparison: Comparison): RankedRow[] {
  const { metrics = [], extraRows = [], isIdentical } = comparison
  if (isIdentical) return []
  if (metrics[0]?.series) return seriesByRank(metrics).map((one) => metricRow(one, comparison))
  const measured = [
    ...countedRows(comparison),
    ...metrics.map((one) => metricRow(one, comparison)),
    ...extraRows.map((row): RankedRow => ({ ...row, role: 'extra' })),
  ]
  const traced = secondaryChanges(comparison)
    .filter(({ isNote }) => !isNote)
    .map((one): RankedRow => ({ ...changeRow(one), role: tracedRole(one) }))
  const rows = [...measured, ...traced].filter((row) => !repeatsKind(row, extraRows))
  return withLargestFirst(rows.toSorted(worstFirst), comparison)
}

/** Unless the user has named the metrics, the CPU time goes before the RTT if it has changed more. */
function withLargestFirst(rows: RankedRow[], { options, sections }: Comparison): RankedRow[] {
  const [first] = rows
  if (first?.id !== 'rtt.p50' || !isChange(first.verdict)) return rows
  if (options.bounded === undefined || sections !== undefined) return rows
  const total = rows.find(({ role, verdict }) => role === 'total' && verdict === first.verdict)
  if (total === undefined || sizeOf(total) <= sizeOf(first)) return rows
  return [total, ...rows.filter((row) => row !== total)]
}

/**
 * The released list of the rows that have changed: primary metrics, then regressions, then improvements. It adds the metrics and
 * extra rows to those that `comparison` and the `counted` stage have listed themselves.
 */
export function changesOf(comparison: Comparison, counted: readonly Change[] = []): Change[] {
  const { metrics = [], extraRows = [], changes: listed = [], options } = comparison
  const ofMetrics = (isSuite(metrics) ? seriesByRank(metrics) : metrics)
    .filter(({ metric, verdict }) => isChange(verdict) && !changeNamed(metric, comparison))
    .flatMap((one) => changeOfRow(metricRow(one, comparison)))
  const rankOf = ({ kind, name, verdict }: Change): number => {
    if (kind === 'metric' && options.primary.includes(name)) return 0
    return verdict === 'regression' ? 1 : 2
  }
  const all = [...counted, ...extraRows.flatMap(changeOfRow), ...listed, ...ofMetrics]
  return all.toSorted((a, b) => rankOf(a) - rankOf(b))
}

export function changeOfRow({ id, base, candidate, unit, verdict }: Row): Change[] {
  if (!isChange(verdict) || base === null || candidate === null) return []
  return [{ kind: 'metric', name: id, base, candidate, unit, verdict }]
}

/** The slowest other kind of request is also a metric. Its own row says which kind it is. */
function repeatsKind({ id, role, verdict }: RankedRow, extraRows: readonly Row[]): boolean {
  if (id !== 'otherRequests.p50' || role !== 'other') return false
  return extraRows.some((row) => row.id.startsWith('requestKinds.') && row.verdict === verdict)
}

/** Unchanged rows keep their order. */
function worstFirst(a: RankedRow, b: RankedRow): number {
  const rankOf = ({ verdict }: Row): number =>
    ({ regression: 0, improvement: 1, inconclusive: 2, equivalent: 2 })[verdict]
  if (rankOf(a) !== rankOf(b) || !isChange(a.verdict)) return rankOf(a) - rankOf(b)
  if (a.role !== b.role) return ROLES.indexOf(a.role) - ROLES.indexOf(b.role)
  if (a.role === 'function') return Math.abs(b.change ?? 0) - Math.abs(a.change ?? 0)
  return a.role === 'main' || a.role === 'count' ? sizeOf(b) - sizeOf(a) : 0
}

/** A leak or a new wait has no meaningful ratio, and counts as larger than any. */
export function sizeOf({ scale, change }: Row): number {
  return scale === 'ratio' ? Math.abs(Math.log1p(change ?? 0)) : Number.MAX_VALUE
}

function secondaryRole(id: string): RankedRow['role'] {
  if (id === CPU_METRIC) return 'total'
  return BEHAVIOUR.test(id) ? 'behaviour' : 'other'
}

function tracedRole(change: Change): RankedRow['role'] {
  if (change.isIncidental) return 'incidental'
  if (isTime(change)) return 'function'
  return change.name === MEMORY_GROWTH ? 'behaviour' : 'other'
}

function metricRow(metric: MetricComparison, comparison: Comparison): RankedRow {
  const { metric: id, title, unit, better, scale, change, interval, margin, series } = metric
  const { sections, options } = comparison
  const verdict = changeNamed(id, comparison)?.verdict ?? metric.verdict
  const isPrimary = metric.role === 'primary'
  const isAsked = isPrimary && (sections ? isRequiredMetric(id) : !options.bounded?.includes(id))
  const isMain = isAsked && !(id === 'rtt.p50' && isChange(verdict) && outweighsMedian(comparison))
  const isShown = sections
    ? isMain
    : isPrimary && (change !== null || countsForVerdict(metric, options))
  const canBePrimary =
    !isPrimary && !sections && series?.kind !== 'benchmark' && unit !== 'bare-rtts'
  return {
    id,
    name: title,
    unit,
    better,
    scale,
    base: metric.baseLevel,
    candidate: metric.candidateLevel,
    change,
    interval,
    margin,
    verdict,
    clause: changeClause({ ...metric, verdict, ...(id === CPU_METRIC && CPU_WORDING) }),
    ...(canBePrimary && { nextStep: `confirm that with --primary ${id}` }),
    isMinor: !isShown,
    role: isMain ? 'main' : isPrimary ? 'primary' : secondaryRole(id),
  }
}

/** With `--all`, this finds what is beyond the usual margin although it is within that of its section. */
function changeNamed(id: string, { changes = [] }: Comparison): Change | undefined {
  return changes.find(({ kind, name }) => kind === 'metric' && name === id)
}

function countedRows(comparison: Comparison): RankedRow[] {
  const { cost, sections, verdict } = comparison
  if (cost === undefined) return []
  const isAlone = isCostAlone(comparison)
  // A cell's change is not established while the counts as a whole are open: less work may explain it, or a soak may refute it.
  const ofCounts = isAlone ? verdict : sections?.find(({ name }) => name === 'cost')?.verdict
  const standsAlone = ofCounts === 'regression' || ofCounts === 'improvement'
  const verdictOf = (cell: CostCell): Row['verdict'] =>
    changeNamed(costMetricId(cell), comparison)?.verdict ??
    (isChange(cell.verdict) && !standsAlone ? 'inconclusive' : cell.verdict)
  const leading = leadingCell(cost, 'regression') ?? leadingCell(cost, 'improvement')
  const keyPhases = KEY_PHASES[isAlone ? 'alone' : 'besideTimings']
  return cellsOf(cost).map((cell) => {
    const row = costRow(cost, { ...cell, verdict: verdictOf(cell) })
    return {
      ...row,
      isMinor: row.isMinor || !keyPhases.includes(cell.phase),
      role: leading && row.id === costMetricId(leading) ? 'main' : 'count',
    }
  })
}
