/** Seeded sequences are reproducible, distinct and uniform. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { seededRandom } from '../../../agent/runtime/random.ts'

const draw = (random: () => number, count: number) => Array.from({ length: count }, random)

describe('a seeded sequence', () => {
  test('is the same on every machine', () => {
    const first = draw(seededRandom(42, 0), 3).map((value) => Math.floor(value * 2 ** 32))
    assert.deepEqual(first, [746589288, 3701515103, 575808428])
  })

  test('stays within [0, 1) and repeats for its seed and index', async () => {
    await fc.assert(
      fc.property(fc.maxSafeNat(), fc.nat(1000), (seed, index) => {
        const values = draw(seededRandom(seed, index), 50)
        assert.ok(values.every((value) => 0 <= value && value < 1))
        assert.deepEqual(draw(seededRandom(seed, index), 50), values)
      }),
    )
  })

  test('differs from that of every neighbouring seed and agent', () => {
    const firsts = new Set<number>()
    for (let seed = 0; seed < 50; seed++) {
      for (let index = 0; index < 50; index++) firsts.add(seededRandom(seed, index)())
    }
    assert.equal(firsts.size, 2500)
    assert.notEqual(seededRandom(1, 0)(), seededRandom(1 + 2 ** 32, 0)())
  })

  test('is uniform: 160,000 draws in 16 buckets pass a chi-squared test', () => {
    const random = seededRandom(7, 3)
    const buckets = new Array<number>(16).fill(0)
    for (let draws = 0; draws < 160_000; draws++) {
      const bucket = Math.floor(random() * 16)
      buckets[bucket] = (buckets[bucket] ?? 0) + 1
    }
    const chiSquare = buckets.reduce((sum, count) => sum + (count - 10_000) ** 2 / 10_000, 0)
    // 15 degrees of freedom: beyond 37.7 once in a thousand seeds; this seed is fixed.
    assert.ok(chiSquare < 37.7, `chi-square ${chiSquare}`)
  })
})
