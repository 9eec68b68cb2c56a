/** A seed is malformed, does not resolve, or names a port that does not speak gossip. */

import { isLoopback, parseAddress } from '../../readers/member-labels.ts'
import { byTime, hasPurpose, only, spanOf } from '../history/events.ts'
import type { History } from '../history/history.ts'
import type { Event } from '../model/event.ts'
import type { Variant } from '../model/problem.ts'
import { isOtherDefaultPort } from '../products/registry.ts'
import { isAnsweredByProxy } from './proxy.ts'
import type { Detection, Rule } from './rule.ts'

/**
 * Failed lookups that stop for this long have succeeded: Alertmanager resolves its seeds every 15 s, and logs every
 * failure.
 */
const CEASED_S = 60

export const badSeed: Rule = {
  cause: 'bad-seed',
  detect(investigation) {
    const { history } = investigation
    const joins = investigation.unexplained().filter((event) => hasPurpose(event, 'join'))
    investigation.explain(lookupsThatCeased(joins, history))
    const evidence = [
      ...investigation
        .unexplained('bad-seed:no-port', 'bad-seed:malformed', 'bad-seed:not-gossip')
        .filter((event) => !isAnsweredByProxy(event, history)),
      ...joins.filter(
        (event) =>
          investigation.isUnexplained(event) &&
          (event.signal === 'stream:unresolved' || isOtherPort(event, history)),
      ),
    ].sort(byTime)
    const joinsByMember = Map.groupBy(joins, ({ observer }) => observer)
    const detections = [...Map.groupBy(evidence, ({ observer }) => observer)].map(
      ([member, seedErrors]): Detection => {
        const variant = variantOf(seedErrors)
        const { fromS } = spanOf(seedErrors)
        // The summary line of a failed join gives no reason, so it is attributed to the seed errors.
        const summaries = only(joinsByMember.get(member) ?? [], 'stream:failed')
        return {
          member,
          variant,
          evidence: seedErrors,
          symptoms: summaries.filter(({ atS }) => atS >= fromS - 1),
          // A name also fails to resolve while DNS is down, or before any pod behind it exists.
          isCertain:
            variant === 'dns'
              ? seedErrors.length > 1
              : seedErrors.some(({ traits }) => traits.kind === 'bad-seed'),
        }
      },
    )
    // An `rpc-port` error is logged by the server that was contacted, not by the member with the wrong seed.
    const rpcPortErrors = investigation.unexplained('bad-seed:rpc-port')
    if (rpcPortErrors.length === 0) return detections
    if (detections.some(({ variant }) => variant === 'wrong-port')) {
      investigation.explain(rpcPortErrors)
      return detections
    }
    const sender = { member: undefined, isUnattributed: true, variant: 'wrong-port' } as const
    return [...detections, { ...sender, evidence: rpcPortErrors, symptoms: [], isCertain: false }]
  },
}

/**
 * Returns failed DNS lookups that stopped soon, and are therefore harmless. A pod's own name does not resolve until the
 * pod is ready, and Alertmanager does not log the later success.
 */
function lookupsThatCeased(joins: readonly Event[], history: History): Event[] {
  if (!history.products.has('alertmanager')) return []
  const lookups = Map.groupBy(only(joins, 'stream:unresolved'), ({ observer }) => observer)
  return [...lookups.values()].flatMap((failedLookups) => {
    const { fromS, toS } = spanOf(failedLookups)
    return toS - fromS <= CEASED_S && history.span.toS - toS > CEASED_S ? failedLookups : []
  })
}

function variantOf(evidence: readonly Event[]): Variant | undefined {
  const has = (signal: Event['signal']): boolean => evidence.some((one) => one.signal === signal)
  if (has('bad-seed:no-port')) return 'no-port'
  if (has('bad-seed:malformed')) return undefined
  return evidence.every(({ signal }) => signal === 'stream:unresolved') ? 'dns' : 'wrong-port'
}

/**
 * Whether the join failed at a port that is not the seed's gossip port. The gossip port is taken from the seed's own
 * log, from the port that the members use, or from the product's defaults.
 */
function isOtherPort(event: Event, history: History): boolean {
  const wasAnswered = ['stream:closed', 'stream:stalled', 'stream:failed'].includes(event.signal)
  if (!wasAnswered && event.signal !== 'stream:refused') return false
  const seedAddress = parseAddress(history.original(event).subject)
  if (seedAddress?.port === undefined) return false
  const listeningPorts = history.configuration.portsOn(seedAddress.host)
  if (listeningPorts.size > 0) return !listeningPorts.has(seedAddress.port)
  if (seedAddress.port === history.configuration.gossipPort(event.traits.isWan === true))
    return false
  const { profile, configuration } = history
  // Consul's servers and clients often have different ports, as do members that share a host.
  const isUniform =
    profile.port !== undefined &&
    profile.wan === undefined &&
    !isLoopback(seedAddress.host) &&
    seedAddress.port !== profile.port
  if (isUniform && configuration.allUseAnotherPort(seedAddress.port)) return true
  return profile.port === undefined
    ? wasAnswered && isOtherDefaultPort(seedAddress.port)
    : profile.otherPorts.includes(seedAddress.port)
}
