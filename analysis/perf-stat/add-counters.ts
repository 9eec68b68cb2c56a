/**
 * Sums the counters of each event over threads or core types, keeping events in order of first appearance. A thread
 * that never ran adds nothing, and an event that was never counted keeps a null value.
 */
import type { PerfCounter } from '../records/perf-stat-report.ts'

export function addCounters(counters: readonly PerfCounter[]): PerfCounter[] {
  return [...Map.groupBy(counters, ({ event }) => event).values()].map((same) => same.reduce(add))
}

function add(one: PerfCounter, other: PerfCounter): PerfCounter {
  const isUserOnly = one.isUserOnly || other.isUserOnly
  if (one.value === null || other.value === null) {
    const counted = one.value === null ? other : one
    // Of the reasons for a missing value, `not-counted` is the least informative, so any other is preferred.
    const preferred = counted.value === null && counted.status === 'not-counted' ? one : counted
    return { ...preferred, isUserOnly }
  }
  const value = one.value + other.value
  const weighted = one.value * one.countedShare + other.value * other.countedShare
  return {
    ...other,
    ...one,
    value,
    isUserOnly,
    countedShare: value === 0 ? Math.min(one.countedShare, other.countedShare) : weighted / value,
  }
}
