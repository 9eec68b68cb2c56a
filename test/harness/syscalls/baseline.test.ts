import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Target } from '../../../harness/capture/target/target.ts'
import { baselineMs } from '../../../harness/syscalls/baseline.ts'

const started = (cluster?: object) => ({ probes: {}, cluster }) as Target
const USUAL = { durationMs: 10_000 }

test('a baseline is as long as its CPU time and its median RTT need', () => {
  assert.deepEqual(
    [10, 100, 500, 1000, 5000].map((probeIntervalMs) =>
      baselineMs(started({ probeIntervalMs }), false, USUAL),
    ),
    [2000, 3000, 6000, 8000, 40_000],
  )
})

test('the baseline of an agent that joins a running cluster follows --probe-interval', () => {
  assert.deepEqual(
    [undefined, 100, 2000].map((probeIntervalMs) =>
      baselineMs(started(), false, { ...USUAL, probeIntervalMs }),
    ),
    [8000, 3000, 16_000],
  )
})

test('a baseline without RTTs is only as long as its CPU time needs', () => {
  assert.deepEqual([baselineMs({}, false, USUAL), baselineMs({}, true, USUAL)], [2000, 8000])
  assert.deepEqual(
    [1000, 5000].map((probeIntervalMs) =>
      baselineMs(started({ probeIntervalMs, peers: 100 }), false, USUAL),
    ),
    [2000, 10_000],
  )
})

test('a long capture of a running process gets a longer baseline', () => {
  assert.equal(baselineMs({}, false, { durationMs: 120_000 }), 24_000)
})
