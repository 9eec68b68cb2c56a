/** Divides the peer's running time among the things that its author can change. Only shares are kept, because tracing changes times. */
import { sum } from 'simple-statistics'
import { lengthOf } from '../../metrics/latency/cause-observations.ts'
import type { TripCost } from '../../records/profile-report.ts'
import type { TypicalWork } from '../../records/round-trip-steps.ts'
import type { Step } from '../../round-trips/divider.ts'
import { UNSEEN_THREADS } from '../../round-trips/handing-stack.ts'
import { roundTripOfLeg } from '../../round-trips/legs.ts'
import type { StackTime, TracedTrip } from '../../round-trips/trip-stacks.ts'
import { nearestToMedian } from '../../round-trips/typical.ts'
import { ANONYMOUS } from '../../stacks/frame-name.ts'
import { isUnnamed, KERNEL_FILE } from '../../stacks/layers.ts'
import type { Frame } from '../../stacks/profile.ts'
import { WAITS } from '../metrics/activities.ts'
import { EVENT_LOOP } from '../metrics/interpreters.ts'
import { costName } from '../report/cost-names.ts'
import { ownersOf } from './code-owners.ts'
import { FIXED_COSTS } from './fixed-costs.ts'
import { ownTestOf } from './slow-sites.ts'
import { isChangeable, tripCosts, withRankedStacks } from './trip-costs.ts'
import { STATE_FRAMES } from './trip-profile.ts'

/** One stall of the machine would outweigh many round trips. */
const MIDDLE_SHARE = 0.9
const COSTS_MAX = 5
const UNSEEN = 'work in threads that the profiler cannot see'
const BETWEEN_TRIPS = [...Object.values(WAITS), EVENT_LOOP]
const FOREIGN: readonly string[] = ['library', 'stdlib']
const NOT_RUNNING: readonly string[] = [STATE_FRAMES.wakes, STATE_FRAMES.preempted]
const ONLY_RUNNING = {
  state: 'running',
  tid: 0,
  withoutCpuNsMax: 0,
  queuedNs: 0,
  isAlone: true,
  earlierNs: 0,
  waiter: undefined,
  rival: undefined,
} as const

/**
 * Undefined without a sample. With `missesKernel`, running time without a sample is the kernel's. Otherwise it is the profiler's own,
 * or was missed by chance, and the samples stand for all.
 */
export function typicalWork(
  traced: readonly TracedTrip[],
  missesKernel: boolean,
): TypicalWork | undefined {
  return workOf(nearestToMedian(traced, lengthOf, MIDDLE_SHARE), missesKernel, [WAITS.other])
}

/** The same for samples from any time. Between round trips, members also wake for their timers, which is no function's cost. */
export function wholeWork(times: readonly StackTime[]): TypicalWork | undefined {
  const period = { fromNs: 0, toNs: 1e9 * sum(times.map(({ timeS }) => timeS)) }
  const leg = { ...period, role: 'peer', member: '' } as const
  const step: Step = { ...leg, ...ONLY_RUNNING }
  return workOf([{ ...roundTripOfLeg(leg), steps: [step], times }], false, BETWEEN_TRIPS)
}

function workOf(
  trips: readonly TracedTrip[],
  missesKernel: boolean,
  scheduling: readonly string[],
): TypicalWork | undefined {
  const times = withRankedStacks(trips).flatMap((trip) => trip.times)
  const samples = sum(times.map((one) => (one.activity === 'works' ? one.samples : 0)))
  if (samples === 0) return undefined
  const leftOut: readonly string[] = missesKernel ? NOT_RUNNING : Object.values(STATE_FRAMES)
  const all = tripCosts(trips).filter(({ wait, name }) => !wait && !leftOut.includes(name))
  const timeOf = (costs: readonly TripCost[]): number => sum(costs.map(({ timeS }) => timeS))
  const shareOf = (costs: readonly TripCost[]): number => timeOf(costs) / timeOf(all)
  const named = (...names: string[]): TripCost[] => all.filter(({ name }) => names.includes(name))
  const isOwn = ownTestOf(trips)
  const frames = times.flatMap(({ stack }) => stack)
  const libraries = new Set(
    frames.flatMap(({ name, layer }) => (FOREIGN.includes(layer) ? name : [])),
  )
  const costs = all
    .filter((cost) => isChangeable(cost) && !scheduling.includes(cost.name))
    .filter(({ file }) => file !== KERNEL_FILE)
    .slice(0, COSTS_MAX)
  return {
    samples,
    costs: costs.map((cost) => {
      const { kind, name, file, line, caller } = cost
      if (name === UNSEEN_THREADS.name) return { activity: UNSEEN, share: shareOf([cost]) }
      const call = kind === 'function' ? (mainCallee(cost, times, isOwn) ?? cost.call) : undefined
      const place = kind === 'function' ? { name, file, line } : caller
      return {
        ...(kind !== 'function' && { activity: costName(cost, all) }),
        ...(place && { function: place }),
        ...(call && { call }),
        ...((kind === 'package' || libraries.has(place?.name ?? '')) && { isLibrary: true }),
        share: shareOf([cost]),
      }
    }),
    // Inside a round trip, asyncio's loop works to receive the request.
    packetsShare: shareOf(
      named(FIXED_COSTS.packets, ...(scheduling.includes(EVENT_LOOP) ? [] : [EVENT_LOOP])),
    ),
    loopShare: shareOf(named(FIXED_COSTS.loop)),
    schedulingShare: shareOf(named(...scheduling)),
    ...ownersOf(times, timeOf(all) * trips.length),
  }
}

/** The function of a library that has more than half of the samples of an own function. It is the line to look for. */
function mainCallee(
  { name }: TripCost,
  times: readonly StackTime[],
  isOwn: (frame: Frame) => boolean,
): string | undefined {
  const calls = times.flatMap(({ activity, stack, timeS }) => {
    const at = stack.findLastIndex(isOwn)
    if (activity !== 'works' || stack[at]?.name !== name) return []
    const callee = stack[at + 1]
    const isNamed = callee !== undefined && callee.name !== ANONYMOUS && !isUnnamed(callee)
    return { timeS, callee: isNamed && callee.layer !== 'kernel' && callee.name }
  })
  const timeOf = (some: typeof calls): number => sum(some.map(({ timeS }) => timeS))
  const groups = [...Map.groupBy(calls, ({ callee }) => callee)]
  return groups.find(([, some]) => timeOf(some) > timeOf(calls) / 2)?.[0] || undefined
}
