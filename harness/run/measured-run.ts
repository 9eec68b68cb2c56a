/** Warms a started cluster up, measures it during the scenario, and stops it. Its events go into a `Measurement`. */

import { join } from 'node:path'
import type { MemberLine } from '../../agent/contract.ts'
import { seededRandom } from '../../agent/runtime/random.ts'
import { isolationsOf } from '../../analysis/metrics/detection/isolations.ts'
import { outagesOf } from '../../analysis/metrics/detection/outages.ts'
import { PEERS_FAILED } from '../../analysis/metrics/peers.ts'
import { hasCuts } from '../../analysis/metrics/updates.ts'
import type { RunRecord, Warning } from '../../analysis/records/run-record.ts'
import type { Forwarding } from '../../analysis/records/traffic.ts'
import { type Attached, attachInstrument } from '../cluster/attach-instrument.ts'
import type { Hosts } from '../cluster/hosts/hosts.ts'
import type { Cluster } from '../cluster/members/cluster.ts'
import type { ReceivedEvent } from '../cluster/members/member-rows.ts'
import { REPORT_MS_MAX } from '../cluster/processes/process-cluster.ts'
import { SimulatorDefect } from '../cluster/simulation/library/simulator-process.ts'
import type { ClusterObserver, StartedCluster } from '../cluster/start-cluster.ts'
import type { SpanExporter } from '../cluster/telemetry/span-exporter.ts'
import { publishFromPeers } from '../cluster/workload/peer-updates.ts'
import { repairTimeS } from '../cluster/workload/update-options.ts'
import { updateTracer } from '../cluster/workload/update-spans.ts'
import { Workload } from '../cluster/workload/workload.ts'
import { collectGarbage } from '../machine/collect-garbage.ts'
import { CpuWaits } from '../machine/cpu-waits.ts'
import { messageOf, UserError } from '../machine/errors.ts'
import type { CostSampler } from '../machine/process-sampler.ts'
import { pidsOfTree } from '../machine/process-tree.ts'
import { SchedulerSampler } from '../machine/scheduler-sampler.ts'
import { ThrottleSampler } from '../machine/throttle-sampler.ts'
import { NETWORK_CALLS } from '../machine/tools/call-filter.ts'
import { TOOLS } from '../machine/tools/registry.ts'
import { NEVER } from '../machine/wait.ts'
import type { NetworkUsage } from '../network/messages.ts'
import { openLiveStage } from './live/live-stage.ts'
import { LiveView } from './live/live-view.ts'
import { awaitOpenCycles, awaitSamples } from './open-cycles.ts'
import type { RunMonitor } from './pool/run-monitor.ts'
import type { MeasuredProcess } from './recording/agent-life.ts'
import { FaultLog } from './recording/fault-log.ts'
import { recordHostGaps } from './recording/host-gaps.ts'
import { Measurement } from './recording/measurement.ts'
import { packetFaults } from './recording/packet-faults.ts'
import { PeerLog } from './recording/peer-log.ts'
import type { RunCaptures } from './recording/run-captures.ts'
import { silentAgents } from './recording/run-warnings.ts'
import { oldNewsS } from './recording/view-log.ts'
import { type Witnessed, witnessedBy } from './recording/witnessed.ts'
import { awaitRest, settle, type Waiting } from './rest-to-rest.ts'
import type { RunObserver, RunOptions } from './run-options.ts'
import type { RunPhases, RunState } from './run-phases.ts'
import { executeScenario } from './scenarios/execute-scenario.ts'
import type { PlannedScenario } from './scenarios/planned-scenario.ts'
import { stageOn } from './scenarios/stage.ts'

export type MeasuredRunParts = {
  readonly id: string
  readonly options: RunOptions
  readonly scenario: PlannedScenario
  readonly captures: Pick<RunCaptures, 'event' | 'failed'>
  readonly sampler: CostSampler
  readonly phases: Pick<RunPhases, 'enter' | 'describe'>
  /** Undefined if the members run on this machine. */
  readonly hosts?: Hosts | undefined
  readonly observer: RunObserver | undefined
  /** Work for the time of the warm-up. The measurement does not begin before it has ended. */
  readonly duringWarmUp?: (() => Promise<void>) | undefined
  /** Receives the traces of updates. */
  readonly exporter?: SpanExporter | undefined
}

