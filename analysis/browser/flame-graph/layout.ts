/** Positions the boxes of a flame graph in weights and rows, independently of pixels. */

import type { SheetThread } from '../../stacks/graph/graph-sheet.ts'
import { threadLabel } from '../../stacks/graph/wording.ts'
import { type Frame, totalsOf } from '../../stacks/profile.ts'

/**
 * The nodes with non-zero weight in depth-first order, heaviest callee first. Box i is node `nodes[i]`, is in row
 * `depths[i]` and starts at weight `lefts[i]`. `ends[i]` is the first box after its subtree, so that a box that is too
 * narrow to see can be skipped with all its callees.
 */
export type Layout = {
  readonly nodes: readonly number[]
  readonly depths: readonly number[]
  readonly lefts: readonly number[]
  readonly ends: readonly number[]
  /** The weight of each node, including callees. */
  readonly totals: readonly number[]
  /** The box of each node; −1 where it has none. */
  readonly boxes: readonly number[]
}

/** `self` may omit some of the tree's weights, such as waiting time. */
export function layoutTree(parents: readonly number[], self: readonly number[]): Layout {
  const totals = totalsOf({ parents }, self)
  const children: number[][] = parents.map(() => [])
  parents.forEach((parent, node) => {
    if (parent >= 0 && (totals[node] ?? 0) > 0) children[parent]?.push(node)
  })
  const nodes: number[] = []
  const depths: number[] = []
  const lefts: number[] = []
  const ends: number[] = []
  const boxes = parents.map(() => -1)
  // A stack of nodes still to be placed. `~box` marks the end of that box's subtree.
  const pending: { item: number; depth: number; left: number }[] = [{ item: 0, depth: 0, left: 0 }]
  for (let entry = pending.pop(); entry !== undefined; entry = pending.pop()) {
    const { item: node, depth, left } = entry
    if (node < 0) {
      ends[~node] = nodes.length
      continue
    }
    const box = nodes.length
    boxes[node] = box
    nodes.push(node)
    depths.push(depth)
    lefts.push(left)
    ends.push(0)
    pending.push({ item: ~box, depth, left })
    const callees = (children[node] ?? []).sort((a, b) => (totals[b] ?? 0) - (totals[a] ?? 0))
    let right = left + callees.reduce((sum, child) => sum + (totals[child] ?? 0), 0)
    for (const child of callees.reverse()) {
      right -= totals[child] ?? 0
      pending.push({ item: child, depth: depth + 1, left: Math.max(left, right) })
    }
  }
  return { nodes, depths, lefts, ends, totals, boxes }
}

/** The total weight of the matching boxes. A match nested in another is not counted again. */
export function matchedWeight(layout: Layout, isMatch: (node: number) => boolean): number {
  let weight = 0
  for (let box = 0; box < layout.nodes.length;) {
    const node = layout.nodes[box] ?? 0
    const isMatching = node > 0 && isMatch(node)
    if (isMatching) weight += layout.totals[node] ?? 0
    box = isMatching ? (layout.ends[box] ?? box + 1) : box + 1
  }
  return weight
}

/** The box at this weight in this row; −1 when there is none. */
export function boxAt(layout: Layout, depth: number, weight: number): number {
  const { nodes, depths, lefts, ends, totals } = layout
  for (let box = 0; box < nodes.length;) {
    const left = lefts[box] ?? 0
    const isInside = weight >= left && weight < left + (totals[nodes[box] ?? 0] ?? 0)
    if (isInside && depths[box] === depth) return box
    box = isInside ? box + 1 : (ends[box] ?? nodes.length)
  }
  return -1
}

/** Merges the threads into one tree, with a box per thread under the root. Every per-node array is carried over. */
export function mergedThreadTree<
  T extends { frames: readonly number[]; parents: readonly number[] },
>(
  threads: readonly Omit<SheetThread<T>, 'busy'>[],
  frames: readonly Frame[],
): { tree: T; frames: Frame[] } {
  const mergedFrames = [...frames]
  const tree: Record<string, unknown[]> = {}
  for (const key of Object.keys(threads[0]?.tree ?? {})) tree[key] = [key === 'frames' ? -1 : 0]
  tree['parents'] = [-1]
  for (const thread of threads) {
    const offset = tree['parents'].length
    for (const [key, values] of Object.entries(thread.tree as Record<string, readonly unknown[]>)) {
      for (const value of values) tree[key]?.push(value)
    }
    const mergedParents = tree['parents']
    for (let node = offset + 1; node < mergedParents.length; node += 1) {
      mergedParents[node] = (mergedParents[node] as number) + offset
    }
    mergedParents[offset] = 0
    if (tree['frames'] !== undefined) tree['frames'][offset] = mergedFrames.length
    const name = threadLabel(thread)
    mergedFrames.push({ name, file: '', line: 0, layer: 'native', isWaiting: false, tiers: {} })
  }
  return { tree: tree as unknown as T, frames: mergedFrames }
}
