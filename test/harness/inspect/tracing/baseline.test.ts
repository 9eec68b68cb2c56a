import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Target } from '../../../../harness/inspect/target/target.ts'
import { baselineMs } from '../../../../harness/inspect/tracing/baseline.ts'

const started = (cluster?: object) => ({ probes: {}, cluster }) as Target

test('a baseline is as long as its CPU time and its median RTT need', () => {
  assert.deepEqual(
    [10, 100, 1000].map((probeIntervalMs) => baselineMs(started({ probeIntervalMs }), false)),
    [2000, 3000, 6000],
  )
  // An agent that joins a running cluster.
  assert.equal(baselineMs(started(), false), 6000)
})

test('a baseline without RTTs is only as long as its CPU time needs', () => {
  assert.deepEqual([baselineMs({}, false), baselineMs({}, true)], [2000, 6000])
  assert.equal(baselineMs(started({ probeIntervalMs: 1000, peers: 100 }), false), 2000)
})
