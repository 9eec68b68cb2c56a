import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BroadcastQueue } from '../../../../harness/peers/script/broadcast-queue.ts'

function queueOf(sizes: Record<string, number>) {
  const queue = new BroadcastQueue()
  const add = (key: string, sizeBytes: number) => queue.add({ key, bytes: [] }, sizeBytes)
  for (const [key, sizeBytes] of Object.entries(sizes)) add(key, sizeBytes)
  const take = (roomBytes: number) =>
    queue
      .take(roomBytes, 2)
      .broadcasts.map(({ key }) => key)
      .join('')
  return { queue, add, take }
}

test("the order is memberlist's: the least transmitted, then the largest, then the newest", () => {
  const { take } = queueOf({ a: 10, b: 20, c: 10, d: 20 })
  assert.deepEqual([take(20), take(40), take(60), take(60), take(60)], ['d', 'bca', 'dbca', '', ''])
})

test('a broadcast that does not fit lets a smaller one pass, also from a later round', () => {
  const { add, take } = queueOf({ a: 5 })
  take(5)
  add('b', 30)
  add('c', 30)
  assert.equal(take(40), 'ca')
})

test('a broadcast replaces the one with its key, and starts its transmissions anew', () => {
  const { queue, add, take } = queueOf({ a: 10, b: 10 })
  take(20)
  add('a', 15)
  assert.deepEqual([queue.length, queue.unsent, queue.dueBytes(2), take(99)], [2, 1, 40, 'ab'])
})
