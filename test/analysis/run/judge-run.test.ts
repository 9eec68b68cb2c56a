import assert from 'node:assert/strict'
import { test } from 'node:test'
import { formatDuration } from '../../../analysis/formatting/format.ts'
import { findingOf } from '../../../analysis/judgement/findings/assess-run.ts'
import { standingFindings } from '../../../analysis/judgement/findings/use-of-run.ts'
import { runQuestion } from '../../../analysis/run/judge-run.ts'
import { decideRun } from '../../../analysis/run/report/run-verdict.ts'
import { answerTo as answerToQuestion } from '../../support/answers.ts'
import { FLAWLESS, flawed } from '../../support/flawed-runs.ts'

const questionOf = (record) => runQuestion(record, standingFindings(record, 'run'))
const answerTo = (record) => answerToQuestion(questionOf(record), 'exit')

test('a run needs a probe cycle, unless the subject does not report its probes', () => {
  const withSent = (sent) => ({ ...FLAWLESS, probes: { ...FLAWLESS.probes, sent } })
  assert.deepEqual(answerTo(withSent(1)), ['good', 0, 0])
  assert.deepEqual(answerTo(withSent(0)), ['attention', 0, 0])
  assert.deepEqual(answerTo(withSent(null)), ['good', 0, 0])
})

test('a run in which our instruments failed does not pass a gate, and blames no member', () => {
  assert.deepEqual(answerTo(flawed('instrument-failed')), ['attention', 0, 1])
  assert.deepEqual(answerTo(flawed('instrument-failed', 'exit')).slice(1), [0, 1])
  assert.deepEqual(answerTo(flawed('short-of-memory')).slice(1), [0, 1])
  assert.deepEqual(answerTo(flawed('exit')), ['bad', 0, 99])
})

for (const [kinds, ...answer] of [
  [['not-formed'], 'bad', 1, 1],
  [['unfinished'], 'bad', 1, 1],
  [['interrupted'], 'bad', 130, 130],
  [['thresholds-missed'], 'bad', 99, 99],
  [['thresholds-missed', 'unfinished'], 'bad', 1, 1],
  [['thread-crash'], 'bad', 0, 99],
  [['thread-crash-on-stop'], 'bad', 0, 99],
  [['exit-on-stop'], 'bad', 0, 99],
  [['exit', 'short-of-cpu'], 'bad', 0, 99],
  [['violation'], 'bad', 0, 0],
  [['race'], 'bad', 0, 0],
  [['hung'], 'bad', 0, 0],
  [['short-of-cpu'], 'attention', 0, 0],
  [['forwarding-changed'], 'good', 0, 0],
]) {
  test(`a run with ${kinds.join(' and ')} gives ${answer.join(', ')}`, () => {
    assert.deepEqual(answerTo(flawed(...kinds)), answer)
  })
}

test('a cluster that did not form is no usable run', () => {
  const [usable] = questionOf(flawed('not-formed')).evidence
  assert.deepEqual([usable.isPresent, usable.isEssential], [false, true])
})

test('only a lone member, and one among scripted peers, needs no probe cycle', () => {
  const unprobed = { ...FLAWLESS, probes: { ...FLAWLESS.probes, sent: 0 } }
  const withNodes = (nodes) => ({ ...unprobed, config: { ...unprobed.config, nodes } })
  const records = [withNodes(1), withNodes(2), { ...unprobed, peers: { samples: [] } }]
  assert.deepEqual(
    records.map((record) => answerTo(record)[0]),
    ['good', 'attention', 'good'],
  )
})

test('--fail-on failure exits with 99 for a ✗, and with 1 for a !', () => {
  const codeOf = (kind) => answerToQuestion(questionOf(flawed(kind)), 'failure')[2]
  assert.deepEqual(
    [
      'hung',
      'violation',
      'false-deaths',
      'exit',
      'interrupted',
      'false-suspicions',
      'instrument-failed',
    ].map(codeOf),
    [99, 99, 99, 99, 130, 1, 1],
  )
})

