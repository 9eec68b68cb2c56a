/** One run from start to record: checks the options, measures the cluster and stores the result. */

import { join } from 'node:path'
import { findingOf } from '../../analysis/judgement/findings/assess-run.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { formationError } from '../cluster/formation.ts'
import { OUTPUT_FILE } from '../cluster/processes/member-output.ts'
import { readEnvironment } from '../machine/environment.ts'
import { interrupted } from '../machine/errors.ts'
import { ProcessSampler, readTicksPerSecond } from '../machine/process-sampler.ts'
import { onAbort, onlyOnce } from '../machine/wait.ts'
import { ChartRenderers } from '../pages/chart-renderers.ts'
import { newRunId } from '../store/run-id.ts'
import { abandonRun, createRun } from '../store/store.ts'
import { repeatIfMisjudged } from '../subjects/observed-command.ts'
import { measure } from './measured-run.ts'
import type { RunMonitor } from './pool/run-monitor.ts'
import { hasQuietWarmUp } from './quiet-warm-up.ts'
import { budgetNote } from './record/capture-budget.ts'
import { keepRun } from './record/keep-run.ts'
import { refuseUndecidable } from './refuse-undecidable.ts'
import type { RunObserver, RunOptions } from './run-options.ts'
import { RunPhases } from './run-phases.ts'
import { Run } from './run-state.ts'
import { plannedScenario } from './scenarios/planned-scenario.ts'
import { openHosts, startMembers } from './start-members.ts'

/** Parallel runs sample only for memory, which changes slowly. */
const PARALLEL_SAMPLE_MS = 5000

/** Runs `options.scenario` and leaves the record and its report on disk, even if it throws because no cluster formed. */
export async function recordRun(
  options: RunOptions,
  observer: RunObserver,
  monitor?: RunMonitor,
): Promise<RunRecord> {
  const planned = await plannedScenario(options)
  refuseUndecidable(options, planned, observer.spectator !== undefined)
  const startedAt = new Date()
  const isParallel = monitor?.isParallel === true
  const [environment, ticksPerSecond] = await (isParallel ? readMachineOnce() : readMachine())
  const id = options.name ?? newRunId(planned.name, options.nodes, startedAt)
  const folders = await createRun(id, options.resultsDir, options.tracesDir)
  const sampleMs = isParallel ? PARALLEL_SAMPLE_MS : undefined
  let latest: Run | undefined
  let recorded: RunRecord
  try {
    recorded = await repeatIfMisjudged(
      options.program,
      async (misjudged) => {
        // The last attempt may have shown that the members need another network.
        const scenario = latest === undefined ? planned : await plannedScenario(options)
        const run = new Run({
          folders,
          options,
          scenario,
          startedAt,
          environment,
          earlierBareRtt: latest?.bareRttBefore,
          observer,
          monitor,
        })
        run.sampler = new ProcessSampler(() => run.pids, ticksPerSecond, sampleMs)
        latest = run
        return await measureAndStore(run, observer, misjudged)
      },
      (text) => observer.note(text),
      { mayUseRoot: monitor === undefined },
    )
  } catch (error) {
    await abandonRun(folders)
    if (!options.signal.aborted || latest?.measurement.beganAtNs !== undefined) throw error
    throw interrupted('interrupted before anything was measured', error)
  }
  const failure = findingOf(recorded, 'not-formed')
  if (failure === undefined) {
    const hadTraffic = recorded.traffic?.packetsPerMemberPerSecond !== 0
    const isVirtual = recorded.world === 'virtual-network'
    if (monitor === undefined)
      await options.program.observed?.keepFindings({ hadTraffic, isVirtual })
    return recorded
  }
  const files = `The record is in ${folders.results}, and the members' output in ${join(folders.traces, OUTPUT_FILE)}`
  throw formationError({ message: failure.message, advice: failure.advice }, files)
}

async function measureAndStore(
  run: Run,
  observer: RunObserver,
  misjudged: AbortSignal,
): Promise<RunRecord> {
  const { options } = run.plan
  const needsBaseline = options.bareRtt && !hasQuietWarmUp(options) && !run.plan.earlierBareRtt
  const firstPhase = needsBaseline ? 'bare-rtt' : 'starting'
  using phases = new RunPhases(observer, run.state, firstPhase)
  run.phases = phases
  await using _hosts = await openHosts(run)
  const diskNote = budgetNote(options)
  if (diskNote !== undefined) observer.note(diskNote)
  using _abort = onAbort(misjudged, () => run.failure.abort())
  const [measured] = await Promise.allSettled([measure(run, startMembers)])
  misjudged.throwIfAborted()
  // A write failure is the likely cause of any other error. Otherwise, the measurements so far are kept.
  const failure = run.captures?.failure()
  if (measured.status === 'rejected') throw failure ?? measured.reason
  if (failure !== undefined && run.measurement.durationS === 0) throw failure
  phases.enter('recording')
  observer.probed?.(run.measurement.cycles.answeredSince(run.measurement.beganAtNs ?? 0))
  await using renderers = new ChartRenderers()
  // They load their libraries while the record is built.
  if (options.report !== false) renderers.prepare()
  return await keepRun(run, renderers, async (record) => {
    phases[Symbol.dispose]()
    await observer.stored?.(record)
  })
}

const readTicksOnce = onlyOnce(readTicksPerSecond)

function readMachine() {
  return Promise.all([readEnvironment(), readTicksOnce()])
}

/** Reading the machine's details starts several programs, which would cost more than a small cluster does. */
const readMachineOnce = onlyOnce(readMachine)
