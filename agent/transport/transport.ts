/**
 * The interface that carries an agent's bytes: one UDP socket, and TCP on the same port for state syncs. A transport
 * does not parse messages. Its implementations are the portable `node-transport.ts` and the faster
 * `linux/linux-transport.ts`.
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
  /** The name shown to users: `ffi` or `dgram`. */
  readonly name: string
  /** The bound address, with the port that the kernel assigned. */
  readonly host: string
  readonly port: number
  /** Starts delivering to `receiver`. Called once, right after opening. */
  start(receiver: Receiver): void
  /** The buffer for the next `send`, `datagramBytesMax` long. Requesting it without sending is harmless. */
  buffer(): Uint8Array
  /**
   * Sends the first `sizeBytes` of the latest `buffer`. The transport may hold the datagram back until
   * `flush`, to send several with one system call. Failures are reported, never thrown.
   */
  send(sizeBytes: number, to: Address): void
  /**
   * Sends the held datagrams, and returns whether all have left. Some may still be held: replies to a batch of received
   * datagrams leave together, and datagrams from a timer leave once all due timers have run.
   */
  flush(): boolean
  /** Call this for each use, because the transport's loop then gives Node's sockets a turn. */
  streams(): Streams
  close(): Promise<void>
}

/** The TCP half of a transport. */
export interface Streams {
  /** Opens a stream to `to`, sends `state`, and passes the reply or the failure to the receiver. */
  exchange(to: Address, state: Uint8Array): void
  /** Like `exchange`, but reports each step to `ping`. Its sockets stay open until `endTcpPing`. */
  tcpPing(ping: TcpPing): void
  endTcpPing(id: number): void
  /** Replies on an inbound stream and closes it. Does nothing if the stream is already closed. */
  reply(stream: number, state: Uint8Array): void
  /** Closes an inbound stream without an answer. */
  refuse(stream: number): void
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

/** The result of `answerEarly`: no answer, an answer that is held back, or one that has been sent. */
export type EarlyAnswer = 'none' | 'held' | 'sent'

/** Callbacks for received data and the results of sends. They run one at a time, from the transport's loop. */
export interface Receiver {
  /**
   * Called right before `datagram`, with the same bytes: a chance to answer before any other work is done.
   * Writes the answer to `into` and returns its size, or 0 for none. The sender's address is not text yet:
   * `host` is IPv4, as one number.
   */
  answerEarly?(bytes: Uint8Array, host: number, port: number, into: Uint8Array): number
  /**
   * Delivers a datagram. `bytes` is valid until this returns. `atMs` is when it was read from the socket, `kernelMs`
   * when it reached this host's kernel, and `awakeMs` when this thread woke to read it. The last two are NaN if the
   * transport cannot measure them.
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
  /** An inbound stream delivered no valid state, or was closed to make room for others. */
  streamMalformed(reason: string): void
}

export type TransportOptions = {
  /** A numeric IP address. */
  readonly host: string
  /** 0 takes a port that is free for datagrams and streams alike. */
  readonly port: number
  readonly datagramBytesMax: number
  /** Monotonic milliseconds, for the time of arrival. */
  readonly nowMs: () => number
  /** The key that authenticates both ends of a stream. */
  readonly streamKey: SipHash
}

/** The agent cannot listen on the requested address. */
export class BindError extends Error {
  override readonly name = 'BindError'
  /** `port-taken` or `cannot-bind`. */
  readonly code: string

  constructor(code: string, message: string, cause: unknown) {
    super(message, { cause })
    this.code = code
  }
}
