/** Divides traced round trips into ordinary and slow ones, and gives their two profiles and their stored summary. */
import { median, sum } from 'simple-statistics'
import { lengthOf } from '../../metrics/latency/cause-observations.ts'
import type { RoundTripReport } from '../../records/profile-report.ts'
import type { TracedTrip } from '../../round-trips/trip-stacks.ts'
import { delayWorthExplainingNs } from '../../round-trips/typical.ts'
import type { Profile } from '../../stacks/profile.ts'
import { FUNCTIONS_MAX } from '../metrics/report-profiles.ts'
import { slowSites, unscheduledTest } from './slow-sites.ts'
import { tripCosts, withHandOver } from './trip-costs.ts'
import { tripProfile } from './trip-profile.ts'

export type ReportedTrips = {
  readonly report: RoundTripReport
  readonly profiles: readonly Profile[]
}

/** Undefined if none could be divided. */
export function reportTrips(traced: readonly TracedTrip[]): ReportedTrips | undefined {
  const trips = traced.filter(({ steps }) => steps.length > 0)
  if (trips.length === 0) return undefined
  const typicalNs = median(trips.map(lengthOf))
  const limitNs = typicalNs + delayWorthExplainingNs(typicalNs)
  const { slow = [], ordinary = [] } = Object.groupBy(trips, (trip) =>
    lengthOf(trip) < limitNs ? 'ordinary' : 'slow',
  )
  const profile = tripProfile('Round trips', ordinary)
  const work = ordinary.flatMap(({ times }) => times.filter(({ activity }) => activity === 'works'))
  const isUnscheduled = unscheduledTest(ordinary, typicalNs / 1e9)
  const inProgram = slow.filter((trip) => !isUnscheduled(trip))
  const report = {
    count: trips.length,
    medianS: typicalNs / 1e9,
    samples: sum(work.map(({ samples }) => samples)),
    costs: withHandOver(tripCosts(ordinary), ordinary).slice(0, FUNCTIONS_MAX),
    slow: {
      count: slow.length,
      limitS: limitNs / 1e9,
      sites: slowSites(inProgram, ordinary, typicalNs / 1e9),
      unscheduled: slow.length - inProgram.length,
    },
  }
  return {
    report,
    profiles: [profile, ...(slow.length > 0 ? [tripProfile('Slow round trips', slow)] : [])],
  }
}
