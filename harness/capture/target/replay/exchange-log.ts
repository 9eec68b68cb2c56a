/** Remembers the latest requests that members answered at once. They show the rate of round trips, and can be replayed. */
import type { Packet } from '../../../../analysis/readers/packets/packet.ts'
import { RecentMap } from '../../../../analysis/readers/packets/recent-map.ts'

/** A packet with the addresses of the members at its ends. */
export type Message = Pick<Packet, 'protocol' | 'from' | 'to' | 'payload'> & {
  readonly sender: string
  readonly recipient: string
  readonly sentNs: number
}

export type Exchange = {
  readonly request: Message
  readonly reply: Message
  /** The request's TCP connection had carried an earlier exchange. */
  readonly reusesConnection: boolean
}

export type TrafficCounts = { readonly messages: number; readonly exchanges: number }

/** A later message in the other direction is more likely the peer's own probe. */
const REPLY_NS_MAX = 50e6
/**
 * Over TCP, a longer request takes several packets, and is a state sync rather than a ping. A datagram's limit only saves memory,
 * because many programs put their whole member list into each ping.
 */
export const REQUEST_BYTES_MAX = { tcp: 1400, udp: 16 * 1024 } as const
const KEPT_MAX = 1000

export class RequestLog {
  /** The oldest is first. Payloads stay in memory, and are never stored. */
  readonly recent: Exchange[] = []
  readonly #counts = { messages: 0, exchanges: 0 }
  readonly #unanswered = new RecentMap<string, Message | undefined>(KEPT_MAX)
  readonly #usedConnections = new RecentMap<string, true>(KEPT_MAX)

  get counts(): TrafficCounts {
    return { ...this.#counts }
  }

  add(message: Message): void {
    this.#counts.messages += 1
    const isTcp = message.protocol === 'tcp'
    // A datagram may be answered from another port, or to one.
    const ends = isTcp ? [message.from, message.to] : [message.sender, message.recipient]
    const path = [message.protocol, ...ends].join()
    const reverse = [message.protocol, ...ends.toReversed()].join()
    const request = this.#waitingOn(reverse, message.sentNs)
    if (request === undefined) {
      const beginning = isTcp ? this.#waitingOn(path, message.sentNs) : undefined
      this.#unanswered.set(path, copyOf(message, beginning))
      return
    }
    this.#unanswered.set(reverse, undefined)
    this.#counts.exchanges += 1
    const reusesConnection = this.#usedConnections.get(reverse) === true
    if (isTcp) this.#usedConnections.set(reverse, true)
    this.recent.push({ request, reply: copyOf(message), reusesConnection })
    if (this.recent.length > KEPT_MAX) this.recent.shift()
  }

  #waitingOn(path: string, atNs: number): Message | undefined {
    const message = this.#unanswered.get(path)
    return message && atNs - message.sentNs <= REPLY_NS_MAX ? message : undefined
  }
}

/** A packet's bytes are valid only until the next is read. One byte beyond the limit shows that a request is too long. */
function copyOf(message: Message, beginning?: Message): Message {
  const parts = beginning ? [beginning.payload, message.payload] : [message.payload]
  const bytesMax = REQUEST_BYTES_MAX[message.protocol]
  return { ...message, payload: Buffer.concat(parts).subarray(0, bytesMax + 1) }
}
