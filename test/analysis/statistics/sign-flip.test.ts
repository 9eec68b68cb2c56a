import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { leastSignFlipP, signFlipTest } from '../../../analysis/statistics/sign-flip.ts'

/** Darwin's cross- and self-fertilized maize, height differences in eighths of an inch (Fisher 1935, §21). */
const MAIZE = [49, -67, 8, 16, 6, 23, 28, 41, 14, 29, 56, 24, 75, 60, -48]

const differences = fc.array(fc.integer({ min: -9, max: 9 }), { minLength: 1, maxLength: 9 })

/** The p-value by brute-force enumeration of the sign assignments. */
function naive(values: readonly number[]): number {
  const ways = 2 ** values.length
  const observed = Math.abs(values.reduce((sum, value) => sum + value, 0))
  let extreme = 0
  for (let way = 0; way < ways; way += 1) {
    const sum = values.reduce((total, value, bit) => total + ((way >> bit) & 1 ? value : -value), 0)
    if (Math.abs(sum) >= observed) extreme += 1
  }
  return extreme / ways
}

describe('the sign-flip test', () => {
  test("finds the 863 of 32,768 ways that Fisher counted for Darwin's maize, in either direction", () => {
    assert.deepEqual(signFlipTest(MAIZE, 1), { p: (2 * 863) / 32_768, sampled: false })
  })

  test('agrees with brute-force enumeration', async () => {
    await fc.assert(
      fc.property(differences, (values) => {
        assert.ok(Math.abs((signFlipTest(values, 1)?.p ?? 0) - naive(values)) < 1e-12)
      }),
    )
  })

  test('does not care which side is called the base', async () => {
    await fc.assert(
      fc.property(differences, (values) => {
        const mirrored = values.map((value) => -value)
        assert.deepEqual(signFlipTest(values, 1), signFlipTest(mirrored, 1))
      }),
    )
  })

  test('gives the smallest possible p if all differences have the same sign', () => {
    assert.equal(signFlipTest([3, 1, 2, 5, 4, 1], 1)?.p, 2 / 64)
    assert.equal(leastSignFlipP(6), 2 / 64)
  })

  test('samples the assignments for more than sixteen differences, reports that, and is close to the exact p', () => {
    const many = [...MAIZE, 12, -9]
    const sampled = signFlipTest(many, 1)
    assert.equal(sampled?.sampled, true)
    assert.ok(Math.abs((sampled?.p ?? 0) - naive(many)) < 0.01)
    assert.deepEqual(signFlipTest(many, 1), sampled)
  })

  test('never returns a p of zero', () => {
    const p = signFlipTest(new Array<number>(60).fill(1), 1)?.p ?? 0
    assert.ok(p > 0 && p < 0.001)
  })

  test('is undefined without differences, and finds no difference between equal builds', () => {
    assert.equal(signFlipTest([], 1), undefined)
    assert.equal(signFlipTest([0, 0, 0], 1)?.p, 1)
  })
})
