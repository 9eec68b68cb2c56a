/**
 * Counts the datagrams and bytes that simulated members send and receive, by message kind. Each member has a row in
 * one typed array, because the table is updated for every datagram, in clusters of any size.
 */
import type { AgentTotals } from '../../../../agent/contract.ts'

const KINDS = ['ping', 'ack', 'nack', 'ping-req', 'gossip'] as const
type Kind = (typeof KINDS)[number]
type Traffic = AgentTotals['messages']

/** The column of each kind's count of sent datagrams. The next column holds their bytes. */
const SENT = { ping: 0, ack: 2, nack: 4, 'ping-req': 6, gossip: 8 } as const
const RECEIVED = 2 * KINDS.length
const ROW = 2 * RECEIVED

export class TrafficTable {
  #rows = new Float64Array(ROW)
  /** By member: the ping-ack exchanges without membership updates that it started, and those that it answered. */
  #plain = new Uint32Array(2)
  readonly #plainBytes: number

  /** `plainBytes` is the size of a ping or an ack without membership updates. */
  constructor(plainBytes: number) {
    this.#plainBytes = plainBytes
  }

  sent(member: number, kind: Kind, sizeBytes: number): void {
    this.#count(ROW * member + SENT[kind], sizeBytes)
  }

  received(member: number, kind: Kind, sizeBytes: number): void {
    this.#count(ROW * member + RECEIVED + SENT[kind], sizeBytes)
  }

  /** Counts a ping and its ack, both without membership updates. Most datagrams are of this kind. */
  answered(prober: number, target: number): void {
    const size = 2 * Math.max(prober, target) + 2
    if (this.#plain.length < size) this.#plain = larger(this.#plain, new Uint32Array(2 * size))
    this.#plain[2 * prober] = (this.#plain[2 * prober] as number) + 1
    this.#plain[2 * target + 1] = (this.#plain[2 * target + 1] as number) + 1
  }

  of(member: number): Traffic {
    const [pings = 0, answers = 0] = this.#plain.subarray(2 * member)
    return {
      sent: this.#totals(ROW * member, { ping: pings, ack: answers }),
      received: this.#totals(ROW * member + RECEIVED, { ping: answers, ack: pings }),
      malformed: {},
      sendErrors: {},
    }
  }

  #totals(from: number, plain: Partial<Record<Kind, number>>): Traffic['sent'] {
    const totals = KINDS.map((kind) => {
      const [count = 0, bytes = 0] = this.#rows.subarray(from + SENT[kind])
      const more = plain[kind] ?? 0
      return [kind, { count: count + more, bytes: bytes + more * this.#plainBytes }] as const
    })
    return Object.fromEntries(totals.filter(([, { count }]) => count > 0))
  }

  #count(at: number, sizeBytes: number): void {
    if (this.#rows.length <= at + 1) this.#rows = larger(this.#rows, new Float64Array(2 * at + ROW))
    this.#rows[at] = (this.#rows[at] as number) + 1
    this.#rows[at + 1] = (this.#rows[at + 1] as number) + sizeBytes
  }
}

function larger<T extends Float64Array | Uint32Array>(from: T, to: T): T {
  to.set(from)
  return to
}
