/** What to say about an inferred RTT that may not be that of the probes: what was timed, and what would help. */
import { plural } from '../../formatting/format.ts'
import type { Finding, FindingCode } from '../../records/findings/finding.ts'
import type { RequestKind } from '../../records/round-trip.ts'
import { kindName } from '../inference/match-kinds.ts'
import { type ProbeDoubt, UNNAMED_REQUESTS_MIN } from '../inference/probe-doubts.ts'

/** If the program itself answers the request, the figure is true of that request, so naming it is enough. */
const REASONS: Readonly<Record<Exclude<ProbeDoubt, 'few'>, readonly [FindingCode, string]>> = {
  quic: ['probe-unproven', "whose replies may be QUIC's own acknowledgements"],
  receipt: ['probe-unproven', 'whose replies may be mere receipts: a larger message follows them'],
  unpaired: ['timed-request', 'and other messages on their connections have no reply'],
  relayed: ['timed-request', 'whose recipient first writes to another member'],
}

export function doubtFinding(
  doubt: ProbeDoubt,
  kinds: readonly RequestKind[] = [],
  durationS: number,
): Finding {
  if (doubt !== 'few') {
    const [code, reason] = REASONS[doubt]
    return {
      code,
      message: `the RTT is that of requests of ${kindName(kinds, 0)}, ${reason}`,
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
