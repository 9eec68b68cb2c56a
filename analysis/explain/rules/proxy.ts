/** A sidecar, mesh gateway or load balancer breaks gossip connections. */
import { during, hasPurpose, only, secondsOf, spanOf, widened } from '../history/events.ts'
import type { History } from '../history/history.ts'
import type { Investigation } from '../locate/investigation.ts'
import { AFTERMATH_S } from '../locate/locate.ts'
import type { Event } from '../model/event.ts'
import { usesUdp } from '../products/profile.ts'
import type { Detection, Rule } from './rule.ts'

/** A peer that shuts down closes connections for less time than this. */
const SHUTDOWN_S = 30
const CLOSINGS_MIN = 3

export const proxy: Rule = {
  cause: 'proxy',
  detect(investigation) {
    const errors = investigation
      .unexplained('proxy:gateway', 'proxy:sidecar', 'proxy:http1', 'bad-seed:not-gossip')
      .filter(
        (event) => event.traits.kind === 'proxy' || isAnsweredByProxy(event, investigation.history),
      )
    if (errors.length === 0) return detectResets(investigation)
    const wanSymptomsByMember = Map.groupBy(
      investigation.unexplained().filter(({ traits }) => traits.isWan),
      ({ observer }) => observer,
    )
    return [...Map.groupBy(errors, ({ observer }) => observer)].map(([member, evidence]) => {
      const isGateway = only(evidence, 'proxy:gateway').length > 0
      const span = widened(spanOf(evidence), AFTERMATH_S)
      const detection = { member, evidence, isCertain: evidence.length > 1 }
      if (only(evidence, 'proxy:http1').length > 0) return { ...detection, variant: 'http1' }
      if (!isGateway) return detection
      // A gateway carries the WAN pool only. The members behind it are not at fault.
      const symptoms = during(wanSymptomsByMember.get(member) ?? [], span)
      return { ...detection, symptoms, variant: 'gateway' }
    })
  },
}

/**
 * Whether a proxy answered the join: the seed has the right gossip port, but the reply was HTTP. Alloy is excluded,
 * because it gossips over HTTP.
 */
export function isAnsweredByProxy({ signal, traits }: Event, history: History): boolean {
  if (signal !== 'bad-seed:not-gossip' || traits.kind !== 'bad-seed') return false
  const { profile, configuration } = history
  const port = configuration.gossipPort(traits.isWan === true)
  return profile.transport !== 'http2' && port !== undefined && traits.seed.endsWith(`:${port}`)
}

/**
 * Detects a proxy that no log line mentions, from its behaviour: it accepts every connection, and closes those that it
 * cannot forward.
 */
function detectResets(investigation: Investigation): Detection[] {
  const { history } = investigation
  const isSerf = history.profile.product === 'serf' || history.profile.embeds === 'serf'
  // Older versions of Serf close a join that has the wrong key in the same way.
  const closings = investigation
    .unexplained('stream:closed')
    .filter(
      (event) =>
        event.traits.isLogged &&
        !hasPurpose(event, 'inbound') &&
        !(isSerf && hasPurpose(event, 'join')),
    )
  if (closings.length === 0) return []
  const unexplained = investigation.unexplained()
  if (
    unexplained.some(({ traits }) => ['rejection', 'overload', 'terminated'].includes(traits.kind))
  )
    return []
  const stoppedPeers = new Set(
    only(unexplained, 'stream:refused', 'stream:no-route').map(({ subject }) => subject),
  )
  const closedByRunningPeers = closings.filter(({ subject }) => !stoppedPeers.has(subject))
  const byPeer = [...Map.groupBy(closedByRunningPeers, ({ subject }) => subject).values()]
  const persistentPerPeer = byPeer.filter(persists)
  const isLogExcerpt =
    closings.length === history.events.length &&
    closings.every((event) => hasPurpose(event, 'packet'))
  const isSpread =
    byPeer.length > 1 &&
    (isLogExcerpt ||
      persists(closedByRunningPeers) ||
      closedByRunningPeers.length >= 2 * CLOSINGS_MIN)
  // Where probes use UDP, a few closed connections are weaker evidence. A peer also closes one that has stalled.
  const hasEnoughEvidence =
    usesUdp(history.profile) || only(unexplained, 'stream:stalled').length > 0
      ? persistentPerPeer.length > 1
      : persistentPerPeer.length > 0 || isSpread
  if (!hasEnoughEvidence) return []
  const [reporter, ...otherReporters] = new Set(closedByRunningPeers.map((one) => one.observer))
  const member = otherReporters.length === 0 ? reporter : undefined
  return [{ member, evidence: closedByRunningPeers, variant: 'resets', isCertain: false }]
}

function persists(closings: readonly Event[]): boolean {
  return closings.length >= CLOSINGS_MIN && secondsOf(closings) > SHUTDOWN_S
}
