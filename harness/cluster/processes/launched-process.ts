/**
 * One launched process, which hosts one or more agents. This class reads their events, sends them commands, and makes
 * sure that the process ends. Lines that are not valid events are counted, and the first few are kept.
 */

import {
  type AgentCommand,
  type AgentEvent,
  type MemberLine,
  VIOLATION_CODE,
} from '../../../agent/contract.ts'
import { memoryStopText } from '../../../analysis/judgement/failures/memory-stops.ts'
import { isCrash, lastLinesIn } from '../../../analysis/readers/crash-report.ts'
import { SecretLines } from '../../../analysis/readers/logs/secrets/secret-lines.ts'
import type { MemberExit } from '../../../analysis/records/member-exit.ts'
import { type Exit, endWithin } from '../../machine/command.ts'
import { maskLog, maskReport } from '../../machine/credentials.ts'
import { UserError } from '../../machine/errors.ts'
import { noteInspectorIds } from '../../machine/inspector-ids.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { isStopped } from '../../machine/process-info.ts'
import { pidsOfTree } from '../../machine/process-tree.ts'
import { leaveSignalOf, speaksContract } from '../../subjects/from-adapter.ts'
import type { MemberOptions, MemberProgram } from '../../subjects/implementation.ts'
import { plainLine } from '../../subjects/log-patterns.ts'
import { unreportedBy } from '../../subjects/membership-reports.ts'
import type { AdaptedMember } from '../adapted/adapted-member.ts'
import { hasEventCode, mayHaveEventCode } from '../adapted/event-code.ts'
import { CONTRACT_EVENT, EventWatch } from '../adapted/event-watch.ts'
import { type Launch, type StartedMember, startMember } from '../adapted/start-member.ts'
import { CrashWatch, lastWordsIn } from '../members/crash-watch.ts'
import { ObserverIds } from '../members/event-ids.ts'
import { LogBudget } from '../members/log-budget.ts'
import { withLoopbackAddresses } from '../members/loopback-addresses.ts'
import { MaskedEvents, maskedProblem } from '../members/mask-json.ts'
import { MemberDirectory } from '../members/member-directory.ts'
import {
  type MemberProcess,
  type OutputLine,
  type ProcessCondition,
  type StartProgram,
  startHere,
} from '../members/member-process.ts'
import { memberLines, type ReceivedEvent } from '../members/member-rows.ts'
import { PeerLives } from '../members/peer-lives.ts'
import { RACE_CODE, RaceReader, withoutRaces } from './race-reader.ts'
import { fullWaitNote, PlainLogError, startupAdvice, waitingNote } from './startup-advice.ts'
import { stopTimeoutMs } from './stop-timeout.ts'

export type LaunchOptions = MemberOptions & {
  /** Processes are numbered in the order of their start. */
  readonly number: number
  readonly scriptedPeerCount?: number | undefined
  /** Shared by the processes of a cluster. */
  readonly directory?: MemberDirectory
  /** Allows the agent to listen without a key on an address that other machines can reach. */
  readonly isWithoutKey?: boolean
  readonly environment: Readonly<Record<string, string>>
  /** Starts a program on the host of the process's addresses. Default: this machine. */
  readonly run?: StartProgram
  readonly program: MemberProgram
  /** See `ClusterOptions`. */
  readonly eventWaitMs?: number | undefined
}

/** Only for our own member programs, and not part of the contract. `subjects/member-code/held-reports.go` explains them. */
export type CostCommand = {
  readonly command: 'hold' | 'release' | 'expire' | 'gossip' | 'cycle' | 'time-out' | 'side-call'
}

