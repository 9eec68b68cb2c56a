import assert from 'node:assert/strict'
import { test } from 'node:test'
import { findingsOfTrials } from '../../../../analysis/judgement/findings/assess-sides.ts'

test('dropped members are a flaw only in several trials of the candidate alone', () => {
  const flawsIn = (...sides) =>
    findingsOfTrials(sides.map((side) => ({ side, dropped: 'x' }))).length
  const both = ['candidate', 'candidate']
  assert.deepEqual([flawsIn(...both), flawsIn('candidate'), flawsIn(...both, 'base')], [1, 0, 0])
})
