/** What became of the requests of the timed kind. None is left out, unless its reply may be yet to come. */
import { median, quantile } from 'simple-statistics'
import type { Outcomes } from '../../records/round-trip.ts'
import {
  type Inference,
  NOT_ANSWERED,
  PAIRS_MIN,
  PINGS_UNANSWERED,
  responseNs,
  UNPROVEN,
  unpairedIn,
} from './inferred-cycle.ts'
import { isAbout } from './match-kinds.ts'
import { isTypedAsProbe } from './message-names.ts'
import { Traffic, type Transfer } from './pair-messages.ts'
import { replyTypesIn } from './reply-types.ts'

/** A reply is due after this time, or after twice that of the slow ones. */
const DUE_NS_MIN = 200e6

/**
 * For the requests that were sent from `fromNs` until `toNs`. Packets have been read until `readNs`. Undefined if the messages
 * are one-way, such as heartbeats.
 */
export function outcomesOf(
  inference: Inference,
  transfers: readonly Transfer[],
  { fromNs, toNs, readNs }: Readonly<Record<'fromNs' | 'toNs' | 'readNs', number>>,
): Outcomes | undefined {
  const sentUntil = (untilNs: number) => (request: Transfer) =>
    request.sentNs >= fromNs && request.sentNs < Math.min(toNs, untilNs)
  if ('withheld' in inference)
    return withoutPairs(inference.withheld, transfers, sentUntil(readNs - DUE_NS_MIN))
  const { cycles, periodNs, undecided, unanswered } = inference
  const replied = cycles.flatMap(({ request, reply }) =>
    reply && reply.arrivesNs !== null ? { request, reply } : [],
  )
  const waitNs = 2 * quantile([0, ...replied.map(responseNs)], 0.95)
  const isDue = sentUntil(readNs - Math.max(DUE_NS_MIN, waitNs))
  // Counting the last slow replies, but not the requests that wait beside them, would understate the loss.
  const isCounted = waitNs > DUE_NS_MIN ? isDue : sentUntil(toNs)
  const pairs = replied.filter(({ request }) => isCounted(request))
  const failed = cycles.flatMap(({ request, reply }) =>
    reply && reply.arrivesNs !== null ? [] : request,
  )
  // Where only pairs were found, an unpaired message that looks like their requests may be one.
  const usual = pairs[pairs.length >> 1]?.request
  const isAlike = ({ bytes, method }: Transfer): boolean =>
    method === usual?.method && isAbout(bytes, usual?.bytes ?? 0)
  const unread =
    periodNs === null && unanswered === undefined
      ? unpairedIn(transfers, inference).filter(isAlike)
      : undecided
  const typeOf = replyTypesIn(pairs)
  const described = pairs.map((pair) => {
    const { status, bytes } = pair.reply
    return { bytes, kind: { ...typeOf(pair), ...(status !== undefined && { status }) } }
  })
  const byKind = Map.groupBy(described, ({ kind }) => JSON.stringify(kind))
  return {
    replies: [...byKind.values()]
      .sort((a, b) => b.length - a.length)
      .map((alike) => ({
        ...(alike[0] as (typeof described)[number]).kind,
        bytes: Math.round(median(alike.map(({ bytes }) => bytes))),
        count: alike.length,
      })),
    unanswered: [...failed, ...(unanswered ?? [])].filter(isDue).length,
    unread: unread.filter(isDue).length,
    ...(usual?.call === undefined &&
      !described.some(({ kind: { type } }) => type.byte || type.words.length > 0) && {
        isEncrypted: true,
      }),
  }
}

/** Without a pair, only a name or HTTP shows which messages are requests. Any other message that came back may be its reply. */
function withoutPairs(
  withheld: string,
  transfers: readonly Transfer[],
  isDue: (request: Transfer) => boolean,
): Outcomes | undefined {
  // The messages of a stream may be heartbeats.
  const byCall = Map.groupBy(
    transfers.filter(({ method }) => method),
    ({ call }) => call,
  )
  const isRequest = ({ method, call, content }: Transfer): boolean =>
    (Boolean(method) && byCall.get(call)?.length === 1) || isTypedAsProbe(content)
  const requests = transfers.filter((one) => isDue(one) && isRequest(one))
  if (requests.length < PAIRS_MIN) {
    const unread = Math.ceil(transfers.filter(isDue).length / 2)
    const areRequests = [UNPROVEN, PINGS_UNANSWERED, NOT_ANSWERED].includes(withheld)
    return areRequests ? { replies: [], unanswered: 0, unread } : undefined
  }
  const others = new Traffic(transfers.filter((one) => !isRequest(one)))
  const { length: unread } = requests.filter(
    ({ from, to, sentNs }) => (others.link(to, from).at(-1)?.sentNs ?? 0) > sentNs,
  )
  return { replies: [], unanswered: requests.length - unread, unread }
}
