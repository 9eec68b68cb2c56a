/**
 * The table of RTT, scheduling lag and baseline RTT (`bareRtt`). Each RTT percentile is shown with its confidence
 * interval or, if there are too few samples, with the number of samples needed.
 */

import type { Cell, Table } from '../../documents/document.ts'
import { formatCount, formatDuration, formatInterval } from '../../formatting/format.ts'
import { missingPercentile, roughPercentile } from '../../metrics/latency/missing-percentile.ts'
import {
  PERCENTILE_LABELS,
  PERCENTILE_NAMES,
  type PercentileName,
} from '../../metrics/latency/summarize-latency.ts'
import type { BareRtt, Distribution, RunRecord } from '../../records/run-record.ts'

type Key = PercentileName | 'min' | 'max' | 'mean' | 'jitter' | 'meanSuccessiveDifference'

/** A distribution is null if it was not reported or not measured. */
type Latencies = {
  readonly rtt: Distribution | null
  readonly relayed?: Distribution | null
  readonly lag?: Distribution | null
  readonly bareRtt?: BareRtt | null
  /** The length of the sampling period, if known. */
  readonly durationS?: number
  readonly slowest?: RunRecord['slowest']
}

/** Returns undefined without RTTs. Indirect acks get a column if there were any. */
export function latencyTable(latencies: Latencies): Table | undefined {
  const { rtt, relayed, lag, bareRtt, durationS, slowest } = latencies
  if (rtt === null || rtt.count === 0) return undefined
  const extraColumns = [
    { name: 'indirect acks', of: relayed?.count === 0 ? null : relayed, rank: 2 },
    { name: 'sent late', of: lag, rank: 2 },
    { name: 'baseline, before', of: bareRtt?.before, rank: 3 },
    { name: 'baseline, after', of: bareRtt?.after, rank: 3 },
  ].flatMap(({ of, ...column }) => (of ? [{ ...column, of }] : []))
  const row = (label: string, interval: Cell, cell: (distribution: Distribution) => string) => [
    label,
    cell(rtt),
    interval,
    ...extraColumns.map(({ of }) => cell(of)),
  ]
  const percentileRow = (name: PercentileName): Cell[] => {
    const cell = (of: Distribution) => formatDuration(of[name])
    if (rtt[name] !== null)
      return row(PERCENTILE_LABELS[name], formatInterval(rtt.intervals[name]), cell)
    const rough = roughPercentile(rtt, name, slowest)
    const text =
      rough === null
        ? missingPercentile(name, rtt.count, durationS)
        : `rough; ${missingPercentile(name, rtt.count, undefined)}`
    return row(PERCENTILE_LABELS[name], { text, look: 'quiet' }, (of) =>
      of === rtt && rough !== null ? `~${formatDuration(rough)}` : cell(of),
    )
  }
  const durationRow = (label: string, key: Key) => row(label, '', (of) => formatDuration(of[key]))
  return {
    kind: 'table',
    label: 'RTT and scheduling lag',
    columns: [
      { name: '', holds: 'text', rank: 0 },
      { name: 'RTT', holds: 'number', rank: 0 },
      { name: '95 % interval', holds: 'text', rank: 1 },
      ...extraColumns.map(({ name, rank }) => ({ name, holds: 'number' as const, rank })),
    ],
    rows: [
      row('samples', '', ({ count }) => formatCount(count)),
      durationRow('min', 'min'),
      ...PERCENTILE_NAMES.map(percentileRow),
      durationRow('max', 'max'),
      durationRow('mean', 'mean'),
      durationRow('jitter', 'jitter'),
      durationRow('successive diff.', 'meanSuccessiveDifference'),
    ],
  }
}
