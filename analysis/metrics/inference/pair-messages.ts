/**
 * Pairs messages of an unknown format as request and reply. Only direction, time and size are used, so it works on
 * encrypted traffic. A pair is a candidate: cycles-by-time.ts decides whether the pairs are more than coincidence.
 */
import { firstWhere } from '../../statistics/first-where.ts'

/** One datagram, or one message on a stream. `from` and `to` name members, not sockets. */
export type Transfer = {
  readonly from: string
  readonly to: string
  /** The time of its last write. */
  readonly sentNs: number
  /** The time of its first byte, if that was earlier. An RTT begins there. */
  readonly beganNs?: number | undefined
  /** How long a part of it was held back, because the recipient delayed a TCP acknowledgement. */
  readonly delayedAckNs?: number | undefined
  /** Null if it was lost. */
  readonly arrivesNs: number | null
  readonly bytes: number
  /** Identifies its TCP connection, if that is known. */
  readonly connection?: string | undefined
  /** Identifies its HTTP call, which has a request and its response, or a stream of messages. */
  readonly call?: string | undefined
  /** What an HTTP request asks for, such as a path. It is empty for a response. It may hold secrets, as `content` may. */
  readonly method?: string | undefined
  /** Set if it is a response that reports an error, such as `HTTP 500`. */
  readonly status?: string | undefined
  readonly isQuic?: boolean | undefined
  /** Whether its sender accepted that connection. Unknown unless the opening was seen. */
  readonly isFromServer?: boolean | undefined
  /** An excerpt of its payload, with one character for each byte. It must never be stored or printed. */
  readonly content?: string | undefined
}

export type Message = Transfer & {
  readonly transfer: Transfer
  /** The share of similar messages that are promptly answered. */
  requestScore: number
  /** The share of messages of this size that promptly follow a message in the opposite direction. */
  replyScore: number
  reply: Message | undefined
  isReply: boolean
}

/** The maximum number of candidate replies per message, which bounds the work under heavy traffic. */
const CANDIDATES_MAX = 8
const WINDOWS_NS = Array.from({ length: 11 }, (_, power) => 500_000 * 2 ** power)
/** A window is useless if more than this share of messages would find a partner in it by chance. */
const CHANCE_SHARE_MAX = 0.25
/** Sends that are closer together come from one timer tick. */
const BURST_GAP_NS = 1e6
/** Differences between response times that are much smaller than this are noise. */
const RESOLUTION_NS = 50_000
/**
 * A tie-breaking penalty for when a reply could answer either of two messages. It is small, so that any real difference
 * between their scores outweighs it.
 */
const TIE_COST = 0.02

/** The messages between members, indexed by link. */
export class Traffic {
  /** In the order of sending. */
  readonly messages: readonly Message[]
  readonly bySender: ReadonlyMap<string, readonly Message[]>
  readonly #links = new Map<string, ReadonlyMap<string, readonly Message[]>>()

  constructor(transfers: readonly Transfer[]) {
    this.messages = transfers.map(unpaired).sort((a, b) => a.sentNs - b.sentNs)
    this.bySender = Map.groupBy(this.messages, ({ from }) => from)
    for (const [from, sent] of this.bySender) {
      this.#links.set(
        from,
        Map.groupBy(sent, ({ to }) => to),
      )
    }
  }

  link(from: string, to: string): readonly Message[] {
    return this.#links.get(from)?.get(to) ?? []
  }

  isSilent(member: string, fromNs: number, forNs: number): boolean {
    return sentBetween(this.bySender.get(member) ?? [], fromNs, fromNs + forNs, 1).length === 0
  }

  /**
   * The messages that the recipient sent back within this time of the message's arrival. If some are on the message's
   * own connection, the others are left out.
   */
  responses({ from, to, arrivesNs, transfer }: Message, withinNs: number): Message[] {
    if (arrivesNs === null) return []
    const all = sentBetween(this.link(to, from), arrivesNs, arrivesNs + withinNs, CANDIDATES_MAX)
    if (transfer.connection === undefined) return all
    const own = all.filter((one) => one.transfer.connection === transfer.connection)
    return own.length > 0 ? own : all
  }
}

export function firstByteOf({ beganNs, sentNs }: Transfer): number {
  return beganNs ?? sentNs
}

export function arrivalOf(message: Message | undefined): number {
  return message?.arrivesNs ?? Number.POSITIVE_INFINITY
}

