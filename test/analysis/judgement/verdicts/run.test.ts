import assert from 'node:assert/strict'
import { test } from 'node:test'
import { decide } from '../../../../analysis/judgement/verdicts/decide.ts'
import { runQuestion } from '../../../../analysis/judgement/verdicts/run.ts'
import { FLAWLESS, flawed } from '../../../support/flawed-runs.ts'

function answerTo(record) {
  const { headline, exitCodeUnder } = decide(runQuestion(record))
  return [headline.tone, exitCodeUnder([]), exitCodeUnder(['exit'])]
}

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
