/**
 * Joins the writes of messages that a program sends in parts, such as a header and a body, in a protocol that we cannot read.
 * Two messages in a row look much the same. But those also occur alone, whereas a header never ends a burst of writes, and a body
 * never begins one.
 */
import { PAIRS_MIN } from '../../../analysis/metrics/inference/inferred-cycle.ts'
import { firstByteOf, type Transfer } from '../../../analysis/metrics/inference/pair-messages.ts'
import { joinExcerpts } from '../../../analysis/readers/packets/message-part.ts'
import { runsOf } from '../../../analysis/statistics/runs-of.ts'
import type { LoggedTransfer } from './unknown-senders.ts'

type Turn = readonly LoggedTransfer[]

/** Writes within this time of each other are a burst, and so are those of a server's brief turn. */
export const BURST_GAP_NS = 20e6
/** A header that has the length of the next write waits this long for it. */
const HEADER = { bytesMax: 32, gapNsMax: 1e9 }
/** A longer turn is a stream of messages. */
const TURN_NS_MAX = 1e9
/** A message at a random moment is nearer to the last request than to the next in half of the turns. */
const COMPACT_SHARE_MIN = 0.8
/** A length or a delimiter has at most four bytes, and TLS adds up to 29. */
const FRAGMENT_BYTES_MAX = { plain: 4, tls: 33 }
/** A look is that of a whole message if this share of the writes that have it begin, or end, their burst. */
const ALONE_SHARE_MIN = 0.1
/** Each record of TLS begins with these bytes. */
const TLS_DATA = '\x17\x03'

/** The message that begins with `first` and goes on with `next`. */
export function joined<Message extends Transfer>(first: Message, next: Transfer): Message {
  // The kernel sends a held segment, and the program's last write was before that.
  const isHeld = next.beganNs !== undefined && next.beganNs <= first.sentNs
  const delayedAckNs = (first.delayedAckNs ?? 0) + (next.delayedAckNs ?? 0)
  return {
    ...first,
    beganNs: firstByteOf(first),
    sentNs: isHeld ? first.sentNs : next.sentNs,
    arrivesNs: first.arrivesNs === null ? null : next.arrivesNs,
    bytes: first.bytes + next.bytes,
    content: joinExcerpts(first.content, next.content),
    ...(next.status !== undefined && { status: next.status || undefined }),
    ...(delayedAckNs > 0 && { delayedAckNs }),
  }
}

/** By the first write of each message, in the order of `writes`. */
export function messagesOf<Write extends LoggedTransfer>(
  writes: readonly Write[],
): Map<Write, Write> {
  const unread = writes.filter(({ method }) => method === undefined)
  const previousOf = previousInBurst(unread)
  const followed = new Set(previousOf.values())
  const canBegin = isUsualFor(unread, (one) => !previousOf.has(one))
  const canEnd = isUsualFor(unread, (one) => !followed.has(one))
  // A counter also has the size of the next write now and then.
  const headers = new Set([...previousOf].map(([next, one]) => announces(one, next) && one))
  const canAnnounce = isUsualFor(unread, (one) => headers.has(one))
  const isContinuation = (previous: Write, write: Write): boolean =>
    // HTTP/2 writes the headers, the body and the trailers of a message at will.
    write.frames !== undefined ||
    (headers.has(previous) && canAnnounce(previous)) ||
    (isFragment(previous) && !canEnd(previous)) ||
    (isFragment(write) && !canBegin(write)) ||
    !(canEnd(previous) || canBegin(write) || beginAlike(previous, write))
  const messages = new Map<Write, Write>()
  const firstOf = new Map<Write, Write>()
  for (const write of writes) {
    const previous = previousOf.get(write)
    const first = (previous && isContinuation(previous, write) && firstOf.get(previous)) || write
    const begun = messages.get(first)
    firstOf.set(write, first)
    messages.set(first, begun ? joined(begun, write) : write)
  }
  return messages
}

