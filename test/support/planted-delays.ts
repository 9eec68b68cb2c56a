/** Synthetic clusters with a known delay before their acks, and what inference makes of them. */
import {
  assumptionsOf,
  inferCycles,
  type Transfer,
} from '../../analysis/metrics/latency/infer-cycles.ts'
import type { Cycles, RoundTrip } from '../../analysis/metrics/latency/inferred-cycle.ts'
import { leavesRttUnknown, timedKind } from '../../analysis/metrics/latency/other-kinds.ts'
import { FORMATS, formattedTraffic } from './formatted-traffic.ts'

export type Format = typeof FORMATS.encrypted
export type Planted = Parameters<typeof formattedTraffic>[2] & {
  readonly plantedMs: number
  readonly isExcerpt?: boolean
  /** Only one member's messages are seen, without their content. */
  readonly isTrace?: boolean
}

const TRACED = '127.0.0.1:9001'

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
  const { plantedMs, isTrace = false } = options
  const isExcerpt = isTrace || options.isExcerpt === true
  const isSeen = ({ from, to, sentNs }: Transfer): boolean =>
    sentNs > (isExcerpt ? 1.1e9 : 0) && sentNs < 5.9e9 && (!isTrace || [from, to].includes(TRACED))
  const { transfers, probes } = formattedTraffic(seed, format, options)
  const seen = transfers.filter(isSeen)
  const inference = isTrace
    ? inferCycles(
        seen.map((one) => ({ ...one, content: undefined })),
        TRACED,
      )
    : inferCycles(seen, undefined, isExcerpt)
  if ('withheld' in inference || (isTrace && leavesRttUnknown(inference))) return 'unknown'
  const hasDelay = ({ request, reply }: RoundTrip): boolean =>
    reply.sentNs - request.sentNs >= plantedMs * 1e6
  const truth = probes.flatMap(({ request, reply }) =>
    reply && isSeen(request) && isSeen(reply) ? { request, reply } : [],
  )
  const isShown = truth.every(hasDelay)
    ? showsAll(inference, hasDelay)
    : countShown(inference, hasDelay) >= truth.filter(hasDelay).length / 2
  if (isShown) return 'shown'
  return assumptionsOf(inference).includes('gossip') ? 'warned' : 'understated'
}

function showsAll(inference: Cycles, hasDelay: (pair: RoundTrip) => boolean): boolean {
  // Of another kind, a report has only the median.
  const isInOtherKind = (inference.otherKinds ?? []).some(
    (kind) => kind.filter(hasDelay).length > kind.length / 2,
  )
  return timedKind(inference).every(hasDelay) || isInOtherKind
}

/** If only some acks are late, they show in the tail of a kind, or as timeouts if those are known. */
function countShown(inference: Cycles, hasDelay: (pair: RoundTrip) => boolean): number {
  const { cycles, undecided, otherKinds = [] } = inference
  const timeouts = undecided.length === 0 ? cycles.filter(({ reply }) => !reply) : []
  return [...timedKind(inference), ...otherKinds.flat()].filter(hasDelay).length + timeouts.length
}
