/**
 * A cluster of real protocol state machines on virtual time, with a simulated network. It is deterministic, so a failing
 * seed can be replayed. Messages are passed as objects; the wire format has its own tests.
 */
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import type { SwimOptions } from '../../agent/protocol/core.ts'
import type { ProtocolEvent } from '../../agent/protocol/event.ts'
import type { Effect, Input, TcpPingStep } from '../../agent/protocol/input.ts'
import type { Address, MemberUpdate, Message, Status } from '../../agent/protocol/message.ts'
import { configFrom } from '../../agent/protocol/presets.ts'
import { Swim } from '../../agent/protocol/swim.ts'
import { Timers } from '../../agent/protocol/timers.ts'
import { seededRandom } from '../../agent/runtime/random.ts'

export type ClusterOptions = {
  readonly seed: number
  readonly config?: ProtocolConfig
  /** The bounds of the uniformly distributed one-way delay, in milliseconds. */
  readonly delayMs?: readonly [number, number]
  /** Share of datagrams lost, 0 … 1. */
  readonly loss?: number
  /** Returns true to drop a datagram. */
  readonly cut?: (from: Address, to: Address, nowMs: number) => boolean
  /**
   * Decides the fate of a TCP ping, overriding `cut`. `rejected`: a firewall refuses TCP; `all-rejected`: and UDP too.
   * `proxied`: a proxy accepts the connection whether or not the member runs.
   */
  readonly tcpPath?: (from: Address, to: Address) => TcpPath
  /** Called for every datagram, with its arrival time, or null if it is lost. */
  readonly onDatagram?: (sent: Sent, sentMs: number, arrivesMs: number | null) => void
  /** Creates the state machines, for tests that instrument them. */
  readonly newSwim?: (options: SwimOptions) => Swim
}

export type TcpPath = 'open' | 'dropped' | 'rejected' | 'all-rejected' | 'proxied'

type Happening =
  | { readonly kind: 'wake'; readonly at: Address; readonly life: number }
  | { readonly kind: 'input'; readonly at: Address; readonly life: number; readonly input: Input }

type Node = {
  swim: Swim
  life: number
  up: boolean
  /** When it will be woken next. */
  wakeMs: number
  /** The inputs queued while the member is paused. */
  held?: Input[] | undefined
}

export type Seen = { readonly at: Address; readonly event: ProtocolEvent }
export type Sent = { readonly from: Address; readonly to: Address; readonly message: Message }

export class VirtualCluster {
  readonly events: Seen[] = []
  readonly sent: Sent[] = []
  readonly stops: { readonly at: Address; readonly why: string }[] = []
  nowMs = 1000
  readonly #nodes = new Map<Address, Node>()
  readonly #happenings = new Timers<Happening>()
  readonly #streams = new Map<number, { from: Address; life: number; tcpPing?: number }>()
  readonly #options: ClusterOptions
  readonly #random: () => number
  #stream = 0
  #lives = 0

  constructor(options: ClusterOptions) {
    this.#options = options
    this.#random = seededRandom(options.seed, 0)
  }

  /** Starts an agent. Starting the same address again restarts it with fresh state. */
  start(address: Address, seeds: readonly Address[], metadata?: string): void {
    const life = (this.#nodes.get(address)?.life ?? 0) + 1
    const newSwim = this.#options.newSwim ?? ((options) => new Swim(options))
    const swim = newSwim({
      self: address,
      seeds,
      config: this.#options.config ?? configFrom('default'),
      random: seededRandom(this.#options.seed, ++this.#lives),
      updateSizeBytes: () => 16,
      ...(metadata !== undefined && { metadata }),
    })
    this.#nodes.set(address, { swim, life, up: true, wakeMs: Number.POSITIVE_INFINITY })
    this.#feed(address, { kind: 'start' })
  }

  /** Starts `count` agents 5 ms apart, with the first as the seed of all others. Returns their addresses. */
  startMany(count: number): Address[] {
    const addresses = Array.from({ length: count }, (_, index) => `10.0.0.${index + 1}:9000`)
    const [seed = ''] = addresses
    for (const address of addresses) {
      this.start(address, address === seed ? [] : [seed])
      this.run(5)
    }
    return addresses
  }

  crash(address: Address): void {
    const node = this.#nodes.get(address)
    if (node !== undefined) node.up = false
  }

  /** Returns the function that resumes it. */
  pause(address: Address): () => void {
    const node = this.#nodes.get(address)
    if (node === undefined) throw new Error(`no agent ${address}`)
    const held: Input[] = [{ kind: 'wake' }]
    node.held = held
    return () => {
      node.held = undefined
      for (const input of held) this.#feed(address, input)
    }
  }

  tell(address: Address, input: Input): void {
    this.#feed(address, input)
  }

  swim(address: Address): Swim {
    const node = this.#nodes.get(address)
    if (node === undefined) throw new Error(`no agent ${address}`)
    return node.swim
  }

  /** The state of member `of` in the view of member `at`. */
  view(at: Address, of: Address): Status | undefined {
    return this.#member(at, of)?.status
  }

  incarnation(at: Address, of: Address): number | undefined {
    return this.#member(at, of)?.incarnation
  }

  metadata(at: Address, of: Address): string | undefined {
    return this.#member(at, of)?.metadata
  }

  /** Lets `durationMs` pass. */
  run(durationMs: number): void {
    const untilMs = this.nowMs + durationMs
    for (;;) {
      const atMs = this.#happenings.nextMs()
      if (untilMs < atMs) break
      const happening = this.#happenings.takeDue(atMs)
      if (happening === undefined) break
      this.nowMs = Math.max(this.nowMs, atMs)
      this.#happen(happening)
    }
    this.nowMs = untilMs
  }

  /** Advances the clock until `condition` holds. Returns the elapsed time, or undefined after `boundMs`. */
  runUntil(condition: () => boolean, boundMs: number): number | undefined {
    const startedMs = this.nowMs
    while (!condition()) {
      if (startedMs + boundMs <= this.nowMs) return undefined
      this.run(10)
    }
    return this.nowMs - startedMs
  }

  /** Whether every running member sees exactly the running members as alive. */
  converged(): boolean {
    const up = [...this.#nodes].filter(([, node]) => node.up).map(([address]) => address)
    return up.every((at) => {
      if (this.swim(at).totals().members.alive !== up.length) return false
      return up.every((of) => this.view(at, of) === 'alive')
    })
  }

  #member(at: Address, of: Address): MemberUpdate | undefined {
    return this.swim(at)
      .members()
      .find((member) => member.member === of)
  }

  #happen(happening: Happening): void {
    const node = this.#nodes.get(happening.at)
    if (node === undefined || !node.up || node.life !== happening.life) return
    if (happening.kind === 'input') this.#feed(happening.at, happening.input)
    else if (node.wakeMs <= this.nowMs) {
      node.wakeMs = Number.POSITIVE_INFINITY
      this.#feed(happening.at, { kind: 'wake' })
    }
  }

  #feed(at: Address, input: Input): void {
    const node = this.#nodes.get(at)
    if (node === undefined) return
    if (node.held !== undefined) {
      node.held.push(input)
      return
    }
    for (const effect of node.swim.handle(input, this.nowMs)) this.#perform(at, node, effect)
    const deadlineMs = node.swim.deadlineMs()
    if (node.wakeMs <= deadlineMs) return
    node.wakeMs = deadlineMs
    this.#happenings.schedule(deadlineMs, { kind: 'wake', at, life: node.life })
  }

