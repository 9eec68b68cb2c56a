/** An agent's protocol counters. They only increase, so readers can compute differences. */

export type Counters = ReturnType<typeof zeroCounters>

export function zeroCounters() {
  return {
    /** Probe cycles that were due: intended = sent + skipped. */
    probesIntended: 0,
    probesSkipped: 0,
    /** sent = acked + ackedIndirect + timedOut + in flight. */
    probesSent: 0,
    probesAcked: 0,
    probesAckedIndirect: 0,
    probesTimedOut: 0,
    /** Direct acks that came after their cycle had timed out or been answered through a relay. */
    acksLate: 0,
    /** Acks and nacks that match no request from this agent. */
    acksStray: 0,
    suspicionsStarted: 0,
    suspicionsRefuted: 0,
    suspicionsConfirmed: 0,
    /** How often this agent had to refute that it is suspect or dead. */
    selfRefutations: 0,
    exchangesCompleted: 0,
    exchangesFailed: 0,
  }
}
