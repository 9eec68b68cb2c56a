import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { lossTheory } from '../../../../analysis/metrics/detection/loss-theory.ts'
import type { Fault } from '../../../../analysis/records/fault.ts'
import { sampleRun } from '../../../support/sample-run.ts'

const { record } = sampleRun({ agents: 20, durationS: 60 })
const probes = { ...record.probes, sent: 1200 }
const implementation = {
  ...record.implementation,
  settings: { ...record.implementation.settings, relayCount: 3 },
}

function lossOf(some: Partial<Fault> = {}): Fault {
  return {
    kind: 'loss',
    from: null,
    to: null,
    amount: 0.05,
    startedAtS: -2,
    endedAtS: null,
    agreedAtS: null,
    ...some,
  }
}

function theoryOf(...faults: Fault[]) {
  return lossTheory({ ...record, probes, implementation, faults })
}

describe('the false suspicions that the SWIM paper expects', () => {
  test('need the direct probe and every indirect probe to fail', () => {
    const { expected = 0, interval } = theoryOf(lossOf()) ?? {}
    assert.ok(Math.abs(expected - 1200 * 0.0975 * (1 - 0.95 ** 4) ** 3) < 1e-9)
    assert.deepEqual(interval, [0, 3])
  })

  test('are not known where probes also use TCP', () => {
    const settings = { ...implementation.settings, tcpPing: true }
    const withTcp = { ...record, probes, implementation: { ...implementation, settings } }
    assert.equal(lossTheory({ ...withTcp, faults: [lossOf()] }), undefined)
  })

  test('are not known with other faults, or if the loss was partial or temporary', () => {
    assert.equal(theoryOf(), undefined)
    assert.equal(theoryOf(lossOf({ to: ['a'] })), undefined)
    assert.equal(theoryOf(lossOf({ endedAtS: 10 })), undefined)
    assert.equal(theoryOf(lossOf(), lossOf({ kind: 'pause', amount: null })), undefined)
    assert.notEqual(theoryOf(lossOf(), lossOf({ kind: 'delay', amount: 0.02 })), undefined)
  })
})
