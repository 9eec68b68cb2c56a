/** Turns a stack tree around, so that it starts with the functions that used the time and continues with their callers. */
import { type Frame, type StackTree, stackOf } from '../../stacks/profile.ts'

/** Inverted stacks share few nodes. Beyond this many, the lightest stacks lose their outer callers. */
const NODES_MAX = 500_000

/** An idle stack starts with its waiting frame, so that it stays idle and apart from the busy time. */
export function invertedTree(tree: StackTree, frames: readonly Frame[]): StackTree {
  const inverted = { frames: [-1], parents: [-1], self: [0], samples: [0] }
  const children = new Map<number, number>()
  const weightOf = (node: number) => tree.self[node] ?? 0
  const ends = [...tree.self.keys()].filter((node) => weightOf(node) > 0)
  for (const end of ends.sort((a, b) => weightOf(b) - weightOf(a))) {
    const stack = stackOf(tree, end)
    const waitingAt = stack.findIndex((frame) => frames[frame]?.isWaiting)
    if (waitingAt > 0) stack.unshift(...stack.splice(waitingAt, 1))
    let node = 0
    for (const frame of stack) {
      const key = node * frames.length + frame
      if (!children.has(key)) {
        if (node > 0 && children.size >= NODES_MAX) break
        children.set(key, inverted.frames.length)
        inverted.frames.push(frame)
        inverted.parents.push(node)
        inverted.self.push(0)
        inverted.samples.push(0)
      }
      node = children.get(key) ?? 0
    }
    inverted.self[node] = (inverted.self[node] ?? 0) + weightOf(end)
    inverted.samples[node] = (inverted.samples[node] ?? 0) + (tree.samples[end] ?? 0)
  }
  return inverted
}
