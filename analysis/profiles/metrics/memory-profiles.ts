/** Arithmetic on profiles of memory. */
import type { Frame, Profile } from '../../stacks/profile.ts'
import { stackOf, weightingOf } from '../../stacks/profile.ts'
import { ProfileBuilder } from '../../stacks/profile-builder.ts'

type Stack = {
  readonly thread: string
  /** Outermost first. */
  readonly frames: readonly Frame[]
  readonly weight: number
  readonly samples: number
}

/** Leaves out every stack that has such a frame. */
export function withoutStacks(profile: Profile, isExcluded: (frame: Frame) => boolean): Profile {
  return withStacks(
    profile,
    stacksOf(profile).filter(({ frames }) => !frames.some(isExcluded)),
  )
}

/** What each stack has gained between two readings of one process. A stack that has lost weight is left out. */
export function growthBetween(before: Profile | undefined, after: Profile): Profile {
  return combine(before, after, (earlier, later) => later - earlier)
}

/** Gives each stack the smaller of its weights in two readings of one process. */
export function presentInBoth(before: Profile | undefined, after: Profile): Profile {
  return combine(before, after, Math.min)
}

/** What a runtime says is in use. Up to `unsampledBytes` of that may be older than the sampler, or of a kind that it omits. */
export type HeapTotal = { readonly bytes: number; readonly unsampledBytes: number }

/** The largest deviation from the runtime's total. A leak that is most of the heap is then right to about a fifth. */
const TOTAL_TOLERANCE = 0.12
/** The sum of the weights of a profile whose sizes are withheld. */
const PARTS = 1e6

/** Whether an estimate from a sample every `intervalBytes` is close enough to the runtime's total. */
export function agreesWithTotal(
  estimateBytes: number,
  total: HeapTotal,
  intervalBytes: number,
): boolean {
  const samplingError = 2 * Math.sqrt(total.bytes * intervalBytes)
  const tolerance = Math.max(TOTAL_TOLERANCE * total.bytes, samplingError)
  const excess = estimateBytes - total.bytes
  return excess <= tolerance && excess >= -tolerance - total.unsampledBytes
}

/** The same shares, in weights that are no sizes. */
export function withoutSizes(profile: Profile): Profile {
  const stacks = stacksOf(profile)
  const whole = stacks.reduce((sum, { weight }) => sum + weight, 0)
  return withStacks(
    { ...profile, unit: 'unknown', counts: 'records' },
    stacks.map((one) => ({ ...one, weight: Math.round((PARTS * one.weight) / whole), samples: 1 })),
  )
}

function combine(
  before: Profile | undefined,
  after: Profile,
  operation: (earlier: number, later: number) => number,
): Profile {
  const keyOf = ({ thread, frames }: Stack): string =>
    JSON.stringify([thread, frames.map(({ name, file, line }) => [name, file, line])])
  const earlier = new Map((before ? stacksOf(before) : []).map((one) => [keyOf(one), one]))
  const stacks = stacksOf(after).map((stack) => {
    const { weight = 0, samples = 0 } = earlier.get(keyOf(stack)) ?? {}
    return {
      ...stack,
      weight: operation(weight, stack.weight),
      samples: operation(samples, stack.samples),
    }
  })
  return withStacks(after, stacks)
}

function stacksOf({ frames, threads }: Profile): Stack[] {
  return threads.flatMap(({ name, tree }) =>
    tree.self.flatMap((weight, node) => {
      if (weight === 0) return []
      const stack = stackOf(tree, node).flatMap((id) => frames[id] ?? [])
      return { thread: name, frames: stack.reverse(), weight, samples: tree.samples[node] ?? 0 }
    }),
  )
}

function withStacks(profile: Profile, stacks: readonly Stack[]): Profile {
  const builder = new ProfileBuilder(profile.kind)
  for (const { thread: name, frames, weight, samples } of stacks) {
    if (weight <= 0) continue
    const thread = builder.thread(name)
    const node = thread.stack(frames.map((frame) => builder.frame(frame)))
    thread.hit(node, weight, Math.max(1, samples))
  }
  for (const { what, count } of profile.problems) builder.problem(what, count)
  const { title, durationS, intervalBytes } = profile
  return builder.build({ title, durationS, intervalBytes, ...weightingOf(profile) })
}
