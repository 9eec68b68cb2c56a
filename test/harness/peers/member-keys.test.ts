import assert from 'node:assert/strict'
import { test } from 'node:test'
import { keysIn } from '../../../harness/peers/member-keys.ts'

test('a key is found in a flag, a file or a variable, in each usual form', () => {
  for (const size of [16, 24, 32]) {
    const key = Buffer.alloc(size, 'k?>~')
    const base64 = key.toString('base64')
    for (const text of [
      `-encrypt=${base64}`,
      `{"keys":["${base64}"]}`,
      `key: ${key.toString('hex')}`,
      `${key}`,
    ]) {
      assert.ok(keysIn([text]).includes(base64), text)
    }
  }
  assert.deepEqual(keysIn(['--bind', '10.77.0.1:9000']), [])
})
