/** Adds up traced round trips to a profile of their mean, so that its weights are seconds per probe. */
import { sum } from 'simple-statistics'
import { lengthOf } from '../../metrics/latency/cause-observations.ts'
import type { StackTime, TracedTrip } from '../../round-trips/trip-stacks.ts'
import { systemCallIn } from '../../round-trips/wait-purpose.ts'
import type { Profile } from '../../stacks/profile.ts'
import { type FrameInput, ProfileBuilder } from '../../stacks/profile-builder.ts'

/** The frames for time in which no function was seen running. */
export const STATE_FRAMES = {
  wakes: '(waking up)',
  waits: '(asleep)',
  preempted: '(waiting for a CPU)',
  /** Running time without a sample, such as the kernel's for a user who may not see it. */
  unsampled: '(running, not sampled)',
} as const

/** The peer and the prober are its two threads. */
export function tripProfile(title: string, trips: readonly TracedTrip[]): Profile {
  const builder = new ProfileBuilder('on-cpu')
  const steps = trips.flatMap((trip) => trip.steps)
  for (const role of new Set(steps.map((step) => step.role))) {
    const thread = builder.thread(role)
    const add = (stack: readonly FrameInput[], timeS: number, samples: number): void =>
      thread.hit(
        thread.stack(stack.map((frame) => builder.frame(frame))),
        timeS / trips.length,
        samples,
      )
    const times = trips.flatMap((trip) => trip.times).filter((time) => time.role === role)
    const running = steps.filter((step) => step.role === role && step.state === 'running')
    const ranS = sum(running.map(lengthOf)) / 1e9
    const sampledS = sum(times.map(({ activity, timeS }) => (activity === 'works' ? timeS : 0)))
    // Samples estimate a time that the context switches give exactly.
    const scale = Math.min(1, ranS / sampledS)
    for (const { activity, stack, timeS, samples } of times) {
      if (activity === 'works') add(stack, scale * timeS, samples)
      else if (activity !== 'rival')
        add([...untilCall(stack), stateFrame(activity)], timeS, samples)
    }
    if (ranS > sampledS) add([stateFrame('unsampled')], ranS - sampledS, 1)
  }
  const profile = builder.build({ title, unit: 'seconds', counts: 'samples', durationS: undefined })
  return { ...profile, isPerProbe: true }
}

/** Below its system call, every wait has the same functions of the scheduler. */
function untilCall(stack: StackTime['stack']): StackTime['stack'] {
  const at = stack.findIndex((frame) => systemCallIn([frame]) !== undefined)
  return at === -1 ? stack : stack.slice(0, at + 1)
}

function stateFrame(state: keyof typeof STATE_FRAMES): FrameInput {
  return { name: STATE_FRAMES[state], file: '', line: 0, layer: 'waiting' }
}
