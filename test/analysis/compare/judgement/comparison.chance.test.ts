import assert from 'node:assert/strict'
import { test } from 'node:test'
import { findingsOfValues } from '../../../../analysis/compare/judgement/comparison.ts'

test('a regression between two runs of one program is a chance difference', () => {
  const codesOf = (isSelf) =>
    findingsOfValues({ isSelf, warnings: [], changes: [{ verdict: 'regression' }] }).map(
      ({ code }) => code,
    )
  assert.deepEqual([codesOf(true), codesOf(false)], [['chance-difference'], []])
})
