/** Finds the box that an arrow key moves to. */
import type { Arrangement } from './arrangement.ts'

export type Direction = 'left' | 'right' | 'caller' | 'called'

/** Returns the node's adjacent sibling, its caller or its heaviest callee, or −1 if there is none. */
export function neighbourOf(
  { layout, tree }: Pick<Arrangement, 'layout' | 'tree'>,
  node: number,
  direction: Direction,
): number {
  const { nodes, depths, boxes } = layout
  const box = boxes[node] ?? 0
  const caller = tree.parents[node] ?? -1
  switch (direction) {
    case 'caller':
      return caller
    case 'called':
      return depths[box + 1] === (depths[box] ?? 0) + 1 ? (nodes[box + 1] ?? -1) : -1
    default: {
      const siblings = nodes.filter((other) => other > 0 && tree.parents[other] === caller)
      return siblings[siblings.indexOf(node) + (direction === 'left' ? -1 : 1)] ?? -1
    }
  }
}
