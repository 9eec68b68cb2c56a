/** What `spawn` returns on the virtual machine. A program is a function that gives it behaviour. */
import { EventEmitter } from 'node:events'
import { PassThrough, Writable } from 'node:stream'
import type { Timer, VirtualClock } from './clock.ts'

type Start = {
  readonly pid: number
  /** The program and its arguments. */
  readonly words: readonly string[]
  readonly cwd: string
  readonly environment: NodeJS.ProcessEnv
}

/** A contract event, of which the harness fills in what is missing. */
export type Line = {
  readonly event: string
  readonly peer?: string
  readonly id?: string | undefined
  readonly state?: string
  readonly message?: string
}

export class VirtualProcess extends EventEmitter {
  readonly pid: number
  readonly cwd: string
  readonly environment: NodeJS.ProcessEnv
  /** A wrapper, such as `nsenter` or Valgrind, removes its own words. */
  words: readonly string[]
  readonly stdin: Writable
  readonly stdout = new PassThrough()
  readonly stderr = new PassThrough()
  readonly stdio = [undefined, this.stdout, this.stderr]
  isRunning = true
  /** The counters that /proc and Valgrind report. */
  readonly used = { instructions: 1e6, sentPackets: 0, sentBytes: 0, receivedPackets: 0 }
  /** The pid of the strace that has attached to it. */
  tracerPid = 0
  onLine: (line: string) => void = () => {}
  onInputEnd: () => void = () => {}
  /** For every signal that a program can handle. */
  onSignal: (signal: NodeJS.Signals) => void = (signal) => this.exit(null, signal)
  readonly #clock: VirtualClock
  readonly #suspendedBy = new Set<'signal' | 'itself'>()
  readonly #postponed: (() => void)[] = []

  constructor(clock: VirtualClock, { pid, words, cwd, environment }: Start) {
    super()
    this.#clock = clock
    this.pid = pid
    this.words = words
    this.cwd = cwd
    this.environment = environment
    this.stdin = new Writable({
      write: (chunk, _, done) => {
        for (const line of String(chunk).split('\n').filter(Boolean))
          this.after(0, () => this.onLine(line))
        done()
      },
      final: (done) => {
        this.after(0, () => this.onInputEnd())
        done()
      },
    })
  }

  /** The value of an option that is written as `NAME=VALUE` or as two words. */
  option(name: string): string | undefined {
    const joined = this.words.find((word) => word.startsWith(`${name}=`))
    if (joined !== undefined) return joined.slice(name.length + 1)
    return this.words.includes(name) ? this.words[this.words.indexOf(name) + 1] : undefined
  }

  /** The task waits while the process is suspended, and never runs after its exit. */
  after(delayMs: number, task: () => void): Timer {
    return this.#clock.after(delayMs, () => {
      if (this.#suspendedBy.size > 0) this.#postponed.push(task)
      else if (this.isRunning) task()
    })
  }

  print(line: string | object): void {
    if (this.isRunning)
      this.stdout.write(`${typeof line === 'string' ? line : JSON.stringify(line)}\n`)
  }

  /** Does nothing at all for a while, like a program in a deadlock or a long garbage collection. */
  freeze(durationMs: number): void {
    this.#suspendedBy.add('itself')
    this.#clock.after(durationMs, () => this.#resume('itself'))
  }

  kill(signal: NodeJS.Signals = 'SIGTERM'): boolean {
    if (signal === 'SIGKILL') this.exit(null, signal)
    else if (signal === 'SIGSTOP') this.#suspendedBy.add('signal')
    else if (signal === 'SIGCONT') this.#resume('signal')
    else this.after(0, () => this.onSignal(signal))
    return true
  }

  exit(code: number | null, signal: NodeJS.Signals | null = null): void {
    if (!this.isRunning) return
    this.isRunning = false
    for (const pipe of this.stdio) pipe?.end()
    this.#clock.after(0, () => this.emit('exit', code, signal))
  }

  fail(message: string, code = 1): void {
    if (this.isRunning) this.stderr.write(`${message}\n`)
    this.exit(code)
  }

  unref(): void {}

  #resume(cause: 'signal' | 'itself'): void {
    this.#suspendedBy.delete(cause)
    for (const task of this.#postponed.splice(0)) this.after(0, task)
  }
}
