/** The options of a cluster of processes, and the launch options that follow from them for each process. */
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import type { TransportChoice } from '../../../agent/transport/transport.ts'
import type { Features } from '../../subjects/adapter.ts'
import type { MemberOptions, MemberProgram } from '../../subjects/implementation.ts'
import type { Peers } from '../members/peers.ts'
import type { Place } from '../members/place.ts'
import type { LiveObserver } from '../packets/live-observer.ts'
import type { LaunchOptions } from './launched-process.ts'
import { type PhasePosition, withOwnInterval } from './probe-phases.ts'

export const DEFAULT_CLUSTER_NAME = 'swimbench'

export type ClusterOptions = Pick<MemberOptions, 'firstSeed' | 'toldPorts'> & {
  /** Agents accept messages only from members with the same cluster name. */
  readonly name?: string
  /** The cluster key file (see `key-file.ts`). Without one, any peer that reaches the agents can join. */
  readonly keyFile?: string | undefined
  readonly nodes: number
  readonly agentsPerProcess: number
  /** On loopback, 0 picks free ports. If undefined, ports count from 9000, or are any free ones if those are taken. */
  readonly basePort: number | undefined
  /** Default: loopback. */
  readonly place?: Place
  /** The addresses of the first members, if they have already been taken from `place`. */
  readonly addresses?: readonly string[]
  readonly protocol: ProtocolConfig
  readonly features?: Features | undefined
  readonly seed: number
  readonly spans: boolean
  readonly transport: TransportChoice
  /** SCHED_FIFO for the agents' protocol threads. */
  readonly realtime?: boolean
  /** How often our agents report probe cycles. Older builds do not have this option. */
  readonly reportMs?: number | undefined
  /** A few members may start at the same time as their seed, because they retry a join at once. */
  readonly startsWithSeed?: boolean
  /** Keeps the members from probing in step. */
  readonly phasePosition?: PhasePosition
  /** Members start only as fast as the machine has CPU for them, because other clusters are being measured. */
  readonly startsGradually?: boolean
  /** The members count as formed once each has sent a packet, like those that report no joins. */
  readonly ignoresJoins?: true | undefined
  /** Added to the agents' environment. */
  readonly environment: Readonly<Record<string, string>>
  readonly signal: AbortSignal
  readonly program: MemberProgram
  /** Derives events from the members' packets, for members that do not report everything themselves. */
  readonly packetObserver?: LiveObserver | undefined
  /** One of `EVENT_WAIT_MS`, if the caller can do without membership. Otherwise a quoted command has to print events. */
  readonly eventWaitMs?: number | undefined
  /** The members run on other hosts. */
  readonly isRemote?: boolean
  /** Every member joins through one of them. */
  readonly scriptedPeers?: Peers | undefined
}

export function takesProbeInterval({ program }: Pick<ClusterOptions, 'program'>): boolean {
  if (program.isOurs || program.facts?.probesByGossip) return true
  return program.adapted?.adapter.settings?.includes('probeIntervalMs') === true
}

/** The settings that a comparison replaces for its fast probes. */
const PACE = ['probeIntervalMs', 'suspicionMs'] as const
/** Those that vary with a member's own interval. memberlist derives its confirmations from the suspicion timeout in intervals. */
const PACED: readonly string[] = [...PACE, 'probeTimeoutMs', 'confirmationCount']

/** A library's first member reports the defaults of its commit, so it gets its own interval only if we have replaced those anyway. */
function shiftsFirstMember({ facts, settings }: MemberProgram): boolean {
  return !!facts?.takesFractionalInterval && PACE.every((name) => settings.includes(name))
}

/** Whether the first member's value of a setting stems from its own interval, and so is not that of the cluster. */
export function isShiftedSetting(
  { program, phasePosition }: Pick<ClusterOptions, 'program' | 'phasePosition'>,
  name: string,
): boolean {
  return PACED.includes(name) && phasePosition !== undefined && shiftsFirstMember(program)
}

function protocolOfMember(
  { protocol, nodes, program }: ClusterOptions,
  index: number,
  position: PhasePosition,
): ClusterOptions['protocol'] {
  const takesFractions = program.isOurs || shiftsFirstMember(program)
  const own = withOwnInterval(protocol, index, nodes, position, takesFractions)
  if (!program.facts?.probesByGossip) return own
  // Such a detector counts its timeout in rounds.
  const rounds = protocol.suspicionMs / protocol.gossipIntervalMs
  return {
    ...own,
    gossipIntervalMs: own.probeIntervalMs,
    suspicionMs: rounds * own.probeIntervalMs,
  }
}

export function launchOptions(
  options: ClusterOptions,
  perProcess: Pick<
    LaunchOptions,
    'number' | 'name' | 'directory' | 'addresses' | 'join' | 'peers' | 'run' | 'overrides'
  >,
): LaunchOptions {
  const { name = DEFAULT_CLUSTER_NAME, seed, phasePosition, ...shared } = options
  return {
    ...shared,
    ...perProcess,
    ...(phasePosition !== undefined &&
      takesProbeInterval(options) && {
        meanProbeIntervalMs: shared.protocol.probeIntervalMs,
        protocol: protocolOfMember(options, perProcess.number, phasePosition),
      }),
    clusterName: name,
    // Hashed, so that the processes of runs with adjacent seeds get different seeds.
    seed: Math.imul(seed + perProcess.number + 1, 0x9e3779b1) >>> 0,
    // Safe, because our agents are always given a key if other machines can reach them.
    isWithoutKey: true,
  }
}
