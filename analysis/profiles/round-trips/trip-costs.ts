/** Ranks the work and the waits of round trips together, by the time that each adds to one. */
import { sum } from 'simple-statistics'
import type { TripCost } from '../../records/profile-report.ts'
import { timesBySite } from '../../round-trips/sites.ts'
import type { TracedTrip } from '../../round-trips/trip-stacks.ts'
import { authorsCodeTest, rankCosts } from '../metrics/rank-costs.ts'
import { STATE_FRAMES, tripProfile } from './trip-profile.ts'

type Unshared = Omit<TripCost, 'share'>

/** Largest first. The shares are of the whole mean round trip, which also has the time in code without names. */
export function tripCosts(trips: readonly TracedTrip[]): TripCost[] {
  const waits = waitCosts(trips)
  const work = tripProfile(
    '',
    trips.map((trip) => ({
      ...trip,
      times: trip.times.filter(({ activity }) => activity !== 'waits'),
    })),
  )
  const states: readonly string[] = Object.values(STATE_FRAMES)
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

function waitCosts(trips: readonly TracedTrip[]): Unshared[] {
  const times = trips.flatMap((trip) => trip.times)
  const isOwn = authorsCodeTest([...new Set(times.flatMap(({ stack }) => stack))])
  const waits = times.flatMap(({ role, activity, stack, timeS }) =>
    activity === 'waits' && timeS > 0 ? { member: role, activity, stack, timeS } : [],
  )
  return [...timesBySite(waits, isOwn).values()].map(({ cause, timeS }) => ({
    kind: cause.function === undefined ? 'activity' : 'function',
    name: cause.function ?? STATE_FRAMES.waits,
    file: '',
    line: 0,
    wait: cause,
    timeS: timeS / trips.length,
  }))
}
