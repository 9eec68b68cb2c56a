/**
 * Wires of a virtual network that lies across hosts: each host has one, which carries the packets of its members and
 * hands those for other hosts to their wires. The harness asks it, and hears of its packets, through the host's stream.
 */
import { Readable } from 'node:stream'
import { messageOf, UserError } from '../../machine/errors.ts'
import type { Replies, Request, SwitchProcessOptions } from '../../network/messages.ts'
import { SwitchProcess } from '../../network/switch-process.ts'
import type { VirtualSwitch } from '../../network/virtual-switch.ts'
import type { Host, HostedProcess } from './host.ts'
import type { Told } from './messages.ts'
import type { Outbox } from './outbox.ts'

/** The host's end. */
export class WireHere {
  readonly #wire: SwitchProcess
  /** When the harness has been told of all packets. */
  readonly #told: Promise<void>

  static async open(
    number: number,
    options: SwitchProcessOptions,
    outbox: Outbox,
  ): Promise<WireHere> {
    return new WireHere(await SwitchProcess.start(options), number, outbox)
  }

  private constructor(wire: SwitchProcess, number: number, outbox: Outbox) {
    this.#wire = wire
    wire.failed.catch((error) => outbox.say({ process: number, broken: messageOf(error) }))
    this.#told = this.#tell(number, outbox)
  }

  ask(request: Request): Promise<Replies[Request['ask']]> {
    return this.#wire.ask(request)
  }

  forward(port: number, network: string): Promise<string> {
    return this.#wire.forward(port, network)
  }

  async close(): Promise<void> {
    await this.#wire[Symbol.asyncDispose]()
    await this.#told
  }

  /** What the harness takes too slowly the wire leaves out, and counts. */
  async #tell(number: number, outbox: Outbox): Promise<void> {
    for await (const piece of this.#wire.packets as AsyncIterable<Buffer>) {
      await outbox.room()
      outbox.say({ process: number, packets: piece.toString('base64') })
    }
  }
}

/** The harness's end. */
export class RemoteWire implements VirtualSwitch, HostedProcess {
  readonly failed: Promise<never>
  readonly packets = new Readable({ read: () => this.#room.resolve() })
  readonly isHere = false
  isLost = false
  readonly #host: Host
  readonly #number: number
  readonly #fail: (error: Error) => void
  #room = Promise.withResolvers<void>()

  static async start(host: Host, options: SwitchProcessOptions): Promise<RemoteWire> {
    const wire = new RemoteWire(host)
    await host.call('openWire', wire.#number, options)
    return wire
  }

  private constructor(host: Host) {
    const { promise, reject } = Promise.withResolvers<never>()
    this.failed = promise
    this.#fail = reject
    this.failed.catch(() => {})
    this.#host = host
    this.#number = host.adopt(this)
  }

  ask<Ask extends Request['ask']>(request: Extract<Request, { ask: Ask }>): Promise<Replies[Ask]> {
    return this.#host.call('askWire', request) as Promise<Replies[Ask]>
  }

  async forward(port: number, network: string): Promise<string> {
    const here = `127.0.0.1:${port}`
    const there = await this.#host.forward(port)
    this.#host.alias(here, await this.#host.call('forwardToWire', there, network))
    return here
  }

  toOurs(timeNs: number): number {
    return this.#host.clock.toOurs(timeNs)
  }

  get clockBoundNs(): number {
    return this.#host.clock.boundNs
  }

  take(told: Extract<Told, { process: number }>): Promise<void> | undefined {
    if ('broken' in told) this.#fail(new UserError(`${this.#host.name}: ${told.broken}`))
    if (!('packets' in told) || this.packets.destroyed) return undefined
    if (this.packets.push(Buffer.from(told.packets, 'base64'))) return undefined
    this.#room = Promise.withResolvers()
    return this.#room.promise
  }

  /** The others go on. */
  lose(): void {
    this.isLost = true
    this.packets.push(null)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // Of a host that is lost by now there is nothing to close.
    await this.#host.call('closeWire').catch(() => {})
    if (!this.isLost) this.packets.push(null)
  }
}
