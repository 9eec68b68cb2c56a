/**
 * A simulated cluster of our agents. It runs the real protocol code on virtual time, with the same network conditions
 * as the virtual switch. The same seed gives the same run.
 */

import { exerciseMetadata } from '../../../../agent/process/exercise.ts'
import type { ProtocolConfig } from '../../../../agent/protocol/config.ts'
import type { Input } from '../../../../agent/protocol/input.ts'
import { LIMITS } from '../../../../agent/protocol/limits.ts'
import { Roster } from '../../../../agent/protocol/roster.ts'
import { seededRandom } from '../../../../agent/runtime/random.ts'
import { tuneHeapForSimulation } from '../../../machine/collect-garbage.ts'
import { refuse } from '../../../machine/option.ts'
import { NEVER } from '../../../machine/wait.ts'
import type { Conditions } from '../../../network/conditions/conditions.ts'
import type { Disturbance } from '../../../network/virtual-network.ts'
import type { Cluster, JoinOptions, MemberLife } from '../../members/cluster.ts'
import { MemberNames } from '../../members/member-names.ts'
import type { ReceivedEvent } from '../../members/member-rows.ts'
import type { PeerView } from '../../members/reported-views.ts'
import { MemberViews } from '../../members/views.ts'
import type { SimulatedProcess, SimulationObserver } from '../simulated-process.ts'
import { Alarms } from './alarms.ts'
import { type ExternalEffect, PLAIN_BYTES, SimulatedMember } from './simulated-member.ts'
import { REFUSED, SimulatedNetwork } from './simulated-network.ts'
import { SimulatedTcpPings } from './simulated-tcp-pings.ts'
import { TrafficTable } from './traffic-table.ts'
import { VirtualTime } from './virtual-time.ts'

export type SimulationOptions = {
  readonly nodes: number
  readonly protocol: ProtocolConfig
  readonly seed: number
  /** Virtual time runs no faster than real time. */
  readonly isPaced?: boolean
}

/** Receives the members' events, as if they had printed them. */
export type MemberEventListener = (process: SimulatedProcess, event: ReceivedEvent) => void

const PORT = 9000
/** A paced simulation is watched live, so its members report after every cycle. */
const [CYCLES_PER_REPORT, CYCLES_PER_REPORT_WATCHED] = [64, 1]
const SEEDS_MAX = 3
/** The time that a process takes to restart. */
const START_MS = 200
/**
 * The longest transit time for which a packet may skip the event queue. This shortcut decides the packet's outcome at
 * send time and ignores any change before its arrival, so the time must be short.
 */
const SHORTCUT_MS_MAX = 10
/** How far one member's virtual time may run ahead of the others. Interruptions are handled only between such steps. */
const AHEAD_MS_MAX = 10_000
const WAKE: Input = { kind: 'wake' }

export class SimulatedCluster implements Cluster {
  readonly views = new MemberViews()
  readonly lives: MemberLife[] = []
  readonly pids: readonly number[] = []
  readonly #options: SimulationOptions
  readonly #listener: MemberEventListener
  readonly #onExit: SimulationObserver['ended']
  readonly #time: VirtualTime
  /** The latest process at each address, in the order in which the addresses were first used. */
  readonly #members = new Map<string, SimulatedMember>()
  /** Every simulated process, indexed by its `number`. The entry is undefined once the process has ended. */
  readonly #lives: (SimulatedMember | undefined)[] = []
  readonly #names = new MemberNames()
  readonly #alarms = new Alarms()
  readonly #network: SimulatedNetwork
  readonly #tcpPings: SimulatedTcpPings
  readonly #traffic = new TrafficTable(PLAIN_BYTES)
  /** The number of members that have updates to gossip, have not joined yet, or are paused. */
  #busyCount = 0
  /** The latest time to which any member has run ahead. */
  #furthestMs = 0

