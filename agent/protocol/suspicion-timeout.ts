/** How long a suspicion lasts: SWIM's timeout, stretched and shortened as Lifeguard does. */
import type { ProtocolConfig } from './config.ts'

type SuspicionSettings = Pick<
  ProtocolConfig,
  'suspicionMs' | 'suspicionGrows' | 'suspicionStretch' | 'confirmationCount'
>

/**
 * Duration from the first report, in milliseconds, for a cluster of `members` (this agent
 * included) and `confirmations` by members other than the first reporter:
 * max − (max − min)·ln(c + 1)/ln(k + 1), never below min (Lifeguard, §IV.B; memberlist `suspicion.go`).
 */
export function suspicionTimeoutMs(
  settings: SuspicionSettings,
  members: number,
  confirmations: number,
): number {
  const minMs =
    settings.suspicionMs * (settings.suspicionGrows ? Math.max(1, Math.log10(members)) : 1)
  // Neither the suspect nor the first reporter can confirm.
  const expectedConfirmations = Math.min(settings.confirmationCount, members - 2)
  if (expectedConfirmations < 1) return minMs
  const maxMs = minMs * settings.suspicionStretch
  const share = Math.log(confirmations + 1) / Math.log(expectedConfirmations + 1)
  return Math.max(minMs, maxMs - (maxMs - minMs) * share)
}

/**
 * Added to the timeout of a suspicion that this agent knows only through gossip. The members whose own probes failed
 * gather the evidence. Only those few contact the suspect, whatever the cluster's size, and all others await the result.
 */
export function secondHandDelayMs(config: ProtocolConfig): number {
  const { pauseGraceMs = 0, witnessCount = 0, probeIntervalMs } = config
  return pauseGraceMs === 0 && witnessCount === 0 ? 0 : pauseGraceMs + probeIntervalMs
}
