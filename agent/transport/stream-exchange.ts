/**
 * One request and one reply over a TCP connection, for member lists that are too long for a datagram. Both sides first
 * prove that they have the cluster key (`sealed-stream.ts`). Failures reach the receiver as a reason, never as an
 * exception.
 */
import { once } from 'node:events'
import { connect, createServer, isIPv6, type Server, type Socket } from 'node:net'
import type { Address } from '../protocol/message.ts'
import type { SipHash } from '../wire/siphash.ts'
import type { AddressBook } from './address-book.ts'
import { Admission } from './admission.ts'
import { codeOf } from './datagram-socket.ts'
import { SealedStream, StreamFailure } from './sealed-stream.ts'
import type { Receiver, Streams, TcpPing } from './transport.ts'
import { checkUdpPort } from './udp-port-check.ts'

const DEADLINE_MS = 5000
/**
 * Peers know about as many members as this agent, so a request may be at most this multiple of the last state sent.
 * `REQUEST_BYTES_MIN` is always accepted, because this agent may not know the other members yet.
 */
const REQUEST_GROWTH_MAX = 4
const REQUEST_BYTES_MIN = 1024 * 1024
/** Replies have a higher limit: they were requested, and they are how an agent learns of a much larger cluster. */
const ANSWER_BYTES_MAX = 16 * 1024 * 1024
/** An agent that predates TCP pings answers with its member list. This size fits several thousand members. */
const PING_ANSWER_BYTES_MAX = 64 * 1024

type StreamReceiver = Pick<Receiver, 'request' | 'answer' | 'exchangeFailed' | 'streamMalformed'>
export type StreamOptions = {
  readonly addresses: AddressBook
  readonly key: SipHash
  /** How long a stream may take from its beginning to its end. */
  readonly deadlineMs?: number
}

export class StreamExchange implements Streams {
  readonly #server: Server
  readonly #host: string
  readonly #options: StreamOptions
  readonly #admission = new Admission()
  /** Inbound streams that wait for our reply, by number. */
  readonly #awaitingReply = new Map<number, SealedStream>()
  readonly #openStreams = new Set<SealedStream>()
  /** The functions that close each TCP ping's sockets, by its id. */
  readonly #pingClosers = new Map<number, (() => void)[]>()
  #receiver: StreamReceiver | undefined
  #nextStream = 1
  /** The size of the last state sent. */
  #sentStateBytes = 0

  /** Listens; rejects with the system's error. */
  static async listen(host: string, port: number, options: StreamOptions): Promise<StreamExchange> {
    const server = createServer({ noDelay: true })
    await once(server.listen({ host, port, exclusive: true, ipv6Only: isIPv6(host) }), 'listening')
    return new StreamExchange(server, host, options)
  }

  private constructor(server: Server, host: string, options: StreamOptions) {
    this.#host = host
    this.#server = server
    this.#options = options
  }

  start(receiver: StreamReceiver): void {
    this.#receiver = receiver
    this.#server.on('connection', (socket) => void this.#serve(socket, receiver))
    this.#server.on('error', (error) => receiver.streamMalformed(`accept-${codeOf(error)}`))
  }

  exchange(to: Address, state: Uint8Array): void {
    this.#request(to, state).then(
      (answer) => this.#receiver?.answer(to, answer),
      (error) => this.#receiver?.exchangeFailed(to, reasonOf(error)),
    )
  }

  tcpPing(ping: TcpPing): void {
    const endpoint = this.#options.addresses.endpoint(ping.to)
    if (endpoint === undefined) return
    const socket = connect({ host: endpoint.host, port: endpoint.port, noDelay: true })
    const stream = this.#openStream(socket)
    const closers = [() => stream.fail('closed')]
    this.#pingClosers.set(ping.id, closers)
    const isOpen = (): boolean => this.#pingClosers.has(ping.id)
    socket.once('connect', () => isOpen() && ping.progressed('connected'))
    const request = async (): Promise<Uint8Array> => {
      await stream.handshakeAsClient()
      stream.send(ping.state)
      return stream.receive(await stream.receiveSize(), PING_ANSWER_BYTES_MAX)
    }
    request().then(
      (answer) => isOpen() && ping.answered(answer),
      (error) => {
        const isRefused = reasonOf(error) === 'ECONNREFUSED'
        if (!isOpen()) return
        if (isRefused && ping.checksUdpPort) {
          closers.push(checkUdpPort(this.#host, endpoint, () => ping.progressed('port-closed')))
        }
        ping.progressed(isRefused ? 'refused' : 'failed')
      },
    )
  }

  endTcpPing(id: number): void {
    for (const close of this.#pingClosers.get(id) ?? []) close()
    this.#pingClosers.delete(id)
  }

  reply(stream: number, state: Uint8Array): void {
    this.#sentStateBytes = state.length
    this.#awaitingReply.get(stream)?.finish(state)
    this.#awaitingReply.delete(stream)
  }

  refuse(stream: number): void {
    this.#awaitingReply.get(stream)?.fail('refused')
    this.#awaitingReply.delete(stream)
  }

  close(): Promise<void> {
    for (const id of this.#pingClosers.keys()) this.endTcpPing(id)
    for (const stream of this.#openStreams) stream.fail('closed')
    return new Promise((resolve) => this.#server.close(() => resolve()))
  }

  async #request(to: Address, state: Uint8Array): Promise<Uint8Array> {
    const endpoint = this.#options.addresses.endpoint(to)
    if (endpoint === undefined) throw new StreamFailure('ERR_ADDRESS')
    const { host, port } = endpoint
    const stream = this.#openStream(connect({ host, port, noDelay: true }))
    try {
      await stream.handshakeAsClient()
      this.#sentStateBytes = state.length
      stream.send(state)
      return await stream.receive(await stream.receiveSize(), ANSWER_BYTES_MAX)
    } finally {
      stream.fail('closed')
    }
  }

  async #serve(socket: Socket, receiver: StreamReceiver): Promise<void> {
    const number = this.#nextStream++
    const stream = this.#openStream(socket)
    this.#admission.add(stream)
    socket.on('close', () => {
      this.#admission.forget(stream)
      this.#awaitingReply.delete(number)
    })
    try {
      await stream.handshakeAsServer()
      const sizeBytes = await stream.receiveSize()
      this.#admission.admit(stream)
      const sizeBytesMax = Math.max(REQUEST_BYTES_MIN, REQUEST_GROWTH_MAX * this.#sentStateBytes)
      const state = await stream.receive(sizeBytes, sizeBytesMax)
      this.#awaitingReply.set(number, stream)
      receiver.request(number, state)
    } catch (error) {
      const reason = reasonOf(error)
      // A stream cut off by this agent's own shutdown is not the peer's fault.
      if (this.#server.listening) receiver.streamMalformed(`stream-${reason}`)
    }
  }

  #openStream(socket: Socket): SealedStream {
    const { key, deadlineMs = DEADLINE_MS } = this.#options
    const stream = new SealedStream(socket, key, deadlineMs)
    this.#openStreams.add(stream)
    socket.on('close', () => this.#openStreams.delete(stream))
    return stream
  }
}

/** Rethrows anything but a `StreamFailure`, because it is a bug. */
function reasonOf(error: unknown): string {
  if (error instanceof StreamFailure) return error.message
  throw error
}
