import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runVerdict } from '../../../../analysis/run/report/run-verdict.ts'
import { sampleRun } from '../../../support/sample-run.ts'

const steady = sampleRun({ agents: 3, durationS: 5 }).record
const crashed = sampleRun({ agents: 4, durationS: 30, crashes: 1 }).record
const warned = (code: string) => ({ warnings: [{ code, message: '', advice: null }] })
const probes = (counts: object) => ({ probes: { ...steady.probes, ...counts } })
const thresholds = (...met: boolean[]) => ({ thresholds: met.map((isMet) => ({ isMet })) })
const verdict = (changes: object) => runVerdict({ ...steady, ...changes })

for (const [name, changes, tone] of [
  ['a cluster that did not form', warned('cluster-not-formed'), 'bad'],
  ['a failed run', { outcome: 'failed' }, 'bad'],
  ['an interrupted run', { outcome: 'interrupted' }, 'bad'],
  ['one unexpected exit', { perAgent: [{ ...steady.perAgent[0], outcome: 'died' }] }, 'bad'],
  ['one false death', { falsePositives: { suspicions: 0, deaths: 1 } }, 'bad'],
  ['one missed threshold', thresholds(true, false), 'bad'],
  ['one false suspicion', { falsePositives: { suspicions: 1, deaths: 0 } }, 'attention'],
  ['one probe timeout', probes({ timedOut: 1 }), 'attention'],
  ['members that faults did not reach', warned('members-unreached'), 'attention'],
  ['unreadable output', warned('unreadable-events'), 'attention'],
  ['no convergence', { convergenceS: null }, 'attention'],
  ['met thresholds', thresholds(true, true), 'good'],
  ['as many skipped probes as sent ones', probes({ sent: 5, skipped: 5 }), 'good'],
  ['skipped probes and an unknown number sent', probes({ sent: null, skipped: 5 }), 'good'],
] as const) {
  test(`the verdict for ${name} is ${tone}`, () => assert.equal(verdict(changes).tone, tone))
}

test('only a run that sent probes claims that all were answered', () => {
  const claims = [1, 0, null].map((sent) => /answered/.test(verdict(probes({ sent })).text))
  assert.deepEqual(claims, [true, false, false])
})

test('a recovered run is described as killed', () => {
  assert.match(verdict({ outcome: 'interrupted', ...warned('run-recovered') }).text, /killed/)
})

test('the verdict counts detected crashes, and is bad if one was missed', () => {
  const [crash] = crashed.detection
  const withCrashes = (...detection: object[]) => runVerdict({ ...crashed, detection } as never)
  assert.match(withCrashes(crash).text, /^The crash was detected/)
  assert.match(withCrashes(crash, crash).text, /^Both crashes detected/)
  assert.equal(withCrashes(crash, { ...crash, allDeadS: null }).tone, 'bad')
})
