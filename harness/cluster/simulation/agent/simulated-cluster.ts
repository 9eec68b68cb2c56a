/**
 * A cluster that exists only here: the protocol that real agents run, on virtual time, with the network conditions
 * that a virtual network has. The same seed makes the same run.
 */

import type { ProtocolConfig } from '../../../../agent/protocol/config.ts'
import type { Input } from '../../../../agent/protocol/input.ts'
import { LIMITS } from '../../../../agent/protocol/limits.ts'
import { Roster } from '../../../../agent/protocol/roster.ts'
import { seededRandom } from '../../../../agent/runtime/random.ts'
import { expectShortLives } from '../../../machine/collect-garbage.ts'
import { UserError } from '../../../machine/errors.ts'
import type { Conditions } from '../../../network/conditions/conditions.ts'
import type { Disturbance } from '../../../network/virtual-network.ts'
import type { Cluster, JoinOptions, MemberLife } from '../../members/cluster.ts'
import { MemberNames } from '../../members/member-names.ts'
import type { HeardEvent } from '../../members/member-rows.ts'
import type { PeerView } from '../../members/reported-views.ts'
import { MemberViews } from '../../members/views.ts'
import { Alarms } from './alarms.ts'
import { type Deed, PLAIN_BYTES, SimulatedMember } from './simulated-member.ts'
import { REFUSED, SimulatedNetwork } from './simulated-network.ts'
import { SimulatedTcpPings } from './simulated-tcp-pings.ts'
import { TrafficTable } from './traffic-table.ts'
import { VirtualTime } from './virtual-time.ts'

export type SimulationOptions = {
  readonly nodes: number
  readonly protocol: ProtocolConfig
  readonly seed: number
  /** Time is no faster here than outside. */
  readonly isPaced?: boolean
}

/** Hears what members say, as if they had written it. */
export type Heard = (process: SimulatedMember['process'], event: HeardEvent) => void

const PORT = 9000
/** Whoever watches wants to know at once. */
const [CYCLES_PER_REPORT, CYCLES_PER_REPORT_WATCHED] = [64, 1]
const SEEDS_MAX = 3
/** What a process takes until it is there again. */
const START_MS = 200
/** Nobody looks what happens to members before a packet comes that is settled when it is sent: so it may not take long. */
const FORESEEN_MS_MAX = 10
/** How far a member may be ahead of others. Those who want to interrupt have their turn in between. */
const AHEAD_MS_MAX = 10_000
const WAKE: Input = { kind: 'wake' }
const NEVER = new AbortController().signal

export class SimulatedCluster implements Cluster {
  readonly views = new MemberViews()
  readonly lives: MemberLife[] = []
  readonly pids: readonly number[] = []
  readonly #options: SimulationOptions
  readonly #heard: Heard
  readonly #time: VirtualTime
  /** The newest life of each member, in the order of their start. */
  readonly #members = new Map<string, SimulatedMember>()
  /** All lives, by their numbers; undefined when they are over. */
  readonly #lives: (SimulatedMember | undefined)[] = []
  readonly #names = new MemberNames()
  readonly #alarms = new Alarms()
  readonly #network: SimulatedNetwork
  readonly #tcpPings: SimulatedTcpPings
  readonly #traffic = new TrafficTable(PLAIN_BYTES)
  /** How many have something to tell, have not joined yet, or are paused. */
  #restless = 0
  readonly #cyclesPerReport: number
  /** How far members have gone on by themselves. */
  #furthestMs = 0

