/**
 * The tool-independent profile: how often each stack was sampled in each thread. Each thread's stacks form a tree over
 * a frame table that all threads share. The trees are arrays of numbers, which keeps a profile small and plain JSON.
 * Always create one with ProfileBuilder, which maintains the invariants described here.
 */
import type { Layer } from '../records/layer-names.ts'
import type { GoroutineWait, ProfileView } from '../records/profile-report.ts'

/**
 * `wall`: sampled by wall-clock time, running or not (V8 inspector). `on-cpu`: sampled while running (perf).
 * `off-cpu`: weighted by the time spent not running. `heap`, `allocations`: memory in use, and ever allocated.
 * `goroutines`: where a Go program's goroutines were at one moment.
 */
export type ProfileKind = ProfileView['kind']

/**
 * The unit of a profile's weights. `samples`: all samples weigh the same. `cycles`, `events`: each sample weighs as much
 * as its period. `unknown`: the file does not say, so only shares have a meaning.
 */
export type WeightUnit = ProfileView['unit']

/**
 * What a profile's counts are. `samples`: observations of its kind, which are samples, waits, objects or goroutines.
 * `records`: entries of the file, each of which sums up an unknown number of observations. They say nothing about
 * sampling error.
 */
export type Counted = NonNullable<ProfileView['counts']>

/** A weight is a count only in the unit `samples`. With any other, a reader must say what it counted. */
export type Weighting =
  | { readonly unit: 'samples'; readonly counts?: 'samples' }
  | { readonly unit: Exclude<WeightUnit, 'samples'>; readonly counts: Counted }

/** The JIT tier in which V8 or a JVM ran a function. V8's inspector does not report it. */
export type Tier = 'interpreted' | 'baseline' | 'maglev' | 'turbofan' | 'compiled' | 'inlined'

export type Profile = {
  readonly title: string
  readonly kind: ProfileKind
  /** The unit of each tree's `self`; seconds if the sampling rate is known. */
  readonly unit: WeightUnit
  /** The meaning of each tree's `samples`. The default is `samples`. */
  readonly counts?: Counted
  /** From the first sample to the last; undefined when the capture has no times. */
  readonly durationS: number | undefined
  /** For sampled memory: the mean number of allocated bytes between two samples, if it is known. */
  readonly intervalBytes?: number
  /** Set if the profiler had no permission to sample the kernel, and no warning is shown with the profile. */
  readonly isUserOnly?: boolean
  /** Set if it is the mean of some round trips, waits included. Its title then says of which. */
  readonly isPerProbe?: boolean
  /** Only for a dump of goroutines as text. */
  readonly goroutineWaits?: readonly GoroutineWait[]
  readonly frames: readonly Frame[]
  readonly threads: readonly ProfileThread[]
  /** Parse errors, with counts. */
  readonly problems: readonly ProfileProblem[]
}

export type Frame = {
  readonly name: string
  /** Short: `agent/protocol/probing.ts`, `node:internal/timers`, `libc.so.6`; empty when not known. */
  readonly file: string
  /** The function's first line; 0 if unknown. */
  readonly line: number
  readonly layer: Layer
  /** Whether this frame and its callees are idle time. */
  readonly isWaiting: boolean
  /** Sample counts by JIT tier; empty if unknown. */
  readonly tiers: Readonly<Partial<Record<Tier, number>>>
}

export type ProfileThread = {
  readonly name: string
  readonly tid: number | undefined
  readonly tree: StackTree
}

/**
 * Node n is the stack that ends in frame `frames[n]`, called from node `parents[n]`. Node 0 is the
 * empty stack and has neither (−1). A parent comes before its children, and no two children of one
 * parent have the same frame.
 */
export type StackTree = {
  readonly frames: readonly number[]
  readonly parents: readonly number[]
  /** Weight of the samples that end exactly here, in the profile's unit. */
  readonly self: readonly number[]
  /** The number of samples or records that end exactly here; see the profile's `counts`. */
  readonly samples: readonly number[]
  /** The sum of the squared weights of those samples. Missing if, in every node, they all weigh the same. */
  readonly squares?: readonly number[] | undefined
}

