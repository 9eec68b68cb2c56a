/** The options of a run, and its progress events. */

import { randomInt } from 'node:crypto'
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import { TRANSPORTS } from '../../agent/transport/transport.ts'
import type { Threshold } from '../../analysis/metrics/thresholds.ts'
import type { RttAssumption, TimedKind } from '../../analysis/records/round-trip.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { FORWARDINGS } from '../../analysis/records/traffic.ts'
import type { HostsChoice } from '../cluster/hosts/launchers/launcher.ts'
import type { PhasePosition } from '../cluster/processes/probe-phases.ts'
import type { ProcessCluster } from '../cluster/processes/process-cluster.ts'
import type { ToolLaunch } from '../cluster/processes/tool-launch.ts'
import type { SimulatorLaunch } from '../cluster/simulation/library/simulated-subject.ts'
import type { StartedCluster } from '../cluster/start-cluster.ts'
import type { UpdateLoad } from '../cluster/workload/update-options.ts'
import {
  choice,
  integer,
  optionType,
  refuse,
  text,
  toggle,
  type Values,
} from '../machine/option.ts'
import type { ToolName } from '../machine/tools/tool.ts'
import type { Conditions } from '../network/conditions/conditions.ts'
import type { Mutation } from '../network/damage/damage-log.ts'
import { peers } from '../peers/peer-options.ts'
import type { Features } from '../subjects/adapter.ts'
import type { MemberProgram } from '../subjects/implementation.ts'
import { ownAgent } from '../subjects/own-agent.ts'
import type { Spectator } from './live/spectator.ts'
import type { Partner } from './rendezvous.ts'

/** The program that a run measures, and its commit. */
export type MeasuredProgram = MemberProgram & {
  readonly commit: RunRecord['commit']
  /** The program is this build's agent and is not being compared, so it may use features that older builds lack. */
  readonly isSoleAgent?: true
  /** For the build of a commit: throws if its files were not as they should be during the run that has just ended. */
  readonly confirmFiles?: () => Promise<void>
}

/**
 * Returns the built-in agent as the only subject of a measurement. Its notes are omitted: they apply to comparisons.
 */
export function soleAgent(commit: RunRecord['commit']): MeasuredProgram {
  const { notes: _, ...agent } = ownAgent()
  return { ...agent, commit, isSoleAgent: true }
}

/** Enough for a day of four agents that probe once a second, or for 40 minutes at 400 probes a second. */
export const TRACES_BYTES_MAX = 2 * 1024 ** 3

const SEED_MAX = 2 ** 32 - 1

const runName = optionType((text) =>
  /^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(text)
    ? text
    : refuse(`${JSON.stringify(text)} may have letters, digits, dots, dashes and underscores only`),
)

/** An entry here is a flag of `run`, a key of its config file, a library option and a field of `RunOptions`. */
export const directOptions = {
  nodes: integer('Number of members in the cluster.', { char: 'n', default: 4, min: 1, max: 1000 }),
  peers,
  basePort: integer('First port of a consecutive range, one per agent. 0 picks free ports.', {
    description: 'The default is 9000, or free ports if that range is in use.',
    min: 0,
    max: 65_535,
    placeholder: '<port>',
  }),
  seed: integer('Random seed (default: a new seed each time).', {
    default: () => randomInt(SEED_MAX),
    min: 0,
    max: SEED_MAX,
  }),
  agentsPerProcess: integer('Number of agents per process. Raise it for large clusters.', {
    default: 1,
    min: 1,
    max: 1000,
  }),
  spans: toggle('Trace every probe cycle. --no-spans measures without telemetry.', {
    default: true,
    negatable: true,
  }),
  transport: choice(TRANSPORTS)('UDP transport implementation.', {
    description:
      'ffi: direct system calls (Linux only). dgram: node:dgram (any platform). auto: ffi if available, otherwise dgram.',
    default: 'auto',
  }),
  realtime: toggle('Give the members real-time priority, so that other work cannot delay them.', {
    description:
      'For a busy machine, or short probe intervals on few cores. Needs root, CAP_SYS_NICE or `ulimit -r 50`.',
    default: false,
    negatable: true,
  }),
  bareRtt: toggle(
    "Measure the machine's baseline RTT (no protocol) for up to 1.5 s before and after each run.",
    { default: true, negatable: true },
  ),
  probe: text(
    "The exchange whose RTT is measured, by its name in the table of exchanges: 'POST /ping'.",
    {
      description:
        'The default is the `probe` of the adapter, or else the exchange that looks most like a probe. run remembers it with its command.',
      placeholder: '<name>',
    },
  ),
  name: runName('Name of the run (default: derived from the time and the scenario).', {
    placeholder: '<name>',
  }),
  network: choice(['loopback', 'virtual', 'real'])('Network that connects the members.', {
    description:
      'loopback: a port on 127.0.0.1 for each member; the default for the built-in agent, for a command with {port} and no host, and where namespaces are forbidden. virtual: a network namespace for each member; the default for other programs, and needed for network faults. real: the existing network between --hosts.',
    group: 'network',
  }),
  forwarding: choice(FORWARDINGS)('What forwards packets in the virtual network.', {
    description:
      'kernel: adds almost nothing to the RTT; the default. switch: a process of swimbench; the default with network faults or --hosts, which need it. Either implies the virtual network.',
    group: 'network',
  }),
  packets: toggle('Save the packets between the members, for Wireshark.', {
    default: false,
    group: 'network',
  }),
}

