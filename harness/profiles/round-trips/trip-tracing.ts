/**
 * Records what members do inside their round trips. A rare delay is too small a part of an ordinary profile to stand out, and a wait
 * is not in it at all. A profiler therefore records samples and waits on the probes' clock, beside the context switches that say
 * which thread had each probe. Only the samples of those threads and times are kept.
 */
import type { Undivided } from '../../../analysis/records/round-trip-steps.ts'
import { Divider } from '../../../analysis/round-trips/divider.ts'
import type { RoundTrip } from '../../../analysis/round-trips/legs.ts'
import {
  type TracedTrip,
  TripStacks,
  withoutWaitsForReader,
} from '../../../analysis/round-trips/trip-stacks.ts'
import type { Profile } from '../../../analysis/stacks/profile.ts'
import type { Target } from '../../capture/target/target.ts'
import { attachInstrument } from '../../cluster/attach-instrument.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import {
  type RecordedMember,
  SwitchRecorder,
  threadsOf,
} from '../../machine/switches/switch-recorder.ts'
import type { Backend } from '../backend.ts'
import { runtimeOf } from '../process-runtime.ts'
import { BlockedThreads } from './blocked-threads.ts'

export type TracingOptions = {
  /** The legs of round trips name them by `address`. */
  readonly members: readonly RecordedMember[]
  /** It must support `periods`. */
  readonly profiler: Pick<Backend, 'watch'>
  readonly frequencyHz: number
  /** With these threads, /proc is also read for the call in which each thread waits. That needs no privilege, but a part of a CPU. */
  readonly answering?: readonly number[] | undefined
  /** It has divided round trips of the same members. A few traced ones are not enough to recognize a pool. */
  readonly earlier?: Divider
  /** Marks the program's own code. */
  readonly withOwners: (profile: Profile) => Profile
  readonly signal: AbortSignal
}

export interface TripTracing extends AsyncDisposable {
  /** Why there are no context switches. */
  readonly undivided: Undivided | undefined
  /** Returns the same round trips, in order, with their stacks. */
  stop(trips: readonly RoundTrip[]): Promise<TracedTrip[]>
}

export async function startTripTracing(
  target: Target,
  { members, profiler, frequencyHz, answering, earlier, withOwners, signal }: TracingOptions,
): Promise<TripTracing> {
  await using resources = new AsyncDisposableStack()
  const { path: folder } = resources.use(await temporaryFolder())
  const threads = new Map<string, number[]>()
  const blocked = resources.use(new BlockedThreads())
  const stacks = new TripStacks((member) => threads.get(member) ?? [], blocked.stackIn)
  const options = {
    frequencyHz,
    folder,
    signal,
    discard: signal,
    isOffCpu: false,
    periods: () => stacks.periods,
  }
  const attached = resources.use(
    await attachInstrument(target, () => profiler.watch(target, options)),
  )
  // The profiler comes first, because it needs more of the memory that a user may lock.
  const switches = resources.use(new SwitchRecorder(() => members))
  await switches.start()
  if (answering) blocked.watch(answering, members.flatMap(threadsOf))
  const isPython = runtimeOf(target.pid) === 'python'
  const cleanup = resources.move()
  return {
    undivided: switches.failure,
    async stop(trips) {
      blocked[Symbol.dispose]()
      switches.read()
      switches[Symbol.dispose]()
      for (const member of members) threads.set(member.address, threadsOf(member))
      const divider = new Divider(switches.log, earlier)
      const traced = trips.map((trip) => stacks.ask(trip, divider.divide(trip)?.steps ?? []))
      for (const profile of (await attached.detach()).seen.profiles)
        stacks.take(withOwners(profile))
      return traced.map((read) => (isPython ? withoutWaitsForReader(read()) : read()))
    },
    [Symbol.asyncDispose]: () => cleanup.disposeAsync(),
  }
}
