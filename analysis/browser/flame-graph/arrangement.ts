/**
 * What the graph shows of a view: one thread or all of them together, with or without waiting, and
 * what each node weighs then. All that the page draws and tells follows from it.
 */
import type { DiffTree } from '../../metrics/profiles/diff-profiles.ts'
import {
  type Frame,
  type StackTree,
  totalsOf,
  waitingNodes,
} from '../../readers/profiles/profile.ts'
import type { GraphSheet, SheetThread } from '../../reports/flamegraph/graph-sheet.ts'
import { threadLabel } from '../../reports/flamegraph/wording.ts'
import { type Layout, layoutTree, togetherTree } from './layout.ts'

export type Choice = {
  /** By its place in the view; the place after the last one stands for all together. */
  readonly thread: number
  readonly showsWaiting: boolean
  /** Which side of a difference boxes are as wide as. */
  readonly widths: 'before' | 'after'
}

export type Arrangement = {
  readonly view: GraphSheet
  readonly threadLabel: string
  /** All threads at once, each a box of its own in the first row. */
  readonly isTogether: boolean
  readonly frames: readonly Frame[]
  readonly tree: Pick<StackTree, 'frames' | 'parents'>
  readonly isWaiting: readonly boolean[]
  /** There was nothing else; it shows then although nobody asked for it. */
  readonly isAllWaiting: boolean
  readonly hidesWaiting: boolean
  /** Weight of each node alone; `layout` has it with what it called. */
  readonly self: readonly number[]
  readonly layout: Layout
  /** Samples of each node with what it called; undefined for a difference. */
  readonly samples: readonly number[] | undefined
  readonly difference: Difference | undefined
}

/** Both sides of each node with what it called. */
export type Difference = {
  readonly before: readonly number[]
  readonly after: readonly number[]
  /** Null where samples cannot tell. */
  readonly isBeyondChance: readonly (boolean | null | undefined)[]
  /** The largest of a single node. */
  readonly changeMax: number
}

type Weights = readonly number[]

export function arrange(view: GraphSheet, choice: Choice): Arrangement {
  const chosen = treeOf<StackTree | DiffTree>(view.threads, view.frames, choice.thread)
  const { tree, frames } = chosen
  const isWaiting = waitingNodes(tree, frames)
  const busyOf = (weights: Weights) => weights.map((weight, node) => (isWaiting[node] ? 0 : weight))
  const widths = 'self' in tree ? tree.self : tree[choice.widths]
  const isAllWaiting = busyOf(widths).every((weight) => weight === 0)
  const hidesWaiting = !choice.showsWaiting && !isAllWaiting
  const shownOf = (weights: Weights) => (hidesWaiting ? busyOf(weights) : weights)
  const totals = (weights: Weights) => totalsOf(tree, shownOf(weights))
  const self = shownOf(widths)
  return {
    view,
    ...chosen,
    isWaiting,
    isAllWaiting,
    hidesWaiting,
    self,
    layout: layoutTree(tree.parents, self),
    samples: 'self' in tree ? totals(tree.samples) : undefined,
    difference:
      'self' in tree
        ? undefined
        : differenceOf(totals(tree.before), totals(tree.after), tree.isBeyondChance),
  }
}

type ChosenTree<T> = Pick<Arrangement, 'threadLabel' | 'isTogether' | 'frames'> & {
  readonly tree: T
}

function treeOf<T extends Pick<StackTree, 'frames' | 'parents'>>(
  threads: readonly SheetThread<T>[],
  frames: readonly Frame[],
  place: number,
): ChosenTree<T> {
  const thread = threads[place]
  return thread === undefined
    ? { ...togetherTree(threads, frames), threadLabel: 'all threads', isTogether: true }
    : { tree: thread.tree, frames, threadLabel: threadLabel(thread), isTogether: false }
}

function differenceOf(
  before: Weights,
  after: Weights,
  isBeyondChance: Difference['isBeyondChance'],
): Difference {
  const changes = after.map((weight, node) => Math.abs(weight - (before[node] ?? 0)))
  const changeMax = changes.slice(1).reduce((max, change) => Math.max(max, change), 0)
  return { before, after, isBeyondChance, changeMax }
}

/** Where a node was called from, outermost first; it is the last one itself. */
export function pathTo({ tree }: Pick<Arrangement, 'tree'>, node: number): number[] {
  const path = [node]
  for (let at = node; at > 0; ) {
    at = tree.parents[at] ?? 0
    path.unshift(at)
  }
  return path
}
