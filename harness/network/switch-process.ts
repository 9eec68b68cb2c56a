/** The harness's handle on a local virtual switch, or observer of loopback: opens it, sends it requests, and detects its exit. */
import type { Readable } from 'node:stream'
import { UserError } from '../machine/errors.ts'
import { remedyIfLacking } from '../machine/rights/this-process.ts'
import { type Gateway, openGateway } from './gateway.ts'
import type { Replies, Request, SwitchProcessOptions } from './messages.ts'
import { type Neighbourhood, type Seat, takeSeat } from './network-process.ts'
import { type VirtualSwitch, virtualHost } from './virtual-switch.ts'

/** The last octet of the first gateway's address. Further gateways count down from it. */
const LAST_GATEWAY = 254

export class SwitchProcess implements VirtualSwitch {
  readonly failed: Promise<never>
  readonly isHere = true
  readonly isLost = false
  readonly clockBoundNs = 0
  readonly #seat: Seat
  /** Gives up the seat only once, however often the switch is disposed of. */
  readonly #resources = new AsyncDisposableStack()
  readonly #gateways: Gateway[] = []

  /** Only networks that are merely observed share a process with their `neighbourhood`. One that forwards needs it at once. */
  static async start(
    options: SwitchProcessOptions,
    neighbourhood?: Neighbourhood,
  ): Promise<SwitchProcess> {
    const { loopback, forwarding } = options
    const mayShare = loopback === 'private' || forwarding === 'kernel'
    const seat = await takeSeat(loopback, mayShare ? neighbourhood : undefined)
    try {
      await seat.process.ask({ network: seat.number, ask: 'open', options })
    } catch (error) {
      await seat[Symbol.asyncDispose]()
      const failure = loopback ? 'cannot observe loopback' : 'cannot create a virtual network'
      const reason = error instanceof UserError ? seat.process.exitReason : (error as Error).cause
      throw new UserError(`${failure} (${reason})`, {
        suggestion: await remedyIfLacking('namespaces'),
        cause: error,
      })
    }
    return new SwitchProcess(seat)
  }

  private constructor(seat: Seat & AsyncDisposable) {
    this.#seat = this.#resources.use(seat)
    this.failed = seat.process.failed
  }

  get pid(): number {
    return this.#seat.process.pid
  }

  get packets(): Readable {
    return this.#seat.process.packetsOf(this.#seat.number)
  }

  async ask<Ask extends Request['ask']>(
    request: Extract<Request, { ask: Ask }>,
  ): Promise<Replies[Ask]> {
    const { process, number } = this.#seat
    return (await process.ask({ ...(request as Request), network: number })) as Replies[Ask]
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
    await this.#resources.disposeAsync()
  }
}
