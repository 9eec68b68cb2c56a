/**
 * A cluster whose members are processes, on this machine or on remote hosts. It starts them, tracks their views,
 * injects faults and stops them. Use it with `await using`: after disposal, none of its processes is left.
 */

import type { MemberLine } from '../../../agent/contract.ts'
import { hostOf } from '../../../analysis/readers/packets/address.ts'
import { untilGuarded } from '../../machine/command.ts'
import { UserError } from '../../machine/errors.ts'
import { discardSignal } from '../../machine/interruption.ts'
import { refuse } from '../../machine/option.ts'
import { onAbort, waitFor } from '../../machine/wait.ts'
import type { MemberOverrides } from '../../subjects/implementation.ts'
import { unreportedBy } from '../../subjects/membership-reports.ts'
import type { Cluster, JoinOptions, MemberLife } from '../members/cluster.ts'
import { Incarnations } from '../members/incarnations.ts'
import { MemberDirectory } from '../members/member-directory.ts'
import { MemberNames } from '../members/member-names.ts'
import type { ReceivedEvent } from '../members/member-rows.ts'
import { type MemberSockets, readMemberSockets } from '../members/member-sockets.ts'
import { loopback, type Place } from '../members/place.ts'
import { type PeerView, ReportedViews } from '../members/reported-views.ts'
import { MemberViews } from '../members/views.ts'
import { type ClusterOptions, launchOptions } from './cluster-options.ts'
import { inParallel, onePerTurn } from './in-parallel.ts'
import { LaunchedProcess, type ProcessObserver } from './launched-process.ts'
import { isRunning, peersFor, type Slot, seedsFor } from './slot.ts'
import { startInOrder, startsInTurn } from './start-order.ts'
import { Waiters } from './waiters.ts'

/** The fatal error that an agent reported. */
export type AgentFailure = {
  readonly agent: string
  readonly process: LaunchedProcess
  readonly code: string
  readonly message: string
}

type MembersObserver = ProcessObserver & {
  launched?(process: LaunchedProcess, cluster: ProcessCluster): void
}

/** How long members may take to answer a request for their counters. */
export const REPORT_MS_MAX = 2000
/** A member that prints `counters` events need not answer `report`, so it is awaited only briefly. */
const COUNTERS_MS_MAX = 100
/** The agents of one process join one after the other, so the join deadline grows with their number. */
const JOIN_MS_PER_AGENT = 200
/** The events that can change a condition that a caller waits for. Probe cycles cannot, and are very frequent. */
const STATE_EVENTS: ReadonlySet<ReceivedEvent['event']> = new Set([
  'joined',
  'counters',
  'member',
  'stats',
  'left',
  'error',
])

export class ProcessCluster implements Cluster {
  readonly views = new MemberViews()
  /** Every process that was ever started, in the order of their start. */
  readonly processes: LaunchedProcess[] = []
  readonly lives: MemberLife[] = []
  /** The first fatal error that any agent reported. */
  failure: AgentFailure | undefined
  /** Why one of the initial members did not become ready. */
  startError: UserError | undefined
  /** The other members' sockets at that moment, because they are stopped afterwards. */
  socketsAtStartError: readonly MemberSockets[] | undefined
  /** When the first process was started; time to convergence counts from here. */
  startedAtNs = 0
  /** Whether a running member may be declared dead for good reason: after a pause, a restart, a network fault or the stop. */
  isDisturbed = false
  #hasConverged = false
  /** A member has reported the death of a peer whose join it never reported. */
  #hasUnlistedDeath = false
  readonly disturb: Cluster['disturb']
  readonly traffic: Cluster['traffic']
  readonly peers: Cluster['peers']
  readonly #options: ClusterOptions
  readonly #place: Place
  /** By address, in the order of their start. */
  #slots = new Map<string, Slot>()
  /** The number of launched processes, including those that are still starting. */
  #launches = 0
  #observers: Set<MembersObserver>
  readonly #waiters = new Waiters()
  readonly #joined = new Set<string>()
  readonly #incarnations = new Incarnations()
  readonly #reportedViews = new ReportedViews()
  readonly #directory: MemberDirectory
  readonly #names = new MemberNames()
  #reportedAtNs = new Map<string, number>()
  readonly #countersAtNs = new Map<string, number>()

