/** Reduces a profile of the member's process to the member's own stacks, in one pass through the phase. */
import { heapProfileOf, parseCpuProfile } from '../../../analysis/profiles/readers/cpu-profile.ts'
import {
  type Frame,
  type Profile,
  type ProfileKind,
  stackOf,
} from '../../../analysis/stacks/profile.ts'
import { ProfileBuilder } from '../../../analysis/stacks/profile-builder.ts'
import type { SourceLocator } from '../../../analysis/stacks/source-position.ts'
import { sourceLocator } from '../../profiles/source-maps.ts'
import { PROFILED_FUNCTION, type Sampled } from './process/job.ts'

type Stack = {
  readonly frames: readonly Frame[]
  readonly samples: number
  readonly weight: number
}

const THREAD = 'protocol'
const DRIVER_FOLDER = '/harness/cost/agent/process/'
/** Replaces the files of that folder, which the reader would shorten to the agent's own `agent/process/`. */
const DRIVER_FILE = 'driver'

export function memberProfile({ cpuProfile, passS }: Sampled, title: string): Profile {
  const stacks = phaseStacks(
    parseCpuProfile(cpuProfile, { thread: THREAD, locate: driverLocator() }),
  )
  // The time between samples includes waiting for a core, so each sample gets an equal part of the CPU time instead.
  const sampleS = passS / stacks.reduce((sum, { samples }) => sum + samples, 0)
  const builder = new ProfileBuilder('on-cpu')
  const thread = builder.thread(THREAD)
  let durationS = 0
  for (const { frames, samples } of stacks) {
    const own = frames.filter((frame) => !isDriver(frame))
    if (own.length === 0 || isDriver(frames.at(-1))) continue
    thread.hit(thread.stack(own.map((frame) => builder.frame(frame))), samples * sampleS, samples)
    durationS += samples * sampleS
  }
  return builder.build({ title, unit: 'seconds', counts: 'samples', durationS })
}

export function memberMemory(heapProfile: object, kind: ProfileKind): Profile {
  const parsed = heapProfileOf(heapProfile, { thread: THREAD, locate: driverLocator() })
  const builder = new ProfileBuilder(kind)
  const thread = builder.thread(THREAD)
  for (const { frames, weight } of parsed ? phaseStacks(parsed) : []) {
    const own = frames.filter((frame) => !isDriver(frame))
    if (own.length === 0 || isDriver(frames.at(-1))) continue
    thread.hit(thread.stack(own.map((frame) => builder.frame(frame))), weight, 1)
  }
  return builder.build({ title: '', unit: 'bytes', counts: 'records', durationS: undefined })
}

/** The sampled stacks from `PROFILED_FUNCTION` inwards. */
function phaseStacks({ threads, frames: table }: Profile): Stack[] {
  return threads.flatMap(({ tree }) =>
    tree.samples.flatMap((samples, node) => {
      const frames = stackOf(tree, node).flatMap((frame) => table[frame] ?? [])
      const outermost = frames.findIndex(({ name }) => name === PROFILED_FUNCTION)
      if (samples === 0 || outermost < 0) return []
      return {
        frames: frames.slice(0, outermost + 1).reverse(),
        samples,
        weight: tree.self[node] ?? 0,
      }
    }),
  )
}

function driverLocator(): SourceLocator {
  const locate = sourceLocator()
  return (position) =>
    position.url.includes(DRIVER_FOLDER) ? { ...position, url: DRIVER_FILE } : locate(position)
}

function isDriver(frame: Frame | undefined): boolean {
  return frame?.file === DRIVER_FILE
}
