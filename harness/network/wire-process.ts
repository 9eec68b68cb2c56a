/** The end of the process that is the wire, on its machine: starts it, asks it, and hears when it is gone. */
import { extname } from 'node:path'
import type { Readable } from 'node:stream'
import { fileURLToPath } from 'node:url'
import { type RunningCommand, startCommand } from '../machine/command.ts'
import { thisMachine } from '../machine/doctor/examine.ts'
import { UserError } from '../machine/errors.ts'
import { compileCache } from '../machine/files/user-cache.ts'
import { namespaceAdvice, withOwnNetworks } from '../machine/namespaces.ts'
import { type Gateway, openGateway } from './gateway.ts'
import type { Replies, Reply, Request, WireOptions } from './messages.ts'
import { virtualHost, type Wire } from './wire.ts'

const ENTRY = fileURLToPath(new URL(`./wire/main${extname(import.meta.url)}`, import.meta.url))
/** How long it may take to hand over the last packets of its record. */
const END_MS = 5000
/** Hosts through which members reach ports of the machine, from the last one down. */
const LAST_GATEWAY = 254

type Waiting = { resolve(value: never): void; reject(error: Error): void }

export class WireProcess implements Wire {
  readonly failed: Promise<never>
  readonly isHere = true
  readonly isLost = false
  readonly clockBoundNs = 0
  readonly #command: RunningCommand
  /** In the order in which they asked, as replies come. */
  readonly #waiting: Waiting[] = []
  readonly #gateways: Gateway[] = []
  #isEnding = false
  #fail: (error: Error) => void

  static async start(options: WireOptions): Promise<WireProcess> {
    const isRoot = process.geteuid?.() === 0
    const program = [process.execPath, ENTRY, JSON.stringify(options)]
    const { file, args } = withOwnNetworks(isRoot, program)
    const command = await startCommand(file, args, {
      // Compiling dominates the switch's start-up time and memory.
      environment: { NODE_COMPILE_CACHE: compileCache() },
      stdin: 'pipe',
      bound: true,
      fourth: 'pipe',
      install: 'sudo apt-get install util-linux',
    })
    const wire = new WireProcess(command)
    try {
      await wire.ask({ ask: 'usage' })
    } catch (error) {
      throw new UserError(`cannot create a virtual network (${wire.#lastWords})`, {
        suggestion: namespaceAdvice(thisMachine().read),
        cause: error,
      })
    }
    return wire
  }

  private constructor(command: RunningCommand) {
    this.#command = command
    const { promise, reject } = Promise.withResolvers<never>()
    this.failed = promise
    this.#fail = reject
    this.failed.catch(() => {})
    void this.#listen()
  }

  get pid(): number {
    return this.#command.pid
  }

  get packets(): Readable {
    return this.#command.fourth as Readable
  }

  async ask<Ask extends Request['ask']>(
    request: Extract<Request, { ask: Ask }>,
  ): Promise<Replies[Ask]> {
    if (this.#isEnding || this.#command.exit !== undefined) throw this.#ended()
    const reply = Promise.withResolvers<Replies[Ask]>()
    this.#waiting.push(reply)
    this.#command.stdin?.write(`${JSON.stringify(request)}\n`)
    return reply.promise
  }

  async forward(port: number, network: string): Promise<string> {
    const address = `${network}.255.${LAST_GATEWAY - this.#gateways.length}`
    const namespace = await this.ask({ ask: 'host', address, isAside: true })
    const gateway = await openGateway(virtualHost(address, namespace), port)
    this.#gateways.push(gateway)
    return gateway.address
  }

  toOurs(timeNs: number): number {
    return timeNs
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#gateways.map((gateway) => gateway[Symbol.asyncDispose]()))
    this.#isEnding = true
    this.#command.stdin?.end()
    await this.#command.endWithin(END_MS)
  }

  async #listen(): Promise<void> {
    for await (const line of this.#command.lines()) {
      const reply = JSON.parse(line) as Reply<never>
      const waiting = this.#waiting.shift()
      if (reply.ok) waiting?.resolve(reply.value)
      else waiting?.reject(new Error(`virtual network error: ${reply.problem}`))
    }
    await this.#command.exited
    for (const { reject } of this.#waiting.splice(0)) reject(this.#ended())
    if (!this.#isEnding) this.#fail(this.#ended())
  }

  /** What it wrote before it ended, to say why: of an exception only that, and not where it was. */
  get #lastWords(): string {
    const written = this.#command.stderrTail.trim()
    const [, reason] = /^\w*Error: (.+)$/m.exec(written) ?? []
    return reason ?? (written.split('\n').at(-1) || 'no error output')
  }

  #ended(): UserError {
    return new UserError(`the virtual switch exited: ${this.#lastWords}`)
  }
}
