/**
 * The remote hosts of a run, and the placement of members on them. Hosts are connected in parallel. No member starts
 * until all hosts are ready and UDP between them has been checked.
 */
import { randomBytes } from 'node:crypto'
import { readFile, stat } from 'node:fs/promises'
import { basename } from 'node:path'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { requireLinux } from '../../machine/platform.ts'
import { type NetworkOptions, VirtualNetwork } from '../../network/virtual-network.ts'
import type { StartProgram } from '../members/member-process.ts'
import { type Place, portsFrom, virtualHosts } from '../members/place.ts'
import { commonAddresses, findUdpFailures, UDP_ADVICE } from './common-network.ts'
import type { Host } from './host.ts'
import { HostConnector } from './host-connector.ts'
import type { HostsChoice } from './launchers/launcher.ts'
import { openLauncher } from './launchers/open-launcher.ts'
import { programIn } from './own-program.ts'
import { RemoteProcess } from './remote-process.ts'
import { RemoteSwitch } from './remote-switch.ts'

/** A connected host, the address at which other hosts reach it, and the allocator of its members' ports. */
type ConnectedHost = {
  readonly host: Host
  readonly address: string
  readonly ports: (count: number) => Promise<number[]>
}

/** One endpoint of a path between hosts: the host's address, and a function that starts a program there. */
type HostEnd = { readonly host: string; readonly run: StartProgram }

export class Hosts implements AsyncDisposable {
  readonly #connected: readonly ConnectedHost[]
  readonly #connector: HostConnector
  readonly #stack: AsyncDisposableStack
  /** Set if the members run in a virtual network. */
  #network: VirtualNetwork | undefined

  /** `basePort` is the port of the first member on each host. */
  static async open(
    choice: HostsChoice,
    basePort: number | undefined,
    signal: AbortSignal,
  ): Promise<Hosts> {
    requireLinux('running members on other hosts')
    await using stack = new AsyncDisposableStack()
    const launcher = stack.use(await openLauncher(choice, signal))
    const connector = stack.use(new HostConnector(launcher, signal))
    const hosts = await allOf(
      launcher.hosts.map(async (name) => stack.use(await connector.connect(name))),
    )
    const addresses = commonAddresses(
      new Map(hosts.map(({ name, introduction }) => [name, introduction.addresses])),
    )
    const connected = hosts.map((host) => {
      const address = addresses.get(host.name) ?? ''
      const take = (first: number | undefined, count: number) =>
        host.call('takePorts', address, first ?? null, count)
      return { host, address, ports: portsFrom(basePort, take) }
    })
    return new Hosts(connected, connector, stack.move())
  }

  private constructor(
    connected: readonly ConnectedHost[],
    connector: HostConnector,
    stack: AsyncDisposableStack,
  ) {
    this.#connected = connected
    this.#connector = connector
    this.#stack = stack
  }

  get all(): readonly Host[] {
    return this.#connected.map(({ host }) => host)
  }

  /**
   * Resets each host's clock error bound and unreachable periods, so that the run record covers only the time from now
   * on.
   */
  begin(): void {
    for (const { clock, gaps } of this.all) {
      clock.boundNs = 0
      gaps.length = 0
    }
  }

  /**
   * The first two hosts, or the same host twice if there is only one. The network path between them is taken as typical
   * of the paths between members.
   */
  get ends(): [HostEnd, HostEnd] {
    const endOf = ({ host, address }: ConnectedHost): HostEnd => ({
      host: address,
      run: startOnHost(host),
    })
    const [first, second = first] = this.#connected as readonly [ConnectedHost]
    return [endOf(first), endOf(second)]
  }

