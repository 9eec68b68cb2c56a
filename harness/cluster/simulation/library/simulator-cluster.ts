/** A cluster whose members are a library's own code in a simulator process. They know each other from the start. */
import { z } from 'zod'
import type { AgentEvent, MemberLine } from '../../../../agent/contract.ts'
import { type MemberTraffic, memberTraffic } from '../../../../analysis/records/traffic.ts'
import { interrupted } from '../../../machine/errors.ts'
import { refuse } from '../../../machine/option.ts'
import { onAbort } from '../../../machine/wait.ts'
import type { Conditions, Members } from '../../../network/conditions/conditions.ts'
import type { Disturbance } from '../../../network/virtual-network.ts'
import type { Features } from '../../../subjects/adapter.ts'
import type { MemberOverrides, MemberProgram } from '../../../subjects/implementation.ts'
import type { Cluster, JoinOptions, MemberLife } from '../../members/cluster.ts'
import { Incarnations } from '../../members/incarnations.ts'
import { MemberNames } from '../../members/member-names.ts'
import type { PeerView } from '../../members/reported-views.ts'
import { MemberViews } from '../../members/views.ts'
import { SimulatedProcess, type SimulationObserver } from '../simulated-process.ts'
import { IdentityViews } from './identity-views.ts'
import { spareBytes } from './memory.ts'
import { type SimulatorLaunch, valuesOf } from './simulated-subject.ts'
import { SimulatorClock } from './simulator-clock.ts'
import { SimulatorProcess } from './simulator-process.ts'
import { stuckAfterS } from './stuck.ts'

export type SimulatorOptions = {
  readonly simulator: SimulatorLaunch
  readonly program: Pick<MemberProgram, 'overridable'>
  readonly nodes: number
  /** Without a workload, nothing tracks the updates of a random run. */
  readonly updates?: object | undefined
  readonly seed: number
  readonly features?: Features | undefined
  /** Whether virtual time is limited to the speed of real time. */
  readonly isPaced?: boolean
  readonly signal: AbortSignal
}

const count = z.number().int().nonnegative()
const faultCounts = z.object({
  cut: count,
  lost: count,
  held: count,
  damaged: count.exactOptional(),
})
const trafficTotals = z.object({ members: z.array(memberTraffic) })
const SEEDS_MAX = 3
/** The start-up time of a compiled program. It also gives each process at an address its own start time. */
const START_MS = 10
/** A member that has not completed its graceful leave within this time is killed. */
const LEAVE_MS_MAX = 600_000

export class SimulatorCluster implements Cluster {
  readonly views = new MemberViews()
  readonly lives: MemberLife[] = []
  readonly pids: readonly number[] = []
  readonly #options: SimulatorOptions
  readonly #observer: SimulationObserver
  readonly #simulator: SimulatorProcess
  readonly #clock: SimulatorClock
  /** The latest process at each address, in the order of the first start. */
  readonly #processes = new Map<string, SimulatedProcess>()
  readonly #hasLeft = new Set<string>()
  readonly #names = new MemberNames()
  readonly #identities = new IdentityViews()
  readonly #incarnations = new Incarnations()
  #isFormed = false
  #hasSpareMemory = false
  #published = 0
  #faultCount = 0

  private constructor(
    options: SimulatorOptions,
    observer: SimulationObserver,
    simulator: SimulatorProcess,
  ) {
    this.#options = options
    this.#observer = observer
    this.#simulator = simulator
    this.#clock = new SimulatorClock(simulator, options.nodes, options.isPaced === true)
  }