export type ProfileProblem = { readonly what: string; readonly count: number }

/** The total weight of each node, including all of its callees. */
export function totalsOf(tree: Pick<StackTree, 'parents'>, self: readonly number[]): number[] {
  const totals = [...self]
  for (let node = totals.length - 1; node > 0; node -= 1) {
    const parent = tree.parents[node] ?? 0
    totals[parent] = (totals[parent] ?? 0) + (totals[node] ?? 0)
  }
  return totals
}

/** For each node, the sum of the squared weights of its samples, which is the variance of its weight. */
export function squaresOf({ self, samples, squares }: StackTree): readonly number[] {
  return squares ?? self.map((weight, node) => weight ** 2 / (samples[node] || 1))
}

/** The tree with the weights and samples of idle time set to zero. */
export function busyPart(tree: StackTree, frames: readonly Frame[]): StackTree {
  const isWaiting = waitingNodes(tree, frames)
  const ifBusy = (value: number, node: number) => (isWaiting[node] ? 0 : value)
  const squares = tree.squares && { squares: tree.squares.map(ifBusy) }
  return { ...tree, self: tree.self.map(ifBusy), samples: tree.samples.map(ifBusy), ...squares }
}

/** The frames of the stack that ends in `node`, innermost first. */
export function stackOf({ frames, parents }: StackTree, node: number): number[] {
  const stack: number[] = []
  for (let at = node; at > 0; at = parents[at] ?? 0) stack.push(frames[at] ?? 0)
  return stack
}

/** For each node, whether it is idle time: its own frame or any caller is a waiting frame. */
export function waitingNodes(
  tree: Pick<StackTree, 'frames' | 'parents'>,
  frames: readonly Frame[],
): boolean[] {
  const waiting: boolean[] = []
  tree.frames.forEach((frame, node) => {
    const parent = tree.parents[node] ?? -1
    waiting.push(waiting[parent] === true || frames[frame]?.isWaiting === true)
  })
  return waiting
}

export function weightingOf({
  unit,
  counts = 'samples',
}: Pick<Profile, 'unit' | 'counts'>): Weighting {
  return unit === 'samples' ? { unit } : { unit, counts }
}

/** Whether the counts are those of a random sample of time, so that they determine the sampling error. */
export function isSampled({ kind, counts }: Pick<ProfileView, 'kind' | 'counts'>): boolean {
  return (kind === 'on-cpu' || kind === 'wall') && counts !== 'records'
}

/**
 * About how many samples are behind the sizes of a memory profile; its counts of objects are scaled up like its sizes.
 * An object larger than the interval is always sampled, so it rightly counts as many. Undefined if the interval is unknown.
 */
export function memorySamplesOf({ intervalBytes = 0, unit, threads }: Profile): number | undefined {
  if (unit !== 'bytes' || intervalBytes <= 1) return undefined
  const bytes = threads.flatMap(({ tree }) => tree.self).reduce((sum, size) => sum + size, 0)
  return Math.max(1, Math.round(bytes / intervalBytes))
}

/** Whether all samples stand for about the same time, so that their counts can replace their weights. */
export function isEvenlyWeighted({ unit, counts }: Pick<ProfileView, 'unit' | 'counts'>): boolean {
  return (unit === 'seconds' || unit === 'samples') && counts !== 'records'
}

/** Returns the profile weighted by sample counts, for when the duration of some samples is unknown. */
export function countSamples(profile: Profile): Profile {
  if (profile.unit === 'samples') return profile
  const threads = profile.threads.map(({ tree: { squares: _, ...tree }, ...thread }) => ({
    ...thread,
    tree: { ...tree, self: tree.samples },
  }))
  return { ...profile, unit: 'samples', threads }
}

export function hasSamples(profiles: readonly Profile[]): boolean {
  return profiles.some(({ threads }) =>
    threads.some(({ tree }) => tree.samples.some((samples) => samples > 0)),
  )
}
