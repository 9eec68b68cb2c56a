/**
 * The harness's end of a process that it has launched, which hosts one agent or many. It reads what they
 * write, passes commands on, and makes sure that the process ends. Lines that are no events are counted,
 * and the first few are kept.
 */
import type { AgentCommand, AgentEvent } from '../../agent/contract.ts'
import { type Exit, endWithin } from '../machine/command.ts'
import { UserError } from '../machine/errors.ts'
import { nowNs } from '../machine/now-ns.ts'
import type { MemberOptions, MemberProgram } from './implementations/implementation.ts'
import { ownAgent } from './implementations/own-agent.ts'
import type { MemberDirectory } from './member-directory.ts'
import { type Heard, type MemberProcess, type StartProgram, startHere } from './member-process.ts'
import { type HeardEvent, memberLines } from './member-rows.ts'
import { type ParsedLine, parseAgentLine } from './parse-agent-line.ts'

export type LaunchOptions = MemberOptions & {
  /** Processes are numbered in the order of their start. */
  readonly number: number
  readonly directory?: MemberDirectory
  /** It may listen without a key where other machines reach it. */
  readonly isWithoutKey?: boolean
  readonly environment: Readonly<Record<string, string>>
  /** Runs a program where the process has its addresses; on this machine when left out. */
  readonly run?: StartProgram
  /** Our own agent of this build when left out. */
  readonly program?: MemberProgram
}

export interface ProcessObserver {
  /** Called for every line, events or not. The process cannot write more until this resolves. */
  line(process: LaunchedProcess, text: string, isEvent: boolean): void | Promise<void>
  event(process: LaunchedProcess, event: HeardEvent): void
  /** The process is gone and its last line has been read. */
  ended(process: LaunchedProcess): void
}

/** `stopped`: it was told to end; `killed`: by a fault; `died`: by itself. */
export type ProcessCondition = 'starting' | 'running' | 'paused' | 'stopped' | 'killed' | 'died'

const PROBLEMS_KEPT_MAX = 5
/** How long an agent may take to send its last telemetry when it ends, after it has said goodbye. */
const FLUSH_MS = 5000
const ABANDON_MS = 500
/** Serf goes on for some seconds after its goodbye, so that everybody hears it. */
const GOODBYE_MS = 10_000

export class LaunchedProcess {
  readonly number: number
  readonly addresses: readonly string[]
  readonly startedAtNs: number
  /** Lines that were no events: how many, and the first few. */
  problemCount = 0
  readonly problems: string[] = []
  /** When the process is gone and everything it wrote has been read. */
  readonly finished: Promise<void>
  readonly program: MemberProgram
  #command: MemberProcess
  #observer: ProcessObserver
  #leaveMs: number
  #condition: ProcessCondition = 'starting'
  #ending: 'stopped' | 'killed' | undefined
  #ready = new Set<string>()
  #left = new Set<string>()
  #lastError:
    | { readonly agent: string; readonly code: string; readonly message: string }
    | undefined
  #hasSpoken = false
  #becameReady = Promise.withResolvers<void>()

  static async start(options: LaunchOptions, observer: ProcessObserver): Promise<LaunchedProcess> {
    const { program = ownAgent(), run = startHere } = options
    const startedAtNs = nowNs()
    const command = await run(program.start(options), {
      ...options.environment,
      ...program.adapted?.adapter.environment?.(program.adapted.member(options)),
      ...(options.isWithoutKey === true && { SWIMBENCH_WITHOUT_KEY: '1' }),
    })
    return new LaunchedProcess(command, { ...options, program }, observer, startedAtNs)
  }

  private constructor(
    command: MemberProcess,
    options: LaunchOptions & { readonly program: MemberProgram },
    observer: ProcessObserver,
    startedAtNs: number,
  ) {
    this.number = options.number
    this.addresses = options.addresses
    this.startedAtNs = startedAtNs
    this.program = options.program
    this.#command = command
    this.#observer = observer
    this.#leaveMs = options.protocol.leaveMs
    // When the process ends, nobody may be waiting for it to be ready any more.
    this.#becameReady.promise.catch(() => {})
    this.finished = this.#listen()
  }

  /** What it is called in messages. */
  get name(): string {
    const [first = ''] = this.addresses
    return this.addresses.length === 1 ? first : `${first} and ${this.addresses.length - 1} more`
  }

  get pid(): number {
    return this.#command.pid
  }

  get condition(): ProcessCondition {
    return this.#condition
  }

  get isRunning(): boolean {
    return this.#command.exit === undefined
  }

  get exit(): Exit | undefined {
    return this.#command.exit
  }

  /** When the process is gone; what it wrote may not have been read yet. */
  get exited(): Promise<Exit> {
    return this.#command.exited
  }

  get stderrTail(): string {
    return this.#command.stderrTail
  }

  /** Resolves when every agent of the process listens. */
  async ready(deadlineMs: number): Promise<void> {
    const timer = setTimeout(() => {
      const missing = this.addresses.filter((address) => !this.#ready.has(address))
      this.#becameReady.reject(
        this.#failure(`agent ${missing.join(', ')} was not ready within ${deadlineMs / 1000} s`),
      )
    }, deadlineMs)
    try {
      await this.#becameReady.promise
    } finally {
      clearTimeout(timer)
    }
  }

