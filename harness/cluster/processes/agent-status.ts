/** A cluster at one moment, as somebody sees it who looks at all of its members. */
import type { LaunchedProcess } from './launched-process.ts'
import type { ProcessCluster } from './process-cluster.ts'

export type AgentStatus = {
  readonly index: number
  readonly address: string
  readonly pid: number
  readonly condition: LaunchedProcess['condition'] | 'left'
  /** How many other members it sees in each state. */
  readonly sees: Readonly<Record<'alive' | 'suspect' | 'dead' | 'left', number>>
  /** How many running agents see it alive, of how many others that run. */
  readonly seenAliveBy: number
  readonly others: number
}

export function statusOf({ slots, running, views }: ProcessCluster): AgentStatus[] {
  const agents = new Set(running)
  return slots.map(({ address, process, hasLeft }, index) => {
    const counts = views.countsOf(address)
    return {
      index,
      address,
      pid: process.pid,
      condition: hasLeft ? 'left' : process.condition,
      sees: {
        alive: counts.get('alive') ?? 0,
        suspect: counts.get('suspect') ?? 0,
        dead: counts.get('dead') ?? 0,
        left: counts.get('left') ?? 0,
      },
      seenAliveBy: views.aliveBy(address),
      others: agents.size - (agents.has(address) ? 1 : 0),
    }
  })
}
