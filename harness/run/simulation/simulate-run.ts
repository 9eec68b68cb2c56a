/** Performs one simulated run and saves its record, with tables and a report if they are wanted. */

import { join } from 'node:path'
import { checkThresholds } from '../../../analysis/metrics/thresholds.ts'
import { DETAILS_ONLY } from '../../../analysis/records/findings/declaration.ts'
import { declarationOf } from '../../../analysis/records/findings/finding.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { decideRun } from '../../../analysis/run/report/run-verdict.ts'
import { startSimulation } from '../../cluster/simulation/start-simulation.ts'
import { writeRecord } from '../../store/write-run.ts'
import { type MembersObserver, measure } from '../measured-run.ts'
import { buildRecord, findingsOfRecorders } from '../record/build-record.ts'
import { keepRun } from '../record/keep-run.ts'
import type { Members } from '../recorders/recorder.ts'
import type { RunObserver, RunOptions } from '../run-options.ts'
import { RunPhases } from '../run-phases.ts'
import { Run } from '../run-state.ts'
import { plannedScenario } from '../scenarios/planned-scenario.ts'

type NamedOptions = RunOptions & { readonly name: string }

/** Performs a simulated run and returns its measurements, without writing any file. */
export async function performSimulated(
  options: NamedOptions,
  environment: RunRecord['environment'],
  observer?: RunObserver,
): Promise<Run> {
  const { name: id, resultsDir, tracesDir } = options
  const folders = { id, results: join(resultsDir, id), traces: join(tracesDir, id) }
  const scenario = await plannedScenario(options)
  const run = new Run({ folders, options, scenario, environment, observer, startedAt: new Date() })
  using phases = observer && new RunPhases(observer, run.state, 'starting', () => run.nowMs)
  if (phases) run.phases = phases
  await measure(run, startSimulated)
  return run
}

export async function startSimulated(run: Run, observer: MembersObserver): Promise<Members> {
  const isPaced = run.plan.observer?.spectator !== undefined
  const cluster = await startSimulation({ ...run.plan.options, isPaced }, observer)
  return { cluster: run.resources.use(cluster) }
}

/** `options.name` is the run's id and the name of its folder. `observer` receives its progress. */
export async function simulateRun(
  options: NamedOptions,
  environment: RunRecord['environment'],
  observer?: RunObserver,
): Promise<RunRecord> {
  const run = await performSimulated(options, environment, observer)
  if (options.report !== false) return keepRun(run)
  const record = await buildRecord(run)
  // This run has no tables or pages for the other findings to be about.
  record.warnings = (await findingsOfRecorders(run, record)).filter(
    ({ code }) => declarationOf(code).policy !== DETAILS_ONLY,
  )
  record.thresholds = checkThresholds(record, options.thresholds ?? [])
  record.decision = decideRun(record)
  await writeRecord(run.plan.folders.results, record)
  return record
}