  /** The members start as a converged cluster. */
  constructor(
    options: SimulationOptions,
    listener: MemberEventListener,
    onExit?: SimulationObserver['ended'],
  ) {
    tuneHeapForSimulation()
    this.#options = options
    this.#listener = listener
    this.#onExit = onExit
    const source = {
      nextMs: () => Math.min(this.#alarms.nextMs(), this.#network.nextMs()),
      processNext: (nowMs: number, freeUntilMs: number) => this.#processNext(nowMs, freeUntilMs),
    }
    this.#time = new VirtualTime(source, options.isPaced)
    this.#network = new SimulatedNetwork(options.seed, this.#members)
    this.#tcpPings = new SimulatedTcpPings(this.#network)
    const addresses = Array.from({ length: options.nodes }, (_, at) => addressOf(at + 1))
    this.views.begin(addresses, 0)
    const roster = new Roster(addresses)
    for (const address of addresses) this.#start(address, roster)
  }

  get addresses(): readonly string[] {
    return [...this.#members.keys()]
  }

  get running(): readonly string[] {
    return [...this.#members]
      .filter(([, simulated]) => simulated.isRunning)
      .map(([address]) => address)
  }

  viewOf(member: string): readonly PeerView[] {
    return this.views.peersOf(this.#member(member).address)
  }

  nowNs(): number {
    return Math.round(this.#time.nowMs * 1e6)
  }

  async wait(durationMs: number, signal: AbortSignal): Promise<void> {
    await this.#time.wait(durationMs, signal)
    // After an interruption some members may be ahead. The others catch up before the caller acts on the cluster.
    if (signal.aborted) await this.#time.wait(this.#furthestMs - this.#time.nowMs, NEVER)
  }

  until(condition: () => boolean, timeoutMs: number, signal: AbortSignal): Promise<boolean> {
    return this.#time.until(condition, timeoutMs, signal)
  }

  async report(
    _timeoutMs: number,
    _signal: AbortSignal,
    members = this.running,
  ): Promise<readonly string[]> {
    const reporters = members.map((member) => this.#member(member))
    const silent = reporters.filter(({ process }) => process.condition === 'paused')
    for (const simulated of reporters)
      if (!silent.includes(simulated)) simulated.report(this.#time.nowMs)
    return silent.map(({ address }) => address)
  }

  publish(member: string, metadata: string): boolean {
    this.tell(member, { kind: 'set-metadata', metadata })
    return this.#member(member).isRunning
  }

  exercise(member: string, seed: number): boolean {
    return this.publish(member, exerciseMetadata(seed))
  }

  async kill(member: string): Promise<number> {
    this.#end(this.#member(member), 'killed')
    return this.nowNs()
  }

  async leave(member: string): Promise<number> {
    const simulated = this.#member(member)
    const requestedAtNs = this.nowNs()
    // A paused member could not leave, and nothing else may resume it later.
    this.resume(member)
    this.#feed(simulated, { kind: 'leave' })
    await this.#time.until(() => !simulated.isRunning, Number.POSITIVE_INFINITY, NEVER)
    return requestedAtNs
  }

  replace(member: string, seeds?: readonly string[]): Promise<void> {
    this.#names.renew(member)
    return this.restart(member, undefined, seeds)
  }

  async restart(member: string, _overrides?: unknown, seeds?: readonly string[]): Promise<void> {
    if (this.#member(member).isRunning) refuse(`${member} is already running`)
    await this.#time.wait(START_MS, NEVER)
    this.#start(member, undefined, seeds)
  }

  async join({ seeds, movedFrom, onStart }: JoinOptions = {}): Promise<string> {
    const address = addressOf(this.#members.size + 1)
    if (movedFrom !== undefined) this.#names.move(movedFrom, address)
    onStart?.(address)
    this.#start(address, undefined, seeds)
    return address
  }

  pause(member: string): void {
    const simulated = this.#member(member)
    simulated.process.condition = 'paused'
    simulated.held = []
    this.#setBusy(simulated, true)
  }

  resume(member: string): void {
    const simulated = this.#member(member)
    if (simulated.process.condition !== 'paused') return
    simulated.process.condition = 'running'
    const { held = [] } = simulated
    simulated.held = undefined
    // Overdue timers fire before buffered packets are read, as in a real process that resumes.
    for (const input of [WAKE, ...held]) this.#feed(simulated, input)
  }

  async disturb(conditions: Conditions): Promise<Disturbance> {
    const id = this.#network.begin(conditions, this.#time.nowMs)
    return {
      atNs: this.nowNs(),
      counts: async () => this.#network.conditions.counts(id),
      end: async () => {
        this.#network.conditions.end(id, this.#time.nowMs)
        return this.nowNs()
      },
    }
  }

  /** Delivers an input from outside the cluster to a member. */
  tell(member: string, input: Input): void {
    this.#feed(this.#member(member), input)
  }

  async stop(): Promise<void> {
    for (const member of this.#members.values()) {
      if (member.isRunning) this.#end(member, 'stopped')
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
  }

  /** Starts a member. With a `roster` it already knows the other members; without one it has to join. */
  #start(address: string, roster?: Roster, seeds?: readonly string[]): void {
    const { protocol, seed } = this.#options
    const number = this.#lives.length
    const member = new SimulatedMember(
      {
        address,
        number,
        startedAtNs: this.nowNs(),
        roster,
        protocol,
        cyclesPerReport: this.#options.isPaced ? CYCLES_PER_REPORT_WATCHED : CYCLES_PER_REPORT,
        seeds:
          seeds ??
          roster?.members.slice(0, SEEDS_MAX).map((simulated) => simulated.address) ??
          this.running.slice(-SEEDS_MAX),
        random: seededRandom(seed, number + 1),
        traffic: this.#traffic,
        // The agent's usual limit on members may be too low for a large simulated cluster.
        membersMax: Math.max(LIMITS.members, 2 * this.#options.nodes),
        applyEffect: this.#applyEffect.bind(this),
        foresee: (prober, target, nowMs, untilMs) => this.#foresee(prober, target, nowMs, untilMs),
      },
      (event) => {
        if (event.event === 'member') this.#takeView(event)
        this.#listener(member.process, event)
        this.#time.changed()
      },
    )
    this.#members.set(address, member)
    this.#lives.push(member)
    const name = this.#names.at(address)
    this.lives.push({ member: address, name, startedAtNs: this.nowNs(), process: member.process })
    if (roster === undefined) this.views.add(address, this.nowNs())
    member.emitReady(this.#time.nowMs)
    this.#feed(member, { kind: 'start' })
  }

  #end(member: SimulatedMember, condition: 'killed' | 'stopped'): void {
    if (condition === 'stopped') member.report(this.#time.nowMs)
    member.end(condition, this.nowNs())
    this.#setBusy(member, false)
    this.#alarms.set(member.number, Number.POSITIVE_INFINITY)
    this.#lives[member.number] = undefined
    this.views.forget(member.address, this.nowNs())
    this.#time.changed()
  }

  #takeView(event: Extract<ReceivedEvent, { event: 'member' }>): void {
    this.views.take(event)
    const member = this.#members.get(event.peer)
    if (member !== undefined) member.isDisputed = true
  }

  #processNext(nowMs: number, freeUntilMs: number): void {
    if (this.#alarms.nextMs() <= nowMs) {
      const member = this.#lives[this.#alarms.take() as number] as SimulatedMember
      this.#feed(member, WAKE)
      // While nothing can interfere, the member runs ahead on its own, which keeps its state in the CPU's cache.
      const untilMs = Math.min(freeUntilMs, nowMs + AHEAD_MS_MAX)
      for (let atMs = member.deadlineMs; atMs < untilMs && this.#isCalm();) {
        this.#furthestMs = Math.max(this.#furthestMs, atMs)
        this.#feed(member, WAKE, atMs)
        atMs = member.deadlineMs
      }
      return
    }
    const packet = this.#network.takeDue(nowMs)
    if (packet === undefined) return
    const { to, input, sizeBytes } = packet
    if (input.kind === 'datagram') {
      this.#traffic.received(to.number, input.message.kind, sizeBytes)
    }
    this.#feed(to, input)
  }

  /**
   * Whether no member is gossiping, all views are correct and the network is idle. Members can then be simulated
   * independently of each other.
   */
  #isCalm(): boolean {
    return this.#busyCount === 0 && this.views.isTrue && this.#network.isCalm
  }

  #feed(member: SimulatedMember, input: Input, nowMs = this.#time.nowMs): void {
    if (!member.isRunning) return
    if (member.held !== undefined) {
      if (input.kind !== 'wake') member.held.push(input)
      return
    }
    member.feed(input, nowMs)
    if (!member.isRunning) return
    this.#setBusy(member, !member.isQuiet)
    this.#alarms.set(member.number, member.deadlineMs)
  }

  #setBusy(member: SimulatedMember, isBusy: boolean): void {
    if (member.isBusy === isBusy) return
    member.isBusy = isBusy
    this.#busyCount += isBusy ? 1 : -1
  }

  #applyEffect(
    member: SimulatedMember,
    effect: ExternalEffect,
    sizeBytes: number,
    nowMs: number,
  ): void {
    const from = member.address
    switch (effect.kind) {
      case 'send': {
        const to = this.#members.get(effect.to)
        // A packet to a stopped member matters only if `hold` or `replay` can deliver it to a later process at this
        // address.
        if (to === undefined || !(to.isRunning || this.#network.conditions.isKeeping)) return
        const { message } = effect
        if (message.kind === 'gossip' && to.alreadyKnows(message.updates, member)) {
          const copies = this.#network.arrivals(member, to, nowMs, SHORTCUT_MS_MAX)
          for (let copy = 0; copy < (copies ?? 0); copy++) {
            this.#traffic.received(to.number, 'gossip', sizeBytes)
          }
          // Most gossip repeats updates that the receiver already has, so it is counted but not delivered.
          if (copies !== undefined) return
        }
        const input = { kind: 'datagram', from, message } as const
        this.#network.send(member, { to, input, sizeBytes }, nowMs)
        return
      }
      case 'exchange': {
        // A stream is identified by the `number` of the member that opened it.
        const request = {
          ...effect,
          kind: 'exchange-request',
          stream: member.number,
          from,
        } as const
        this.#stream(member, effect.to, this.#members.get(effect.to), request, nowMs)
        return
      }
      case 'tcp-ping':
        this.#tcpPings.send(member, this.#members.get(effect.to), effect, nowMs)
        return
      case 'exchange-reply': {
        if (this.#tcpPings.reply(member, effect, nowMs)) return
        const initiator = this.#lives[effect.stream]
        if (initiator === undefined) return
        const answer = { ...effect, kind: 'exchange-answer', from } as const
        this.#stream(member, initiator.address, initiator, answer, nowMs)
        return
      }
      case 'stop':
        this.#end(member, 'stopped')
        if (effect.why === 'left') return
        member.process.die(
          { code: 1, signal: undefined, lastLines: ['gave up joining: no seed answered'] },
          this.nowNs(),
        )
        this.#onExit?.(member.process)
    }
  }

  /**
   * A shortcut for the common case in which a ping would not change its target's state. Returns the ack's arrival time
   * without running the target's protocol code. Undefined if the ping has to be simulated in full.
   */
  #foresee(
    prober: SimulatedMember,
    address: string,
    nowMs: number,
    untilMs: number,
  ): number | undefined {
    const target = this.#members.get(address)
    if (target?.isUnaffectedByPing(prober) !== true) return undefined
    const atMs = this.#network.answerMs(prober, target, nowMs)
    if (atMs === undefined || Math.min(untilMs, nowMs + SHORTCUT_MS_MAX) <= atMs) return undefined
    this.#traffic.answered(prober.number, target.number)
    return atMs
  }

  #stream(
    from: SimulatedMember,
    address: string,
    to: SimulatedMember | undefined,
    input: Input,
    nowMs: number,
  ): void {
    if (!this.#isCalm())
      this.#network.stream(from, address, to && { to, input, sizeBytes: 0 }, nowMs)
    else if (to?.isRunning) this.#feed(to, input, nowMs)
    else this.#feed(from, { kind: 'exchange-failure', from: address, reason: REFUSED }, nowMs)
  }

  #member(address: string): SimulatedMember {
    return this.#members.get(address) ?? refuse(`there is no member ${address}`)
  }
}

function addressOf(number: number): string {
  return `10.${number >> 16}.${(number >> 8) & 255}.${number & 255}:${PORT}`
}
