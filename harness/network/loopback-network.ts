/**
 * A loopback interface that members share, with a port each, and whose packets are observed. It is that of a private
 * host, which also has a second interface as a laptop does, or this machine's own.
 */
import type { MemberTraffic } from '../../analysis/records/traffic.ts'
import { pidsOfTree } from '../machine/process-tree.ts'
import { onlyOnce } from '../machine/wait.ts'
import { LOCALHOST } from './lan.ts'
import type { Contacts, NetworkUsage, SwitchProcessOptions } from './messages.ts'
import type { Neighbourhood } from './network-process.ts'
import type { ObservedNetwork } from './observed-network.ts'
import { captureOptions, type PacketOptions, recordPackets } from './record-packets.ts'
import { SwitchProcess } from './switch-process.ts'
import { type VirtualHost, virtualHost } from './virtual-switch.ts'

/** A member may start further processes at any time. */
const TREES_MS = 500
/** Gateways get addresses in this range, so their traffic is never taken for the members'. */
const GATEWAYS = '127.0'

export class LoopbackNetwork implements ObservedNetwork {
  readonly failed: Promise<never>
  readonly forwarding = 'kernel'
  /** Where to start the members. Undefined on this machine's own loopback. */
  readonly host: VirtualHost | undefined
  readonly #observer: SwitchProcess
  readonly #recorded: Promise<void>
  /** By member: the first process of its current life, and the processes that the observer knows of. */
  readonly #trees = new Map<string, { readonly rootPid: number; known: string }>()
  readonly #timer = setInterval(() => this.#sendTrees(), TREES_MS).unref()

  static async open(
    loopback: NonNullable<SwitchProcessOptions['loopback']>,
    options: PacketOptions,
    neighbourhood?: Neighbourhood,
  ): Promise<LoopbackNetwork> {
    await using resources = new AsyncDisposableStack()
    const observer = resources.use(
      await SwitchProcess.start(
        { ...captureOptions(options), loopback, seed: 0, listensAt: null },
        neighbourhood,
      ),
    )
    const namespace =
      loopback === 'private'
        ? await observer.ask({ ask: 'host', address: LOCALHOST, isExempt: false })
        : undefined
    resources.move()
    return new LoopbackNetwork(observer, namespace && virtualHost(LOCALHOST, namespace), options)
  }

  private constructor(
    observer: SwitchProcess,
    host: VirtualHost | undefined,
    options: PacketOptions,
  ) {
    this.#observer = observer
    this.host = host
    this.#recorded = recordPackets([observer], options)
    this.failed = new Promise((_, reject) => {
      observer.failed.catch(reject)
      this.#recorded.catch(reject)
    })
    this.failed.catch(() => {})
  }

  get pids(): number[] {
    return [this.#observer.pid]
  }

  /** From now on, packets from and to this address are observed. */
  async addMember(address: string): Promise<void> {
    await this.#observer.ask({ ask: 'member', address, pids: [] })
  }

  /** The sockets of this process and its descendants are those of the member. */
  follow(address: string, rootPid: number): void {
    this.#trees.set(address, { rootPid, known: String(rootPid) })
    this.#send(address, [rootPid])
  }

  /** Keeps the connections of an adapter's commands out of the members' traffic. Only the first call asks the observer. */
  readonly expectCommands: () => Promise<unknown> = onlyOnce(() =>
    this.#observer.ask({ ask: 'commands' }),
  )

  async traffic(): Promise<readonly MemberTraffic[]> {
    return await this.#observer.ask({ ask: 'traffic' })
  }

  async received(): Promise<readonly MemberTraffic[]> {
    return await this.#observer.ask({ ask: 'received' })
  }

  async contacts(): Promise<readonly Contacts[]> {
    return await this.#observer.ask({ ask: 'contacts' })
  }

  async usage(): Promise<NetworkUsage> {
    return await this.#observer.ask({ ask: 'usage' })
  }

  /** Returns the address at which members reach this port of the machine's loopback. */
  async forward(port: number): Promise<string> {
    return this.host ? await this.#observer.forward(port, GATEWAYS) : `${LOCALHOST}:${port}`
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#timer)
    await this.#observer[Symbol.asyncDispose]()
    // A recording failure is reported through `failed`.
    await this.#recorded.catch(() => {})
  }

  #sendTrees(): void {
    for (const [address, tree] of this.#trees) {
      const pids = pidsOfTree(tree.rootPid)
      if (pids.join() !== tree.known) this.#send(address, pids)
      tree.known = pids.join()
    }
  }

  #send(address: string, pids: readonly number[]): void {
    // The end of the observer is reported through `failed`.
    this.#observer.ask({ ask: 'member', address, pids }).catch(() => {})
  }
}
