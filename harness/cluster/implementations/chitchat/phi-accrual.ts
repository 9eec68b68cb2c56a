/** Predicts chitchat's detection time. A peer is dead once its silence exceeds the threshold times its mean heartbeat gap. */
import type { ProtocolConfig } from '../../../../agent/protocol/config.ts'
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
 * A member receives about six digests per round (two in a cluster of two). Heartbeats advance with every message, not
 * every round, so several of these digests carry a newer heartbeat for a given peer.
 */
const HEARTBEATS_PER_ROUND = { min: 2, max: 4 }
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