export function isUnpaired({ reply, isReply }: Message): boolean {
  return reply === undefined && !isReply
}

/** `messages` are in the order of sending. */
export function sentBetween(
  messages: readonly Message[],
  fromNs: number,
  toNs: number,
  countMax = Number.POSITIVE_INFINITY,
): Message[] {
  const sentNs = (index: number): number => (messages[index] as Message).sentNs
  const first = firstWhere(0, messages.length, (index) => sentNs(index) >= fromNs)
  let end = first
  while (end < messages.length && end - first < countMax && sentNs(end) <= toNs) end++
  return messages.slice(first, end)
}

export type ReplyWindow = {
  /** A prompt reply is sent within this time of the request's arrival. */
  readonly windowNs: number
  /** The median time from a request's arrival until its reply is sent. */
  readonly typicalNs: number
}

/**
 * Estimates how soon replies are sent. Undefined if messages are followed by a message in the opposite direction no
 * more often than would happen by chance.
 */
export function replyWindow(traffic: Traffic): ReplyWindow | undefined {
  const { messages } = traffic
  const spanNs = (messages.at(-1)?.sentNs ?? 0) - (messages[0]?.sentNs ?? 0)
  const delaysNs: number[] = []
  // For each message, the time since the preceding message in the opposite direction arrived. If that is much shorter
  // than the wait for a response, the message is itself a reply and not a request.
  const leadsNs = new Map<Message, number>()
  let chancePerNs = 0
  for (const message of messages) {
    const { from, to, arrivesNs } = message
    if (arrivesNs === null) continue
    chancePerNs += traffic.link(to, from).length / spanNs
    const responses = traffic.responses(message, WINDOWS_NS.at(-1) ?? 0)
    for (const one of responses) leadsNs.set(one, one.sentNs - arrivesNs)
    const delayNs = (responses[0]?.sentNs ?? Number.POSITIVE_INFINITY) - arrivesNs
    if (delayNs < 4 * (leadsNs.get(message) ?? Number.POSITIVE_INFINITY)) delaysNs.push(delayNs)
  }
  delaysNs.sort((a, b) => a - b)
  const windows = WINDOWS_NS.flatMap((windowNs) => {
    const chance = chancePerNs * windowNs
    const count = firstWhere(0, delaysNs.length, (index) => (delaysNs[index] as number) > windowNs)
    const isSignificant = count > 2 * chance + 3 * Math.sqrt(chance)
    if (!isSignificant || chance > CHANCE_SHARE_MAX * messages.length) return []
    return { windowNs, typicalNs: delaysNs[count >> 1] ?? 0, excess: count - 1.5 * chance }
  })
  // A narrow window makes few false pairs. The replies that it misses are found later, from their requests.
  const excessMax = Math.max(...windows.map(({ excess }) => excess))
  return windows.find(
    ({ windowNs, typicalNs, excess }) =>
      excess === excessMax || (excess >= 0.7 * excessMax && windowNs >= 4 * typicalNs),
  )
}

/** Sets the scores, `reply` and `isReply` of all messages. The most plausible pairs are made first. */
export function pairMessages(traffic: Traffic, { windowNs, typicalNs }: ReplyWindow): void {
  const responses = new Map(traffic.messages.map((one) => [one, traffic.responses(one, windowNs)]))
  const reactions = new Set([...responses.values()].flat())
  score(traffic, (message) => (responses.get(message)?.length ?? 0) > 0, reactions)
  const followers = followersOf(traffic, reactions)
  // When a reply follows two messages sent together, one is a ping and the other is gossip. If the first is nearly
  // always smaller, prefer it, because pings are smaller than gossip. Otherwise prefer the second, because the reply
  // was not sent until both had arrived.
  const smaller = [...followers].filter(([first, second]) => first.bytes < second.bytes)
  const firstCost = smaller.length > 0.9 * followers.size ? -TIE_COST : TIE_COST
  const candidates = [...responses].flatMap(([request, replies]) =>
    replies.map((reply, order) => {
      const follower = followers.get(request)
      const rival = follower && responses.get(follower)?.includes(reply) ? follower : undefined
      // If two messages arrived together, the delay does not show which was answered, so both get the same delay.
      const delayNs = reply.sentNs - ((rival ?? request).arrivesNs ?? 0)
      const surprise = Math.abs(Math.log((delayNs + RESOLUTION_NS) / (typicalNs + RESOLUTION_NS)))
      // Penalize a request that may itself be a reply, like the SYN-ACK in SYN, SYN-ACK, ACK.
      const replyPenalty = reactions.has(request) ? 2 - Math.log(1.01 - request.replyScore) : 0
      const cost = surprise / 2 + order / 4 + replyPenalty + (rival ? firstCost : 0)
      return { request, reply, fit: Math.log(request.requestScore * reply.replyScore) - cost }
    }),
  )
  for (const { request, reply } of candidates.sort((a, b) => b.fit - a.fit)) {
    if (!isUnpaired(request) || !isUnpaired(reply)) continue
    request.reply = reply
    reply.isReply = true
  }
}

