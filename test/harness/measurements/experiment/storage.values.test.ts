import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  differences,
  pinConditions,
  refuseChanges,
  storable,
} from '../../../../harness/measurements/experiment/storage.ts'
import { mockContext } from '../../../support/mock-executor.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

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

test('changed settings are refused, unless the experiment restarts', async () => {
  await using folder = await temporaryFolder()
  const { observer, notes } = mockContext()
  const pin = (nodes: number, isRestart = false) =>
    pinConditions(folder.path, { programs: {}, settings: { nodes }, isRestart }, { observer })
  await pin(4)
  await assert.rejects(pin(5), /nodes: 4, now 5/)
  await pin(5, true)
  await assert.rejects(pin(4), /nodes: 5, now 4/)
  assert.deepEqual(notes, [])
})