  /** The hosts' entries in the run record. `secondsAt` counts from the start of the measurement. */
  recorded(
    members: readonly string[],
    secondsAt: (atNs: number) => number,
  ): NonNullable<RunRecord['hosts']> {
    return this.#connected.map(({ host, address }) => ({
      name: host.name,
      address,
      members: members.filter((member) => this.hostOf(member) === host),
      environment: host.introduction.environment,
      clockBoundS: host.clock.boundNs / 1e9,
      lostAtS: host.lostAtNs === undefined ? null : secondsAt(host.lostAtNs),
    }))
  }

  /** The host that has this address. The port is ignored. */
  hostOf(address: string): Host | undefined {
    const ip = address.slice(0, address.lastIndexOf(':'))
    const connected = this.#network
      ? this.#connected[this.#network.switchOf(ip) ?? -1]
      : this.#connected.find((one) => one.address === ip)
    return connected?.host
  }

  /** Opens a virtual network that spans all hosts. Members are placed in it from now on. */
  async openNetwork(options: NetworkOptions): Promise<VirtualNetwork> {
    const ports = new Map(
      await allOf(this.#connected.map(async (one) => [one, await one.ports(1)] as const)),
    )
    await requireUdpBetween(ports)
    const wires = [...ports].map(([{ address }, [port = 0]]) => ({ address, port }))
    const key = randomBytes(16).toString('hex')
    this.#network = await VirtualNetwork.open(options, async (switchOptions) => {
      const started = await allOf(
        wires.map((listensAt, own) =>
          RemoteSwitch.start(this.all[own] as Host, { ...switchOptions, listensAt }),
        ),
      ).catch(adviseRealNetwork)
      await allOf(
        started.map((remoteSwitch, own) => remoteSwitch.ask({ ask: 'join', wires, own, key })),
      )
      return started
    })
    return this.#network
  }

  /** Copies a build of our agent to every host that lacks it, and maps its local path to the copy. */
  async copyBuild(folder: string): Promise<void> {
    const program = programIn(folder, ['dist'])
    const { digest } = program
    await allOf(
      this.all.map(async (host) => {
        if ((await host.call('findProgram', digest)) === null) {
          await this.#connector.install(host.name, program)
        }
        host.alias(folder, (await host.call('findProgram', digest)) ?? folder)
      }),
    )
  }

  /** Copies single files to every host, and maps their local paths to the copies. */
  async copyFiles(files: readonly string[]): Promise<void> {
    for (const file of files) {
      const content = (await readFile(file)).toString('base64')
      const isProgram = ((await stat(file)).mode & 0o100) !== 0
      await allOf(
        this.all.map(async (host) => {
          host.alias(file, await host.call('keepFile', basename(file), content, isProgram))
        }),
      )
    }
  }

  /** Assigns members to hosts round-robin. In a virtual network, all members listen on `port`. */
  place(port: number | undefined): Place {
    if (this.#network !== undefined) {
      const startOn = (switchIndex: number) => startOnHost(this.all[switchIndex] as Host)
      const { startsAtOnce } = this
      return {
        ...virtualHosts(this.#network, port === undefined ? port : () => port, startOn),
        startsAtOnce,
      }
    }
    let nextHost = 0
    return {
      take: async (count, together = 1) => {
        const isFirst = nextHost === 0
        const order = Array.from({ length: count }, (_, index) => {
          const number = nextHost + Math.floor(index / together)
          return this.#connected[number % this.#connected.length] as ConnectedHost
        })
        nextHost += Math.ceil(count / together)
        const shares = [...Map.groupBy(order, (one) => one)]
        const ports = new Map(
          await allOf(
            shares.map(async ([one, { length }]) => [one, await one.ports(length)] as const),
          ),
        )
        if (isFirst) await requireUdpBetween(ports)
        return order.map((one) => `${one.address}:${ports.get(one)?.shift()}`)
      },
      at: (address) => {
        const host = this.hostOf(address)
        if (host === undefined) throw new Error(`no host has the address ${address}`)
        return startOnHost(host)
      },
      startsAtOnce: this.startsAtOnce,
      reach: async (port) => {
        const here = `127.0.0.1:${port}`
        await allOf(
          this.all.map(async (host) => {
            host.alias(here, `127.0.0.1:${await host.forward(port)}`)
          }),
        )
        return here
      },
      disturb: undefined,
    }
  }

  /** How many members can start at the same time: one per core, and at least two per host. */
  get startsAtOnce(): number {
    return this.all.reduce(
      (sum, { introduction }) => sum + Math.max(2, introduction.environment.cores),
      0,
    )
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stack.disposeAsync()
  }
}

function startOnHost(host: Host): StartProgram {
  return (program, environment) => RemoteProcess.start(host, program, environment)
}

/** Checks UDP between the hosts up front, so that a firewall is not mistaken for a fault of the failure detector. */
async function requireUdpBetween(
  ports: ReadonlyMap<ConnectedHost, readonly number[]>,
): Promise<void> {
  const ends = [...ports].map(([{ host, address }, [port = 0]]) => ({ host, address, port }))
  const [failure] = await findUdpFailures(ends)
  if (failure === undefined) return
  throw new UserError(`${failure.host.name} ${failure.problem}`, {
    suggestion: `${UDP_ADVICE}, or choose other ports with --base-port.`,
  })
}

function adviseRealNetwork(error: unknown): never {
  if (!(error instanceof UserError)) throw error
  throw new UserError(error.message, {
    suggestion: `${error.suggestion ?? ''}\nOr use --network real, which needs no virtual network but cannot inject packet faults.`,
    cause: error,
  })
}

/** Waits for all promises even if some fail, and then reports the failures together. */
async function allOf<T>(work: readonly Promise<T>[]): Promise<T[]> {
  const outcomes = await Promise.allSettled(work)
  const failures = outcomes.flatMap((one) => (one.status === 'rejected' ? [one.reason] : []))
  const [first] = failures
  if (failures.length === 0) return Promise.all(work)
  if (failures.length === 1 || !(first instanceof UserError)) throw first
  throw new UserError(failures.map(messageOf).join('; '), { suggestion: first.suggestion })
}
