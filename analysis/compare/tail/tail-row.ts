/** The share of slow probes as a row of a comparison. */

import { geometricMean } from 'simple-statistics'
import { firstFew, formatDurationShort } from '../../formatting/format.ts'
import { SEGMENT_LABELS } from '../../metrics/latency/segments.ts'
import type { CompareOptions, Comparison, Row } from '../../records/comparison.ts'
import type { Explanation } from '../../records/explanation.ts'
import { TAIL_METRIC, type Tail } from '../../records/tail.ts'
import { siteClause } from '../../round-trips/sites.ts'
import { rttChangeS } from '../changes/rtt-cause.ts'
import { judgeTail } from './judge-tail.ts'
import { type PairedRuns, tailPairs } from './slow-shares.ts'
import { withCause } from './tail-cause.ts'

type Design = Pick<CompareOptions, 'design' | 'alpha'>

/** Undefined for runs that were not measured side by side, because other work on the machine changes a tail many times over. */
export function compareTails(
  runs: PairedRuns,
  { design, alpha }: Design,
  explanation?: Explanation,
): Tail | undefined {
  const tail = design === 'interleaved' ? judgeTail(tailPairs(runs), alpha) : undefined
  return tail && withCause(tail, explanation)
}

export function tailRows(runs: PairedRuns, options: Design, explanation?: Explanation): Row[] {
  const tail = compareTails(runs, options, explanation)
  if (tail === undefined) return []
  const { base, candidate, change, interval, margin, verdict, looksWorse } = tail
  return [
    {
      id: TAIL_METRIC,
      name: 'Slow probes',
      unit: 'share',
      better: 'lower',
      scale: 'difference',
      base,
      candidate,
      change,
      interval,
      margin,
      verdict,
      looksWorse,
      clause: tailClause(tail, p99Text(runs, tail)),
      note: `over ${roughDuration(tail.limitS)}`,
    },
  ]
}

/** Whether slow probes are a regression that adds more to the mean RTT than the median's rise. Many of them raise the median a little. */
export function outweighsMedian({ tail, metrics }: Pick<Comparison, 'tail' | 'metrics'>): boolean {
  if (tail?.verdict !== 'regression') return false
  const median = metrics.find(({ metric }) => metric === 'rtt.p50')
  if (median?.verdict !== 'regression') return true
  return tail.change * (tail.delayS ?? 0) > (rttChangeS({ metrics }) ?? Number.POSITIVE_INFINITY)
}

/** `2 % of the probes take about 1.1 ms longer (p99 320 µs → 1.2 ms); the peer waits in futex, called from flush` */
export function tailClause(tail: Tail, aside?: string): string {
  const { change, delayS, looksWorse, cause, newCalls, segment } = tail
  if (delayS === null) return 'the share of slow probes shows no change'
  const delay = `about ${roughDuration(delayS)}`
  const effect =
    change < 0
      ? `are no longer delayed by ${delay}`
      : `${looksWorse ? 'may ' : ''}take ${delay} longer`
  return [
    `${Number(Math.abs(100 * change).toPrecision(2))} % of the probes ${effect}`,
    segment && !cause ? ` in the ${SEGMENT_LABELS[segment]}` : '',
    aside ? ` (${aside})` : '',
    cause ? `; ${siteClause(cause)}` : '',
    newCalls ? `; new calls of ${firstFew(newCalls, 3)} are about as frequent` : '',
  ].join('')
}

/** Only if the change carries the p99 across the limit. Otherwise other probes decide the p99. */
function p99Text(runs: PairedRuns, { limitS, change }: Tail): string | undefined {
  const [before, after] = [runs.base, runs.candidate].map((side) => {
    const values = side.flatMap(({ rtt }) => rtt?.p99 ?? [])
    return values.length === 0 ? undefined : geometricMean(values)
  })
  if (before === undefined || after === undefined) return undefined
  const [lower, higher] = change > 0 ? [before, after] : [after, before]
  return lower < limitS && limitS <= higher
    ? `p99 ${roughDuration(before)} → ${roughDuration(after)}`
    : undefined
}

/** The bins are 9 % wide, so a third digit would mean nothing. */
function roughDuration(seconds: number): string {
  return formatDurationShort(Number(seconds.toPrecision(2)))
}
