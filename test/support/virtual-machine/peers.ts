/** The program of the scripted peers. Its server and scripts are the real ones, with the wire format of `member.ts`. */
import type { Socket } from 'node:net'
import { FORMATS } from '../../../harness/peers/formats/registry.ts'
import type { Connection, WireFormat } from '../../../harness/peers/formats/wire-format.ts'
import type { PeersCommand, PeersSetup } from '../../../harness/peers/process/control.ts'
import { PeerServer } from '../../../harness/peers/process/peer-server.ts'
import type { Datagram, Receiver, Transport } from '../../../harness/peers/process/transport.ts'
import { isMemberUpdate } from '../../../harness/peers/script/messages.ts'
import { replaceProperty } from '../replace-property.ts'
import type { Sync } from './member.ts'
import { ALL_PEERS, type Network, type Packet } from './network.ts'
import type { VirtualProcess } from './process.ts'

export function runPeers(program: VirtualProcess, network: Network): void {
  program.onInputEnd = () => program.exit(0)
  program.onLine = (first) => {
    const setup: PeersSetup = JSON.parse(first)
    using _format = replaceProperty(FORMATS, setup.format, jsonFormat)
    const server = new PeerServer(setup, () => new VirtualTransport(program, network))
    void server.listen()
    // The server's timer must end with its process.
    program.once('exit', () => replaceProperty(server, 'handle', () => {}))
    program.onLine = (line) => {
      const command: PeersCommand = JSON.parse(line)
      if (command.kind === 'status') program.print({ ...server.status(), cpuS: 0 })
      else if (command.kind === 'exchanges') program.print(server.exchanges())
      else server.handle(command)
    }
  }
}

/** As much of a socket as the server uses. Each side sends one message. */
class Stream {
  readonly bytesRead = 0
  readonly received = Promise.withResolvers<Sync>()
  readonly send: (sync: Sync) => void

  constructor(send: (sync: Sync) => void) {
    this.send = send
  }

  resume(): this {
    return this
  }

  end(): void {}

  resetAndDestroy(): void {}
}

const asSocket = (stream: Stream): Socket => stream as unknown as Socket

function jsonFormat(setup: PeersSetup): WireFormat {
  const converse = async ({ socket, peer, state, merge }: Connection, isReply: boolean) => {
    const stream = socket as unknown as Stream
    stream.send({
      isReply,
      members: [peer, ...state().filter(({ member }) => member !== peer.member)],
    })
    merge((await stream.received.promise).members)
    return undefined
  }
  return {
    ...FORMATS.swimbench(setup),
    encode: ({ message: { broadcasts, ...bare } }) => [
      Buffer.from(JSON.stringify({ ...bare, updates: broadcasts.filter(isMemberUpdate) })),
    ],
    decode(bytes) {
      const { updates, ...bare } = JSON.parse(Buffer.from(bytes).toString())
      return { ...bare, broadcasts: updates }
    },
    serve: (connection) => converse(connection, true),
    sync: (connection) => converse(connection, false),
  }
}

class VirtualTransport implements Transport {
  readonly dropped = 0
  readonly overheadBytes = 0
  readonly #process: VirtualProcess
  readonly #network: Network
  /** The streams that await a reply, by the address of their peer. */
  readonly #opened = new Map<string, Stream>()

  constructor(process: VirtualProcess, network: Network) {
    this.#process = process
    this.#network = network
  }

  async listen(receiver: Receiver): Promise<void> {
    const receive = (packet: Packet): void => this.#receive(packet, receiver)
    this.#network.listeners.set(ALL_PEERS, { process: this.#process, receive })
  }

  send({ from, to, bytes }: Datagram, onSent?: (atMs: number) => void): void {
    onSent?.(performance.now())
    const text = Buffer.from(bytes).toString()
    this.#network.send(this.#process, { from, to, protocol: 'udp', text })
  }

  openStream(from: string, to: string): Socket {
    const stream = this.#stream(from, to)
    this.#opened.set(from, stream)
    return asSocket(stream)
  }

  #receive({ from, to, protocol, text }: Packet, receiver: Receiver): void {
    if (protocol === 'udp') {
      receiver.datagram({ from, to, bytes: Buffer.from(text), atMs: performance.now() })
      return
    }
    const sync: Sync = JSON.parse(text)
    const stream = sync.isReply ? this.#opened.get(to) : this.#stream(to, from)
    stream?.received.resolve(sync)
    if (stream !== undefined && !sync.isReply) receiver.stream(asSocket(stream), to)
  }

  #stream(from: string, to: string): Stream {
    return new Stream((sync) =>
      this.#network.send(this.#process, { from, to, protocol: 'tcp', text: JSON.stringify(sync) }),
    )
  }
}
