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

/** The self weights of each side, after its moved work was put where the other side has it. */
export type MovedWeights = {
  readonly movedBefore: readonly number[]
  readonly movedAfter: readonly number[]
}

/** By thread and node: the weight that leaves a side's own stacks, and the weight that arrives in the other side's. */
type Move = { readonly left: number[][]; readonly arrived: number[][] }

/** For each thread. Undefined unless much has moved. */
export function movedWeights(
  trees: readonly DiffTree[],
  frames: readonly Frame[],
): MovedWeights[] | undefined {
  const before = trees.map((tree) => sideOf(tree, tree.before, tree.after, frames))
  const after = trees.map((tree) => sideOf(tree, tree.after, tree.before, frames))
  const [ofBefore, ofAfter] = [moveOf(before, after), moveOf(after, before)]
  if (!isMuch(ofBefore.left, before) || !isMuch(ofAfter.left, after)) return undefined
  return trees.map((tree, thread) => {
    const applied = (weights: readonly number[], { left, arrived }: Move): number[] =>
      weights.map((own, node) => own - (left[thread]?.[node] ?? 0) + (arrived[thread]?.[node] ?? 0))
    return { movedBefore: applied(tree.before, ofBefore), movedAfter: applied(tree.after, ofAfter) }
  })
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

function moveOf(from: readonly Side[], to: readonly Side[]): Move {
  const widths = new Map<number, number>()
  for (const { tree, totals, isAlone } of to)
    tree.frames.forEach((frame, node) => {
      const width = isAlone[node] ? (totals[node] ?? 0) : 0
      if (width > 0) widths.set(frame, (widths.get(frame) ?? 0) + width)
    })
  const weights = new Map<number, number>()
  const left = from.map(({ tree, self, isAlone }) => {
    const matches: (number | undefined)[] = []
    return tree.frames.map((frame, node) => {
      const innermost = widths.has(frame) ? frame : matches[tree.parents[node] ?? -1]
      const match = isAlone[node] ? innermost : undefined
      matches.push(match)
      if (match === undefined) return 0
      const weight = self[node] ?? 0
      weights.set(match, (weights.get(match) ?? 0) + weight)
      return weight
    })
  })
  const arrived = to.map(({ tree, totals, isAlone }) =>
    tree.frames.map((frame, node) => {
      const part = isAlone[node] ? (totals[node] ?? 0) / (widths.get(frame) ?? 1) : 0
      return part * (weights.get(frame) ?? 0)
    }),
  )
  return { left, arrived }
}

function isMuch(moved: readonly number[][], side: readonly Side[]): boolean {
  const sum = (values: readonly number[]): number => values.reduce((all, one) => all + one, 0)
  return sum(moved.map(sum)) > MOVED_SHARE_MIN * sum(side.map(({ self }) => sum(self)))
}
