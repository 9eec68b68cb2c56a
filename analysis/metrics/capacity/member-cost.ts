/**
 * What one real member spends among scripted peers, from the running totals of a record.
 *
 * State syncs are rare and large, so whether one falls into a stretch of time is chance. Their cost is therefore measured
 * by itself. Means leave out the periodic syncs that did happen, and have the average number of them instead.
 */
import type { PeersRecord, PeersSample } from '../../records/peers.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { isRolloutAlone, isUnfinished, replacedIn } from './backlog.ts'

/** A member's use of resources over an interval. Memory is the level at its end. */
export type Usage = {
  readonly cpuCores: number
  readonly rssBytes: number
  readonly sentBytesPerS: number | null
  readonly receivedBytesPerS: number | null
}

/** Bytes are NaN if they were not counted. */
export type Work = Readonly<Record<(typeof RESOURCES)[number], number>>

export type MemberCost = {
  /** Over the measurement if nothing happened in it, or else over the warm-up. Undefined if that was too short. */
  readonly rest: Usage | undefined
  readonly restDurationS: number
  /** From the start of the measurement until the last change of the peers. Undefined without one. */
  readonly rollout: Usage | undefined
  /** The highest value of each resource: at rest, in a second with a state sync, or in any interval of the measurement. */
  readonly peak: Usage | undefined
  /** What one adds. Undefined if none happened at rest. */
  readonly stateSync: Work | undefined
  /** The peers that left or crashed, and whose place another took. */
  readonly replaced: number
  /** The CPU time above the resting rate, until gossip was at rest again. Null if there was none, or if other work shared it. */
  readonly cpuSPerReplaced: number | null
  /** The measurement ended before that, so the figure is a lower bound. */
  readonly isUnfinished: boolean
}

type PeerRun = Partial<Pick<RunRecord, 'peers' | 'faults'>>

/** The time between two samples. */
type Interval = Work & {
  readonly atS: number
  readonly durationS: number
  readonly rssBytes: number
  readonly periodicSyncs: number
  /** A sync is counted when its connection ends, but the member works on it before and after. */
  readonly isNearSync: boolean
}

const RESOURCES = ['cpuS', 'sentBytes', 'receivedBytes'] as const
/** A rate over a shorter time would mostly show whether one packet fell into it. */
const INTERVAL_S_MIN = 0.45

/** Undefined without peers, and for a member that never learnt all of them or did not last until the measurement. */
export function memberCost({ peers, faults = [] }: PeerRun): MemberCost | undefined {
  if (peers === undefined || peers.known < peers.count) return undefined
  const { changes, changedAtS, backlogS, restS = backlogS, syncsPerS = 0 } = peers
  const all = intervalsOf(peers.samples)
  const measured = all.filter(({ atS }) => atS > 0)
  if (measured.length === 0) return undefined
  const isQuiet = faults.length === 0 && Object.values(changes).every((count) => count === 0)
  const warmUp = all.filter(({ atS }) => atS <= 0)
  const resting = isQuiet ? measured : warmUp
  const withoutSyncs = ratesOver(resting.filter(({ isNearSync }) => !isNearSync))
  const stateSync = withoutSyncs && syncCost(isQuiet ? all : warmUp, withoutSyncs)
  const base = withoutSyncs ?? ratesOver(resting)

  const plusSyncs = (rates: Work, perS: number): Work =>
    byResource((name) => rates[name] + perS * (stateSync?.[name] ?? 0))
  /** The rates without the periodic syncs. */
  const netRates = (intervals: readonly Interval[]): Work | undefined => {
    const rates = ratesOver(intervals)
    const syncs = total(intervals, 'periodicSyncs')
    return rates && plusSyncs(rates, -syncs / total(intervals, 'durationS'))
  }
  const until = (endS: number): Interval[] =>
    measured.filter(({ atS, durationS }) => atS - durationS < endS)

  // A runtime may keep the garbage of our drain until the rollout makes it collect, so the lower of the two rests counts.
  const rests = [resting, ...(restS ? [measured] : [])].flatMap((one) => one.slice(-1))
  const lowest = rests.sort((a, b) => a.rssBytes - b.rssBytes).slice(0, 1)
  const rest = base && usageOf(plusSyncs(base, syncsPerS), lowest)
  const changing = typeof changedAtS === 'number' ? until(changedAtS) : []
  const changingRates = netRates(changing)
  const inSync = base && stateSync && usageOf(plusSyncs(base, 1), resting)
  const overTime = usageOverTime(peers).filter(({ atS }) => atS > 0)

  const working = until((changedAtS ?? Infinity) + (restS ?? Infinity))
  const extraCores = (netRates(working)?.cpuS ?? Number.NaN) - (base?.cpuS ?? Number.NaN)
  const replaced = replacedIn(changes)
  const isAttributable = isRolloutAlone(changes) && extraCores > 0
  return {
    rest,
    restDurationS: total(resting, 'durationS'),
    rollout: changingRates && usageOf(plusSyncs(changingRates, syncsPerS), changing),
    peak: peakOf([rest, inSync, ...overTime].filter((one) => one !== undefined)),
    stateSync,
    replaced,
    cpuSPerReplaced: isAttributable ? (extraCores * total(working, 'durationS')) / replaced : null,
    isUnfinished: isUnfinished(peers),
  }
}

