import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { KeyedOrder } from '../../../agent/protocol/keyed-order.ts'
import { seededRandom } from '../../../agent/runtime/random.ts'

test('every number comes once a round', async () => {
  await fc.assert(
    fc.property(fc.nat(), fc.integer({ min: 1, max: 300 }), (seed, size) => {
      const order = new KeyedOrder(size, seededRandom(seed, 0))
      for (let round = 0; round < 3; round++) {
        const numbers = Array.from({ length: size }, () => order.next())
        assert.deepEqual(
          numbers.toSorted((a, b) => a - b),
          numbers.map((_, at) => at),
        )
        assert.equal(order.left, 0)
      }
    }),
  )
})

test('each number is as likely as any other at each turn, and after each other', () => {
  const [size, rounds] = [5, 4000]
  const order = new KeyedOrder(size, seededRandom(1, 0))
  const [places, pairs] = [new Map<string, number>(), new Map<string, number>()]
  for (let round = 0; round < rounds; round++) {
    let before = -1
    for (let turn = 0; turn < size; turn++) {
      const number = order.next()
      const [place, pair] = [`${number} at ${turn}`, `${before} ${number}`]
      places.set(place, (places.get(place) ?? 0) + 1)
      if (before >= 0) pairs.set(pair, (pairs.get(pair) ?? 0) + 1)
      before = number
    }
  }
  assert.equal(places.size, size * size)
  assert.equal(pairs.size, size * (size - 1))
  // Each is expected 800 times, with a standard deviation below 30.
  for (const [what, count] of [...places, ...pairs]) {
    assert.ok(Math.abs(count - rounds / size) < 150, `${what}: ${count}`)
  }
})
