import assert from 'node:assert/strict'
import { test } from 'node:test'
import { namesInMap } from '../../../../harness/profiles/symbols/perf-map.ts'

test('an address that V8 has reused has the name of the latest function', () => {
  const nameAt = namesInMap(
    '1000 100 JS:~migrate a.js:1\n1100 80 JS:~kept\n1040 40 JS:*audit b.js:2\n',
  )
  assert.deepEqual([0x1050, 0x1100, 0x1180].map(nameAt), [
    'JS:*audit b.js:2',
    'JS:~kept',
    undefined,
  ])
})
