/** The deadlines that follow from SWIM and Lifeguard settings, for `swimbench check`. */
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import { ISOLATION_MS } from '../../agent/protocol/presets.ts'
import { secondHandDelayMs, suspicionTimeoutMs } from '../../agent/protocol/suspicion-timeout.ts'
import { CASE_MEMBERS, type Guarantees } from '../../analysis/conformance/guarantees.ts'

export function swimGuarantees(protocol: ProtocolConfig): Guarantees {
  const { probeIntervalMs, localHealthMax, antiEntropyMs, suspicionMs, reapMs } = protocol
  // The slowest detector is an isolated member: it probes each peer at the worst local health, and no peer
  // confirms its suspicions. With a shuffled probe order, up to two rounds pass between probes of one peer.
  const probingMs = (2 * CASE_MEMBERS - 3) * (localHealthMax + 1) * probeIntervalMs
  // An isolated member finds no witness either. Its last round of witness checks can begin just before the isolation
  // timeout.
  const witnessCheckMs = protocol.witnessCount
    ? (protocol.isolationMs ?? ISOLATION_MS) + probeIntervalMs
    : 0
  const evidenceMs = secondHandDelayMs(protocol) + witnessCheckMs
  return {
    detectionMs: probingMs + suspicionTimeoutMs(protocol, CASE_MEMBERS, 0) + evidenceMs,
    repairMs: 2 * antiEntropyMs + 3 * CASE_MEMBERS * probeIntervalMs,
    toleratedOutageMs: 0.75 * suspicionMs,
    retentionMs: reapMs,
    syncIntervalMs: antiEntropyMs,
  }
}
