/** A seed is malformed, does not resolve, or names a port that does not speak gossip. */
import { byTime, hasPurpose, only, spanOf } from '../history/events.ts'
import type { History } from '../history/history.ts'
import { isLoopback, parseAddress } from '../history/labels.ts'
import type { Event } from '../model/event.ts'
import type { Variant } from '../model/finding.ts'
import { isOtherDefaultPort } from '../products/registry.ts'
import { isAnsweredByProxy } from './proxy.ts'
import type { Detection, Rule } from './rule.ts'

/** Alertmanager looks its seeds up every 15 s, and warns each time that it fails. */
const CEASED_S = 60

export const badSeed: Rule = {
  cause: 'bad-seed',
  detect(investigation) {
    const { history } = investigation
    const joins = investigation.open().filter((event) => hasPurpose(event, 'join'))
    investigation.explain(lookupsThatCeased(joins, history))
    const evidence = [
      ...investigation
        .open('bad-seed:no-port', 'bad-seed:malformed', 'bad-seed:not-gossip')
        .filter((event) => !isAnsweredByProxy(event, history)),
      ...joins.filter(
        (event) =>
          investigation.isOpen(event) &&
          (event.signal === 'stream:unresolved' || isOtherPort(event, history)),
      ),
    ].sort(byTime)
    const joinsBy = Map.groupBy(joins, ({ observer }) => observer)
    const detections = [...Map.groupBy(evidence, ({ observer }) => observer)].map(
      ([member, own]): Detection => {
        const variant = variantOf(own)
        const { fromS } = spanOf(own)
        // The summary of a failed join has no reason of its own.
        const summaries = only(joinsBy.get(member) ?? [], 'stream:failed')
        return {
          member,
          variant,
          evidence: own,
          symptoms: summaries.filter(({ atS }) => atS >= fromS - 1),
          // A name also fails to resolve while DNS is down, or before any pod behind it exists.
          isCertain:
            variant === 'dns'
              ? own.length > 1
              : own.some(({ traits }) => traits.kind === 'bad-seed'),
        }
      },
    )
    // The server that logs this is not the one with the wrong seed.
    const received = investigation.open('bad-seed:rpc-port')
    if (received.length === 0) return detections
    if (detections.some(({ variant }) => variant === 'wrong-port')) {
      investigation.explain(received)
      return detections
    }
    const sender = { member: undefined, isUnattributed: true, variant: 'wrong-port' } as const
    return [...detections, { ...sender, evidence: received, symptoms: [], isCertain: false }]
  },
}

/** A pod's own name does not resolve until it is ready, and Alertmanager does not log the later success. */
function lookupsThatCeased(joins: readonly Event[], history: History): Event[] {
  if (!history.products.has('alertmanager')) return []
  const lookups = Map.groupBy(only(joins, 'stream:unresolved'), ({ observer }) => observer)
  return [...lookups.values()].flatMap((own) => {
    const { fromS, toS } = spanOf(own)
    return toS - fromS <= CEASED_S && history.span.toS - toS > CEASED_S ? own : []
  })
}

function variantOf(evidence: readonly Event[]): Variant | undefined {
  const has = (signal: Event['signal']): boolean => evidence.some((one) => one.signal === signal)
  if (has('bad-seed:no-port')) return 'no-port'
  if (has('bad-seed:malformed')) return undefined
  return evidence.every(({ signal }) => signal === 'stream:unresolved') ? 'dns' : 'wrong-port'
}

/** The join failed at a port that the seed does not gossip on, by its own log, the members' port or the product's defaults. */
function isOtherPort(event: Event, history: History): boolean {
  const wasAnswered = ['stream:closed', 'stream:stalled', 'stream:failed'].includes(event.signal)
  if (!wasAnswered && event.signal !== 'stream:refused') return false
  const tried = parseAddress(history.original(event).subject)
  if (tried?.port === undefined) return false
  const listening = history.configuration.portsOn(tried.host)
  if (listening.size > 0) return !listening.has(tried.port)
  if (tried.port === history.configuration.gossipPort(event.traits.isWan === true)) return false
  const { profile, configuration } = history
  // Consul's servers and clients often have different ports, as do members that share a host.
  const isUniform =
    profile.port !== undefined &&
    profile.wan === undefined &&
    !isLoopback(tried.host) &&
    tried.port !== profile.port
  if (isUniform && configuration.allUseAnotherPort(tried.port)) return true
  return profile.port === undefined
    ? wasAnswered && isOtherDefaultPort(tried.port)
    : profile.otherPorts.includes(tried.port)
}
