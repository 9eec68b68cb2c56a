/**
 * The main thread of an agent process, called the telemetry thread. It starts the protocol thread, writes that thread's
 * events to stdout and OpenTelemetry, executes commands, and coordinates every kind of shutdown.
 */

import { randomUUID } from 'node:crypto'
import { type AgentCommand, type AgentEvent, CONTRACT_VERSION, RTT_METHOD } from '../contract.ts'
import type { Address } from '../protocol/message.ts'
import { afterWaiting } from '../runtime/after-waiting.ts'
import type { HostTotals, StopReason } from '../runtime/agent-host.ts'
import { monotonicClock, nanoseconds } from '../runtime/clock.ts'
import { ContractLines } from '../runtime/contract-lines.ts'
import { implementation } from '../runtime/implementation.ts'
import { memberRows } from '../runtime/member-log.ts'
import {
  type GcPause,
  observeGarbageCollection,
  Pauses,
  type ThreadName,
} from '../runtime/pauses.ts'
import { type RunningProtocol, startProtocol } from '../runtime/start-protocol.ts'
import type { EventBatch, FromProtocolThread, ThreadOptions } from '../runtime/thread-messages.ts'
import { type Environment, isTelemetryWanted } from '../telemetry/environment.ts'
import { NO_TELEMETRY, preloadSdk, Telemetry } from '../telemetry/telemetry.ts'
import { formatAddress } from '../wire/address.ts'
import { parseCommand } from './commands.ts'
import { Continuations } from './continuations.ts'
import { exerciseMetadata } from './exercise.ts'
import { Notices } from './notices.ts'

/** How long the final export waits for the collector, which is enough to retry a throttled request. */
const FLUSH_MS = 3000
/** The limit on the final export of an agent that is short of CPU. The harness waits longer. */
const FLUSH_MS_MAX = 8000
/** Time for the final export when the parent is gone: an orphaned agent must exit within two seconds. */
const FLUSH_QUICK_MS = 1000
/** How long the protocol thread may take to stop. After `leave`, this is added to `leaveMs`. */
const STOP_MS = 1000
const STOP_QUICK_MS = 700
/** The longest that an agent waits once its parent is gone. */
export const ORPHANED_MS_MAX = STOP_QUICK_MS + FLUSH_QUICK_MS
const JOIN_ADVICE =
  'no seed answered; check that a seed is running, reachable and not overloaded, and uses the same cluster name and key'

export type ProcessOptions = Omit<ThreadOptions, 'taken'> & {
  readonly isTelemetryOn: boolean
  /** The protocol runs in this thread, too, for profilers that see only the main thread. */
  readonly isOneThread: boolean
}

export type ProcessContext = {
  readonly environment: Environment
  readonly processId: number
  /** Writes one line to stdout. */
  readonly write: (line: string) => void
}

type Agent = {
  readonly lines: ContractLines
  stopped:
    | { readonly why: StopReason; readonly atMs: number; readonly totals: HostTotals }
    | undefined
}

export class TelemetryThread {
  readonly #options: ProcessOptions
  readonly #context: ProcessContext
  readonly #clock = monotonicClock()
  readonly #processedEvents = new Int32Array(new SharedArrayBuffer(4))
  readonly #protocol: RunningProtocol
  readonly #agents: Agent[] = []
  readonly #gc = { protocol: new Pauses(), telemetry: new Pauses() }
  readonly #batchDelays = new Pauses()
  readonly #continuations = new Continuations()
  readonly #notices = new Notices()
  readonly #finished = Promise.withResolvers<number>()
  /** Resolves with the exit code when everything has been written. */
  readonly finished = this.#finished.promise
  #telemetry: Telemetry | undefined
  #exitCode = 0
  #flushMsMax = FLUSH_MS_MAX
  #shutdownMode: 'no' | 'gracefully' | 'quickly' | 'now' = 'no'
  #deadline: NodeJS.Timeout | undefined

