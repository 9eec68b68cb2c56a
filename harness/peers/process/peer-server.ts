/** Runs the script in real time: connects it to the clock and, through a wire format, to a transport. */
import type { Socket } from 'node:net'
import { seededRandom } from '../../../agent/runtime/random.ts'
import { StreamFailure } from '../../../agent/transport/sealed-stream.ts'
import type { ScriptStatus } from '../../cluster/members/peers.ts'
import { systemCode } from '../../machine/errors.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { isPeerAddress, peerHost } from '../../network/lan.ts'
import { FORMATS } from '../formats/registry.ts'
import type { Connection, WireFormat } from '../formats/wire-format.ts'
import { type Envelope, isMemberUpdate, type SyncRequest } from '../script/messages.ts'
import { PacedScript } from '../script/paced-script.ts'
import { PeerScript, type Script, type ScriptInput } from '../script/peer-script.ts'
import type { Exchanges, PeersSetup } from './control.ts'
import { TrafficKinds } from './traffic-kinds.ts'
import type { ReceivedDatagram, Transport } from './transport.ts'
import { openTransport } from './transports.ts'

/** The timer fires at least this often, so that its lateness shows how long a ping may have waited. */
const TICK_MS_MAX = 50
/** Keeps the script's random numbers apart from those of the scenario and the members. */
const RANDOM_STREAM = 2 ** 29

/** A timer that is later than this shows a stall. */
const STALL_MS_MIN = 20

type Collected = Omit<Exchanges, 'backlog' | 'atMs' | 'silenced'>

export class PeerServer {
  readonly #format: WireFormat
  readonly #script: Script
  readonly #transport: Transport
  #timer: NodeJS.Timeout | undefined
  #dueMs = Number.POSITIVE_INFINITY
  #lagMs = 0
  #contactedAtNs: number | null = null
  #unreadable: ScriptStatus['unreadable'] = null
  /** Undefined until the harness first asks for them. */
  #exchanges: Collected | undefined
  /** The peers that were told to stop, until they have been reported as silent. */
  readonly #stopping = new Set<string>()
  /** These count only while the exchanges are collected, which spares the joins. */
  readonly #ofMembers: TrafficKinds
  readonly #ofPeers: TrafficKinds
  readonly #syncs = { periodic: 0, joins: 0 }
  #lastTurn = { atMs: 0, cpuMs: 0 }

