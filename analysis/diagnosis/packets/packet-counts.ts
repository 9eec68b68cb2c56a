/** Counts every packet as understood, or by the reason why it was skipped. */
import type { Connection } from '../../readers/decoders/connections.ts'
import type { Decoded, Decoder } from '../../readers/decoders/decoder.ts'
import type { Product } from '../model/coverage.ts'

type Category =
  | 'understood'
  | 'unrelated'
  | 'duplicate'
  | 'encrypted'
  | 'tls'
  | 'truncated'
  | 'malformed'
  | 'out-of-order'

export class PacketCounts {
  readonly packets: Record<Category, number> = {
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
