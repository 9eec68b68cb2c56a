/** The full detection time that SWIM and Lifeguard settings predict for a typical crash on a healthy network. */
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import { nackDelayMs } from '../../agent/protocol/relaying.ts'
import { suspicionTimeoutMs } from '../../agent/protocol/suspicion-timeout.ts'
import { ROUNDS_PER_INTERVAL } from '../../agent/protocol/witnessing.ts'
import type { DetectionRange } from './adapter.ts'

/**
 * Together, the peers probe a member about once per interval. The first probe after a crash usually starts within
 * two intervals and fails one interval later. Each further failed probe confirms the suspicion.
 */
export function swimDetection(protocol: ProtocolConfig, nodes: number): DetectionRange {
  const { probeIntervalMs, gossipIntervalMs, confirmationCount } = protocol
  const timeoutMs = Math.min(
    ...Array.from({ length: confirmationCount + 1 }, (_, confirmations) =>
      Math.max(confirmations * probeIntervalMs, suspicionTimeoutMs(protocol, nodes, confirmations)),
    ),
  )
  const spreadMs = Math.ceil(Math.log2(nodes)) * (gossipIntervalMs || probeIntervalMs)
  const { witnessCount = 0, probeTimeoutMs } = protocol
  const nackMs = nackDelayMs(protocol)
  const hasThirdMember = 2 < nodes
  const witnessedMs = nackMs + ((witnessCount - 1) * probeIntervalMs) / ROUNDS_PER_INTERVAL
  const witnessCheckMs = witnessCount === 0 ? 0 : hasThirdMember ? witnessedMs : probeIntervalMs
  // A killed process's ports are closed, so the first nack ends both the cycle and the suspicion timeout.
  const endsAtFirstNack = protocol.trustClosedPort && hasThirdMember
  const minMs =
    (endsAtFirstNack ? probeTimeoutMs + nackMs : probeIntervalMs + timeoutMs) + witnessCheckMs
  return { minMs, maxMs: minMs + 2 * probeIntervalMs + spreadMs }
}
