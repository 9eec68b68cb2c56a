/** What a run is asked to do, and how it tells of its progress. */
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import type { TransportChoice } from '../../agent/transport/transport.ts'
import type { Threshold } from '../../analysis/figures/thresholds.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import type { HostsChoice } from '../cluster/hosts/launchers/launcher.ts'
import type { MemberProgram } from '../cluster/implementations/implementation.ts'
import type { ToolName } from '../machine/tools/tool.ts'
import type { Conditions } from '../network/conditions/conditions.ts'
import type { Spectator } from './live/spectator.ts'

/** What runs instead of our own agent of this build, and the commit that it is of. */
export type MeasuredProgram = MemberProgram & { readonly commit: RunRecord['commit'] }

/** A day of four agents that probe once a second; at 400 probes a second, 40 minutes. */
export const TRACES_BYTES_MAX = 2 * 1024 ** 3

export type RunOptions = {
  /** The run's id; undefined lets one be made of the time and the scenario. */
  readonly name: string | undefined
  /** A built-in scenario, or the file of one. */
  readonly scenario: string
  /** What the scenario is asked for; its defaults where left out. */
  readonly scenarioOptions: Readonly<Record<string, number>>
  /** Members exist on virtual time only. */
  readonly isSimulated?: boolean
  /** What is between the members; undefined leaves it to what the run does to packets. */
  readonly network?: 'loopback' | 'virtual' | 'real' | undefined
  /** What the network does to all packets from the warm-up on. */
  readonly weather?: Conditions | undefined
  /** Keep every packet of a virtual network. */
  readonly packets?: boolean
  /** The hosts whose processes members are; this one when left out. */
  readonly hosts?: HostsChoice | undefined
  readonly nodes: number
  readonly agentsPerProcess: number
  /** First port of the cluster; 0 takes free ones. Undefined: 9000, or free ones where that is taken. */
  readonly basePort: number | undefined
  readonly durationMs: number
  readonly warmupMs: number
  /** Null where the settings are the program's own. */
  readonly preset: string | null
  readonly protocol: ProtocolConfig
  readonly seed: number
  /** Agents emit spans and metrics. */
  readonly spans: boolean
  /** Members of others emit none: they are made of their packets. */
  readonly spansOfPackets?: boolean
  readonly transport: TransportChoice
  /** SCHED_FIFO for the agents' protocol threads, and for the bare round trip. Not, when left out. */
  readonly realtime?: boolean
  /** Measure the machine's bare round trip right before the agents start and right after they are gone. */
  readonly bareRtt: boolean
  /** Watches the agents' processes during the measured part; those that are started in it go unwatched. */
  readonly tool?: ToolName
  /** Our own agent when left out. */
  readonly program?: MeasuredProgram
  /** Whether to write report and charts, too, as it does unless told otherwise; `swimbench report` can do it later. */
  readonly report?: boolean
  /** What the run must reach; whether it did stands in its record. */
  readonly thresholds?: readonly Threshold[]
  /** Folders that hold one folder per run. */
  readonly resultsDir: string
  readonly tracesDir: string
  /** What the raw captures may take on disk; `TRACES_BYTES_MAX` when left out. */
  readonly tracesBytesMax?: number
  readonly signal: AbortSignal
}

/** A moment of a run, for live display. */
export type RunProgress = {
  readonly phase:
    | 'bare-rtt'
    | 'starting'
    | 'converging'
    | 'warming-up'
    | 'measuring'
    | 'stopping'
    | 'recording'
  /** Since the phase began. */
  readonly elapsedMs: number
  /** Undefined when the phase has no planned end. */
  readonly plannedMs: number | undefined
  readonly agentsRunning: number
  readonly agents: number
  /** Members that every agent sees alive. */
  readonly membersAlive: number
  readonly probes: number
  readonly rttP50Ms: number | undefined
  readonly rttP99Ms: number | undefined
}

export interface RunObserver {
  progress(progress: RunProgress): void
  /** Something a person would want to know at once: a crash, a death, a verdict. */
  note(text: string): void
  /** Who looks at the cluster itself, if anybody does, and may take part. */
  readonly spectator?: Spectator | undefined
}
