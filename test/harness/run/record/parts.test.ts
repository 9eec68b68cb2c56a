import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Parts } from '../../../../harness/run/record/parts.ts'

test('a part that fails is missing, and the rest is there', () => {
  const parts = new Parts()
  const fail = () => {
    throw new Error('no such file')
  }
  assert.equal(
    parts.compute('one', 0, () => 1),
    1,
  )
  assert.equal(parts.compute('two', 0, fail), 0)
  assert.deepEqual(
    parts.missing.map(({ message }) => message),
    ['two could not be produced: no such file'],
  )
})
