/** The process that an agent ran in, by a name: their ids are unique on one host only. */
import type { AgentRecord } from '../records/run-record.ts'

export function processOf({ agent, pid }: Pick<AgentRecord, 'agent' | 'pid'>): string {
  return pid === null ? agent : `${agent.slice(0, agent.lastIndexOf(':'))} ${pid}`
}