test('a run shows the absence of false positives only if it lasts as long as their detection', () => {
  // A silent member is suspected after 1 s, and declared dead after 4 s.
  const timers = { settings: { probeIntervalS: 0.5 }, suspicion: { leastS: 3, mostS: 9 } }
  const claimsOf = (name) =>
    [0.9, 1, 3.9, 4].map((durationS) => {
      const implementation = { ...FLAWLESS.implementation, ...timers, name }
      const falsePositives = { suspicions: name === 'swimbench' ? 0 : null, deaths: 0 }
      const { mark, sentence } = decideRun({
        ...FLAWLESS,
        implementation,
        falsePositives,
        durationS,
      })
      return `${mark} ${/false positives|suspected|reported dead/.exec(sentence) ?? '-'}`
    })
  assert.deepEqual(claimsOf('swimbench'), [
    'good -',
    'good suspected',
    'good suspected',
    'good false positives',
  ])
  assert.deepEqual(claimsOf('mine'), ['good -', 'good -', 'good -', 'good reported dead'])
})

test('a member that hangs when told to stop or leave fails a run, unless a fault or the machine may have held it', () => {
  const fault = (kind, endedAtS) => ({
    kind,
    to: ['a'],
    startedAtS: 1,
    endedAtS,
    agreedAtS: endedAtS,
  })
  const isFound = (code, more) => {
    const record = { ...FLAWLESS, warnings: [{ code, message: code, advice: null }], ...more }
    return questionOf(record).findings.includes('hung-on-stop')
  }
  const circumstances = [
    {},
    { faults: [fault('leave', null)] },
    { faults: [fault('crash', null)] },
    { faults: [fault('cut', 2)] },
    { faults: [fault('cut', null)] },
    { outcome: 'interrupted' },
    { cpuDelay: flawed('short-of-cpu').cpuDelay },
    { hosts: [{ lostAtS: 1, members: [] }] },
  ]
  const foundIn = (code) => circumstances.map((more) => Number(isFound(code, more))).join('')
  assert.deepEqual([foundIn('hung-on-stop'), foundIn('hung-on-leave')], ['11110000', '11000000'])
})

test('every probe is said to be answered only if about as many were reported as the interval gives', () => {
  const implementation = { ...FLAWLESS.implementation, settings: { probeIntervalS: 0.1 } }
  const claimsAll = (sent, intended = null) =>
    decideRun({
      ...FLAWLESS,
      implementation,
      durationS: 10.1,
      probes: { ...FLAWLESS.probes, intended, sent },
    }).sentence.includes('every probe')
  // Three members send 300.
  assert.deepEqual(
    [claimsAll(300), claimsAll(275), claimsAll(265), claimsAll(265, 265)],
    [true, true, false, true],
  )
})

test('a run needs a result or a finding, however its report words them', () => {
  const hasResult = (sent, found = []) => {
    const record = {
      ...FLAWLESS,
      rtt: null,
      detection: [],
      faults: [],
      falsePositives: { suspicions: null, deaths: null },
      probes: { ...FLAWLESS.probes, sent, timedOut: 0 },
    }
    return runQuestion(record, found).evidence.at(-1).isPresent
  }
  assert.equal(hasResult(null), false)
  assert.equal(hasResult(1), true)
  assert.equal(hasResult(null, [{ code: 'short-of-cpu' }]), true)
  assert.equal(hasResult(null, [{ code: 'forwarding-changed' }]), false)
})

test('too little time for a false positive is scope, unless a threshold or a fault asks about it', () => {
  const outcomeOf = (more) => {
    const record = { ...FLAWLESS, durationS: 0.01, ...more }
    return [decideRun(record).mark, findingOf(record, 'short-run') !== undefined]
  }
  const thresholds = [{ metric: 'falsePositives.deaths', value: 0, isMet: true }]
  const faults = [{ kind: 'join', to: ['a'], startedAtS: 0, endedAtS: 0, agreedAtS: 0 }]
  assert.deepEqual([{}, { durationS: 60 }, { thresholds }, { faults }].map(outcomeOf), [
    ['good', true],
    ['good', false],
    ['attention', false],
    ['attention', false],
  ])
})

test('a program whose deaths are not read leads with its RTT, and any finding still denies the ✓', () => {
  const unread = {
    implementation: { ...FLAWLESS.implementation, name: 'mine', unreported: ['joins', 'deaths'] },
    falsePositives: { suspicions: null, deaths: null },
  }
  const { mark, sentence } = decideRun({ ...FLAWLESS, ...unread })
  assert.equal(mark, 'good')
  assert.ok(sentence.split(';')[0].includes(formatDuration(FLAWLESS.rtt.p50)), sentence)
  assert.doesNotMatch(sentence, /false|healthy/)
  assert.deepEqual(
    ['exit', 'instrument-failed', 'no-packets'].map(
      (kind) => decideRun({ ...flawed(kind), ...unread }).mark,
    ),
    ['bad', 'attention', 'attention'],
  )
})
