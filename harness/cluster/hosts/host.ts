/**
 * A host, as the harness sees it: asks it for services, hears its members, keeps their times in step with ours, and
 * notices when it is gone.
 */
import { findPackageJSON } from 'node:module'
import { dirname } from 'node:path'
import type { RunningCommand } from '../../machine/command.ts'
import { UserError } from '../../machine/errors.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { ForwardedConnections } from './forwarding.ts'
import { HostClock } from './host-clock.ts'
import {
  type HostServices,
  type Introduction,
  messageIn,
  type Reply,
  type ServiceName,
  type Told,
} from './messages.ts'

/** So many exchanges take some tens of milliseconds, and the fastest of them says when the two clocks agree. */
const FIRST_EXCHANGES = 100
const EXCHANGE_EVERY_MS = 500
/** With no word from a host for so long, it is out of reach; after the second it is lost. */
const SILENCE_MS = 2000
const SILENCE_MS_MAX = 15_000

/** A time in which nothing came from a host. */
export type Gap = { readonly fromNs: number; readonly toNs: number }

/** Hears what the host says of one process. */
export interface HostedProcess {
  /** When that cannot be kept for now, resolves as soon as it can. */
  take(told: Extract<Told, { process: number }>): Promise<void> | undefined
  /** Nothing was heard of the host since then. Its processes are gone, or soon: they end when it hears nothing of us. */
  lose(reason: string, atNs: number): void
}

type Answer = { resolve(value: never): void; reject(error: Error): void }

export class Host implements AsyncDisposable {
  readonly name: string
  readonly clock = new HostClock()
  /** When it was out of reach, and came back. */
  readonly gaps: Gap[] = []
  readonly #command: RunningCommand
  readonly #answers = new Map<number, Answer>()
  readonly #processes = new Map<number, HostedProcess>()
  readonly #connections = new ForwardedConnections(
    (connection, data) => void this.call('answer', connection, data).catch(() => {}),
  )
  /** What has another name on the host than here. */
  readonly #names = new Map<string, string>()
  /** When it was last heard of, if it is lost. */
  lostAtNs: number | undefined
  #introduction: Introduction | undefined
  #calls = 0
  #heardAtNs = nowNs()
  #lookedAtNs = nowNs()
  #isSilent = false
  #exchanging: NodeJS.Timeout | undefined
  #isLetGo = false

  private constructor(name: string, command: RunningCommand, lines: AsyncGenerator<string>) {
    this.name = name
    this.#command = command
    void this.#listen(lines)
  }

  /** `command` is this program on that host, and has greeted us. */
  static async open(name: string, command: RunningCommand, lines: AsyncGenerator<string>) {
    const host = new Host(name, command, lines)
    host.#introduction = await host.call('introduce')
    const { program, node } = host.#introduction
    host.alias(dirname(findPackageJSON(import.meta.url) ?? ''), program)
    host.alias(process.execPath, node)
    for (let count = 0; count < FIRST_EXCHANGES; count++) await host.#exchange()
    host.clock.turn(EXCHANGE_EVERY_MS * 1e6)
    host.#exchanging = setInterval(() => void host.#keepInStep(), EXCHANGE_EVERY_MS)
    return host
  }

  get introduction(): Introduction {
    if (this.#introduction === undefined)
      throw new Error('the host has not completed its handshake')
    return this.#introduction
  }

  call<Name extends ServiceName>(
    service: Name,
    ...parameters: Parameters<HostServices[Name]>
  ): Promise<Awaited<ReturnType<HostServices[Name]>>> {
    const call = this.#calls++
    const { promise, resolve, reject } = Promise.withResolvers<never>()
    this.#answers.set(call, { resolve, reject })
    if (this.#command.exit !== undefined) reject(this.#failure())
    this.#command.stdin?.write(`${JSON.stringify({ call, service, parameters })}\n`)
    return promise
  }

  /** Returns the port of the host at which its members reach `port` of this machine. */
  forward(port: number): Promise<number> {
    this.#connections.allow(port)
    return this.call('forward', port)
  }

  /** From now on what the process says goes there; returns its number. */
  adopt(process: HostedProcess): number {
    const number = this.#processes.size
    this.#processes.set(number, process)
    return number
  }

  /** What is called `here` on this machine is called `there` on the host. */
  alias(here: string, there: string): void {
    this.#names.set(here, there)
  }

  /** The same text with everything called as on the host. */
  localized(text: string): string {
    const longestFirst = [...this.#names].sort(([one], [other]) => other.length - one.length)
    return longestFirst.reduce(
      (sum, [here, there]) =>
        sum.replaceAll(new RegExp(`${escapeRegExp(here)}(?![\\w.-])`, 'g'), () => there),
      text,
    )
  }

  /** Ends everything that runs there. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#isLetGo = true
    clearInterval(this.#exchanging)
    this.#connections[Symbol.dispose]()
    this.#command.stdin?.end()
    await this.#command.endWithin(2000)
  }

  async #exchange(): Promise<void> {
    const askedNs = nowNs()
    const theirsNs = await this.call('nowNs')
    this.clock.take(askedNs, theirsNs, nowNs())
  }

  async #keepInStep(): Promise<void> {
    const atNs = nowNs()
    const silentMs = (atNs - this.#heardAtNs) / 1e6
    // Where this process had to wait itself, answers may lie there unread.
    const wasLate = (atNs - this.#lookedAtNs) / 1e6 > SILENCE_MS / 2
    this.#lookedAtNs = atNs
    if (!wasLate) {
      this.#isSilent ||= silentMs > SILENCE_MS
      if (silentMs > SILENCE_MS_MAX) this.#command.signal('SIGKILL')
    }
    await this.#exchange().catch(() => {})
    this.clock.turn(EXCHANGE_EVERY_MS * 1e6)
  }

  #hear(): void {
    const atNs = nowNs()
    if (this.#isSilent) this.gaps.push({ fromNs: this.#heardAtNs, toNs: atNs })
    this.#isSilent = false
    this.#heardAtNs = atNs
  }

  async #listen(lines: AsyncGenerator<string>): Promise<void> {
    for await (const line of lines) {
      this.#hear()
      const message = messageIn<Reply | Told>(line)
      if (message !== undefined) await this.#take(message)
    }
    await this.#command.exited
    clearInterval(this.#exchanging)
    const failure = this.#failure()
    for (const { reject } of this.#answers.values()) reject(failure)
    for (const process of this.#processes.values()) process.lose(failure.message, this.#heardAtNs)
    if (!this.#isLetGo) this.lostAtNs = this.#heardAtNs
  }

  #take(message: Reply | Told): Promise<void> | undefined {
    if ('isHere' in message) return undefined
    if ('process' in message) return this.#processes.get(message.process)?.take(message)
    if ('connection' in message) {
      this.#connections.take(message)
      return undefined
    }
    const answer = this.#answers.get(message.call)
    this.#answers.delete(message.call)
    if ('value' in message) answer?.resolve(message.value as never)
    else {
      const { problem, suggestion } = message
      answer?.reject(new UserError(`${this.name}: ${problem}`, { suggestion }))
    }
    return undefined
  }

  #failure(): UserError {
    const words = this.#command.stderrTail.trim().split('\n').at(-1) ?? ''
    return new UserError(`host ${this.name} was lost${words === '' ? '' : `: ${words}`}`)
  }
}

function escapeRegExp(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
}
