/** The result of inferring probe cycles, by either method. */
import type { Message, Transfer } from './pair-messages.ts'

/** A ping-req, the relay's ping, the target's ack, and that ack passed on to the prober. */
export type InferredRelay<One = Transfer> = {
  readonly request: One
  readonly ping: One
  readonly ack: One | undefined
  readonly forwarded: One | undefined
}

export type InferredCycle = {
  readonly prober: string
  readonly target: string
  readonly request: Transfer
  /** The target's own reply, even if it was lost on the way. */
  readonly reply: Transfer | undefined
  readonly relays: readonly InferredRelay[]
}

export type RoundTrip = { readonly request: Transfer; readonly reply: Transfer }

export type Inference =
  | {
      /** In send order. Each prober's last cycle may still be waiting for its reply. */
      readonly cycles: readonly InferredCycle[]
      /**
       * The probe period. Null unless members send one request per period, as in SWIM. Unanswered requests are listed
       * in `cycles` only if the period is known.
       */
      readonly periodNs: number | null
      /** Requests for which neither a reply nor its absence can be shown. They are not in `cycles`. */
      readonly undecided: readonly Transfer[]
      /** The requests without a reply, including those that are no timeouts because they follow no timer or are of another kind. */
      readonly unanswered?: readonly Transfer[]
      /** The value that replies seem to echo could be a clock. */
      readonly isEchoWeak?: true
      /** Replies echo nothing, so only their timing links them to the requests. */
      readonly areRepliesAssumed?: true
      /** Some messages are in no certain pair, and nothing proves that they are gossip. */
      readonly hasUnaccounted?: true
      /** Messages that are in no pair do not behave like gossip. */
      readonly hasStrays?: true
      /** The round trips of each other kind of request that could be the probe. */
      readonly otherKinds?: readonly (readonly RoundTrip[])[]
    }
  | {
      /** The reason why no cycles could be inferred. */
      readonly withheld: string
      readonly hasStrays?: true
      /** The slower kinds of request, if they are the reason. An analysis of fewer messages may overlook them. */
      readonly otherKinds?: readonly (readonly RoundTrip[])[]
    }

export type Cycles = Exclude<Inference, { withheld: string }>

/** How much of the traffic was seen. */
export type Vantage = {
  /** The traced process, if only its own sends and receives are known. */
  readonly observer?: string | undefined
  /** Many senders are unknown or guessed, so only answered requests can be counted. */
  readonly hasUnknownSenders?: boolean
  /** Requests from before the first message may still be waiting for their replies. */
  readonly isExcerpt?: boolean
  /** The end of the warm-up. Earlier messages help to find the kinds, but their RTTs are not reported. */
  readonly measuredFromNs?: number | undefined
}

/** Fewer pairs of request and reply could be a coincidence. */
export const PAIRS_MIN = 8
/** Requests that are closer together are one round. */
export const ROUND_NS = 5e6

/** The time from a request's arrival until its reply is sent. */
export function responseNs({ request, reply }: RoundTrip): number {
  return reply.sentNs - (request.arrivesNs ?? request.sentNs)
}

/** The time from the first request to the last. */
export function spanOf(inOrder: readonly RoundTrip[]): number {
  return (inOrder.at(-1)?.request.sentNs ?? 0) - (inOrder[0]?.request.sentNs ?? 0)
}

/** The round trips of those requests that have a reply, in the order of sending. */
export function roundTripsOf(requests: readonly Message[]): RoundTrip[] {
  return requests
    .flatMap(({ transfer, reply }) => (reply ? { request: transfer, reply: reply.transfer } : []))
    .sort((a, b) => a.request.sentNs - b.request.sentNs)
}

export function requestsWithoutReply(cycles: readonly InferredCycle[]): Transfer[] {
  return cycles.flatMap(({ request, reply }) => (reply ? [] : request))
}

export function cycleOf(
  request: Message,
  relays: readonly InferredRelay<Message>[],
): InferredCycle {
  return {
    prober: request.from,
    target: request.to,
    request: request.transfer,
    reply: request.reply?.transfer,
    relays: relays.map((relay) => ({
      request: relay.request.transfer,
      ping: relay.ping.transfer,
      ack: relay.ack?.transfer,
      forwarded: relay.forwarded?.transfer,
    })),
  }
}

export function transfersIn(pairs: readonly RoundTrip[]): Set<Transfer> {
  return new Set(pairs.flatMap(({ request, reply }) => [request, reply]))
}
