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

/** The kind of request whose response time is the RTT, and the other kinds beside it. */
export type Cycles = {
  /** In send order. Each prober's last cycle may still be waiting for its reply. */
  readonly cycles: readonly InferredCycle[]
  /**
   * The probe period. Null unless members send one request per period, as in SWIM. Unanswered requests are listed
   * in `cycles` only if the period is known.
   */
  readonly periodNs: number | null
  /** Requests for which neither a reply nor its absence can be shown. They are not in `cycles`. */
  readonly undecided: readonly Transfer[]
  /** The requests without a reply, if they are known although the period is not. */
  readonly unanswered?: readonly Transfer[]
  /** Replies echo nothing, so only their timing links them to the requests. */
  readonly areRepliesAssumed?: boolean
  /** The round trips of each other kind of request. */
  readonly otherKinds?: readonly (readonly RoundTrip[])[]
}

/** `withheld` is the reason why no cycles could be inferred. */
export type Inference = Cycles | { readonly withheld: string }

/** How much of the traffic was seen. */
export type Vantage = {
  /** The traced process, if only its own sends and receives are known. */
  readonly observer?: string | undefined
  /** Many senders are unknown or guessed, so only answered requests can be counted. */
  readonly hasUnknownSenders?: boolean
  /** The send times of the requests that an earlier analysis has reported. The RTT stays with their kind. */
  readonly reportedNs?: ReadonlySet<number>
}

export const PINGS_UNANSWERED = 'the pings could not be paired with their acks'
export const NOT_ANSWERED = 'the requests that earlier runs have timed got no replies'
export const NO_SUCH_PROBE = 'no request of the kind that was named as the probe got a reply'
/** Fewer pairs of request and reply could be a coincidence. */
export const PAIRS_MIN = 8
export const UNPROVEN = 'replies echo nothing of their requests, and could belong to more than one'

/** The time from a request's arrival until its reply is sent. */
export function responseNs({ request, reply }: RoundTrip): number {
  return reply.sentNs - (request.arrivesNs ?? request.sentNs)
}

/** The round trips of those requests that have a reply, in the order of sending. */
export function roundTripsOf(requests: readonly Message[]): RoundTrip[] {
  return requests
    .flatMap(({ transfer, reply }) => (reply ? { request: transfer, reply: reply.transfer } : []))
    .sort((a, b) => a.request.sentNs - b.request.sentNs)
}

export function timedKind({ cycles }: Cycles): RoundTrip[] {
  return cycles.flatMap(({ request, reply }) => (reply ? { request, reply } : []))
}

/** The RTT's kind comes first. */
export function kindsOf(inference: Inference): (readonly RoundTrip[])[] {
  return 'withheld' in inference ? [] : [timedKind(inference), ...(inference.otherKinds ?? [])]
}

/** The inference for round trips that show no timeouts. The first kind is that of the RTT. */
export function answeredOnly([
  timed = [],
  ...otherKinds
]: readonly (readonly RoundTrip[])[]): Cycles {
  const cycles = timed.map((pair) => ({
    ...pair,
    prober: pair.reply.to,
    target: pair.request.to,
    relays: [],
  }))
  const areRepliesAssumed = timed.some(({ request }) => request.call === undefined)
  return { cycles, periodNs: null, undecided: [], areRepliesAssumed, otherKinds }
}

export function withOtherKinds(cycles: Cycles, kinds: readonly (readonly RoundTrip[])[]): Cycles {
  return { ...cycles, otherKinds: [...(cycles.otherKinds ?? []), ...kinds] }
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

/** The messages that are neither in a round trip nor part of an answered indirect probe. */
export function unpairedIn(transfers: readonly Transfer[], inference: Inference): Transfer[] {
  const relays = 'withheld' in inference ? [] : inference.cycles.flatMap((one) => one.relays)
  const answered = [...kindsOf(inference).flat(), ...relays.filter(({ ack }) => ack)]
  const paired = new Set(answered.flatMap(Object.values))
  return transfers.filter((one) => !paired.has(one))
}
