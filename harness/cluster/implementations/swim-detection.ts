/** The full detection time that SWIM and Lifeguard settings predict for a typical crash on a healthy network. */
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { suspicionTimeoutMs } from '../../../agent/protocol/suspicion-timeout.ts'
import type { DetectionRange } from './adapter.ts'

/**
 * Together, its peers probe a member about once per interval. The first probe after a crash usually starts within
 * two intervals and fails one interval later. Each further one confirms the suspicion.
 */
export function swimDetection(protocol: ProtocolConfig, nodes: number): DetectionRange {
  const { probeIntervalMs, gossipIntervalMs, confirmationCount } = protocol
  const timeoutMs = Math.min(
    ...Array.from({ length: confirmationCount + 1 }, (_, confirmations) =>
      Math.max(confirmations * probeIntervalMs, suspicionTimeoutMs(protocol, nodes, confirmations)),
    ),
  )
  const spreadMs = Math.ceil(Math.log2(nodes)) * (gossipIntervalMs || probeIntervalMs)
  return { minMs: probeIntervalMs + timeoutMs, maxMs: 3 * probeIntervalMs + timeoutMs + spreadMs }
}
