/** Finds the site that has most of a large wait or work, in a few traced round trips. */
import { sum } from 'simple-statistics'
import { lengthOf } from '../../metrics/latency/cause-observations.ts'
import type { TypicalSite } from '../../records/round-trip-steps.ts'
import type { TailCause } from '../../records/tail.ts'
import { EVENT_LOOPS, holdingSite } from '../../round-trips/sites.ts'
import type { TracedTrip } from '../../round-trips/trip-stacks.ts'
import { type CausedState, nearestToMedian } from '../../round-trips/typical.ts'
import { ownTestOf, rivalIn, sitesIn, timeIn } from './slow-sites.ts'

export type SitesQuestion = {
  /** The large states of the timed round trips, the longest first. */
  readonly states: readonly CausedState[]
  /** No other thread ran during their waits. The traced ones cannot show that, because a profiler wakes threads. */
  readonly waitsAlone: boolean
  readonly hasGoroutines: boolean
}

/** One stall of the machine would outweigh all the other round trips. */
const MIDDLE_SHARE = 0.8
const HELD_SHARE_MIN = 0.1
const LOCKS = /^futex/

/** A wait is named for the longer of `asleep` and `waking`. Without those, it is a wait for the thread that runs. */
export function typicalSites(
  traced: readonly TracedTrip[],
  question: SitesQuestion,
): TypicalSite[] {
  const trips = nearestToMedian(traced, lengthOf, MIDDLE_SHARE)
  const { states } = question
  const waitsWhileRunning = timeIn(trips, ['rival']) > timeIn(trips, ['works'])
  const waitState = states.find((state) => state !== 'running') ?? (waitsWhileRunning && 'running')
  return states.flatMap((state) => {
    if (state !== waitState && state !== 'running') return []
    const site = state === waitState ? waitSite(trips, question) : workSite(trips)
    return site === undefined ? [] : { state, ...site }
  })
}

function workSite(trips: readonly TracedTrip[]): Omit<TypicalSite, 'state'> | undefined {
  const sampledS = seenS(trips, 'works')
  const site = holdingSite(sitesIn(trips, ['works'], ownTestOf(trips)), sampledS)
  return site?.cause.function ? { cause: site.cause, share: site.timeS / sampledS } : undefined
}

function waitSite(
  trips: readonly TracedTrip[],
  question: SitesQuestion,
): Omit<TypicalSite, 'state'> | undefined {
  const isOwn = ownTestOf(trips)
  const all = [...sitesIn(trips, ['waits'], isOwn)]
  // The call and the function come from two samplers, and either can miss a wait.
  const isPartOf = (part: TailCause, whole: TailCause): boolean =>
    (part.call !== undefined || part.function !== undefined) &&
    ((part.call ?? whole.call) === whole.call || isSameWait(part, whole)) &&
    (part.function ?? whole.function) === whole.function
  const named = all.filter(([, { cause }]) => isTelling(cause, question))
  const credited = named.map(([key, site]) => {
    const parts = all.filter(([, { cause }]) => isPartOf(cause, site.cause))
    return [key, { ...site, timeS: sum(parts.map(([, { timeS }]) => timeS)) }] as const
  })
  const waitedS = seenS(trips, 'waits')
  const site = holdingSite(new Map(credited), waitedS)
  if (site === undefined) return undefined
  const cause = withPurpose(site.cause, question)
  const share = site.timeS / waitedS
  // Without a privilege, a holder that sleeps has a sample in only a few waits.
  const heldS = Math.max(timeIn(trips, ['rival']), HELD_SHARE_MIN * waitedS)
  return { cause, share, ...(cause.waitsFor === 'lock' && rivalIn(trips, isOwn, heldS)) }
}

/** One sampler names the system call, and another the runtime's function around it. */
function isSameWait(one: TailCause, other: TailCause): boolean {
  return one.waitsFor !== undefined && one.waitsFor === other.waitsFor
}

/** Go's threads wait in its scheduler, whatever their goroutines wait for. */
function isTelling(cause: TailCause, { hasGoroutines }: SitesQuestion): boolean {
  if (cause.function !== undefined || cause.waitsFor === 'disk') return true
  return cause.call !== undefined && !hasGoroutines
}

/** A futex or an event loop can wait for anything. If no other thread runs meanwhile, a timeout ends the wait. */
function withPurpose(cause: TailCause, question: SitesQuestion): TailCause {
  const waitsAlone = question.waitsAlone && question.states.some((state) => state !== 'running')
  const { waitsFor, call = '' } = cause
  const mayTimeOut =
    waitsFor === 'thread' || (!waitsFor && (LOCKS.test(call) || EVENT_LOOPS.test(call)))
  if (mayTimeOut && waitsAlone) return { ...cause, waitsFor: 'timer' }
  // Without its function, a futex may as well be a condition variable.
  return !waitsFor && LOCKS.test(call) && cause.function !== undefined
    ? { ...cause, waitsFor: 'lock' }
    : cause
}

/** The time for which a stack is known. */
function seenS(trips: readonly TracedTrip[], activity: 'works' | 'waits'): number {
  const times = trips.flatMap((trip) => trip.times)
  return sum(
    times.map((one) => (one.activity === activity && one.stack.length > 0 ? one.timeS : 0)),
  )
}