/** A simulated cluster has neither a virtual network nor a packet observer. */
type Parts = MeasuredRunParts & Partial<Pick<StartedCluster, 'network' | 'packetObserver'>>

type Tracer = Attached<readonly string[]>

type EventListener = (process: MeasuredProcess, event: ReceivedEvent) => void

/** The listeners for events also accept simulated processes. */
type MembersObserver = Omit<ClusterObserver, 'event' | 'report' | 'ended'> & {
  readonly event: EventListener
  report(process: MeasuredProcess, line: MemberLine): void
  ended(process: MeasuredProcess): void
}

export class MeasuredRun {
  readonly measurement: Measurement
  /** Undefined for a run outside a pool. */
  readonly monitor: RunMonitor | undefined
  /** Undefined for an idle cluster, and among scripted peers. */
  readonly workload: Workload | undefined
  readonly warnings: Warning[] = []
  /** Aborted when the run is interrupted or cannot go on. */
  readonly stop: AbortSignal
  /** The number of probe cycles with no reported outcome. */
  unaccounted = 0
  convergenceS: number | null = null
  /** Gets each event before the measurement does. */
  listener: EventListener | undefined
  /** The traffic of the virtual network during the measurement, and the cost of carrying it. */
  #networkUsage: NetworkUsage | undefined
  #witnessed: Witnessed | undefined
  #cluster: Cluster | undefined
  #network: StartedCluster['network']
  #peerLog: PeerLog | undefined
  #isFormed = false
  #isSampling = false
  readonly #faults = new FaultLog()
  /** The descriptions of the unexpected exits so far. */
  readonly #exitDescriptions = new Set<string>()
  readonly #liveView: LiveView
  readonly #cpuWaits = new CpuWaits(() => this.pids)
  readonly #schedulerSampler = new SchedulerSampler(
    () => this.pids.filter((pid) => !this.measurement.threads.reportsStalls(pid)),
    (pid, interval) => this.measurement.threads.takeInterval(pid, interval),
  )
  readonly #throttleSampler = new ThrottleSampler(
    () => this.pids,
    (pid, throttling) => this.measurement.threads.takeThrottling(pid, throttling),
  )
  /** Aborted when no member is left, memory is short, the network has failed, or raw data cannot be written. */
  readonly #abortOnFailure = new AbortController()

  constructor(options: RunOptions, monitor?: RunMonitor) {
    this.monitor = monitor
    const trackedUpdates = options.peers === undefined ? options.updates : undefined
    this.workload =
      trackedUpdates &&
      new Workload(trackedUpdates, options.seed, () => hasCuts(this.faults()), repairTimeS(options))
    this.stop = AbortSignal.any([options.signal, this.#abortOnFailure.signal])
    const groundTruth = {
      outages: () => {
        const faults = this.faults()
        return [...outagesOf(faults), ...isolationsOf(faults, this.#cluster?.addresses ?? [])]
      },
      agents: () => this.#cluster?.addresses ?? [],
      oldNewsS: oldNewsS(options),
    }
    const cpuWaitOf = (pid: number) => this.#cpuWaits.of(pid)
    this.measurement = new Measurement({ ...groundTruth, cpuWaitOf })
    this.#liveView = new LiveView(options, groundTruth)
  }

  /** For live display. */
  state(agents: number): RunState {
    const { measurement } = this
    const timed = this.#cluster?.peers ? undefined : measurement.cycles
    return {
      agentsRunning: this.#cluster?.running.length ?? measurement.lives.length,
      agents,
      membersAlive: this.#cluster?.views.membersAlive ?? 0,
      probes: measurement.cycles.figures.count,
      rttP50Ms: timed?.liveRttMs(50),
      rttP99Ms: timed?.liveRttMs(99),
    }
  }

  /** By the clock of the cluster; 0 before there is one. */
  get nowMs(): number {
    return (this.#cluster?.nowNs() ?? 0) / 1e6
  }

  /** Undefined without a virtual network. */
  get forwarding(): Forwarding | undefined {
    return this.#network?.forwarding
  }

  /** For the journal. */
  get peersSoFar(): RunRecord['peers'] | undefined {
    return this.#peerLog && { ...this.#peerLog.recorded(false), samples: [] }
  }

  /** The processes to sample. */
  get pids(): readonly number[] {
    return this.#cluster?.pids ?? []
  }

  /** The faults so far, with times in seconds since the measurement began. */
  faults(): RunRecord['faults'] {
    return this.#faults.placed((atNs) => this.measurement.secondsAt(atNs))
  }

  /** Returns the observer that a new cluster needs, so that its output and events are recorded from the start. */
  observe({
    options,
    scenario,
    captures,
    phases,
    hosts,
    observer,
  }: MeasuredRunParts): MembersObserver {
    const { timeline } = this.measurement
    const note = (text: string) => observer?.note(text)
    timeline.isDetailed = scenario.scenario.needs?.includes('timeline') === true
    captures.failed.catch(() => this.#abortOnFailure.abort())
    return {
      note,
      report: (_process, line) => timeline.take(line),
      // The random case publishes updates only as a load, and has no use for their receipts.
      line: (process, text, isEvent) =>
        options.features && !this.workload && /"event": ?"update"/.test(text)
          ? undefined
          : captures.event(process, text, isEvent),
      log: (process, text, stream) => {
        this.measurement.takeLog(process.addresses, text, stream)
        if (stream === 'stderr') void captures.event(process, text, false)
      },
      event: (process, event) => {
        this.workload?.take(event)
        if (event.event === 'update') return
        this.listener?.(process, event)
        this.measurement.take(process, event)
        if (observer?.spectator && event.event === 'member') this.#liveView.log.take(event)
      },
      started: (cluster, deadlineMs, network) => {
        this.#trackCluster(cluster)
        this.monitor?.watch(() => (hosts === undefined ? this.pids : []), network?.pids)
        phases.enter('converging', deadlineMs)
      },
      ended: (process) => this.#onProcessExit(process, note),
    }
  }

  /** From now on, progress and recovery times come from this cluster. */
  #trackCluster(cluster: Cluster): void {
    this.#cluster = cluster
    cluster.views.whenAgreed = (atNs) => this.#faults.agreed(atNs)
  }

  /** Measures a cluster of processes, unless it broke while forming. */
  async measureIfFormed(started: StartedCluster, parts: MeasuredRunParts) {
    const { cluster, formation, network, packetObserver } = started
    this.#network = network
    this.warnings.push(...started.warnings)
    using peerLog = cluster.peers && new PeerLog(started, cluster.peers)
    this.#peerLog = peerLog
    if (formation.kind === 'broken') return this.#result('failed', cluster)
    if (formation.kind === 'converged') {
      this.convergenceS = (formation.atNs - cluster.startedAtNs) / 1e9
    }
    const abortWith = (code: string) => (error: unknown) => {
      this.warnings.push({ code, message: messageOf(error), advice: null })
      this.#abortOnFailure.abort()
    }
    network?.failed.catch(abortWith('network-lost'))
    cluster.peers?.failed.catch(abortWith(PEERS_FAILED))
    const result = await this.measure(cluster, { ...parts, network, packetObserver })
    this.warnings.push(...(cluster.peers?.misconduct() ?? []))
    return result
  }

  /** When this returns, all members are gone and their output has been read. */
  async measure(cluster: Cluster, parts: Parts) {
    const { options, phases } = parts
    this.#trackCluster(cluster)
    this.#isFormed = true
    await this.#applyConditions(cluster, options)
    await options.partner?.meet('formed')
    using workload = this.workload
    workload?.start(cluster, parts.exporter && updateTracer(parts.exporter))
    const waiting = this.#waiting(cluster, parts, this.stop)
    if (waiting && options.warmupMs > 0) await settle(waiting)
    phases.enter('warming-up', options.warmupMs)
    const warmUp = [cluster.wait(options.warmupMs, this.stop), parts.duringWarmUp?.()]
    if (!this.monitor?.isParallel) collectGarbage()
    await Promise.all(warmUp)
    await using tracer = await this.#attachTracer(cluster, parts)
    if (this.convergenceS !== null) this.monitor?.reset()

    await this.#beginMeasurement(cluster, parts)
    // Once an interactive run is measuring, Ctrl-C is a normal way to end it, like the Finish button.
    const isInteractive = parts.observer?.spectator?.finished !== undefined && !this.stop.aborted
    const failure = isInteractive ? this.#abortOnFailure.signal : this.stop
    const isComplete = await this.#runScenario(cluster, parts, failure)
    await this.#endMeasurement(cluster, parts, tracer)
    if (isComplete) {
      const waitOptions = { ...options, signal: failure }
      this.unaccounted = await awaitOpenCycles(cluster, this.measurement, waitOptions)
    }

    phases.enter('stopping')
    // Stop recording convergence: the last members to stop would see each other alive, which is not a recovery.
    cluster.views.whenAgreed = () => {}
    if (isComplete) await workload?.drain(this.stop, (text) => parts.observer?.note(text))
    await cluster.stop()
    const incomplete = options.signal.aborted ? 'interrupted' : 'failed'
    return this.#result(isComplete ? 'complete' : incomplete, cluster)
  }

  #result(outcome: RunRecord['outcome'], { addresses }: Cluster) {
    const [networkUsage, witnessed] = [this.#networkUsage, this.#witnessed]
    const updates = this.workload?.result()
    const peers = this.#peerLog?.recorded(!networkUsage?.uncounted)
    return {
      outcome,
      updates,
      peers,
      convergenceS: this.convergenceS,
      addresses,
      networkUsage,
      witnessed,
    }
  }

  /** Undefined without scripted peers. */
  #waiting(cluster: Cluster, { phases }: Parts, signal: AbortSignal): Waiting | undefined {
    const [{ peers }, log] = [cluster, this.#peerLog]
    return peers && log && { cluster, peers, log, phases, signal }
  }

  /** Applies the network conditions that hold for all packets until the end of the run. */
  async #applyConditions(cluster: Cluster, { weather: conditions }: RunOptions): Promise<void> {
    if (conditions === undefined) return
    const disturbance = await cluster.disturb?.(conditions)
    const startedAtNs = disturbance?.atNs ?? cluster.nowNs()
    for (const fault of packetFaults(conditions))
      this.#faults.add({ ...fault, startedAtNs }, disturbance)
  }

  /** Attaches the system call tracer of `options.tool`, if there is one. */
  async #attachTracer(cluster: Cluster, { options, id }: Parts): Promise<Tracer | undefined> {
    if (options.tool === undefined) return undefined
    const tool = TOOLS[options.tool]
    const capturePath = join(options.tracesDir, id, tool.captureName)
    const signal = this.stop
    const members = {
      pids: () => cluster.pids.flatMap(pidsOfTree),
      isAlive: () => cluster.running.length > 0,
    }
    try {
      return await attachInstrument(members, (pids) =>
        tool.attach({ pids, calls: NETWORK_CALLS, capturePath, signal }),
      )
    } catch (error) {
      // An interruption is reported as the outcome of the run.
      if (signal.aborted) return undefined
      throw error
    }
  }

  /** Reads the members' counters, opens the measurement window, and starts the samplers. */
  async #beginMeasurement(cluster: Cluster, parts: Parts): Promise<void> {
    const { network, packetObserver, hosts, sampler } = parts
    await this.#readCounters(cluster, 'began')
    this.workload?.begin()
    this.measurement.begin(cluster.nowNs())
    // Reading the usage resets it.
    await network?.usage()
    await this.measurement.timeline.begin(cluster)
    await this.#peerLog?.begin()
    packetObserver?.statistics?.clear()
    hosts?.begin()
    // Host load does not affect simulated members.
    this.#isSampling = cluster.pids.length > 0
    if (!this.#isSampling) return
    await sampler.start()
    // Members on other hosts cannot be sampled through this machine's process table.
    if (hosts !== undefined || this.monitor?.isParallel) return
    this.#cpuWaits.start()
    // A run among scripted peers has no RTT to explain.
    if (cluster.peers === undefined) this.#schedulerSampler.start()
    this.#throttleSampler.start()
  }

  /** Runs the scenario for the planned duration. Returns whether it reached its end before `failure`. */
  async #runScenario(cluster: Cluster, parts: Parts, failure: AbortSignal): Promise<boolean> {
    const { options, phases, sampler, scenario, packetObserver, observer } = parts
    const { measurement, stop } = this
    const durationMs = scenario.endsRun ? undefined : options.durationMs
    phases.enter('measuring', durationMs)
    const stage = {
      cluster,
      faults: this.#faults,
      timeline: measurement.timeline,
      protocol: options.protocol,
      program: options.program,
      random: seededRandom(options.seed, 0),
      endsAtNs: (measurement.beganAtNs ?? 0) + (durationMs ?? Number.POSITIVE_INFINITY) * 1e6,
      warn: (warning: Warning) => this.warnings.push(warning),
      note: (text: string) => observer?.note(text),
    }
    const scenarioEnded = new AbortController()
    const liveStage = openLiveStage({
      ...stage,
      signal: AbortSignal.any([stop, scenarioEnded.signal]),
    })
    if (cluster.peers && options.updates) {
      void publishFromPeers(cluster.peers, options.updates, options.seed, scenarioEnded.signal)
    }
    const packetStatistics = packetObserver?.statistics
    const liveParts = {
      cluster,
      measurement,
      sampler,
      packetStatistics,
      faults: () => this.faults(),
      workload: this.workload,
    }
    observer?.spectator?.enter(
      this.#liveView.source(liveParts, durationMs),
      scenarioEnded.signal,
      liveStage.stage,
    )
    const end = AbortSignal.any([stop, observer?.spectator?.finished ?? stop])
    try {
      await executeScenario(
        scenario.scenario,
        scenario.options,
        (act, signal) => stageOn({ ...stage, signal }, act),
        end,
      )
      if (!scenario.endsRun) await cluster.wait((stage.endsAtNs - cluster.nowNs()) / 1e6, end)
      await awaitSamples(cluster, measurement, options, end)
      const waiting = options.untilRest && this.#waiting(cluster, parts, end)
      if (waiting) await awaitRest(waiting)
      return !failure.aborted
    } catch (error) {
      const advice =
        error instanceof UserError ? error.suggestion : 'Check the code of the scenario.'
      const message = `the scenario failed: ${messageOf(error)}`
      const code = error instanceof SimulatorDefect ? 'simulator-failed' : 'scenario-failed'
      this.warnings.push({ code, message, advice: advice ?? null })
      return false
    } finally {
      scenarioEnded.abort()
      await liveStage.settle()
    }
  }

  /** Closes the measurement window, stops the samplers and the tracer, and reads the members' counters again. */
  async #endMeasurement(cluster: Cluster, parts: Parts, tracer: Tracer | undefined): Promise<void> {
    const { options, network, packetObserver, hosts, sampler } = parts
    const { measurement } = this
    this.workload?.end()
    measurement.end(cluster.nowNs())
    await measurement.timeline.end()
    await this.#peerLog?.end()
    this.#networkUsage = await network?.usage().catch(() => undefined)
    this.monitor?.finish(this.#networkUsage, measurement.beganAtNs)
    this.#cpuWaits.stop()
    this.#schedulerSampler.stop()
    this.#throttleSampler.stop()
    if (this.#isSampling) await sampler.stop()
    await options.partner?.meet('measured')
    if (hosts !== undefined) {
      this.warnings.push(...recordHostGaps(hosts, cluster.addresses, this.#faults))
    }
    for (const message of (await tracer?.detach())?.seen ?? []) {
      this.warnings.push({ code: 'capture-incomplete', message, advice: null })
    }
    await this.#faults.countPackets()
    await this.#readCounters(cluster, 'ended')
    const statistics = packetObserver?.statistics
    this.#witnessed = statistics && witnessedBy(statistics, cluster.addresses)
    measurement.freeze()
  }

  /** Asks all members for their counters, even after an interruption, and warns about members that do not answer. */
  async #readCounters(cluster: Cluster, when: 'began' | 'ended'): Promise<void> {
    this.warnings.push(...silentAgents(await cluster.report(REPORT_MS_MAX, NEVER), when))
  }

  #onProcessExit(process: MeasuredProcess, note: (text: string) => void): void {
    const exit = this.measurement.conduct.takeEnd(process)
    // While the cluster forms, any exit ends the run, and an abort would be taken for an interruption.
    if (exit?.memory && this.#isFormed) this.#abortOnFailure.abort()
    if (process.condition !== 'died') return
    for (const member of process.addresses) {
      const startedAtNs = process.exit?.atNs ?? 0
      this.#faults.add({ kind: 'died', from: null, to: [member], amount: null, startedAtNs })
    }
    const description = process.describeEnd()
    // If a host is lost, all of its members end for the same reason.
    const isNew = !this.#exitDescriptions.has(description)
    // Before the measurement, the error or the record's warnings give the reason.
    if (isNew && this.measurement.beganAtNs !== undefined) {
      note(`${process.name} exited unexpectedly: ${description}`)
    }
    this.#exitDescriptions.add(description)
    if (this.#isFormed && this.#cluster?.running.length === 0) this.#abortOnFailure.abort()
  }
}
