/**
 * The agents of one thread, each with its own socket and state. Their events go to the telemetry thread through a
 * shared outbox.
 */
import type { Address } from '../protocol/message.ts'
import { AgentHost, type StopReason } from './agent-host.ts'
import type { Driver } from './driver.ts'
import { EventOutbox } from './event-outbox.ts'
import { JoinQueue } from './join-queue.ts'
import { seededRandom } from './random.ts'
import type {
  EventBatch,
  FromProtocolThread,
  ThreadOptions,
  ToProtocolThread,
} from './thread-messages.ts'

export type GroupOptions = Omit<
  ThreadOptions,
  'taken' | 'transport' | 'isRealtime' | 'isCold' | 'compiler'
>

export type GroupParts = {
  readonly driver: Driver
  /** How many events the telemetry thread has processed so far, modulo 2³². */
  readonly taken: () => number
  /** Garbage collections of this thread since the last call. */
  readonly gc: () => EventBatch['gc']
  /** This thread's stalls since they were last returned. They may be held back unless an agent `isStopping`. */
  readonly stalls: (isStopping: boolean) => EventBatch['stalls']
  readonly post: (message: FromProtocolThread) => void
}

export class AgentGroup {
  readonly #options: GroupOptions
  readonly #dependencies: GroupParts
  readonly #outbox: EventOutbox
  readonly #joinQueue: JoinQueue
  /** In the order of `options.agents`. An agent that has stopped is undefined. */
  readonly #hosts: (AgentHost | undefined)[] = []
  readonly #ended = Promise.withResolvers<void>()
  /** Resolves when the last agent has stopped. */
  readonly ended = this.#ended.promise

  /** Binds all sockets. On failure, closes them all and rejects with a `BindError`. */
  static async open(options: GroupOptions, dependencies: GroupParts): Promise<AgentGroup> {
    const group = new AgentGroup(options, dependencies)
    try {
      await group.#openAll()
    } catch (error) {
      group.#outbox.close()
      await group.close()
      throw error
    }
    return group
  }

  private constructor(options: GroupOptions, dependencies: GroupParts) {
    this.#options = options
    this.#dependencies = dependencies
    const { driver } = dependencies
    this.#outbox = new EventOutbox({
      ...dependencies,
      intervalMs: this.#options.reportMs,
      totals: () => this.#collect((host) => host.totals()),
      answers: () => this.#collect((host) => host.takeAnswers()),
    })
    this.#joinQueue = new JoinQueue({
      driver,
      count: options.agents.length,
      join: (index) => {
        const host = this.#hosts[index]
        host?.start(this.#seedsOf(index))
        return host !== undefined
      },
      membersOf: (index) => this.#hosts[index]?.totals().members.alive ?? 0,
    })
  }

  get addresses(): readonly Address[] {
    return this.#hosts.map((host) => host?.address ?? '')
  }

  /** Joins the agents a few at a time. Without seeds, the first starts a new cluster and the others join it. */
  start(): void {
    this.#joinQueue.proceed()
    this.#dependencies.driver.start()
  }

  execute(command: ToProtocolThread): void {
    switch (command.kind) {
      case 'leave':
        for (const [index, host] of this.#hosts.entries()) {
          if (command.agent === undefined || command.agent === index) host?.leave()
        }
        return
      case 'shutdown':
        for (const host of this.#hosts) host?.leave()
        void this.close()
        return
      case 'set-metadata':
        this.#hosts[command.agent]?.setMetadata(command.metadata)
        return
      case 'report':
        this.#outbox.report()
        return
    }
  }

  /** Stops all agents at once, without a graceful leave. */
  async close(): Promise<void> {
    this.#joinQueue.close()
    await Promise.all([...this.#hosts].map((host) => host?.close()))
  }

  async #openAll(): Promise<void> {
    const { cluster, secret, config, metadata, seed } = this.#options
    for (const [index, binding] of this.#options.agents.entries()) {
      // Built field by field, with a copy of the configuration, so that V8 gives every agent's options the same hidden
      // class. The code compiled during the warm-up is valid only for that class (see warm-up.ts).
      const host = await AgentHost.open({
        host: binding.host,
        port: binding.port,
        advertise: binding.advertise,
        cluster,
        secret,
        config: { ...config },
        metadata,
        random: seededRandom(seed, index),
        driver: this.#dependencies.driver,
        report: (event) => {
          this.#outbox.push(index, event)
          if (event.kind === 'joined') this.#joinQueue.joined(index)
        },
        stopped: (why) => this.#onAgentStopped(index, host, why),
      })
      this.#hosts.push(host)
    }
  }

  #onAgentStopped(index: number, host: AgentHost, why: StopReason): void {
    const { driver, post } = this.#dependencies
    const totals = host.totals()
    this.#outbox.postWaiting()
    this.#hosts[index] = undefined
    this.#joinQueue.stopped(index)
    post({ kind: 'stopped', agent: index, atMs: driver.clock.nowMs(), why, totals })
    if (this.#hosts.some((other) => other !== undefined)) return
    this.#outbox.close()
    this.#ended.resolve()
  }

  #seedsOf(index: number): readonly Address[] {
    const { seeds } = this.#options
    const [first] = this.#hosts
    if (seeds.length > 0 || index === 0 || first === undefined) return seeds
    return [first.address]
  }

  #collect<T>(read: (host: AgentHost) => T | undefined): (readonly [agent: number, value: T])[] {
    return this.#hosts.flatMap((host, agent) => {
      const value = host === undefined ? undefined : read(host)
      return value === undefined ? [] : [[agent, value] as const]
    })
  }
}
