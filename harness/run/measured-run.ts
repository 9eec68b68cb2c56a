/** The steps of a run: starts the members, warms them up, measures them during the scenario, and stops them. */

import { seededRandom } from '../../agent/runtime/random.ts'
import type { RunRecord, Warning } from '../../analysis/records/run-record.ts'
import type { Cluster } from '../cluster/members/cluster.ts'
import { SimulatorDefect } from '../cluster/simulation/library/simulator-process.ts'
import type { SimulationObserver } from '../cluster/simulation/simulated-process.ts'
import type { ClusterObserver } from '../cluster/start-cluster.ts'
import { collectGarbage } from '../machine/collect-garbage.ts'
import { messageOf, UserError } from '../machine/errors.ts'
import { openLiveStage } from './live/live-stage.ts'
import { LiveView } from './live/live-view.ts'
import { awaitOpenCycles, awaitSamples } from './open-cycles.ts'
import { recordersFor } from './recorders/list.ts'
import type { Members } from './recorders/recorder.ts'
import type { MeasuredProcess } from './recording/agent-life.ts'
import { packetFaults } from './recording/packet-faults.ts'
import type { Run } from './run-state.ts'
import { executeScenario } from './scenarios/execute-scenario.ts'
import { stageOn } from './scenarios/stage.ts'

export type MembersObserver = ClusterObserver & SimulationObserver

export class MeasuredRun {
  readonly #run: Run
  readonly #liveView: LiveView
  /** The descriptions of the unexpected exits so far. */
  readonly #exitDescriptions = new Set<string>()
  #isFormed = false

  constructor(run: Run) {
    this.#run = run
    this.#liveView = new LiveView(run)
    run.recorders = recordersFor(run)
  }

  /** When this returns, the members are gone and all raw data is on disk. `start` puts them into `run.resources`. */
  async measure(start: (run: Run, observer: MembersObserver) => Promise<Members>): Promise<void> {
    const run = this.#run
    await using _resources = run.resources
    for (const recorder of run.recorders) await recorder.open?.()
    run.phases.enter('starting')
    const members = await start(run, this.#observer())
    const { cluster, formation, warnings = [] } = members
    this.#track(cluster)
    run.warnings.push(...warnings)
    for (const recorder of run.recorders) recorder.attach?.(members)
    run.outcome = formation?.kind === 'broken' ? 'failed' : await this.#measureFormed(members)
  }

  #observer(): MembersObserver {
    const run = this.#run
    const { measurement } = run
    const takers = run.recorders.filter(({ take }) => take !== undefined)
    return {
      note: run.note,
      report: (_process, line) => measurement.timeline.take(line),
      line: (process, text, isEvent) => run.captures?.line(process, text, isEvent),
      log(process, text, stream) {
        measurement.takeLog(process.addresses, text, stream)
        if (stream === 'stderr') void run.captures?.line(process, text, false)
      },
      event: (process, event) => {
        for (const recorder of takers) recorder.take?.(event, process)
        if (run.plan.observer?.spectator && event.event === 'member') this.#liveView.log.take(event)
      },
      started: (cluster, deadlineMs) => {
        this.#track(cluster)
        run.phases.enter('converging', deadlineMs)
      },
      ended: (process) => this.#onProcessExit(process),
    }
  }

