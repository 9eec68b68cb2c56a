/**
 * An agent of ours that is started only to be looked at. It reports as any agent does, so that a capture
 * can show the agent's own numbers beside what the tool saw. It ends when it is disposed of.
 */
import { randomInt } from 'node:crypto'
import type { AgentEvent } from '../../../agent/contract.ts'
import { agentEntry } from '../../../agent/entry.ts'
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { PRESETS } from '../../../agent/protocol/presets.ts'
import { ownAgent } from '../../cluster/implementations/own-agent.ts'
import { LaunchedProcess, type ProcessObserver } from '../../cluster/launched-process.ts'
import { interrupted, UserError } from '../../machine/errors.ts'
import { removeLeftovers } from '../../machine/files/write.ts'
import { descendantsOf, killProcess } from '../../machine/process-info.ts'

/** How a tool wants the agent to be started that it is going to watch. */
export type AgentLaunch = {
  /** For Node, before the agent's entry: options, or a program that starts it. */
  readonly nodeOptions?: readonly string[]
  /** Further options of the agent. */
  readonly agentOptions?: readonly string[]
  /** The folder it is started in. */
  readonly cwd?: string
  readonly environment?: Readonly<Record<string, string>>
  /** Files that the agent writes for the tool and nobody needs when it is gone. */
  readonly leftovers?: (pid: number) => readonly string[]
}

export type StartAgent = AgentLaunch & {
  readonly join: readonly string[]
  /** Of the cluster that it joins, if that has a key. */
  readonly keyFile?: string | undefined
  /** The default preset when left out. */
  readonly protocol?: ProtocolConfig
  /** How often it reports probe cycles without being asked. */
  readonly reportMs?: number
  readonly signal: AbortSignal
}

/** `line` is called for every line that the agent writes, `event` for those that are events. */
export type AgentListener = {
  readonly line?: (text: string) => void
  readonly event?: (event: AgentEvent) => void
}

type Stats = Extract<AgentEvent, { readonly event: 'stats' }>

const CLUSTER = 'swimbench'
const SEED_MAX = 2 ** 32 - 1
/** Alone on an idle core it is ready in half a second. */
const READY_MS_MAX = 30_000
const REPORT_MS_MAX = 2000

export class OwnAgent implements AsyncDisposable {
  readonly process: LaunchedProcess
  readonly #listeners: Set<AgentListener>
  readonly #leftovers: readonly string[]

  /** Resolves when the agent listens and, if it is to join a cluster, has joined it. */
  static async start(address: string, options: StartAgent): Promise<OwnAgent> {
    const {
      join,
      keyFile,
      nodeOptions = [],
      agentOptions = [],
      cwd,
      environment = {},
      leftovers = () => [],
      protocol = PRESETS.default,
      reportMs,
      signal,
    } = options
    if (signal.aborted) throw interrupted(`interrupted before an agent was started on ${address}`)
    const listeners = new Set<AgentListener>()
    const joined = Promise.withResolvers<void>()
    const observer: ProcessObserver = {
      line: (_, text) => {
        for (const one of listeners) one.line?.(text)
      },
      event: (_, event) => {
        if (event.event === 'joined') joined.resolve()
        for (const one of listeners) one.event?.(event)
      },
      ended: (one) => joined.reject(endedEarly(address, one)),
    }
    joined.promise.catch(() => {})
    const started = await LaunchedProcess.start(
      {
        number: 0,
        addresses: [address],
        join,
        clusterName: CLUSTER,
        keyFile,
        seed: randomInt(SEED_MAX),
        protocol,
        spans: false,
        transport: 'auto',
        environment,
        program: ownAgent({
          file: process.execPath,
          args: [...nodeOptions, agentEntry(), ...agentOptions],
          ...(cwd === undefined ? {} : { cwd }),
        }),
        ...(reportMs === undefined ? {} : { reportMs }),
      },
      observer,
    )
    const agent = new OwnAgent(started, listeners, leftovers(started.pid))
    const abandon = () => void agent.#end(() => started.kill())
    signal.addEventListener('abort', abandon)
    try {
      await started.ready(READY_MS_MAX)
      await joined.promise
    } catch (error) {
      await agent[Symbol.asyncDispose]()
      if (signal.aborted) throw interrupted(`interrupted while an agent started on ${address}`)
      throw error
    } finally {
      signal.removeEventListener('abort', abandon)
    }
    return agent
  }

  private constructor(
    started: LaunchedProcess,
    listeners: Set<AgentListener>,
    leftovers: readonly string[],
  ) {
    this.process = started
    this.#listeners = listeners
    this.#leftovers = leftovers
  }

  /** The returned function removes the listener again. */
  listen(listener: AgentListener): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /**
   * Asks the agent to report its probe cycles and counters now. When this resolves, the listeners have
   * heard them. Undefined when no answer came in time.
   */
  async report(): Promise<Stats | undefined> {
    const askedAtNs = Number(process.hrtime.bigint())
    const answer = Promise.withResolvers<Stats | undefined>()
    const forget = this.listen({
      event: (event) => {
        if (event.event === 'stats' && event.timeNs >= askedAtNs) answer.resolve(event)
      },
    })
    const timer = setTimeout(() => answer.resolve(undefined), REPORT_MS_MAX)
    void this.process.finished.then(() => answer.resolve(undefined))
    this.process.send({ command: 'report' })
    try {
      return await answer.promise
    } finally {
      clearTimeout(timer)
      forget()
    }
  }

  /** Ends it in order; a tool that it runs under may take `flushMs` for what it does then. */
  async stop(flushMs?: number): Promise<void> {
    await this.#end(() => this.process.stop(flushMs))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
  }

  /** Processes that a tool has started beside the agent end with it. */
  async #end(how: () => Promise<unknown>): Promise<void> {
    const started = descendantsOf(this.process.pid)
    const ending = how()
    await this.process.exited
    for (const one of started) killProcess(one)
    await ending
    await removeLeftovers(this.#leftovers)
  }
}

function endedEarly(address: string, one: LaunchedProcess): UserError {
  return new UserError(`the agent on ${address} exited during start-up (${one.describeEnd()})`, {
    suggestion:
      'Check that the address is free, that the --join members are running, and that --key-file is their key.',
  })
}
