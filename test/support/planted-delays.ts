/** Synthetic clusters with a known delay before every ack, and what inference makes of them. */
import { inferCycles } from '../../analysis/metrics/latency/infer-cycles.ts'
import type { RoundTrip } from '../../analysis/metrics/latency/inferred-cycle.ts'
import { timedKind } from '../../analysis/metrics/latency/other-kinds.ts'
import { FORMATS, formattedTraffic } from './formatted-traffic.ts'

export type Format = typeof FORMATS.encrypted
export type Planted = Parameters<typeof formattedTraffic>[2] & {
  readonly plantedMs: number
  readonly isExcerpt?: boolean
}

/** `warned`: a quicker request is timed, but the report names the unpaired messages, and its RTT supports no ✓. */
export const OUTCOMES = ['shown', 'unknown', 'warned', 'understated'] as const

export const WITHOUT_ECHO: Record<string, Format> = {
  'bare names': ({ type }) => type,
  'a clock': FORMATS['text with a clock and no echo'],
  'sizes alone': ({ type }) =>
    'x'.repeat({ ping: 28, ack: 20, sync: 60, state: 140, gossip: 90 }[type]),
  'one size': () => 'x',
  'a small sync that contains "ping"': ({ type, token }) =>
    ({
      ping: 'HEARTBEAT with a long list of updates',
      ack: 'FINE, and a list of other updates',
      sync: `S ${token} tags=ping`,
      state: `T ${token}`,
      gossip: 'news',
    })[type],
}

/** The capture ends while the members are running. An excerpt also lacks their start. */
export function outcomeOf(
  seed: number,
  format: Format,
  options: Planted,
): (typeof OUTCOMES)[number] {
  const { plantedMs, isExcerpt = false } = options
  const seen = formattedTraffic(seed, format, options).transfers.filter(
    ({ sentNs }) => sentNs > (isExcerpt ? 1.1e9 : 0) && sentNs < 5.9e9,
  )
  const inference = inferCycles(seen, undefined, isExcerpt)
  if ('withheld' in inference) return 'unknown'
  const hasDelay = ({ request, reply }: RoundTrip): boolean =>
    reply.sentNs - request.sentNs >= plantedMs * 1e6
  // Of another kind, a report has only the median.
  const isInOtherKind = inference.otherKinds?.some(
    (kind) => kind.filter(hasDelay).length > kind.length / 2,
  )
  if (timedKind(inference).every(hasDelay) || isInOtherKind) return 'shown'
  return inference.hasStrays ? 'warned' : 'understated'
}
