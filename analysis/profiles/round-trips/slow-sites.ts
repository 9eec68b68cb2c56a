/**
 * Finds where slow round trips spend their additional time. Each one counts for the innermost site that holds it. A sum of their
 * times would not do, because one long stall of the machine outweighs many delays of the program.
 */

import { median, sum } from 'simple-statistics'
import { lengthOf } from '../../metrics/latency/cause-observations.ts'
import type { SlowSite } from '../../records/profile-report.ts'
import type { TailCause } from '../../records/tail.ts'
import {
  DELAY_PART_MIN,
  holdingSite,
  type SiteTime,
  type TimeAt,
  timesBySite,
} from '../../round-trips/sites.ts'
import type { StackTime, TracedTrip } from '../../round-trips/trip-stacks.ts'
import { JVM_FILE } from '../../stacks/code-origin.ts'
import type { Frame } from '../../stacks/profile.ts'
import { WAITS } from '../metrics/activities.ts'
import { authorsCodeTest, rankCosts } from '../metrics/rank-costs.ts'
import { tripProfile } from './trip-profile.ts'

type OwnTest = (frame: Frame) => boolean

/** Fewer probes at one site may be chance. */
const PROBES_MIN = 3
const SAME_DELAY_MARGIN = 1 / 3

/** The site that loses the most time comes first. `typicalS` is the median of all round trips. */
export function slowSites(
  slow: readonly TracedTrip[],
  ordinary: readonly TracedTrip[],
  typicalS: number,
): SlowSite[] {
  const isOwn = ownTestOf([...slow, ...ordinary])
  const usual = sitesIn(ordinary, ['works', 'waits'], isOwn)
  const usualS = (key: string): number => (usual.get(key)?.timeS ?? 0) / ordinary.length
  const delayOf = (trip: TracedTrip): number => lengthOf(trip) / 1e9 - typicalS
  const held = slow.flatMap((trip) => {
    const site = holdingSite(sitesIn([trip], ['works', 'waits'], isOwn), delayOf(trip), usualS)
    const cause = site?.cause ?? unsampledWork(trip, typicalS)
    return cause === undefined ? [] : { trip, cause }
  })
  const sites = [...Map.groupBy(held, ({ cause }) => JSON.stringify(cause)).values()]
    .flatMap((group): SlowSite[] => {
      const [first] = group
      if (first === undefined || group.length < PROBES_MIN) return []
      const trips = group.map(({ trip }) => trip)
      const { activity, call } = first.cause
      const detail = {
        ...(call === undefined && activityIn(trips)),
        ...(activity === 'waits' && rivalIn(trips, isOwn)),
      }
      return [
        { ...first.cause, ...detail, probes: trips.length, delayS: median(trips.map(delayOf)) },
      ]
    })
    .sort(byLostTime)
  return withUnseenCredited(sites)
}

export function ownTestOf(trips: readonly TracedTrip[]): OwnTest {
  const stacks = trips.flatMap(({ times }) => times.map(({ stack }) => stack))
  return ownTestAmong([...new Set(stacks.flat())])
}

/** A JVM's own package is known by its `main`, which other threads do not show. Then all but the JDK and known libraries count. */
export function ownTestAmong(frames: readonly Frame[]): OwnTest {
  const isAuthors = authorsCodeTest(frames)
  if (frames.some(isAuthors)) return isAuthors
  return ({ file, layer }) => file === JVM_FILE && layer === 'native'
}

/** A sampler with a low rate misses many a millisecond of work, and one without a privilege misses the kernel's. */
function unsampledWork(trip: TracedTrip, typicalS: number): TailCause | undefined {
  const leastNs = (lengthOf(trip) + typicalS * 1e9) / 2
  const step = trip.steps.find((one) => one.state === 'running' && lengthOf(one) >= leastNs)
  return step && { member: step.role, activity: 'works' }
}

/** Delays that have no stack count for a named site with the same activity and about the same length. */
function withUnseenCredited(sites: readonly SlowSite[]): SlowSite[] {
  const isLike = (one: SlowSite, other: SlowSite): boolean =>
    one.member === other.member &&
    one.activity === other.activity &&
    Math.abs(one.delayS / other.delayS - 1) <= SAME_DELAY_MARGIN
  const ownerOf = (site: SlowSite): SlowSite =>
    isNamed(site) ? site : (sites.find((one) => isNamed(one) && isLike(one, site)) ?? site)
  return [...Map.groupBy(sites, ownerOf)]
    .map(([owner, all]) => ({ ...owner, probes: sum(all.map(({ probes }) => probes)) }))
    .sort(byLostTime)
}

export function isNamed(site: SlowSite): boolean {
  return site.function !== undefined || site.call !== undefined
}

function byLostTime(one: SlowSite, other: SlowSite): number {
  return other.probes * other.delayS - one.probes * one.delayS
}

/** Whether a slow round trip lost most of its delay before a thread had a CPU. One of its samples can outweigh all its running time. */
export function unscheduledTest(
  ordinary: readonly TracedTrip[],
  typicalS: number,
): (trip: TracedTrip) => boolean {
  const waitS = (trip: TracedTrip): number => timeIn([trip], ['wakes', 'preempted'])
  const usualS = median(ordinary.map(waitS))
  return (trip) => waitS(trip) - usualS > (lengthOf(trip) / 1e9 - typicalS) / 2
}

/** The function that another thread ran during much of a wait, as the holder of a lock does. */
export function rivalIn(
  trips: readonly TracedTrip[],
  isOwn: OwnTest,
  waitedS = timeIn(trips, ['waits']),
): Pick<SlowSite, 'rival'> {
  const site = holdingSite(sitesIn(trips, ['rival'], isOwn), waitedS)
  return site?.cause.function === undefined ? {} : { rival: site.cause.function }
}

/** Work such as garbage collection is named like a call, because the function around it only happened to start it. */
function activityIn(trips: readonly TracedTrip[]): Pick<SlowSite, 'call'> {
  const [largest] = rankCosts(tripProfile('', trips))
  const isGroup =
    (largest?.kind === 'activity' && largest.name !== WAITS.other) || largest?.kind === 'package'
  return isGroup && largest.share >= DELAY_PART_MIN ? { call: largest.name } : {}
}

function timesOf(
  trips: readonly TracedTrip[],
  activities: readonly StackTime['activity'][],
): StackTime[] {
  return trips.flatMap(({ times }) => times.filter(({ activity }) => activities.includes(activity)))
}

export function timeIn(
  trips: readonly TracedTrip[],
  activities: readonly StackTime['activity'][],
): number {
  return sum(timesOf(trips, activities).map(({ timeS }) => timeS))
}

export function sitesIn(
  trips: readonly TracedTrip[],
  activities: readonly StackTime['activity'][],
  isOwn: OwnTest,
): Map<string, SiteTime> {
  const times = timesOf(trips, activities).map(
    ({ role, activity, stack, timeS }): TimeAt<Frame> => {
      return { member: role, activity: activity === 'waits' ? 'waits' : 'works', stack, timeS }
    },
  )
  return timesBySite(times, isOwn)
}
