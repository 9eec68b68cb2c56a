/**
 * The part of a run that needs agents: they are started, come to agree, warm up, are measured while
 * the scenario has its way with them, and end. What they say ends up in a `Measurement`.
 */

import { join } from 'node:path'
import { seededRandom } from '../../agent/runtime/random.ts'
import { isolationsOf } from '../../analysis/metrics/detection/isolations.ts'
import { outagesOf } from '../../analysis/metrics/detection/outages.ts'
import type { RunRecord, Warning } from '../../analysis/records/run-record.ts'
import type { Hosts } from '../cluster/hosts/hosts.ts'
import type { Cluster } from '../cluster/members/cluster.ts'
import type { PacketStatistics } from '../cluster/packets/packet-statistics.ts'
import { collectGarbage } from '../machine/collect-garbage.ts'
import { CpuWaits } from '../machine/cpu-waits.ts'
import { messageOf, UserError } from '../machine/errors.ts'
import type { CostSampler } from '../machine/process-sampler.ts'
import { pidsOfTree } from '../machine/process-tree.ts'
import { NETWORK_CALLS } from '../machine/tools/call-filter.ts'
import { TOOLS } from '../machine/tools/registry.ts'
import type { Attachment } from '../machine/tools/tool.ts'
import type { NetworkUsage } from '../network/messages.ts'
import type { VirtualNetwork } from '../network/virtual-network.ts'
import { Formation } from './formation.ts'
import { LiveView } from './live/live-view.ts'
import { visit } from './live/visit.ts'
import type { ClusterObserver, OpenCluster } from './open-cluster.ts'
import { awaitOpenCycles, awaitSamples, REPORT_MS } from './open-cycles.ts'
import type { RunMonitor } from './pool/run-monitor.ts'
import type { MeasuredProcess } from './recording/agent-life.ts'
import { FaultLog } from './recording/fault-log.ts'
import { recordHostGaps } from './recording/host-gaps.ts'
import { Measurement } from './recording/measurement.ts'
import { packetFaults } from './recording/packet-faults.ts'
import type { RunCaptures } from './recording/run-captures.ts'
import { silentAgents } from './recording/run-warnings.ts'
import { oldNewsS } from './recording/view-log.ts'
import { type Witnessed, witnessedBy } from './recording/witnessed.ts'
import type { RunObserver, RunOptions } from './run-options.ts'
import type { RunPhases, RunState } from './run-phases.ts'
import { perform } from './scenarios/perform.ts'
import type { PlannedScenario } from './scenarios/planned-scenario.ts'
import { stageOn } from './scenarios/stage.ts'
import { unreachedMembers } from './unreached-members.ts'

export type MeasuredRunParts = {
  readonly id: string
  readonly options: RunOptions
  readonly scenario: PlannedScenario
  readonly captures: Pick<RunCaptures, 'event' | 'failed'>
  readonly sampler: CostSampler
  readonly phases: Pick<RunPhases, 'enter'>
  /** Starts the cluster, whatever it is made of. */
  readonly open: OpenCluster
  /** Undefined where members are not in a virtual one. */
  readonly network: VirtualNetwork | undefined
  /** Undefined where members run on this machine alone. */
  readonly hosts?: Hosts | undefined
  /** What their packets tell; undefined where nobody sees them. */
  readonly packetStatistics: PacketStatistics | undefined
  readonly note: (text: string) => void
  readonly spectator?: RunObserver['spectator']
}

export class MeasuredRun {
  readonly measurement: Measurement
  /** Undefined for a run outside a pool. */
  readonly monitor: RunMonitor | undefined
  readonly warnings: Warning[] = []
  /** What the network between the members carried in the measured part, and what that cost. */
  #networkUsage: NetworkUsage | undefined
  #witnessed: Witnessed | undefined
  /** Cycles that were sent and of which nobody told the end. */
  unaccounted = 0
  convergenceS: number | null = null
  /** Hears each event before the measurement does. */
  listener: ClusterObserver['event'] | undefined
  #cluster: Cluster | undefined
  #faults = new FaultLog()
  /** How processes have ended by themselves, in words. */
  readonly #ends = new Set<string>()
  readonly #live: LiveView
  readonly #cpuWaits = new CpuWaits(() => this.pids)
  /** The run cannot go on: nobody is left, or what is measured cannot be written. */
  #broken = new AbortController()

