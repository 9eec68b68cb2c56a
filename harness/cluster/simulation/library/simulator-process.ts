/** A running simulator: sends commands, matches replies to them in order, and passes events on. */

import { z } from 'zod'
import type { AgentEvent } from '../../../../agent/contract.ts'
import { memoryStopText } from '../../../../analysis/judgement/failures/memory-stops.ts'
import { isCrash } from '../../../../analysis/readers/crash-report.ts'
import type { CrashReport } from '../../../../analysis/records/member-crash.ts'
import { type RunningCommand, startCommand } from '../../../machine/command.ts'
import { maskLog, maskReport } from '../../../machine/credentials.ts'
import { UserError } from '../../../machine/errors.ts'
import { jsonObject } from '../../../machine/json-object.ts'
import { type LastWords, lastWordsIn } from '../../members/crash-watch.ts'
import { MaskedEvents, maskedProblem } from '../../members/mask-json.ts'
import type { Crash } from '../simulated-process.ts'
import { STUCK, StuckWatch } from './stuck.ts'

export type Command = { readonly command: string } & Readonly<Record<string, unknown>>

const EMPTY = z.object({})

/** A defect of our simulator program. It never counts against the library. */
export class SimulatorDefect extends UserError {
  override readonly name: string = 'SimulatorDefect'
}

export class SimulatorProcess implements AsyncDisposable {
  /** Set once the library's code has crashed or memory has run out, which ends every member. */
  crash: Crash | undefined
  /** Skips `update` events without parsing them. */
  ignoresUpdates = false
  readonly #name: string
  readonly #running: RunningCommand
  readonly #pending: PromiseWithResolvers<unknown>[] = []
  #failure: unknown
  #watch: StuckWatch | undefined
  #isAbandoned = false

  private constructor(name: string, running: RunningCommand, onEvent: (event: AgentEvent) => void) {
    this.#name = name
    this.#running = running
    this.#read(onEvent).catch((error: unknown) => this.fail(error))
  }

  /** `name` is the library's name, for error messages. */
  static async start(
    name: string,
    [file = '', ...args]: readonly string[],
    onEvent: (event: AgentEvent) => void = () => {},
  ): Promise<SimulatorProcess> {
    const running = await startCommand(file, args, {
      stdin: 'pipe',
      bound: true,
      memoryRole: 'simulator',
      runsAs: 'member',
      environment: { RUST_BACKTRACE: '1' },
    })
    return new SimulatorProcess(name, running, onEvent)
  }

  /** It has crashed, was stuck, or did not answer after an interruption. The run can still be recorded. */
  get hasEnded(): boolean {
    return this.crash !== undefined || this.#isAbandoned
  }

