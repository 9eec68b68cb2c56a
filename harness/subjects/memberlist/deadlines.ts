/** The deadlines of programs built on memberlist: for `swimbench check`, and for the repair of a missed update. */
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { CASE_MEMBERS, type Guarantees } from '../../../analysis/conformance/guarantees.ts'
import type { Features } from '../adapter.ts'
import { swimGuarantees } from '../swim-guarantees.ts'

/** `GossipToTheDeadTime` in the LAN preset. In every preset it equals the state sync interval. */
const GOSSIP_TO_THE_DEAD_MS = 30_000

export function memberlistDeadlines(protocol: ProtocolConfig, features: Features = {}): Guarantees {
  const { GossipToTheDeadTime = GOSSIP_TO_THE_DEAD_MS, TCPTimeout = 0 } = features
  const swim = swimGuarantees(protocol)
  // Expired members are removed at the end of a probe round.
  const roundMs = CASE_MEMBERS * protocol.probeIntervalMs
  const retentionMs = Math.max(Number(GossipToTheDeadTime), protocol.antiEntropyMs) + 2 * roundMs
  // Sparse gossip may miss a member, which then depends on state syncs with random peers.
  const isSparse = features['GossipNodes'] === 1 || features['RetransmitMult'] === 2
  // A state sync that began during a fault delays the next until its dial and its exchange have timed out.
  const repairMs = swim.repairMs * (isSparse ? 2 : 1) + 2 * Number(TCPTimeout)
  return { ...swim, retentionMs, repairMs, ...(isSparse && { toleratedOutageMs: 0 }) }
}

/** memberlist delays the first state sync by up to one more interval, and stretches the interval above 32 members. */
export function stateSyncDueMs(cluster: { protocol: ProtocolConfig; nodes: number }): number {
  const doublings = Math.max(0, Math.ceil(Math.log2(cluster.nodes / 32)))
  return 2 * cluster.protocol.antiEntropyMs * (1 + doublings)
}
