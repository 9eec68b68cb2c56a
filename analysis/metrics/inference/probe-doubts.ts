/** Whether the packets give a reason to doubt that the timed requests are the probes, or that their replies are the acks. */
import { mean } from 'simple-statistics'
import { UNKNOWN_MEMBER } from '../../records/traffic.ts'
import { gapsOf } from './background-requests.ts'
import type { RoundTrip } from './inferred-cycle.ts'
import { spreadSample } from './message-fields.ts'
import { hasProbeName } from './message-names.ts'
import { sentBetween, Traffic, type Transfer } from './pair-messages.ts'

/**
 * - `quic`: the transport's own acknowledgements are encrypted like any reply.
 * - `relayed`: the recipient asks a third member before it replies.
 * - `receipt`: the recipient follows its reply with another message, which may be the real one.
 * - `few`: so few requests may be joins, or a transport's keep-alive.
 */
export type ProbeDoubt = 'quic' | 'unpaired' | 'relayed' | 'receipt' | 'few'

export const UNNAMED_REQUESTS_MIN = 10
const RELAYED_SHARE_MIN = 0.8
/** If every message gets a receipt, the real replies are timed too, and so are half of the requests. */
const FOLLOWED_SHARE_MIN = 0.4
/** Within this share of the mean time between a member's messages, one follows another by chance in a twentieth of the cases. */
const PROMPT_SHARE_MAX = 1 / 20
const PROMPT_NS_MAX = 20e6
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
  const isRelayed = ({ request: { from, to, sentNs }, reply }: RoundTrip): boolean =>
    sentBetween(
      traffic.bySender.get(to) ?? [],
      sentNs,
      Math.min(reply.sentNs, sentNs + promptNs),
    ).some((one) => one.to !== from && from !== UNKNOWN_MEMBER)
  if (shareOf(isRelayed) >= RELAYED_SHARE_MIN) return 'relayed'
  const isFollowed = ({ request, reply: { from, to, sentNs, bytes } }: RoundTrip): boolean =>
    bytes < request.bytes / 2 &&
    sentBetween(traffic.link(from, to), sentNs + 1, sentNs + promptNs).some(
      (one) => one.bytes > bytes,
    )
  return shareOf(isFollowed) >= FOLLOWED_SHARE_MIN ? 'receipt' : undefined
}

function isNamed({ request: { content = '' } }: RoundTrip): boolean {
  return hasProbeName(content) || CHECK_NAME.test(content)
}