  /** Its members know each other from the start. */
  constructor(options: SimulationOptions, heard: Heard) {
    expectShortLives()
    this.#options = options
    this.#heard = heard
    this.#cyclesPerReport = options.isPaced ? CYCLES_PER_REPORT_WATCHED : CYCLES_PER_REPORT
    const world = {
      nextMs: () => Math.min(this.#alarms.nextMs(), this.#network.nextMs()),
      happen: (nowMs: number, freeUntilMs: number) => this.#happen(nowMs, freeUntilMs),
    }
    this.#time = new VirtualTime(world, options.isPaced)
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
    return [...this.#members].filter(([, one]) => one.isRunning).map(([address]) => address)
  }

  get convergedAtNs(): number | undefined {
    return this.views.agreedSinceNs
  }

  viewOf(member: string): readonly PeerView[] {
    return this.views.peersOf(this.#member(member).address)
  }

  nowNs(): number {
    return Math.round(this.#time.nowMs * 1e6)
  }

  async wait(durationMs: number, signal: AbortSignal): Promise<void> {
    await this.#time.wait(durationMs, signal)
    // Whoever interrupts finds members that are ahead: the others follow, before anything is done to them.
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
    const asked = members.map((member) => this.#member(member))
    const silent = asked.filter(({ process }) => process.condition === 'paused')
    for (const one of asked) if (!silent.includes(one)) one.report(this.#time.nowMs)
    return silent.map(({ address }) => address)
  }

  async kill(member: string): Promise<number> {
    this.#end(this.#member(member), 'killed')
    return this.nowNs()
  }

  async leave(member: string): Promise<number> {
    const one = this.#member(member)
    const toldAtNs = this.nowNs()
    // Nobody else may wake it up any more.
    this.resume(member)
    this.#feed(one, { kind: 'leave' })
    await this.#time.until(() => !one.isRunning, Number.POSITIVE_INFINITY, NEVER)
    return toldAtNs
  }

  restart(member: string): Promise<void> {
    return this.#restart(member)
  }

  replace(member: string, seeds?: readonly string[]): Promise<void> {
    this.#names.renew(member)
    return this.#restart(member, seeds)
  }

  async #restart(member: string, seeds?: readonly string[]): Promise<void> {
    if (this.#member(member).isRunning) {
      throw new UserError(`${member} is already running`, { exitCode: 2 })
    }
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
    const one = this.#member(member)
    one.process.condition = 'paused'
    one.held = []
    this.#setRestless(one, true)
  }

  resume(member: string): void {
    const one = this.#member(member)
    if (one.process.condition !== 'paused') return
    one.process.condition = 'running'
    const { held = [] } = one
    one.held = undefined
    // What was due meanwhile comes first, as for a process that goes on.
    for (const input of [WAKE, ...held]) this.#feed(one, input)
  }

  async disturb(conditions: Conditions): Promise<Disturbance> {
    const id = this.#network.begin(conditions, this.#time.nowMs)
    return {
      atNs: this.nowNs(),
      counts: async () => this.#network.counts(id),
      end: async () => {
        this.#network.end(id, this.#time.nowMs)
        return this.nowNs()
      },
    }
  }

  /** Something reaches a member that no member here has said. */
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

  /** Starts a member that has to join, or, with a roster, knows the others. */
  #start(address: string, roster?: Roster, seeds?: readonly string[]): void {
    const { protocol, seed } = this.#options
    const number = this.#lives.length
    const member = new SimulatedMember(
      {
        address,
        number,
        roster,
        protocol,
        cyclesPerReport: this.#cyclesPerReport,
        seeds:
          seeds ??
          roster?.members.slice(0, SEEDS_MAX).map((one) => one.address) ??
          this.running.slice(-SEEDS_MAX),
        random: seededRandom(seed, number + 1),
        traffic: this.#traffic,
        // As many as an agent takes in may be too few for a member that joins a large cluster.
        membersMax: Math.max(LIMITS.members, 2 * this.#options.nodes),
        carryOut: (from, deed, sizeBytes, nowMs) => this.#carryOut(from, deed, sizeBytes, nowMs),
        foresee: (prober, target, nowMs, untilMs) => this.#foresee(prober, target, nowMs, untilMs),
      },
      (event) => {
        if (event.event === 'member') this.#takeView(event)
        this.#heard(member.process, event)
        this.#time.changed()
      },
    )
    this.#members.set(address, member)
    this.#lives.push(member)
    const name = this.#names.at(address)
    this.lives.push({ member: address, name, startedAtNs: this.nowNs(), process: member.process })
    if (roster === undefined) this.views.add(address, this.nowNs())
    member.introduce(this.#time.nowMs)
    this.#feed(member, { kind: 'start' })
  }

  #end(member: SimulatedMember, condition: 'killed' | 'stopped'): void {
    if (condition === 'stopped') member.report(this.#time.nowMs)
    member.end(condition, this.nowNs())
    this.#setRestless(member, false)
    this.#alarms.set(member.number, Number.POSITIVE_INFINITY)
    this.#lives[member.number] = undefined
    this.views.forget(member.address, this.nowNs())
    this.#time.changed()
  }

  #takeView(event: Extract<HeardEvent, { event: 'member' }>): void {
    this.views.take(event)
    const member = this.#members.get(event.peer)
    if (member !== undefined) member.isDisputed = true
  }

  #happen(nowMs: number, freeUntilMs: number): void {
    if (this.#alarms.nextMs() <= nowMs) {
      const member = this.#lives[this.#alarms.take() as number] as SimulatedMember
      this.#feed(member, WAKE)
      // As long as nothing can come between, it goes on: all that it needs is at hand now.
      const untilMs = Math.min(freeUntilMs, nowMs + AHEAD_MS_MAX)
      for (let atMs = member.deadlineMs; atMs < untilMs && this.#isCalm(); ) {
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

  /** Whether nobody has anything to tell, and all is as all think: then each can go on without the others. */
  #isCalm(): boolean {
    return this.#restless === 0 && this.views.isTrue && this.#network.isCalm
  }

  #feed(member: SimulatedMember, input: Input, nowMs = this.#time.nowMs): void {
    if (!member.isRunning) return
    if (member.held !== undefined) {
      if (input.kind !== 'wake') member.held.push(input)
      return
    }
    member.feed(input, nowMs)
    if (!member.isRunning) return
    this.#setRestless(member, !member.isQuiet)
    this.#alarms.set(member.number, member.deadlineMs)
  }

  #setRestless(member: SimulatedMember, isRestless: boolean): void {
    if (member.isRestless === isRestless) return
    member.isRestless = isRestless
    this.#restless += isRestless ? 1 : -1
  }

  #carryOut(member: SimulatedMember, deed: Deed, sizeBytes: number, nowMs: number): void {
    const from = member.address
    switch (deed.kind) {
      case 'send': {
        const to = this.#members.get(deed.to)
        // Only a packet that is kept can reach the next process at this address.
        if (to === undefined || !(to.isRunning || this.#network.isKeeping)) return
        const { message } = deed
        if (message.kind === 'gossip' && to.hasHeard(message.updates, member)) {
          const times = this.#network.arrivals(member, to, nowMs, FORESEEN_MS_MAX)
          for (let time = 0; time < (times ?? 0); time++) {
            this.#traffic.received(to.number, 'gossip', sizeBytes)
          }
          // Most news has long come by another way, and nobody has to be woken for it.
          if (times !== undefined) return
        }
        const input = { kind: 'datagram', from, message } as const
        this.#network.send(member, { to, input, sizeBytes }, nowMs)
        return
      }
      case 'exchange': {
        // A stream goes by who has opened it, in that life.
        const request = { ...deed, kind: 'exchange-request', stream: member.number, from } as const
        this.#stream(member, deed.to, this.#members.get(deed.to), request, nowMs)
        return
      }
      case 'tcp-ping':
        this.#tcpPings.send(member, this.#members.get(deed.to), deed, nowMs)
        return
      case 'exchange-reply': {
        if (this.#tcpPings.reply(member, deed, nowMs)) return
        const asker = this.#lives[deed.stream]
        if (asker === undefined) return
        const answer = { ...deed, kind: 'exchange-answer', from } as const
        this.#stream(member, asker.address, asker, answer, nowMs)
        return
      }
      case 'stop':
        this.#end(member, 'stopped')
    }
  }

  /** Most pings make no difference to those who answer them, and nobody has to be woken for these. */
  #foresee(
    prober: SimulatedMember,
    address: string,
    nowMs: number,
    untilMs: number,
  ): number | undefined {
    const target = this.#members.get(address)
    if (target?.takesPlainly(prober) !== true) return undefined
    const atMs = this.#network.answerMs(prober, target, nowMs)
    if (atMs === undefined || Math.min(untilMs, nowMs + FORESEEN_MS_MAX) <= atMs) return undefined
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
    const member = this.#members.get(address)
    if (member === undefined) throw new UserError(`there is no member ${address}`, { exitCode: 2 })
    return member
  }
}

function addressOf(number: number): string {
  return `10.${number >> 16}.${(number >> 8) & 255}.${number & 255}:${PORT}`
}
