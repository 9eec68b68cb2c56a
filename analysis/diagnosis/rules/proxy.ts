/** A sidecar, mesh gateway or load balancer breaks gossip connections. */
import { during, hasPurpose, only, spanOf, widened } from '../history/events.ts'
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
      .open('proxy:gateway', 'proxy:sidecar', 'bad-seed:not-gossip')
      .filter((one) => one.traits.kind === 'proxy' || isAnsweredByProxy(one, investigation.history))
    if (errors.length === 0) return resets(investigation)
    const inWan = Map.groupBy(
      investigation.open().filter(({ traits }) => traits.isWan),
      ({ observer }) => observer,
    )
    return [...Map.groupBy(errors, ({ observer }) => observer)].map(([member, evidence]) => {
      const isGateway = only(evidence, 'proxy:gateway').length > 0
      const span = widened(spanOf(evidence), AFTERMATH_S)
      // A gateway carries the WAN pool only. The members behind it are not at fault.
      const behind = isGateway ? during(inWan.get(member) ?? [], span) : undefined
      return {
        member,
        evidence,
        ...(behind && { symptoms: behind }),
        variant: isGateway ? 'gateway' : undefined,
        isCertain: evidence.length > 1,
      }
    })
  },
}

/** The seed has the gossip port, and the answer was HTTP. Alloy's gossip port is an HTTP port. */
export function isAnsweredByProxy({ signal, traits }: Event, history: History): boolean {
  if (signal !== 'bad-seed:not-gossip' || traits.kind !== 'bad-seed') return false
  const { profile, configuration } = history
  const port = configuration.gossipPort(traits.isWan === true)
  return profile.transport !== 'http2' && port !== undefined && traits.seed.endsWith(`:${port}`)
}

/** A proxy accepts every connection, and closes those that it cannot pass on. No line names it. */
function resets(investigation: Investigation): Detection[] {
  const { history } = investigation
  const isSerf = history.profile.product === 'serf' || history.profile.embeds === 'serf'
  // Older versions of Serf close a join that has the wrong key in the same way.
  const closed = investigation
    .open('stream:closed')
    .filter(
      (event) =>
        event.traits.isLogged &&
        !hasPurpose(event, 'inbound') &&
        !(isSerf && hasPurpose(event, 'join')),
    )
  if (closed.length === 0) return []
  const open = investigation.open()
  if (open.some(({ traits }) => ['rejection', 'overload', 'terminated'].includes(traits.kind)))
    return []
  const stopped = new Set(
    only(open, 'stream:refused', 'stream:no-route').map(({ subject }) => subject),
  )
  const running = closed.filter(({ subject }) => !stopped.has(subject))
  const byPeer = [...Map.groupBy(running, ({ subject }) => subject).values()]
  const repeated = byPeer.filter(persists)
  const isPaste =
    closed.length === history.events.length && closed.every((one) => hasPurpose(one, 'packet'))
  const isSpread =
    byPeer.length > 1 && (isPaste || persists(running) || running.length >= 2 * CLOSINGS_MIN)
  // Where probes use UDP, a few closed connections are weaker evidence. A peer also closes one that has stalled.
  const isShown =
    usesUdp(history.profile) || only(open, 'stream:stalled').length > 0
      ? repeated.length > 1
      : repeated.length > 0 || isSpread
  if (!isShown) return []
  const [member, ...others] = new Set(running.map(({ observer }) => observer))
  return [
    {
      member: others.length === 0 ? member : undefined,
      evidence: running,
      variant: 'resets',
      isCertain: false,
    },
  ]
}

function persists(closings: readonly Event[]): boolean {
  const { fromS, toS } = spanOf(closings)
  return closings.length >= CLOSINGS_MIN && toS - fromS > SHUTDOWN_S
}
