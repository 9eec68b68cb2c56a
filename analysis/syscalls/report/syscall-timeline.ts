/** The busiest interval of a capture: each thread's system calls as bars over time, with thin bars for waits. */

import { categoryAxis, round, timeAxis, titled } from '../../charts/axes.ts'
import {
  baseOption,
  type Chart,
  type ChartOption,
  fn,
  keyLegend,
  TOOLTIP,
} from '../../charts/chart.ts'
import { stripSeries } from '../../charts/series.ts'
import { formatDuration, plural } from '../../formatting/format.ts'
import { printableStrings } from '../../formatting/printable.ts'
import type { CallKind } from '../../records/call-kinds.ts'
import type { BusiestMoment } from '../../records/syscall-report.ts'

const ROW_PX = 44

/** `ready` is a poll or futex call that returned too quickly to count as a wait. */
type BarKind = CallKind | 'ready'

/** `status` is the colour index for the strip renderer. */
const BAR_STYLES = [
  { kind: 'send', label: 'sends and writes', color: 'first', status: 5 },
  { kind: 'receive', label: 'receives and reads', color: 'second', status: 6 },
  { kind: 'other', label: 'other calls', color: 'third', status: 7 },
  { kind: 'ready', label: 'polls and futexes that did not wait', color: 'faint', status: 8 },
  { kind: 'wait', label: 'waits', color: 'left', status: 3 },
] as const

/** Waits get thin bars, because they are not work. */
const THIN = [0.4, 0.6] as const
const THICK = [0.1, 0.9] as const

type Bar = BusiestMoment['bars'][number]

/** Returns undefined if the capture has no timestamps. */
export function syscallTimeline(untrustedInterval: BusiestMoment | null): Chart | undefined {
  if (untrustedInterval === null || untrustedInterval.bars.length === 0) return undefined
  const interval = printableStrings(untrustedInterval)
  const threads = interval.threads.map(threadName)
  const styles = BAR_STYLES.filter(({ kind }) => interval.bars.some((bar) => kindOf(bar) === kind))
  return {
    id: 'syscall-timeline',
    title: 'System calls in the busiest interval',
    summary: summaryOf(interval),
    heightPx: 108 + threads.length * ROW_PX,
    option: baseOption({
      legend: keyLegend(styles.map(({ label }) => label)),
      tooltip: { ...TOOLTIP, trigger: 'item' },
      xAxis: titled('Time since the start of the interval', timeAxis(0, interval.lengthS)),
      yAxis: categoryAxis('Thread', threads, { inverse: true }),
      series: styles.map((style) => seriesOf(style, interval)),
    }),
    table: {
      columns: ['time', 'thread', 'call', 'message', 'duration'],
      rows: interval.bars.map((bar) => [
        formatDuration(bar.startS),
        threads[bar.thread] ?? '',
        bar.name,
        bar.text,
        formatDuration(bar.durationS),
      ]),
    },
  }
}

export function threadName({ tid, name }: BusiestMoment['threads'][number]): string {
  if (name !== null) return `${name} ${tid}`
  return tid > 0 ? `thread ${tid}` : 'thread without id'
}

function kindOf({ kind, isWait }: Bar): BarKind {
  if (isWait) return 'wait'
  return kind === 'wait' ? 'ready' : kind
}

function seriesOf(
  { kind, label, color: hue, status }: (typeof BAR_STYLES)[number],
  interval: BusiestMoment,
): ChartOption {
  const [low, high] = kind === 'wait' ? THIN : THICK
  const data = interval.bars
    .filter((bar) => kindOf(bar) === kind)
    .map(({ thread, name, text, startS, durationS }) => {
      const fromS = round(Math.max(0, startS))
      const toS = round(Math.min(interval.lengthS, startS + durationS))
      return {
        name: text === '' ? name : `${name}: ${text}`,
        value: [thread, fromS, toS, low, high, status, round(durationS)],
      }
    })
  return stripSeries(label, hue, {
    dimensions: ['thread', 'from', 'to', 'low', 'high', 'color', 'duration'],
    encode: { x: [1, 2], y: 0, tooltip: [6] },
    tooltip: { valueFormatter: fn('duration') },
    data,
  })
}

function summaryOf({ atS, lengthS, calls, left, threads }: BusiestMoment): string {
  const omittedNote = left === 0 ? '' : ` The next ${plural(left, 'call')} are not shown.`
  return (
    `${plural(calls, 'call')} (excluding waits) completed in ${formatDuration(lengthS)}, ` +
    `${formatDuration(atS)} into the capture, on ${plural(threads.length, 'thread')}. ` +
    `Thin grey bars are waits.${omittedNote}`
  )
}
