import assert from 'node:assert/strict'
import { test } from 'node:test'
import { findImplementation } from '../../../harness/subjects/registry.ts'

for (const name of ['memberlist', 'foca']) {
  test(`${name}'s simulator reports a disagreement at heavy loss only, and once`, () => {
    const codes = (...faults) =>
      findImplementation(name)
        .simulated.simulator.warnings({ nodes: 8, faults })
        .map(({ code }) => code)
        .filter((code) => code.endsWith('-disagrees'))
    const loss = (amount) => ({ kind: 'loss', amount })
    assert.deepEqual(codes(), [])
    assert.deepEqual(codes(loss(0.1), { kind: 'delay', amount: 0.5 }), [])
    assert.deepEqual(codes(loss(0.3), loss(0.4)), ['simulated-loss-disagrees'])
  })
}
