/** The state of one run, which its steps and its recorders share. What one recorder observes stays in that recorder. */

import { isolationsOf } from '../../analysis/metrics/detection/isolations.ts'
import { outagesOf } from '../../analysis/metrics/detection/outages.ts'
import type { Finding, FindingCode } from '../../analysis/records/findings/finding.ts'
import type {
  Distribution,
  MembershipReport,
  RunRecord,
} from '../../analysis/records/run-record.ts'
import type { Hosts } from '../cluster/hosts/hosts.ts'
import type { Cluster } from '../cluster/members/cluster.ts'
import type { LiveObserver } from '../cluster/packets/live-observer.ts'
import type { Trial } from '../cluster/recipe/trial.ts'
import type { ClusterObserver } from '../cluster/start-cluster.ts'
import type { Receiver } from '../cluster/telemetry/receiver.ts'
import type { SpanExporter } from '../cluster/telemetry/span-exporter.ts'
import { CpuWaits } from '../machine/cpu-waits.ts'
import { messageOf, type UserError } from '../machine/errors.ts'
import { type CostSampler, ProcessSampler } from '../machine/process-sampler.ts'
import type { Shield } from '../machine/realtime/shield.ts'
import type { VirtualNetwork } from '../network/virtual-network.ts'
import type { RunFolders } from '../store/store.ts'
import { ALL_REPORTS, unreportedBy } from '../subjects/membership-reports.ts'
import type { RunMonitor } from './pool/run-monitor.ts'
import type { CaptureBudget } from './record/capture-budget.ts'
import { FaultLog } from './record/fault-log.ts'
import { Measurement } from './record/measurement.ts'
import { Parts } from './record/parts.ts'
import { oldNewsS, ViewLog } from './record/view-log.ts'
import type { Recorder } from './recorders/recorder.ts'
import type { RunObserver, RunOptions } from './run-options.ts'
import type { RunPhases, RunState } from './run-phases.ts'
import type { PlannedScenario } from './scenarios/planned-scenario.ts'

export type RunPlan = {
  readonly folders: RunFolders
  readonly options: RunOptions
  readonly scenario: PlannedScenario
  /** The row of the search for a recipe that its cluster tries. */
  readonly trial?: Trial
  readonly startedAt: Date
  /** The details of this machine, or of the first host once a run on other hosts has connected to them. */
  environment: RunRecord['environment']
  /** The baseline RTT of a start that was given up, such as for another seed. */
  readonly earlierBareRtt?: Distribution | null | undefined
  readonly observer?: RunObserver | undefined
  /** Undefined for a run outside a pool. */
  readonly monitor?: RunMonitor | undefined
}

/** Where the members' raw output goes. */
type Captures = Required<Pick<ClusterObserver, 'line'>> & {
  /** Undefined when agents send telemetry elsewhere, or none. */
  readonly receiver: Receiver | undefined
  /** Sends the spans that swimbench derives itself. */
  readonly exporter: SpanExporter | undefined
  readonly budget: CaptureBudget
  readonly spansPath: string | undefined
  /** The first write error. */
  failure(): UserError | undefined
}

export class Run {
  readonly plan: RunPlan
  readonly measurement: Measurement
  /** Separate from the record's view log, because the live page evaluates it before late events have arrived. */
  readonly liveViews: ViewLog
  readonly faultLog = new FaultLog()
  readonly parts = new Parts()
  /** The findings that arose while the run went on. */
  readonly warnings: Finding[] = []
  /** Released in reverse order when the measurement is over, before the record is built. */
  readonly resources = new AsyncDisposableStack()
  /** Aborted when no member is left, memory is short, the network has failed, or raw data cannot be written. */
  readonly failure = new AbortController()
  /** Aborted when the run is interrupted or cannot go on. */
  readonly stop: AbortSignal
  readonly scenarioEnded = new AbortController()
  readonly cpuWaits = new CpuWaits(() => this.pids)
  recorders: readonly Recorder[] = []
  phases: Pick<RunPhases, 'enter' | 'describe'> = { enter() {}, describe() {} }
  sampler: CostSampler = new ProcessSampler(() => [], 1)
  hosts: Hosts | undefined
  captures: Captures | undefined
  cluster: Cluster | undefined
  packetObserver: LiveObserver | undefined
  /** A profiler is attached to the members, after the measurement. */
  isTraced = false
  /** Gives the harness its normal priority until the result is disposed of. */
  comeForward: () => Disposable | undefined = () => undefined
  /** Set while the network puts off observing packets, which any request to it ends. This has it rest again. */
  restObserver: (() => Promise<void>) | undefined
  network: Pick<VirtualNetwork, 'forwarding'> | undefined
  shield: Shield | undefined
  isFormed = false
  /** The baseline RTT before the measurement. */
  bareRttBefore: Distribution | null = null
  convergenceS: number | null = null
  /** The number of probe cycles with no reported outcome. */
  unaccounted = 0
  /** Undefined until the members have stopped, and after an error. */
  outcome: RunRecord['outcome'] | undefined

