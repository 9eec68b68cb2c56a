import assert from 'node:assert/strict'
import { test } from 'node:test'
import { randomHex, sample } from '../../../agent/protocol/random-choice.ts'

const sequence =
  (...values: number[]) =>
  () =>
    values.shift() ?? assert.fail('too many draws')

test('a sample draws uniformly from the items that are left', () => {
  const items = ['a', 'b', 'c', 'd']
  assert.deepEqual(sample(items, 2, sequence(0.5, 0.34)), ['c', 'a'])
  assert.deepEqual(sample(items, 9, sequence(0.99, 0.99, 0.99, 0.99)), ['d', 'a', 'b', 'c'])
  assert.deepEqual(items, ['a', 'b', 'c', 'd'])
})

test('random digits have the requested length, and are never all zero', () => {
  assert.equal(randomHex(16, sequence(0.5, 255.5 / 2 ** 32)), '80000000000000ff')
  assert.equal(randomHex(4, sequence(0.75)), 'c000')
  assert.equal(randomHex(16, sequence(0, 0)), '0000000000000001')
})
