/** Formats a metric that was estimated over several runs: its mean, interval and predicted range. */
import { formatBytes, formatDuration, formatNumber, formatPercent } from '../formatting/format.ts'
import { TOO_FEW_RUNS } from '../formatting/metric-text.ts'
import type { RunsFigure } from './repeated-runs.ts'

const FORMATS: Readonly<Record<RunsFigure['unit'], (value: number) => string>> = {
  seconds: formatDuration,
  count: formatNumber,
  bytes: formatBytes,
  share: formatPercent,
}

export function figureText({ unit, mean, interval, isUnseen, expected }: RunsFigure): {
  readonly mean: string
  readonly interval: string
  readonly expected: string
} {
  const write = FORMATS[unit]
  const range = (ends: readonly number[]) =>
    [...new Set(ends.map((end) => write(Math.max(0, end))))].join(' … ')
  return {
    mean: isUnseen ? '0' : write(mean),
    interval:
      interval === undefined
        ? TOO_FEW_RUNS
        : isUnseen
          ? `at most ${write(interval[1])}`
          : range(interval),
    expected: expected === undefined ? '' : range(expected),
  }
}
