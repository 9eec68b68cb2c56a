/**
 * A network of our own between members: each is a host with an address and all ports, and everything that they
 * say to each other passes through our hands. It needs neither root nor any change to a member. When this process
 * is gone, however it ended, so are the network and everything that runs in it. It may lie across several machines,
 * with a wire on each.
 */
import { isIPv4 } from 'node:net'
import { platform } from 'node:os'
import type { MemberTraffic } from '../../analysis/records/traffic.ts'
import { UserError } from '../machine/errors.ts'
import { type Conditions, conditionsProblems } from './conditions/conditions.ts'
import type { FaultCounts } from './conditions/network-conditions.ts'
import { type NetworkUsage, togetherUsed, type WireOptions } from './messages.ts'
import { type PacketOptions, recordPackets } from './record-packets.ts'
import { type VirtualHost, virtualHost, type Wire } from './wire.ts'
import { WireProcess } from './wire-process.ts'

export type NetworkOptions = PacketOptions & {
  /** The same seed gives the n-th packet between two members the same fate. */
  readonly seed: number
  /** How large the file of packets may become; what comes later is left out and counted. */
  readonly packetBytesMax?: number | undefined
}

/** Starts a wire on each machine that the network is to lie across. */
export type StartWires = (options: Omit<WireOptions, 'listensAt'>) => Promise<readonly Wire[]>

/** Conditions that hold. */
export type Disturbance = {
  /** When they began, CLOCK_MONOTONIC. */
  readonly atNs: number
  /** Returns when they ended. */
  end(): Promise<number>
  counts(): Promise<FaultCounts>
}

const PACKET_BYTES_MAX = 256 * 2 ** 20
const EVERYTHING = Number.MAX_SAFE_INTEGER
/** Hosts are 10.77.0.1, 10.77.0.2 and so on. */
const NETWORK = '10.77'

const onThisMachine: StartWires = async (options) => [
  await WireProcess.start({ ...options, listensAt: null }),
]

export class VirtualNetwork implements AsyncDisposable {
  /** Rejects when the network breaks down, or its packets cannot be written any more; never resolves. */
  readonly failed: Promise<never>
  readonly #wires: readonly Wire[]
  /** When all packets are in their file. */
  readonly #recorded: Promise<void>
  /** By address, the number of the wire that it is on. */
  readonly #hosts = new Map<string, number>()

  static async open(
    options: NetworkOptions,
    startWires: StartWires = onThisMachine,
  ): Promise<VirtualNetwork> {
    if (platform() !== 'linux') throw new UserError('a virtual network needs Linux')
    const { seed, packetsPath, packetBytesMax = PACKET_BYTES_MAX, onPacket } = options
    const isWatched = onPacket !== undefined
    const wires = await startWires({
      seed,
      packetBytesMax: packetsPath !== undefined ? packetBytesMax : isWatched ? EVERYTHING : null,
      isWatched,
    })
    return new VirtualNetwork(wires, options)
  }

  private constructor(wires: readonly Wire[], options: NetworkOptions) {
    this.#wires = wires
    this.#recorded = recordPackets(wires, options)
    this.failed = new Promise((_, reject) => {
      for (const wire of wires) wire.failed.catch(reject)
      this.#recorded.catch(reject)
    })
    this.failed.catch(() => {})
  }

  /**
   * Adds a host, on each wire in turn; without an address it gets the next one that is free. While it is made,
   * packets wait for two to three milliseconds.
   */
  async addHost(address = this.#nextAddress()): Promise<VirtualHost> {
    if (!isIPv4(address)) throw new UserError(`${address} is not a valid IPv4 host address`)
    if (this.#hosts.has(address)) throw new UserError(`host ${address} already exists`)
    const number = this.#hosts.size % this.#wires.length
    this.#hosts.set(address, number)
    const [made] = await this.#ofAll(async (wire, other) => {
      if (other !== number) return await wire.ask({ ask: 'neighbour', address, wire: number })
      return virtualHost(address, await wire.ask({ ask: 'host', address, isAside: false }), number)
    })
    if (made === undefined)
      throw new UserError(`lost the connection to the machine that runs host ${address}`)
    return made
  }

  /** The switch processes on this machine. */
  get pids(): number[] {
    return this.#wires.flatMap(({ pid }) => pid ?? [])
  }

  /** The number of the wire that a host is on. */
  wireOf(address: string): number | undefined {
    return this.#hosts.get(address)
  }

  /** From now on packets fare like this as well. Members go by their hosts' addresses. */
  async disturb(conditions: Conditions): Promise<Disturbance> {
    const problems = conditionsProblems(conditions)
    const strangers = [conditions.from ?? [], conditions.to ?? []]
      .flat()
      .filter((address) => !this.#hosts.has(address))
      .map((address) => `there is no host ${address}`)
    const [problem] = [...problems, ...strangers]
    if (problem !== undefined) throw new UserError(problem)
    const ids = new Map<Wire, number>()
    const beganNs = await this.#ofAll(async (wire) => {
      const { id, atNs } = await wire.ask({ ask: 'begin', conditions })
      ids.set(wire, id)
      return wire.toOurs(atNs)
    })
    const end = async (wire: Wire) =>
      wire.toOurs(await wire.ask({ ask: 'end', id: ids.get(wire) ?? 0 }))
    return {
      atNs: Math.min(...beganNs),
      end: async () => Math.max(...(await this.#ofAll(end))),
      counts: async () => {
        const all = await this.#ofAll((wire) => wire.ask({ ask: 'counts', id: ids.get(wire) ?? 0 }))
        const sum = (name: keyof FaultCounts) => all.reduce((total, one) => total + one[name], 0)
        return { cut: sum('cut'), lost: sum('lost'), held: sum('held') }
      },
    }
  }

  /** What each host has sent so far. */
  async traffic(): Promise<MemberTraffic[]> {
    return (await this.#ofAll((wire) => wire.ask({ ask: 'traffic' }))).flat()
  }

  /** What has happened since this was last called, or since the network was opened. */
  async usage(): Promise<NetworkUsage> {
    return togetherUsed(await this.#ofAll((wire) => wire.ask({ ask: 'usage' })))
  }

  /**
   * Lets members reach a port of this machine's loopback, free of conditions and not in the figures. Returns where
   * they find it, as address and port.
   */
  async forward(port: number): Promise<string> {
    const [address = ''] = await this.#ofAll((wire) => wire.forward(port, NETWORK))
    return address
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#wires.map((wire) => wire[Symbol.asyncDispose]()))
    // Whoever wants to know of a failure hears it from `failed`.
    await this.#recorded.catch(() => {})
  }

  /** What all wires answer but for those whose machine is lost. */
  async #ofAll<T>(ask: (wire: Wire, number: number) => Promise<T>): Promise<NonNullable<T>[]> {
    const asked = this.#wires.map(async (wire, number) => {
      try {
        return (await ask(wire, number)) ?? []
      } catch (error) {
        if (wire.isLost) return []
        throw error
      }
    })
    const answers = (await Promise.all(asked)).flat() as NonNullable<T>[]
    if (this.#wires.some(({ isLost }) => !isLost)) return answers
    throw new UserError('lost the connection to every machine in the virtual network')
  }

  #nextAddress(): string {
    for (let number = this.#hosts.size + 1; ; number++) {
      const address = `${NETWORK}.${number >> 8}.${number & 255}`
      if (!this.#hosts.has(address)) return address
    }
  }
}
