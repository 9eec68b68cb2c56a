import assert from 'node:assert/strict'
import { test } from 'node:test'
import { UserError } from '../../../../harness/machine/errors.ts'
import { Parts } from '../../../../harness/run/recording/parts.ts'

test('a part that fails is missing, and the rest is there', async () => {
  const parts = new Parts()
  const fail = () => {
    throw new Error('no such file')
  }
  assert.equal(
    parts.workOut('one', 0, () => 1),
    1,
  )
  assert.equal(parts.workOut('two', 0, fail), 0)
  assert.deepEqual(await parts.make('three', [], async () => fail()), [])
  assert.deepEqual(
    parts.missing.map(({ message }) => message),
    ['two could not be produced: no such file', 'three could not be produced: no such file'],
  )
})

test('what a person has to do something about is an error all the same', async () => {
  const full = async () => {
    throw new UserError('the disk is full')
  }
  await assert.rejects(new Parts().make('the report', undefined, full), /the disk is full/)
})
