import assert from 'node:assert/strict'
import { test } from 'node:test'
import { standingFindings } from '../../../../analysis/judgement/findings/use-of-run.ts'
import { runQuestion } from '../../../../analysis/judgement/verdicts/run.ts'
import { answerTo as answerToQuestion } from '../../../support/answers.ts'
import { FLAWLESS, flawed } from '../../../support/flawed-runs.ts'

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
