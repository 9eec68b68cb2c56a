/** What to say about an inferred RTT that may not be that of the probes: what was timed, and what would help. */
import { plural } from '../../formatting/format.ts'
import type { Finding } from '../../records/findings/finding.ts'
import type { RequestKind } from '../../records/round-trip.ts'
import { type ProbeDoubt, UNNAMED_REQUESTS_MIN } from '../inference/probe-doubts.ts'

const REASONS = {
  quic: "whose replies may be QUIC's own acknowledgements",
  receipt: 'whose replies may be mere receipts: a larger message follows them',
}

/** A kind without a telling name is in no doubt if it is the only one. */
export function doubtFinding(
  doubt: ProbeDoubt,
  kinds: readonly RequestKind[] = [],
  durationS: number,
): Finding | undefined {
  const { name = 'one kind of request', count = 1 } = kinds[0] ?? {}
  const confirm = `If these are the probes, add --probe '${name}'.`
  if (doubt === 'unnamed') {
    const message = `the probe is taken to be ${name}; --probe NAME times another exchange`
    return kinds.length > 1 ? { code: 'timed-request', message, advice: null } : undefined
  }
  if (doubt !== 'few')
    return {
      code: 'probe-unproven',
      message: `the RTT is that of ${name}, ${REASONS[doubt]}`,
      advice: `${confirm} Otherwise log each probe's RTT, and give an adapter patterns.rtt. swimbench doctor --save finds such a line.`,
    }
  // Twice the minimum, in round tens of seconds.
  const neededS = 10 * Math.ceil((2 * UNNAMED_REQUESTS_MIN * durationS) / count / 10)
  return {
    code: 'few-requests',
    message: `the RTT is that of only ${plural(count, 'request')} of ${name}, which may not be the probes`,
    advice: `For enough of them, use --duration ${neededS}s. ${confirm}`,
  }
}