export interface ProcessObserver {
  /** Called for every line on stdout, except the log lines of a flood. The process cannot write more until this resolves. */
  line?(process: LaunchedProcess, text: string, isEvent: boolean): void | Promise<void>
  /** Called for each line that is not an event, except in a flood. `line` gets those on stdout too. */
  log?(process: LaunchedProcess, text: string, stream: 'stdout' | 'stderr'): void
  /** Called for each event. `member` events are reduced to one state per address, across all identities it has had. */
  event?(process: LaunchedProcess, event: ReceivedEvent): void
  /** Every `member` event as the member reported it, per identity. Called before `event`. */
  report?(process: LaunchedProcess, line: MemberLine): void
  /** A message that the user should see while waiting. */
  note?(text: string): void
  /** The process is gone and its last line has been read. */
  ended?(process: LaunchedProcess): void
}

/** On an idle core an agent is ready in half a second. */
export const READY_DEADLINE_MS = 30_000
const PROBLEMS_KEPT_MAX = 5
const LAST_LINES = 5
const DEADLINE_STEP_MS = 250
const OUTPUT_CHARS_MAX = 1000
/** Enough for a crash report with the stacks of many threads. */
const LOG_LINES_KEPT = 1000
/** A program may log for a long time before its first event, so plain logs get a notice and are not yet an error. */
const PLAIN_LOG_NOTICE_MS = 4000
/** The built-in agent limits its own shutdown, which takes longer if it is short of CPU. */
const OWN_FLUSH_MS = 15_000
/** A race does not end a member or delay its exit, and a Rust panic names its function. */
const CHECKED_ENVIRONMENT = { GORACE: 'exitcode=0 atexit_sleep_ms=0', RUST_BACKTRACE: '1' }
/** The default exit code of a Go program in which a race was detected. */
const RACE_EXIT_CODE = 66
const ABANDON_MS = 500

export type EndRequest = { readonly kind: 'leave' | 'stop'; readonly graceMs: number }

export class LaunchedProcess {
  readonly number: number
  readonly addresses: readonly string[]
  readonly startedAtNs: number
  readonly pid: number
  /** Resolves when the process has exited. Some of its output may still be unread. */
  readonly exited: Promise<Exit>
  /** The lines that were not valid events: their number, and the first few. */
  problemCount = 0
  readonly problems: string[] = []
  /** Resolves when the process has exited and all of its output has been read. */
  readonly finished: Promise<void>
  readonly program: MemberProgram
  /** Complete once the process has `finished`. */
  readonly crashes: CrashWatch
  /** Reaches the ports of a member that has an adapter. */
  readonly access: StartedMember['access']
  readonly #directory: MemberDirectory
  readonly #adapted: AdaptedMember | undefined
  /** Its adapter has patterns or polls, so its stderr arrives on stdout. */
  readonly #isReadByAdapter: boolean
  /** Only for a quoted command. */
  readonly #eventWatch: EventWatch | undefined
  readonly #eventWaitMs: number | undefined
  /** Resolves when it is settled whether the member is presumed to print no events. */
  readonly #eventWait: Promise<void>
  readonly #events: MaskedEvents
  readonly #secretLines = { stdout: new SecretLines(), stderr: new SecretLines() }
  readonly #lives = new PeerLives((peer, id) => this.#directory.ids.wasAnnounced(peer, id))
  readonly #ids: ObserverIds
  /** The last log lines of a program that does not print contract events. */
  readonly #lastLines: string[] = []
  readonly #logBudget: LogBudget
  readonly #races = new RaceReader((report) => this.#takeError(RACE_CODE, report, false))
  #command: MemberProcess
  #observer: ProcessObserver
  #leaveMs: number
  readonly #stopTimeoutMs: number
  readonly #endRequests: (EndRequest & { readonly dueAtNs: number })[] = []
  condition: ProcessCondition = 'starting'
  #requestedEnd: 'stopped' | 'killed' | undefined
  /** The latest time during which nothing counts against the member. Its end is infinite while it lasts. */
  #excused: { readonly fromNs: number; toNs: number } | undefined
  #lineAtStop: string | undefined
  #readyAgents = new Set<string>()
  #departedAgents = new Set<string>()
  #lastError: Extract<AgentEvent, { event: 'error' }> | undefined
  /** The first lines on stdout, until one of them is an event. */
  #plainLines: string[] | undefined = []
  #becameReady = Promise.withResolvers<void>()

