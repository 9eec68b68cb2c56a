/**
 * One agent of a build, on virtual time and without sockets. It is the build's own `AgentHost`, which decodes, handles
 * and encodes; this class is its driver and transport. It runs while instructions are counted, so it does little.
 */
import type { ProtocolConfig } from '../../../../agent/protocol/config.ts'
import type { Address, MemberUpdate } from '../../../../agent/protocol/message.ts'
import type { AgentHost } from '../../../../agent/runtime/agent-host.ts'
import type { Driver } from '../../../../agent/runtime/driver.ts'
import type { Receiver, Streams, Transport } from '../../../../agent/transport/transport.ts'
import type { Setup, Step } from './job.ts'
import type { Build } from './load-build.ts'

/** Takes what the member sends. The bytes of a datagram are valid only during the call. */
export interface Listener {
  datagram(bytes: Uint8Array, to: Address): void
  syncRequest(state: Uint8Array, to: Address): void
  syncAnswer(state: Uint8Array): void
}

export const CLUSTER_NAME = 'cost'
export const PORT = 7946
const HOST = '10.77.0.1'
export const MEMBER_ADDRESS = `${HOST}:${PORT}`

const OVERRIDES: Partial<ProtocolConfig> = {
  // The peers start the state syncs. The member's own would fall into other phases, and outweigh an idle one.
  antiEntropyMs: 0,
  // At the default of 6, encoding the same updates again would be most of the work, and of Valgrind's time.
  retransmitFactor: 1,
}

/** In 0.5.0, a transport had the methods of `Streams` itself. */
export class VirtualMember implements Transport, Streams {
  readonly name = 'virtual'
  readonly host = HOST
  readonly port = PORT
  sentBytes = 0
  /** When the member wants its next `wake`. */
  dueMs = Number.POSITIVE_INFINITY
  listener: Listener | undefined
  readonly #buffer: Uint8Array
  #agent!: AgentHost
  #receiver!: Receiver
  #wake!: () => void
  #nowMs = 0
  #hasUnflushed = false

  static async open(build: Build, { protocol, seed }: Setup): Promise<VirtualMember> {
    const member = new VirtualMember(protocol.datagramBytesMax)
    member.#agent = await build.AgentHost.open({
      host: HOST,
      port: PORT,
      advertise: undefined,
      cluster: CLUSTER_NAME,
      secret: undefined,
      config: { ...protocol, ...OVERRIDES },
      metadata: undefined,
      random: build.seededRandom(seed, 0),
      driver: member.#driver(),
      report: () => {},
      stopped: () => {},
    })
    return member
  }

  private constructor(datagramBytesMax: number) {
    this.#buffer = new Uint8Array(datagramBytesMax)
  }

  members(): readonly MemberUpdate[] {
    return this.#agent.members()
  }

  take({ kind, atMs, text, host, bytes }: Step): void {
    this.#nowMs = atMs
    switch (kind) {
      case 'datagram':
        this.#receiver.datagram(bytes, text, atMs, NaN, NaN, 'none')
        return
      case 'wake':
        this.dueMs = Infinity
        this.#wake()
        return
      case 'fast-datagram':
        this.#receiveFast(bytes, text, host)
        return
      case 'sync-request':
        this.#receiver.request(1, bytes)
        return
      case 'sync-answer':
        this.#receiver.answer(text, bytes)
        return
      case 'sync-failure':
        this.#receiver.exchangeFailed(text, 'ECONNREFUSED')
        return
      case 'set-metadata':
        this.#agent.setMetadata(text)
        return
      case 'start':
        this.#agent.start([text])
        return
    }
  }

  start(receiver: Receiver): void {
    this.#receiver = receiver
  }

  buffer(): Uint8Array {
    return this.#buffer
  }

  send(sizeBytes: number, to: Address): void {
    this.sentBytes += sizeBytes
    this.#hasUnflushed = true
    this.listener?.datagram(this.#buffer.subarray(0, sizeBytes), to)
  }

  flush(): boolean {
    if (!this.#hasUnflushed) return true
    this.#hasUnflushed = false
    this.#receiver.sent(this.#nowMs)
    return true
  }

  streams(): Streams {
    return this
  }

  exchange(to: Address, state: Uint8Array): void {
    this.sentBytes += state.length
    this.listener?.syncRequest(state, to)
  }

  reply(_stream: number, state: Uint8Array): void {
    this.sentBytes += state.length
    this.listener?.syncAnswer(state)
  }

  /** Only a peer that has stopped gets a TCP ping, and it stays silent. */
  tcpPing(): void {}
  endTcpPing(): void {}
  refuse(): void {}
  async close(): Promise<void> {}

  #receiveFast(bytes: Uint8Array, from: Address, host: number): void {
    const sizeBytes = this.#receiver.answerEarly?.(bytes, host, PORT, this.#buffer) ?? 0
    if (sizeBytes > 0) this.send(sizeBytes, from)
    this.#receiver.datagram(bytes, from, this.#nowMs, NaN, NaN, sizeBytes > 0 ? 'held' : 'none')
  }

  #driver(): Driver {
    const set = (dueMs: number): void => {
      this.dueMs = dueMs
    }
    return {
      clock: { nowMs: () => this.#nowMs },
      open: async () => this,
      alarm: (fire) => {
        this.#wake = fire
        return { set }
      },
      defer: (task) => task(),
      start: () => {},
    }
  }
}
