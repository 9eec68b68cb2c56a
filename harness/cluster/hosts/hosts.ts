/**
 * The hosts of a run, as one place for its members. All are reached at the same time; none of them starts anything
 * before every one is ready and they have heard each other.
 */
import { randomBytes } from 'node:crypto'
import { readFile, stat } from 'node:fs/promises'
import { basename } from 'node:path'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { type NetworkOptions, VirtualNetwork } from '../../network/virtual-network.ts'
import type { StartProgram } from '../members/member-process.ts'
import { type Place, portsFrom, virtualHosts } from '../members/place.ts'
import { commonAddresses } from './common-network.ts'
import { deafHosts, UDP_ADVICE } from './deaf-hosts.ts'
import type { Host } from './host.ts'
import type { HostsChoice } from './launchers/launcher.ts'
import { openLauncher } from './launchers/open-launcher.ts'
import { programIn } from './own-program.ts'
import { HostReacher } from './reach-host.ts'
import { RemoteProcess } from './remote-process.ts'
import { RemoteWire } from './wires.ts'

/** A host, the address at which others find it, and the ports that its members take. */
type Reached = {
  readonly host: Host
  readonly address: string
  readonly ports: (count: number) => Promise<number[]>
}

type HostEnd = { readonly host: string; readonly run: StartProgram }

export class Hosts implements AsyncDisposable {
  readonly #reached: readonly Reached[]
  readonly #reacher: HostReacher
  readonly #stack: AsyncDisposableStack
  /** Where members are in one that we have made. */
  #network: VirtualNetwork | undefined

  /** `basePort` is that of the first member on each. */
  static async open(
    choice: HostsChoice,
    basePort: number | undefined,
    signal: AbortSignal,
  ): Promise<Hosts> {
    await using stack = new AsyncDisposableStack()
    const launcher = stack.use(await openLauncher(choice, signal))
    const reacher = stack.use(new HostReacher(launcher, signal))
    const hosts = await allOf(
      launcher.hosts.map(async (name) => stack.use(await reacher.reach(name))),
    )
    const addresses = commonAddresses(
      new Map(hosts.map(({ name, introduction }) => [name, introduction.addresses])),
    )
    const reached = hosts.map((host) => {
      const address = addresses.get(host.name) ?? ''
      const take = (first: number | undefined, count: number) =>
        host.call('takePorts', address, first ?? null, count)
      return { host, address, ports: portsFrom(basePort, take) }
    })
    return new Hosts(reached, reacher, stack.move())
  }

  private constructor(
    reached: readonly Reached[],
    reacher: HostReacher,
    stack: AsyncDisposableStack,
  ) {
    this.#reached = reached
    this.#reacher = reacher
    this.#stack = stack
  }

  get all(): readonly Host[] {
    return this.#reached.map(({ host }) => host)
  }

  /** What is told of clocks and of hosts out of reach is of the time from now on. */
  begin(): void {
    for (const { clock, gaps } of this.all) {
      clock.boundNs = 0
      gaps.length = 0
    }
  }

  /** Two of them, the same one where there is no other: what lies between them is what members have between them. */
  get ends(): [HostEnd, HostEnd] {
    const endOf = ({ host, address }: Reached): HostEnd => ({
      host: address,
      run: startOnHost(host),
    })
    const [first, second = first] = this.#reached as readonly [Reached]
    return [endOf(first), endOf(second)]
  }

