/** The RTT summary of a run. A percentile has its confidence interval, or the flags that would provide one. */
import { ABSENT, formatCount, formatDuration, formatInterval } from '../../figures/format.ts'
import { missingPercentile, probeIntervalFor } from '../../figures/latency/missing-percentile.ts'
import { PERCENTILE_LABELS, type PercentileName } from '../../figures/latency/summarize-latency.ts'
import type { Distribution, RunRecord } from '../../records/run-record.ts'
import type { HeadlineNumber } from '../document.ts'

const SHOWN = ['p50', 'p95', 'p99'] as const

export function rttNumbers(record: RunRecord): HeadlineNumber[] {
  const { rtt } = record
  if (rtt === null) return [row('RTT', 'unknown', 'not reported by the members')]
  const samples = row('Samples (n)', formatCount(rtt.count), 'probes acknowledged directly')
  if (rtt.count === 0) return [samples]
  return [
    samples,
    row('RTT min', formatDuration(rtt.min)),
    row('RTT mean', formatDuration(rtt.mean)),
    ...SHOWN.map((name) => percentile(record, rtt, name)),
    row('RTT max', formatDuration(rtt.max)),
    row('Jitter', formatDuration(rtt.jitter), 'standard deviation of RTT'),
  ]
}

function percentile(record: RunRecord, rtt: Distribution, name: PercentileName): HeadlineNumber {
  const label = `RTT ${PERCENTILE_LABELS[name]}`
  if (rtt[name] === null) return row(label, ABSENT, moreSamples(record, rtt.count, name))
  const interval = rtt.intervals[name]
  const note = interval === null ? '' : `95 % CI ${formatInterval(interval)}`
  return row(label, formatDuration(rtt[name]), note)
}

function moreSamples(record: RunRecord, count: number, name: PercentileName): string {
  const { implementation, detection, durationS } = record
  // A crash scenario ends after its last crash, whatever the duration.
  if (detection.length > 0) return missingPercentile(name, count, undefined)
  const longer = missingPercentile(name, count, durationS)
  const { probeIntervalS } = implementation.settings
  // Other implementations may not accept a probe interval.
  if (implementation.name !== 'swimbench' || typeof probeIntervalS !== 'number') return longer
  const intervalMs = probeIntervalFor(name, count, probeIntervalS)
  return intervalMs === undefined
    ? longer
    : `${longer} or, in the same time, --probe-interval ${intervalMs}ms`
}

function row(label: string, value: string, note = ''): HeadlineNumber {
  return { label, value, note, alarming: false }
}
