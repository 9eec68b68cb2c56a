import assert from 'node:assert/strict'
import { test } from 'node:test'
import { compareKeys, type SortKey } from '../../../analysis/browser/sort-keys.ts'

const sorted = (keys: readonly SortKey[], isDescending: boolean) =>
  keys.toSorted((a, b) => compareKeys(a, b, isDescending))

test('cells sort by value, and cells without a measurement stay at the end', () => {
  const keys = [9, '–', 100, -1]
  assert.deepEqual(sorted(keys, true), [100, 9, -1, '–'])
  assert.deepEqual(sorted(keys, false), [-1, 9, 100, '–'])
})

test('cells without a value sort by their text', () => {
  assert.deepEqual(sorted(['send', 'epoll_wait', 'recv'], false), ['epoll_wait', 'recv', 'send'])
  assert.deepEqual(sorted(['send', 'epoll_wait', 'recv'], true), ['send', 'recv', 'epoll_wait'])
})