/** `--network` of the commands other than `run`. */
export const localNetwork = choice(['loopback', 'virtual'])('Network that connects the members.', {
  description:
    'loopback: a port on 127.0.0.1 for each member, without network faults; the default where namespaces are forbidden. virtual: a network namespace for each member, and never a fallback.',
  group: 'network',
})

type DirectOptionValues = Values<typeof directOptions>
type RequiredOption =
  'nodes' | 'basePort' | 'seed' | 'agentsPerProcess' | 'spans' | 'transport' | 'bareRtt' | 'name'

export interface RunOptions
  extends Pick<DirectOptionValues, RequiredOption>,
    Partial<Omit<DirectOptionValues, RequiredOption>> {
  /** A built-in scenario, or a scenario file. */
  readonly scenario: string
  /** Options that are absent get the scenario's defaults. */
  readonly scenarioOptions: Readonly<Record<string, number>>
  /** The members are simulated on a virtual clock, and are not real processes. */
  readonly isSimulated?: boolean
  /** Runs the code of `program` on virtual time. Without it, a simulation is of the built-in agent. */
  readonly simulator?: SimulatorLaunch
  /** Network conditions for all packets, from the warm-up on. */
  readonly weather?: Conditions | undefined
  /** Application updates to publish, from the warm-up on. */
  readonly updates?: UpdateLoad | undefined
  /** The values of the subject's features. All members get the same, also those that start later. */
  readonly features?: Features | undefined
  /** The `damage` condition of a virtual network applies only these. */
  readonly mutations?: readonly Mutation[] | undefined
  /** Default: this machine. */
  readonly hosts?: HostsChoice | undefined
  readonly durationMs: number
  /** Measure beyond `durationMs` until this many probes were answered, for at most `maxMs` in total. */
  readonly untilSamples?: { readonly samples: number; readonly maxMs: number }
  /** Among scripted peers: after the scenario, measure until gossip is at rest again. */
  readonly untilRest?: true
  readonly warmupMs: number
  /** Members that report no joins are warm `warmupMs` after they listen, however long it took to see their packets. */
  readonly warmsUpAtOnce?: true
  /** Our agents skip their JIT warm-up, which is most of their start-up. Only for runs without sub-second timings. */
  readonly isCold?: boolean
  /** The scenario multiplies the members' CPU use, so a pool must keep room for that. */
  readonly isBursty?: boolean
  /** Members start only as fast as the machine has CPU for them. */
  readonly startsGradually?: boolean
  /** The members count as formed once each has sent a packet, like those that report no joins. */
  readonly ignoresJoins?: true | undefined
  /** The kind of request that an inferred RTT is of, if an earlier run has chosen it. */
  readonly timedChoice?: TimedKind | undefined
  /** Null if the program has no presets. */
  readonly preset: string | null
  readonly protocol: ProtocolConfig
  /** Derive spans for members that emit none. */
  readonly spansOfPackets?: boolean
  /** Traces the members while measuring, except those that start during that time. */
  readonly tool?: ToolName
  /** Starts the members for tools that the observer will attach. Their cycles and exchanges are then kept. */
  readonly launch?: ToolLaunch
  /** The tools attach during the window, so the harness keeps its priority. */
  readonly isUntimed?: true
  /** Keeps the members from probing in step. */
  readonly phasePosition?: PhasePosition
  /** Evens out the RTTs of members that cannot be kept from probing in step. */
  readonly backgroundTraffic?: true | undefined
  /** Like `realtime`, but the run goes on without the priority where that is not permitted. */
  readonly shield?: true | undefined
  /** Our agents report and export only before and after the measurement. Their build must take `--report-ms`. */
  readonly defersTelemetry?: true | undefined
  /** Set if the other side of a comparison runs at the same time. */
  readonly partner?: Partner | undefined
  readonly program: MeasuredProgram
  /** Write the report and charts. Default: true. `swimbench report` can do it later. */
  readonly report?: boolean
  readonly thresholds?: readonly Threshold[]
  /** Folders that hold one folder per run. */
  readonly resultsDir: string
  readonly tracesDir: string
  /** Disk space for raw captures. Default: `TRACES_BYTES_MAX`. */
  readonly tracesBytesMax?: number
  readonly signal: AbortSignal
  /** It is no trial of an experiment, so it may search for its recipe, and trace its members for a lead. */
  readonly isSingleRun?: boolean
}

