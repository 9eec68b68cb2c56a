/** The totals of a capture that its coverage reports. */
import type { Connection } from '../readers/decoders/connections.ts'
import type { Decoded, Decoder } from '../readers/decoders/decoder.ts'
import type { Product } from '../records/observation.ts'

type Category = keyof PacketCounts['packets']

/** Counts every packet as understood, or by the reason why it was skipped. */
export class PacketCounts {
  readonly packets = {
    understood: 0,
    unrelated: 0,
    duplicate: 0,
    encrypted: 0,
    tls: 0,
    truncated: 0,
    malformed: 0,
    'out-of-order': 0,
  }
  /** Gossip datagrams, including those that dskit sends over TCP. */
  readonly datagrams = { understood: 0, unread: 0 }
  readonly products = new Set<Product>()

  add(category: Category, packets: number): void {
    this.packets[category] += packets
  }

  datagram(decoded: Decoded, decoder: Decoder, isTruncated: boolean, packets = 1): void {
    const category = isTruncated ? 'truncated' : categoryOf(decoded)
    this.add(category, packets)
    if (category !== 'understood') {
      this.datagrams.unread += 1
      return
    }
    this.datagrams.understood += 1
    const product = decoded.framedBy === undefined ? decoder.product : 'dskit'
    if (product !== 'custom') this.products.add(product)
  }

  /** Counts the packets of a connection to a gossip port. Returns whether the client's message was decoded. */
  connection(
    { client, server, decoder, packets, hasSyn }: Connection,
    isToMember: boolean,
  ): boolean {
    const { decoded, stream } = client
    if (decoded?.framedBy !== undefined && decoder) this.datagram(decoded, decoder, false, packets)
    else if (stream.isTruncated || server.stream.isTruncated) this.add('truncated', packets)
    else if (!hasSyn) this.add(isToMember ? 'understood' : 'unrelated', packets)
    else if (decoded !== undefined) this.add(categoryOf(decoded), packets)
    else this.add(stream.isDiscarded ? 'unrelated' : 'understood', packets)
    return decoded !== undefined && decoded.problem === undefined
  }
}

function categoryOf({ problem, encryption }: Decoded): Category {
  if (problem === undefined) return 'understood'
  if (encryption === 'tls') return 'tls'
  return encryption === 'undecryptable' ? 'encrypted' : 'malformed'
}

/** A datagram is full with this many messages, which compress well, or with this many of its 1400 bytes. */
const [FULL_MESSAGES, FULL_BYTES] = [3, 1000]
/** A gap this long between full datagrams, several gossip intervals, ends a saturated period. */
const PAUSE_NS = 2e9

/** Measures how long gossip stayed full of application messages, which suggests a broadcast queue that never drains. */
export class Saturation {
  longestS = 0
  #sinceNs = 0
  #lastNs = -Infinity

  add({ applicationMessages = 0 }: Decoded, sizeBytes: number, atNs: number): void {
    if (applicationMessages < (sizeBytes >= FULL_BYTES ? 1 : FULL_MESSAGES)) return
    if (atNs - this.#lastNs > PAUSE_NS) this.#sinceNs = atNs
    this.#lastNs = atNs
    this.longestS = Math.max(this.longestS, (atNs - this.#sinceNs) / 1e9)
  }
}
