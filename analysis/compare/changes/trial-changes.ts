/**
 * Finds significant changes in the untimed trials: in function CPU time, instructions, system calls, messages and
 * memory growth.
 */
import { mean, median, sum } from 'simple-statistics'
import { tracedMargin } from '../../judgement/margins.ts'
import { hasLevelledOff } from '../../metrics/resource-growth.ts'
import type { Change } from '../../records/comparison.ts'
import type { Explanation, MemberTrial } from '../../records/explanation.ts'
import { functionChanges } from './function-changes.ts'
import {
  allOf,
  FAMILY_ALPHA,
  levelsOf,
  mapSides,
  Rates,
  readingsOf,
  roundingVariance,
  type Sides,
  shiftOf,
  type UnjudgedChange,
} from './shift.ts'
import { syscallChanges } from './syscall-changes.ts'

export const MEMORY_GROWTH = 'memory.growth'
export const INSTRUCTIONS = 'cpu.instructions'
/** The message type given to all datagrams when there is no decoder for the protocol. */
export const UNTYPED = 'UDP'
/** Of the smallest change in memory growth that is reported. */
const SUSPECT_SHARE = 2 / 3
const GARBAGE_RATIO_MAX = 1.5

export function trialChanges(explanation: Explanation): Change[] {
  const changes = [
    ...functionChanges(explanation),
    ...instructionChanges(explanation),
    ...syscallChanges(explanation),
    ...messageChanges(explanation),
    ...growthChanges(explanation),
  ]
  const { updateRate } = explanation
  return changes.map((one) => ({
    ...one,
    ...(updateRate &&
      one.per === 'second' && {
        base: one.base / updateRate,
        candidate: one.candidate / updateRate,
        per: 'update',
      }),
    verdict: one.candidate > one.base ? 'regression' : 'improvement',
  }))
}

function instructionChanges(explanation: Explanation): UnjudgedChange[] {
  const readings = readingsOf(explanation, 'instructions')
  if (readings === undefined) return []
  const rates = new Rates(readings, explanation)
  const criterion = {
    alpha: FAMILY_ALPHA,
    threshold: (lower: number) => tracedMargin('instructions', lower),
  }
  const levels = rates.shift(({ count }) => count, criterion)
  if (levels === undefined) return []
  return [{ kind: 'metric', name: INSTRUCTIONS, ...levels, unit: 'count', per: rates.per }]
}

type Messages = NonNullable<MemberTrial['messages']>

function messageChanges(explanation: Explanation): UnjudgedChange[] {
  const rawReadings = readingsOf(explanation, 'messages')
  if (rawReadings === undefined) return []
  const isTyped = allOf(rawReadings).every(({ sent }) => sent[UNTYPED] === undefined)
  const readings = isTyped ? rawReadings : mapSides(rawReadings, withoutTypes)
  const rates = new Rates(readings, explanation)
  const { per } = rates
  const names = new Set(allOf(readings).flatMap(({ sent }) => Object.keys(sent)))
  const alpha = FAMILY_ALPHA / (2 * names.size)
  return [...names].flatMap((name): UnjudgedChange[] => {
    const count = ({ sent }: Messages): number => sent[name]?.count ?? 0
    const bytes = ({ sent }: Messages): number => sent[name]?.bytes ?? 0
    const counts = rates.shift(count, {
      alpha,
      threshold: (lower) => tracedMargin('messages', lower),
      varianceMin: () => roundingVariance(rates.exposure),
    })
    const sizes = mapSides(readings, (one) => bytes(one) / count(one))
    const bytesEach = allOf(sizes).every(Number.isFinite)
      ? shiftOf(sizes, { alpha, threshold: (lower) => tracedMargin('messageBytes', lower) })
      : undefined
    const changes: UnjudgedChange[] = []
    if (bytesEach !== undefined) {
      const levels = levelsOf(rates.of(bytes))
      // If the message count did not change significantly, use the same count for both sides, so that noise in the
      // count cannot outweigh the change in message size.
      const messageRate = mean(allOf(rates.of(count)))
      const atConstantCount = {
        base: messageRate * bytesEach.base,
        candidate: messageRate * bytesEach.candidate,
      }
      const reportedLevels = counts === undefined ? atConstantCount : levels
      changes.push({ kind: 'message', name, ...reportedLevels, unit: 'bytes', per, bytesEach })
    }
    if (counts !== undefined) changes.push({ kind: 'message', name, ...counts, unit: 'count', per })
    return changes
  })
}