/** A snapshot of a run, for live display. */
export type RunProgress = {
  readonly phase:
    | 'bare-rtt'
    | 'starting'
    | 'converging'
    | 'warming-up'
    | 'measuring'
    | 'tracing'
    | 'stopping'
    | 'recording'
  /** Since the phase began. */
  readonly elapsedMs: number
  /** Undefined when the phase has no planned end. */
  readonly plannedMs: number | undefined
  /** What a phase without a planned end is waiting for. */
  readonly detail?: string
  readonly agentsRunning: number
  readonly agents: number
  /** Members that every agent sees alive. */
  readonly membersAlive: number
  /** The members do not report all joins, so `membersAlive` says nothing. */
  readonly omitsJoins?: boolean
  readonly probes: number
  /** What the probes and RTTs assume so far, if they are inferred. */
  readonly rttAssumptions?: readonly RttAssumption[]
  readonly rttP50Ms: number | undefined
  readonly rttP99Ms: number | undefined
}

/** A cluster whose members have just begun to listen. */
export type StartedMembers = Pick<ProcessCluster, 'pids' | 'traffic' | 'brokenBy'>

/** `sentS` is on CLOCK_MONOTONIC. */
export type AnsweredProbe = { readonly sentS: number; readonly rttS: number }

/** What a run has timed so far. `handles` are the descriptors and threads of all members. */
export type Glimpse = {
  readonly samples: number
  readonly samplesPerS: number
  readonly medianS: number | undefined
  readonly handles: number
  /** The messages are still too few to tell whether any are probes. */
  readonly awaitsMessages: boolean
}

export type OpenWindow = {
  readonly members: StartedCluster
  /** Has the members and the packet observer deliver their cycles, which costs CPU time. */
  catchUp(): Promise<unknown>
  glimpse(): Glimpse
  readonly signal: AbortSignal
}

export interface RunObserver {
  started?(members: StartedMembers): void
  /** The window of a run of processes lasts until this resolves, and not for `durationMs`. */
  timing?(window: OpenWindow): Promise<void>
  /** The probes of the measurement window that were answered directly. */
  probed?(probes: readonly AnsweredProbe[]): void
  progress(progress: RunProgress): void
  /** An event to show at once, such as a crash. */
  note(text: string): void
  /** The record is on disk, and its report and charts are about to be rendered. No progress follows. */
  stored?(record: RunRecord): Promise<void>
  /** The live page, if there is one. */
  readonly spectator?: Spectator | undefined
}