  static async start(
    options: SimulatorOptions,
    observer: SimulationObserver,
  ): Promise<SimulatorCluster> {
    const { simulator, nodes, seed, features, signal } = options
    const { name, command, settings, own } = simulator
    const process = await SimulatorProcess.start(name, command, (event) => cluster.#take(event))
    const cluster: SimulatorCluster = new SimulatorCluster(options, observer, process)
    const members = Array.from({ length: nodes }, (_, index) => addressOf(index + 1))
    for (const member of members) cluster.#addProcess(member)
    cluster.views.begin(members, 0)
    using _abort = onAbort(signal, () =>
      process.fail(interrupted('interrupted before anything was measured')),
    )
    process.ignoresUpdates = features !== undefined && options.updates === undefined
    process.watch(() => stuckAfterS(nodes, simulator.inForce, cluster.#published), signal)
    try {
      await process.send({
        command: 'begin',
        seed,
        members,
        settings,
        own: valuesOf(own),
        features,
      })
    } catch (error) {
      await cluster.stop()
      throw error
    }
    cluster.#isFormed = true
    return cluster
  }

  get addresses(): readonly string[] {
    return [...this.#processes.keys()]
  }

  get running(): readonly string[] {
    return this.addresses.filter((member) => this.#process(member).exit === undefined)
  }

  get overridable(): Cluster['overridable'] {
    return this.#options.program.overridable
  }

  viewOf(member: string): readonly PeerView[] {
    return this.#process(member).exit === undefined ? this.#identities.of(member) : []
  }

  async traffic(): Promise<readonly MemberTraffic[]> {
    const { members } = await this.#simulator.ask({ command: 'traffic' }, trafficTotals)
    const sent = new Map(members.map((one) => [one.member, one]))
    const none = { packets: 0, bytes: 0 }
    return this.addresses.map((member) => sent.get(member) ?? { member, udp: none, tcp: none })
  }

  nowNs(): number {
    return this.#clock.nowNs
  }

  async wait(durationMs: number, signal: AbortSignal): Promise<void> {
    await this.until(undefined, durationMs, signal)
  }

  every(periodMs: number, tick: () => void): () => void {
    return this.#clock.every(periodMs, tick)
  }

  /** The members of an idle cluster have nothing to report. */
  async report(): Promise<readonly string[]> {
    if (this.#published > 0 || this.#options.features)
      await this.#simulator.send({ command: 'report' })
    return []
  }

  publish(member: string, payload: string): boolean {
    const spare = this.#grantSpareMemory()
    this.#published += 1
    // An error can be ignored here, because the next command fails with the same error.
    this.#simulator.send({ command: 'publish', member, payload, ...spare }).catch(() => {})
    return true
  }

  exercise(member: string, seed: number): boolean {
    this.#simulator.send({ command: 'exercise', member, seed }).catch(() => {})
    return true
  }

  async kill(member: string): Promise<number> {
    if (this.#process(member).exit === undefined) {
      await this.#simulator.send({ command: 'kill', member })
      this.#end(member, 'killed', this.nowNs())
    }
    return this.nowNs()
  }

  async leave(member: string): Promise<number> {
    const process = this.#process(member)
    const requestedAtNs = this.nowNs()
    if (process.exit !== undefined) return requestedAtNs
    this.resume(member)
    this.#hasLeft.add(member)
    this.views.forget(member, requestedAtNs)
    await this.#simulator.send({ command: 'leave', member })
    await this.until(() => process.exit !== undefined, LEAVE_MS_MAX, this.#options.signal)
    process.isOverdue = process.exit === undefined && !this.#options.signal.aborted
    if (process.isOverdue) process.ignoredRequest = { kind: 'leave', graceMs: LEAVE_MS_MAX }
    await this.kill(member)
    return requestedAtNs
  }

  async restart(
    member: string,
    overrides?: MemberOverrides,
    seeds?: readonly string[],
  ): Promise<void> {
    await this.#clock.until(undefined, START_MS)
    if (this.#process(member).exit === undefined) refuse(`${member} is already running`)
    await this.#start(member, seeds, overrides)
  }

  async replace(member: string, seeds?: readonly string[]): Promise<void> {
    this.#names.renew(member)
    this.#incarnations.forget(member)
    await this.restart(member, undefined, seeds)
  }

  async join({ seeds, movedFrom, onStart }: JoinOptions = {}): Promise<string> {
    const member = addressOf(this.#processes.size + 1)
    if (movedFrom !== undefined) this.#names.move(movedFrom, member)
    onStart?.(member)
    await this.#start(member, seeds)
    return member
  }

  pause(member: string): void {
    this.#setPaused(member, true)
  }

  resume(member: string): void {
    this.#setPaused(member, false)
  }

  async disturb(requested: Conditions): Promise<Disturbance> {
    const conditions = {
      ...requested,
      from: this.#listOf(requested.from),
      to: this.#listOf(requested.to),
    }
    const id = ++this.#faultCount
    await this.#simulator.send({ command: 'disturb', id, conditions })
    return {
      atNs: this.nowNs(),
      counts: () => this.#simulator.ask({ command: 'counts', id }, faultCounts),
      end: async () => {
        await this.#simulator.send({ command: 'restore', id })
        return this.nowNs()
      },
    }
  }

  async stop(): Promise<void> {
    await this.#simulator[Symbol.asyncDispose]()
    this.#reportCrash()
    for (const member of this.running) this.#end(member, 'stopped', this.nowNs())
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
  }

  /**
   * Starts a member. As with real members, the default seeds are the most recently added running members or, if none is
   * running, other members that have not left.
   */
  async #start(
    member: string,
    requestedSeeds?: readonly string[],
    overrides: MemberOverrides = {},
  ): Promise<void> {
    const others = this.addresses.filter((other) => other !== member && !this.#hasLeft.has(other))
    const running = others.filter((other) => this.#process(other).exit === undefined)
    const seeds =
      requestedSeeds?.filter((seed) => seed !== member) ??
      (running.length > 0 ? running : others).slice(-SEEDS_MAX)
    const { name = this.#names.at(member), key, advertise } = overrides
    this.#addProcess(member)
    this.#hasLeft.delete(member)
    this.views.add(member, this.nowNs())
    await this.#simulator.send({
      command: 'start',
      member,
      name,
      seeds,
      key: key?.base64,
      advertise,
      ...this.#grantSpareMemory(),
    })
  }

  /** Updates and new members outgrow the memory of an idle cluster. The first of them raises the simulator's limit. */
  #grantSpareMemory(): { readonly spareBytes?: number } {
    if (this.#hasSpareMemory) return {}
    this.#hasSpareMemory = true
    const { simulator, nodes } = this.#options
    return { spareBytes: spareBytes(simulator.memoryBytes(nodes)) }
  }

  async until(...wait: Parameters<SimulatorClock['until']>): Promise<boolean> {
    const isMet = await this.#clock.until(...wait)
    this.#reportCrash()
    return isMet
  }

  /** All members share one process, so a crash of the library is the exit of each. */
  #reportCrash(): void {
    const { crash } = this.#simulator
    if (crash === undefined) return
    const ended = this.running.map((member) => this.#process(member))
    for (const process of ended) process.die(crash, this.nowNs())
    for (const other of ended.slice(1)) {
      ended[0]?.unexpectedExit?.members.push(other.name)
      other.unexpectedExit = undefined
    }
    for (const process of ended) this.#observer.ended?.(process)
  }

  #addProcess(member: string): void {
    const process = new SimulatedProcess(member, this.nowNs())
    this.#processes.set(member, process)
    this.lives.push({ member, name: this.#names.at(member), startedAtNs: this.nowNs(), process })
  }

  #end(member: string, condition: 'killed' | 'stopped', atNs: number): void {
    this.#process(member).end(condition, atNs)
    this.views.forget(member, atNs)
    this.#identities.forget(member)
  }

  // An error can be ignored here, because the next command fails with the same error.
  #setPaused(member: string, isPaused: boolean): void {
    const process = this.#process(member)
    if (process.condition !== (isPaused ? 'running' : 'paused')) return
    process.condition = isPaused ? 'paused' : 'running'
    this.#simulator.send({ command: isPaused ? 'pause' : 'resume', member }).catch(() => {})
  }

  #take(event: AgentEvent): void {
    const process = this.#processes.get(event.agent)
    if (process === undefined || process.exit !== undefined) return
    switch (event.event) {
      case 'member': {
        const change = this.#changeOf(process, event)
        if (change === undefined) return
        this.views.take(change)
        this.#observer.event(process, change)
        return
      }
      case 'ready':
        this.#identities.started(event.agent, event.id ?? event.agent, !this.#isFormed)
        this.#observer.event(process, {
          transport: 'simulated',
          settings: this.#options.simulator.inForce,
          ...event,
        })
        return
      case 'identity':
        this.#identities.renewed(event.agent, event.id)
        this.#observer.event(process, event)
        return
      case 'update':
      case 'counters':
      case 'error':
        this.#observer.event(process, event)
        return
      case 'left':
        this.#end(event.agent, 'stopped', event.timeNs)
    }
  }

  /** The change in the state of the peer's address, if any. */
  #changeOf(process: SimulatedProcess, line: MemberLine): MemberLine | undefined {
    if (line.id !== undefined) {
      this.#observer.report?.(process, line)
      const change = this.#identities.take(line)
      return change && (this.#incarnations.complete(change) as MemberLine)
    }
    // An event without an id comes from observed packets, and is used only for suspicions and refutations. Joins and
    // deaths come from the member's own reports.
    this.#incarnations.complete(line)
    // Stale updates are recognized by their incarnation, so the initial incarnations must be recorded.
    if (!this.#isFormed) return line
    const before = this.views.of(line.agent, line.peer)?.state
    return before === (line.state === 'suspect' ? 'alive' : 'suspect') ? line : undefined
  }

  #listOf(members: Members): string[] | undefined {
    const list = members === undefined ? undefined : [members].flat()
    for (const member of list ?? []) this.#process(member)
    return list
  }

  #process(member: string): SimulatedProcess {
    return this.#processes.get(member) ?? refuse(`there is no member ${member}`)
  }
}

/** Uses the same addresses as the virtual network, so that messages have the same size. */
function addressOf(number: number): string {
  return `10.${77 + (number >> 16)}.${(number >> 8) & 255}.${number & 255}:9000`
}