  constructor(options: ProcessOptions, context: ProcessContext) {
    this.#options = options
    this.#context = context
    const { isTelemetryOn: _, isOneThread, ...threadOptions } = options
    this.#protocol = startProtocol(
      { ...threadOptions, taken: this.#processedEvents.buffer },
      isOneThread,
      (message) => this.#receive(message),
      (error) => this.#onCrash(error),
    )
    if (this.#wantsTelemetry) preloadSdk()
    observeGarbageCollection((pause) => this.#recordGcPause('telemetry', pause))
  }

  get #wantsTelemetry(): boolean {
    return this.#options.isTelemetryOn && isTelemetryWanted(this.#context.environment)
  }

  /** Leaves the cluster gracefully, then exits. Other members see this agent as left. */
  leave(): void {
    if (this.#shutdownMode !== 'no') return
    this.#shutdownMode = 'gracefully'
    this.#protocol.send({ kind: 'leave', agent: undefined })
    this.#endWithin(this.#options.config.leaveMs + STOP_MS)
  }

  /** Announces the leave once and exits, on request or because the parent is gone. */
  shutdown(flushMsMax = FLUSH_QUICK_MS): void {
    if (this.#shutdownMode === 'quickly' || this.#shutdownMode === 'now') return
    this.#shutdownMode = 'quickly'
    this.#flushMsMax = flushMsMax
    this.#protocol.send({ kind: 'shutdown' })
    this.#endWithin(STOP_QUICK_MS)
  }

  /** The process has got SIGCONT. */
  continued(): void {
    this.#continuations.add(nanoseconds(this.#clock.nowMs()))
  }

  /** Handles one line of stdin. */
  command(line: string): void {
    if (line.trim() === '') return
    const parsed = parseCommand(line)
    if (parsed.ok) this.#execute(parsed.command)
    else this.#reportProblem('bad-command', parsed.problem)
  }

  #execute(command: AgentCommand): void {
    switch (command.command) {
      case 'shutdown':
        this.shutdown(FLUSH_MS_MAX)
        return
      case 'report':
        this.#protocol.send({ kind: 'report' })
        return
      case 'leave':
        if (command.agent === undefined) this.leave()
        else
          this.#withAgent(command.agent, (agent) => this.#protocol.send({ kind: 'leave', agent }))
        return
      case 'exercise':
        this.#execute({
          ...command,
          command: 'set-metadata',
          metadata: exerciseMetadata(command.seed),
        })
        return
      case 'publish':
      case 'set-metadata': {
        const metadata = command.command === 'publish' ? command.payload : command.metadata
        this.#withAgent(command.agent, (agent) =>
          this.#protocol.send({ kind: 'set-metadata', agent, metadata }),
        )
        return
      }
    }
  }

  #withAgent(address: Address | undefined, act: (agent: number) => void): void {
    const addresses = this.#agents.map(({ lines }) => lines.agent)
    const index =
      address === undefined && addresses.length === 1 ? 0 : addresses.indexOf(address ?? '')
    if (index >= 0) act(index)
    else this.#reportProblem('bad-command', `set "agent" to one of: ${addresses.join(', ')}`)
  }

  #receive(message: FromProtocolThread): void {
    switch (message.kind) {
      case 'ready':
        this.#onReady(message)
        return
      case 'batch':
        this.#onBatch(message)
        return
      case 'stopped': {
        const agent = this.#agents[message.agent]
        if (agent !== undefined) this.#onAgentStopped(agent, message)
        return
      }
      case 'failed':
        this.#fail(message.code, message.message)
        return
    }
  }

  #onReady(message: FromProtocolThread & { readonly kind: 'ready' }): void {
    // The protocol thread may have crashed since it sent this.
    if (this.#shutdownMode === 'now') return
    const version = implementation()
    for (const agent of message.addresses) {
      this.#agents.push({ lines: new ContractLines(agent), stopped: undefined })
      this.#write({
        event: 'ready',
        agent,
        timeNs: nanoseconds(message.atMs),
        contract: CONTRACT_VERSION,
        pid: this.#context.processId,
        implementation: version,
        transport: message.transport,
        rttMethod: RTT_METHOD,
        updates: 'latest',
        exercise: true,
      })
    }
    if (message.fallback !== undefined) {
      const advice = `the fast transport does not work here (${message.fallback}); falling back to node:dgram, which is several times slower`
      this.#reportProblem('transport-fallback', advice)
    }
    if (this.#wantsTelemetry) {
      this.#telemetry = new Telemetry({
        environment: this.#context.environment,
        clock: this.#clock,
        version: version.version,
        processId: this.#context.processId,
        instanceId: randomUUID(),
        problem: (text) => this.#reportProblem('telemetry', text),
      })
    }
  }

  #onBatch(batch: EventBatch): void {
    const delayMs = Math.max(0, this.#clock.nowMs() - batch.atMs)
    this.#batchDelays.add(delayMs)
    this.#telemetry?.delayed(delayMs)
    for (const pause of batch.gc) this.#recordGcPause('protocol', pause)
    this.#telemetry?.droppedElsewhere(batch.eventsDropped)
    const memberChanges = batch.members === undefined ? [] : memberRows(batch.members)
    for (const [index, rows] of memberChanges) {
      const lines = this.#agents[index]?.lines
      if (lines !== undefined) this.#write(lines.members(batch.atMs, rows))
    }
    for (const [index, event] of batch.reports) {
      const agent = this.#agents[index]
      if (agent === undefined) continue
      // The state change of a `member` event was written above.
      const line = event.kind === 'member' ? agent.lines.update(event) : agent.lines.take(event)
      if (line !== undefined) this.#write(line)
      if (event.kind !== 'member') this.#telemetry?.record(agent.lines.agent, event)
    }
    for (const [index, answers] of batch.answers) {
      const lines = this.#agents[index]?.lines
      if (lines !== undefined) this.#write(lines.answers(batch.atMs, answers))
    }
    // Nothing comes between an agent's `left` and its summary.
    const running = this.#agents.find(({ stopped }) => stopped === undefined)
    if (batch.stalls !== undefined && running !== undefined) {
      const rows = this.#continuations.mark(batch.stalls.rows)
      this.#write({ event: 'stalls', agent: running.lines.agent, ...batch.stalls, rows })
    }
    for (const [index, totals] of batch.totals ?? []) {
      const agent = this.#agents[index]
      if (agent === undefined) continue
      this.#telemetry?.observe(agent.lines.agent, totals)
      this.#writeProbes(agent, batch.atMs)
      this.#write(agent.lines.stats(batch.atMs, totals, this.#processTotals()))
      for (const text of this.#notices.take(totals.messages.malformed)) {
        this.#reportProblem('refused', text, agent)
      }
    }
    Atomics.add(this.#processedEvents, 0, batch.reports.length)
  }

  #recordGcPause(thread: ThreadName, pause: GcPause): void {
    const [, durationMs] = pause
    this.#gc[thread].add(durationMs)
    this.#telemetry?.paused(thread, pause)
  }

  #writeProbes(agent: Agent, atMs: number): void {
    const probes = agent.lines.takeProbes(atMs)
    if (probes !== undefined) this.#write(probes)
  }

  #onAgentStopped(agent: Agent, message: FromProtocolThread & { readonly kind: 'stopped' }): void {
    agent.stopped = message
    this.#writeProbes(agent, message.atMs)
    if (message.why === 'join-failed') {
      this.#exitCode = 1
      const waitedS = this.#options.config.joinTimeoutMs / 1000
      this.#reportProblem('join-failed', `gave up after ${waitedS} s: ${JOIN_ADVICE}`, agent, true)
    } else {
      const timeNs = nanoseconds(message.atMs)
      this.#write({ event: 'left', agent: agent.lines.agent, timeNs })
    }
    if (this.#agents.every(({ stopped }) => stopped !== undefined)) void this.#end()
  }

  /** Flushes telemetry, writes the summaries, and resolves `finished`. */
  async #end(): Promise<void> {
    if (this.#shutdownMode === 'now') return
    this.#shutdownMode = 'now'
    clearInterval(this.#deadline)
    await this.#telemetry?.shutdown(this.#flushMsMax, FLUSH_MS)
    for (const { lines, stopped } of this.#agents) {
      if (stopped === undefined) continue
      const { event: _, ...totals } = lines.stats(
        this.#clock.nowMs(),
        stopped.totals,
        this.#processTotals(),
      )
      this.#write({ event: 'summary', ...totals })
    }
    await this.#protocol.terminate()
    this.#finished.resolve(this.#exitCode)
  }

  /** Totals that all agents of a process share. */
  #processTotals() {
    return {
      telemetry: this.#telemetry?.totals() ?? NO_TELEMETRY,
      runtime: {
        telemetryDelay: this.#batchDelays.totals(),
        gc: { protocol: this.#gc.protocol.totals(), telemetry: this.#gc.telemetry.totals() },
      },
    }
  }

  /** Ends after `timeoutMs` even if the protocol thread has not stopped. */
  #endWithin(timeoutMs: number): void {
    clearInterval(this.#deadline)
    const giveUp = (): void => {
      if (this.#shutdownMode === 'now') return
      this.#fail('stop-timeout', 'the protocol thread did not stop in time')
    }
    // This thread may itself have waited for a CPU, so it first reads the messages that have come meanwhile.
    this.#deadline = afterWaiting(timeoutMs, () => setImmediate(giveUp))
  }

  #onCrash(error: unknown): void {
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error)
    this.#fail('protocol-thread-crashed', `this is a bug in the agent: ${text}`)
  }

  #fail(code: string, text: string): void {
    this.#exitCode = 1
    this.#reportProblem(code, text, undefined, true)
    void this.#end()
  }

  #reportProblem(code: string, message: string, agent = this.#agents[0], fatal = false): void {
    const [binding] = this.#options.agents
    const configuredAddress =
      binding === undefined ? '' : (binding.advertise ?? formatAddress(binding.host, binding.port))
    const timeNs = nanoseconds(this.#clock.nowMs())
    this.#write({
      event: 'error',
      agent: agent?.lines.agent ?? configuredAddress,
      timeNs,
      code,
      message,
      fatal,
    })
  }

  #write(event: AgentEvent): void {
    this.#context.write(JSON.stringify(event))
  }
}
