import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import {
  durationFor,
  missingPercentile,
} from '../../../../analysis/metrics/latency/missing-percentile.ts'

describe('a percentile that has too few samples', () => {
  test('states the samples and the run duration that it needs', () => {
    assert.equal(missingPercentile('p99', 120, 30), 'needs 368 samples: --duration 1m42s')
    assert.equal(missingPercentile('p999', 120, 30), 'needs 3,688 samples: --duration 16m55s')
  })

  test('states no duration without samples or a known run length', () => {
    assert.equal(missingPercentile('p50', 0, 30), 'needs 6 samples')
    assert.equal(missingPercentile('p99', 120, undefined), 'needs 368 samples')
    assert.equal(missingPercentile('p99', 120, 0), 'needs 368 samples')
  })
})

test('the suggested duration has the syntax of flags, and is never too short', () => {
  assert.equal(durationFor(100, 10), '11s')
  assert.equal(durationFor(1199, 11), '2m')
  assert.equal(durationFor(3300, 1), '1h01m')
})
