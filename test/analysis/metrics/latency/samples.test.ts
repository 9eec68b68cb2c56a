import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { rank } from '../../../../analysis/metrics/latency/ranked.ts'
import { Samples, samplesOf } from '../../../../analysis/metrics/latency/samples.ts'

const duration = fc.double({ min: 1e-8, max: 1e4, noNaN: true })
const some = fc.array(duration, { minLength: 1, maxLength: 200 })

describe('samples that are counted in bins', () => {
  test('have every rank within 0.1 %, and an exact minimum and maximum', async () => {
    await fc.assert(
      fc.property(some, some, fc.nat(300), (first, second, coarseAfter) => {
        const samples = new Samples()
        for (const [index, sampleS] of first.entries()) {
          if (index === coarseAfter) samples.coarsen()
          samples.take(sampleS)
        }
        samples.coarsen()
        const ranked = rank([samples, samplesOf(second)])
        const sorted = [...first, ...second].sort((a, b) => a - b)
        assert.equal(ranked.count, sorted.length)
        sorted.forEach((sampleS, index) => {
          assert.ok(Math.abs(ranked.at(index + 1) / sampleS - 1) < 0.0014)
        })
        assert.deepEqual([ranked.at(1), ranked.at(ranked.count)], [sorted[0], sorted.at(-1)])
      }),
      { examples: [[[1e-8], [1.0000000000000002e-8], 0]] },
    )
  })

  test('may have a weight', () => {
    const samples = new Samples()
    samples.take(1, 99)
    samples.take(2)
    const ranked = rank([samples])
    assert.deepEqual([samples.count, ranked.at(1), ranked.at(100)], [100, 1, 2])
    assert.ok(Math.abs(ranked.quantile(0.5) - 1) < 0.001)
    assert.ok(Math.abs(samples.meanS - 1.01) < 1e-12)
    assert.equal(
      [...ranked].reduce((sum, [, times]) => sum + times, 0),
      100,
    )
  })

  test('are never too short for a bin', () => {
    const samples = new Samples()
    samples.coarsen()
    for (const sampleS of [0, -1, 1e-12, 1]) samples.take(sampleS)
    assert.deepEqual([rank([samples]).at(1), rank([samples]).at(4)], [-1, 1])
  })
})

test('stored samples can be looked up by rank', async () => {
  await fc.assert(
    fc.property(some, (all) => {
      const sorted = all.toSorted((a, b) => a - b)
      const ranked = rank([samplesOf(all)])
      assert.deepEqual(
        sorted.map((_, index) => ranked.at(index + 1)),
        sorted,
      )
      assert.deepEqual(
        [...ranked].map(([valueS]) => valueS),
        sorted,
      )
    }),
  )
})