  #perform(at: Address, node: Node, effect: Effect): void {
    switch (effect.kind) {
      case 'report':
        this.events.push({ at, event: effect.event })
        return
      case 'send': {
        const { to, message, sendId } = effect
        this.sent.push({ from: at, to, message })
        if (sendId !== undefined) {
          const sent: Input = { kind: 'sent', sendId, atMs: this.nowMs }
          for (const further of node.swim.handle(sent, this.nowMs)) this.#perform(at, node, further)
        }
        const isLost =
          this.#random() < (this.#options.loss ?? 0) || this.#options.cut?.(at, to, this.nowMs)
        const arrivesMs = isLost ? null : this.#deliver(to, { kind: 'datagram', from: at, message })
        this.#options.onDatagram?.({ from: at, to, message }, this.nowMs, arrivesMs)
        return
      }
      case 'exchange': {
        const { to, members } = effect
        if (this.#nodes.get(to)?.up !== true || this.#options.cut?.(at, to, this.nowMs)) {
          this.#deliver(at, { kind: 'exchange-failure', from: to, reason: 'refused' })
          return
        }
        const stream = ++this.#stream
        this.#streams.set(stream, { from: at, life: node.life })
        this.#deliver(to, { kind: 'exchange-request', stream, from: at, members })
        return
      }
      case 'exchange-reply': {
        const asker = this.#streams.get(effect.stream)
        if (asker === undefined) return
        this.#streams.delete(effect.stream)
        const { members } = effect
        const id = asker.tcpPing
        this.#deliver(
          asker.from,
          id === undefined
            ? { kind: 'exchange-answer', from: at, members }
            : { kind: 'tcp-ping-answer', id, from: at, members },
        )
        return
      }
      case 'tcp-ping':
        this.#tcpPing(at, node, effect)
        return
      case 'stop':
        node.up = false
        this.stops.push({ at, why: effect.why })
    }
  }

  #tcpPing(at: Address, node: Node, effect: Extract<Effect, { kind: 'tcp-ping' }>): void {
    const { id, to, members, checksUdpPort } = effect
    const { cut, tcpPath, loss = 0 } = this.#options
    const isCut = cut?.(at, to, this.nowMs) || cut?.(to, at, this.nowMs)
    const path = tcpPath?.(at, to) ?? (isCut ? 'dropped' : 'open')
    const survives = (packets: number) => this.#random() < (1 - loss) ** packets
    if (path === 'dropped' || !survives(2)) return
    const isUp = this.#nodes.get(to)?.up === true
    const step = (step: TcpPingStep) => this.#deliver(at, { kind: 'tcp-ping-step', id, step })
    if (path === 'proxied' || (path === 'open' && isUp)) {
      step('connected')
      if (!isUp || !survives(4)) return
      this.#streams.set(++this.#stream, { from: at, life: node.life, tcpPing: id })
      this.#deliver(to, { kind: 'exchange-request', stream: this.#stream, from: at, members })
      return
    }
    const isClosed = checksUdpPort && (!isUp || path === 'all-rejected') && survives(2)
    step(isClosed ? 'port-closed' : 'refused')
  }

  /** Schedules the delivery and returns its time, or null if no agent was ever started at that address. */
  #deliver(to: Address, input: Input): number | null {
    const node = this.#nodes.get(to)
    if (node === undefined) return null
    const [least, most] = this.#options.delayMs ?? [0.05, 0.5]
    const atMs = this.nowMs + least + this.#random() * (most - least)
    this.#happenings.schedule(atMs, { kind: 'input', at: to, life: node.life, input })
    return atMs
  }
}
