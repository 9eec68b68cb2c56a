/** A process with members on another host, driven as if it ran here. All times that it tells are of our clock. */
import { Readable } from 'node:stream'
import type { AgentEvent } from '../../../agent/contract.ts'
import type { Exit } from '../../machine/command.ts'
import { nowNs } from '../../machine/now-ns.ts'
import type { Heard, MemberProcess, Program } from '../members/member-process.ts'
import type { Host } from './host.ts'
import type { Told } from './messages.ts'
import { translateTimes } from './translate-times.ts'

/** Lines that nobody has read yet. With more, the host has to hold them back. */
const UNREAD_MAX = 10_000

export class RemoteProcess implements MemberProcess {
  pid = 0
  exit: Exit | undefined
  stderrTail = ''
  readonly exited: Promise<Exit>
  readonly #host: Host
  readonly #number: number
  readonly #heard: Readable
  #end: (exit: Exit) => void
  #room = Promise.withResolvers<void>()

  static async start(
    host: Host,
    { file, args }: Program,
    environment: Readonly<Record<string, string>>,
  ): Promise<RemoteProcess> {
    const started = new RemoteProcess(host)
    const program = { file: host.localized(file), args: args.map((arg) => host.localized(arg)) }
    const localized = Object.entries(environment).map(([key, value]) => [
      key,
      host.localized(value),
    ])
    started.pid = await host.call('start', started.#number, program, Object.fromEntries(localized))
    return started
  }

  private constructor(host: Host) {
    this.#host = host
    this.#heard = new Readable({
      objectMode: true,
      highWaterMark: UNREAD_MAX,
      read: () => this.#room.resolve(),
    })
    const { promise, resolve } = Promise.withResolvers<Exit>()
    this.exited = promise
    this.#end = resolve
    this.#number = host.adopt(this)
  }

  lines(): AsyncIterable<Heard> {
    return this.#heard
  }

  write(text: string): void {
    tell(this.#host.call('write', this.#number, text))
  }

  endInput(): void {
    tell(this.#host.call('endInput', this.#number))
  }

  signal(signal: NodeJS.Signals): boolean {
    if (this.exit === undefined) tell(this.#host.call('signal', this.#number, signal))
    return this.exit === undefined
  }

  async kill(): Promise<number> {
    const atNs = await this.#host.call('signal', this.#number, 'SIGKILL').catch(() => null)
    return atNs === null ? nowNs() : this.#host.clock.toOurs(atNs)
  }

  take(told: Extract<Told, { process: number }>): Promise<void> | undefined {
    if ('exit' in told) {
      this.stderrTail = told.lastWords
      this.#finish({ ...told.exit, atNs: this.#host.clock.toOurs(told.exit.atNs) })
      return undefined
    }
    if ('packets' in told || 'broken' in told) return undefined
    // Nobody wants to know any more.
    if (this.#heard.destroyed || this.exit !== undefined) return undefined
    const text =
      'line' in told
        ? this.#onOurClock(told.line)
        : `${told.leftOut} lines were dropped because the connection to the host was too slow`
    if (text === undefined) return undefined
    const atNs = 'line' in told ? this.#host.clock.toOurs(told.atNs) : 0
    if (this.#heard.push({ text, atNs } satisfies Heard)) return undefined
    this.#room = Promise.withResolvers()
    return this.#room.promise
  }

  lose(reason: string, atNs: number): void {
    if (this.exit !== undefined) return
    this.stderrTail = reason
    this.#finish({ code: undefined, signal: 'SIGKILL', atNs })
  }

  #finish(exit: Exit): void {
    this.exit = exit
    this.#heard.push(null)
    this.#end(exit)
  }

  /** Lines that are no events stay as they are; whoever reads them says what is wrong. */
  #onOurClock(line: string): string | undefined {
    if (!line.startsWith('{')) return line
    try {
      const event = JSON.parse(line) as AgentEvent
      if (typeof event.timeNs !== 'number') return line
      const translated = translateTimes(event, (timeNs) => this.#host.clock.toOurs(timeNs))
      return translated && JSON.stringify(translated)
    } catch {
      return line
    }
  }
}

/** What a host that is gone cannot be told any more shows elsewhere. */
function tell(call: Promise<unknown>): void {
  call.catch(() => {})
}
