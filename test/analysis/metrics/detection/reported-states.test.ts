import assert from 'node:assert/strict'
import { test } from 'node:test'
import { reportedStates } from '../../../../analysis/metrics/detection/reported-states.ts'
import { checkThresholds, parseThreshold } from '../../../../analysis/metrics/thresholds.ts'
import { faultOf } from '../../../support/fault-of.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { untold } from '../../../support/untold-record.ts'

const { record } = sampleRun({ agents: 4, durationS: 30 })
const foreign = untold(record)

/** A steady run of another implementation, in which every inferred probe was answered promptly. */
function areSuspicionsKnown(suspectReports, changes = {}): boolean {
  return reportedStates({
    ...foreign,
    implementation: { ...foreign.implementation, suspectReports },
    measuredUnder: { ...record.measuredUnder, rttSource: 'inferred' },
    probes: record.probes,
    rtt: { ...record.rtt, max: 0.004 },
    ...changes,
  }).suspicions
}

test('zero suspicions are known if a suspicion was reported outside the measurement', () => {
  assert.equal(areSuspicionsKnown('seen', { probes: foreign.probes }), true)
})

test('zero suspicions are known if the adapter has a pattern and every probe was answered', () => {
  assert.equal(areSuspicionsKnown('expected'), true)
  assert.equal(areSuspicionsKnown(undefined), false)
})

test('a pattern that never matched proves nothing if a probe may have failed', () => {
  for (const changes of [
    { probes: foreign.probes },
    { probes: { ...foreign.probes, acked: 100 } },
    { probes: { ...record.probes, timedOut: 1 } },
    { probes: { ...record.probes, ackedIndirect: 1 } },
    { rtt: { ...record.rtt, max: 0.4 } },
    { faults: [faultOf('starve', record.perAgent[0].agent, 1)] },
    { warnings: [{ code: 'cycles-partial', message: '', advice: null }] },
    { falsePositives: { suspicions: null, deaths: 0 } },
  ]) {
    assert.equal(areSuspicionsKnown('expected', changes), false, JSON.stringify(changes))
  }
})

test('a threshold on suspicions needs a reported suspicion, or probes that all succeeded', () => {
  const isMet = (metric, suspectReports, probes) => {
    const implementation = { ...foreign.implementation, suspectReports }
    const run = { ...foreign, implementation, probes, rtt: { ...record.rtt, max: 0.004 } }
    return checkThresholds(run, [parseThreshold(`${metric}==0`).threshold])[0].isMet
  }
  const failed = { ...record.probes, timedOut: 1 }
  for (const metric of ['falsePositives.suspicions', 'falsePositives.healthySuspicions']) {
    assert.deepEqual(
      [
        isMet(metric, undefined, record.probes),
        isMet(metric, 'seen', failed),
        isMet(metric, undefined, failed),
        isMet(metric, 'expected', foreign.probes),
      ],
      [true, true, false, false],
    )
  }
})
