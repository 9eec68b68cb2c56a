import assert from 'node:assert/strict'
import { test } from 'node:test'
import { TOO_FEW_MESSAGES } from '../../../analysis/metrics/inference/cycles-by-time.ts'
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
    perMember: { samplesPerS: 0.2, cores: 0.5, rssBytes: 1024 },
  })
  assert.equal(footprintOf({ ...SAMPLE, faults: [{ kind: 'crash' }] }), undefined)
})

test('the lack of an RTT is kept only if the run was long enough, and could capture packets', () => {
  const isKept = (rttWithheld: string, durationS: number, loopback?: string): boolean =>
    footprintOf({ ...SAMPLE, rtt: null, rttWithheld, durationS, measuredUnder: { loopback } }).timed
      ?.withheld === rttWithheld
  assert.deepEqual(
    [
      isKept('only gossip', 10),
      isKept('only gossip', 5),
      isKept(TOO_FEW_MESSAGES, 30),
      isKept(TOO_FEW_MESSAGES, 10),
      isKept('no capture', 30, 'uncaptured'),
    ],
    [true, false, true, false, false],
  )
})
