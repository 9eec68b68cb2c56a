/** Inference reads one transport, and leaves out a minority of unknown senders. The probes could be among the rest. */
import { type Cycles, spanOf } from '../../../analysis/metrics/latency/inferred-cycle.ts'
import {
  areTypedAsProbes,
  SYNC_INTERVAL_NS_MIN,
  timedKind,
} from '../../../analysis/metrics/latency/other-kinds.ts'
import type { Transfer } from '../../../analysis/metrics/latency/pair-messages.ts'
import { goOn, unaccounted } from '../../../analysis/metrics/latency/unaccounted-messages.ts'

/** A ping and its ack. */
const MESSAGES_PER_PROBE = 2

/** State syncs normally use another transport or socket, so messages that are as seldom as those do not count. */
export function mayHoldProbes(setAside: readonly Transfer[], inference: Cycles): boolean {
  const timed = timedKind(inference)
  if (timed.length === 0 || areTypedAsProbes(inference)) return false
  const others = unaccounted(setAside, timed)
  // The first half has the joins.
  const halfNs = spanOf(timed) / 2
  const sinceNs = (timed[0]?.request.sentNs ?? 0) + halfNs
  const probeCount = others.filter(({ sentNs }) => sentNs >= sinceNs).length / MESSAGES_PER_PROBE
  const memberCount = new Set(timed.map(({ request }) => request.to)).size
  return goOn(others, timed) && probeCount * SYNC_INTERVAL_NS_MIN > memberCount * halfNs
}
