/** One simulated run, from start to record: with its tables and its report where somebody wants to read it. */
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
import { NewsAges } from './news-ages.ts'

const NOBODY_WATCHES = { enter() {} }
const NOTHING_IS_KEPT = { event: async () => {}, failed: new Promise<never>(() => {}) }

/** What all runs have in common. */
export type Surroundings = Pick<RunRecord, 'environment' | 'commit'>

type NamedOptions = RunOptions & { readonly name: string }

/** What a simulated run has measured, with nothing on disk. */
export async function performSimulated(
  options: NamedOptions,
  surroundings: Surroundings,
  observer?: RunObserver,
) {
  const { name: id } = options
  const scenario = await plannedScenario(options)
  const run = new MeasuredRun(options)
  const sampler = new ProcessSampler(() => [], 1)
  const startedAt = new Date()
  const newsAges = new NewsAges()
  const state = () => run.state(options.nodes)
  using phases = observer && new RunPhases(observer, state, 'starting', () => run.nowMs)
  const parts = {
    id,
    options,
    scenario,
    sampler,
    observer,
    captures: NOTHING_IS_KEPT,
    phases: phases ?? NOBODY_WATCHES,
  }
  const listener = run.observe(parts)
  const event: typeof listener.event = (process, event) => {
    if (!options.simulator) newsAges.take(event, run.measurement.isMeasured(event.timeNs))
    listener.event(process, event)
  }
  const isPaced = observer?.spectator !== undefined
  await using cluster = await startSimulation({ ...options, isPaced }, { ...listener, event })
  run.measurement.views.table.begin(cluster.addresses, -options.warmupMs / 1000)
  run.measurement.timeline.startConverged(cluster.addresses)
  const told = await run.measure(cluster, parts)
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
    ...surroundings,
    ...told,
    witnessed: simulator === undefined ? newsAges.witnessed : undefined,
  }
}

/** `options.name` is its id, and the name of its folder. `observer`: who looks at it while it goes on. */
export async function simulateRun(
  options: NamedOptions,
  surroundings: Surroundings,
  observer?: RunObserver,
): Promise<RunRecord> {
  const { name: id, resultsDir, tracesDir, thresholds = [], report = true, program } = options
  const commit = program === undefined ? surroundings.commit : program.commit
  const facts = await performSimulated(options, { ...surroundings, commit }, observer)
  if (report) {
    const folders = { id, results: join(resultsDir, id), traces: join(tracesDir, id) }
    const nothingLost = { spansPath: undefined, capturesLeftOut: 0, strangersRefused: 0 }
    return keepRun(folders, { ...facts, ...nothingLost })
  }
  const record: RunRecord = { ...buildRecord(facts, new Parts()), warnings: [...facts.warnings] }
  record.thresholds = checkThresholds(record, thresholds)
  await writeRecord(join(resultsDir, id), record)
  return record
}
