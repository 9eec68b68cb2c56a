/** Recognizes messages that call themselves a ping or an ack. A name chooses among pairs, but never makes one. */
import { PAIRS_MIN } from './inferred-cycle.ts'
import { spreadSample } from './message-fields.ts'
import type { Message } from './pair-messages.ts'

const NAMED_SHARE_MIN = 0.9
/** A short run may have too few pings to pair. They still show that the other requests are not the probes. */
const NAMED_COUNT_MIN = 3
/** These match a name in any case style, as in `PING`, `sc/ping` or `PingMessage`, but not `mapping` or `last_ping`. The byte after `PingMessage` may be a counter. */
const PROBE_NAME =
  /(?<![Ll]ast.?)(?:(?<![A-Za-z])(?:ping|probe)|Ping|Probe|(?<![A-Z])(?:PING|PROBE))(?:_?(?:[Mm]essage|[Mm]sg|[Rr]equest)[A-Za-z_]?)?(?![A-Za-z_])/
const ACK_NAME = /(?:(?<![A-Za-z])(?:ack|pong)|Ack|Pong|(?<![A-Z])(?:ACK|PONG))(?![a-z])/
/** What follows the name of a field that has a plain value. */
const PLAIN_VALUE = /^(?:": ?[^ {]|=)/
const TYPE_LABEL = /(?:type|kind|cmd|command|method|action|\bop|\bt)[^A-Za-z0-9,]+/i
const LEADING_WORD = /^[A-Za-z_]+\s/
/** What stands before the last segment of a request's path, in HTTP or gRPC. */
const PATH_START = /^(?:[A-Z]+ )?(?:\/[\w.-]+)*\/$/
const LAST_WORD = /[A-Za-z]+(?=[^A-Za-z]*$)/

/**
 * Whether the name stands where a type does: at the end of a path, or where the reply has the name of an ack, or after the first label such as
 * `type`, or else before any other word. Elsewhere it may be data, such as a field of a state sync.
 */
export function hasProbeType({ transfer, reply }: Message): boolean {
  return isTypedAsProbe(transfer.content, reply?.transfer.content)
}

export function isTypedAsProbe(content = '', replyContent = ''): boolean {
  const name = PROBE_NAME.exec(content)
  if (name === null) return false
  const before = content.slice(0, name.index)
  if (PATH_START.test(before)) return true
  const ackName = ACK_NAME.exec(replyContent)
  const beforeAck = replyContent.slice(0, ackName?.index)
  if (ackName !== null && LAST_WORD.exec(before)?.[0] === LAST_WORD.exec(beforeAck)?.[0])
    return true
  if (PLAIN_VALUE.test(content.slice(name.index + name[0].length))) return false
  if (LEADING_WORD.test(content)) return name.index === 0
  const label = TYPE_LABEL.exec(content)
  return label === null ? !LAST_WORD.test(before) : label.index + label[0].length === name.index
}

export function isNamedProbe({ transfer }: Pick<Message, 'transfer'>): boolean {
  return hasProbeName(transfer.content ?? '')
}

/**
 * The requests that call themselves probes. A binary counter just after the name can be a letter, and so hide it. Such a request still
 * has the name in its usual place, and the usual size. A member that gets replies without the name keeps all its requests.
 */
export function namedAmong(requests: readonly Message[]): Message[] {
  const named = new Set(requests.filter(isNamedProbe))
  const sizes = new Set([...named].map(({ bytes }) => bytes))
  const name = PROBE_NAME.exec([...named].at(-1)?.transfer.content ?? '')
  const hasHiddenName = ({ bytes, transfer: { content = '' } }: Message): boolean =>
    name !== null && sizes.has(bytes) && content.startsWith(name[0], name.index)
  const senders = new Set([...named].map(({ from }) => from))
  const answered = requests.filter(({ from, reply }) => reply && !senders.has(from))
  const unnamed = new Set(answered.map(({ from }) => from))
  return requests.filter((one) => named.has(one) || hasHiddenName(one) || unnamed.has(one.from))
}

export function hasProbeName(content: string): boolean {
  return PROBE_NAME.test(content)
}

function isNamedAck({ transfer }: Pick<Message, 'transfer'>): boolean {
  return ACK_NAME.test(transfer.content ?? '')
}

/** How many of the two sides have their name: 2 for pings with acks. */
export function namedSides(
  pairs: readonly { readonly request: Message; readonly reply: Message }[],
): number {
  const sample = spreadSample(pairs, PAIRS_MIN)
  return (
    Number(sample.every(({ request }) => isNamedProbe(request))) +
    Number(sample.every(({ reply }) => isNamedAck(reply)))
  )
}

/** Whether some messages call themselves pings, while others were taken for the probes. */
export function passesOverPings(messages: readonly Message[], probes: readonly Message[]): boolean {
  return lack(probes, isNamedProbe) && messages.filter(isNamedProbe).length >= NAMED_COUNT_MIN
}

function lack(chosen: readonly Message[], isNamed: (one: Message) => boolean): boolean {
  return chosen.filter(isNamed).length < NAMED_SHARE_MIN * chosen.length
}

/** The same for pings or acks. It is for pairs that no echo proves. */
export function contradictsNames(
  messages: readonly Message[],
  probes: readonly Message[],
): boolean {
  if (passesOverPings(messages, probes)) return true
  const replies = probes.flatMap(({ reply }) => reply ?? [])
  const acks = messages.filter(isNamedAck)
  // A reply may call itself a ping too, but not while acks that do not are left over.
  const hasPlainAcks = acks.filter((one) => !isNamedProbe(one)).length >= replies.length / 2
  const canBeAck = (one: Message): boolean =>
    isNamedAck(one) || (isNamedProbe(one) && !hasPlainAcks)
  return lack(replies, canBeAck) && acks.length >= replies.length / 2
}