/** For each write, the one just before it on its connection, if that is of the same sender and in the same burst. */
function previousInBurst<Write extends LoggedTransfer>(
  writes: readonly Write[],
): Map<Write, Write> {
  // A turn is what one end writes until the other does.
  const connections = [...Map.groupBy(writes, ({ connection }) => connection).values()].map(
    (inOrder) => runsOf(inOrder, (earlier, later) => earlier.from === later.from),
  )
  const replies = repliesAmong(connections)
  const previousOf = new Map<Write, Write>()
  for (const turn of connections.flat())
    for (const [at, write] of turn.slice(1).entries()) {
      const previous = turn[at] as Write
      const gapNs = firstByteOf(write) - (previous.arrivesNs ?? previous.sentNs)
      const isAnnounced = gapNs <= HEADER.gapNsMax && announces(previous, write)
      if (replies.has(turn) || gapNs <= BURST_GAP_NS || isAnnounced) previousOf.set(write, previous)
    }
  return previousOf
}

/**
 * The turns in which a server answers a single request with several writes. Unless it speaks HTTP/2, it may also send messages of
 * its own. Those are spread over the time until the next request, whereas the parts of a reply keep together.
 */
function repliesAmong(connections: readonly Turn[][]): Set<Turn> {
  const answers = connections.flatMap((turns) =>
    turns.flatMap((turn, at) => {
      const [request, next] = [turns[at - 1], turns[at + 1]?.[0]]
      const isAnswer = turn[0]?.isFromServer && request && spanNs(request) <= BURST_GAP_NS
      if (!isAnswer || turn.length < 2 || spanNs(turn) > TURN_NS_MAX) return []
      const silenceNs = (next?.sentNs ?? Number.POSITIVE_INFINITY) - (turn.at(-1)?.sentNs ?? 0)
      return { turn, isCompact: spanNs(turn) <= silenceNs }
    }),
  )
  const areCompact =
    answers.filter((one) => one.isCompact).length >= COMPACT_SHARE_MIN * answers.length
  return new Set(answers.map(({ turn }) => turn).filter(([first]) => areCompact || first?.frames))
}

function spanNs(turn: Turn): number {
  return (turn.at(-1)?.sentNs ?? 0) - (turn[0]?.sentNs ?? 0)
}

function isFragment({ bytes, content = '' }: Transfer): boolean {
  return bytes <= FRAGMENT_BYTES_MAX[content.startsWith(TLS_DATA) ? 'tls' : 'plain']
}

/** Returns a test of whether the writes that look like a given one often have a property. */
function isUsualFor<Write extends Transfer>(
  writes: readonly Write[],
  has: (write: Write) => boolean,
): (write: Write) => boolean {
  const usual = new Set<Write>()
  for (const ofSize of Map.groupBy(writes, ({ bytes }) =>
    Math.round(2 * Math.log2(bytes)),
  ).values()) {
    // A first byte that few writes share is no type, but a part of a counter or of a cipher's output.
    const byType = Map.groupBy(ofSize, ({ content }) => content?.[0])
    const typeOf = ({ content }: Write): string | undefined =>
      (byType.get(content?.[0])?.length ?? 0) >= PAIRS_MIN ? content?.[0] : undefined
    for (const alike of Map.groupBy(ofSize, typeOf).values())
      if (alike.filter(has).length >= ALONE_SHARE_MIN * alike.length)
        for (const one of alike) usual.add(one)
  }
  return (write) => usual.has(write)
}

/** Messages of one protocol share their first bytes, such as `{"` or the high bytes of a length. */
function beginAlike({ content = '', bytes }: Transfer, next: Transfer): boolean {
  const start = content.slice(0, 2)
  return (
    bytes > HEADER.bytesMax / 2 && start !== TLS_DATA && next.content?.startsWith(start) === true
  )
}

/** Whether a short write has the size of the next, or of both: as a binary number of either byte order, or as text. */
function announces({ content = '', bytes }: Transfer, next: Transfer): boolean {
  if (bytes > HEADER.bytesMax || next.content?.slice(0, 2) === content.slice(0, 2)) return false
  // A text's length may leave out the delimiter after it.
  return [next.bytes, next.bytes - 1, bytes + next.bytes].some((size) => {
    if (content === String.fromCharCode(size)) return true
    const [high, low] = [String.fromCharCode(size >> 8), String.fromCharCode(size & 0xff)]
    const asText = new RegExp(`(?<![1-9])${size}[:\\s]*$`)
    return content.includes(high + low) || content.includes(low + high) || asText.test(content)
  })
}
