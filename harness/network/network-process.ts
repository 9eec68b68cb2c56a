/**
 * A process that serves networks (`switch/main.ts`). Starting one takes 0.3 CPU seconds, which is more than a cluster of small
 * members does, so clusters that start together share it. To check: `npm run bench -- compare --subject fixed`.
 */

import { extname } from 'node:path'
import type { Readable } from 'node:stream'
import { fileURLToPath } from 'node:url'
import { type RunningCommand, startCommand } from '../machine/command.ts'
import { UserError } from '../machine/errors.ts'
import { compileCache } from '../machine/files/user-cache.ts'
import { withOwnNetworks } from '../machine/namespaces.ts'
import { isPrivileged } from '../machine/sudo/sudo-user.ts'
import type { ProcessRequest, Reply, SwitchProcessOptions } from './messages.ts'

const ENTRY = fileURLToPath(new URL(`./switch/main${extname(import.meta.url)}`, import.meta.url))
/** How long the process may take to flush its last captured packets. */
const END_MS = 5000
/** The pipes of a shared process are made at its start. The largest round has this many clusters. */
const SHARED_NETWORKS_MAX = 32

type Loopback = SwitchProcessOptions['loopback']
type PendingRequest = { resolve(value: unknown): void; reject(error: Error): void }

/** Any object that stands for clusters which start and stop together. */
export type Neighbourhood = object

/** A process, and the number of one of its networks. */
export type Seat = { readonly process: NetworkProcess; readonly number: number }

type Seats = { readonly process: Promise<NetworkProcess>; taken: number; open: number }

const shared = new WeakMap<Neighbourhood, Seats>()

/** Reserves a network in a new process, or in that of its `neighbourhood`. Disposing of the last seat ends the process. */
export async function takeSeat(
  loopback: Loopback,
  neighbourhood?: Neighbourhood,
): Promise<Seat & AsyncDisposable> {
  const known = neighbourhood && shared.get(neighbourhood)
  const hasRoom = known !== undefined && known.open > 0 && known.taken < SHARED_NETWORKS_MAX
  const count = neighbourhood ? SHARED_NETWORKS_MAX : 1
  const seats = hasRoom
    ? known
    : { process: NetworkProcess.start(loopback, count), taken: 0, open: 0 }
  if (neighbourhood) shared.set(neighbourhood, seats)
  const number = seats.taken++
  seats.open++
  const process = await seats.process
  return {
    process,
    number,
    async [Symbol.asyncDispose]() {
      if (neighbourhood === undefined) return await process.end()
      await process.close(number)
      // The kernel takes a second to release so many networks, and nothing depends on that.
      if (--seats.open === 0) void process.end()
    },
  }
}

export class NetworkProcess {
  /** Rejects if the process exits before it is told to. */
  readonly failed: Promise<never>
  readonly #command: RunningCommand
  /** Requests that await a reply, in the order sent, which is also the order of the replies. */
  readonly #pending: PendingRequest[] = []
  readonly #failure = Promise.withResolvers<never>()
  #isEnding = false

  static async start(loopback: Loopback, networks: number): Promise<NetworkProcess> {
    // The argument only tells other processes whether each member has a host of its own.
    const nodeArgs = [ENTRY, loopback ? 'loopback' : 'lan']
    const { file, args } =
      loopback === 'captured'
        ? { file: process.execPath, args: nodeArgs }
        : withOwnNetworks(isPrivileged(), [process.execPath, ...nodeArgs])
    const command = await startCommand(file, args, {
      // Cache compiled code, because compilation accounts for most of the start-up time and memory.
      environment: { NODE_COMPILE_CACHE: compileCache() },
      stdin: 'pipe',
      bound: true,
      pipes: networks,
      install: 'sudo apt-get install util-linux',
    })
    return new NetworkProcess(command)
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

  /** The reason for the exit, from stderr. For an exception this is the message, without the stack trace. */
  get exitReason(): string {
    const stderr = this.#command.stderrTail.trim()
    const [, reason] = /^\w*Error: (.+)$/m.exec(stderr) ?? []
    return reason ?? (stderr.split('\n').at(-1) || 'no error output')
  }

  packetsOf(number: number): Readable {
    return this.#command.pipes[number] as Readable
  }

  async ask(request: ProcessRequest): Promise<unknown> {
    if (this.#isEnding || this.#command.exit !== undefined) throw this.#exitError()
    const reply = Promise.withResolvers<unknown>()
    this.#pending.push(reply)
    this.#command.stdin?.write(`${JSON.stringify(request)}\n`)
    return reply.promise
  }

  /** Ends one network's capture. Its namespaces last as long as the process. */
  async close(network: number): Promise<void> {
    // The process's exit is reported through `failed`, and ends the capture too.
    await this.ask({ network, ask: 'close' }).catch(() => {})
  }

  async end(): Promise<void> {
    this.#isEnding = true
    this.#command.stdin?.end()
    await this.#command.endWithin(END_MS)
  }

  async #readReplies(): Promise<void> {
    for await (const line of this.#command.lines()) {
      const reply = JSON.parse(line) as Reply<unknown>
      const pending = this.#pending.shift()
      if (reply.ok) pending?.resolve(reply.value)
      else
        pending?.reject(
          new Error(`virtual network error: ${reply.problem}`, { cause: reply.problem }),
        )
    }
    await this.#command.exited
    for (const { reject } of this.#pending.splice(0)) reject(this.#exitError())
    if (!this.#isEnding) this.#failure.reject(this.#exitError())
  }

  #exitError(): UserError {
    return new UserError(`the virtual switch exited: ${this.exitReason}`)
  }
}
