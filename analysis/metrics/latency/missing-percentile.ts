/** For a percentile with too few samples, computes how many it needs and how long a run would take to collect them. */

import { formatDurationShort, plural } from '../../formatting/format.ts'
import type { Distribution, RunRecord } from '../../records/run-record.ts'
import { samplesNeeded } from './quantile-interval.ts'
import type { Ranked } from './ranked.ts'
import { PERCENTILE_NAMES, PERCENTILES, type PercentileName } from './summarize-latency.ts'

/** The suggested run is this much longer than necessary, so that a few timeouts do not matter. */
const MARGIN = 1.1
/** Round values to suggest. Below 10 ms, a small machine starts to skip probes. */
const PROBE_INTERVALS_MS = [1000, 500, 250, 200, 100, 50, 40, 25, 20, 10]

/**
 * Returns text such as `needs 368 samples: --duration 1m42s`, which is short enough for a table cell. The duration is
 * omitted if the sampling rate is unknown.
 */
export function missingPercentile(
  percentile: PercentileName,
  count: number,
  durationS: number | undefined,
): string {
  const needed = samplesNeeded(PERCENTILES[percentile])
  const text = `needs ${plural(needed, 'sample')}`
  if (count === 0 || durationS === undefined || !(durationS > 0)) return text
  return `${text}: --duration ${durationFor(needed, count / durationS)}`
}

/** The observed value of a percentile that is null. Older records have it only among their slowest cycles. */
export function roughPercentile(
  { count, max, rough }: Pick<NonNullable<RunRecord['rtt']>, 'count' | 'max' | 'rough'>,
  percentile: PercentileName,
  slowest: RunRecord['slowest'] = [],
): number | null {
  const slowerCount = count - Math.ceil(PERCENTILES[percentile] * count - 1e-9)
  const directlyAcked = slowest.filter(({ outcome }) => outcome === 'acked')
  return (
    rough?.[percentile] ?? (slowerCount === 0 ? max : (directlyAcked[slowerCount]?.answerS ?? null))
  )
}

/** The observed values of the percentiles that `rtt` lacks, as a run's record has them in `rough`. */
export function roughPercentiles(
  rtt: Distribution,
  ranked: Ranked,
): Partial<Record<PercentileName, number>> {
  const names = PERCENTILE_NAMES.filter((name) => rtt.count > 0 && rtt[name] === null)
  return Object.fromEntries(names.map((name) => [name, ranked.quantile(PERCENTILES[name])]))
}

/** The longest probe interval, in milliseconds, at which the same run would have enough samples. */
export function probeIntervalFor(
  percentile: PercentileName,
  count: number,
  probeIntervalS: number,
): number | undefined {
  const needed = samplesNeeded(PERCENTILES[percentile]) * MARGIN
  return PROBE_INTERVALS_MS.find((ms) => ms <= (probeIntervalS * 1000 * count) / needed)
}

/** The run duration in seconds that yields this many samples. */
export function secondsFor(samples: number, samplesPerSecond: number): number {
  return Math.ceil((samples / samplesPerSecond) * MARGIN)
}

/** Like `secondsFor`, formatted for `--duration`: `1m42s`. */
export function durationFor(samples: number, samplesPerSecond: number): string {
  const seconds = secondsFor(samples, samplesPerSecond)
  const roundedS = seconds < 3600 ? seconds : Math.ceil(seconds / 60) * 60
  return formatDurationShort(roundedS).replace(' ', '')
}
