/** The warning for an inferred RTT that may not be that of the probes. It says what was timed, and what would help. */
import { plural } from '../../formatting/format.ts'
import type { Finding } from '../../records/findings/finding.ts'
import type { RequestKind } from '../../records/round-trip.ts'
import { kindName } from '../inference/match-kinds.ts'
import { type ProbeDoubt, UNNAMED_REQUESTS_MIN } from '../inference/probe-doubts.ts'

const REASONS: Readonly<Record<Exclude<ProbeDoubt, 'few'>, string>> = {
  quic: "whose replies may be QUIC's own acknowledgements",
  unpaired: 'which may not be the probes: many other messages on their connections have no reply',
  relayed: 'which may not be the probes: their recipient first writes to another member',
  receipt: 'whose replies may be mere receipts: a larger message follows them',
}

export function doubtFinding(
  doubt: ProbeDoubt,
  kinds: readonly RequestKind[] = [],
  durationS: number,
): Finding {
  if (doubt !== 'few') {
    return {
      code: 'probe-unproven',
      message: `the RTT is that of requests of ${kindName(kinds, 0)}, ${REASONS[doubt]}`,
      advice:
        "To time the probes, log each one's RTT, and give an adapter patterns.rtt. swimbench doctor --save finds such a line.",
    }
  }
  const count = kinds[0]?.count ?? 1
  // Twice the minimum, in round tens of seconds.
  const neededS = 10 * Math.ceil((2 * UNNAMED_REQUESTS_MIN * durationS) / count / 10)
  return {
    code: 'few-requests',
    message: `the RTT is that of only ${plural(count, 'request')} of ${kindName(kinds, 0)}, which may not be the probes`,
    advice: `For enough of them, use --duration ${neededS}s.`,
  }
}
