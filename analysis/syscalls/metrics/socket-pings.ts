/**
 * The open pings of one socket: those that it sent and that wait for an ack, and those that it received and
 * has not acked.
 */
import type { Moment } from './ack-waits.ts'
import type { Cycle } from './open-cycles.ts'

/** Limits that keep unanswered pings from filling the memory. */
const PINGS_MAX = 1024
const RECEIVED_MAX = 256

export type ReceivedPing = Moment & { readonly peer: string }

export class SocketPings {
  /** The sent pings by sequence number, oldest first. */
  readonly pings = new Map<number, Cycle>()
  readonly received = new Map<number, ReceivedPing>()
  pingsSent = 0
  pingsReceived = 0
  /** Whether the socket sends to itself. Agents do that to warm up, so its traffic is not counted. */
  isSelfAddressed = false

  sendPing(sequence: number, cycle: Cycle): void {
    this.pingsSent += 1
    insert(this.pings, sequence, cycle, PINGS_MAX)
  }

  receivePing(sequence: number, ping: ReceivedPing): void {
    this.pingsReceived += 1
    insert(this.received, sequence, ping, RECEIVED_MAX)
  }

  /** Marks the socket as sending to itself and discards its pings. Returns how many it had sent and received. */
  markSelfAddressed(): number {
    for (const cycle of this.pings.values()) cycle.thread.end(cycle)
    const pings = this.pingsSent + this.pingsReceived
    this.pings.clear()
    this.received.clear()
    this.pingsSent = 0
    this.pingsReceived = 0
    this.isSelfAddressed = true
    return pings
  }
}

/** Adds an entry as the newest, and evicts the oldest if the map is full. */
function insert<T>(map: Map<number, T>, key: number, value: T, sizeMax: number): void {
  map.delete(key)
  if (map.size >= sizeMax) {
    const [oldest] = map.keys()
    if (oldest !== undefined) map.delete(oldest)
  }
  map.set(key, value)
}
