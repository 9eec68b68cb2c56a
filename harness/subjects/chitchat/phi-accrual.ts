/** Predicts chitchat's detection time. A peer is dead once its silence exceeds the threshold times its mean heartbeat gap. */
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import type { DetectionRange } from '../adapter.ts'

/** chitchat's defaults. The mean always includes `priorGaps` assumed gaps of `priorGapMs`. */
export const DETECTOR = {
  threshold: 8,
  window: 1000,
  gapMaxMs: 10_000,
  priorGaps: 5,
  priorGapMs: 5000,
}

/**
 * Heartbeats advance with every message, so more than one of a round's digests can carry a newer one for a peer. The
 * number depends on how the two members' rounds are offset, and falls with cluster size. These bounds are for the
 * slowest observer, from a model of the digest exchange with 2 to 48 members.
 */
const HEARTBEATS_PER_ROUND = { min: 1.25, max: 2.5 }
const FANOUT = 3

export function phiThreshold({ suspicionMs, gossipIntervalMs }: ProtocolConfig): number {
  return suspicionMs / gossipIntervalMs
}

export function detectionRange(
  protocol: ProtocolConfig,
  nodes: number,
  uptimeMs: number,
): DetectionRange {
  const roundMs = protocol.gossipIntervalMs
  const timeoutMs = (perRound: number) =>
    phiThreshold(protocol) * meanGapMs(roundMs / perRound, uptimeMs)
  // The last heartbeat keeps spreading after the crash, and liveness is evaluated once per round.
  const lateRounds = Math.log(nodes) / Math.log(2 * FANOUT + 1) + 1
  return {
    minMs: timeoutMs(HEARTBEATS_PER_ROUND.max),
    maxMs: timeoutMs(HEARTBEATS_PER_ROUND.min) + lateRounds * roundMs,
  }
}

function meanGapMs(gapMs: number, uptimeMs: number): number {
  const { window, priorGaps, priorGapMs } = DETECTOR
  const gaps = Math.min(window, uptimeMs / gapMs)
  return (gaps * gapMs + priorGaps * priorGapMs) / (gaps + priorGaps)
}
