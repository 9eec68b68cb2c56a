import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { exitCodeUnder } from '../../../analysis/judgement/decide.ts'
import { openSweep, runSweep } from '../../../harness/sweep/sweep.ts'
import { finishSweep } from '../../../harness/sweep/write-sweep.ts'
import { FLAWS } from '../../support/flawed-runs.ts'
import { mockContext } from '../../support/mock-executor.ts'
import { emptyCharts, useMocks } from '../../support/mocks.ts'
import { shortRun } from '../../support/short-run.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

useMocks(emptyCharts)

const MISSED = {
  text: 'rtt.p50<1ms',
  metric: 'rtt.p50',
  operator: '<',
  limit: 0.001,
  unit: 'seconds',
  value: 1,
  reason: null,
  isMet: false,
}
const CHANGES = { ...FLAWS, 'thresholds-missed': { thresholds: [MISSED] } }

/** Two points of one run each. Every attempt at the second has this flaw. */
async function swept(kind) {
  await using folder = await temporaryFolder()
  const context = mockContext(({ nodes }) => (nodes === 4 ? CHANGES[kind] : undefined))
  const folders = {
    resultsDir: join(folder.path, 'results'),
    tracesDir: join(folder.path, 'traces'),
  }
  const request = { ...context, ...folders, args: [], seed: 1, rounds: 1, resumed: undefined }
  const points = [3, 4].map((nodes) => ({ side: 'swimbench', settings: { nodes: String(nodes) } }))
  const survey = await openSweep({ command: 'compare', points }, request, {
    programs: {},
    settings: {},
  })
  const options = [3, 4].map((nodes) => shortRun(folder.path, { nodes }))
  const problems = await runSweep(survey, options, request, () => undefined)
  const outcome = await finishSweep({ survey, problems }, {})
  return [
    outcome.result.points.length,
    exitCodeUnder(outcome.decision, []),
    exitCodeUnder(outcome.decision, ['exit']),
  ]
}

// The columns are the points that have figures, and the exit codes without --fail-on and with `exit`.
for (const [kind, ...expected] of [
  [undefined, 2, 0, 0],
  ['exit', 1, 1, 99],
  ['thread-crash-on-stop', 2, 0, 99],
  ['instrument-failed', 1, 1, 1],
  ['short-of-cpu', 1, 0, 0],
  ['thresholds-missed', 2, 99, 99],
]) {
  test(`a sweep with ${kind ?? 'no flaw'} in one point gives ${expected.join(', ')}`, async () => {
    assert.deepEqual(await swept(kind), expected)
  })
}
