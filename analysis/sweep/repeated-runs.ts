/**
 * Estimates the catalogue's metrics over repeated runs. Each run is one observation, because the samples within a run
 * are not independent.
 */

import { CATALOGUE, type Definition } from '../metrics/catalogue.ts'
import type { RunRecord } from '../records/run-record.ts'
import { estimateRate } from '../statistics/event-rate.ts'
import { estimateMean, estimateMeanDuration } from '../statistics/student-t.ts'

type Range = readonly [number, number]

export type RunsFigure = {
  readonly name: string
  /** A column heading. */
  readonly short: string
  readonly unit: 'seconds' | 'count' | 'bytes' | 'share'
  readonly mean: number
  /** The 95 % confidence interval; undefined with too few runs. */
  readonly interval: Range | undefined
  /** The event never happened, and the interval gives an upper bound. */
  readonly isUnseen?: boolean
  /** The range that theory predicts. */
  readonly expected?: Range | undefined
}

/**
 * The sweep keys that code refers to by name. Other `sweep.key` values in the catalogue are shown in reports too, and
 * need not be added here.
 */
export type RunsFigureName =
  | ('firstSuspicion' | 'firstVerdict' | 'lastVerdict' | 'healing' | 'newsAge')
  | ('falseSuspicions' | 'falseDeaths' | 'messages' | 'bytes' | 'ipPackets' | 'ipBytes')
  | (
      | 'updateLatency'
      | 'updateLatencyP99'
      | 'updateFull'
      | 'updatesIncomplete'
      | 'updatesMissed'
      | 'updateBytes'
    )
  | ('cpuPerReplaced' | 'backlog' | 'joinCpu' | 'restMemory' | 'peakMemory')
  | ('capacityPerSecond' | 'load')

export const RUNS_FIGURES: Readonly<Record<string, Definition>> = Object.fromEntries(
  CATALOGUE.flatMap((metric) => (metric.sweep ? [[metric.sweep.key, metric]] : [])),
)

const MEAN_ESTIMATORS = { mean: estimateMean, 'positive-mean': estimateMeanDuration }

/** The sweep metrics that at least one of the runs has. */
export function runsFigures(
  records: readonly RunRecord[],
): Partial<Record<RunsFigureName, RunsFigure>> {
  const figures = Object.entries(RUNS_FIGURES).map(([key, one]) => [key, estimate(one, records)])
  return Object.fromEntries(figures.filter(([, figure]) => figure !== undefined))
}

function estimate(metric: Definition, records: readonly RunRecord[]): RunsFigure | undefined {
  const { title, unit, estimator, sweep } = metric
  const runs = records.flatMap((record) => {
    const [value, hours] = [metric.of(record), (record.config.nodes * record.durationS) / 3600]
    return typeof value === 'number' ? { record, events: value, hours } : []
  })
  const [first] = runs
  // An update percentile is null where deliveries are missing, so the mean of the other runs would look too good.
  const isBiased = metric.source === 'updates' && unit === 'seconds' && runs.length < records.length
  if (first === undefined || isBiased) return undefined
  const expected = sweep?.expected?.(first.record)
  const short = sweep?.heading ?? title
  if (estimator !== 'rate') {
    const meanEstimate = MEAN_ESTIMATORS[estimator](runs.map(({ events }) => events))
    return (
      meanEstimate && {
        name: unit === 'per-second' ? `${title} per second` : title,
        short,
        unit: unit === 'seconds' || unit === 'bytes' || unit === 'share' ? unit : 'count',
        mean: meanEstimate.mean,
        interval: meanEstimate.interval,
        ...(expected && { expected }),
      }
    )
  }
  const rate = estimateRate(runs)
  const scaled = ([low, high]: Range, hours = 1): Range => [
    (low / hours) * 1000,
    (high / hours) * 1000,
  ]
  return (
    rate && {
      name: `${title} per 1,000 member-hours`,
      short,
      unit: 'count',
      mean: rate.perHour * 1000,
      interval: scaled(rate.interval),
      isUnseen: rate.events === 0,
      ...(expected && { expected: scaled(expected, first.hours) }),
    }
  )
}
