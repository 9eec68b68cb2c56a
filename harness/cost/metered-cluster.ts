/** What the phases of a cost run work with: a cluster that has formed, its measured member, and a meter for each member. */
import { max, min } from 'simple-statistics'
import { type CountersEvent, UPDATE_ID_CHARS } from '../../agent/contract.ts'
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import { seededRandom } from '../../agent/runtime/random.ts'
import type { CostPhaseName } from '../../analysis/records/cost.ts'
import { getOrInsert } from '../../analysis/records/get-or-insert.ts'
import type { Profile } from '../../analysis/stacks/profile.ts'
import type { ReceivedEvent } from '../cluster/members/member-rows.ts'
import type { ProcessCluster } from '../cluster/processes/process-cluster.ts'
import { Payloads } from '../cluster/workload/payloads.ts'
import type { ObservedNetwork } from '../network/observed-network.ts'
import type { MemberProgram } from '../subjects/implementation.ts'
import type { Callgrind } from './callgrind.ts'
import { Meter } from './meter.ts'
import { heapOf, type Profiled, profilerFor } from './profile-phase.ts'

export type MeteredCluster = {
  readonly cluster: ProcessCluster
  readonly protocol: ProtocolConfig
  /** The size to which the cluster grows. */
  readonly members: number
  /** The address of the measured member. */
  readonly measured: string
  readonly canPublish: boolean
  /** On loopback, where meters see no traffic: the packets that each member has sent and received so far, if they are captured. */
  readonly loopbackPackets?: () => Promise<ReadonlyMap<string, number> | undefined>
  /** Aborted when the run is interrupted, has taken too long, or has lost a member. */
  readonly signal: AbortSignal
  meterOf(member: string): Meter
  /** The payload of a new update, for a scripted peer. */
  nextPayload(): string
  /** Tells a member to publish a new update. */
  publish(member: string): void
  /** The updates that a member has reported, without its own. */
  receipts(member: string): number
  /** The probes that a member has reported so far. */
  probes(member: string): number
  /** The mean time between a member's probes so far. Undefined unless it has reported at least two. */
  probeGapMs(member: string): number | undefined
  /** Starts a profiler if this is the phase to profile. The result stops it. */
  profile(phase: CostPhaseName): Promise<() => Promise<Profile | undefined>>
  /** The live memory of the measured member, if the run is profiled. */
  heap(): Promise<Profile | undefined>
}

const COUNTERS_MS_MAX = { builtIn: 60_000, other: 2000 }
/**
 * Updates have every size from `min` to `max` in turn. memberlist can mistake two queued broadcasts of one size for each
 * other and lose one, depending on when its gossip timer fires.
 */
const UPDATE_BYTES = { min: 24, max: 230 }

type MeterSpec = Pick<MeteredCluster, 'protocol' | 'members' | 'signal'> & {
  readonly program: MemberProgram
  readonly seed: number
  readonly isOnLoopback?: boolean
  readonly profiled?: Profiled | undefined
  /** Set in a soak, which takes its own profiles. */
  readonly soak?: object | undefined
}

type MeterParts = {
  readonly cluster: ProcessCluster
  readonly network?: ObservedNetwork | undefined
  readonly reports: Reports
  readonly callgrind: Callgrind | undefined
  readonly profilers: AsyncDisposableStack
  /** Set if the measured member runs under Valgrind's heap profiler, which has its files there. */
  readonly massifFolder?: string | undefined
}

