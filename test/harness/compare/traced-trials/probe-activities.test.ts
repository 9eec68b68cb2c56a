import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withSampledWaits } from '../../../../harness/compare/traced-trials/probe-activities.ts'

const tripOf = (timeS, stack) => ({ times: [{ activity: 'waits', timeS, stack }] })
const [SAMPLED, MISSED] = [tripOf(0.002, [{ name: 'audit' }]), tripOf(0.002, [])]

test('a probe whose delay got no sample is left out, but not one with a short wait', () => {
  const short = tripOf(0.0002, [])
  assert.deepEqual(withSampledWaits([SAMPLED, MISSED, short], 0.002), [SAMPLED, short])
})

test('the probes are kept if their wait never has a stack', () => {
  assert.deepEqual(withSampledWaits([MISSED, MISSED], 0.002), [MISSED, MISSED])
})
