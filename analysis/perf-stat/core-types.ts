/**
 * Hybrid CPUs count an event once for each type of core. A process runs on one type at a time, so each counter runs for
 * a part of the time only. perf takes that for multiplexing, and scales every one of them up to the whole time. This
 * file undoes that, so that the counts of the core types can be added. System-wide counters need no correction.
 */
import { sum } from 'simple-statistics'
import type { CounterLine, Run } from './perf-stat-runs.ts'

/** `cpu_core/cycles/u`, `cpu_atom/cycles:u/`, `armv8_cortex_a55/cycles/`, `apple_icestorm_pmu/cycles/`. */
const CORE_EVENT = /^(cpu_(?:core|atom|lowpower)|armv\d_\w+|apple_\w+_pmu)\/([^/]+)\/:?(.*)$/
const SYSTEM_WIDE_HEADING = /^'(?:system wide|CPU\(s\) )/
const CPU_SCOPE = /^(?:CPU|[SN])\d+(?:$|[^\w-]|-[A-Z])/
/** A process's counters are read one after another, so their percentages can add up to slightly more than 100. */
const ONE_PROCESS_PERCENT_MAX = 102
/** For the same reason, the times for which they were enabled can differ by this factor. */
const ENABLED_TOLERANCE = 1.05

export type CoreEvent = {
  readonly coreType: string
  /** As other CPUs name it: `cycles:u`. */
  readonly spelling: string
}

/** The events that name a type of core, by their text. Arm names its cores also if there is only one type. */
export function coreEventsOf(texts: Iterable<string>): Map<string, CoreEvent> {
  const events = new Map<string, CoreEvent>()
  for (const text of texts) {
    const [, coreType, name = '', modifiers] = CORE_EVENT.exec(text) ?? []
    if (coreType !== undefined)
      events.set(text, { coreType, spelling: modifiers ? `${name}:${modifiers}` : name })
  }
  const coreTypes = new Set([...events.values()].map(({ coreType }) => coreType))
  const isHybrid = coreTypes.size > 1 || [...coreTypes].some((type) => type.startsWith('cpu_'))
  return isHybrid ? events : new Map()
}

/** The run's lines, with each core type's part of the count as its value. `nameOf` leaves out the core type. */
export function withCoreShares(run: Run, nameOf: (line: CounterLine) => string): CounterLine[] {
  const lines = [...run.lines.values()]
  const counted = lines.filter(({ value }) => typeof value === 'number')
  const byEvent = Map.groupBy(counted, (line) => `${line.timeS} ${line.scope} ${nameOf(line)}`)
  const groups = [...byEvent.values()].filter((group) => group.length > 1)
  if (groups.length === 0 || isSystemWide(run, groups)) return lines
  // Most counters overlap if both types ran at once, or if an output without a heading is system-wide after all.
  const corrected = new Map(groups.flatMap(isMost(groups, overlaps) ? rawCountsOf : sharesOf))
  return lines.map((line) => corrected.get(line) ?? line)
}

/**
 * Weights each scaled count by its part of the time that was counted. If the percentages add up to 100, that restores
 * the raw counts. The rest to 100 is real multiplexing, for which the sum stays scaled up.
 */
function sharesOf(group: readonly CounterLine[]): [CounterLine, CounterLine][] {
  if (overlaps(group)) return rawCountsOf(group)
  // CSV and JSON cut the percentage to a whole number, but have the exact time.
  const isExact = group.every(({ runningNs }) => runningNs > 0) && !areEnabledUnequally(group)
  const timeOf = (line: CounterLine) => (isExact ? line.runningNs : line.percent)
  const time = sum(group.map(timeOf))
  const cutOff = isExact ? group.filter(({ percent }) => Number.isInteger(percent)).length : 0
  const stated = sum(group.map(({ percent }) => percent))
  // The tenth of a percent allows for rounding.
  const percent = stated + cutOff > 100 || stated > 99.9 ? 100 : stated
  return group.map((line) => {
    const share = time > 0 ? timeOf(line) / time : 1 / group.length
    return [line, { ...line, value: Math.round(Number(line.value) * share), percent }]
  })
}

/** Above 100 %, both types of core were counted at once. */
function overlaps(group: readonly CounterLine[]): boolean {
  return sum(group.map(({ percent }) => percent)) > ONE_PROCESS_PERCENT_MAX
}

/** What was really counted, which is a lower bound whatever was measured. */
function rawCountsOf(group: readonly CounterLine[]): [CounterLine, CounterLine][] {
  return group.map((line) => {
    const value = Math.round((Number(line.value) * line.percent) / 100)
    return [line, { ...line, value, percent: 100, isLowerBound: line.percent < 100 }]
  })
}

/** Only a table's heading says what was measured. For the other formats it follows from the counters. */
function isSystemWide(run: Run, groups: readonly (readonly CounterLine[])[]): boolean {
  if (run.command !== null) return SYSTEM_WIDE_HEADING.test(run.command)
  const lines = [...run.lines.values()]
  if (lines.some(({ scope }) => CPU_SCOPE.test(scope))) return true
  // By default, perf counts task-clock for a process and cpu-clock for CPUs.
  const has = (clock: string) => lines.some(({ event }) => event.startsWith(clock))
  return !has('task-clock') && (has('cpu-clock') || isMost(groups, areEnabledUnequally))
}

/** All counters of a process are enabled for equally long. System-wide, that time grows with the number of cores. */
function areEnabledUnequally(group: readonly CounterLine[]): boolean {
  const timed = group.filter(({ runningNs }) => runningNs > 0)
  const atLeast = timed.reduce((most, one) => Math.max(most, one.runningNs / (one.percent + 1)), 0)
  return timed.some(({ runningNs, percent }) => (runningNs / percent) * ENABLED_TOLERANCE < atLeast)
}

function isMost<T>(items: readonly T[], test: (item: T) => boolean): boolean {
  return items.filter(test).length > items.length / 2
}