  constructor(plan: RunPlan) {
    this.plan = plan
    this.stop = AbortSignal.any([plan.options.signal, this.failure.signal])
    const truth = {
      outages: () => [...outagesOf(this.faults), ...isolationsOf(this.faults, this.addresses)],
      agents: () => this.addresses,
      oldNewsS: oldNewsS(plan.options),
    }
    this.measurement = new Measurement({ ...truth, cpuWaitOf: (pid) => this.cpuWaits.of(pid) })
    this.liveViews = new ViewLog(truth)
  }

  get addresses(): readonly string[] {
    return this.cluster?.addresses ?? []
  }

  /** Simulated members start converged, and no change of their views goes unreported. */
  get hasExactViews(): boolean {
    return this.plan.scenario.world === 'simulated'
  }

  /** The processes to sample. */
  get pids(): readonly number[] {
    return this.cluster?.pids ?? []
  }

  /** The faults so far, with times in seconds since the measurement began. */
  get faults(): RunRecord['faults'] {
    return this.faultLog.placed((atNs) => this.measurement.secondsAt(atNs))
  }

  /** The changes of membership that cannot be read from the members. */
  get unreported(): MembershipReport[] {
    const unread = unreportedBy(this.plan.options.program)
    return ALL_REPORTS.filter(
      (report) => unread.includes(report) || (report === 'joins' && this.cluster?.omitsJoins),
    )
  }

  /** By the clock of the cluster; 0 before there is one. */
  get nowMs(): number {
    return (this.cluster?.nowNs() ?? 0) / 1e6
  }

  /** For live display. */
  readonly state = (): RunState => {
    const { cycles, lives } = this.measurement
    // Among scripted peers, an RTT would measure the peers.
    const showsRtt = this.plan.options.peers === undefined
    const rttAssumptions = this.packetObserver?.assumptions ?? []
    return {
      agentsRunning: this.cluster?.running.length ?? lives.length,
      agents: this.plan.options.nodes,
      membersAlive: this.cluster?.views.membersAlive ?? 0,
      ...(this.cluster?.omitsJoins && { omitsJoins: true }),
      probes: cycles.figures.count,
      ...(rttAssumptions.length > 0 && { rttAssumptions }),
      rttP50Ms: showsRtt ? cycles.liveRttMs(50) : undefined,
      rttP99Ms: showsRtt ? cycles.liveRttMs(99) : undefined,
    }
  }

  readonly note = (text: string): void => this.plan.observer?.note(text)

  /** Runs `work`, which traces the members after the measurement. Nothing that they do meanwhile reaches the record. */
  async whileTraced<Result>(work: () => Promise<Result>): Promise<Result> {
    // It lasts until the members are told to stop, because the effect of a tool may come late.
    this.resources.use(this.cluster?.excuse?.())
    this.isTraced = true
    try {
      return await work()
    } finally {
      this.isTraced = false
    }
  }

  soFar(): Partial<RunRecord> {
    return Object.assign({}, ...this.recorders.map((recorder) => recorder.soFar?.()))
  }

  /** Ends the run with a finding of this code if `failed` rejects. */
  dependOn(failed: Promise<unknown> | undefined, code: FindingCode): void {
    failed?.catch((error: unknown) => {
      this.warnings.push({ code, message: messageOf(error), advice: null })
      this.failure.abort()
    })
  }
}
