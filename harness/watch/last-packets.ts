/**
 * Keeps the most recent packets of a capture that may run for weeks. It rotates between two files: when the current
 * one is full, it replaces the older one. Each file is a valid pcap file by itself.
 */
import { join } from 'node:path'
import { Capture } from '../machine/files/capture.ts'
import { finishFile } from '../machine/files/write.ts'

/** The header sizes of a pcap file and of each packet, and the offset of the length in a packet's header. */
const [FILE_HEADER_BYTES, PACKET_HEADER_BYTES, LENGTH_AT] = [24, 16, 8]
const FILE_BYTES_MAX = 256 * 1024 * 1024

export class LastPackets implements AsyncDisposable {
  readonly path: string
  /** The older one first. */
  paths: readonly string[]
  readonly #previousPath: string
  readonly #fileBytesMax: number
  #file: Capture
  #header: Buffer = Buffer.alloc(0)
  #incompleteBytes: Buffer = Buffer.alloc(0)
  #writtenBytes = 0

  constructor(folder: string, fileBytesMax = FILE_BYTES_MAX) {
    this.path = join(folder, 'packets.pcap')
    this.#previousPath = join(folder, 'packets-before.pcap')
    this.paths = [this.path]
    this.#fileBytesMax = fileBytesMax
    this.#file = new Capture(this.path)
  }

  /** Takes tcpdump's output in chunks of any size. Only complete packets are written to disk. */
  async write(chunk: Buffer): Promise<void> {
    let bytes =
      this.#incompleteBytes.length === 0 ? chunk : Buffer.concat([this.#incompleteBytes, chunk])
    if (this.#header.length === 0) {
      this.#incompleteBytes = bytes
      if (bytes.length < FILE_HEADER_BYTES) return
      this.#header = Buffer.from(bytes.subarray(0, FILE_HEADER_BYTES))
      await this.#append(this.#header)
      bytes = bytes.subarray(FILE_HEADER_BYTES)
    }
    const end = endOfPackets(bytes)
    this.#incompleteBytes = Buffer.from(bytes.subarray(end))
    if (end === 0) return
    if (this.#writtenBytes + end > this.#fileBytesMax) await this.#rotate()
    await this.#append(bytes.subarray(0, end))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#file[Symbol.asyncDispose]()
  }

  async #append(bytes: Buffer): Promise<void> {
    this.#writtenBytes += bytes.length
    await this.#file.write(bytes)
  }

  async #rotate(): Promise<void> {
    await this.#file[Symbol.asyncDispose]()
    await finishFile(this.path, this.#previousPath)
    this.paths = [this.#previousPath, this.path]
    this.#file = new Capture(this.path)
    this.#writtenBytes = 0
    await this.#append(this.#header)
  }
}

/** The offset at which the last complete packet ends. tcpdump writes numbers in this machine's byte order. */
function endOfPackets(bytes: Buffer): number {
  let at = 0
  while (at + PACKET_HEADER_BYTES <= bytes.length) {
    const next = at + PACKET_HEADER_BYTES + bytes.readUInt32LE(at + LENGTH_AT)
    if (next > bytes.length) break
    at = next
  }
  return at
}
