/**
 * What carries an agent's bytes: one UDP socket, and TCP on the same port for whole member lists. A
 * transport knows nothing of messages. There are two: `node-transport.ts` for every platform and the
 * faster `linux/linux-transport.ts`.
 */
import type { TcpPingStep } from '../protocol/input.ts'
import type { Address } from '../protocol/message.ts'
import type { SipHash } from '../wire/siphash.ts'

/**
 * `ffi`: direct system calls (Linux only). `dgram`: node:dgram. `auto`: ffi if available, otherwise dgram. Declared
 * here so that importing the names does not load the implementations.
 */
export const TRANSPORTS = ['auto', 'ffi', 'dgram'] as const
export type TransportChoice = (typeof TRANSPORTS)[number]

export interface Transport {
  /** What carries datagrams, for people: `ffi` or `dgram`. */
  readonly name: string
  /** Where it listens, with the port the kernel gave it. */
  readonly host: string
  readonly port: number
  /** Begins to deliver. Called once, right after opening. */
  start(receiver: Receiver): void
  /** The buffer that the next `send` sends from, `datagramBytesMax` long. Asking and not sending is harmless. */
  buffer(): Uint8Array
  /**
   * Sends the first `sizeBytes` of what `buffer` gave last. The transport may hold the datagram back until
   * `flush`, to send several with one system call. Failures are reported, never thrown.
   */
  send(sizeBytes: number, to: Address): void
  /**
   * Sends what was held back, and returns whether everything has left. It may not
   * have: the answers to datagrams that were received together leave together,
   * and what a timer sends leaves when all timers that are due have run.
   */
  flush(): boolean
  /** Opens a stream to `to`, sends `state`, and tells the receiver how it went. */
  exchange(to: Address, state: Uint8Array): void
  /** Like `exchange`, but tells `ping` of each step. Its sockets stay open until `endTcpPing`. */
  tcpPing(ping: TcpPing): void
  endTcpPing(id: number): void
  /** Answers an inbound stream and closes it. A stream that is gone is no error. */
  reply(stream: number, state: Uint8Array): void
  /** Closes an inbound stream without an answer. */
  refuse(stream: number): void
  close(): Promise<void>
}

export type TcpPing = {
  readonly id: number
  readonly to: Address
  readonly state: Uint8Array
  /** After a refusal, find out whether the UDP port is closed too. */
  readonly checksUdpPort: boolean
  /** Both are called from the transport's loop, and never after `endTcpPing`. */
  progressed(step: TcpPingStep): void
  answered(state: Uint8Array): void
}

/** What became of the answer that `answerEarly` may give: there was none, it is held back, or it has been sent. */
export type EarlyAnswer = 'none' | 'held' | 'sent'

/** Who is told of what arrives and how sends went. Callbacks come one at a time, from the transport's loop. */
export interface Receiver {
  /**
   * Called right before `datagram`, with the same bytes: a chance to answer before any other work is done.
   * Writes the answer to `into` and returns its size, or 0 for none. The sender's address is not text yet:
   * `host` is IPv4, as one number.
   */
  answerEarly?(bytes: Uint8Array, host: number, port: number, into: Uint8Array): number
  /**
   * A datagram came. `bytes` may be used until this returns. `atMs` is when it was read from the socket;
   * `kernelMs`, when the kernel of this host had it, and `awakeMs`, when this thread was awake to read it,
   * are NaN where the transport cannot tell.
   */
  datagram(
    bytes: Uint8Array,
    from: Address,
    atMs: number,
    kernelMs: number,
    awakeMs: number,
    early: EarlyAnswer,
  ): void
  /** Everything given to `send` so far has left; `atMs` was read right before the system call that sent it. */
  sent(atMs: number): void
  /** A peer opened a stream and sent its state; it waits for `reply` or `refuse`. */
  request(stream: number, state: Uint8Array): void
  /** The answer to an `exchange`. */
  answer(from: Address, state: Uint8Array): void
  exchangeFailed(to: Address, reason: string): void
  /** The kernel refused to send a datagram. */
  sendFailed(code: string): void
  /** An inbound stream brought no state, or had to make room for others. */
  streamMalformed(reason: string): void
}

export type TransportOptions = {
  /** Numeric. */
  readonly host: string
  /** 0 takes a port that is free for datagrams and streams alike. */
  readonly port: number
  readonly datagramBytesMax: number
  /** Monotonic milliseconds, for the time of arrival. */
  readonly nowMs: () => number
  /** What both ends of a stream have to have. */
  readonly streamKey: SipHash
}

/** The agent cannot listen where it was told to. */
export class BindError extends Error {
  override readonly name = 'BindError'
  /** `port-taken` or `cannot-bind`. */
  readonly code: string

  constructor(code: string, message: string, cause: unknown) {
    super(message, { cause })
    this.code = code
  }
}
