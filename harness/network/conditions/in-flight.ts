/** Packets that are on their way or wait at their receiver's door, handed out when their time has come. */
import { Timers } from '../../../agent/protocol/timers.ts'

/** A packet, and when its receiver sees it; behind a starved member's door, when it arrived there. */
export type Due<Packet> = { readonly packet: Packet; readonly atMs: number }

/** What waits in front of one member. It lets packets in one by one, in the order in which they arrived. */
export class Inbox<Packet> {
  readonly #waiting: Due<Packet>[] = []
  #starvedMs = 0
  #starvedSinceMs = Number.NEGATIVE_INFINITY

  /** How long each packet waits before the member sees it. */
  get starvedMs(): number {
    return this.#starvedMs
  }

  /** Holds for those that wait already, too. */
  starve(starvedMs: number, nowMs: number): void {
    this.#starvedMs = starvedMs
    this.#starvedSinceMs = nowMs
  }

  /** Whether a packet that arrives is seen at once. */
  get isOpen(): boolean {
    return this.#starvedMs === 0 && this.#waiting.length === 0
  }

  put(arrival: Due<Packet>): void {
    this.#waiting.push(arrival)
  }

  /** When the first of them is seen; Infinity when none waits. */
  nextMs(): number {
    const [first] = this.#waiting
    if (first === undefined) return Number.POSITIVE_INFINITY
    return Math.max(first.atMs + this.#starvedMs, this.#starvedSinceMs)
  }

  /** Lets the first of them in, if it is time. */
  takeDue(nowMs: number): Due<Packet> | undefined {
    const atMs = this.nextMs()
    const first = atMs <= nowMs ? this.#waiting.shift() : undefined
    return first === undefined ? undefined : { packet: first.packet, atMs }
  }
}

type Arrival<Packet> = Due<Packet> & { readonly inbox: Inbox<Packet> }

export class InFlight<Packet> {
  readonly #arrivals = new Timers<Arrival<Packet>>()
  /** Those in front of which something waits. */
  readonly #inboxes = new Set<Inbox<Packet>>()

  add(packet: Packet, inbox: Inbox<Packet>, atMs: number): void {
    this.#arrivals.schedule(atMs, { packet, inbox, atMs })
  }

  /** Whether anything waits in front of anybody. */
  get isHeldUp(): boolean {
    return this.#inboxes.size > 0
  }

  /** When `takeDue` has something next; Infinity when nothing is in flight. */
  nextMs(): number {
    let nextMs = this.#arrivals.nextMs()
    for (const inbox of this.#inboxes) nextMs = Math.min(nextMs, inbox.nextMs())
    return nextMs
  }

  /** One packet that its receiver sees by now; undefined when there is none. */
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
