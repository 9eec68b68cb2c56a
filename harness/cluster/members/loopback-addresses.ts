/** A program that knows only localhost may write a member as `localhost:9001` or `9001`. The harness has one address for it. */
import type { AgentEvent } from '../../../agent/contract.ts'

export function withLoopbackAddresses(
  event: AgentEvent,
  memberAt: (address: string) => string | undefined,
): AgentEvent {
  const resolve = (address: string): string => memberAt(address) ?? address
  return {
    ...event,
    agent: resolve(event.agent),
    ...('peer' in event && { peer: resolve(event.peer) }),
    ...('by' in event && event.by !== undefined && { by: resolve(event.by) }),
    ...('peers' in event && { peers: event.peers.map(resolve) }),
    ...('targets' in event && { targets: event.targets.map(resolve) }),
  }
}