  /** Ends the simulator if it makes no progress in `limitS` of CPU time, or stays busy after the signal. */
  watch(limitS: () => number, signal: AbortSignal): void {
    const isBusy = (): boolean => this.#pending.length > 0
    this.#watch = new StuckWatch({ pid: this.#running.pid, limitS, signal, isBusy }, () => {
      if (signal.aborted) this.#isAbandoned = true
      else this.crash = { code: undefined, signal: 'SIGKILL', lastLines: [STUCK] }
      this.fail(this.#error('was stopped'))
    })
  }

  /** The pending reply to the most recent command; undefined if all commands have been answered. */
  get lastReply(): Promise<unknown> | undefined {
    return this.#pending.at(-1)?.promise
  }

  /**
   * Sends a command and validates the reply. Once the simulator has failed, every command rejects with the same error.
   */
  async ask<Reply>(command: Command, shape: z.ZodType<Reply>): Promise<Reply> {
    if (this.#failure !== undefined) throw this.#failure
    const reply = Promise.withResolvers<unknown>()
    this.#pending.push(reply)
    // A burst of commands then takes one system call.
    this.#running.stdin?.cork()
    process.nextTick(() => this.#running.stdin?.uncork())
    this.#running.stdin?.write(`${JSON.stringify(command)}\n`)
    const { data, error } = shape.safeParse(await reply.promise)
    if (error === undefined) return data
    throw this.#defect(`gave an invalid reply to ${command.command}: ${z.prettifyError(error)}`)
  }

  /** After a crash of the library there is no member left to act on, so the command has no effect. */
  async send(command: Command): Promise<void> {
    await this.ask(command, EMPTY).catch((error: unknown) => {
      if (!this.hasEnded) throw error
    })
  }

  fail(error: unknown): void {
    this.#failure ??= error
    this.#watch?.stop()
    this.#running.signal('SIGKILL')
    for (const reply of this.#pending.splice(0)) reply.reject(this.#failure)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.fail(this.#error('was stopped'))
    await this.#running.exited
  }

  async #read(onEvent: (event: AgentEvent) => void): Promise<void> {
    const events = new MaskedEvents({ isForeign: false })
    // Lines that are not JSON are skipped, because a user's checkout of the library may print its own output.
    for await (const line of this.#running.lines()) {
      if (!line.startsWith('{')) continue
      if (this.ignoresUpdates && line.includes('"event":"update"')) continue
      if (line.includes('"event":')) {
        const { parsed } = events.parse(line)
        if (!parsed.ok)
          throw this.#defect(`printed an invalid event: ${maskedProblem(parsed.problem, line)}`)
        this.#watch?.reached(parsed.event.timeNs)
        onEvent(parsed.event)
        continue
      }
      const reply = jsonObject(line)
      if (reply === undefined) continue
      if (typeof reply['error'] === 'string')
        throw this.#error(`failed: ${maskLog(reply['error']).trim()}`)
      this.#watch?.answered()
      this.#pending.shift()?.resolve(reply)
    }
    const { code, signal, memory } = await this.#running.exited
    const stderr = maskReport(await this.#running.lastWords()).trim()
    const status = { code: code ?? null, signal: signal ?? null }
    const lastWords: LastWords = memory
      ? { lastLines: [memoryStopText(memory)] }
      : lastWordsIn(stderr, status, this.#name)
    const isLibrarys =
      isCrash({ ...status, ...lastWords }) &&
      !isOwnPanic(lastWords.report) &&
      !isOutOfMemory(lastWords.report)
    if (memory) this.crash = { code, signal, ...lastWords, memory }
    else if (isLibrarys && this.#failure === undefined) this.crash = { code, signal, ...lastWords }
    const cause = lastWords.lastLines.join('\n')
    const how = signal === undefined ? `exited with code ${code}` : `was killed by ${signal}`
    const advice =
      signal === 'SIGKILL' ? 'It may have run out of memory: use fewer --nodes.' : undefined
    if (isOwnPanic(lastWords.report)) throw this.#defect(`${how}: ${cause}`)
    throw this.#error(cause === '' ? how : `${how}: ${cause}`, advice)
  }

  #defect(what: string): SimulatorDefect {
    const suggestion = `This is a defect in swimbench, not in ${this.#name}. Real processes (swimbench run) are not affected.`
    return new SimulatorDefect(`the ${this.#name} simulator ${what}`, { suggestion })
  }

  #error(
    what: string,
    suggestion = 'Check the settings, and whether the same fails with swimbench run.',
  ): UserError {
    return new UserError(`the ${this.#name} simulator ${what}`, { suggestion })
  }
}

function isOutOfMemory(report: CrashReport | undefined): boolean {
  return /out of memory|memory allocation of/.test(report?.message ?? '')
}

/** Whether the simulator panicked outside the library's code. */
function isOwnPanic(report: CrashReport | undefined): boolean {
  if (report === undefined || isOutOfMemory(report)) return false
  // The simulator's own Rust files have no folder.
  if (report.runtime === 'rust') return /^(?:\.\/)?[\w-]+\.rs$/.test(report.frames[0]?.file ?? '')
  return report.frames.length > 0 && report.frames.every((one) => one.function?.startsWith('main.'))
}
