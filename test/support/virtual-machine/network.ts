/** The network between virtual processes, and the switch program through which the harness controls it. */

import { seededRandom } from '../../../agent/runtime/random.ts'
import { hostOf } from '../../../analysis/readers/packets/address.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import { NetworkConditions } from '../../../harness/network/conditions/network-conditions.ts'
import { unqueuedFate } from '../../../harness/network/conditions/packet-fate.ts'
import { isPeerAddress } from '../../../harness/network/lan.ts'
import type {
  NetworkUsage,
  ProcessRequest,
  Replies,
  Request,
  SwitchProcessOptions,
} from '../../../harness/network/messages.ts'
import type { VirtualClock } from './clock.ts'
import type { Line, VirtualProcess } from './process.ts'

export type Packet = {
  readonly from: string
  readonly to: string
  readonly protocol: 'udp' | 'tcp'
  /** JSON. */
  readonly text: string
}

type Listener = { readonly process: VirtualProcess; receive(packet: Packet): void }
type Traffic = Record<Packet['protocol'], { packets: number; bytes: number }>

/** The one listener for the addresses of all scripted peers. */
export const ALL_PEERS = 'peers'
const TRANSIT_MS = { min: 0.05, jitter: 0.001 }

/** Runs the network process. `add` gets each network that it opens, with the path of its namespace. */
export function serveNetworks(
  clock: VirtualClock,
  program: VirtualProcess,
  add: (path: string, network: Network) => void,
): void {
  const networks = new Map<number, Network>()
  const answer = (request: ProcessRequest): unknown => {
    const { network: number } = request
    if (request.ask === 'close') return void program.stdio[3 + number]?.end()
    if (request.ask !== 'open') return networks.get(number)?.answer(request, number)
    const network = new Network(clock, program, request.options)
    networks.set(number, network)
    return add(`/proc/${program.pid}/fd/${number}`, network)
  }
  program.onLine = (line) => program.print({ ok: true, value: answer(JSON.parse(line)) ?? null })
  program.onInputEnd = () => program.exit(0)
}

export class Network {
  /** Changes what its members print. */
  distort: (line: Line, member: string) => Line = (line) => line
  readonly listeners = new Map<string, Listener>()
  /** Undefined on loopback. */
  readonly switch: VirtualProcess | undefined
  readonly #clock: VirtualClock
  readonly #conditions: NetworkConditions<never>
  readonly #random: () => number
  readonly #sent = new Map<string, Traffic>()
  readonly #received = new Map<string, Traffic>()
  #forwarding: NetworkUsage['forwarding']
  #period: { readonly sinceMs: number; packets: number; bytes: number }

  constructor(
    clock: VirtualClock,
    program?: VirtualProcess,
    options: Partial<SwitchProcessOptions> = {},
  ) {
    const { seed = 0, forwarding = 'switch' } = options
    this.switch = program
    this.#clock = clock
    this.#conditions = new NetworkConditions(seed)
    this.#random = seededRandom(seed, 0)
    this.#forwarding = forwarding
    this.#period = { sinceMs: clock.nowMs, packets: 0, bytes: 0 }
  }

  /** The number of programs that listen. */
  get running(): number {
    return [...this.listeners.values()].filter(({ process }) => process.isRunning).length
  }

  /** Packets are lost and delayed as the conditions say. They are never damaged, held or replayed. */
  send(sender: VirtualProcess, packet: Packet, extraMs = 0): void {
    const [from, to, bytes] = [hostOf(packet.from), hostOf(packet.to), packet.text.length]
    sender.used.sentPackets++
    sender.used.sentBytes += bytes
    if (this.switch?.isRunning === false) return
    for (const total of [this.#trafficOf(this.#sent, from), this.#trafficOf(this.#received, to)]) {
      total[packet.protocol].packets++
      total[packet.protocol].bytes += bytes
    }
    this.#period.packets++
    this.#period.bytes += bytes
    const conditions = this.#conditions.between(from, to, packet.protocol, bytes)
    const fate = unqueuedFate(conditions, this.#random, 0)
    if (!fate.arrives) {
      this.#conditions.countDrop({ from, to, protocol: packet.protocol, sizeBytes: bytes }, fate)
      return
    }
    const listener = this.listeners.get(isPeerAddress(to) ? ALL_PEERS : packet.to)
    const transitMs = fate.atMs + extraMs + TRANSIT_MS.min + TRANSIT_MS.jitter * this.#random()
    listener?.process.after(transitMs, () => {
      listener.process.used.receivedPackets++
      listener.receive(packet)
    })
  }

  answer(request: Request, descriptor: number): Replies[Request['ask']] {
    const { nowMs } = this.#clock
    switch (request.ask) {
      case 'host':
        return { pid: this.switch?.pid ?? 0, descriptor, nameDescriptor: 99, isRoot: true }
      case 'begin':
        this.#forwarding = 'switch'
        return { id: this.#conditions.begin(request.conditions, nowMs), atNs: nowMs * 1e6 }
      case 'end':
        this.#conditions.end(request.id, nowMs)
        return nowMs * 1e6
      case 'counts':
        return this.#conditions.counts(request.id)
      case 'traffic':
      case 'received':
        return [...(request.ask === 'traffic' ? this.#sent : this.#received)]
          .filter(([member]) => !isPeerAddress(member))
          .map(([member, traffic]) => ({ member, ...traffic }))
      case 'contacts':
        return []
      case 'usage':
        return this.#takeUsage()
      default:
        return null
    }
  }

  #takeUsage(): NetworkUsage {
    const { sinceMs, packets, bytes } = this.#period
    this.#period = { sinceMs: this.#clock.nowMs, packets: 0, bytes: 0 }
    return {
      forwarding: this.#forwarding,
      durationS: (this.#clock.nowMs - sinceMs) / 1000,
      packets,
      bytes,
      ...{ lost: 0, delayed: 0, unreachable: 0, overrun: 0 },
      ...{ uncounted: 0, unobserved: 0, unrecorded: 0, cpuS: 0 },
      heldMs: { p50: 0, p99: 0, max: 0 },
    }
  }

  #trafficOf(totals: Map<string, Traffic>, host: string): Traffic {
    return getOrInsert(totals, host, () => ({
      udp: { packets: 0, bytes: 0 },
      tcp: { packets: 0, bytes: 0 },
    }))
  }
}