/** The usage between each two samples, with the time of the second. */
export function usageOverTime({ samples }: PeersRecord): (Usage & { readonly atS: number })[] {
  return intervalsOf(samples).flatMap((interval) => {
    const rates = ratesOver([interval])
    return rates === undefined ? [] : [{ ...usageOf(rates, [interval]), atS: interval.atS }]
  })
}

function intervalsOf(samples: readonly PeersSample[]): Interval[] {
  const syncsAt = (index: number): number => {
    const { syncs } = samples[Math.max(0, Math.min(samples.length - 1, index))] ?? {}
    return syncs === undefined ? 0 : syncs.periodic + syncs.joins
  }
  return samples.slice(1).map((after, index) => {
    const before = samples[index] as PeersSample
    const bytes = (direction: 'sent' | 'received'): number =>
      (after[direction]?.bytes ?? Number.NaN) - (before[direction]?.bytes ?? Number.NaN)
    return {
      atS: after.atS,
      durationS: after.atS - before.atS,
      rssBytes: after.rssBytes,
      cpuS: after.cpuS - before.cpuS,
      sentBytes: bytes('sent'),
      receivedBytes: bytes('received'),
      periodicSyncs: (after.syncs?.periodic ?? 0) - (before.syncs?.periodic ?? 0),
      isNearSync: syncsAt(index + 2) > syncsAt(index - 1),
    }
  })
}

/** `intervals` are at rest, and `base` has their rates between the syncs. */
function syncCost(intervals: readonly Interval[], base: Work): Work | undefined {
  const near = intervals.filter(({ isNearSync }) => isNearSync)
  const [syncs, durationS] = [total(near, 'periodicSyncs'), total(near, 'durationS')]
  if (syncs === 0) return undefined
  return byResource((name) => Math.max(0, total(near, name) - base[name] * durationS) / syncs)
}

/** The work per second. */
function ratesOver(intervals: readonly Interval[]): Work | undefined {
  const durationS = total(intervals, 'durationS')
  if (durationS < INTERVAL_S_MIN) return undefined
  return byResource((name) => total(intervals, name) / durationS)
}

function usageOf(rates: Work, intervals: readonly Interval[]): Usage {
  const ifCounted = (rate: number): number | null => (Number.isNaN(rate) ? null : Math.max(0, rate))
  return {
    cpuCores: Math.max(0, rates.cpuS),
    rssBytes: intervals.at(-1)?.rssBytes ?? 0,
    sentBytesPerS: ifCounted(rates.sentBytes),
    receivedBytesPerS: ifCounted(rates.receivedBytes),
  }
}

function peakOf(intervals: readonly Usage[]): Usage | undefined {
  if (intervals.length === 0) return undefined
  const highest = (key: keyof Usage): number => Math.max(...intervals.map((one) => one[key] ?? 0))
  const highestIfKnown = (key: keyof Usage): number | null =>
    intervals.some((one) => one[key] === null) ? null : highest(key)
  return {
    cpuCores: highest('cpuCores'),
    rssBytes: highest('rssBytes'),
    sentBytesPerS: highestIfKnown('sentBytesPerS'),
    receivedBytesPerS: highestIfKnown('receivedBytesPerS'),
  }
}

function total(intervals: readonly Interval[], key: Exclude<keyof Interval, 'isNearSync'>): number {
  return intervals.reduce((sum, interval) => sum + interval[key], 0)
}

function byResource(valueFor: (name: keyof Work) => number): Work {
  return Object.fromEntries(RESOURCES.map((name) => [name, valueFor(name)])) as Work
}
