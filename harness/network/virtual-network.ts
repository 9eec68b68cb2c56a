/**
 * A virtual network between members. Each member runs in a virtual host: a network namespace with its own address and
 * ports. The kernel or a virtual switch forwards the traffic between them. The network needs neither root nor any change to
 * a member. When this process ends, for any reason, the network and everything in it end too. The network can span
 * several machines, with one switch on each.
 */
import type { Forwarding, MemberTraffic } from '../../analysis/records/traffic.ts'
import { UserError } from '../machine/errors.ts'
import { type Conditions, conditionsProblems } from './conditions/conditions.ts'
import type { PacketCounts } from './conditions/network-conditions.ts'
import type { Mutation } from './damage/damage-log.ts'
import { LAN, type Presence, peerHost, VACANT_HOST } from './lan.ts'
import {
  type Contacts,
  combineUsage,
  type NetworkUsage,
  type SwitchProcessOptions,
} from './messages.ts'
import type { Neighbourhood } from './network-process.ts'
import type { ObservedNetwork } from './observed-network.ts'
import { captureOptions, type PacketOptions, recordPackets } from './record-packets.ts'
import { SwitchProcess } from './switch-process.ts'
import { type VirtualHost, type VirtualSwitch, virtualHost } from './virtual-switch.ts'

export type NetworkOptions = PacketOptions & {
  /** With the same seed, the n-th packet between two members is lost, delayed or duplicated in the same way. */
  readonly seed: number
  /** The `damage` condition applies only these. By default each packet draws a new one. */
  readonly mutations?: readonly Mutation[] | undefined
  /**
   * Default: the switch. With `kernel`, the switch takes over if the kernel refuses, or at the first `disturb`, and
   * `usage` reports that.
   */
  readonly forwarding?: Forwarding | undefined
  /** The networks of one neighbourhood share a process, if the kernel forwards. */
  readonly neighbourhood?: Neighbourhood | undefined
}

/** Starts a switch on each machine that the network spans. */
export type StartSwitches = (
  options: Omit<SwitchProcessOptions, 'listensAt'>,
) => Promise<readonly VirtualSwitch[]>

/** A handle on an injected network fault. */
export type Disturbance = {
  /** The time at which the fault began, on CLOCK_MONOTONIC. */
  readonly atNs: number
  /** Ends the fault, and returns the time at which it ended, in nanoseconds. */
  end(): Promise<number>
  counts(): Promise<PacketCounts>
}

export class VirtualNetwork implements ObservedNetwork {
  readonly failed: Promise<never>
  /** What forwards the packets, as of the last call to `usage` or `disturb`. */
  forwarding: Forwarding
  readonly #switches: readonly VirtualSwitch[]
  readonly #isOnThisMachine: boolean
  /** Resolves when all packets have been written to the capture file. */
  readonly #recorded: Promise<void>
  /** The index of each host's switch, by address. */
  readonly #hosts = new Map<string, number>()

  static async open(
    options: NetworkOptions,
    startSwitches?: StartSwitches,
  ): Promise<VirtualNetwork> {
    const { seed, mutations, forwarding, neighbourhood } = options
    const ofSwitch = { seed, mutations, forwarding, ...captureOptions(options) }
    const switches = startSwitches
      ? await startSwitches(ofSwitch)
      : [await SwitchProcess.start({ ...ofSwitch, listensAt: null }, neighbourhood)]
    return new VirtualNetwork(switches, options, startSwitches === undefined)
  }

  private constructor(
    switches: readonly VirtualSwitch[],
    options: NetworkOptions,
    isOnThisMachine: boolean,
  ) {
    this.#switches = switches
    this.#isOnThisMachine = isOnThisMachine
    this.forwarding = options.forwarding ?? 'switch'
    this.#recorded = recordPackets(switches, options)
    this.failed = new Promise((_, reject) => {
      for (const vswitch of switches) vswitch.failed.catch(reject)
      this.#recorded.catch(reject)
    })
    this.failed.catch(() => {})
  }

