/** The counted instructions of a phase as a profile, so that a flame graph shows the very change that was judged. */
import { sum } from 'simple-statistics'
import type { Profile } from '../../stacks/profile.ts'
import { ProfileBuilder } from '../../stacks/profile-builder.ts'
import type { CountedFunction } from '../readers/parse-callgrind.ts'
import { CallGraph, instructionsOf } from './call-graph.ts'

/** The functions of one phase in one run, and its units of work. */
export type CountedPhase = { readonly functions: readonly CountedFunction[]; readonly work: number }

/** A smaller frame is left in its caller's own cost. */
const FRAME_SHARE_MIN = 0.001
const DEPTH_MAX = 40

/**
 * The mean of the runs, per unit of work. Callgrind knows calls and no stacks, so a function with several callers is drawn
 * with the same proportions below each.
 */
export function countedProfile(runs: readonly CountedPhase[], title: string): Profile {
  const builder = new ProfileBuilder('on-cpu')
  const thread = builder.thread('')
  for (const { functions, work } of runs) {
    const graph = new CallGraph(functions)
    const { owned, passed, totals } = graph.charge(instructionsOf, () => false)
    const least = FRAME_SHARE_MIN * sum([...owned.values()])
    const draw = (name: string, cost: number, parent: number, depth: number): void => {
      const file = graph.find(name)?.object.split('/').at(-1) ?? ''
      const node = thread.child(parent, builder.frame({ name, file, line: 0 }))
      const scale = cost / (totals.get(name) || 1)
      const callees = [...(depth < DEPTH_MAX ? (passed.get(name) ?? []) : [])]
        .map(([callee, share]) => [callee, scale * share] as const)
        .filter(([, share]) => share >= least)
      for (const [callee, share] of callees) draw(callee, share, node, depth + 1)
      const rest = Math.max(0, cost - sum(callees.map(([, share]) => share)))
      thread.hit(node, rest / work / runs.length, 1)
    }
    for (const [name, cost] of owned) if (cost > 0) draw(name, cost, 0, 0)
  }
  return builder.build({ title, durationS: undefined, unit: 'instructions', counts: 'records' })
}