  private constructor(options: ClusterOptions, observers: readonly MembersObserver[]) {
    this.#options = options
    this.#place = options.place ?? loopback(options.basePort)
    const disturb = allowedFor(this.#place.disturb, options.scriptedPeers)
    this.disturb =
      disturb &&
      ((conditions) => {
        this.isDisturbed = true
        return disturb(conditions)
      })
    this.traffic = this.#place.traffic
    this.peers = options.scriptedPeers
    this.#directory = new MemberDirectory(this.peers, this.#place.indexOf)
    this.#observers = new Set(observers)
    options.packetObserver?.listen(
      (event) => this.#takePacketEvent(event),
      (host) =>
        this.#directory.memberAt(host) ??
        this.addresses.find((address) => address === host || hostOf(address) === host),
    )
  }

  /**
   * Starts all agents. Returns when each of them listens and, where a process hosts several, has joined.
   * Also returns when a member has failed to start: see `brokenBy`.
   */
  static async start(
    options: ClusterOptions,
    ...observers: readonly MembersObserver[]
  ): Promise<ProcessCluster> {
    await untilGuarded()
    const cluster = new ProcessCluster(options, observers)
    const addresses =
      options.addresses ?? (await cluster.#place.take(options.nodes, options.agentsPerProcess))
    // After Ctrl-C, do not wait for an agent that may never become ready.
    using _abort = onAbort(options.signal, () => cluster.stop())
    try {
      await cluster.#startAll(addresses)
    } catch (error) {
      if (!options.program.isOurs)
        cluster.socketsAtStartError = await readMemberSockets(cluster.slots.filter(isRunning))
      await cluster.stop()
      const isMembersFault = error instanceof UserError && cluster.processes.length > 0
      if (!isMembersFault || options.signal.aborted) throw error
      cluster.startError = error
    }
    return cluster
  }

  get addresses(): readonly string[] {
    return [...this.#slots.keys()]
  }

  /** Addresses of agents whose process runs and that have not left. */
  get running(): readonly string[] {
    return this.slots.filter(isRunning).map((slot) => slot.address)
  }

  /** The pids of the processes that are running and ready. */
  get pids(): readonly number[] {
    return this.#runningProcesses()
      .filter(({ condition }) => condition !== 'starting')
      .map(({ pid }) => pid)
  }

  get hasPartialViews(): boolean {
    return !this.#hasConverged && this.#options.nodes > 1 && !this.#options.program.isOurs
  }

  /** Whether convergence is awaited. */
  get awaitsJoins(): boolean {
    const { program, ignoresJoins } = this.#options
    return !ignoresJoins && !unreportedBy(program).includes('joins')
  }

  get omitsJoins(): boolean {
    return !this.awaitsJoins || (this.hasPartialViews && this.#hasUnlistedDeath)
  }

  get brokenBy(): string | undefined {
    if (this.startError !== undefined) return this.startError.message
    const died = this.processes.find(({ condition }) => condition === 'died')
    if (this.failure === undefined)
      return died && `agent ${died.name} ended (${died.describeEnd()})`
    const { agent, process, message } = this.failure
    const processText =
      process.addresses.length === 1
        ? ''
        : `, one of ${process.addresses.length} in process ${process.pid},`
    return `agent ${agent}${processText} ended (${message})`
  }

  observe(observer: ProcessObserver): () => void {
    this.#observers.add(observer)
    return () => this.#observers.delete(observer)
  }

  nowNs(): number {
    return Number(process.hrtime.bigint())
  }

  wait(durationMs: number, signal: AbortSignal): Promise<void> {
    return waitFor(durationMs, signal)
  }

  viewOf(member: string): readonly PeerView[] {
    const { isOurs } = this.#slot(member).process.program
    return isOurs ? this.views.peersOf(member) : this.#reportedViews.of(member)
  }

  get overridable(): Cluster['overridable'] {
    return this.processes[0]?.program.overridable
  }

  get slots(): readonly Slot[] {
    return [...this.#slots.values()]
  }

  until(condition: () => boolean, timeoutMs: number, signal: AbortSignal): Promise<boolean> {
    return this.#waiters.until(condition, timeoutMs, signal)
  }

  async report(
    timeoutMs: number,
    signal: AbortSignal,
    members = this.running,
  ): Promise<readonly string[]> {
    const askedAtNs = this.nowNs()
    // Whether to ask the member for counters. Other implementations may have none, so they must report some first.
    const reporting = members.filter(
      (member) => this.#slot(member).process.program.isOurs || this.#reportedAtNs.has(member),
    )
    const silent = new Set(reporting)
    const counting = members.filter((member) => this.#countersAtNs.has(member))
    const processesToAsk = new Set(
      [...reporting, ...counting].map((member) => this.#slot(member).process),
    )
    for (const launched of processesToAsk) launched.send({ command: 'report' })
    const haveAllReported = () => {
      for (const member of silent) {
        const hasStopped = !isRunning(this.#slot(member))
        if (!hasStopped && (this.#reportedAtNs.get(member) ?? 0) < askedAtNs) return false
        silent.delete(member)
      }
      return true
    }
    await this.until(haveAllReported, timeoutMs, signal)
    const hasCounted = (member: string) => (this.#countersAtNs.get(member) ?? 0) >= askedAtNs
    await this.until(() => counting.every(hasCounted), Math.min(timeoutMs, COUNTERS_MS_MAX), signal)
    await this.#options.packetObserver?.catchUp()
    return [...silent]
  }

  publish(member: string, payload: string): boolean {
    return this.#slot(member).process.publish(member, payload)
  }

  exercise(member: string, seed: number): boolean {
    return this.#slot(member).process.sendTo(member, { command: 'exercise', seed })
  }

  excuse(): Disposable {
    this.isDisturbed = true
    const excuses = new DisposableStack()
    for (const launched of this.#runningProcesses()) excuses.use(launched.excuse())
    return excuses
  }

  async kill(member: string): Promise<number> {
    return this.#exclusiveSlot(member, 'killed').process.kill()
  }

  pause(member: string): void {
    this.isDisturbed = true
    this.#exclusiveSlot(member, 'paused').process.pause()
  }

  resume(member: string): void {
    this.#exclusiveSlot(member, 'resumed').process.resume()
  }

  async leave(member: string): Promise<number> {
    const slot = this.#slot(member)
    const requestedAtNs = this.nowNs()
    slot.hasLeft = true
    this.views.forget(member, requestedAtNs)
    slot.process.leave(member)
    // If the process hosts several agents it keeps running, so there is no exit to wait for.
    if (slot.process.addresses.length === 1) await slot.process.finished
    return requestedAtNs
  }

  async restart(
    member: string,
    overrides?: MemberOverrides,
    seeds?: readonly string[],
  ): Promise<void> {
    const slot = this.#slot(member)
    if (isRunning(slot)) refuse(`${member} is already running`)
    this.isDisturbed = true
    await this.#start([member], seeds, overrides)
  }

  async replace(member: string, seeds?: readonly string[]): Promise<void> {
    this.#names.renew(member)
    this.#incarnations.forget(member)
    await this.restart(member, undefined, seeds)
  }

  async join({ seeds, movedFrom, onStart }: JoinOptions = {}): Promise<string> {
    const [address = ''] = await this.#place.take(1)
    if (movedFrom !== undefined) this.#names.move(movedFrom, address)
    onStart?.(address)
    await this.#start([address], seeds)
    return address
  }

  /** Starts more members, without waiting for them to converge. Like the others, they join the first, which may be the only one that accepts joins. */
  async grow(count: number, isEnough = (): boolean => false): Promise<void> {
    const width = startsInTurn(this.#options.program) ? 1 : this.#place.startsAtOnce
    await inParallel(Array.from({ length: count }), width, async () => {
      if (!isEnough()) await this.join({ seeds: this.running.slice(0, 1) })
    })
  }

  /** Stops all agents. When it resolves, no process of the cluster is left. */
  async stop(): Promise<void> {
    this.isDisturbed = true
    this.peers?.endWatch()
    const running = this.#runningProcesses()
    // Short of CPU, a graceful leave and the last telemetry take up to half a minute.
    using _discard = onAbort(discardSignal(), () =>
      Promise.allSettled(running.map((one) => one.kill())),
    )
    await onePerTurn(running, (launched) => launched.stop())
    await this.#directory[Symbol.asyncDispose]()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
  }

  async #startAll(addresses: readonly string[]): Promise<void> {
    this.startedAtNs = this.nowNs()
    await startInOrder(addresses, this.#options, this.#place, async (group, seeds) => {
      this.#options.signal.throwIfAborted()
      if (this.#options.agentsPerProcess > 1 && this.#isBroken()) return
      const started = await this.#start(group, seeds)
      if (group.length > 1) await this.#untilJoined(started)
    })
    const order = new Map(addresses.map((address, index) => [address, index]))
    const positionOf = ([address]: [string, Slot]) => order.get(address) ?? 0
    this.#slots = new Map([...this.#slots].sort((a, b) => positionOf(a) - positionOf(b)))
  }

  /** Waits until all agents of the process have joined, or until the join deadline. */
  async #untilJoined(launched: LaunchedProcess): Promise<void> {
    const { protocol, signal } = this.#options
    // Agents join in order, so a search from the end finds a missing agent at once.
    const isOver = () =>
      this.#isBroken() ||
      launched.addresses.findLast((each) => !this.#joined.has(each)) === undefined
    const deadlineMs = protocol.joinTimeoutMs + launched.addresses.length * JOIN_MS_PER_AGENT
    await this.until(isOver, deadlineMs, signal)
  }

  /** Whether the cluster cannot form any more. */
  #isBroken(): boolean {
    return this.failure !== undefined || this.processes.some(({ isRunning }) => !isRunning)
  }

  /** Launches a process, and waits until its members are ready. */
  async #start(
    addresses: readonly string[],
    seeds = seedsFor(addresses, this.slots, this.#options),
    overrides?: MemberOverrides,
  ): Promise<LaunchedProcess> {
    const run = this.#place.at(addresses[0] ?? '')
    const scriptedSeeds = this.peers?.running.slice(-1)
    const options = launchOptions(this.#options, {
      number: this.#launches++,
      addresses,
      name: this.#names.at(addresses[0] ?? ''),
      directory: this.#directory,
      join: scriptedSeeds ?? seeds,
      peers: scriptedSeeds ?? peersFor(addresses, this.slots),
      overrides,
      run,
    })
    const launch = { ...options, scriptedPeerCount: this.peers?.count }
    const started = await LaunchedProcess.start(launch, {
      line: async (launched, text, isEvent) => {
        for (const observer of this.#observers) await observer.line?.(launched, text, isEvent)
      },
      log: (...line) => {
        for (const observer of this.#observers) observer.log?.(...line)
      },
      event: (launched, event) => {
        if (this.peers?.take(event)) this.#waiters.check()
        else if (this.#options.packetObserver?.admits(event) !== false) this.#take(launched, event)
      },
      report: (launched, line) => {
        if (this.peers?.resolve(line.peer) !== undefined) return
        for (const observer of this.#observers) observer.report?.(launched, line)
        // For the built-in agent, `views` already has this data: it reports no identities, and no states are inferred.
        if (launched.program.isOurs) return
        this.#reportedViews.take(line)
        this.#waiters.check()
      },
      note: (text) => {
        for (const observer of this.#observers) observer.note?.(text)
      },
      ended: (launched) => this.#onProcessExit(launched),
    })
    this.processes.push(started)
    const { startedAtNs } = started
    for (const member of addresses) {
      this.#slots.set(member, { address: member, process: started, hasLeft: false })
      this.views.add(member, startedAtNs)
      this.lives.push({
        member,
        name: this.#names.at(member),
        startedAtNs,
        seeds,
        process: started,
      })
    }
    // A member that starts during a fault may never become ready, and an interruption must not wait for it.
    using _abort = onAbort(this.#options.signal, () => started.stop())
    for (const observer of this.#observers) observer.launched?.(started, this)
    await started.ready()
    return started
  }

  /** Takes an event inferred from packets, unless it is known already or could be about another life of the peer. */
  #takePacketEvent(event: ReceivedEvent): void {
    const process = this.#slots.get(event.agent)?.process
    // Inferred cycles come seconds late, so their member may be gone.
    if (process === undefined || (!process.isRunning && event.event !== 'probes')) return
    const isAmbiguous = (peer: string) =>
      this.#names.isReassigned(peer) || process.hasSeveralLives(peer)
    if ('peer' in event && isAmbiguous(event.peer)) return
    this.#incarnations.complete(event)
    const isRepeated =
      event.event === 'member' && this.views.of(event.agent, event.peer)?.state === event.state
    if (!isRepeated) this.#take(process, event)
  }

  #take(launched: LaunchedProcess, received: ReceivedEvent): void {
    const event = this.#incarnations.complete(received)
    if (event.event === 'member') this.#takeView(event)
    if (event.event === 'error' && event.fatal) {
      this.failure ??= {
        agent: event.agent,
        process: launched,
        code: event.code,
        message: event.message,
      }
    }
    if (event.event === 'joined') this.#joined.add(event.agent)
    if (event.event === 'stats') this.#reportedAtNs.set(event.agent, event.timeNs)
    if (event.event === 'counters') this.#countersAtNs.set(event.agent, event.timeNs)
    if (event.event === 'left') {
      const slot = this.#slots.get(event.agent)
      if (slot !== undefined) slot.hasLeft = true
      this.views.forget(event.agent, event.timeNs)
    }
    for (const observer of this.#observers) observer.event?.(launched, event)
    if (STATE_EVENTS.has(event.event)) this.#waiters.check()
  }

  #takeView(line: MemberLine): void {
    const { views } = this
    if (line.state === 'dead' && !this.#hasConverged && this.#slots.has(line.peer))
      this.#hasUnlistedDeath ||= views.of(line.agent, line.peer) === undefined
    views.take(line)
    this.#hasConverged ||= views.isAgreed && this.running.length >= this.#options.nodes
  }

  #onProcessExit(launched: LaunchedProcess): void {
    this.isDisturbed ||= launched.hasExcusedExit
    // The stored output should have the crash report of a member that exited, even after a flood.
    for (const text of launched.condition === 'died' ? launched.unreadStderr : []) {
      for (const observer of this.#observers) {
        if (!observer.log || launched.logLinesCut > 0) void observer.line?.(launched, text, false)
      }
    }
    for (const address of launched.addresses) {
      this.views.forget(address, this.nowNs())
      this.#reportedViews.forget(address)
      this.peers?.forget(address)
      this.#options.packetObserver?.forget(address)
    }
    for (const observer of this.#observers) observer.ended?.(launched)
    this.#waiters.check()
  }

  #runningProcesses(): LaunchedProcess[] {
    return this.processes.filter((launched) => launched.isRunning)
  }

  #slot(member: string): Slot {
    return this.#slots.get(member) ?? refuse(`there is no member ${member}`)
  }

  /** Returns the member's slot for an action on its whole process. Throws if it shares that process with others. */
  #exclusiveSlot(member: string, action: string): Slot {
    const slot = this.#slot(member)
    if (slot.process.addresses.length > 1) {
      refuse(
        `${member} cannot be ${action} alone: its process hosts ${slot.process.addresses.length} agents`,
        'Start the cluster with one agent per process.',
      )
    }
    return slot
  }
}

/** Tells scripted peers of each network fault, so that they do not blame a member for it. */
function allowedFor(disturb: Cluster['disturb'], peers: Cluster['peers']): Cluster['disturb'] {
  if (disturb === undefined || peers === undefined) return disturb
  return async (conditions) => {
    const endAllowance = peers.allowFor(conditions)
    const disturbance = await disturb(conditions)
    return { ...disturbance, end: () => disturbance.end().finally(endAllowance) }
  }
}
