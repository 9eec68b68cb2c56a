/** Finds a member whose memory keeps growing, or that keeps a CPU busy, after all faults and loads have ended. */
import { formatBytes, formatDurationShort, formatPercent } from '../../formatting/format.ts'
import { lifeAt } from '../../metrics/detection/member-lists.ts'
import { type ExpectationResult, type History, MARKS } from '../verdict.ts'

/**
 * A garbage collector lets a heap grow for a while, but not to `factor` times its size plus `bytes`. Growth slower than
 * `bytesPerS` is not followed, and growth that has not reached the limit after `patienceS` is given up.
 */
const MEMORY = { bytesPerS: 2 ** 20, forS: 8, factor: 2, bytes: 32 * 2 ** 20, patienceS: 30 }
/** A member may use `factor` times its CPU before the faults, plus `cores`, plus a core for each `bytesPerCoreS` that it sends. */
const CPU = { forS: 8, factor: 3, cores: 0.15, bytesPerCoreS: 250_000 }

type Reading = { readonly atS: number; readonly rssBytes: number; readonly cpuS: number }
/** The readings of one process. */
type Series = { readonly member: string; readonly readings: readonly Reading[] }

export function memoryGrowthAfter(healedS: number, history: History): ExpectationResult {
  const expected = 'memory stops growing after the faults and loads have ended'
  const all = seriesIn(history, healedS, history.endS)
  // Growth shows only in a second reading. Simulated members have none.
  let isPending =
    history.levels?.some(({ usage }) => usage !== undefined) === true &&
    all.every(({ readings }) => readings.length < 2) &&
    history.endS < healedS + MEMORY.forS
  for (const series of all) {
    const isGrowing = (from: Reading, to: Reading): boolean =>
      to.rssBytes - from.rssBytes > MEMORY.bytesPerS * (to.atS - from.atS)
    for (const [first, last] of stretches(series, isGrowing)) {
      const forS = last.atS - first.atS
      if (forS >= MEMORY.forS && last.rssBytes > MEMORY.factor * first.rssBytes + MEMORY.bytes) {
        const observed = `the memory of ${series.member} grew from ${formatBytes(first.rssBytes)} to ${formatBytes(last.rssBytes)} in ${formatDurationShort(forS)} without faults or load`
        return { state: 'violated', expected, observed, atS: last.atS }
      }
      isPending ||= isLatest(last, history) && forS < MEMORY.patienceS
    }
  }
  return {
    state: isPending ? 'pending' : 'met',
    expected,
    observed: 'no growth',
    atS: history.endS,
  }
}

/** It counts the CPU time that a member got, so a shortage can hide a busy member, but cannot feign one. */
export function busyCpuAfter(healedS: number, history: History): ExpectationResult {
  const expected = 'CPU use subsides after the faults and loads have ended'
  const firstFaultS = history.marks.find(({ name }) => name === MARKS.affected)?.atS ?? healedS
  const usualCores = seriesIn(history, 0, firstFaultS).flatMap(
    ({ readings: [first, ...later] }) => {
      const last = later.at(-1)
      return first && last ? coresBetween(first, last) : []
    },
  )
  const before = Math.max(...usualCores)
  let isPending = false
  for (const series of usualCores.length === 0 ? [] : seriesIn(history, healedS, history.endS)) {
    const isBusy = (from: Reading, to: Reading): boolean =>
      coresBetween(from, to) >
      CPU.factor * before +
        CPU.cores +
        peakBytesPerS(history, series.member, to.atS) / CPU.bytesPerCoreS
    for (const [first, last] of stretches(series, isBusy)) {
      const forS = last.atS - first.atS
      if (forS >= CPU.forS) {
        const observed = `${series.member} used ${formatPercent(coresBetween(first, last))} of a core for ${formatDurationShort(forS)} without faults or load, up from ${formatPercent(before)}`
        return { state: 'violated', expected, observed, atS: last.atS }
      }
      isPending ||= isLatest(last, history)
    }
  }
  return { state: isPending ? 'pending' : 'met', expected, observed: 'not busy', atS: history.endS }
}

function seriesIn(history: History, fromS: number, toS: number): Series[] {
  const samples = (history.levels ?? []).filter(({ atS }) => atS >= fromS && atS <= toS)
  const byLife = Map.groupBy(samples, ({ member, atS }) => lifeAt(history, member, atS))
  return [...byLife].map(([life, own]) => ({
    member: life?.member ?? '',
    readings: own.flatMap(({ atS, usage }) => (usage ? { atS, ...usage } : [])),
  }))
}

/** Yields each reading that ends an interval in which the condition holds, with the reading since which it has held. */
function* stretches(
  { readings }: Series,
  holds: (from: Reading, to: Reading) => boolean,
): Generator<readonly [first: Reading, last: Reading]> {
  let first: Reading | undefined
  for (const [index, reading] of readings.entries()) {
    const previous = readings[index - 1]
    first = previous !== undefined && holds(previous, reading) ? (first ?? previous) : undefined
    if (first !== undefined) yield [first, reading]
  }
}

function coresBetween(from: Reading, to: Reading): number {
  return (to.cpuS - from.cpuS) / (to.atS - from.atS)
}

/** Whether the reading belongs to the last round of samples. */
function isLatest({ atS }: Reading, { levels = [] }: History): boolean {
  return atS > (levels.at(-1)?.atS ?? 0) - 0.5
}

/** The highest rate at which the member sent in the seconds before `atS`. */
function peakBytesPerS({ traffic }: History, member: string, atS: number): number {
  const rates = (traffic ?? [])
    .filter((one) => one.member === member && one.toS <= atS && one.toS > atS - CPU.forS)
    .map(({ udp, tcp, fromS, toS }) => (udp.bytes + tcp.bytes) / (toS - fromS))
  return Math.max(0, ...rates)
}
