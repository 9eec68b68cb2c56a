import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ForwardingDelay } from '../../../../harness/network/switch/forwarding-delay.ts'

test('forwarding delays are summarized, and a reset clears them', () => {
  const lateness = new ForwardingDelay()
  assert.equal(lateness.summary(), null)
  for (let microseconds = 1; microseconds <= 100; microseconds++)
    lateness.record(microseconds / 1000)
  assert.deepEqual(lateness.summary(), { p50: 0.05, p99: 0.099, max: 0.1 })
  lateness.reset()
  lateness.record(2500)
  assert.deepEqual(lateness.summary(), { p50: 100, p99: 100, max: 2500 })
})
