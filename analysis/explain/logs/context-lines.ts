/**
 * Applies the lines that are not about gossip, but change the meaning of an error before or after them. They give no
 * observation themselves, so they cannot make their writer a member.
 */
import type { LogEvent } from './log-event.ts'

/** `events` are those of one writer, oldest first. Each of these messages has a single fact. */
export function applyContextLines(events: readonly LogEvent[]): void {
  let serverPorts: readonly string[] = []
  let pools: { readonly isShared: boolean; readonly wanPort: string } | undefined
  let leaderless: LogEvent[] = []
  let hasHadLeader = false
  for (const event of events) {
    const fact = event.facts[0]
    if (fact?.kind === 'leaderless') {
      if (hasHadLeader) event.facts = [{ ...fact, isAfterLeader: true }]
      leaderless.push(event)
    } else if (fact?.kind === 'self' && fact.hasLeader) {
      for (const error of leaderless) {
        const leaderInS = event.atS - error.atS
        error.facts = [
          {
            kind: 'leaderless',
            subject: '',
            isFollowedByLeader: true,
            ...(leaderInS > 0 && { leaderInS }),
          },
        ]
      }
      hasHadLeader = true
      leaderless = []
      event.facts = []
    } else if (fact?.kind === 'self' && fact.serverPorts) {
      serverPorts = fact.serverPorts
      event.facts = []
    } else if (fact?.kind === 'self' && fact.wanPort) {
      pools = {
        isShared: fact.address?.endsWith(`:${fact.wanPort}`) === true,
        wanPort: fact.wanPort,
      }
    } else if (fact?.kind === 'bind-failure' && fact.reason === 'in-use') {
      if (serverPorts.includes(fact.port ?? '')) event.facts = [{ ...fact, isOwnServer: true }]
      else if (pools !== undefined && fact.poolPorts !== undefined) {
        const isSame = pools.isShared && pools.wanPort === fact.port
        event.facts = [{ ...fact, poolPorts: isSame ? 'same' : undefined }]
      }
    }
  }
}
