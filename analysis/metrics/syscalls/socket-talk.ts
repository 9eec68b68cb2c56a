/**
 * The open pings of one socket: those that it sent and that wait for an ack, and those that it received and
 * has not acked.
 */
import type { Cycle } from './open-cycles.ts'

/** Pings whose acks never come must not fill the memory. */
const PINGS_MAX = 1024
const HEARD_MAX = 256

export type HeardPing = { readonly peer: string; readonly endNs: number }

export class SocketTalk {
  /** By sequence; the oldest first. */
  readonly pings = new Map<number, Cycle>()
  readonly heard = new Map<number, HeardPing>()
  pingsSent = 0
  pingsHeard = 0
  /** The socket sends to itself. Agents do that to warm up, so nothing of it counts. */
  isStage = false

  sendPing(sequence: number, cycle: Cycle): void {
    this.pingsSent += 1
    insert(this.pings, sequence, cycle, PINGS_MAX)
  }

  hearPing(sequence: number, ping: HeardPing): void {
    this.pingsHeard += 1
    insert(this.heard, sequence, ping, HEARD_MAX)
  }

  /** Forgets everything about the socket, and returns how many pings that were. */
  becomeStage(): number {
    for (const cycle of this.pings.values()) cycle.thread.end(cycle)
    const pings = this.pingsSent + this.pingsHeard
    this.pings.clear()
    this.heard.clear()
    this.pingsSent = 0
    this.pingsHeard = 0
    this.isStage = true
    return pings
  }
}

/** Adds the newest entry; where there is no room, the oldest goes. */
function insert<T>(map: Map<number, T>, key: number, value: T, sizeMax: number): void {
  map.delete(key)
  if (map.size >= sizeMax) {
    const [oldest] = map.keys()
    if (oldest !== undefined) map.delete(oldest)
  }
  map.set(key, value)
}
