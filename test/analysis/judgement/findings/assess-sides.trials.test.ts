import assert from 'node:assert/strict'
import { test } from 'node:test'
import { findingsOfTrials } from '../../../../analysis/judgement/findings/assess-sides.ts'

test('dropped members are a flaw only in several trials of the candidate alone', () => {
  const flawsIn = (...sides) =>
    findingsOfTrials(sides.map((side, index) => ({ side, name: `${index}`, dropped: 'x' }))).length
  const both = ['candidate', 'candidate']
  assert.deepEqual([flawsIn(...both), flawsIn('candidate'), flawsIn(...both, 'base')], [1, 0, 0])
})

test('the two clusters of one trial count once', () => {
  const flawsIn = (...names) =>
    findingsOfTrials(names.map((name) => ({ side: 'candidate', name, dropped: 'x' }))).length
  assert.deepEqual([flawsIn('a-2', 'a-2-memory'), flawsIn('a-1-memory', 'a-2-memory')], [0, 1])
})
