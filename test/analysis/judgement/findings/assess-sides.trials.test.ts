import assert from 'node:assert/strict'
import { test } from 'node:test'
import { findingsOfTrials } from '../../../../analysis/judgement/findings/assess-sides.ts'

test('dropped members are a flaw only in several trials of the candidate alone', () => {
  const flawsIn = (...sides) =>
    findingsOfTrials(sides.map((side) => ({ side, dropped: 'x' }))).length
  const both = ['candidate', 'candidate']
  assert.deepEqual([flawsIn(...both), flawsIn('candidate'), flawsIn(...both, 'base')], [1, 0, 0])
})

test('dropped members in only half of the trials are no flaw', () => {
  const flawsIn = (...dropped) =>
    findingsOfTrials(dropped.map((one) => ({ side: 'candidate', dropped: one }))).length
  const [hit, spared] = ['x', undefined]
  assert.deepEqual([flawsIn(hit, hit, spared, spared), flawsIn(hit, hit, hit, spared)], [0, 1])
})
