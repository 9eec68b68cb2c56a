/** Ranks the work and the waits of round trips together, by the time that each adds to one. */
import { sum } from 'simple-statistics'
import type { TripCost } from '../../records/profile-report.ts'
import type { TailCause } from '../../records/tail.ts'
import type { SiteTime } from '../../round-trips/sites.ts'
import type { TracedTrip } from '../../round-trips/trip-stacks.ts'
import { TypicalTrip } from '../../round-trips/typical.ts'
import { WAITS } from '../metrics/activities.ts'
import { rankCosts } from '../metrics/rank-costs.ts'
import { FIXED_COSTS, withFixedCostsApart } from './fixed-costs.ts'
import { ownTestOf, sitesIn } from './slow-sites.ts'
import { STATE_FRAMES, tripProfile } from './trip-profile.ts'

type Unshared = Omit<TripCost, 'share'>

/** A smaller site may be a stray sample, and does not take in a partly seen one. */
const WHOLE_PART_MIN = 0.1
const HAND_OVER = {
  kind: 'activity',
  name: 'the hand-over between threads',
  file: '',
  line: 0,
} as const

/** Largest first. The shares are of the whole mean round trip, which also has the time in code without names. */
export function tripCosts(trips: readonly TracedTrip[]): TripCost[] {
  const waits = waitCosts(trips)
  const work = tripProfile('', withRankedStacks(trips))
  const states: readonly string[] = Object.values({ ...STATE_FRAMES, ...FIXED_COSTS })
  const others = rankCosts(work).map(
    ({ weight, ...cost }): Unshared => ({
      ...cost,
      kind: states.includes(cost.name) ? 'runtime' : cost.kind,
      timeS: weight,
    }),
  )
  const wholeS =
    sum(work.threads.flatMap(({ tree }) => tree.self)) + sum(waits.map(({ timeS }) => timeS))
  return [...waits, ...others]
    .map((cost) => ({ ...cost, share: cost.timeS / wholeS }))
    .sort((one, other) => other.timeS - one.timeS)
}

/** The same round trips without their waits, and with one frame for each fixed cost. */
export function withRankedStacks(trips: readonly TracedTrip[]): TracedTrip[] {
  const stacks = trips.flatMap(({ times }) => times.map(({ stack }) => stack))
  const toRank = withFixedCostsApart(stacks, ownTestOf(trips))
  return trips.map((trip) => ({
    ...trip,
    times: trip.times
      .filter(({ activity }) => activity !== 'waits')
      .map((time) => ({ ...time, stack: toRank(time.stack) })),
  }))
}

/**
 * If most pings are answered by another thread than the one that received them, the work of scheduling and the time between the
 * two threads become one cost, which the program can avoid.
 */
export function withHandOver(costs: readonly TripCost[], trips: readonly TracedTrip[]): TripCost[] {
  const typical = new TypicalTrip()
  for (const trip of trips) typical.take(trip)
  const { handOverS } = typical.recorded ?? {}
  const [first] = costs
  if (handOverS === undefined || first === undefined) return [...costs]
  const timeOf = (name: string): number => costs.find((one) => one.name === name)?.timeS ?? 0
  const betweenS = Math.min(handOverS, timeOf(STATE_FRAMES.wakes))
  const handOver = { ...HAND_OVER, timeS: betweenS + timeOf(WAITS.other) }
  const others = costs
    .filter(({ name }) => name !== WAITS.other)
    .map((one) => (one.name === STATE_FRAMES.wakes ? { ...one, timeS: one.timeS - betweenS } : one))
  return [...others, handOver]
    .map((cost) => ({ ...cost, share: (cost.timeS * first.share) / first.timeS }))
    .sort((one, other) => other.timeS - one.timeS)
}

/** Whether an edit of the program can remove it. */
export function isChangeable({ kind, name }: TripCost): boolean {
  return kind !== 'runtime' && name !== WAITS.other && name !== 'JIT compilation'
}

function waitCosts(trips: readonly TracedTrip[]): Unshared[] {
  const sites = [...sitesIn(trips, ['waits'], ownTestOf(trips)).values()]
  return withPartsJoined(sites).map(({ cause, timeS }) => ({
    kind: cause.function === undefined ? 'activity' : 'function',
    name: cause.function ?? STATE_FRAMES.waits,
    file: '',
    line: 0,
    wait: cause,
    timeS: timeS / trips.length,
  }))
}

/** Where one sampler sees the function of a wait and another its call, many waits have only one of the two. */
function withPartsJoined(sites: readonly SiteTime[]): SiteTime[] {
  const largestFirst = sites.toSorted((one, other) => other.timeS - one.timeS)
  const wholeOf = (part: SiteTime): SiteTime =>
    largestFirst.find(
      ({ cause, timeS }) => isPartOf(part.cause, cause) && timeS >= WHOLE_PART_MIN * part.timeS,
    ) ?? part
  return [...Map.groupBy(sites, wholeOf)].map(([whole, parts]) => ({
    ...whole,
    timeS: sum(parts.map(({ timeS }) => timeS)),
  }))
}

/** Whether `whole` has both a function and a call, and `part` has nothing that contradicts them and at least one of them. */
export function isPartOf(part: TailCause, whole: TailCause): boolean {
  const fields = (['function', 'call'] as const).filter((field) => part[field] !== undefined)
  const isWhole = whole.function !== undefined && whole.call !== undefined
  const agrees = fields.length > 0 && fields.every((field) => part[field] === whole[field])
  return isWhole && agrees && part.member === whole.member && part.activity === whole.activity
}
