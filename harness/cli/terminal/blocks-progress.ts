/**
 * Shows a measurement in blocks while it goes on, on stderr: a table that grows by a line with each
 * block, and on a terminal the run that is under way below it. It shows no verdict: whoever stops when
 * they like what they see finds differences that are not there.
 */

import { METRICS, type Metric, usualMetrics } from '../../../analysis/figures/comparison/metrics.ts'
import { ABSENT, formatDuration, formatDurationShort } from '../../../analysis/figures/format.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { Text } from '../../../analysis/reports/document.ts'
import type { BlocksObserver, MeasuredBlock } from '../../compare/blocks/measured-blocks.ts'
import type { LiveStream } from './live-line.ts'
import { columnsOf } from './paint.ts'
import { type ProgressDisplay, progressDisplay } from './progress-display.ts'

const GAP = '  '

export type BlocksDisplay = ProgressDisplay & BlocksObserver

export const silentBlocks: BlocksDisplay = {
  progress() {},
  busy() {},
  note() {},
  block() {},
  close() {},
}

/** What runs are about, in a word: the first fits 80 columns, and wider terminals have room for both. */
const WORDS: Readonly<Record<string, string>> = {
  'rtt.p50': 'p50',
  'rtt.p99': 'p99',
  'detection.first': 'seen',
  'detection.all': 'full',
}
const WIDE_COLUMNS = 112
const NOTHING_DECIDES =
  'This implementation reports no RTTs. Use --scenario crash to compare failure detection instead.'

export function blocksProgress(stream: LiveStream): BlocksDisplay {
  const display = progressDisplay(stream)
  let isTableOpen = false
  let isWarned = false
  return {
    // The phases of every run would bury what matters in a log file.
    progress: stream.isTTY === true ? (progress) => display.progress(progress) : () => {},
    busy: (text) => display.busy(text),
    note(text: Text) {
      isTableOpen = false
      display.note(text)
    },
    block(block, standing) {
      const metrics = metricsOf(block).slice(0, columnsOf(stream) >= WIDE_COLUMNS ? 2 : 1)
      if (!isTableOpen) display.note({ text: blockHeader(metrics), look: 'quiet' })
      isTableOpen = true
      display.note(blockLine(block, standing, metrics))
      if (isWarned || ![block.base, block.candidate].some(tellsNothing)) return
      isWarned = true
      display.note({ text: NOTHING_DECIDES, tone: 'attention' })
    },
    close: () => display.close(),
  }
}

function tellsNothing(run: RunRecord | undefined): boolean {
  return run?.rtt === null && run.parallel === undefined && run.detection.length === 0
}

function metricsOf({ base, candidate }: MeasuredBlock): readonly Metric[] {
  const hasCrashes = [base, candidate].some((run) => (run?.detection.length ?? 0) > 0)
  if (!hasCrashes && (base ?? candidate)?.parallel) return []
  return METRICS.filter(({ id }) => usualMetrics(hasCrashes).includes(id))
}

function blockHeader(metrics: readonly Metric[]): string {
  const cells = metrics.flatMap(({ id }) => [`base ${WORDS[id]}`, `cand. ${WORDS[id]}`, 'change'])
  return ['block'.padEnd(7), 'first'.padEnd(9), ...cells.map(column), 'left'].join(GAP)
}

function blockLine(
  { block, first, base, candidate }: MeasuredBlock,
  { planned, leftMs }: Parameters<BlocksObserver['block']>[1],
  metrics: readonly Metric[],
): Text {
  const left = leftMs > 0 ? [formatDurationShort(Math.round(leftMs / 1000))] : []
  const cells = [`${block}/${planned}`.padEnd(7), first.padEnd(9)]
  if (base === undefined || candidate === undefined) {
    const after = left.map((text) => GAP + text)
    return [cells.join(GAP) + GAP, { text: 'incomplete', tone: 'attention' }, ...after]
  }
  for (const metric of metrics) cells.push(...cellsOf(base, candidate, metric))
  return [...cells, ...left].join(GAP)
}

function cellsOf(base: RunRecord, candidate: RunRecord, { of }: Metric): string[] {
  const [before, after] = [of(base) ?? null, of(candidate) ?? null]
  const change = before === null || after === null ? ABSENT : formatChange(after / before - 1)
  return [formatDuration(before), formatDuration(after), change].map(column)
}

function formatChange(change: number): string {
  const percent = (100 * Math.abs(change)).toFixed(1)
  return `${change < 0 ? '−' : '+'}${percent} %`
}

function column(text: string): string {
  return text.padStart(12)
}