  send(command: AgentCommand): void {
    this.#command.write(`${JSON.stringify(command)}\n`)
  }

  pause(): void {
    if (this.#command.signal('SIGSTOP')) this.#condition = 'paused'
  }

  resume(): void {
    if (this.#command.signal('SIGCONT') && this.#condition === 'paused') this.#condition = 'running'
  }

  /** Sends SIGKILL, as a fault. Waits until the process is gone, and returns when the signal was sent. */
  async kill(): Promise<number> {
    this.#ending ??= 'killed'
    const atNs = await this.#command.kill()
    await this.finished
    return atNs
  }

  /** Tells one agent to say goodbye; the process ends with its last agent, by force when that takes too long. */
  leave(agent: string): void {
    const { signals } = this.program
    this.#left.add(agent)
    if (signals === undefined) this.send({ command: 'leave', agent })
    else this.#command.signal(signals.leave)
    if (this.#left.size < this.addresses.length) return
    this.#ending ??= 'stopped'
    void endWithin(this.#command, this.#leaveMs + GOODBYE_MS)
  }

  /** Tells the process to end, and kills it when its goodbye and its last telemetry take too long. */
  async stop(flushMs = FLUSH_MS): Promise<void> {
    this.#ending ??= 'stopped'
    this.resume()
    this.send({ command: 'shutdown' })
    this.#command.endInput()
    if (this.program.signals !== undefined) this.#command.signal(this.program.signals.stop)
    // An agent that does not listen yet has nobody to say goodbye to.
    const isStarting = this.#condition === 'starting'
    await endWithin(this.#command, isStarting ? ABANDON_MS : this.#leaveMs + flushMs)
    await this.finished
  }

  async #listen(): Promise<void> {
    for await (const heard of this.#command.lines()) {
      this.#hasSpoken = true
      const parsed = this.#read(heard)
      const isEvent = parsed?.ok === true && this.program.translate === undefined
      await this.#observer.line(this, heard.text, isEvent)
      if (parsed === undefined) continue
      if (parsed.ok && this.addresses.includes(parsed.event.agent)) this.#take(parsed.event)
      else
        this.#distrust(
          parsed.ok ? `an event for an unknown agent: ${parsed.event.agent}` : parsed.problem,
        )
    }
    await this.#command.exited
    this.#condition = this.#ending ?? 'died'
    this.#becameReady.reject(this.#failure(`agent ${this.name} exited during startup`))
    this.#observer.ended(this)
  }

  /** Undefined when it says nothing to us. */
  #read({ text, atNs: timeNs }: Heard): ParsedLine | undefined {
    const [agent = ''] = this.addresses
    if (this.program.translate === undefined) {
      return parseAgentLine(text, this.addresses.length === 1 ? { agent, timeNs } : { timeNs })
    }
    const event = this.program.translate(text, { agent, timeNs })
    return event && { ok: true, event }
  }

  #take(event: AgentEvent): void {
    if (event.event === 'ready') {
      this.#ready.add(event.agent)
      if (this.#ready.size === this.addresses.length && this.#condition === 'starting') {
        this.#condition = 'running'
        this.#becameReady.resolve()
      }
    }
    if (event.event === 'error') this.#lastError = event
    if (event.event !== 'members') this.#observer.event(this, event)
    else for (const line of memberLines(event)) this.#observer.event(this, line)
  }

  #distrust(problem: string): void {
    this.problemCount += 1
    if (this.problems.length < PROBLEMS_KEPT_MAX) this.problems.push(problem)
  }

  /** How the process ended and its last words, for an error or a warning. */
  describeEnd(): string {
    const exit = this.exit
    const how =
      exit === undefined
        ? 'still running'
        : exit.signal === undefined
          ? `exit code ${exit.code}`
          : `killed by ${exit.signal}`
    const error = this.#lastError
    const speaker = error === undefined || this.addresses.length === 1 ? '' : `${error.agent}: `
    const said = error === undefined ? undefined : `${speaker}${error.message}`
    const words = said ?? this.stderrTail.trim().split('\n').slice(-5).join('\n')
    return words === '' ? how : `${how}: ${words}`
  }

  #failure(what: string): UserError {
    const said = this.problems[0] === undefined ? '' : `; it wrote ${this.problems[0]}`
    return new UserError(`${what} (${this.describeEnd()})${said}`, { suggestion: this.#advice() })
  }

  #advice(): string | undefined {
    if (this.program.isOurs) {
      // That agent asked for real-time priority; one started by hand would not, and would show nothing.
      if (this.#lastError?.code === 'realtime-refused') return undefined
      return 'Start an agent manually to see its output: swimbench agent --bind 127.0.0.1:0'
    }
    if (this.exit?.code === 0) {
      return 'The command must stay in the foreground while the member runs. In a wrapper, use exec, wait or setsid --wait.'
    }
    if (!this.isRunning || this.program.translate !== undefined) return undefined
    if (this.stderrTail.includes('"event"')) {
      return 'The member wrote its events to stderr. Write them to stdout instead.'
    }
    return this.#hasSpoken
      ? undefined
      : 'The member printed nothing on stdout. Check that it flushes after each line.'
  }
}
