/** A member program: our own protocol, which speaks the contract on stdout and JSON on the network. */
import { type AgentCommand, CONTRACT_VERSION } from '../../../agent/contract.ts'
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import type { Effect, Input } from '../../../agent/protocol/input.ts'
import type { MemberUpdate } from '../../../agent/protocol/message.ts'
import { Swim } from '../../../agent/protocol/swim.ts'
import { ContractLines } from '../../../agent/runtime/contract-lines.ts'
import { seededRandom } from '../../../agent/runtime/random.ts'
import { updateSizeBytes } from '../../../agent/wire/update-codec.ts'
import { isPeerAddress } from '../../../harness/network/lan.ts'
import type { Timer } from './clock.ts'
import type { Network, Packet } from './network.ts'
import type { Line, VirtualProcess } from './process.ts'

/** One side of a state sync. */
export type Sync = { readonly isReply: boolean; readonly members: readonly MemberUpdate[] }

const INSTRUCTIONS = { perPacket: 50_000, perByte: 100 }
const REPLY_MS = 0.05
const NO_TELEMETRY = { spansStarted: 0, spansExported: 0, spansDropped: 0, eventsDropped: 0 }
const NO_MESSAGES = { sent: {}, received: {}, malformed: {}, sendErrors: {} }

export class Member {
  readonly address: string
  readonly process: VirtualProcess
  readonly network: Network
  /** Multiplies the instructions and the time that a packet takes. */
  costFactor = 1
  /** Which events it prints. */
  admits: (line: Line) => boolean = () => true
  /** Whether it leaves and shuts down when it is told to. */
  stops = true
  readonly #swim: Swim
  readonly #lines: ContractLines
  /** The peers that have started a state sync, by the number of its stream. */
  readonly #syncs: string[] = []
  #alarm: Timer | undefined
  #hasSynced = false

  /** The program takes the flags of our agent. */
  constructor(process: VirtualProcess, network: Network, seed: number) {
    const address = process.option('--bind') ?? ''
    const config: ProtocolConfig = JSON.parse(process.option('--config') ?? '')
    this.address = address
    this.process = process
    this.network = network
    this.#lines = new ContractLines(address)
    this.#swim = new Swim({
      self: address,
      seeds: process.words.filter((_, index) => process.words[index - 1] === '--join'),
      config,
      random: seededRandom(seed, 0),
      updateSizeBytes: (update) => updateSizeBytes(update, address),
    })
  }

  get livingPeers(): string[] {
    const [, ...peers] = this.#swim.members()
    return peers.filter(({ status }) => status === 'alive').map(({ member }) => member)
  }

  report(line: Line | undefined): void {
    if (line === undefined || !this.admits(line)) return
    this.process.print(this.network.distort(line, this.address))
  }

  start(): void {
    const { process } = this
    this.network.listeners.set(this.address, { process, receive: (one) => this.#receive(one) })
    process.onLine = (line) => this.#obey(JSON.parse(line))
    process.onInputEnd = () => this.#obey({ command: 'shutdown' })
    // A cost run publishes bursts, and metadata would deliver only the last update of each.
    const updates = process.environment['SWIMBENCH_COST'] ? undefined : 'latest'
    process.print({ event: 'ready', contract: CONTRACT_VERSION, updates })
    this.#feed({ kind: 'start' })
  }

  #obey(command: AgentCommand): void {
    if (!this.stops && (command.command === 'leave' || command.command === 'shutdown')) return
    if (command.command === 'leave') this.#feed({ kind: 'leave' })
    if (command.command === 'publish')
      this.#feed({ kind: 'set-metadata', metadata: command.payload })
    if (command.command === 'report' || command.command === 'shutdown') this.#reportTotals()
    if (command.command === 'shutdown') this.process.exit(0)
  }

  #reportTotals(): void {
    const swim = this.#swim
    const totals = { ...swim.totals(), counters: swim.counters, messages: NO_MESSAGES }
    this.report(this.#lines.stats(performance.now(), totals, { telemetry: NO_TELEMETRY }))
  }

  #receive({ from, protocol, text }: Packet): void {
    const { perPacket, perByte } = INSTRUCTIONS
    this.process.used.instructions += this.costFactor * (perPacket + perByte * text.length)
    if (protocol === 'udp') {
      this.#feed({ kind: 'datagram', from, message: JSON.parse(text) })
      return
    }
    const { isReply, members }: Sync = JSON.parse(text)
    this.#hasSynced = true
    if (isReply) this.#feed({ kind: 'exchange-answer', from, members })
    else this.#feed({ kind: 'exchange-request', stream: this.#syncs.push(from) - 1, from, members })
  }

  #feed(input: Input): void {
    const nowMs = performance.now()
    for (const effect of this.#swim.handle(input, nowMs)) this.#apply(effect, nowMs)
    const dueMs = this.#swim.deadlineMs()
    if (input.kind !== 'wake' && this.#alarm?.dueMs === dueMs) return
    this.#alarm?.[Symbol.dispose]()
    if (Number.isFinite(dueMs))
      this.#alarm = this.process.after(dueMs - nowMs, () => this.#feed({ kind: 'wake' }))
  }

  #apply(effect: Effect, nowMs: number): void {
    if (effect.kind === 'send') {
      const { to, message, sendId } = effect
      this.#send(to, 'udp', message)
      if (sendId !== undefined) this.#feed({ kind: 'sent', sendId, atMs: nowMs })
    } else if (effect.kind === 'exchange' && this.#hasSynced && isPeerAddress(effect.to)) {
      // A state sync that the member starts by itself would spoil a phase of a cost run.
      this.#feed({ kind: 'exchange-failure', from: effect.to, reason: 'skipped' })
    } else if (effect.kind === 'exchange' || effect.kind === 'exchange-reply') {
      const isReply = effect.kind === 'exchange-reply'
      const sync: Sync = { isReply, members: effect.members }
      this.#send(isReply ? (this.#syncs[effect.stream] ?? '') : effect.to, 'tcp', sync)
    } else if (effect.kind === 'report') {
      const { event } = effect
      this.report(event.kind === 'probe-cycle' ? this.#lines.probe(event) : this.#lines.take(event))
      if (event.kind === 'member') this.report(this.#lines.update(event))
    } else if (effect.kind === 'stop') {
      if (effect.why === 'left') this.process.exit(0)
      else this.process.fail('gave up joining: no seed answered')
    }
  }

  #send(to: string, protocol: Packet['protocol'], content: object): void {
    const packet = { from: this.address, to, protocol, text: JSON.stringify(content) }
    this.network.send(this.process, packet, this.costFactor * REPLY_MS)
  }
}
