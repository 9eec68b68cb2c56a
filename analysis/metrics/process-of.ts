/** A key for the process that an agent ran in. It includes the host, because pids are unique only within one host. */
import type { AgentRecord } from '../records/run-record.ts'

export function processOf({ agent, pid }: Pick<AgentRecord, 'agent' | 'pid'>): string {
  return pid === null ? agent : `${agent.slice(0, agent.lastIndexOf(':'))} ${pid}`
}
