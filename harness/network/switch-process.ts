/** The harness's handle on a local virtual switch, or observer of loopback: starts it, sends it requests, and detects its exit. */
import { extname } from 'node:path'
import type { Readable } from 'node:stream'
import { fileURLToPath } from 'node:url'
import { type RunningCommand, startCommand } from '../machine/command.ts'
import { thisMachine } from '../machine/doctor/examine.ts'
import { UserError } from '../machine/errors.ts'
import { compileCache } from '../machine/files/user-cache.ts'
import { namespaceAdvice, withOwnNetworks } from '../machine/namespaces.ts'
import { type Gateway, openGateway } from './gateway.ts'
import type { Replies, Reply, Request, SwitchProcessOptions } from './messages.ts'
import { type VirtualSwitch, virtualHost } from './virtual-switch.ts'

const ENTRY = fileURLToPath(new URL(`./switch/main${extname(import.meta.url)}`, import.meta.url))
const LOOPBACK_ENTRY = fileURLToPath(
  new URL(`./loopback/main${extname(import.meta.url)}`, import.meta.url),
)
/** How long the switch may take to flush its last captured packets. */
const END_MS = 5000
/** The last octet of the first gateway's address. Further gateways count down from it. */
const LAST_GATEWAY = 254

type PendingRequest = { resolve(value: never): void; reject(error: Error): void }

export class SwitchProcess implements VirtualSwitch {
  readonly failed: Promise<never>
  readonly isHere = true
  readonly isLost = false
  readonly clockBoundNs = 0
  readonly #command: RunningCommand
  /** Requests that await a reply, in the order sent, which is also the order of the replies. */
  readonly #pending: PendingRequest[] = []
  readonly #gateways: Gateway[] = []
  #isEnding = false
  readonly #failure = Promise.withResolvers<never>()

  static async start(options: SwitchProcessOptions): Promise<SwitchProcess> {
    const isRoot = process.geteuid?.() === 0
    const { loopback } = options
    const nodeArgs = [loopback ? LOOPBACK_ENTRY : ENTRY, JSON.stringify(options)]
    const { file, args } =
      loopback === 'captured'
        ? { file: process.execPath, args: nodeArgs }
        : withOwnNetworks(isRoot, [process.execPath, ...nodeArgs])
    const command = await startCommand(file, args, {
      // Cache compiled code, because compilation accounts for most of the switch's start-up time and memory.
      environment: { NODE_COMPILE_CACHE: compileCache() },
      stdin: 'pipe',
      bound: true,
      fourth: 'pipe',
      install: 'sudo apt-get install util-linux',
    })
    const vswitch = new SwitchProcess(command)
    try {
      await vswitch.ask({ ask: 'usage' })
    } catch (error) {
      const failure = loopback ? 'cannot observe loopback' : 'cannot create a virtual network'
      throw new UserError(`${failure} (${vswitch.#exitReason})`, {
        suggestion: namespaceAdvice(thisMachine().read),
        cause: error,
      })
    }
    return vswitch
  }

  private constructor(command: RunningCommand) {
    this.#command = command
    this.failed = this.#failure.promise
    this.failed.catch(() => {})
    void this.#readReplies()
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
    if (this.#isEnding || this.#command.exit !== undefined) throw this.#exitError()
    const reply = Promise.withResolvers<Replies[Ask]>()
    this.#pending.push(reply)
    this.#command.stdin?.write(`${JSON.stringify(request)}\n`)
    return reply.promise
  }

  async forward(port: number, network: string): Promise<string> {
    const address = `${network}.255.${LAST_GATEWAY - this.#gateways.length}`
    const namespace = await this.ask({ ask: 'host', address, isExempt: true })
    const gateway = await openGateway(virtualHost(address, namespace), port)
    this.#gateways.push(gateway)
    return gateway.address
  }

  toHarnessClock(timeNs: number): number {
    return timeNs
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#gateways.map((gateway) => gateway[Symbol.asyncDispose]()))
    this.#isEnding = true
    this.#command.stdin?.end()
    await this.#command.endWithin(END_MS)
  }

  async #readReplies(): Promise<void> {
    for await (const line of this.#command.lines()) {
      const reply = JSON.parse(line) as Reply<never>
      const pending = this.#pending.shift()
      if (reply.ok) pending?.resolve(reply.value)
      else pending?.reject(new Error(`virtual network error: ${reply.problem}`))
    }
    await this.#command.exited
    for (const { reject } of this.#pending.splice(0)) reject(this.#exitError())
    if (!this.#isEnding) this.#failure.reject(this.#exitError())
  }

  /** The reason for the switch's exit, from stderr. For an exception this is the message, without the stack trace. */
  get #exitReason(): string {
    const stderr = this.#command.stderrTail.trim()
    const [, reason] = /^\w*Error: (.+)$/m.exec(stderr) ?? []
    return reason ?? (stderr.split('\n').at(-1) || 'no error output')
  }

  #exitError(): UserError {
    return new UserError(`the virtual switch exited: ${this.#exitReason}`)
  }
}
