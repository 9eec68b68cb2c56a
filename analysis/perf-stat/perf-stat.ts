/** Derives rates, costs per probe cycle and ratios from the counters of `perf stat`. */

import {
  firstFew,
  formatDuration,
  formatNumber,
  formatPercent,
  plural,
} from '../formatting/format.ts'
import { metricText } from '../formatting/metric-text.ts'
import { cycleAssumptions, timedNouns } from '../metrics/latency/rtt-assumptions.ts'
import type { CounterReport, PerfCounter } from '../records/perf-stat-report.ts'
import { CYCLE_SOURCE_WORDS } from '../records/probe-cycles.ts'

/** One counter that has a value, as tables show it. */
export type PerfRow = {
  readonly label: string
  readonly total: string
  readonly perSecond: string
  /** Empty if the number of probe cycles is unknown or zero. */
  readonly perCycle: string
  /** Only for a capture with updates. */
  readonly perUpdate?: string
  readonly note: string
}

export type PerfRatio = { readonly label: string; readonly value: string }

const LABELS: Readonly<Record<string, string>> = {
  'task-clock': 'task clock',
  'context-switches': 'context switches',
  'cpu-migrations': 'CPU migrations',
  'page-faults': 'page faults',
  'minor-faults': 'minor faults',
  'major-faults': 'major faults',
  cycles: 'CPU cycles',
  'branch-misses': 'branch misses',
  'cache-references': 'cache references',
  'cache-misses': 'cache misses',
}
const CAVEAT_NAMES_MAX = 8
const REASONS: Readonly<Record<PerfCounter['status'], string>> = {
  counted: '',
  'not-supported': 'not supported by this machine',
  'not-counted': 'not counted',
  'not-permitted': 'no permission to count kernel events',
}

export function perfRows(report: CounterReport, updates?: number): PerfRow[] {
  const { counters, wallS, cycles } = report
  return counters.flatMap((counter) => {
    const { event, value, unit } = counter
    if (value === null) return []
    const bound = counter.isLowerBound ? 'at least ' : ''
    const amount = (of: number) =>
      bound + (unit === 'ms' ? formatDuration(of / 1000) : metricText('count', of))
    const per = (count: number | null) =>
      count === null || count === 0 ? '' : amount(value / count)
    const isClock = unit === 'ms' && event.includes('-clock')
    return {
      label: labelOf(event),
      total: amount(value),
      perSecond: isClock && wallS ? `${formatPercent(value / 1000 / wallS)} of a core` : per(wallS),
      perCycle: per(cycles),
      ...(updates !== undefined && { perUpdate: per(updates) }),
      note: noteOf(counter),
    }
  })
}

/** Only ratios whose counters both have values, and cover the same code. A clock always includes the kernel. */
export function perfRatios({
  counters,
}: CounterReport | Pick<CounterReport, 'counters'>): PerfRatio[] {
  const ratio = (label: string, one: string, other: string, format: (ratio: number) => string) => {
    const [top, bottom] = [one, other].map((name) => counters.find(({ event }) => event === name))
    const isAlike =
      top?.isUserOnly === bottom?.isUserOnly && !top?.isLowerBound && !bottom?.isLowerBound
    return isAlike && typeof top?.value === 'number' && bottom?.value
      ? [{ label, value: format(top.value / bottom.value) }]
      : []
  }
  return [
    ...ratio('instructions per CPU cycle', 'instructions', 'cycles', formatNumber),
    ...ratio('clock', 'cycles', 'task-clock', (perMs) => `${formatNumber(perMs / 1e6)} GHz`),
    ...ratio('branches mispredicted', 'branch-misses', 'branches', formatPercent),
    ...ratio('cache references missed', 'cache-misses', 'cache-references', formatPercent),
  ]
}

/** Lists the counters without a value, by reason: `not supported by this machine: cycles, instructions`. */
export function missingText({ counters }: CounterReport, namesMax = counters.length): string[] {
  return Object.entries(REASONS).flatMap(([status, reason]) => {
    const missing = counters.filter((one) => one.value === null && one.status === status)
    if (missing.length === 0) return []
    return [
      `${reason}: ${firstFew(
        missing.map(({ event }) => labelOf(event)),
        namesMax,
      )}`,
    ]
  })
}

/** The number of probe cycles and its source, or why there are none. */
export function cyclesText({ cycles, probeCycles }: CounterReport): string {
  const { source = null, reason = null } = probeCycles ?? {}
  if (reason !== null) return `no figures per probe cycle: ${reason}`
  if (cycles === null) return 'the number of probe cycles is unknown: perf stat does not record it'
  const counted = plural(cycles, timedNouns(cycleAssumptions(probeCycles)).countedCycle)
  return source === null
    ? `${counted} completed during the capture`
    : `${counted} during the capture, ${CYCLE_SOURCE_WORDS[source]}`
}

/** What qualifies the values, each with its counters: `counted 12.5 % of the time, and scaled up: CPU cycles, instructions`. */
export function caveatTexts({ counters }: CounterReport): string[] {
  const counted = counters.filter(({ value }) => value !== null)
  const scaled = counted.filter(({ countedShare }) => countedShare < 1)
  const shares = scaled.map(({ countedShare }) => countedShare).sort((a, b) => a - b)
  const range = [...new Set([formatPercent(shares[0]), formatPercent(shares.at(-1))])].join(' to ')
  const groups = [
    [`counted ${range} of the time, and scaled up`, scaled],
    [
      'lower bounds, because both core types ran at once',
      counted.filter((one) => one.isLowerBound),
    ],
    ['user space only', counted.filter((one) => one.isUserOnly)],
  ] as const
  return groups
    .filter(([, group]) => group.length > 0)
    .map(
      ([caveat, group]) =>
        `${caveat}: ${firstFew(
          group.map(({ event }) => labelOf(event)),
          CAVEAT_NAMES_MAX,
        )}`,
    )
}

function noteOf({ isUserOnly, countedShare, isLowerBound }: PerfCounter): string {
  const notes = [
    isLowerBound ? 'both core types ran at once' : '',
    isUserOnly ? 'user space only' : '',
    countedShare < 1 ? `counted ${formatPercent(countedShare)} of the time, scaled up` : '',
  ]
  return notes.filter((note) => note !== '').join('; ')
}

function labelOf(event: string): string {
  return (Object.hasOwn(LABELS, event) ? LABELS[event] : undefined) ?? event
}
