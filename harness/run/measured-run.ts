/** The steps of a run: starts the members, warms them up, measures them during the scenario, and stops them. */

import { seededRandom } from '../../agent/runtime/random.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { FIRST_LOOK_MS } from '../cluster/formation.ts'
import type { Cluster } from '../cluster/members/cluster.ts'
import { SimulatorDefect } from '../cluster/simulation/library/simulator-process.ts'
import type { SimulationObserver } from '../cluster/simulation/simulated-process.ts'
import type { ClusterObserver } from '../cluster/start-cluster.ts'
import { collectGarbageUnlessRecent } from '../machine/collect-garbage.ts'
import { messageOf, UserError } from '../machine/errors.ts'
import { openLiveStage } from './live/live-stage.ts'
import { liveSource } from './live/live-view.ts'
import { awaitOpenCycles, awaitSamples } from './open-cycles.ts'
import type { MeasuredProcess } from './record/agent-life.ts'
import { packetFaults } from './record/packet-faults.ts'
import { recordersFor } from './recorders/list.ts'
import type { Members } from './recorders/recorder.ts'
import type { Run } from './run-state.ts'
import { executeScenario } from './scenarios/execute-scenario.ts'
import { stageOn } from './scenarios/stage.ts'

export type MembersObserver = ClusterObserver & SimulationObserver

type Step = 'warmUp' | 'begin' | 'end' | 'collect' | 'drain' | 'explain'

const SILENCE = { plannedMsMax: 30_000, measuredMs: 1000 }

/** When this returns, the members are gone and all raw data is on disk. `start` puts them into `run.resources`. */
export async function measure(
  run: Run,
  start: (run: Run, observer: MembersObserver) => Promise<Members>,
): Promise<void> {
  await using _resources = run.resources
  run.recorders = recordersFor(run)
  for (const recorder of run.recorders) await recorder.open?.()
  run.phases.enter('starting')
  const members = await start(run, observerOf(run))
  const { cluster, formation, warnings = [] } = members
  track(run, cluster)
  run.warnings.push(...warnings)
  for (const recorder of run.recorders) recorder.attach?.(members)
  run.outcome = formation?.kind === 'broken' ? 'failed' : await measureFormed(run, members)
}

function observerOf(run: Run): MembersObserver {
  const { measurement } = run
  const described = new Set<string>()
  const takers = run.recorders.filter(({ take }) => take !== undefined)
  return {
    note: run.note,
    report: (_process, line) => measurement.timeline.take(line),
    line: (process, text, isEvent) => run.captures?.line(process, text, isEvent),
    log(process, text, stream) {
      if (!run.isTraced) measurement.takeLog(process.addresses, text, stream)
      if (stream === 'stderr') void run.captures?.line(process, text, false)
    },
    event: (process, event) => {
      if (run.isTraced) return
      for (const recorder of takers) recorder.take?.(event, process)
      if (run.plan.observer?.spectator && event.event === 'member') run.liveViews.take(event)
    },
    started: (cluster, deadlineMs) => {
      track(run, cluster)
      run.phases.enter('converging', deadlineMs)
    },
    ended: (process) => onProcessExit(run, process, described),
  }
}

/** From now on, progress and recovery times come from this cluster. */
function track(run: Run, cluster: Cluster): void {
  run.cluster = cluster
  cluster.views.whenAgreed = (atNs) => run.faultLog.agreed(atNs)
}

async function measureFormed(run: Run, members: Members): Promise<RunRecord['outcome']> {
  const { cluster } = members
  const { options, observer, monitor } = run.plan
  run.isFormed = true
  const warmupMs = warmUpLeftMs(run, members)
  await applyConditions(run, cluster)
  await options.partner?.meet('formed')
  await step(run, 'warmUp', members)
  run.phases.enter('warming-up', warmupMs)
  const warmUp = cluster.wait(warmupMs, run.stop)
  if (!monitor?.isParallel) collectGarbageUnlessRecent()
  await warmUp

  await step(run, 'begin', members)
  // Once an interactive run is measuring, Ctrl-C is a normal way to end it, like the Finish button.
  const isInteractive = observer?.spectator?.finished !== undefined && !run.stop.aborted
  const signal = isInteractive ? run.failure.signal : run.stop
  const isComplete = (await runScenario(run, members)) && !signal.aborted
  await step(run, 'end', members)
  await step(run, 'collect', members)
  run.measurement.freeze()
  if (isComplete) {
    run.unaccounted = await awaitOpenCycles(cluster, run.measurement, { ...options, signal })
  }

  if (isComplete) await run.plan.trial?.conclude()
  run.phases.enter('stopping')
  // Stop recording convergence: the last members to stop would see each other alive, which is not a recovery.
  cluster.views.whenAgreed = () => {}
  if (isComplete) await step(run, 'drain', members)
  if (isComplete) await step(run, 'explain', members)
  await cluster.stop()
  if (isComplete) return 'complete'
  return options.signal.aborted ? 'interrupted' : 'failed'
}

