/** Lists the causes that still fit a problem whose evidence does not single one out. */
import { hasPurpose, only, peersIn, REFUSALS, spanOf, widened } from './history/events.ts'
import { type History, PROBE_S_MAX } from './history/history.ts'
import type { Signal } from './model/event.ts'
import { type Candidate, type Draft, isShallow, type Variant } from './model/problem.ts'
import { usesUdp } from './products/profile.ts'

/** A running process accepted the connection, and rejected the name or key in it or could not forward it. */
const HANG_UPS: readonly Candidate[] = ['wrong-address', 'key-mismatch', 'proxy']
/** An empty list means that the variant shows the cause. */
const BY_VARIANT: Readonly<Partial<Record<Variant, readonly Candidate[]>>> = {
  'crash-loop': [],
  'false-deaths': [],
  oom: [],
  exited: [],
  pair: ['udp-blocked', 'wrong-address', 'partition'],
  'late-lines': [],
  silent: ['down', 'stalled'],
  'slow-probes': ['stalled', 'proxy', 'packet-loss'],
  'ring-address': ['wrong-address', 'tcp-blocked', 'stalled'],
  'hang-up': HANG_UPS,
  garbage: ['stray-traffic', 'key-mismatch', 'foreign-cluster'],
  resets: ['proxy', 'foreign-cluster', 'key-mismatch'],
}
/** A member that learns of this many peers at the moment of its refutation has probably just started. */
const JOINS_AT_START_MIN = 3
/** Over a longer time, a blocked port would have failed too many probes to be taken for loss. */
const BLOCKED_S_MAX = 300

/** At most three causes, most likely first. Empty if the problem's own cause is the only one that fits. */
export function candidatesOf(draft: Draft, history: History): readonly Candidate[] {
  const { cause, variant, member, symptoms } = draft
  const fixed = variant && BY_VARIANT[variant]
  if (fixed !== undefined) return fixed
  if (variant === 'inbound') return [cause as Candidate, 'wrong-address']
  if (!isShallow(cause)) return alternativesInOneLog(draft, history)
  const has = (...signals: Signal[]): boolean => only(symptoms, ...signals).length > 0
  if (member === undefined) return ['packet-loss', 'stalled', 'partition']
  if (symptoms.every((event) => hasPurpose(event, 'join') || event.signal === 'cluster-size')) {
    if (has(...REFUSALS, 'stream:unresolved')) return ['down', 'bad-seed']
    if (has('stream:closed')) return ['key-mismatch', 'foreign-cluster', 'proxy']
    return has('stream:stalled') ? ['stalled', 'mtu', 'proxy'] : ['partition', 'down', 'bad-seed']
  }
  if (only(symptoms, 'stream:closed').length * 2 > symptoms.length) return HANG_UPS
  if (cause === 'unknown') return ['packet-loss', 'stalled', 'mtu']

  const events = history.of(member, widened(spanOf(symptoms), PROBE_S_MAX))
  const joins = only(events, 'membership:alive')
  const hasRefuted = events.some((one) => one.observer === member && one.signal === 'refutation')
  // This rules out a stall, because the kernel accepts connections for a stalled process.
  const isUnanswered = has('stream:connect-timeout', 'stream:no-route')
  if (variant === 'outbound' || symptoms.every(({ traits }) => traits.kind === 'refutation')) {
    // The member runs now, because it logged the symptoms itself.
    if (isUnanswered) return ['partition', 'packet-loss']
    if (peersIn(joins, member).size >= JOINS_AT_START_MIN) return ['down', 'partition', 'stalled']
    return hasRefuted
      ? ['stalled', 'packet-loss', 'partition']
      : ['partition', 'stalled', 'packet-loss']
  }
  if (has(...REFUSALS)) return ['down', 'wrong-address', 'partition']
  if (isUnanswered && hasRefuted) return ['wrong-address', 'partition', 'packet-loss']
  if (!isUnanswered && has('stream:stalled', 'probe:tcp-only', 'probe:indirect', 'late-ack'))
    return ['stalled', 'packet-loss']
  // A missed ack without a suspicion was made up for by a relay or TCP. An excerpt may end before its last suspicion.
  if (only(symptoms, 'probe:no-direct-ack').length > 2 * only(symptoms, 'suspicion').length + 1)
    return ['packet-loss', 'stalled']
  // If gossip uses only TCP, lost packets are sent again, and an ack needs a connection to the member.
  if (hasRefuted)
    return ['stalled', usesUdp(history.profile) ? 'packet-loss' : 'tcp-blocked', 'wrong-address']
  // A peer that probes a stalled process logs a timeout of the fallback ping beside its suspicion.
  const isProbed = events.some(({ traits }) => traits.kind === 'suspicion' && traits.isLogged)
  // A member with a wrong address keeps rejoining over its own connections, and fails again at once.
  const hasJustJoined = joins.some(
    (one) => one.subject === member && one.atS < spanOf(symptoms).toS,
  )
  const isStallUnlikely = isUnanswered || isProbed || hasJustJoined
  return ['down', 'partition', isStallUnlikely ? 'wrong-address' : 'stalled']
}

/** One log shows one end of each failure, so some causes that are inferred from it look like others. */
function alternativesInOneLog(draft: Draft, { writers }: History): Candidate[] {
  const { cause, member, isCertain, symptoms } = draft
  if (isCertain || writers.size !== 1 || !symptoms.every(({ traits }) => traits.isLogged)) return []
  // Acks get lost if the writer advertises a wrong address, or if its peer cannot send them.
  const lostAcks = writers.has(member ?? '') ? 'wrong-address' : 'send-failure'
  if (cause === 'udp-blocked') return [cause, lostAcks, 'packet-loss']
  if (cause === 'mtu') {
    const isInbound = symptoms.every((event) => hasPurpose(event, 'inbound'))
    return [cause, 'stalled', isInbound ? 'stray-traffic' : 'packet-loss']
  }
  if (cause !== 'packet-loss') return []
  const { fromS, toS } = spanOf(symptoms)
  const mayBeBlocked =
    only(symptoms, 'suspicion', 'stream:stalled').length === 0 && toS - fromS <= BLOCKED_S_MAX
  return mayBeBlocked ? [cause, 'udp-blocked', lostAcks] : [cause, 'stalled']
}
