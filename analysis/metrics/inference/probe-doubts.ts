/** Whether the packets give a reason to doubt that the timed requests are the probes, or that their replies are the acks. */
import { mean } from 'simple-statistics'
import { gapsOf } from './background-requests.ts'
import type { RoundTrip } from './inferred-cycle.ts'
import { spreadSample } from './message-fields.ts'
import { hasProbeName } from './message-names.ts'
import { sentBetween, Traffic, type Transfer } from './pair-messages.ts'

/**
 * - `quic`: the transport's own acknowledgements are encrypted like any reply.
 * - `receipt`: some time after a short reply, the recipient sends a larger message, which may be the real one.
 * - `few`: so few requests may be joins, or a transport's keep-alive.
 * - `unnamed`: the requests do not call themselves probes, so any other kind may be the probe.
 */
export type ProbeDoubt = 'quic' | 'receipt' | 'few' | 'unnamed'

export const UNNAMED_REQUESTS_MIN = 10
/** If every message gets a receipt, the real replies are timed too, and so are half of the requests. */
const FOLLOWED_SHARE_MIN = 0.4
/** Within this share of the mean time between a member's messages, one follows another by chance in a twentieth of the cases. */
const PROMPT_SHARE_MAX = 1 / 20
const PROMPT_NS_MAX = 20e6
/** A message that follows sooner is part of the same answer, as the digest after Scuttlebutt's delta is. */
const WORK_NS_MIN = 1e6
const SAMPLE_SIZE = 64
/** Gossip often has a field of that name, but with a number. */
const CHECK_NAME = /heartbeat(?!\W*\d)|\/health/i

/** `transfers` are all messages of the timed transport. */
export function doubtAbout(
  timed: readonly RoundTrip[],
  transfers: readonly Transfer[],
): ProbeDoubt | undefined {
  const sample = spreadSample(timed, SAMPLE_SIZE)
  const shareOf = (holds: (pair: RoundTrip) => boolean): number =>
    sample.filter(holds).length / sample.length
  if (shareOf(({ request }) => request.isQuic === true) >= 0.5) return 'quic'
  if (timed.length === 0 || shareOf(isNamed) >= 0.5) return undefined
  if (timed.length < UNNAMED_REQUESTS_MIN) return 'few'
  const traffic = new Traffic(transfers)
  const promptNs = Math.min(
    PROMPT_NS_MAX,
    PROMPT_SHARE_MAX * mean([0, ...gapsOf(traffic.messages)]),
  )
  const isFollowed = ({ request, reply: { from, to, sentNs, bytes } }: RoundTrip): boolean => {
    const next = sentBetween(traffic.link(from, to), sentNs + 1, sentNs + promptNs).find(
      (one) => one.bytes > bytes,
    )
    const workNs = Math.max(WORK_NS_MIN, sentNs - request.sentNs)
    return bytes < request.bytes / 2 && next !== undefined && next.sentNs - sentNs > workNs
  }
  return shareOf(isFollowed) >= FOLLOWED_SHARE_MIN ? 'receipt' : 'unnamed'
}

function isNamed({ request: { content = '' } }: RoundTrip): boolean {
  return hasProbeName(content) || CHECK_NAME.test(content)
}