  /** From now on, progress and recovery times come from this cluster. */
  #track(cluster: Cluster): void {
    this.#run.cluster = cluster
    cluster.views.whenAgreed = (atNs) => this.#run.faultLog.agreed(atNs)
  }

  async #measureFormed(members: Members): Promise<RunRecord['outcome']> {
    const run = this.#run
    const { cluster } = members
    const { options, observer, monitor } = run.plan
    this.#isFormed = true
    await this.#applyConditions(cluster)
    await options.partner?.meet('formed')
    await this.#step('warmUp', members)
    run.phases.enter('warming-up', options.warmupMs)
    const warmUp = cluster.wait(options.warmupMs, run.stop)
    if (!monitor?.isParallel) collectGarbage()
    await warmUp

    await this.#step('begin', members)
    // Once an interactive run is measuring, Ctrl-C is a normal way to end it, like the Finish button.
    const isInteractive = observer?.spectator?.finished !== undefined && !run.stop.aborted
    const signal = isInteractive ? run.failure.signal : run.stop
    const isComplete = (await this.#runScenario(members)) && !signal.aborted
    await this.#step('end', members)
    await this.#step('collect', members)
    run.measurement.freeze()
    if (isComplete) {
      run.unaccounted = await awaitOpenCycles(cluster, run.measurement, { ...options, signal })
    }

    run.phases.enter('stopping')
    // Stop recording convergence: the last members to stop would see each other alive, which is not a recovery.
    cluster.views.whenAgreed = () => {}
    if (isComplete) await this.#step('drain', members)
    await cluster.stop()
    if (isComplete) return 'complete'
    return options.signal.aborted ? 'interrupted' : 'failed'
  }

  /** Nothing else runs between two recorders unless the first returns a promise, so they can share an instant. */
  async #step(name: 'warmUp' | 'begin' | 'end' | 'collect' | 'drain', members: Members) {
    for (const recorder of this.#run.recorders) {
      const result = recorder[name]?.(members)
      if (result instanceof Promise) await result
    }
  }

  /** Applies the network conditions that hold for all packets until the end of the run. */
  async #applyConditions(cluster: Cluster): Promise<void> {
    const conditions = this.#run.plan.options.weather
    if (conditions === undefined) return
    const disturbance = await cluster.disturb?.(conditions)
    const startedAtNs = disturbance?.atNs ?? cluster.nowNs()
    for (const fault of packetFaults(conditions))
      this.#run.faultLog.add({ ...fault, startedAtNs }, disturbance)
  }

  /** Runs the scenario for the planned duration. Returns false if it fails. */
  async #runScenario(members: Members): Promise<boolean> {
    const run = this.#run
    const { cluster } = members
    const { measurement, stop, scenarioEnded } = run
    const { options, scenario, observer } = run.plan
    const durationMs = scenario.endsRun ? undefined : options.durationMs
    run.phases.enter('measuring', durationMs)
    const stage = {
      cluster,
      faults: run.faultLog,
      timeline: measurement.timeline,
      protocol: options.protocol,
      program: options.program,
      random: seededRandom(options.seed, 0),
      endsAtNs: (measurement.beganAtNs ?? 0) + (durationMs ?? Number.POSITIVE_INFINITY) * 1e6,
      warn: (warning: Warning) => run.warnings.push(warning),
      note: run.note,
    }
    const liveStage = openLiveStage({
      ...stage,
      signal: AbortSignal.any([stop, scenarioEnded.signal]),
    })
    observer?.spectator?.enter(
      this.#liveView.source(members, durationMs),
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
      for (const recorder of run.recorders) await recorder.extend?.(members, end)
      return true
    } catch (error) {
      const advice =
        error instanceof UserError ? error.suggestion : 'Check the code of the scenario.'
      const message = `the scenario failed: ${messageOf(error)}`
      const code = error instanceof SimulatorDefect ? 'simulator-failed' : 'scenario-failed'
      run.warnings.push({ code, message, advice: advice ?? null })
      return false
    } finally {
      scenarioEnded.abort()
      await liveStage.settle()
    }
  }

  #onProcessExit(process: MeasuredProcess): void {
    const run = this.#run
    const exit = run.measurement.conduct.takeEnd(process)
    // While the cluster forms, any exit ends the run, and an abort would be taken for an interruption.
    if (exit?.memory && this.#isFormed) run.failure.abort()
    if (process.condition !== 'died') return
    for (const member of process.addresses) {
      const startedAtNs = process.exit?.atNs ?? 0
      run.faultLog.add({ kind: 'died', from: null, to: [member], amount: null, startedAtNs })
    }
    const description = process.describeEnd()
    // If a host is lost, all of its members end for the same reason.
    const isNew = !this.#exitDescriptions.has(description)
    // Before the measurement, the error or the record's warnings give the reason.
    if (isNew && run.measurement.beganAtNs !== undefined) {
      run.note(`${process.name} exited unexpectedly: ${description}`)
    }
    this.#exitDescriptions.add(description)
    if (this.#isFormed && run.cluster?.running.length === 0) run.failure.abort()
  }
}
