/**
 * Selects the part of a view to display (one thread or all, with or without waiting time) and computes the node
 * weights. Everything that the page draws or reports is derived from this arrangement.
 */
import type { GraphSheet, SheetDiffTree, SheetThread } from '../../stacks/graph/graph-sheet.ts'
import { threadLabel } from '../../stacks/graph/wording.ts'
import { type Frame, type StackTree, totalsOf, waitingNodes } from '../../stacks/profile.ts'
import { invertedTree } from './inverted-tree.ts'
import { type Layout, layoutTree, mergedThreadTree } from './layout.ts'

export type Choice = {
  /** An index into the view's threads. The index after the last one means all threads. */
  readonly thread: number
  readonly showsWaiting: boolean
  /** Callers are drawn below their callees. A diff is never inverted, because only its own nodes were tested. */
  readonly isInverted: boolean
  /** The side of a diff that determines the box widths. */
  readonly widths: 'before' | 'after'
}

export type Arrangement = {
  readonly view: GraphSheet
  readonly isInverted: boolean
  readonly threadLabel: string
  /** All threads are shown, each as a box in the first row. */
  readonly showsEveryThread: boolean
  readonly frames: readonly Frame[]
  readonly tree: Pick<StackTree, 'frames' | 'parents'>
  readonly isWaiting: readonly boolean[]
  /** The thread only waited, so waiting time is shown regardless of the user's choice. */
  readonly isAllWaiting: boolean
  readonly hidesWaiting: boolean
  /** The self weight of each node. `layout` has the weights including callees. */
  readonly self: readonly number[]
  readonly layout: Layout
  /** The sample count of each node, including callees. Undefined for a diff. */
  readonly samples: readonly number[] | undefined
  readonly difference: Difference | undefined
}

/** The weight of each node on both sides of a diff, including callees. */
export type Difference = {
  readonly before: readonly number[]
  readonly after: readonly number[]
  /** Null if the samples do not allow a significance test. */
  readonly isBeyondChance: readonly (boolean | null | undefined)[]
  /** The weight of the side that does not give the widths includes work from other stacks. */
  readonly hasMoved?: readonly boolean[]
  /** The largest absolute change of any node. */
  readonly changeMax: number
}

type Weights = readonly number[]

/** The same weights differ by less than this part if they are summed in another order. */
const ROUNDING = 1e-9

export function arrange(view: GraphSheet, choice: Choice): Arrangement {
  const isInverted = choice.isInverted && !view.isDiff
  const isShown = (index: number) => index === choice.thread || choice.thread >= view.threads.length
  const threads = isInverted
    ? view.threads.map((thread, index) =>
        isShown(index) ? { ...thread, tree: invertedTree(thread.tree, view.frames) } : thread,
      )
    : view.threads
  const selectedTree = treeOf<StackTree | SheetDiffTree>(threads, view.frames, choice.thread)
  const { tree, frames } = selectedTree
  const isWaiting = waitingNodes(tree, frames)
  const withoutWaiting = (weights: Weights) =>
    weights.map((weight, node) => (isWaiting[node] ? 0 : weight))
  const widths = 'self' in tree ? tree.self : tree[choice.widths]
  const isAllWaiting = withoutWaiting(widths).every((weight) => weight === 0)
  const hidesWaiting = !choice.showsWaiting && !isAllWaiting
  const visibleWeights = (weights: Weights) => (hidesWaiting ? withoutWaiting(weights) : weights)
  const totals = (weights: Weights) => totalsOf(tree, visibleWeights(weights))
  const self = visibleWeights(widths)
  return {
    view,
    isInverted,
    ...selectedTree,
    isWaiting,
    isAllWaiting,
    hidesWaiting,
    self,
    layout: layoutTree(tree.parents, self),
    samples: 'self' in tree ? totals(tree.samples) : undefined,
    difference: 'self' in tree ? undefined : differenceOf(tree, choice.widths, totals),
  }
}

type ChosenTree<T> = Pick<Arrangement, 'threadLabel' | 'showsEveryThread' | 'frames'> & {
  readonly tree: T
}

function treeOf<T extends Pick<StackTree, 'frames' | 'parents'>>(
  threads: readonly SheetThread<T>[],
  frames: readonly Frame[],
  threadIndex: number,
): ChosenTree<T> {
  const thread = threads[threadIndex]
  return thread === undefined
    ? { ...mergedThreadTree(threads, frames), threadLabel: 'all threads', showsEveryThread: true }
    : { tree: thread.tree, frames, threadLabel: threadLabel(thread), showsEveryThread: false }
}

function differenceOf(
  tree: SheetDiffTree,
  widths: Choice['widths'],
  totals: (self: Weights) => number[],
): Difference {
  const before = totals((widths === 'after' && tree.movedBefore) || tree.before)
  const after = totals((widths === 'before' && tree.movedAfter) || tree.after)
  const [moved, own] =
    widths === 'after' ? [before, totals(tree.before)] : [after, totals(tree.after)]
  const hasMoved = own.map(
    (weight, node) => Math.abs((moved[node] ?? 0) - weight) > ROUNDING * weight,
  )
  // The test was of the stack's own weights.
  const isBeyondChance = tree.isBeyondChance.map((is, node) => (hasMoved[node] ? null : is))
  const changes = after.map((weight, node) => Math.abs(weight - (before[node] ?? 0)))
  const changeMax = changes.slice(1).reduce((max, change) => Math.max(max, change), 0)
  return { before, after, isBeyondChance, ...(tree.movedBefore && { hasMoved }), changeMax }
}

/** The call path from the root to `node`, inclusive. */
export function pathTo({ tree }: Pick<Arrangement, 'tree'>, node: number): number[] {
  const path = [node]
  for (let at = node; at > 0;) {
    at = tree.parents[at] ?? 0
    path.unshift(at)
  }
  return path
}
