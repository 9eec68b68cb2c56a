import assert from 'node:assert/strict'
import { test } from 'node:test'
import { countersUnderLoad } from '../../../analysis/compare/sections/judge-metrics.ts'
import { earlyAckMark, withAssumptions } from '../../../harness/compare/scope-marks.ts'
import { toExplain, whySkipped } from '../../../harness/compare/workload-stage.ts'
import { type Behaviour, stagedRuns } from '../../support/staged-runs.ts'

function blocksOf(stage: string, candidate: Behaviour = {}) {
  const runOf = stagedRuns(1)
  const runs = (behaviour: Behaviour) => Array.from({ length: 6 }, () => runOf(stage, behaviour))
  return { base: runs({}), candidate: runs(candidate) }
}

test('--all profiles the stage that got worse, or else the one that improved', () => {
  const profiled = (change: Behaviour) => {
    const stages = { steady: blocksOf('steady', change), updates: blocksOf('updates', change) }
    return toExplain(stages as never, 0.05)
  }
  const changes = [{}, { rtt: 0.8 }, { latency: 0.5 }, { rtt: 0.8, latency: 2 }, { cpu: 1.145 }]
  assert.deepEqual(changes.map(profiled), [undefined, 'steady', 'updates', 'updates', 'steady'])
})

test('counters of the runs with updates are compared per update', () => {
  const allocating = (level: number) =>
    blocksOf('updates').base.map((run, at) => {
      const perUpdate = level + (at % 2)
      const values = [{ name: 'allocations', total: 1, perSecond: 1, perCycle: 1, perUpdate }]
      return { ...run, counters: { values, gauges: [] } }
    })
  const changes = (level: number) =>
    countersUnderLoad({ base: allocating(100), candidate: allocating(level) }, 0.05)
  assert.partialDeepStrictEqual(changes(150), [
    { base: 100.5, candidate: 150.5, per: 'update', stage: 'updates', verdict: 'regression' },
  ])
  assert.deepEqual(changes(100), [])
})

test("the early ack is mentioned only for the RTT of our agent's plain pings", () => {
  const isMarked = (name: string, contextOnWire: boolean, metric: string) => {
    const run = { implementation: { transport: 'ffi', name }, measuredUnder: { contextOnWire } }
    return earlyAckMark([run as never], [metric]).isAckedEarly === true
  }
  assert.equal(isMarked('swimbench', false, 'rtt.p50'), true)
  assert.equal(isMarked('swimbench', true, 'rtt.p50'), false)
  assert.equal(isMarked('swimbench', false, 'detection.all'), false)
  assert.equal(isMarked('serf', false, 'rtt.p50'), false)
})

test('only a subject that cannot publish has no updates to miss, and a broken candidate skips every stage', () => {
  const runOf = stagedRuns(1)
  const [able, unable] = [runOf('steady', {}), runOf('steady', { cannotPublish: true })]
  const count = (failed: number) => ({ runs: 6, failed, exited: failed })
  const skipsOf = (base: unknown, candidate: unknown, failed = 0) => {
    const steady = {
      blocks: [{ base, candidate }],
      failures: { base: count(0), candidate: count(failed) },
    }
    return (['crash', 'updates'] as const).map((stage) => {
      const reason = whySkipped(stage, steady as never)
      return reason === 'the subject cannot publish updates' ? 'no updates' : reason && 'skipped'
    })
  }
  assert.deepEqual(skipsOf(able, able, 1), [undefined, undefined])
  assert.deepEqual(skipsOf(unable, able), [undefined, 'no updates'])
  assert.deepEqual(skipsOf(able, unable), [undefined, 'no updates'])
  assert.deepEqual(skipsOf(able, able, 6), ['skipped', 'skipped'])
  assert.deepEqual(skipsOf(able, undefined), ['skipped', 'skipped'])
})

test('a comparison and its rates per cycle carry what any run assumed', () => {
  const runs = [
    {},
    { rttAssumptions: ['probe'] },
    { rttAssumptions: ['probe', 'reply'] },
  ] as never[]
  const comparison = { changes: [{ per: 'cycle' }, { per: 'second' }] } as never
  const rttAssumptions = ['probe', 'reply']
  assert.deepEqual(withAssumptions(comparison, runs), {
    rttAssumptions,
    changes: [{ per: 'cycle', rttAssumptions }, { per: 'second' }],
  })
  assert.equal(withAssumptions(comparison, runs.slice(0, 1)), comparison)
})
