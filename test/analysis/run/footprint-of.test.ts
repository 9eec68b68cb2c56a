import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runFootprint } from '../../../analysis/records/run-footprint.ts'
import { footprintOf } from '../../../analysis/run/footprint-of.ts'
import { sampleRun } from '../../support/sample-run.ts'

const { record: SAMPLE } = sampleRun({ agents: 4, durationS: 2 })
const KIND = { transport: 'tcp', requestBytes: 58, replyBytes: 106 }

test('a steady run gives its timed kind, and the rate and the load of one member', () => {
  const footprint = footprintOf({
    ...SAMPLE,
    durationS: 30,
    rtt: { ...SAMPLE.rtt, count: 24, p50: 0.001 },
    requestKinds: [{ ...KIND, count: 24 }],
    measuredUnder: { ...SAMPLE.measuredUnder, rttSource: 'inferred' },
    commit: { sha: 'abc', dirty: false },
    cpu: { perAgent: 0.5 },
    memory: { rssBytesPerAgent: 1024 },
  })
  assert.deepEqual(runFootprint.parse(footprint), {
    timed: KIND,
    rtt: { p50S: 0.001, sha: 'abc' },
    perMember: { cores: 0.5 },
  })
  assert.equal(footprintOf({ ...SAMPLE, faults: [{ kind: 'crash' }] }), undefined)
})

test('the lack of an RTT is not kept, and is ignored where an earlier release kept it', () => {
  const untimed = { ...SAMPLE, rtt: null, rttWithheld: 'only gossip', durationS: 30 }
  assert.equal(footprintOf(untimed).timed, undefined)
  const stored = { timed: { withheld: 'only gossip' }, perMember: { cores: 0.5 } }
  assert.deepEqual(runFootprint.parse(stored), { ...stored, timed: undefined })
})
