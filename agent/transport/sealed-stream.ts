/**
 * One end of an authenticated TCP connection. Each side proves that it has the cluster key before the other accepts
 * its data:
 *
 *     client                                              server
 *       | ── mark, version, 8 random bytes │ tag ──────────▶ |
 *       | ◀──────────────────── 8 random bytes │ tag ─────── |
 *       | ── size │ tag, state │ tag ──────────────────────▶ |
 *       | ◀───────────────────────── size │ tag, state │ tag |
 *
 * Each tag covers the preceding bytes and the previous tag. Both sides' random bytes enter this chain, so data recorded
 * from an earlier stream cannot be replayed.
 *
 * Only the next expected piece is read from the socket, so a peer cannot exhaust memory: Node stops reading once a few
 * tens of kilobytes are buffered.
 */
import { randomBytes } from 'node:crypto'
import type { Socket } from 'node:net'
import { MARK, VERSION } from '../wire/codec.ts'
import type { SipHash } from '../wire/siphash.ts'
import { codeOf } from './datagram-socket.ts'

const RANDOM_BYTES = 8
const TAG_BYTES = 8
const SIZE_BYTES = 4

/** The failure of a stream. Its message is a short code by which failures are counted. */
export class StreamFailure extends Error {
  override readonly name = 'StreamFailure'
}

export class SealedStream {
  readonly #socket: Socket
  readonly #key: SipHash
  /** The last tag on this stream, of either side. */
  #tagLow = 0
  #tagHigh = 0
  #failure: StreamFailure | undefined
  /** Called when there may be more to read, or the stream has ended. */
  #onChange = (): void => {}

  /** The stream fails if it has not finished within `deadlineMs`. */
  constructor(socket: Socket, key: SipHash, deadlineMs: number) {
    this.#socket = socket
    this.#key = key
    const deadline = setTimeout(() => this.fail('deadline'), deadlineMs)
    socket.on('readable', () => this.#onChange())
    socket.on('end', () => this.fail('closed'))
    socket.on('error', (error) => this.fail(codeOf(error)))
    socket.on('close', () => {
      clearTimeout(deadline)
      this.fail('closed')
    })
  }

  /** The peer's IP address. */
  get host(): string {
    return this.#socket.remoteAddress ?? ''
  }

  /** Closes the stream. Pending and later reads fail with the first reason given. */
  fail(reason: string): void {
    this.#failure ??= new StreamFailure(reason)
    this.#socket.destroy()
    this.#onChange()
  }

  /** The client's handshake. When it resolves, the server has proved the key. */
  async handshakeAsClient(): Promise<void> {
    this.#write(Buffer.concat([Buffer.of(MARK, VERSION), randomBytes(RANDOM_BYTES)]))
    await this.#read(RANDOM_BYTES)
  }

  /** The server's handshake. The greeting may be a replay, so only the client's next piece proves the key. */
  async handshakeAsServer(): Promise<void> {
    const greeting = await this.#read(2 + RANDOM_BYTES)
    if (greeting[0] !== MARK || greeting[1] !== VERSION) this.#refuse('wrong-version')
    this.#write(randomBytes(RANDOM_BYTES))
  }

  send(state: Uint8Array): void {
    const size = Buffer.alloc(SIZE_BYTES)
    size.writeUInt32BE(state.length)
    this.#write(size)
    this.#write(state)
  }

  /** Sends the final state, then closes the stream. */
  finish(state: Uint8Array): void {
    this.send(state)
    this.#socket.end()
  }

  /** Resolves with the size of the state that follows. By then the peer has proved the key. */
  async receiveSize(): Promise<number> {
    return (await this.#read(SIZE_BYTES)).readUInt32BE()
  }

  /** Reads a state of the size that `receiveSize` returned. */
  async receive(sizeBytes: number, sizeBytesMax: number): Promise<Uint8Array> {
    if (sizeBytes > sizeBytesMax) this.#refuse('state-too-long')
    return this.#read(sizeBytes)
  }

  #write(piece: Uint8Array): void {
    this.#advanceTag(piece)
    const tag = Buffer.alloc(TAG_BYTES)
    tag.writeInt32BE(this.#tagLow, 0)
    tag.writeInt32BE(this.#tagHigh, 4)
    this.#socket.write(Buffer.concat([piece, tag]))
  }

  /** Reads the next piece and verifies its tag. */
  async #read(sizeBytes: number): Promise<Buffer> {
    const sealed = await this.#readExactly(sizeBytes + TAG_BYTES)
    const piece = sealed.subarray(0, sizeBytes)
    this.#advanceTag(piece)
    const tagDifference =
      (sealed.readInt32BE(sizeBytes) ^ this.#tagLow) |
      (sealed.readInt32BE(sizeBytes + 4) ^ this.#tagHigh)
    return tagDifference === 0 ? piece : this.#refuse('wrong-key')
  }

  #refuse(reason: string): never {
    this.fail(reason)
    throw this.#failure
  }

  async #readExactly(sizeBytes: number): Promise<Buffer> {
    for (;;) {
      if (this.#failure !== undefined) throw this.#failure
      const bytes: Buffer | null = this.#socket.read(sizeBytes)
      // Once it has ended, a socket returns whatever remains, even if that is less than requested.
      if (bytes?.length === sizeBytes) return bytes
      await new Promise<void>((resolve) => {
        this.#onChange = resolve
      })
    }
  }

  #advanceTag(piece: Uint8Array): void {
    this.#key.run(this.#tagLow, this.#tagHigh, piece, 0, piece.length)
    this.#tagLow = this.#key.low
    this.#tagHigh = this.#key.high
  }
}