function withoutTypes({ sent: { TCP, ...datagrams }, ...period }: Messages): Messages {
  const all = Object.values(datagrams)
  const total = {
    count: sum(all.map(({ count }) => count)),
    bytes: sum(all.map(({ bytes }) => bytes)),
  }
  return { ...period, sent: { [UNTYPED]: total, ...(TCP && { TCP }) } }
}

function growthChanges(explanation: Explanation): UnjudgedChange[] {
  const readings = readingsOf(explanation, 'memory')
  if (readings === undefined || allOf(readings).some(({ length }) => length < 8)) return []
  const threshold = growthThreshold(readings)
  const levels = shiftOf(growthBeyondGarbage(readings), { alpha: FAMILY_ALPHA, threshold })
  if (levels === undefined) return []
  return [{ kind: 'metric', name: MEMORY_GROWTH, ...levels, unit: 'bytes', per: 'minute' }]
}

type MemorySeries = NonNullable<MemberTrial['memory']>

/**
 * Between two collections, a steady member grows at the pace of its garbage. One that grows about as fast, and has not yet shrunk,
 * may only be waiting for its first collection.
 */
function growthBeyondGarbage(readings: Sides<MemorySeries>): Sides<number> {
  const steady = allOf(readings).filter((series) => growthPerMinute(series) === 0)
  const garbage = steady.length > 0 ? median(steady.flatMap((series) => slopesOf(series, 1))) : 0
  return mapSides(readings, (series) => {
    const growth = growthPerMinute(series)
    const hasShrunk = slopesOf(series, 1).some((slope) => slope < 0)
    return hasShrunk || growth >= GARBAGE_RATIO_MAX * garbage ? growth : 0
  })
}

/** The heap of a garbage-collected runtime grows for minutes even without a leak, so a leak must clearly exceed that normal growth. */
function growthThreshold(readings: Sides<MemorySeries>): (lower: number) => number {
  const sizeBytes = Math.min(...allOf(readings).map((series) => series[0]?.[1] ?? 0))
  return (lower) => Math.max(tracedMargin('bytesPerMinute', lower), 0.02 * sizeBytes)
}

/**
 * Whether longer readings might show a change in memory growth. A slow leak takes a page only every few seconds, so this averages over
 * the members. It uses the later half of the readings, because a new process grows anyway. A side without clusters counts as steady.
 */
export function seemsToGrow(readings: Sides<MemorySeries>): boolean {
  const { base, candidate } = mapSides(readings, (series) => {
    const [fromS = 0, before = 0] = series[Math.floor(series.length / 2)] ?? []
    const [toS = 0, after = 0] = series.at(-1) ?? []
    return Math.max(0, (60 * (after - before)) / (toS - fromS)) || 0
  })
  const [lower = 0, higher = 0] = [base, candidate]
    .map((clusters) => (clusters.length > 0 ? mean(clusters.flat()) : 0))
    .sort((a, b) => a - b)
  return higher - lower > SUSPECT_SHARE * growthThreshold(readings)(lower)
}

/**
 * Memory growth in bytes per minute, never negative. It is the median slope over windows a quarter as long as the
 * series, so a single jump or garbage collection does not affect it. Growth that has levelled off counts as none.
 */
function growthPerMinute(series: MemorySeries): number {
  if (hasLevelledOff(series.map(([atS, value]) => ({ atS, value })))) return 0
  return Math.max(0, median(slopesOf(series, Math.floor(series.length / 4))))
}

/** In bytes per minute, between each reading and the one that is `lag` readings later. */
function slopesOf(series: MemorySeries, lag: number): number[] {
  return series.slice(lag).map(([atS, bytes], at) => {
    const [beforeS = 0, before = 0] = series[at] ?? []
    return (60 * (bytes - before)) / (atS - beforeS)
  })
}
