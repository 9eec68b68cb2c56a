/**
 * The harness's connection to one remote host. It calls the host's services, receives its members' output, tracks
 * its clock offset, and detects when the host is lost.
 */
import { findPackageJSON } from 'node:module'
import { dirname } from 'node:path'
import type { RunningCommand } from '../../machine/command.ts'
import { UserError } from '../../machine/errors.ts'
import { jsonObject } from '../../machine/json-object.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { ForwardedConnections } from './forwarding.ts'
import { HostClock } from './host-clock.ts'
import type {
  HostNotification,
  HostServices,
  Introduction,
  Reply,
  ServiceName,
} from './messages.ts'

/**
 * The number of clock readings requested on connecting, which takes tens of milliseconds. The reading with the shortest
 * round trip gives the initial clock offset.
 */
const FIRST_EXCHANGES = 100
const EXCHANGE_EVERY_MS = 500
/** A silent host counts as unreachable after `SILENCE_MS`, and as permanently lost after `SILENCE_MS_MAX`. */
const SILENCE_MS = 2000
const SILENCE_MS_MAX = 15_000

/** A period in which nothing arrived from a host. */
export type Gap = { readonly fromNs: number; readonly toNs: number }

/** Receives the host's notifications about one process. */
export interface HostedProcess {
  /**
   * Handles a notification. If the receiver's buffer is full, returns a promise that resolves when there is room again.
   */
  take(message: Extract<HostNotification, { process: number }>): Promise<void> | undefined
  /**
   * Called when the host is lost; `atNs` is the time of its last message. The process can be treated as dead, because
   * the runner kills its processes once it stops hearing from the harness.
   */
  lose(reason: string, atNs: number): void
}

type PendingCall = { resolve(value: never): void; reject(error: Error): void }

export class Host implements AsyncDisposable {
  readonly name: string
  readonly clock = new HostClock()
  /** The periods in which the host was unreachable and then came back. */
  readonly gaps: Gap[] = []
  readonly #command: RunningCommand
  readonly #pendingCalls = new Map<number, PendingCall>()
  readonly #processes = new Map<number, HostedProcess>()
  readonly #connections = new ForwardedConnections(
    (connection, data) => void this.call('answer', connection, data).catch(() => {}),
  )
  /** Maps local paths and addresses to their equivalents on the host. */
  readonly #aliases = new Map<string, string>()
  /** If the host is lost: the time of its last message. */
  lostAtNs: number | undefined
  #introduction: Introduction | undefined
  #calls = 0
  #lastMessageAtNs = nowNs()
  #lastCheckAtNs = nowNs()
  #isSilent = false
  #syncTimer: NodeJS.Timeout | undefined
  #isDisposed = false

  private constructor(name: string, command: RunningCommand, lines: AsyncGenerator<string>) {
    this.name = name
    this.#command = command
    void this.#listen(lines)
  }

  /** `command` is the runner on that host, which has already sent its greeting. */
  static async open(name: string, command: RunningCommand, lines: AsyncGenerator<string>) {
    const host = new Host(name, command, lines)
    host.#introduction = await host.call('introduce')
    const { program, node } = host.#introduction
    host.alias(dirname(findPackageJSON(import.meta.url) ?? ''), program)
    host.alias(process.execPath, node)
    for (let count = 0; count < FIRST_EXCHANGES; count++) await host.#exchangeTime()
    host.clock.adjust(EXCHANGE_EVERY_MS * 1e6)
    host.#syncTimer = setInterval(() => void host.#checkAndSync(), EXCHANGE_EVERY_MS)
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
    this.#pendingCalls.set(call, { resolve, reject })
    if (this.#command.exit !== undefined) reject(this.#failure())
    this.#command.stdin?.write(`${JSON.stringify({ call, service, parameters })}\n`)
    return promise
  }

  /** Tunnels a port on the host to `port` on this machine, and returns the port on the host. */
  forward(port: number): Promise<number> {
    this.#connections.allow(port)
    return this.call('forward', port)
  }

  /** Registers a receiver for a process's notifications, and returns the number that identifies the process. */
  adopt(process: HostedProcess): number {
    const number = this.#processes.size
    this.#processes.set(number, process)
    return number
  }

  /** Registers `remote` as the host's equivalent of the local path or address `local`. */
  alias(local: string, remote: string): void {
    this.#aliases.set(local, remote)
  }

  /** Replaces local paths and addresses in the text with their equivalents on the host. */
  localized(text: string): string {
    const longestFirst = [...this.#aliases].sort(([one], [other]) => other.length - one.length)
    return longestFirst.reduce(
      (result, [local, remote]) =>
        result.replaceAll(new RegExp(`${RegExp.escape(local)}(?![\\w.-])`, 'g'), () => remote),
      text,
    )
  }

  /** Closes the connection, which stops everything that was started on the host. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#isDisposed = true
    clearInterval(this.#syncTimer)
    this.#connections[Symbol.dispose]()
    this.#command.stdin?.end()
    await this.#command.endWithin(2000)
  }

  async #exchangeTime(): Promise<void> {
    const requestNs = nowNs()
    const hostNs = await this.call('nowNs')
    this.clock.take(requestNs, hostNs, nowNs())
  }

  async #checkAndSync(): Promise<void> {
    const atNs = nowNs()
    const silentMs = (atNs - this.#lastMessageAtNs) / 1e6
    // If this process was itself delayed, the host's messages may be waiting unread.
    const wasLate = (atNs - this.#lastCheckAtNs) / 1e6 > SILENCE_MS / 2
    this.#lastCheckAtNs = atNs
    if (!wasLate) {
      this.#isSilent ||= silentMs > SILENCE_MS
      if (silentMs > SILENCE_MS_MAX) this.#command.signal('SIGKILL')
    }
    await this.#exchangeTime().catch(() => {})
    this.clock.adjust(EXCHANGE_EVERY_MS * 1e6)
  }

  #noteMessage(): void {
    const atNs = nowNs()
    if (this.#isSilent) this.gaps.push({ fromNs: this.#lastMessageAtNs, toNs: atNs })
    this.#isSilent = false
    this.#lastMessageAtNs = atNs
  }

  async #listen(lines: AsyncGenerator<string>): Promise<void> {
    for await (const line of lines) {
      this.#noteMessage()
      const message = jsonObject<Reply | HostNotification>(line)
      if (message !== undefined) await this.#take(message)
    }
    await this.#command.exited
    clearInterval(this.#syncTimer)
    const failure = this.#failure()
    for (const { reject } of this.#pendingCalls.values()) reject(failure)
    for (const process of this.#processes.values())
      process.lose(failure.message, this.#lastMessageAtNs)
    if (!this.#isDisposed) this.lostAtNs = this.#lastMessageAtNs
  }

  #take(message: Reply | HostNotification): Promise<void> | undefined {
    if ('isHere' in message) return undefined
    if ('process' in message) return this.#processes.get(message.process)?.take(message)
    if ('connection' in message) {
      this.#connections.take(message)
      return undefined
    }
    const pendingCall = this.#pendingCalls.get(message.call)
    this.#pendingCalls.delete(message.call)
    if ('value' in message) pendingCall?.resolve(message.value as never)
    else {
      const { problem, suggestion } = message
      pendingCall?.reject(new UserError(`${this.name}: ${problem}`, { suggestion }))
    }
    return undefined
  }

  #failure(): UserError {
    const lastLine = this.#command.stderrTail.trim().split('\n').at(-1) ?? ''
    return new UserError(`host ${this.name} was lost${lastLine === '' ? '' : `: ${lastLine}`}`)
  }
}
