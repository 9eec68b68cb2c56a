import assert from 'node:assert/strict'
import { test } from 'node:test'
import { differences, refuseChanges, storable } from '../../../harness/experiment/storage.ts'

test('credentials are masked in nested keys and strings, and other values are kept', () => {
  const command = 'member --token=hunter2hunter2'
  const stored = storable({ programs: { [command]: [command] }, kept: [1, null, false] })
  assert.doesNotMatch(JSON.stringify(stored), /hunter2/)
  assert.deepEqual(stored.kept, [1, null, false])
})

test('an absent option equals false and an empty object, but no other value', () => {
  assert.deepEqual(differences({ a: false, b: {} }, { c: false, d: {} }), [])
  assert.deepEqual(differences({ a: [1, 2], b: { c: 1 } }, { a: [1, 3], b: 1, d: true, e: 0 }), [
    'a: [1,2], now [1,3]',
    'b: {"c":1}, now 1',
    'd: none, now true',
    'e: none, now 0',
  ])
})

test('a refusal to resume names each change once', () => {
  assert.throws(() => refuseChanges('id', ['a', 'b', 'a']), { message: /: a; b$/, exitCode: 2 })
})
