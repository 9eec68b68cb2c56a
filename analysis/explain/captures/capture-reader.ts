/** Reads the packets of one capture file, and counts the frames that yield none. */

import { IpReader, type IpSkip } from '../../readers/packets/ip-reader.ts'
import type { Packet } from '../../readers/packets/packet.ts'
import { PacketFileParser } from './packet-file.ts'

export type Capture = {
  readonly name: string
  /** Yields the decompressed bytes from the start, on every call. Chunks must not be modified later. */
  open(): AsyncIterable<Uint8Array> | Iterable<Uint8Array>
}

export type Frame = { readonly packet: Packet; readonly atS: number; readonly number: number }

export type CaptureSummary = {
  readonly frames: number
  readonly skipped: Readonly<Record<IpSkip | 'link-type', number>>
  readonly unknownLinkTypes: ReadonlyMap<number, number>
  readonly snapLength: number | undefined
  /** `isAtEnd`: only the last packet is incomplete, as when the capture is still being written. */
  readonly damage: { readonly reason: string; readonly isAtEnd: boolean } | undefined
}

export class CaptureReader {
  readonly #ip = new IpReader()
  readonly #skipped: Record<IpSkip, number> = { unrelated: 0, truncated: 0, fragment: 0 }
  #frames: Frame[] = []
  readonly #parser: PacketFileParser = new PacketFileParser(({ atS, bytes }) => {
    const packet = this.#ip.read(bytes, atS)
    if (typeof packet === 'string') this.#skipped[packet] += 1
    else this.#frames.push({ packet, atS, number: this.#parser.frames })
  })

  /** Returns the packets that the chunk completes. */
  push({ buffer, byteOffset, length }: Uint8Array): Frame[] {
    this.#frames = []
    // Slicing a plain array is several times faster than slicing Node's Buffer.
    this.#parser.push(new Uint8Array(buffer, byteOffset, length))
    return this.#frames
  }

  summary(): CaptureSummary {
    const { others, damage: reason } = this.#parser.end()
    const { frames, unknownLinkTypes, snapLength, hasFailed } = this.#parser
    const notIp = [...unknownLinkTypes.values()].reduce((rest, count) => rest - count, others)
    const skipped = {
      ...this.#skipped,
      unrelated: this.#skipped.unrelated + notIp,
      'link-type': others - notIp,
    }
    const damage = reason === undefined ? undefined : { reason, isAtEnd: !hasFailed }
    return { frames, skipped, unknownLinkTypes, snapLength, damage }
  }
}