function warmUpLeftMs(run: Run, members: Members): number {
  const { warmupMs, warmsUpAtOnce } = run.plan.options
  if (isCutShort(run, members)) return 0
  const hasWaited = warmsUpAtOnce && members.formation?.kind === 'unobserved'
  return Math.max(0, warmupMs - (hasWaited ? FIRST_LOOK_MS : 0))
}

/** Members that have never sent a packet are measured only briefly, unless a gate, a scenario or a longer run may depend on more. */
function isCutShort({ plan: { options } }: Run, { formation }: Members): boolean {
  const isPlain =
    options.isSingleRun && options.scenario === 'steady' && !options.thresholds?.length
  const isSilent = formation?.kind === 'partial' && formation.isSilent
  return isSilent === true && isPlain === true && options.durationMs <= SILENCE.plannedMsMax
}

/** Nothing else runs between two recorders unless the first returns a promise, so they can share an instant. */
async function step(run: Run, name: Step, members: Members) {
  for (const recorder of run.recorders) {
    const result = recorder[name]?.(members)
    if (result instanceof Promise) await result
  }
}

/** Applies the network conditions that hold for all packets until the end of the run. */
async function applyConditions(run: Run, cluster: Cluster): Promise<void> {
  const conditions = run.plan.options.weather
  if (conditions === undefined) return
  const disturbance = await cluster.disturb?.(conditions)
  const startedAtNs = disturbance?.atNs ?? cluster.nowNs()
  for (const fault of packetFaults(conditions))
    run.faultLog.add({ ...fault, startedAtNs }, disturbance)
}

/** Runs the scenario for the planned duration. Returns false if it fails. */
async function runScenario(run: Run, members: Members): Promise<boolean> {
  const { cluster } = members
  const { measurement, stop, scenarioEnded } = run
  const { options, scenario, observer } = run.plan
  const plannedMs = isCutShort(run, members)
    ? Math.min(SILENCE.measuredMs, options.durationMs)
    : options.durationMs
  const durationMs = scenario.endsRun ? undefined : plannedMs
  run.phases.enter('measuring', durationMs)
  const stage = {
    cluster,
    faults: run.faultLog,
    timeline: measurement.timeline,
    protocol: options.protocol,
    program: options.program,
    random: seededRandom(options.seed, 0),
    endsAtNs: (measurement.beganAtNs ?? 0) + (durationMs ?? Number.POSITIVE_INFINITY) * 1e6,
    warn: (warning: Finding) => run.warnings.push(warning),
    note: run.note,
  }
  const liveStage = openLiveStage({
    ...stage,
    signal: AbortSignal.any([stop, scenarioEnded.signal]),
  })
  observer?.spectator?.enter(
    liveSource(run, members, durationMs),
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
    if (!scenario.endsRun && !observer?.timing)
      await cluster.wait((stage.endsAtNs - cluster.nowNs()) / 1e6, end)
    await awaitSamples(cluster, measurement, options, end)
    for (const recorder of run.recorders) await recorder.extend?.(members, end)
    return true
  } catch (error) {
    const advice = error instanceof UserError ? error.suggestion : 'Check the code of the scenario.'
    const message = `the scenario failed: ${messageOf(error)}`
    const code = error instanceof SimulatorDefect ? 'simulator-failed' : 'scenario-failed'
    run.warnings.push({ code, message, advice: advice ?? null })
    return false
  } finally {
    scenarioEnded.abort()
    await liveStage.settle()
  }
}

/** `described` has the descriptions of the unexpected exits so far. */
function onProcessExit(run: Run, process: MeasuredProcess, described: Set<string>): void {
  if (run.isTraced) run.note(`${process.name} exited while it was traced, after the run.`)
  const exit = run.measurement.conduct.takeEnd(process)
  // While the cluster forms, any exit ends the run, and an abort would be taken for an interruption.
  if (exit?.memory && run.isFormed) run.failure.abort()
  if (process.condition !== 'died') return
  for (const member of process.addresses) {
    const startedAtNs = process.exit?.atNs ?? 0
    run.faultLog.add({ kind: 'died', from: null, to: [member], amount: null, startedAtNs })
  }
  const description = process.describeEnd()
  // If a host is lost, all of its members end for the same reason.
  const isNew = !described.has(description)
  // Before the measurement, the error or the record's warnings give the reason.
  if (isNew && run.measurement.beganAtNs !== undefined) {
    run.note(`${process.name} exited unexpectedly: ${description}`)
  }
  described.add(description)
  if (run.isFormed && run.cluster?.running.length === 0) run.failure.abort()
}
