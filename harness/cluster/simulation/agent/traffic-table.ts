/**
 * How many datagrams and bytes members have sent and received, by kind: a row of an array for each member, because
 * this is written with every datagram of a cluster of any size.
 */
import type { AgentTotals } from '../../../../agent/contract.ts'

const KINDS = ['ping', 'ack', 'nack', 'ping-req', 'gossip'] as const
type Kind = (typeof KINDS)[number]
type Traffic = AgentTotals['messages']

/** Where a row has the datagrams of a kind that were sent; their bytes are next to them. */
const SENT = { ping: 0, ack: 2, nack: 4, 'ping-req': 6, gossip: 8 } as const
const RECEIVED = 2 * KINDS.length
const ROW = 2 * RECEIVED

export class TrafficTable {
  #rows = new Float64Array(ROW)
  /** By member: pings without news that were answered without any, those that it sent and those that it answered. */
  #plain = new Uint32Array(2)
  readonly #plainBytes: number

  /** `plainBytes`: of a ping or an ack without news. */
  constructor(plainBytes: number) {
    this.#plainBytes = plainBytes
  }

  sent(member: number, kind: Kind, sizeBytes: number): void {
    this.#count(ROW * member + SENT[kind], sizeBytes)
  }

  received(member: number, kind: Kind, sizeBytes: number): void {
    this.#count(ROW * member + RECEIVED + SENT[kind], sizeBytes)
  }

  /** A ping and its ack, neither with news: what most of all datagrams are. */
  answered(prober: number, target: number): void {
    const size = 2 * Math.max(prober, target) + 2
    if (this.#plain.length < size) this.#plain = larger(this.#plain, new Uint32Array(2 * size))
    this.#plain[2 * prober] = (this.#plain[2 * prober] as number) + 1
    this.#plain[2 * target + 1] = (this.#plain[2 * target + 1] as number) + 1
  }

  of(member: number): Traffic {
    const [pings = 0, answers = 0] = this.#plain.subarray(2 * member)
    return {
      sent: this.#told(ROW * member, { ping: pings, ack: answers }),
      received: this.#told(ROW * member + RECEIVED, { ping: answers, ack: pings }),
      malformed: {},
      sendErrors: {},
    }
  }

  #told(from: number, plain: Partial<Record<Kind, number>>): Traffic['sent'] {
    const told = KINDS.map((kind) => {
      const [count = 0, bytes = 0] = this.#rows.subarray(from + SENT[kind])
      const more = plain[kind] ?? 0
      return [kind, { count: count + more, bytes: bytes + more * this.#plainBytes }] as const
    })
    return Object.fromEntries(told.filter(([, { count }]) => count > 0))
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
