/** What Serf guarantees beyond memberlist: it reports graceful leaves and reconnects to failed members. */
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import type { Guarantees } from '../../../analysis/conformance/guarantees.ts'
import type { Features } from '../adapter.ts'
import { memberlistDeadlines, stateSyncDueMs } from '../memberlist/deadlines.ts'

/** ReconnectInterval, plus the TCP timeout of an attempt that fails. */
const RECONNECT_MS = 30_000 + 10_000

export const USER_EVENTS = {
  delivery: 'each',
  // Serf limits an encoded user event to 512 bytes.
  bytesMax: 472,
  // A state sync carries the recent events.
  repairMs: stateSyncDueMs,
} as const

export function serfGuarantees(protocol: ProtocolConfig, features: Features = {}): Guarantees {
  const base = memberlistDeadlines(protocol)
  const { ReconnectInterval, TCPTimeout = 10_000, ReconnectTimeout, BroadcastTimeout } = features
  const coalesceMs = Number(features['coalesceMs'] ?? 0)
  // Each attempt picks one failed member at random, and under overlapping faults some of them stay down.
  const reconnectMs =
    ReconnectInterval === undefined
      ? RECONNECT_MS
      : 5 * (Number(ReconnectInterval) + Number(TCPTimeout))
  return {
    ...base,
    detectionMs: base.detectionMs + coalesceMs,
    repairMs: reconnectMs + base.repairMs + coalesceMs,
    notGuaranteed: {
      churn: 'Serf keeps departed members in its state sync for 24 hours (TombstoneTimeout).',
      ...(ReconnectTimeout !== undefined && {
        'long-partition': 'Serf stops reconnecting to a failed member after ReconnectTimeout.',
      }),
      ...(Number(BroadcastTimeout) < 10 * protocol.gossipIntervalMs && {
        'graceful-leave': 'BroadcastTimeout can expire before the leave has been gossiped.',
      }),
    },
  }
}
