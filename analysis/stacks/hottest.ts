/**
 * Attributes a profile's time to functions and layers. Self time is spent in the function itself, and total time includes
 * its callees. A recursive function is counted once per stack. Idle time is always excluded.
 */

import { LAYER_NAMES, type Layer } from '../records/layer-names.ts'
import {
  busyPart,
  type Frame,
  type Profile,
  type ProfileThread,
  type StackTree,
  squaresOf,
  totalsOf,
} from './profile.ts'

export type Hot = {
  readonly self: number
  readonly total: number
  /** Self time and total time as sample counts. */
  readonly selfSamples: number
  readonly totalSamples: number
}
type HotSum = { -readonly [Key in keyof Hot]: number }
export type HotFunction = Hot & { readonly frame: Frame }
export type HotLayer = Hot & { readonly layer: Layer }

export type ProfileSummary = {
  readonly samples: number
  /** Total non-waiting weight, in the profile's unit. Shares are relative to this. */
  readonly busy: number
  readonly busySamples: number
  readonly waiting: number
  /** Sorted by self time, largest first. Functions that were never sampled are omitted. */
  readonly functions: readonly HotFunction[]
  readonly layers: readonly HotLayer[]
}

const NOT_SAMPLED: Hot = { self: 0, total: 0, selfSamples: 0, totalSamples: 0 }

type ThreadStacks = Pick<ProfileThread, 'tree'>

/** Summarizes the given threads, or all threads by default. */
export function summarizeProfile(
  {
    frames,
    threads,
  }: Profile | (Pick<Profile, 'frames'> & { readonly threads: readonly ThreadStacks[] }),
  selectedThreads: readonly ThreadStacks[] = threads,
): ProfileSummary {
  const byFrame = frames.map((frame) => ({ frame, ...NOT_SAMPLED }))
  const byLayer = LAYER_NAMES.map((layer) => ({ layer, ...NOT_SAMPLED }))
  const layers = frames.map(({ layer }) => LAYER_NAMES.indexOf(layer))
  let busy = 0
  let busySamples = 0
  let waiting = 0
  let samples = 0
  for (const { tree } of selectedThreads) {
    const busyTree = busyPart(tree, frames)
    const layerByNode = tree.frames.map((frame) => layers[frame] ?? -1)
    addByGroup(byFrame, busyTree, tree.frames)
    addByGroup(byLayer, busyTree, layerByNode)
    busy += sum(busyTree.self)
    busySamples += sum(busyTree.samples)
    waiting += sum(tree.self)
    samples += sum(tree.samples)
  }
  return {
    samples,
    busy,
    busySamples,
    waiting: Math.max(0, waiting - busy),
    functions: byFrame
      .filter(({ totalSamples }) => totalSamples > 0)
      .sort((a, b) => b.self - a.self || b.total - a.total),
    layers: byLayer.filter(({ totalSamples }) => totalSamples > 0),
  }
}

/**
 * Samples of unequal weight tell less than their number suggests. This is the number of equal busy samples that would be as
 * precise (Kish's effective sample size).
 */
export function effectiveSamples(
  frames: readonly Frame[],
  threads: readonly ThreadStacks[],
): number {
  const trees = threads.map(({ tree }) => busyPart(tree, frames))
  const weight = sum(trees.map(({ self }) => sum(self)))
  const squares = sum(trees.map((tree) => sum(squaresOf(tree))))
  // Rounding makes it the exact count if the weights are equal.
  return Number((weight ** 2 / squares || 0).toPrecision(9))
}

/** The name of the thread in our agents that sends and answers pings. */
const PROTOCOL_THREAD = 'protocol'

/**
 * Whether reports start with all threads merged. Those on our agent's time start with its protocol thread instead, unless
 * another thread is busier, whose hot function they would hide.
 */
export function showsAllThreads(profile: Profile): boolean {
  const { frames, threads, unit } = profile
  if (threads.length < 2) return false
  if (unit === 'bytes' || !frames.some(({ layer }) => isAgent(layer))) return true
  const busyOf = ({ tree }: ThreadStacks): number => sum(busyPart(tree, frames).self)
  const main = mainThread(profile)
  const mainBusy = main === undefined ? 0 : busyOf(main)
  return profile.kind !== 'off-cpu' && threads.some((thread) => busyOf(thread) > mainBusy)
}

export function isAgent(layer: Layer | undefined): boolean {
  return layer === 'protocol' || layer === 'wire' || layer === 'transport'
}

/** The most relevant single thread: the one with the most protocol time, otherwise the busiest. */
export function mainThread({ frames, threads }: Profile): ProfileThread | undefined {
  const ranked = threads.map((thread) => {
    const { tree } = thread
    const { self } = busyPart(tree, frames)
    const inAgent: boolean[] = []
    tree.frames.forEach((frame, node) => {
      inAgent.push(inAgent[tree.parents[node] ?? -1] === true || isAgent(frames[frame]?.layer))
    })
    const agent = sum(self.filter((_, node) => inAgent[node]))
    const named = Number(thread.name === PROTOCOL_THREAD)
    return { thread, agent, named, busy: sum(self), any: sum(tree.self) }
  })
  ranked.sort((a, b) => b.agent - a.agent || b.named - a.named || b.busy - a.busy || b.any - a.any)
  return ranked[0]?.thread
}

/**
 * Adds the nodes of a stack tree to the sums of their groups, such as functions. Where a group calls itself, its total
 * counts that time once.
 */
function addByGroup(sums: readonly HotSum[], tree: StackTree, groups: readonly number[]): void {
  const totals = totalsOf(tree, tree.self)
  const totalSamples = totalsOf(tree, tree.samples)
  const outermost = outermostNodes(tree, groups)
  groups.forEach((group, node) => {
    const hot = sums[group]
    if (hot === undefined) return
    hot.self += tree.self[node] ?? 0
    hot.selfSamples += tree.samples[node] ?? 0
    if (!outermost[node]) return
    hot.total += totals[node] ?? 0
    hot.totalSamples += totalSamples[node] ?? 0
  })
}

/** For each node, whether none of its ancestors belongs to the same group. */
function outermostNodes(tree: StackTree, groups: readonly number[]): boolean[] {
  const children: number[][] = groups.map(() => [])
  tree.parents.forEach((parent, node) => {
    if (parent >= 0) children[parent]?.push(node)
  })
  const outermost = groups.map(() => false)
  const depthByGroup = new Map<number, number>()
  // Depth-first traversal. An entry `~node` on the stack marks the point at which the traversal leaves that node.
  const next = [0]
  for (let node = next.pop(); node !== undefined; node = next.pop()) {
    const isLeaving = node < 0
    const group = groups[isLeaving ? ~node : node] ?? -1
    const depth = depthByGroup.get(group) ?? 0
    depthByGroup.set(group, depth + (isLeaving ? -1 : 1))
    if (isLeaving) continue
    outermost[node] = depth === 0
    next.push(~node)
    for (const child of children[node] ?? []) next.push(child)
  }
  return outermost
}

/** The flame graph's page includes this file, and must load no package. */
function sum(values: readonly number[]): number {
  return values.reduce((all, value) => all + value, 0)
}
