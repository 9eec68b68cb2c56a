/** A run of the members A and B without a cluster, for tests that call its recorders themselves. */
import { configFrom } from '../../agent/protocol/presets.ts'
import type { Fault } from '../../analysis/records/fault.ts'
import { recordersFor } from '../../harness/run/recorders/list.ts'
import { type RunOptions, soleAgent } from '../../harness/run/run-options.ts'
import { Run, type RunPlan } from '../../harness/run/run-state.ts'
import { steady } from '../../harness/run/scenarios/steady.ts'
import { A, B } from './measured-agents.ts'
import { sampleRun } from './sample-run.ts'

const { environment } = sampleRun({ agents: 2, durationS: 1 }).record
const options: RunOptions = {
  scenario: 'steady',
  nodes: 2,
  agentsPerProcess: 1,
  basePort: 0,
  durationMs: 10_000,
  warmupMs: 500,
  preset: 'default',
  protocol: configFrom('default'),
  seed: 7,
  scenarioOptions: {},
  program: soleAgent(null),
  name: undefined,
  spans: true,
  transport: 'auto',
  bareRtt: false,
  resultsDir: 'results',
  tracesDir: 'traces',
  signal: new AbortController().signal,
}

export function scriptedRun(
  some: Partial<RunOptions> = {},
  faults: readonly Fault[] = [],
  plan: Partial<RunPlan> = {},
): Run {
  const run = new Run({
    folders: { id: 'a-run', results: 'results', traces: 'traces' },
    options: { ...options, ...some },
    scenario: {
      name: 'steady',
      scenario: steady,
      options: {},
      endsRun: false,
      world: 'local',
      crashMs: undefined,
    },
    startedAt: new Date(0),
    environment,
    ...plan,
  })
  Object.defineProperties(run, { addresses: { value: [A, B] }, faults: { value: faults } })
  run.convergenceS = 0.5
  run.outcome = 'complete'
  run.recorders = recordersFor(run)
  return run
}
