/** The state of each member at one moment, for the `status` command of `swimbench cluster`. */
import type { LaunchedProcess } from './launched-process.ts'
import { memberPid } from './member-pid.ts'
import type { ProcessCluster } from './process-cluster.ts'

export type AgentStatus = {
  readonly index: number
  readonly address: string
  readonly pid: number
  readonly condition: LaunchedProcess['condition'] | 'left'
  /** How many other members it sees in each state. */
  readonly sees: Readonly<Record<'alive' | 'suspect' | 'dead' | 'left', number>>
  /** How many other running agents see it alive, out of `others`. */
  readonly seenAliveBy: number
  readonly others: number
}

export async function statusOf(cluster: ProcessCluster): Promise<AgentStatus[]> {
  const { slots, running, views } = cluster
  const agents = new Set(running)
  // Our agents are never behind a wrapper.
  const pids = await Promise.all(
    slots.map((slot) =>
      slot.process.program.isOurs || !slot.process.isRunning ? undefined : memberPid(slot),
    ),
  )
  return slots.map(({ address, process, hasLeft }, index) => {
    const counts = views.countsOf(address)
    return {
      index,
      address,
      pid: pids[index] ?? process.pid,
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
