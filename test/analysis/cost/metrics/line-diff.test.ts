import assert from 'node:assert/strict'
import { test } from 'node:test'
import { hunksOf } from '../../../../analysis/cost/metrics/line-diff.ts'

test('hunks have the removed and the added lines between the common ones', () => {
  assert.deepEqual(hunksOf([...'abcdef'], [...'axcdfg']), [
    { at: 1, removed: [1], added: [1] },
    { at: 4, removed: [4], added: [] },
    { at: 5, removed: [], added: [5] },
  ])
  assert.deepEqual(hunksOf([...'aa'], [...'aa']), [])
  assert.deepEqual(hunksOf([], [...'ab']), [{ at: 0, removed: [], added: [0, 1] }])
})

test('distant changes in a long list stay apart', () => {
  const around = (line) => ['same', line, ...Array(3000).fill('x'), line, 'same']
  const sizes = hunksOf(around('a'), around('b')).map((one) => [
    one.removed.length,
    one.added.length,
  ])
  assert.deepEqual(sizes, [
    [1, 1],
    [1, 1],
  ])
})
