import assert from 'node:assert/strict'
import { test } from 'node:test'
import { costHistoryRuns, usualCostMetrics } from '../../../analysis/history/cost-history.ts'

const sideOf = (sha) => ({ subject: `lib-${sha}`, commit: { sha, dirty: false } })
const COUNTED = {
  side: 'base',
  name: 'counted',
  isCounted: true,
  phases: { idle: { instructions: 900, sentBytes: 70 } },
}
const PLAIN = {
  side: 'candidate',
  name: 'plain',
  isCounted: false,
  phases: { idle: { cpuS: 0.001, sentBytes: 80 }, retained: { liveBytes: 5 } },
}
const runsOf = (more) =>
  costHistoryRuns(
    {
      startedAt: '2026',
      members: 100,
      among: 'peers',
      conditions: { host: 'a' },
      workload: 2,
      base: sideOf('old'),
      candidate: sideOf('new'),
      runs: [COUNTED, { ...COUNTED, name: 'failed', phases: {} }, PLAIN],
      ...more,
    },
    'id',
  )

test('a measure that a counted run has is taken from counted runs alone', () => {
  const [counted, ...others] = runsOf()
  assert.deepEqual(counted, {
    id: 'id/counted',
    values: { 'cost.idle.instructions': 900, 'cost.idle.sentBytes': 70 },
    startedAt: '2026',
    bareRttP50S: null,
    commit: { sha: 'old', dirty: false },
    circumstances: { implementation: 'lib-old', peers: 100, method: 'Valgrind', host: 'a' },
    versions: {},
  })
  assert.deepEqual(
    others.map(({ values }) => values),
    [{ 'cost.idle.cpuS': 0.001, 'cost.retained.liveBytes': 5 }],
  )
})

test('another instrument or workload is another method', () => {
  assert.deepEqual(
    [{ uncountedBecause: 'x' }, { workload: undefined }, { workload: 3 }].map(
      (more) => runsOf(more)[0].circumstances.method,
    ),
    ['CPU time', 'Valgrind, work of 0.7.0', 'Valgrind, work of 0.11.0'],
  )
})

test('CPU time is shown only if no run has instructions', () => {
  assert.deepEqual(
    [{}, { uncountedBecause: 'x' }].map((more) =>
      usualCostMetrics(runsOf(more)).map(({ id }) => id),
    ),
    [
      ['cost.idle.instructions', 'cost.retained.liveBytes'],
      ['cost.idle.cpuS', 'cost.retained.liveBytes'],
    ],
  )
})
