/** Recognizes the copies of one ping, and their replies, among a cluster's packets. */
import { portOf } from '../../../../analysis/readers/packets/address.ts'
import type { Exchange, Message } from './exchange-log.ts'
import { SENDER_PORTS } from './send-order.ts'

/** The kernel's times of the two packets, on CLOCK_MONOTONIC. `target` is the address of the member that answered. */
export type ReplayedRoundTrip = {
  readonly target: string
  readonly sentNs: number
  readonly replyNs: number
}

/** After this time, a copy counts as lost, so that later replies are not taken for its own. */
const REPLY_NS_MAX = 100e6

export class ReplayedPing {
  readonly original: Exchange
  /** Without the copies that were sent while an earlier one was unanswered: their time includes that of the other. */
  readonly roundTrips: ReplayedRoundTrip[] = []
  /** The times of all replies. */
  readonly repliesNs: number[] = []
  #sentCount = 0
  #seenCount = 0
  #unanswered: { readonly sentNs: number; readonly isAlone: boolean }[] = []

  constructor(original: Exchange) {
    this.original = original
  }

  /** Of the copies that were seen. NaN if there are none. */
  get answeredShare(): number {
    return this.repliesNs.length / this.#seenCount
  }

  noteSent(): void {
    this.#sentCount += 1
  }

  /** Returns whether the replay caused this packet. */
  take(message: Message): boolean {
    const { request, reply } = this.original
    const { protocol, from, to, payload, sentNs } = message
    if (protocol !== request.protocol) return false
    this.#unanswered = this.#unanswered.filter((one) => sentNs - one.sentNs <= REPLY_NS_MAX)
    const isSenderPort = (address: string): boolean =>
      portOf(address) >= SENDER_PORTS.first && portOf(request.to) < SENDER_PORTS.first
    if (to === request.to) {
      const isDue = this.#seenCount < this.#sentCount && message.sender === request.sender
      const isCopy = (isSenderPort(from) || isDue) && Buffer.compare(payload, request.payload) === 0
      if (isCopy) this.#takeCopy(sentNs)
      return isCopy || isSenderPort(from)
    }
    if (message.sender !== reply.sender) return false
    const mayBeReply = isSenderPort(to) || (protocol === 'udp' && to === reply.to)
    const isReply = mayBeReply && resembles(message, reply) && this.#takeReply(sentNs)
    return isReply || isSenderPort(to)
  }

  #takeCopy(sentNs: number): void {
    this.#seenCount += 1
    this.#unanswered.push({ sentNs, isAlone: this.#unanswered.length === 0 })
  }

  #takeReply(replyNs: number): boolean {
    const copy = this.#unanswered.shift()
    if (copy === undefined) return false
    this.repliesNs.push(replyNs)
    const target = this.original.request.recipient
    if (copy.isAlone) this.roundTrips.push({ target, sentNs: copy.sentNs, replyNs })
    return true
  }
}

/** As long as `HTTP/1.1 200`. */
const STATUS_BYTES = 12

/** A datagram that is refused gets no reply. On a new connection, a request without its handshake gets an error. */
function resembles({ protocol, payload }: Message, original: Message): boolean {
  if (protocol === 'udp' || payload.length === original.payload.length) return true
  const startOf = (bytes: Uint8Array): Uint8Array => bytes.subarray(0, STATUS_BYTES)
  return Buffer.compare(startOf(payload), startOf(original.payload)) === 0
}
