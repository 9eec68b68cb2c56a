/**
 * The virtual switches of a network that spans several machines. The switch on each machine forwards its members'
 * packets, and tunnels packets for other machines to the switches there. Control requests and packet records travel
 * over the harness's connection to that machine.
 */
import { Readable } from 'node:stream'
import { UserError } from '../../machine/errors.ts'
import type { Replies, Request, SwitchProcessOptions } from '../../network/messages.ts'
import type { VirtualSwitch } from '../../network/virtual-switch.ts'
import type { Host, HostedProcess } from './host.ts'
import type { HostNotification } from './messages.ts'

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