  /**
   * Adds a host at the next address, assigning switches round robin. Creating a host stalls forwarding
   * for two to three milliseconds.
   */
  async addHost(): Promise<VirtualHost> {
    const count = this.#hosts.size + 1
    const address = `${LAN}.${count >> 8}.${count & 255}`
    const number = this.#hosts.size % this.#switches.length
    this.#hosts.set(address, number)
    const [host] = await this.#askAll(async (vswitch, switchIndex) => {
      if (switchIndex !== number)
        return await vswitch.ask({ ask: 'neighbour', address, wire: number })
      return virtualHost(
        address,
        await vswitch.ask({ ask: 'host', address, isExempt: false }),
        number,
      )
    })
    if (host === undefined)
      throw new UserError(`lost the connection to the machine that runs host ${address}`)
    return host
  }

  /** Adds the one host that has the addresses of all scripted peers. */
  async addPeersHost(): Promise<VirtualHost> {
    const [vswitch] = this.#switches
    if (vswitch === undefined || !this.#isOnThisMachine) {
      throw new UserError('scripted peers need the virtual network of this machine alone')
    }
    await vswitch.ask({ ask: 'host', address: VACANT_HOST, isExempt: false, hasPeers: true })
    const address = peerHost(0)
    return virtualHost(
      address,
      await vswitch.ask({ ask: 'host', address, isExempt: false, hasPeers: true }),
    )
  }

  /** Makes the hosts of these scripted peers refuse or drop what members send them, or brings them back. */
  async setPresence(hosts: readonly string[], presence: Presence): Promise<void> {
    await this.#askAll((vswitch) => vswitch.ask({ ask: 'presence', hosts, presence }))
  }

  /** The switch processes on this machine. */
  get pids(): number[] {
    return this.#switches.flatMap(({ pid }) => pid ?? [])
  }

  /** The index of the switch that a host is attached to. */
  switchOf(address: string): number | undefined {
    return this.#hosts.get(address)
  }

  /** Applies these conditions in addition to those already active. Members are named by their hosts' addresses. */
  async disturb(conditions: Conditions): Promise<Disturbance> {
    const problems = conditionsProblems(conditions)
    const unknownHosts = [conditions.from ?? [], conditions.to ?? []]
      .flat()
      .filter((address) => !this.#hosts.has(address))
      .map((address) => `there is no host ${address}`)
    const [problem] = [...problems, ...unknownHosts]
    if (problem !== undefined) throw new UserError(problem)
    if (conditions.damage && !this.#isOnThisMachine) {
      throw new UserError('damage needs the virtual network of this machine alone', {
        suggestion: 'A damaged packet can send a member to any address. Run without --hosts.',
      })
    }
    const ids = new Map<VirtualSwitch, number>()
    const beganNs = await this.#askAll(async (vswitch) => {
      const { id, atNs } = await vswitch.ask({ ask: 'begin', conditions })
      ids.set(vswitch, id)
      return vswitch.toHarnessClock(atNs)
    })
    this.forwarding = 'switch'
    const end = async (vswitch: VirtualSwitch) =>
      vswitch.toHarnessClock(await vswitch.ask({ ask: 'end', id: ids.get(vswitch) ?? 0 }))
    return {
      atNs: Math.min(...beganNs),
      end: async () => Math.max(...(await this.#askAll(end))),
      counts: async () => {
        const countsBySwitch = await this.#askAll((vswitch) =>
          vswitch.ask({ ask: 'counts', id: ids.get(vswitch) ?? 0 }),
        )
        const sum = (name: keyof PacketCounts) =>
          countsBySwitch.reduce((total, one) => total + (one[name] ?? 0), 0)
        return { cut: sum('cut'), lost: sum('lost'), held: sum('held'), damaged: sum('damaged') }
      },
    }
  }

  /** The traffic that each host has sent so far. */
  async traffic(): Promise<MemberTraffic[]> {
    return (await this.#askAll((vswitch) => vswitch.ask({ ask: 'traffic' }))).flat()
  }

  /** The traffic that each host has been sent so far, from hosts on the same machine. */
  async received(): Promise<MemberTraffic[]> {
    return (await this.#askAll((vswitch) => vswitch.ask({ ask: 'received' }))).flat()
  }

  async contacts(): Promise<Contacts[]> {
    return (await this.#askAll((vswitch) => vswitch.ask({ ask: 'contacts' }))).flat()
  }

  /** The usage since the last call, or since the network was opened. */
  async usage(): Promise<NetworkUsage> {
    const usage = combineUsage(await this.#askAll((vswitch) => vswitch.ask({ ask: 'usage' })))
    this.forwarding = usage.forwarding
    return usage
  }

  async rest(): Promise<void> {
    await this.#askAll((vswitch) => vswitch.ask({ ask: 'rest' }))
  }

  /**
   * Lets members reach a port on this machine's loopback. That traffic is exempt from conditions and is not counted.
   * Returns the address and port to which members connect.
   */
  async forward(port: number): Promise<string> {
    const [address = ''] = await this.#askAll((vswitch) => vswitch.forward(port, LAN))
    return address
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#switches.map((vswitch) => vswitch[Symbol.asyncDispose]()))
    // A recording failure is reported through `failed`.
    await this.#recorded.catch(() => {})
  }

  /** Runs a request on every switch and collects the replies, skipping switches whose machine is lost. */
  async #askAll<T>(
    ask: (vswitch: VirtualSwitch, number: number) => Promise<T>,
  ): Promise<NonNullable<T>[]> {
    const pendingReplies = this.#switches.map(async (vswitch, number) => {
      try {
        return (await ask(vswitch, number)) ?? []
      } catch (error) {
        if (vswitch.isLost) return []
        throw error
      }
    })
    const answers = (await Promise.all(pendingReplies)).flat() as NonNullable<T>[]
    if (this.#switches.some(({ isLost }) => !isLost)) return answers
    throw new UserError('lost the connection to every machine in the virtual network')
  }
}
