/** An agent's protocol counters. They only increase, so readers can compute differences. */

export type Counters = {
  /** Probe cycles that were due: intended = sent + skipped. */
  probesIntended: number
  probesSkipped: number
  /** sent = acked + ackedIndirect + timedOut + in flight. */
  probesSent: number
  probesAcked: number
  probesAckedIndirect: number
  probesTimedOut: number
  /** Direct acks that came after their cycle had timed out or been answered through a relay. */
  acksLate: number
  /** Acks and nacks that match no request from this agent. */
  acksStray: number
  suspicionsStarted: number
  suspicionsRefuted: number
  suspicionsConfirmed: number
  /** How often this agent had to refute that it is suspect or dead. */
  selfRefutations: number
  exchangesCompleted: number
  exchangesFailed: number
}

export function zeroCounters(): Counters {
  return {
    probesIntended: 0,
    probesSkipped: 0,
    probesSent: 0,
    probesAcked: 0,
    probesAckedIndirect: 0,
    probesTimedOut: 0,
    acksLate: 0,
    acksStray: 0,
    suspicionsStarted: 0,
    suspicionsRefuted: 0,
    suspicionsConfirmed: 0,
    selfRefutations: 0,
    exchangesCompleted: 0,
    exchangesFailed: 0,
  }
}
