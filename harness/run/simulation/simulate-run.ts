/** Performs one simulated run and saves its record, with tables and a report if they are wanted. */
import { join } from 'node:path'
import { checkThresholds } from '../../../analysis/metrics/thresholds.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { startSimulation } from '../../cluster/simulation/start-simulation.ts'
import { ProcessSampler } from '../../machine/process-sampler.ts'
import { writeRecord } from '../../records/write-run.ts'
import { MeasuredRun } from '../measured-run.ts'
import { buildRecord } from '../recording/build-record.ts'
import { keepRun } from '../recording/keep-run.ts'
import { Parts } from '../recording/parts.ts'
import type { RunObserver, RunOptions } from '../run-options.ts'
import { RunPhases } from '../run-phases.ts'
import { plannedScenario } from '../scenarios/planned-scenario.ts'
import { UpdateAges } from './update-ages.ts'

const NO_PROGRESS = { enter() {}, describe() {} }
const NO_CAPTURES = { event: async () => {}, failed: new Promise<never>(() => {}) }

type NamedOptions = RunOptions & { readonly name: string }

/** Performs a simulated run and returns its measurements, without writing any file. */
export async function performSimulated(
  options: NamedOptions,
  environment: RunRecord['environment'],
  observer?: RunObserver,
) {
  const { name: id } = options
  const scenario = await plannedScenario(options)
  const run = new MeasuredRun(options)
  const sampler = new ProcessSampler(() => [], 1)
  const startedAt = new Date()
  const updateAges = new UpdateAges()
  const state = () => run.state(options.nodes)
  using phases = observer && new RunPhases(observer, state, 'starting', () => run.nowMs)
  const parts = {
    id,
    options,
    scenario,
    sampler,
    observer,
    captures: NO_CAPTURES,
    phases: phases ?? NO_PROGRESS,
  }
  const listener = run.observe(parts)
  const event: typeof listener.event = (process, event) => {
    if (!options.simulator) updateAges.take(event, run.measurement.isMeasured(event.timeNs))
    listener.event(process, event)
  }
  const isPaced = observer?.spectator !== undefined
  await using cluster = await startSimulation({ ...options, isPaced }, { ...listener, event })
  run.measurement.views.table.begin(cluster.addresses, -options.warmupMs / 1000)
  run.measurement.timeline.startConverged(cluster.addresses)
  const result = await run.measure(cluster, parts)
  const { measurement, unaccounted } = run
  const { simulator, nodes } = options
  const faults = run.faults()
  const warnings = [...run.warnings, ...(simulator?.warnings({ nodes, faults }) ?? [])]
  return {
    id,
    options,
    scenario,
    measurement,
    sampler,
    startedAt,
    bareRtt: null,
    spansReceived: 0,
    faults,
    warnings,
    unaccounted,
    environment,
    commit: options.program.commit,
    ...result,
    witnessed: simulator === undefined ? updateAges.witnessed : undefined,
  }
}

/** `options.name` is the run's id and the name of its folder. `observer` receives its progress. */
export async function simulateRun(
  options: NamedOptions,
  environment: RunRecord['environment'],
  observer?: RunObserver,
): Promise<RunRecord> {
  const { name: id, resultsDir, tracesDir, thresholds = [], report = true } = options
  const facts = await performSimulated(options, environment, observer)
  const folders = { id, results: join(resultsDir, id), traces: join(tracesDir, id) }
  if (report) return keepRun(folders, facts)
  const record: RunRecord = { ...buildRecord(facts, new Parts()), warnings: [...facts.warnings] }
  record.thresholds = checkThresholds(record, thresholds)
  await writeRecord(folders.results, record)
  return record
}
