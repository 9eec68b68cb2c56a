/** Performs one run of a field comparison. A failure becomes the run's `problem`. */
import { cpuShortage } from '../../../analysis/figures/cpu-shortage.ts'
import { costValues, fieldValues } from '../../../analysis/figures/field/run-values.ts'
import type { Design, FieldRun, RunKind } from '../../../analysis/records/field.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { messageOf } from '../../machine/errors.ts'
import { freeName } from '../../records/store/run-id.ts'
import type { RunPool } from '../../run/pool/run-pool.ts'
import type { RunOptions } from '../../run/run-options.ts'
import { registerScenario } from '../../run/scenarios/find-scenario.ts'
import type { Setup } from './entrants.ts'
import { publishable } from './field-store.ts'
import { fieldScenario, initialCluster } from './scenarios.ts'

export type Task = {
  readonly key: Omit<FieldRun, keyof Outcome>
  readonly setup: Setup
  readonly warmupS: number
}
export type Outcome = Pick<FieldRun, 'values' | 'problem'>
export type RunContext = Pick<RunOptions, 'resultsDir' | 'tracesDir' | 'signal'> & {
  readonly design: Design
}

export function runLabel({ name, variant, kind, round }: Task['key']): string {
  return `${name} ${variant} ${kind} ${round}`
}

export async function performRun(
  { key, setup, warmupS }: Task,
  pool: RunPool,
  { design, resultsDir, tracesDir, signal }: RunContext,
): Promise<Outcome> {
  using scenario = registerScenario(fieldScenario(key.kind, design, warmupS), `field-${key.kind}`)
  const options: RunOptions = {
    ...setup,
    name: freeName(`run-${runLabel(key).replace(/\W+/g, '-')}`, [resultsDir, tracesDir]),
    scenario: scenario.key,
    scenarioOptions: {},
    network: 'virtual',
    ...initialCluster(key.kind, design, warmupS),
    agentsPerProcess: 1,
    basePort: undefined,
    durationMs: 1,
    seed: key.round,
    spans: false,
    transport: 'auto',
    bareRtt: false,
    report: false,
    resultsDir,
    tracesDir,
    signal,
  }
  try {
    return outcomeOf(key.kind, await pool.run(options, { progress() {}, note() {} }, 1))
  } catch (error) {
    return { values: {}, problem: publishable(messageOf(error)) }
  }
}

/** Phases that ended before a failure keep their values. */
export function outcomeOf(kind: RunKind, record: RunRecord): Outcome {
  const shortage = cpuShortage(record)
  if (shortage !== undefined) return { values: {}, problem: `short of CPU: ${shortage}` }
  const { timeline, marks = [], warnings, outcome } = record
  if (timeline === undefined || timeline.isTruncated)
    return { values: {}, problem: 'the timeline is incomplete' }
  const exit = record.faults.find((fault) => fault.kind === 'died')
  const values = fieldValues(
    timeline,
    marks.filter(({ atS }) => exit === undefined || atS < exit.startedAtS),
  )
  if (exit !== undefined) return { values, problem: 'a member exited unexpectedly' }
  if (outcome === 'complete') return { values: kind === 'cost' ? costValues(record) : values }
  const failure = warnings.find(({ code }) => code === 'scenario-failed' || code === 'network-lost')
  return { values, problem: publishable(failure?.message ?? `run outcome: ${outcome}`) }
}