  static async start(options: LaunchOptions, observer: ProcessObserver): Promise<LaunchedProcess> {
    const { run = startHere, directory = new MemberDirectory() } = options
    const startedAtNs = nowNs()
    const environment = {
      ...stackVariables(),
      ...options.environment,
      ...(options.program.checks !== undefined && CHECKED_ENVIRONMENT),
      ...(options.features && { SWIMBENCH_FEATURES: JSON.stringify(options.features) }),
      ...(options.isWithoutKey === true && { SWIMBENCH_WITHOUT_KEY: '1' }),
    }
    const launch = { ...options, run, directory, environment, stopTimeoutMs: stopTimeoutMs() }
    return new LaunchedProcess(await startMember(launch), launch, observer, startedAtNs)
  }

  private constructor(
    { command, access, drive, untilListening }: StartedMember,
    options: LaunchOptions & Launch & { readonly stopTimeoutMs: number },
    observer: ProcessObserver,
    startedAtNs: number,
  ) {
    this.number = options.number
    this.#logBudget = new LogBudget(options.scriptedPeerCount)
    this.addresses = options.addresses
    this.startedAtNs = startedAtNs
    this.program = options.program
    this.crashes = new CrashWatch(options.program.name, options.program.expectedCrashes)
    this.access = access
    this.pid = command.pid
    this.exited = command.exited
    this.#command = command
    this.#observer = observer
    this.#leaveMs = options.protocol.leaveMs
    this.#stopTimeoutMs = options.stopTimeoutMs
    this.#directory = options.directory
    this.#ids = new ObserverIds(options.directory.ids)
    this.#events = new MaskedEvents({ isForeign: !this.program.isOurs && !this.program.isBuiltIn })
    const adapter = this.program.adapted?.adapter
    this.#isReadByAdapter = adapter !== undefined && !speaksContract(adapter)
    const observed = this.#isReadByAdapter ? undefined : this.program.observed
    this.#eventWatch = observed && new EventWatch(observed)
    this.#eventWaitMs = observed && options.eventWaitMs
    this.#eventWait = this.#becomeReadyIfSilent(untilListening, options)
    this.#adapted = drive?.({
      event: (event) => this.#takeDerived(event),
      problem: (text) => this.#noteProblem(text),
      failure: (message) => this.#abandon(message),
    })
    // The promise is rejected when the process ends, possibly with no caller waiting for it.
    this.#becameReady.promise.catch(() => {})
    this.finished = this.#listen()
    command.readStderr((line) => void this.#log(this.#logLine(line, 'stderr'), 'stderr'))
  }

  /** The name of the process in messages. */
  get name(): string {
    const [first = ''] = this.addresses
    return this.addresses.length === 1 ? first : `${first} and ${this.addresses.length - 1} more`
  }

  get isRunning(): boolean {
    return this.#command.exit === undefined
  }

  get hasBeenReady(): boolean {
    return this.#readyAgents.size === this.addresses.length
  }

  /** What it had written after its last line feed, such as a prompt, when it was stopped or else by now. It is not masked. */
  get unfinishedLine(): string {
    const { unfinishedLine, stderrTail } = this.#command
    return (
      this.#lineAtStop ?? (unfinishedLine || stderrTail.slice(stderrTail.lastIndexOf('\n') + 1))
    )
  }

  get isToldToEnd(): boolean {
    return this.#requestedEnd !== undefined
  }

  get exit(): Exit | undefined {
    return this.#command.exit
  }

  get stderrTail(): string {
    const lines = [...this.#lastLines, ...this.#command.stderrTail.split('\n')]
    const text = maskReport(lines.map(plainLine).join('\n'))
    return this.exit?.code === RACE_EXIT_CODE ? text : withoutRaces(text)
  }

  /** It was told to leave or stop, and had to be killed. */
  get isOverdue(): boolean {
    return this.condition === 'stopped' && this.exit?.signal === 'SIGKILL'
  }

  /** The request that it did not obey, although it had the usual time for it. */
  get ignoredRequest(): EndRequest | undefined {
    const { exit } = this
    if (exit === undefined || !this.isOverdue) return undefined
    return this.#endRequests.find(({ dueAtNs }) => dueAtNs <= exit.atNs)
  }

  /** Undefined unless the process has ended without being told to. */
  get unexpectedExit(): MemberExit | undefined {
    return this.condition === 'died' ? this.#describeExit() : undefined
  }

  /** Undefined unless the process was told to leave or stop, and crashed instead. */
  get crashOnStop(): MemberExit | undefined {
    if (this.hasExcusedExit) return undefined
    const exit = this.condition === 'stopped' && this.exit?.code !== 0 && this.#describeExit()
    // Its last lines may quote a report from before the request, which is among the crashes that it survived.
    return exit && isCrash({ ...exit, lastLines: [] }) ? { ...exit, isOnStop: true } : undefined
  }

  /** It ended by itself while it was excused. Its condition is then `stopped`. */
  get hasExcusedExit(): boolean {
    return this.exit !== undefined && this.exit.atNs < (this.#excused?.toNs ?? 0)
  }

  /**
   * For a time in which we trace the member or add load, and may therefore be the cause of whatever goes wrong. Its exit, crash
   * reports and errors are not held against it until the result is disposed of, or it is told to end.
   */
  excuse(): Disposable {
    const excused = { fromNs: nowNs(), toNs: Number.POSITIVE_INFINITY }
    if (this.isRunning && this.#requestedEnd === undefined) this.#excused = excused
    return { [Symbol.dispose]: () => this.#endExcuse(excused) }
  }

  #endExcuse(excused = this.#excused): void {
    if (excused) excused.toNs = Math.min(excused.toNs, nowNs())
  }

  /** The last words of a process are read after its exit. */
  get #isExcused(): boolean {
    return this.hasExcusedExit || this.#excused?.toNs === Number.POSITIVE_INFINITY
  }

  #describeExit(): MemberExit | undefined {
    const { exit, adapterFailure } = this
    if (exit === undefined) return undefined
    const fatal = this.#lastError?.fatal ? this.#lastError.message : undefined
    return {
      members: [...this.addresses],
      code: exit.code ?? null,
      // After an adapter's failure, the harness itself sent the signal, so it is not reported.
      signal: adapterFailure === undefined ? (exit.signal ?? null) : null,
      afterS: Math.max(0, exit.atNs - this.startedAtNs) / 1e9,
      ...(fatal === undefined || this.crashes.hasFatalEnding
        ? this.crashes.lastWords(statusOf(exit), this.stderrTail)
        : lastWordsIn(fatal, statusOf(exit), this.program.name)),
      ...(exit.memory && { memory: exit.memory }),
    }
  }

  /** The last lines on stderr, unless the observer has already received them merged into stdout. */
  get unreadStderr(): string[] {
    return this.#isReadByAdapter ? [] : this.stderrTail.split('\n').filter(Boolean).map(maskLog)
  }

  get logLinesCut(): number {
    return this.#logBudget.cut + (this.#command.stderrLinesCut ?? 0)
  }

  get adapterFailure(): string | undefined {
    return this.#lastError?.code === 'adapter' ? this.#lastError.message : undefined
  }

  /** The adapter's pattern for dead peers. Undefined once any member of the cluster has reported a dead peer. */
  get unmatchedDeadPattern(): RegExp | undefined {
    const pattern = this.program.adapted?.adapter.patterns?.dead
    return this.#directory.reportedStates.has('dead') ? undefined : pattern
  }

  /** Shared by all members of the cluster. */
  get timedLines(): MemberDirectory['timedLines'] {
    return this.#directory.timedLines
  }

  /** Whether its member lists more than one living identity at this address. */
  hasSeveralLives(peer: string): boolean {
    return this.addresses.some((agent) => this.#lives.hasSeveral(agent, peer))
  }

  /** Resolves when every agent of the process listens. */
  async ready(defaultDeadlineMs = READY_DEADLINE_MS): Promise<void> {
    const deadlineMs = this.program.adapted?.adapter.timeoutMs ?? defaultDeadlineMs
    // Steps are counted instead of time, because a harness that is short of CPU sees a member's port late.
    const stepMs = Math.min(deadlineMs, DEADLINE_STEP_MS)
    let waitedMs = 0
    using _deadline = setInterval(async () => {
      waitedMs += stepMs
      if (waitedMs < deadlineMs) return
      if (this.#eventWatch?.state === 'listening') await this.#eventWait
      const missing = this.addresses.filter((address) => !this.#readyAgents.has(address))
      this.#becameReady.reject(
        this.#failure(`agent ${missing.join(', ')} was not ready within ${deadlineMs / 1000} s`),
      )
    }, stepMs)
    using _notice = setTimeout(() => {
      const waits = { deadlineMs, eventWaitMs: this.#eventWaitMs }
      const note = waitingNote(this.program, this.name, this.#plainLog[0], waits)
      if (note !== undefined) this.#observer.note?.(note)
    }, PLAIN_LOG_NOTICE_MS)
    await this.#becameReady.promise
  }

  send(command: AgentCommand | CostCommand): void {
    if (this.#speaksContract) this.#command.write(`${JSON.stringify(command)}\n`)
  }

  /** Returns false if the process has stopped reading its commands. */
  publish(agent: string, payload: string): boolean {
    if (this.program.adapted?.adapter.publish) return this.#adapted?.publish(payload) === true
    return this.sendTo(agent, { command: 'publish', payload })
  }

  /** Returns false if the process has stopped reading its commands. */
  sendTo(agent: string, command: AgentCommand): boolean {
    const addressed = this.addresses.length > 1 ? { ...command, agent } : command
    return this.#command.write(`${JSON.stringify(addressed)}\n`)
  }

  pause(): void {
    this.#adapted?.watchdog.pause()
    if (this.#command.signal('SIGSTOP')) this.condition = 'paused'
  }

  resume(): void {
    this.#adapted?.watchdog.resume()
    if (this.#command.signal('SIGCONT') && this.condition === 'paused') this.condition = 'running'
  }

  /** Sends SIGKILL, as a fault. Waits until the process is gone, and returns when the signal was sent. */
  async kill(): Promise<number> {
    this.#requestedEnd ??= 'killed'
    this.#endExcuse()
    const atNs = await this.#command.kill()
    await this.finished
    return atNs
  }

  /** Makes one agent leave gracefully. The process exits with its last agent, and is killed if that takes too long. */
  leave(agent: string): void {
    const signal = this.#leaveSignal
    this.#departedAgents.add(agent)
    if (signal === undefined) this.send({ command: 'leave', agent })
    else this.#command.signal(signal)
    if (this.#departedAgents.size < this.addresses.length) return
    this.crashes.noteStop(nowNs())
    this.#requestedEnd ??= 'stopped'
    this.#endExcuse()
    void this.#awaitEnd({ kind: 'leave', graceMs: this.#leaveMs + this.#stopTimeoutMs })
  }

  /** Asks the process to shut down, and kills it if its graceful leave and its last telemetry take too long. */
  async stop(
    flushMs = Math.max(this.#stopTimeoutMs, this.program.isOurs ? OWN_FLUSH_MS : 0),
  ): Promise<void> {
    this.#lineAtStop = this.unfinishedLine
    this.#requestedEnd ??= 'stopped'
    this.#endExcuse()
    this.crashes.noteStop(nowNs())
    // A member can catch SIGCONT, so it gets that only if it could not stop otherwise.
    if (this.condition === 'paused' || pidsOfTree(this.pid).some(isStopped)) this.resume()
    this.send({ command: 'shutdown' })
    // A program with a prompt may crash at the end of its input, which would count against it.
    if (this.#speaksContract || unreportedBy(this.program).length === 0) this.#command.endInput()
    if (this.#leaveSignal !== undefined) this.#command.signal('SIGTERM')
    // Only a running member that speaks the contract has final events worth waiting for.
    const isAbandoned =
      this.condition === 'starting' || !this.#speaksContract || this.#eventWatch?.isUnproven
    const graceMs = isAbandoned ? ABANDON_MS : this.#leaveMs + flushMs
    if (isAbandoned || flushMs < this.#stopTimeoutMs) await endWithin(this.#command, graceMs)
    else await this.#awaitEnd({ kind: 'stop', graceMs })
    await this.finished
  }

  async #awaitEnd(request: EndRequest): Promise<void> {
    // A timer may fire a little early by this clock.
    this.#endRequests.push({ ...request, dueAtNs: nowNs() + 0.9 * request.graceMs * 1e6 })
    await endWithin(this.#command, request.graceMs)
  }

  get #speaksContract(): boolean {
    return !this.#isReadByAdapter && this.#eventWatch?.state !== 'silent'
  }

  async #becomeReadyIfSilent(
    untilListening: StartedMember['untilListening'],
    { isRemote }: Launch,
  ): Promise<void> {
    if (this.#eventWaitMs === undefined || untilListening === undefined) return
    const expectsEvents = async (): Promise<boolean> => {
      const isExpected = await (isRemote
        ? mayHaveEventCode(this.program.files)
        : hasEventCode(this.pid))
      if (isExpected) this.#observer.note?.(fullWaitNote(this.program))
      return isExpected
    }
    if (!(await this.#eventWatch?.staysSilent(this.#eventWaitMs, untilListening, expectsEvents)))
      return
    // Its lines so far were logs, and not invalid events.
    this.problemCount = 0
    this.problems.length = 0
    if (this.hasBeenReady) return
    const [agent = ''] = this.addresses
    this.#takeDerived({ event: 'ready', agent, timeNs: nowNs() })
  }

  /** The first lines of a running program that should print events, and prints only other text. */
  get #plainLog(): string[] {
    const { stderrTail, program } = this
    const isExpected =
      this.#speaksContract && !program.isOurs && !program.isBuiltIn && this.isRunning
    if (!isExpected || this.#plainLines === undefined || CONTRACT_EVENT.test(stderrTail)) return []
    const lines = [...this.#plainLines, ...stderrTail.split('\n')].map(plainLine)
    return lines
      .filter((line) => line.trim() !== '')
      .slice(0, LAST_LINES)
      .map(maskLog)
  }

  /** The signal that makes the member leave. Undefined if the member leaves on a command instead. */
  get #leaveSignal(): NodeJS.Signals | undefined {
    const leave = this.program.adapted && leaveSignalOf(this.program.adapted.adapter)
    const ignoresCommands = this.#eventWatch?.state === 'silent' || this.#eventWatch?.isUnproven
    return leave === 'none' || ignoresCommands ? 'SIGTERM' : leave
  }

  async #listen(): Promise<void> {
    for await (const output of this.#command.lines()) {
      this.#eventWatch?.take(output.text)
      if (this.#speaksContract) await this.#takeLine(output)
      else {
        await this.#log(this.#logLine(output.text, 'stdout'), 'stdout')
        if (this.#lastLines.push(plainLine(output.text)) > LOG_LINES_KEPT) this.#lastLines.shift()
        this.#adapted?.read(plainLine(output.text), output.atNs)
      }
    }
    await this.#command.exited
    this.#eventWatch?.end()
    await this.#adapted?.[Symbol.asyncDispose]()
    // A member that exhausts memory while it stops has not ended as it was asked to.
    this.condition = this.exit?.memory ? 'died' : (this.#requestedEnd ?? 'died')
    if (this.#excused && this.hasExcusedExit) {
      this.condition = 'stopped'
      // A report from before that time is one that the member survived.
      this.crashes.noteStop(this.#excused.fromNs)
    }
    // A process that crashed just as a fault killed it has no exit in the record, so its report must stand alone.
    const isKilled = this.condition === 'killed'
    const status = isKilled ? { code: null, signal: 'SIGKILL' } : statusOf(this.exit)
    this.crashes.end(status, this.exit?.atNs)
    this.#becameReady.reject(this.#failure(`agent ${this.name} exited during startup`))
    this.#observer.ended?.(this)
  }

  async #takeLine({ text, atNs: timeNs }: OutputLine): Promise<void> {
    const [agent = ''] = this.addresses
    const defaults = this.addresses.length === 1 ? { agent, timeNs } : { timeNs }
    const { parsed, line } = this.#events.parse(text, defaults)
    if (parsed.ok || CONTRACT_EVENT.test(text)) this.#plainLines = undefined
    if (!parsed.ok) {
      const logLine = this.#logLine(line, 'stdout')
      if (this.#plainLines && this.#plainLines.length < LAST_LINES) this.#plainLines.push(logLine)
      const isKept = this.problems.length < PROBLEMS_KEPT_MAX
      this.#noteProblem(isKept ? maskedProblem(parsed.problem, line, maskLog(logLine)) : '')
      return this.#log(logLine, 'stdout')
    }
    const event = this.program.isOurs
      ? parsed.event
      : withLoopbackAddresses(parsed.event, (address) => this.#directory.onLoopback(address))
    if (event.event === 'error') Object.assign(event, { message: plainLine(event.message) })
    await this.#observer.line?.(this, event.event === 'error' ? JSON.stringify(event) : line, true)
    if (this.addresses.includes(event.agent)) this.#take(event)
    else this.#noteProblem(`an event for an unknown agent: ${event.agent}`)
  }

  async #log(line: string, stream: 'stdout' | 'stderr'): Promise<void> {
    if (this.#races.take(line)) return
    if (!this.#isExcused) this.crashes.take(line, stream, nowNs())
    const admitted = this.#logBudget.admit(line)
    if (admitted === undefined) return
    const text = maskLog(admitted)
    if (text !== '') this.#observer.log?.(this, text, stream)
    if (stream === 'stdout') await this.#observer.line?.(this, text, false)
  }

  /** Removes colours, and the secrets that only earlier lines reveal. It must also see the lines that a flood loses. */
  #logLine(line: string, stream: 'stdout' | 'stderr'): string {
    noteInspectorIds(line)
    return this.#secretLines[stream].mask(plainLine(line))
  }

  /** Events from patterns and polling are captured like contract lines. */
  #takeDerived(event: AgentEvent): void {
    void this.#observer.line?.(this, JSON.stringify(event), true)
    this.#take(event)
  }

  /**
   * Stops a member whose adapter has failed. Its view no longer updates, and would be mistaken for a valid measurement.
   */
  #abandon(reason: string): void {
    if (this.#requestedEnd !== undefined || this.#isExcused) return
    this.#takeError('adapter', reason, true)
    this.#command.signal('SIGKILL')
  }

  #takeError(code: string, text: string, fatal: boolean): void {
    const [agent = ''] = this.addresses
    const lines = code === RACE_CODE ? text.split('\n') : [text]
    const message = lines.map((line) => maskLog(plainLine(line))).join('\n')
    this.#takeDerived({ event: 'error', agent, timeNs: nowNs(), code, message, fatal })
  }

  #take(event: AgentEvent): void {
    if (event.event === 'error' && this.#isExcused) return
    if (event.event === 'ready' || event.event === 'identity') {
      this.#directory.identify(event.agent, event.id)
    }
    if (event.event === 'ready') {
      this.#readyAgents.add(event.agent)
      if (this.hasBeenReady && this.condition === 'starting') {
        this.condition = 'running'
        this.#becameReady.resolve()
        void this.#adapted?.join()
      }
    }
    if (event.event === 'error' && event.code !== VIOLATION_CODE && event.code !== RACE_CODE)
      this.#lastError = event
    if (event.event === 'members') for (const line of memberLines(event)) this.#takeMember(line)
    else if (event.event !== 'member') this.#observer.event?.(this, event)
    else if (!this.#speaksContract) this.#takeMember(event)
    else for (const line of this.#ids.resolve(event)) this.#takeMember(line)
  }

  #takeMember(line: MemberLine): void {
    this.#observer.report?.(this, line)
    const change = this.#lives.take(line, this.#directory.idAt(line.peer))
    if (change !== undefined) this.#observer.event?.(this, change)
  }

  #noteProblem(problem: string): void {
    this.problemCount += 1
    if (this.problems.length < PROBLEMS_KEPT_MAX) this.problems.push(maskLog(plainLine(problem)))
  }

  /** How the process ended and its last output, for an error or a warning. */
  describeEnd(): string {
    if (this.exit?.memory) return `${describeExit(this.exit)}: ${memoryStopText(this.exit.memory)}`
    const error = this.#lastError
    const agentPrefix = this.addresses.length === 1 ? '' : `${error?.agent}: `
    const lastOutput = error ? agentPrefix + error.message : lastLinesIn(this.stderrTail).join('\n')
    const exitText = describeExit(this.exit)
    return this.adapterFailure ?? (lastOutput === '' ? exitText : `${exitText}: ${lastOutput}`)
  }

  #failure(summary: string): UserError {
    const lacksPort = this.#eventWaitMs !== undefined && this.program.observed?.hasEvents === false
    if (this.#plainLog.length > 0 && !lacksPort)
      return new PlainLogError(this.program, this.name, this.#plainLog)
    // The lines of a program that need not print events are no invalid ones.
    const output = (lacksPort && this.#plainLines?.map(maskLog).join('\n')) || this.problems[0]
    const firstProblem =
      output === undefined ? '' : `; it wrote ${output.slice(0, OUTPUT_CHARS_MAX)}`
    const { program, exit, stderrTail } = this
    const suggestion = startupAdvice({
      program,
      exit,
      stderrTail,
      errorCode: this.#lastError?.code,
      lacksPort,
      hasPrinted: this.#plainLines?.length !== 0,
    })
    return new UserError(`${summary} (${this.describeEnd()})${firstProblem}`, { suggestion })
  }
}

/**
 * Makes Rust's panics and UBSan's reports name their function, unless the user has chosen otherwise. Errors that Rust
 * libraries return still capture no backtrace, so a member that does not crash runs as fast as before.
 */
function stackVariables(): Record<string, string> {
  const { RUST_BACKTRACE, RUST_LIB_BACKTRACE = '0', UBSAN_OPTIONS } = process.env
  return {
    ...(RUST_BACKTRACE === undefined && { RUST_BACKTRACE: '1', RUST_LIB_BACKTRACE }),
    ...(UBSAN_OPTIONS === undefined && { UBSAN_OPTIONS: 'print_stacktrace=1' }),
  }
}

function statusOf(exit: Exit | undefined): Pick<MemberExit, 'code' | 'signal'> {
  return { code: exit?.code ?? null, signal: exit?.signal ?? null }
}

function describeExit(exit: Exit | undefined): string {
  if (exit === undefined) return 'still running'
  return exit.signal === undefined ? `exit code ${exit.code}` : `signal ${exit.signal}`
}