/** For each message, the next one to the same peer in the same burst. Possible replies are left out. */
function followersOf(traffic: Traffic, reactions: ReadonlySet<Message>): Map<Message, Message> {
  const followers = new Map<Message, Message>()
  for (const message of traffic.messages) {
    const { from, to, sentNs } = message
    const [next] = sentBetween(traffic.link(from, to), sentNs + 1, sentNs + BURST_GAP_NS, 1)
    if (next && !reactions.has(message) && !reactions.has(next)) followers.set(message, next)
  }
  return followers
}

/**
 * Sets each message's `requestScore` and `replyScore` from similar messages: those with the same size and, for
 * `requestScore`, the same position in a burst of sends.
 */
function score(
  traffic: Traffic,
  isAnswered: (message: Message) => boolean,
  reactions: ReadonlySet<Message>,
): void {
  const burstPositions = positionsInBursts(traffic, reactions)
  const [bySize, byPosition, byBoth, replies] = [
    new SmoothedRates(),
    new SmoothedRates(),
    new SmoothedRates(),
    new SmoothedRates(),
  ]
  for (const message of traffic.messages) {
    const [size, burstPosition] = [message.bytes, burstPositions.get(message) ?? 'reaction']
    replies.add(size, reactions.has(message))
    if (message.arrivesNs === null) continue
    bySize.add(size, isAnswered(message))
    byPosition.add(burstPosition, isAnswered(message))
    byBoth.add(`${size} ${burstPosition}`, isAnswered(message))
  }
  for (const message of traffic.messages) {
    const [size, burstPosition] = [message.bytes, burstPositions.get(message) ?? 'reaction']
    const prior = bySize.of(size, byPosition.of(burstPosition, 0.5))
    message.requestScore = byBoth.of(`${size} ${burstPosition}`, prior)
    message.replyScore = replies.of(size, 0.5)
  }
}

/** Each message's position in its burst of sends: `2/3` is the second of three. Possible replies are left out. */
function positionsInBursts(
  traffic: Traffic,
  reactions: ReadonlySet<Message>,
): Map<Message, string> {
  const burstPositions = new Map<Message, string>()
  for (const sent of traffic.bySender.values()) {
    const unprompted = sent.filter((message) => !reactions.has(message))
    let first = 0
    for (const [index, { sentNs }] of unprompted.entries()) {
      if ((unprompted[index + 1]?.sentNs ?? Number.POSITIVE_INFINITY) - sentNs <= BURST_GAP_NS)
        continue
      const burst = unprompted.slice(first, index + 1)
      for (const [at, message] of burst.entries())
        burstPositions.set(message, `${at + 1}/${burst.length}`)
      first = index + 1
    }
  }
  return burstPositions
}

/** The share of hits in each class of messages. The share of a rare class stays near the prior. */
class SmoothedRates {
  readonly #classes = new Map<string | number, { hits: number; count: number }>()

  add(key: string | number, isHit: boolean): void {
    const counts = this.#classes.get(key) ?? { hits: 0, count: 0 }
    counts.hits += Number(isHit)
    counts.count += 1
    this.#classes.set(key, counts)
  }

  of(key: string | number, prior: number): number {
    const { hits = 0, count = 0 } = this.#classes.get(key) ?? {}
    return (hits + 2 * prior) / (count + 2)
  }
}

function unpaired(transfer: Transfer): Message {
  const { from, to, sentNs, arrivesNs, bytes } = transfer
  return {
    from,
    to,
    sentNs,
    arrivesNs,
    bytes,
    transfer,
    requestScore: 0,
    replyScore: 0,
    reply: undefined,
    isReply: false,
  }
}
