/**
 * Follows work that an edit has moved to other callers, or to another thread. Each of its stacks then exists on one side only, so
 * the graph would show it all as new, even if it became cheaper. Such a sample of one side is matched with the other side's
 * unmatched boxes of its innermost function that has any, in proportion to their widths.
 */
import type { DiffTree } from '../diff-profiles.ts'
import { type Frame, totalsOf, waitingNodes } from '../profile.ts'

/** Below this share of either side, unmatched stacks are new work, or rare stacks that one side happened to miss. */
const MOVED_SHARE_MIN = 1 / 3

/** One side of one thread. A node is alone if the other side has nothing in or below it. */
type Side = {
  readonly tree: DiffTree
  readonly self: readonly number[]
  readonly totals: readonly number[]
  readonly isAlone: readonly boolean[]
}

/** For each thread and node, the self weight that the other side has for it in other stacks. Undefined unless much has moved. */
export function movedWeights(
  trees: readonly DiffTree[],
  frames: readonly Frame[],
): number[][] | undefined {
  const before = trees.map((tree) => sideOf(tree, tree.before, tree.after, frames))
  const after = trees.map((tree) => sideOf(tree, tree.after, tree.before, frames))
  const [toAfter, toBefore] = [carried(before, after), carried(after, before)]
  if (!isMuch(toAfter, before) || !isMuch(toBefore, after)) return undefined
  return toAfter.map((weights, thread) =>
    weights.map((weight, node) => weight + (toBefore[thread]?.[node] ?? 0)),
  )
}

function sideOf(
  tree: DiffTree,
  weights: readonly number[],
  others: readonly number[],
  frames: readonly Frame[],
): Side {
  const isWaiting = waitingNodes(tree, frames)
  const self = weights.map((weight, node) => (isWaiting[node] ? 0 : weight))
  const isAlone = totalsOf(tree, others).map((total, node) => node > 0 && total === 0)
  return { tree, self, totals: totalsOf(tree, self), isAlone }
}

/** The weights of `from` that are alone, at the nodes of `to` that they match. */
function carried(from: readonly Side[], to: readonly Side[]): number[][] {
  const widths = new Map<number, number>()
  for (const { tree, totals, isAlone } of to)
    tree.frames.forEach((frame, node) => {
      const width = isAlone[node] ? (totals[node] ?? 0) : 0
      if (width > 0) widths.set(frame, (widths.get(frame) ?? 0) + width)
    })
  const weights = new Map<number, number>()
  for (const { tree, self, isAlone } of from) {
    const matches: (number | undefined)[] = []
    tree.frames.forEach((frame, node) => {
      const innermost = widths.has(frame) ? frame : matches[tree.parents[node] ?? -1]
      const match = isAlone[node] ? innermost : undefined
      matches.push(match)
      if (match !== undefined) weights.set(match, (weights.get(match) ?? 0) + (self[node] ?? 0))
    })
  }
  return to.map(({ tree, totals, isAlone }) =>
    tree.frames.map((frame, node) => {
      const part = isAlone[node] ? (totals[node] ?? 0) / (widths.get(frame) ?? 1) : 0
      return part * (weights.get(frame) ?? 0)
    }),
  )
}

function isMuch(moved: readonly number[][], side: readonly Side[]): boolean {
  const sum = (values: readonly number[]): number => values.reduce((all, one) => all + one, 0)
  return sum(moved.map(sum)) > MOVED_SHARE_MIN * sum(side.map(({ self }) => sum(self)))
}
