/** Holds packets that are in transit or queued for a slow receiver, and releases each when it is due. */
import { Timers } from '../../../agent/protocol/timers.ts'

/** A packet and its delivery time. While it is in an `Inbox`, `atMs` is when it entered that queue. */
export type Due<Packet> = { readonly packet: Packet; readonly atMs: number }

/** One member's receive queue. It delivers packets one at a time, in order of arrival. */
export class Inbox<Packet> {
  readonly #queue: Due<Packet>[] = []
  #starvedMs = 0
  #starvedSinceMs = Number.NEGATIVE_INFINITY

  /** The slow-receiver delay: how long each packet waits in this queue before it is delivered. */
  get starvedMs(): number {
    return this.#starvedMs
  }

  /** Sets the slow-receiver delay, which also applies to packets that are already queued. */
  starve(starvedMs: number, nowMs: number): void {
    this.#starvedMs = starvedMs
    this.#starvedSinceMs = nowMs
  }

  /** Whether an arriving packet is delivered at once. */
  get isOpen(): boolean {
    return this.#starvedMs === 0 && this.#queue.length === 0
  }

  put(arrival: Due<Packet>): void {
    this.#queue.push(arrival)
  }

  /** When the first queued packet is due; Infinity if the queue is empty. */
  nextMs(): number {
    const [first] = this.#queue
    if (first === undefined) return Number.POSITIVE_INFINITY
    return Math.max(first.atMs + this.#starvedMs, this.#starvedSinceMs)
  }

  /** Removes and returns the first packet, if it is due. */
  takeDue(nowMs: number): Due<Packet> | undefined {
    const atMs = this.nextMs()
    const first = atMs <= nowMs ? this.#queue.shift() : undefined
    return first === undefined ? undefined : { packet: first.packet, atMs }
  }
}

type Arrival<Packet> = Due<Packet> & { readonly inbox: Inbox<Packet> }

export class InFlight<Packet> {
  readonly #arrivals = new Timers<Arrival<Packet>>()
  /** The inboxes that have queued packets. */
  readonly #inboxes = new Set<Inbox<Packet>>()

  add(packet: Packet, inbox: Inbox<Packet>, atMs: number): void {
    this.#arrivals.schedule(atMs, { packet, inbox, atMs })
  }

  /** Whether any inbox has queued packets. */
  get isHeldUp(): boolean {
    return this.#inboxes.size > 0
  }

  /** When the next packet is due; Infinity if none is in flight. */
  nextMs(): number {
    let nextMs = this.#arrivals.nextMs()
    for (const inbox of this.#inboxes) nextMs = Math.min(nextMs, inbox.nextMs())
    return nextMs
  }

  /** Removes and returns one packet that is due for delivery, if there is one. */
  takeDue(nowMs: number): Due<Packet> | undefined {
    for (;;) {
      const arrival = this.#arrivals.takeDue(nowMs)
      if (arrival === undefined) break
      if (arrival.inbox.isOpen) return arrival
      arrival.inbox.put(arrival)
      this.#inboxes.add(arrival.inbox)
    }
    for (const inbox of this.#inboxes) {
      const due = inbox.takeDue(nowMs)
      if (due !== undefined) return due
      if (inbox.nextMs() === Number.POSITIVE_INFINITY) this.#inboxes.delete(inbox)
    }
    return undefined
  }
}