export function attachMeters(spec: MeterSpec, parts: MeterParts): MeteredCluster {
  const { program, protocol, members, seed, signal } = spec
  const { cluster, reports, callgrind, profilers } = parts
  const measured = cluster.addresses.at(-1) ?? ''
  const payloads = new Payloads(UPDATE_BYTES.max, seededRandom(seed, 1))
  const meters = new Map<string, Meter>()
  let published = 0
  const nextPayload = (): string => {
    const { bytesMax: limit = UPDATE_BYTES.max } = program.updates ?? {}
    const bytesMax = typeof limit === 'number' ? limit : limit({ protocol, own: program.own })
    const bytes = UPDATE_BYTES.min + (published % (UPDATE_BYTES.max - UPDATE_BYTES.min + 1))
    return payloads.make(published++).slice(0, Math.min(bytes, bytesMax))
  }
  const slotOf = (member: string) => {
    const slot = cluster.slots.find(({ address }) => address === member)
    if (slot === undefined) throw new Error(`there is no member ${member}`)
    return slot
  }
  const openMeter = (member: string): Meter => {
    const { process } = slotOf(member)
    const counters = async (): Promise<CountersEvent | undefined> => {
      const earlier = reports.counters.get(member)
      if (earlier === undefined) return undefined
      process.send({ command: 'report' })
      const isNew = (): boolean => reports.counters.get(member) !== earlier
      await cluster.until(isNew, COUNTERS_MS_MAX[program.isBuiltIn ? 'builtIn' : 'other'], signal)
      return isNew() ? reports.counters.get(member) : undefined
    }
    const { gauges } = reports.counters.get(member) ?? {}
    return new Meter({
      process,
      gauges,
      counters,
      signal,
      isOnLoopback: spec.isOnLoopback,
      ...(member === measured && { callgrind }),
    })
  }
  return {
    cluster,
    protocol,
    members,
    measured,
    canPublish: reports.canPublish || program.adapted?.adapter.publish !== undefined,
    signal,
    meterOf: (member) => getOrInsert(meters, member, () => openMeter(member)),
    ...(spec.isOnLoopback && {
      loopbackPackets: async () => parts.network && packetsIn(parts.network),
    }),
    nextPayload,
    publish(member) {
      const payload = nextPayload()
      reports.publishers.set(payload.slice(0, UPDATE_ID_CHARS), member)
      cluster.publish(member, payload)
    },
    receipts: (member) => reports.receipts.get(member)?.size ?? 0,
    probes: (member) => reports.probesSentNs.get(member)?.length ?? 0,
    probeGapMs(member) {
      const sentNs = reports.probesSentNs.get(member) ?? []
      if (sentNs.length < 2) return undefined
      return (max(sentNs) - min(sentNs)) / 1e6 / (sentNs.length - 1)
    },
    heap: async () => spec.profiled && heapOf(slotOf(measured), parts.massifFolder, signal),
    async profile(phase) {
      if (spec.soak || phase !== spec.profiled?.phase) return async () => undefined
      return profilers.use(await profilerFor(slotOf(measured), spec.profiled, signal)).stop
    },
  }
}

async function packetsIn(network: ObservedNetwork): Promise<Map<string, number>> {
  const packets = new Map<string, number>()
  for (const { member, udp, tcp } of [...(await network.traffic()), ...(await network.received())])
    packets.set(member, (packets.get(member) ?? 0) + udp.packets + tcp.packets)
  return packets
}

/** What the members have printed that a cost run needs. */
export class Reports {
  canPublish = false
  /** The latest of each member. */
  readonly counters = new Map<string, CountersEvent>()
  /** The ids of the updates that each member has received from others. */
  readonly receipts = new Map<string, Set<string>>()
  /** By the id of the update. Scripted peers are not among them. */
  readonly publishers = new Map<string, string>()
  /** When each member sent the probes that it has reported. */
  readonly probesSentNs = new Map<string, number[]>()

  take(event: ReceivedEvent): void {
    if (event.event === 'probes') {
      const times = getOrInsert(this.probesSentNs, event.agent, () => [])
      for (const [, , , sentNs] of event.rows) times.push(sentNs)
    }
    if (event.event === 'ready') this.canPublish = event.updates !== undefined
    if (event.event === 'counters') this.counters.set(event.agent, event)
    if (event.event !== 'update') return
    const id = event.payload.slice(0, UPDATE_ID_CHARS)
    if (this.publishers.get(id) === event.agent) return
    getOrInsert(this.receipts, event.agent, () => new Set<string>()).add(id)
  }
}
