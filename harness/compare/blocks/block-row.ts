/** The row that a finished block adds to the progress display. */
import { ABSENT } from '../../../analysis/formatting/format.ts'
import { metricText } from '../../../analysis/formatting/metric-text.ts'
import { METRICS, usualMetricsOf } from '../../../analysis/metrics/catalogue.ts'
import { type Position, roughly, type StepView } from '../../measurements/experiment/progress.ts'
import type { MeasuredBlock } from './block-set.ts'

const WIDE_COLUMNS = 112
/** The titles of detection times are longer. */
const WIDE_COLUMNS_WITH_CRASHES = 132
const CELL_COLUMNS = 12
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
export function blockRow(
  { block, first, base, candidate }: MeasuredBlock,
  { planned, leftMs }: Position,
  mayStopEarly = false,
): StepView {
  const hasCrashes = [base, candidate].some((run) => (run?.detection.length ?? 0) > 0)
  const ids = !hasCrashes && (base ?? candidate)?.parallel ? [] : usualMetricsOf([base, candidate])
  const timeLeftCells = leftMs > 0 ? [`${mayStopEarly ? '≤ ' : ''}${roughly(leftMs)}`] : []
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
      const row = (number: string, side: string, cells: string[], ...trailing: string[]): string =>
        [
          number.padEnd(7),
          side.padEnd(9),
          ...cells.map((cell, at) =>
            cell.padStart(Math.max(CELL_COLUMNS, titles[at]?.length ?? 0)),
          ),
          ...trailing,
        ].join('  ')
      const heading = row('block', 'first', titles, 'left')
      const number = `${block}/${planned}`
      if (!base || !candidate)
        return { heading, row: row(number, first, [], 'incomplete', ...timeLeftCells) }
      const cells = metrics.flatMap(({ id, of, unit }) => {
        const [before, after] = [of(base), of(candidate)]
        const change = before && after ? 100 * (after / before - 1) : undefined
        const text =
          change === undefined
            ? ABSENT
            : `${change < 0 ? '−' : '+'}${Math.abs(change).toFixed(1)} %`
        // CPU use is in seconds per second.
        const shownUnit = id === 'cpu.perAgent' ? 'share' : unit
        return [metricText(shownUnit, before ?? null), metricText(shownUnit, after ?? null), text]
      })
      return { heading, row: row(number, first, cells, ...timeLeftCells) }
    },
  }
}
