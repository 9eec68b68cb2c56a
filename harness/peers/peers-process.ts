/** The harness's handle on the peers' process: starts it, sends it commands, and detects its exit. */
import { extname } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type RunningCommand, startCommand } from '../machine/command.ts'
import { UserError } from '../machine/errors.ts'
import { compileCache } from '../machine/files/user-cache.ts'
import type { VirtualHost } from '../network/virtual-switch.ts'
import type { PeersCommand, PeersSetup, Replies } from './process/control.ts'

const ENTRY = fileURLToPath(new URL(`./process/main${extname(import.meta.url)}`, import.meta.url))
/** The young generation would otherwise grow to most of the process's memory. */
const NODE_FLAGS = ['--max-semi-space-size=8']
const END_MS = 1000

export class PeersProcess implements AsyncDisposable {
  /** Rejects when the process has ended unexpectedly. Never resolves. */
  readonly failed: Promise<never>
  readonly #command: RunningCommand
  /** The requests that await a reply, in the order of the replies. */
  readonly #pending: PromiseWithResolvers<unknown>[] = []
  readonly #failure = Promise.withResolvers<never>()
  #isEnding = false

  /** It takes a virtual host, so the peers cannot run on a real network. Resolves when they listen. */
  static async start(host: VirtualHost, setup: PeersSetup): Promise<PeersProcess> {
    const { file, args } = host.enter(process.execPath, [...NODE_FLAGS, ENTRY])
    const environment = { NODE_COMPILE_CACHE: compileCache() }
    const started = new PeersProcess(
      await startCommand(file, args, { environment, stdin: 'pipe', bound: true }),
    )
    started.send(setup)
    await started.ask('status')
    return started
  }

  private constructor(command: RunningCommand) {
    this.#command = command
    this.failed = this.#failure.promise
    this.failed.catch(() => {})
    void this.#readReplies()
  }

  send(line: PeersCommand | PeersSetup): void {
    if (!this.#isEnding) this.#command.stdin?.write(`${JSON.stringify(line)}\n`)
  }

  async ask<Kind extends keyof Replies>(kind: Kind): Promise<Replies[Kind]> {
    if (this.#command.exit !== undefined) throw this.#exitError()
    const reply = Promise.withResolvers<unknown>()
    this.#pending.push(reply)
    this.send({ kind })
    return (await reply.promise) as Replies[Kind]
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isEnding = true
    this.#command.stdin?.end()
    await this.#command.endWithin(END_MS)
  }

  async #readReplies(): Promise<void> {
    for await (const line of this.#command.lines()) this.#pending.shift()?.resolve(JSON.parse(line))
    await this.#command.exited
    for (const { reject } of this.#pending.splice(0)) reject(this.#exitError())
    if (!this.#isEnding) this.#failure.reject(this.#exitError())
  }

  #exitError(): UserError {
    const { stderrTail, exit } = this.#command
    const reason = /^\w*Error\b.*$/m.exec(stderrTail)?.[0] ?? exit?.signal ?? `code ${exit?.code}`
    return new UserError(`the process of the scripted peers exited (${reason})`, {
      suggestion: 'This is a failure of swimbench, not of the member. Run it again.',
    })
  }
}