  constructor(options: RunOptions, monitor?: RunMonitor) {
    this.monitor = monitor
    const truth = {
      outages: () => {
        const faults = this.faults()
        return [...outagesOf(faults), ...isolationsOf(faults, this.#cluster?.addresses ?? [])]
      },
      agents: () => this.#cluster?.addresses ?? [],
      oldNewsS: oldNewsS(options),
    }
    const cpuWaitOf = (pid: number) => this.#cpuWaits.of(pid)
    this.measurement = new Measurement({ ...truth, cpuWaitOf })
    this.#live = new LiveView(options, truth)
  }

  /** For live display. */
  state(agents: number): RunState {
    const { measurement } = this
    return {
      agentsRunning: this.#cluster?.running.length ?? measurement.lives.length,
      agents,
      membersAlive: this.#cluster?.views.membersAlive ?? 0,
      probes: measurement.cycles.figures.count,
      rttP50Ms: measurement.cycles.liveRttMs(50),
      rttP99Ms: measurement.cycles.liveRttMs(99),
    }
  }

  /** By the clock of the cluster; 0 before there is one. */
  get nowMs(): number {
    return (this.#cluster?.nowNs() ?? 0) / 1e6
  }

  /** Of the processes to sample. */
  get pids(): readonly number[] {
    return this.#cluster?.pids ?? []
  }

  /** What was done to members, in seconds of the measured part. */
  faults(): RunRecord['faults'] {
    return this.#faults.placed((atNs) => this.measurement.secondsAt(atNs))
  }

  /** When it returns, all agents are gone and what they said has been read. */
  async perform(parts: MeasuredRunParts) {
    const { options, captures, phases } = parts
    const stop = AbortSignal.any([options.signal, this.#broken.signal])
    captures.failed.catch(() => this.#broken.abort())
    parts.network?.failed.catch((error) => this.#lose(error))
    const formation = new Formation(options)
    const { timeline } = this.measurement
    timeline.isDetailed = parts.scenario.scenario.needs?.includes('timeline') === true
    const observer: ClusterObserver = {
      report: (_process, line) => timeline.take(line),
      line: (process, text, isEvent) => captures.event(process, text, isEvent),
      event: (process, event) => {
        formation.take(process, event)
        this.listener?.(process, event)
        this.measurement.take(process, event)
        if (parts.spectator && event.event === 'member') this.#live.hear(event)
      },
      note: parts.note,
      ended: (process) => this.#ended(process, parts.note),
    }
    const open = async () => {
      this.#cluster = await parts.open(observer, stop)
      this.#cluster.views.whenAgreed = (atNs) => this.#faults.agreed(atNs)
      this.monitor?.watch(() => (parts.hosts === undefined ? this.pids : []), parts.network?.pids)
      return this.#cluster
    }
    await using cluster = await formation.form(open, phases, stop)
    this.warnings.push(...formation.warnings)
    if (cluster === undefined) return this.#result('failed', [...formation.started], null)
    // Simulated members know each other from the start.
    const convergenceS =
      formation.convergedAtNs === undefined || parts.scenario.world === 'simulated'
        ? null
        : (formation.convergedAtNs - cluster.startedAtNs) / 1e9
    this.convergenceS = convergenceS
    if (options.program?.isOurs === false && parts.hosts === undefined) {
      // Socket tables are expensive to read, and all members are started in the same way.
      const pids = this.monitor?.isParallel ? cluster.pids.slice(0, 1) : cluster.pids
      this.warnings.push(...(await unreachedMembers({ pids, addresses: cluster.addresses })))
    }
    await this.#setWeather(cluster, options)
    await options.partner?.meet('formed')
    phases.enter('warming-up', options.warmupMs)
    if (!this.monitor?.isParallel) collectGarbage()
    await cluster.wait(options.warmupMs, stop)
    await using watching = await this.#watch(cluster, parts, stop)
    if (convergenceS !== null) this.monitor?.reset()
    const isWhole = await this.#runScenario(cluster, parts, stop, watching)
    phases.enter('stopping')
    // The last members to stop would agree among themselves, which is no recovery.
    cluster.views.whenAgreed = () => {}
    await cluster.stop()
    const outcome: RunRecord['outcome'] = isWhole
      ? 'complete'
      : options.signal.aborted
        ? 'interrupted'
        : 'failed'
    return this.#result(outcome, cluster.addresses, convergenceS)
  }

  #result(
    outcome: RunRecord['outcome'],
    addresses: readonly string[],
    convergenceS: number | null,
  ) {
    const [networkUsage, witnessed] = [this.#networkUsage, this.#witnessed]
    return { outcome, convergenceS, addresses, networkUsage, witnessed }
  }

  /** What the network is to do to everybody's packets, from now to the end. */
  async #setWeather(cluster: Cluster, { weather }: RunOptions): Promise<void> {
    if (weather === undefined) return
    const disturbance = await cluster.disturb?.(weather)
    const startedAtNs = disturbance?.atNs ?? cluster.nowNs()
    for (const fault of packetFaults(weather))
      this.#faults.add({ ...fault, startedAtNs }, disturbance)
  }

  /** Has the tool that was asked for watch the agents from now on. */
  async #watch(
    cluster: Cluster,
    { options, id }: MeasuredRunParts,
    signal: AbortSignal,
  ): Promise<Attachment | undefined> {
    if (options.tool === undefined) return undefined
    const tool = TOOLS[options.tool]
    const capturePath = join(options.tracesDir, id, tool.captureName)
    try {
      const pids = cluster.pids.flatMap(pidsOfTree)
      return await tool.attach({ pids, calls: NETWORK_CALLS, capturePath, signal })
    } catch (error) {
      // What an interruption cuts short is for the measured part to tell.
      if (signal.aborted) return undefined
      throw error
    }
  }

  /** The measured part, between two reports of everybody. Returns whether it came to its end. */
  async #runScenario(
    cluster: Cluster,
    {
      options,
      phases,
      sampler,
      scenario,
      network,
      hosts,
      packetStatistics,
      note,
      spectator,
    }: MeasuredRunParts,
    stop: AbortSignal,
    watching: Attachment | undefined,
  ): Promise<boolean> {
    const { measurement } = this
    // Also after an interruption: counts begin here, and what was measured is kept.
    const patient = new AbortController().signal
    await this.#ask(cluster, patient, 'began')
    const beganAtNs = cluster.nowNs()
    measurement.begin(beganAtNs)
    // What it carried until now does not count.
    await network?.usage()
    await measurement.timeline.begin(cluster)
    packetStatistics?.clear()
    hosts?.begin()
    // What this machine does meanwhile is nothing to members that are no processes.
    const hasProcesses = cluster.pids.length > 0
    if (hasProcesses) await sampler.start()
    // Processes of other hosts have no number here.
    if (hasProcesses && hosts === undefined && !this.monitor?.isParallel) this.#cpuWaits.start()
    const durationMs = scenario.endsRun ? undefined : options.durationMs
    phases.enter('measuring', durationMs)
    const parts = {
      cluster,
      faults: this.#faults,
      timeline: measurement.timeline,
      protocol: options.protocol,
      program: options.program,
      random: seededRandom(options.seed, 0),
      endsAtNs: beganAtNs + (durationMs ?? Number.POSITIVE_INFINITY) * 1e6,
      warn: (warning: Warning) => this.warnings.push(warning),
      note,
    }
    const over = new AbortController()
    const visited = visit({ ...parts, signal: AbortSignal.any([stop, over.signal]) })
    const seen = { cluster, measurement, sampler, packetStatistics, faults: () => this.faults() }
    spectator?.enter(this.#live.source(seen, durationMs), over.signal, visited.stage)
    const end = AbortSignal.any([stop, spectator?.finished ?? stop])
    // Once an interactive run is measuring, Ctrl-C is a normal way to end it, like the Finish button.
    const failure = spectator?.finished === undefined || stop.aborted ? stop : this.#broken.signal
    let isWhole = false
    try {
      await perform(
        scenario.scenario,
        scenario.options,
        (act, signal) => stageOn({ ...parts, signal }, act),
        end,
      )
      if (!scenario.endsRun) await cluster.wait((parts.endsAtNs - cluster.nowNs()) / 1e6, end)
      await awaitSamples(cluster, measurement, options, end)
      isWhole = !failure.aborted
    } catch (error) {
      const advice =
        error instanceof UserError ? error.suggestion : 'Check the code of the scenario.'
      const message = `the scenario failed: ${messageOf(error)}`
      this.warnings.push({ code: 'scenario-failed', message, advice: advice ?? null })
    }
    over.abort()
    await visited.left()
    measurement.end(cluster.nowNs())
    await measurement.timeline.end()
    this.#networkUsage = await network?.usage().catch(() => undefined)
    this.monitor?.finish(this.#networkUsage, measurement.beganAtNs)
    this.#cpuWaits.stop()
    if (hasProcesses) await sampler.stop()
    await options.partner?.meet('measured')
    if (hosts !== undefined) {
      this.warnings.push(...recordHostGaps(hosts, cluster.addresses, this.#faults))
    }
    for (const message of (await watching?.stop()) ?? []) {
      this.warnings.push({ code: 'capture-incomplete', message, advice: null })
    }
    await this.#faults.countPackets()
    await this.#ask(cluster, patient, 'ended')
    this.#witnessed = packetStatistics && witnessedBy(packetStatistics, cluster.addresses)
    measurement.freeze()
    if (isWhole) {
      this.unaccounted = await awaitOpenCycles(cluster, measurement, {
        ...options,
        signal: failure,
      })
    }
    return isWhole
  }

  /** Has everybody report, and says who did not. */
  async #ask(cluster: Cluster, signal: AbortSignal, when: 'began' | 'ended'): Promise<void> {
    const silent = await cluster.report(REPORT_MS, signal)
    this.warnings.push(...silentAgents(silent, when))
  }

  /** Without its network the cluster can only fall apart. */
  #lose(error: unknown): void {
    this.warnings.push({ code: 'network-lost', message: messageOf(error), advice: null })
    this.#broken.abort()
  }

  #ended(process: MeasuredProcess, note: (text: string) => void): void {
    if (process.condition !== 'died') return
    const { unexpectedExit } = process
    if (unexpectedExit !== undefined) this.measurement.exits.push(unexpectedExit)
    for (const member of process.addresses) {
      const startedAtNs = process.exit?.atNs ?? 0
      this.#faults.add({ kind: 'died', from: null, to: [member], amount: null, startedAtNs })
    }
    const words = process.describeEnd()
    // With a host, all of its members end for the same reason.
    const isNew = !this.#ends.has(words)
    // Before the measurement, the error or the record's warnings give the reason.
    if (isNew && this.measurement.beganAtNs !== undefined) {
      note(`${process.name} exited unexpectedly: ${words}`)
    }
    this.#ends.add(words)
    if (this.#cluster?.running.length === 0) this.#broken.abort()
  }
}