  constructor(setup: PeersSetup, open = openTransport) {
    const { count, port, protocol, seed } = setup
    this.#format = FORMATS[setup.format](setup)
    this.#transport = open(this.#format.transport, port)
    this.#ofMembers = new TrafficKinds(this.#format)
    this.#ofPeers = new TrafficKinds(this.#format)
    this.#script = new (setup.isPaced ? PacedScript : PeerScript)({
      peers: Array.from({ length: count }, (_, index) => `${peerHost(index)}:${port}`),
      isPeer: isPeerAddress,
      protocol,
      dialect: this.#format,
      random: seededRandom(seed, RANDOM_STREAM),
    })
  }

  listen(): Promise<void> {
    return this.#transport.listen({
      datagram: (datagram) => this.#receive(datagram),
      stream: (socket, peer) => {
        this.#contactedAtNs ??= nowNs()
        void this.#converse(socket, peer, false, (connection) => this.#format.serve?.(connection))
      },
      unreadable: (reason) => this.#countUnreadable(reason),
    })
  }

  status(): ScriptStatus {
    this.handle({ kind: 'tick' })
    const { counts, isDraining, backlog, forecast = null, outstanding = null } = this.#script
    const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage()
    const lagS = this.#lagMs / 1000
    this.#lagMs = 0
    return {
      counts,
      isDraining,
      backlog,
      forecast,
      outstanding,
      pid: process.pid,
      sentByKind: this.#ofMembers.bytes,
      gossipReceivedBytes: this.#ofPeers.bytes.gossip,
      syncs: this.#syncs,
      lagS,
      cpuS: (userCPUTime + systemCPUTime) / 1e6,
      rssBytes: maxRSS * 1024,
      dropped: this.#transport.dropped,
      contactedAtNs: this.#contactedAtNs,
      unreadable: this.#unreadable,
    }
  }

  exchanges(): Exchanges {
    this.handle({ kind: 'tick' })
    const none = (): Collected => ({ pings: [], acks: [], departures: [], syncs: [], stalls: [] })
    const exchanges = this.#exchanges ?? none()
    this.#exchanges = none()
    const silenced = [...this.#stopping].filter((peer) => !this.#script.statusOf(peer))
    for (const peer of silenced) this.#stopping.delete(peer)
    return { ...exchanges, silenced, backlog: this.#script.backlog, atMs: nowNs() / 1e6 }
  }

  handle(input: ScriptInput): void {
    const nowMs = performance.now()
    this.#lagMs = Math.max(this.#lagMs, nowMs - this.#dueMs)
    this.#noteStall(nowMs - this.#dueMs)
    if (input.kind === 'change') {
      if (input.change === 'join' || input.change === 'resume') this.#stopping.delete(input.peer)
      else if (isPeerAddress(input.peer)) this.#stopping.add(input.peer)
    }
    for (const effect of this.#script.handle(input, nowMs)) {
      if (effect.kind === 'sync') this.#sync(effect)
      else this.#send(effect)
    }
    this.#dueMs = Math.min(this.#script.nextMs, nowMs + TICK_MS_MAX)
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.handle({ kind: 'tick' }), Math.ceil(this.#dueMs - nowMs))
  }

  /**
   * Time that this process spent on its own work, such as a state sync, does not change the kernel's stamps. A time in
   * which it did not run may have been a stall of the whole machine.
   */
  #noteStall(lagMs: number): void {
    if (this.#exchanges === undefined) return
    const { user, system } = process.cpuUsage()
    const [before, now] = [this.#lastTurn, { atMs: nowNs() / 1e6, cpuMs: (user + system) / 1000 }]
    this.#lastTurn = now
    const wasBusy = now.cpuMs - before.cpuMs > lagMs / 2
    if (lagMs > STALL_MS_MIN && !(wasBusy && this.#format.transport === 'udp'))
      this.#exchanges.stalls.push({ fromMs: before.atMs, toMs: now.atMs })
  }

  #send(envelope: Envelope): void {
    const { from, to: member, message } = envelope
    const onSent =
      message.kind === 'ping'
        ? (atMs: number) =>
            this.#exchanges?.pings.push({ member, from, sequence: message.sequence, atMs })
        : undefined
    let wireBytes = 0
    for (const bytes of this.#format.encode(envelope)) {
      this.#transport.send({ from, to: member, bytes }, wireBytes === 0 ? onSent : undefined)
      wireBytes += bytes.length + this.#transport.overheadBytes
    }
    if (this.#exchanges === undefined) return
    this.#ofPeers.count(envelope, wireBytes)
    for (const { member: peer, status } of message.broadcasts.filter(isMemberUpdate)) {
      if (status === 'dead' || status === 'left')
        this.#exchanges.departures.push({ member, peer, status })
    }
  }

  #receive({ from, to, bytes, atMs }: ReceivedDatagram): void {
    this.#contactedAtNs ??= nowNs()
    const message = this.#format.decode(bytes, from)
    if (typeof message === 'string') return void this.#countUnreadable(message)
    if (message.kind === 'ack') this.#exchanges?.acks.push({ sequence: message.sequence, atMs })
    if (this.#exchanges !== undefined)
      this.#ofMembers.count({ from, to, message }, bytes.length + this.#transport.overheadBytes)
    this.handle({ kind: 'message', from, to, message })
  }

  #sync({ from, to, isJoin }: SyncRequest): void {
    void this.#converse(this.#transport.openStream(from, to), from, isJoin, (connection) => {
      // A joiner knows only itself.
      const state = isJoin ? () => [connection.peer] : connection.state
      return this.#format.sync?.({ ...connection, state }, isJoin)
    })
  }

  /** Lets the format use a connection of this peer, and closes it. One that has just fallen silent resets it. */
  async #converse(
    socket: Socket,
    address: string,
    isJoin: boolean,
    talk: (connection: Connection) => Promise<string | undefined> | undefined,
  ): Promise<void> {
    const peer = this.#script.statusOf(address)
    if (peer === undefined) return void socket.resetAndDestroy()
    const fromMs = nowNs() / 1e6
    const merge: Connection['merge'] = (updates) => {
      this.#syncs[isJoin ? 'joins' : 'periodic']++
      this.#ofMembers.bytes.stateSyncs += socket.bytesRead
      this.#exchanges?.syncs.push({ fromMs, toMs: nowNs() / 1e6 })
      this.handle({ kind: 'state', updates })
    }
    try {
      const problem = await talk({
        socket,
        peer,
        state: () => this.#script.state(),
        merge,
      })
      if (problem !== undefined) this.#countUnreadable(problem)
      socket.resume().end()
    } catch (error) {
      // A member may close a connection at any time. Any other error is a bug, which ends this process and the run.
      const isBroken = socket.destroyed && (error instanceof StreamFailure || systemCode(error))
      if (!isBroken) throw error
    }
  }

  #countUnreadable(reason: string): void {
    this.#unreadable = { reason, ...this.#unreadable, count: (this.#unreadable?.count ?? 0) + 1 }
  }
}
