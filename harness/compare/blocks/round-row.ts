/** The row that a finished round adds to the progress display, and the status during the next. */

import { geometricMean } from 'simple-statistics'
import { rowsOf } from '../../../analysis/compare/judgement/rows.ts'
import { BLOCKS_MIN } from '../../../analysis/compare/metrics/judge.ts'
import { ABSENT } from '../../../analysis/formatting/format.ts'
import {
  changeIntervalText,
  changeText,
  isTooWide,
  metricText,
} from '../../../analysis/formatting/metric-text.ts'
import { isChange } from '../../../analysis/judgement/rule.ts'
import { METRICS, type Metric, usualMetricsOf } from '../../../analysis/metrics/catalogue.ts'
import type { Comparison, MetricComparison } from '../../../analysis/records/comparison.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { type Position, roughly, type StepView } from '../../measurements/experiment/progress.ts'
import { SIDES } from '../../measurements/side-names.ts'
import { isComplete, type MeasuredBlock } from './block-set.ts'

const WIDE_COLUMNS = 104
/** The titles of detection times are longer. */
const WIDE_COLUMNS_WITH_CRASHES = 124
const CELL_COLUMNS = 12
const BLOCKS_COLUMNS = 11
const COLUMN_TITLES: Readonly<Record<string, string>> = {
  'rtt.p50': 'p50',
  'rtt.p99': 'p99',
  'updates.latency.p50': 'p50',
  'updates.cpuPerUpdate': 'CPU',
  'cpu.perAgent': 'CPU',
  'peers.scenarioCpu': 'CPU',
  'peers.cpuPerReplaced': 'CPU/peer',
  'memory.perAgent': 'memory',
  'detection.first': 'detection',
  'detection.all': 'full detection',
}

/** Shows no verdict, because stopping manually at a favourable interim result would produce false positives. */
export function roundRow(
  blocks: readonly MeasuredBlock[],
  { planned, leftMs }: Position,
  mayStopEarly = false,
  soFar?: Comparison,
): StepView {
  const runs = blocks.flatMap(({ base, candidate }) => [base, candidate])
  const hasCrashes = runs.some((run) => (run?.detection.length ?? 0) > 0)
  const ids = !hasCrashes && runs.some((run) => run?.parallel) ? [] : metricsToShow(runs, soFar)
  const timeLeftCells = leftMs > 0 ? [`${mayStopEarly ? '≤ ' : ''}${roughly(leftMs)}`] : []
  const numbers = [...new Set([blocks[0]?.block, blocks.at(-1)?.block])].join('–')
  const label = mayStopEarly ? numbers : `${numbers}/${planned}`
  const complete = blocks.filter(isComplete)
  return {
    line(columns) {
      const metrics = ids
        .flatMap((id) => METRICS.filter((metric) => metric.id === id))
        .slice(0, columns >= (hasCrashes ? WIDE_COLUMNS_WITH_CRASHES : WIDE_COLUMNS) ? 2 : 1)
      const titles = metrics.flatMap(({ id }) => [
        `base ${COLUMN_TITLES[id]}`,
        `cand. ${COLUMN_TITLES[id]}`,
        'change',
      ])
      const row = (first: string, cells: string[], ...trailing: string[]): string =>
        [
          first.padEnd(BLOCKS_COLUMNS),
          ...cells.map((cell, at) =>
            cell.padStart(Math.max(CELL_COLUMNS, titles[at]?.length ?? 0)),
          ),
          ...trailing,
        ].join('  ')
      const heading = row('blocks', titles, 'left')
      if (complete.length === 0)
        return { heading, row: row(label, [], 'incomplete', ...timeLeftCells) }
      const cells = metrics.flatMap((metric) => cellsOf(metric, complete))
      return { heading, row: row(label, cells, ...timeLeftCells) }
    },
  }
}

/** The metric that leads the answer, with the interval of its verdict. */
export function progressText(soFar: Comparison): string {
  const leading = leadingMetric(soFar)
  if (leading === undefined) return ''
  const { title, change, interval, blocks } = leading
  const range =
    interval && !isTooWide(interval) && blocks.length >= BLOCKS_MIN
      ? ` (${changeIntervalText(leading, interval)})`
      : ''
  return `${title} ${changeText(leading, change)}${range}`
}

function leadingMetric(soFar: Comparison): MetricComparison | undefined {
  const measured = soFar.metrics.filter(({ change }) => change !== null)
  const [leading] = rowsOf(soFar)
    .filter(({ role, verdict }) => role === 'main' || isChange(verdict))
    .flatMap(({ id }) => measured.filter(({ metric }) => metric === id))
  return leading
}

/** Members without an RTT are judged by their CPU use, which may also lead the answer of others. */
function metricsToShow(
  runs: readonly (RunRecord | undefined)[],
  soFar: Comparison | undefined,
): readonly string[] {
  const usual = usualMetricsOf(runs)
  if (soFar && leadingMetric(soFar)?.metric === 'cpu.perAgent') return ['cpu.perAgent', ...usual]
  const lacksRtt = runs.some((run) => run?.rttWithheld) && !runs.some((run) => run?.rtt)
  return lacksRtt && usual.includes('rtt.p50') ? ['cpu.perAgent'] : usual
}

function cellsOf({ id, of, unit }: Metric, blocks: readonly MeasuredBlock[]): string[] {
  const [before = null, after = null] = SIDES.map((side) => {
    const values = blocks.flatMap(({ [side]: record }) => (record && of(record)) ?? [])
    return values.length === 0 ? null : geometricMean(values)
  })
  // As in the verdict, the levels are the measured ones, and the change of the median is free of the gaps between probes.
  const ofGaps = blocks.map(({ gapFactors: gaps }) =>
    gaps && id === 'rtt.p50' ? gaps.candidate / gaps.base : 1,
  )
  const text = before && after ? signedPercent(after / before / geometricMean(ofGaps) - 1) : ABSENT
  // CPU use is in seconds per second.
  const shownUnit = id === 'cpu.perAgent' ? 'share' : unit
  return [metricText(shownUnit, before), metricText(shownUnit, after), text]
}

function signedPercent(change: number): string {
  return `${change < 0 ? '−' : '+'}${Math.abs(100 * change).toFixed(1)} %`
}
