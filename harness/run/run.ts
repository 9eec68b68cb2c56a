/** One run from start to record: checks the options, measures the cluster and stores the result. */

import { join } from 'node:path'
import { findingOf } from '../../analysis/judgement/findings/assess-run.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { footprintOf } from '../../analysis/run/footprint-of.ts'
import { formationError } from '../cluster/formation.ts'
import { OUTPUT_FILE } from '../cluster/processes/member-output.ts'
import { forgetRecipe, withRecipe } from '../cluster/recipe/find-recipe.ts'
import { updateKept } from '../cluster/recipe/kept-recipes.ts'
import type { RecipeRequest } from '../cluster/recipe/plan-search.ts'
import { settleRecipe } from '../cluster/recipe/prove-recipe.ts'
import { readEnvironment } from '../machine/environment.ts'
import { interrupted } from '../machine/errors.ts'
import { finishFile } from '../machine/files/write.ts'
import { ProcessSampler, readTicksPerSecond } from '../machine/process-sampler.ts'
import { onAbort, onlyOnce } from '../machine/wait.ts'
import { ChartRenderers } from '../pages/chart-renderers.ts'
import { newRunId } from '../store/run-id.ts'
import { abandonRun, createRun } from '../store/store.ts'
import { EVENT_WAIT_MS } from '../subjects/observed-command.ts'
import { measure } from './measured-run.ts'
import type { RunMonitor } from './pool/run-monitor.ts'
import { hasBaselineInWarmUp } from './quiet-warm-up.ts'
import { budgetNote } from './record/capture-budget.ts'
import { keepRun } from './record/keep-run.ts'
import { refuseUndecidable } from './refuse-undecidable.ts'
import type { RunObserver, RunOptions } from './run-options.ts'
import { RunPhases } from './run-phases.ts'
import { Run } from './run-state.ts'
import {
  clusterNeeds,
  type PlannedScenario,
  plannedScenario,
} from './scenarios/planned-scenario.ts'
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
  let attempts = 0
  const request = await recipeRequest(options, planned, observer)
  try {
    if (request.isSettled && !options.isSimulated)
      await settleRecipe({ ...request, isSettled: false })
    recorded = await withRecipe(request, async (trial) => {
      if (attempts++ > 0) await keepOutput(folders.traces, attempts - 1)
      const run = new Run({
        folders,
        options,
        scenario: await plannedScenario(options, trial.recipe),
        trial,
        startedAt,
        environment,
        earlierBareRtt: latest?.bareRttBefore,
        observer,
        monitor,
      })
      run.sampler = new ProcessSampler(() => run.pids, ticksPerSecond, sampleMs)
      latest = run
      return await measureAndStore(run, observer, trial.signal)
    })
  } catch (error) {
    await abandonRun(folders)
    if (!options.signal.aborted || latest?.measurement.beganAtNs !== undefined) throw error
    throw interrupted('interrupted before anything was measured', error)
  }
  const failure = findingOf(recorded, 'not-formed')
  if (failure === undefined) {
    if (!request.isSettled) await keepFindings(request, recorded)
    return recorded
  }
  const files = `The record is in ${folders.results}, and the members' output in ${join(folders.traces, OUTPUT_FILE)}`
  throw formationError({ message: failure.message, advice: failure.advice }, files)
}

async function recipeRequest(
  options: RunOptions,
  { world }: PlannedScenario,
  observer: RunObserver,
): Promise<RecipeRequest> {
  const { program, protocol, signal, hosts, isSingleRun } = options
  const needs = await clusterNeeds(options)
  const note = (text: string): void => observer.note(text)
  const request = { program, protocol, signal, note, isRemote: hosts !== undefined }
  if (!isSingleRun)
    return {
      ...request,
      isSettled: true,
      needs: { ...needs, network: world === 'local' ? 'loopback' : 'virtual' },
    }
  return {
    ...request,
    // A live page can inject network faults.
    needs: { ...needs, prefersHosts: observer.spectator !== undefined },
  }
}

/** The next attempt would overwrite what the members of this one printed. */
async function keepOutput(traces: string, attempt: number): Promise<void> {
  const kept = OUTPUT_FILE.replace('.', `.attempt-${attempt}.`)
  await finishFile(join(traces, OUTPUT_FILE), join(traces, kept)).catch(() => {})
}

/** Only a run is long enough to show that members print no events, or that a recipe has stopped working. */
async function keepFindings(request: RecipeRequest, record: RunRecord): Promise<void> {
  const { program } = request
  const footprint = footprintOf(record)
  await updateKept(program, {
    isSilent: program.observed?.wasSilentFor(EVENT_WAIT_MS.short) === true,
    ...(footprint && { footprint }),
  })
  if (record.traffic?.packetsPerMemberPerSecond === 0) await forgetRecipe(request)
}

async function measureAndStore(
  run: Run,
  observer: RunObserver,
  misjudged: AbortSignal,
): Promise<RunRecord> {
  const { options } = run.plan
  const needsBaseline = options.bareRtt && !hasBaselineInWarmUp(options) && !run.plan.earlierBareRtt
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
