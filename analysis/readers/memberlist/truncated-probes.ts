/**
 * Reads the pings and acks of a capture with a short snap length.
 *
 * A probe's message is the first in its datagram, so its start survives. But Serf's ack has 150 bytes and ends with its
 * sequence number. Such an ack is taken to answer the latest unanswered ping between the same two members. That is the
 * shortest round trip that it can stand for, so a lost ping does not make a later ack look slow.
 *
 * The membership updates behind a probe are not read. A part of them could show a death without its refutation.
 */
import { uint8 } from '../packets/bytes.ts'
import { RecentMap } from '../packets/recent-map.ts'
import { CHECKSUM_HEADER_BYTES, UNPACKED_BYTES_MAX } from './datagram.ts'
import { decompressStart } from './envelope.ts'
import { type MemberlistMessage, readMessage, TYPES } from './message.ts'

/** The pings from one member to another. A paused member answers several of them in a row. */
type Link = { readonly unanswered: number[]; hasAck: boolean }

const LINKS_MAX = 65_536
const UNANSWERED_MAX = 64
/** The first byte of an ack's body: a MessagePack map with a payload and a sequence number. */
const MAP_OF_TWO = 0x82

export class TruncatedProbes {
  readonly #links = new RecentMap<string, Link>(LINKS_MAX)

  /** Returns the ping or ack with which a truncated datagram begins. */
  read(datagram: Uint8Array, from: string, to: string): MemberlistMessage | undefined {
    const bytes = firstMessageIn(datagram)
    const message = readMessage(bytes)
    if (typeof message !== 'string')
      return message.kind === 'ping' || message.kind === 'ack' ? message : undefined
    // The next ack may answer this datagram, and must not be matched to an older ping.
    if (bytes.length === 0 || bytes[0] === TYPES.ping) this.#links.delete(`${from} ${to}`)
    if (bytes[0] !== TYPES.ack || bytes[1] !== MAP_OF_TWO) return undefined
    const sequence = this.#links.get(`${to} ${from}`)?.unanswered.at(-1)
    return sequence === undefined ? undefined : { kind: 'ack', sequence }
  }

  /** Takes the first message of every datagram, whether it was truncated or not. */
  follow(message: MemberlistMessage | undefined, from: string, to: string): void {
    if (message?.kind === 'ping') this.#addPing(`${from} ${to}`, message.sequence)
    if (message?.kind === 'ack') this.#addAck(`${to} ${from}`, message.sequence)
  }

  #addPing(key: string, sequence: number): void {
    const link = this.#links.get(key)
    // Pings that the target passed over when it answered another were lost.
    const earlier = link === undefined || link.hasAck ? [] : link.unanswered.slice(-UNANSWERED_MAX)
    this.#links.set(key, { unanswered: [...earlier, sequence], hasAck: false })
  }

  #addAck(key: string, sequence: number): void {
    const link = this.#links.get(key)
    if (!link?.unanswered.includes(sequence)) return
    link.unanswered.splice(link.unanswered.indexOf(sequence), 1)
    link.hasAck = true
  }
}

/** Skips the layers in the order in which memberlist nests them. The checksum cannot be verified. */
function firstMessageIn(datagram: Uint8Array): Uint8Array {
  let bytes = datagram
  if (bytes[0] === TYPES.checked) bytes = bytes.subarray(CHECKSUM_HEADER_BYTES)
  if (bytes[0] === TYPES.compressed) bytes = decompressStart(bytes, UNPACKED_BYTES_MAX)
  // A count, and two bytes for the length of each part.
  if (bytes[0] === TYPES.compound) bytes = bytes.subarray(2 + 2 * uint8(bytes, 1))
  return bytes
}
