/**
 * Builds a profile one stack at a time. Equal frames and equal stacks are stored once, so memory grows with the number
 * of distinct stacks and not with the length of the capture.
 */
import { layerOf } from './layers.ts'
import {
  type Frame,
  isSampled,
  type Profile,
  type ProfileKind,
  type ProfileThread,
  type StackTree,
  squaresOf,
  type Tier,
  type Weighting,
} from './profile.ts'
import { isWaitingIn } from './waiting.ts'

type Draft<T> = { -readonly [Key in keyof T]: T[Key] }
type FrameDraft = Omit<Frame, 'tiers'> & { readonly tiers: Draft<Frame['tiers']> }

/** If `layer` is omitted, it is derived from the name and file. */
export type FrameInput = Pick<Frame, 'name' | 'file' | 'line'> & {
  readonly layer?: Frame['layer'] | undefined
}

type Metadata = Pick<Profile, 'title' | 'durationS'> &
  Weighting & { readonly intervalBytes?: number | undefined }

/** Each distinct call path takes more than a kilobyte by the time it is drawn. */
const CALL_PATHS_MAX = 1_000_000
const PYTHON_FILE = /\.py$|^<frozen /
const ROUNDING = 1e-9
export const TOO_LARGE = 'profiles read only in part, because their stacks are too large'

export class ProfileBuilder {
  readonly #kind: ProfileKind
  readonly #frames: FrameDraft[] = []
  readonly #frameIds = new Map<string, number>()
  readonly #threads = new Map<string, ThreadBuilder>()
  readonly #problems = new Map<string, number>()
  readonly #size = { nodes: 0 }

  constructor(kind: ProfileKind) {
    this.#kind = kind
  }

  /** Returns the frame's index in the frame table, adding the frame if it is new. */
  frame({ name, file, line: givenLine, layer }: FrameInput): number {
    // Python's profilers give the line that was running, which would split a function into its lines.
    const line = PYTHON_FILE.test(file) ? 0 : givenLine
    const key = `${line} ${file}\n${name}`
    const existing = this.#frameIds.get(key)
    if (existing !== undefined) return existing
    const id = this.#frames.length
    this.#frameIds.set(key, id)
    const place = { name, file }
    const isWaiting = isWaitingIn(this.#kind, place)
    this.#frames.push({ ...place, line, layer: layer ?? layerOf(place), isWaiting, tiers: {} })
    return id
  }

  /** Records that the frame was sampled in this JIT tier. */
  ran(frame: number, tier: Tier, count: number): void {
    const tiers = this.#frames[frame]?.tiers
    if (tiers !== undefined) tiers[tier] = (tiers[tier] ?? 0) + count
  }

  /** Like `frame`, and records the frame's JIT tier for `count` samples. */
  sampledFrame(frame: FrameInput & { readonly tier: Tier | undefined }, count: number): number {
    const id = this.frame(frame)
    if (frame.tier !== undefined) this.ran(id, frame.tier, count)
    return id
  }

  /** Returns the builder for a thread, which is identified by both its name and its id. */
  thread(name: string, tid?: number): ThreadBuilder {
    const key = `${tid ?? ''} ${name}`
    let thread = this.#threads.get(key)
    if (thread === undefined) {
      thread = new ThreadBuilder(name, tid, this.#size)
      this.#threads.set(key, thread)
    }
    return thread
  }

  /**
   * Whether a stack of this depth is certain to fit. Readers of formats in which a few bytes can stand for many frames
   * ask before they expand a stack, and stop if it does not.
   */
  admits(depth: number): boolean {
    if (this.#size.nodes + depth <= CALL_PATHS_MAX) return true
    this.problem(TOO_LARGE)
    return false
  }

  problem(what: string, count = 1): void {
    if (count > 0) this.#problems.set(what, (this.#problems.get(what) ?? 0) + count)
  }

  build({ intervalBytes, ...metadata }: Metadata): Profile {
    const problems = [...this.#problems].map(([what, count]) => ({ what, count }))
    return {
      ...metadata,
      ...(intervalBytes !== undefined && { intervalBytes }),
      kind: this.#kind,
      frames: this.#frames,
      threads: [...this.#threads.values()].map((thread) =>
        thread.build(isSampled({ ...metadata, kind: this.#kind })),
      ),
      problems,
    }
  }
}

export class ThreadBuilder {
  readonly #name: string
  readonly #tid: number | undefined
  readonly #tree = { frames: [-1], parents: [-1], self: [0], samples: [0] }
  readonly #squares = [0]
  readonly #children: Map<number, number>[] = []
  /** Shared by the threads of a profile. */
  readonly #size: { nodes: number }

  constructor(name: string, tid: number | undefined, size: { nodes: number }) {
    this.#size = size
    size.nodes += 1
    this.#name = name
    this.#tid = tid
  }

  /** The node of `frame` called from `parent`; 0 is the empty stack. */
  child(parent: number, frame: number): number {
    this.#children[parent] ??= new Map()
    const children = this.#children[parent]
    let node = children.get(frame)
    if (node === undefined) {
      node = this.#tree.frames.length
      children.set(frame, node)
      this.#size.nodes += 1
      this.#tree.frames.push(frame)
      this.#tree.parents.push(parent)
      this.#tree.self.push(0)
      this.#tree.samples.push(0)
      this.#squares.push(0)
    }
    return node
  }

  /** The node of a whole stack, outermost frame first. */
  stack(frames: readonly number[]): number {
    return frames.reduce((node, frame) => this.child(node, frame), 0)
  }

  /**
   * `weight` is in the profile's unit. `samples` is 1 for a record whose number of samples is unknown. `squares` is
   * needed if the samples differ in weight.
   */
  hit(node: number, weight: number, samples: number, squares = weight ** 2 / (samples || 1)): void {
    this.#squares[node] = (this.#squares[node] ?? 0) + squares
    this.#tree.self[node] = (this.#tree.self[node] ?? 0) + weight
    this.#tree.samples[node] = (this.#tree.samples[node] ?? 0) + samples
  }

  /** Merges in another tree with its weights. Its frame n corresponds to frame `ids[n]` here. */
  add(tree: StackTree, ids: readonly number[]): void {
    this.place(tree, ids).forEach((node, at) => {
      this.hit(node, tree.self[at] ?? 0, tree.samples[at] ?? 0, tree.squares?.[at])
    })
  }

  /** Like `add`, without the weights. Returns the node here that corresponds to each node of the other tree. */
  place(tree: StackTree, ids: readonly number[]): number[] {
    const nodes: number[] = []
    tree.frames.forEach((frame, sourceNode) => {
      const parent = nodes[tree.parents[sourceNode] ?? -1]
      nodes.push(parent === undefined ? 0 : this.child(parent, ids[frame] ?? 0))
    })
    return nodes
  }

  /** `isSampled`: the counts are those of a random sample, so the spread of their weights matters. */
  build(isSampled: boolean): ProfileThread {
    const even = squaresOf(this.#tree)
    const isUneven =
      isSampled && this.#squares.some((sum, node) => sum > (even[node] ?? 0) * (1 + ROUNDING))
    const tree = isUneven ? { ...this.#tree, squares: this.#squares } : this.#tree
    return { name: this.#name, tid: this.#tid, tree }
  }
}