  /** As they stand in a record; `secondsAt` counts from the start of the measured part. */
  recorded(
    members: readonly string[],
    secondsAt: (atNs: number) => number,
  ): NonNullable<RunRecord['hosts']> {
    return this.#reached.map(({ host, address }) => ({
      name: host.name,
      address,
      members: members.filter((member) => this.hostOf(member) === host),
      environment: host.introduction.environment,
      clockBoundS: host.clock.boundNs / 1e9,
      lostAtS: host.lostAtNs === undefined ? null : secondsAt(host.lostAtNs),
    }))
  }

  /** The one that has this address, or another port of it. */
  hostOf(address: string): Host | undefined {
    const ip = address.slice(0, address.lastIndexOf(':'))
    const reached = this.#network
      ? this.#reached[this.#network.switchOf(ip) ?? -1]
      : this.#reached.find((one) => one.address === ip)
    return reached?.host
  }

  /** Makes a virtual network that lies across all hosts. From now on it is the place for members. */
  async openNetwork(options: NetworkOptions): Promise<VirtualNetwork> {
    const ports = new Map(
      await allOf(this.#reached.map(async (one) => [one, await one.ports(1)] as const)),
    )
    await hearEachOther(ports)
    const wires = [...ports].map(([{ address }, [port = 0]]) => ({ address, port }))
    const key = randomBytes(16).toString('hex')
    this.#network = await VirtualNetwork.open(options, async (wireOptions) => {
      const started = await allOf(
        wires.map((listensAt, own) =>
          RemoteWire.start(this.all[own] as Host, { ...wireOptions, listensAt }),
        ),
      ).catch(adviseRealNetwork)
      await allOf(started.map((wire, own) => wire.ask({ ask: 'join', wires, own, key })))
      return started
    })
    return this.#network
  }

  /** Has a build of ours on every host, under another name, by which programs there are told of it. */
  async bringBuild(folder: string): Promise<void> {
    const program = programIn(folder, ['dist'])
    const { digest } = program
    await allOf(
      this.all.map(async (host) => {
        if ((await host.call('findProgram', digest)) === null) {
          await this.#reacher.bring(host.name, program)
        }
        host.alias(folder, (await host.call('findProgram', digest)) ?? folder)
      }),
    )
  }

  /** The same of single files. */
  async bringFiles(files: readonly string[]): Promise<void> {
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

  /** Members are dealt out to the hosts in turn. `port` is that of each in a virtual network. */
  place(port: number | undefined): Place {
    if (this.#network !== undefined) {
      const startOn = (wire: number) => startOnHost(this.all[wire] as Host)
      const { startsAtOnce } = this
      return { ...virtualHosts(this.#network, port, startOn), startsAtOnce }
    }
    let turn = 0
    return {
      take: async (count, together = 1) => {
        const isFirst = turn === 0
        const order = Array.from({ length: count }, (_, index) => {
          const number = turn + Math.floor(index / together)
          return this.#reached[number % this.#reached.length] as Reached
        })
        turn += Math.ceil(count / together)
        const shares = [...Map.groupBy(order, (one) => one)]
        const ports = new Map(
          await allOf(
            shares.map(async ([one, { length }]) => [one, await one.ports(length)] as const),
          ),
        )
        if (isFirst) await hearEachOther(ports)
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

/** What keeps datagrams from one host to the next is found out before anybody blames a failure detector for it. */
async function hearEachOther(ports: ReadonlyMap<Reached, readonly number[]>): Promise<void> {
  const ends = [...ports].map(([{ host, address }, [port = 0]]) => ({ host, address, port }))
  const [deaf] = await deafHosts(ends)
  if (deaf === undefined) return
  throw new UserError(`${deaf.host.name} ${deaf.problem}`, {
    suggestion: `${UDP_ADVICE}, or choose other ports with --base-port.`,
  })
}

function adviseRealNetwork(error: unknown): never {
  if (!(error instanceof UserError)) throw error
  throw new UserError(error.message, {
    suggestion: `${error.suggestion ?? ''} Or use --network real, which needs no virtual network but cannot inject packet faults.`,
    cause: error,
  })
}

/** Waits for all, also when one has failed, and then says what went wrong everywhere. */
async function allOf<T>(work: readonly Promise<T>[]): Promise<T[]> {
  const outcomes = await Promise.allSettled(work)
  const failures = outcomes.flatMap((one) => (one.status === 'rejected' ? [one.reason] : []))
  const [first] = failures
  if (failures.length === 0) return Promise.all(work)
  if (failures.length === 1 || !(first instanceof UserError)) throw first
  throw new UserError(failures.map(messageOf).join('; '), { suggestion: first.suggestion })
}
