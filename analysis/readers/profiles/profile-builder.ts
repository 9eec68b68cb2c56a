/**
 * Builds a profile one stack at a time. Equal frames and equal stacks are stored once, so memory grows with the number
 * of distinct stacks and not with the length of the capture.
 */
import { layerOf } from './layers.ts'
import type {
  Frame,
  Profile,
  ProfileKind,
  ProfileThread,
  StackTree,
  Tier,
  Weighting,
} from './profile.ts'
import { isWaitingIn } from './waiting.ts'

type Draft<T> = { -readonly [Key in keyof T]: T[Key] }
type FrameDraft = Omit<Frame, 'tiers'> & { readonly tiers: Draft<Frame['tiers']> }

/** If `layer` is omitted, it is derived from the name and file. */
export type FrameInput = Pick<Frame, 'name' | 'file' | 'line'> & {
  readonly layer?: Frame['layer'] | undefined
}

/** Each distinct call path takes more than a kilobyte by the time it is drawn. */
const CALL_PATHS_MAX = 1_000_000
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
  frame({ name, file, line, layer }: FrameInput): number {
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

  build(metadata: Pick<Profile, 'title' | 'durationS'> & Weighting): Profile {
    const problems = [...this.#problems].map(([what, count]) => ({ what, count }))
    return {
      ...metadata,
      kind: this.#kind,
      frames: this.#frames,
      threads: [...this.#threads.values()].map((thread) => thread.build()),
      problems,
    }
  }
}

export class ThreadBuilder {
  readonly #name: string
  readonly #tid: number | undefined
  readonly #tree = { frames: [-1], parents: [-1], self: [0], samples: [0] }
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
    }
    return node
  }

  /** The node of a whole stack, outermost frame first. */
  stack(frames: readonly number[]): number {
    return frames.reduce((node, frame) => this.child(node, frame), 0)
  }

  /** `weight` is in the profile's unit. `samples` is 1 for a record whose number of samples is unknown. */
  hit(node: number, weight: number, samples: number): void {
    this.#tree.self[node] = (this.#tree.self[node] ?? 0) + weight
    this.#tree.samples[node] = (this.#tree.samples[node] ?? 0) + samples
  }

  /** Merges in another tree with its weights. Its frame n corresponds to frame `ids[n]` here. */
  add(tree: StackTree, ids: readonly number[]): void {
    this.place(tree, ids).forEach((node, sourceNode) => {
      this.hit(node, tree.self[sourceNode] ?? 0, tree.samples[sourceNode] ?? 0)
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

  build(): ProfileThread {
    return { name: this.#name, tid: this.#tid, tree: this.#tree }
  }
}
