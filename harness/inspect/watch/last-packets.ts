/**
 * Keeps the last packets of a capture that may go on for weeks: in two files, of which the older one gives way when the
 * younger one is full. Each is a capture by itself.
 */
import { join } from 'node:path'
import { Capture } from '../../machine/files/capture.ts'
import { finishFile } from '../../machine/files/write.ts'

/** Of a pcap file, and of each packet in it. */
const [FILE_HEADER_BYTES, PACKET_HEADER_BYTES, LENGTH_AT] = [24, 16, 8]
const FILE_BYTES_MAX = 256 * 1024 * 1024

export class LastPackets implements AsyncDisposable {
  readonly path: string
  #isRotated = false
  readonly #before: string
  readonly #fileBytesMax: number
  #file: Capture
  #header: Buffer = Buffer.alloc(0)
  #rest: Buffer = Buffer.alloc(0)
  #written = 0

  constructor(folder: string, fileBytesMax = FILE_BYTES_MAX) {
    this.path = join(folder, 'packets.pcap')
    this.#before = join(folder, 'packets-before.pcap')
    this.#fileBytesMax = fileBytesMax
    this.#file = new Capture(this.path)
  }

  /** The older one first. */
  get paths(): readonly string[] {
    return this.#isRotated ? [this.#before, this.path] : [this.path]
  }

  /** What tcpdump writes, in pieces of any size. On disk there are only whole packets. */
  async write(piece: Buffer): Promise<void> {
    let bytes = this.#rest.length === 0 ? piece : Buffer.concat([this.#rest, piece])
    if (this.#header.length === 0) {
      this.#rest = bytes
      if (bytes.length < FILE_HEADER_BYTES) return
      this.#header = Buffer.from(bytes.subarray(0, FILE_HEADER_BYTES))
      await this.#append(this.#header)
      bytes = bytes.subarray(FILE_HEADER_BYTES)
    }
    const end = endOfPackets(bytes)
    this.#rest = Buffer.from(bytes.subarray(end))
    if (end === 0) return
    if (this.#written + end > this.#fileBytesMax) await this.#beginAnew()
    await this.#append(bytes.subarray(0, end))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#file[Symbol.asyncDispose]()
  }

  async #append(bytes: Buffer): Promise<void> {
    this.#written += bytes.length
    await this.#file.write(bytes)
  }

  async #beginAnew(): Promise<void> {
    await this.#file[Symbol.asyncDispose]()
    await finishFile(this.path, this.#before)
    this.#isRotated = true
    this.#file = new Capture(this.path)
    this.#written = 0
    await this.#append(this.#header)
  }
}

/** Where the last whole packet ends. tcpdump writes numbers as this machine has them. */
function endOfPackets(bytes: Buffer): number {
  let at = 0
  while (at + PACKET_HEADER_BYTES <= bytes.length) {
    const next = at + PACKET_HEADER_BYTES + bytes.readUInt32LE(at + LENGTH_AT)
    if (next > bytes.length) break
    at = next
  }
  return at
}
