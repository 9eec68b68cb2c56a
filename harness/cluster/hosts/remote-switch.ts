/**
 * The virtual switches of a network that spans several machines. The switch on each machine forwards its members'
 * packets, and tunnels packets for other machines to the switches there. Control requests and packet records travel
 * over the harness's connection to that machine.
 */
import { Readable } from 'node:stream'
import { messageOf, UserError } from '../../machine/errors.ts'
import type { Replies, Request, SwitchProcessOptions } from '../../network/messages.ts'
import { SwitchProcess } from '../../network/switch-process.ts'
import type { VirtualSwitch } from '../../network/virtual-switch.ts'
import type { Host, HostedProcess } from './host.ts'
import type { HostNotification } from './messages.ts'
import type { Outbox } from './outbox.ts'

/** Runs on the remote host: owns the switch process, and relays its packet records and failure to the harness. */
export class HostSwitch {
  readonly #switch: SwitchProcess
  /** Resolves when all packet records have been sent to the harness. */
  readonly #relayed: Promise<void>

  static async open(
    number: number,
    options: SwitchProcessOptions,
    outbox: Outbox,
  ): Promise<HostSwitch> {
    return new HostSwitch(await SwitchProcess.start(options), number, outbox)
  }

  private constructor(virtualSwitch: SwitchProcess, number: number, outbox: Outbox) {
    this.#switch = virtualSwitch
    virtualSwitch.failed.catch((error) =>
      outbox.send({ process: number, broken: messageOf(error) }),
    )
    this.#relayed = this.#relayPackets(number, outbox)
  }

  ask(request: Request): Promise<Replies[Request['ask']]> {
    return this.#switch.ask(request)
  }

  forward(port: number, network: string): Promise<string> {
    return this.#switch.forward(port, network)
  }

  async close(): Promise<void> {
    await this.#switch[Symbol.asyncDispose]()
    await this.#relayed
  }

  /**
   * Sends the packet records to the harness. If the harness reads too slowly, the switch drops records and counts them.
   */
  async #relayPackets(number: number, outbox: Outbox): Promise<void> {
    for await (const piece of this.#switch.packets as AsyncIterable<Buffer>) {
      await outbox.waitForRoom()
      outbox.send({ process: number, packets: piece.toString('base64') })
    }
  }
}

/** Runs in the harness: a proxy for the switch on a remote host. */
export class RemoteSwitch implements VirtualSwitch, HostedProcess {
  readonly failed: Promise<never>
  readonly packets = new Readable({ read: () => this.#bufferHasRoom.resolve() })
  readonly isHere = false
  isLost = false
  readonly #host: Host
  readonly #number: number
  readonly #fail: (error: Error) => void
  #bufferHasRoom = Promise.withResolvers<void>()

  static async start(host: Host, options: SwitchProcessOptions): Promise<RemoteSwitch> {
    const virtualSwitch = new RemoteSwitch(host)
    await host.call('openSwitch', virtualSwitch.#number, options)
    return virtualSwitch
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
    return this.#host.call('askSwitch', request) as Promise<Replies[Ask]>
  }

  async forward(port: number, network: string): Promise<string> {
    const localAddress = `127.0.0.1:${port}`
    const hostPort = await this.#host.forward(port)
    this.#host.alias(localAddress, await this.#host.call('forwardToSwitch', hostPort, network))
    return localAddress
  }

  toHarnessClock(timeNs: number): number {
    return this.#host.clock.toHarnessClock(timeNs)
  }

  get clockBoundNs(): number {
    return this.#host.clock.boundNs
  }

  take(message: Extract<HostNotification, { process: number }>): Promise<void> | undefined {
    if ('broken' in message) this.#fail(new UserError(`${this.#host.name}: ${message.broken}`))
    if (!('packets' in message) || this.packets.destroyed) return undefined
    if (this.packets.push(Buffer.from(message.packets, 'base64'))) return undefined
    this.#bufferHasRoom = Promise.withResolvers()
    return this.#bufferHasRoom.promise
  }

  /** Marks this switch as lost and ends its packet stream. This is not a failure: the other switches keep running. */
  lose(): void {
    this.isLost = true
    this.packets.push(null)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // The call fails if the host is lost, and then there is nothing to close.
    await this.#host.call('closeSwitch').catch(() => {})
    if (!this.isLost) this.packets.push(null)
  }
}
