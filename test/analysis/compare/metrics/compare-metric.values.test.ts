import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  effectOf,
  pairUp,
  spreadOf,
  valueReader,
} from '../../../../analysis/compare/metrics/compare-metric.ts'
import {
  compareSides,
  countsForVerdict,
} from '../../../../analysis/compare/metrics/compare-sides.ts'
import { meanOnScale, scaleTransformOf } from '../../../../analysis/metrics/scale.ts'

const OPTIONS = { margin: 0.05, primary: [], normalizeBy: 'none', design: 'interleaved', seed: 1 }
const side = (id: string, values: (number | null)[], more = {}) => ({
  label: '',
  runs: values.map((value, at) => ({ block: at + 1, values: { [id]: value }, ...more })),
})
const effect = (id: string, base: object, candidate: object, quantity = {}, options = {}) =>
  effectOf(
    { id, marginAbsolute: 1, ...quantity } as never,
    base as never,
    candidate as never,
    {
      ...OPTIONS,
      ...options,
    } as never,
  )

test('runs are paired by block, in the order of the blocks', () => {
  const runs = (...blocks: (number | undefined)[]) => blocks.map((block) => ({ block })) as never
  const { pairs, unpaired } = pairUp(runs(3, 1, 2, undefined), runs(1, 3, 4, undefined))
  assert.deepEqual(
    [pairs, unpaired].map((list) => list.map(({ block }) => block)),
    [
      [1, 3],
      [2, undefined, 4, undefined],
    ],
  )
})

test('a block without a finite value on both sides enters neither the change nor the levels', () => {
  const sides = [side('a', [1, null, 50, 60]), side('a', [3, 70, null, Infinity])] as const
  const { blocks, levels } = effect('a', ...sides)
  assert.deepEqual([blocks, levels], [[{ block: 1, change: 2 }], { base: 1, candidate: 3 }])
  const unpaired = effect('a', ...sides, {}, { design: 'recorded' })
  assert.deepEqual([unpaired.blocks, unpaired.levels], [[], { base: 37, candidate: 36.5 }])
})

test('only the blocks of RTT metrics have weights', () => {
  const weights = ['rtt.p50', 'cpu'].map((id) => {
    const runs = side(id, [1], { rttError: 0.01 })
    return effect(id, runs, runs).blocks[0]?.weight
  })
  assert.deepEqual(weights, [1, undefined])
})

test('a spread has the median and both extremes, or nulls', () => {
  assert.deepEqual(spreadOf([2, 9, 1]), { runs: 3, median: 2, low: 1, high: 9, values: [2, 9, 1] })
  assert.deepEqual(spreadOf([]), { runs: 0, median: null, low: null, high: null, values: [] })
})

test('a value is normalized only by a positive baseline RTT, and only in that unit', () => {
  const read = (unit: 'bare-rtts' | 'seconds', bareRttP50S: number | null) =>
    valueReader('rtt.p50', unit)({ values: { 'rtt.p50': 3 }, bareRttP50S } as never)
  assert.deepEqual(
    [read('bare-rtts', 0.5), read('bare-rtts', 0), read('bare-rtts', null), read('seconds', 0.5)],
    [6, null, null, 3],
  )
})

test('a value that is not positive makes the margin a share of the median of the base', () => {
  const ruler = (base: number[], candidate: number[]) =>
    scaleTransformOf({ marginAbsolute: null }, base, candidate, 0.25)
  assert.deepEqual(
    [ruler([0.5], [1]), ruler([8], [0]), ruler([-8], [1]), ruler([], [0])].map(
      ({ scale, marginOnScale }) => [scale, marginOnScale],
    ),
    [
      ['ratio', Math.log1p(0.25)],
      ['difference', 2],
      ['difference', 2],
      ['difference', 0],
    ],
  )
  assert.equal(meanOnScale([], ruler([1], [1])), null)
})

test('an open bounded metric counts only if its whole interval is worse and its change reaches the margin', () => {
  const open = { role: 'primary', metric: 'a', verdict: 'inconclusive', better: 'lower' }
  const counts = (change: number, interval: number[] | null, more = {}) =>
    countsForVerdict(
      { ...open, margin: 0.5, change, interval, ...more } as never,
      { bounded: ['a'] } as never,
    )
  const counted = [
    counts(0.5, [0.1, 1]),
    counts(-0.5, [-1, -0.1], { better: 'higher' }),
    counts(0, null, { metric: 'b' }),
    counts(0, null, { verdict: 'equivalent' }),
  ]
  const ignored = [
    counts(0.4, [0.1, 1]),
    counts(-0.4, [-1, -0.1], { better: 'higher' }),
    counts(0.5, [0, 1]),
    counts(0.5, null),
    counts(0.5, [0.1, 1], { role: 'exploratory' }),
  ]
  assert.deepEqual([counted, ignored], [Array(4).fill(true), Array(5).fill(false)])
})

test('a metric without a complete block says which values it lacks', () => {
  const reasonFor = (base: (number | null)[], candidate: (number | null)[]) => {
    const sides = [base, candidate].map((values) => side('a', values, { circumstances: {} }))
    const [{ reason, test }] = compareSides(sides[0], sides[1], OPTIONS).metrics
    assert.equal(test, 'sign-flip')
    return reason
  }
  assert.match(reasonFor([null], [1]), /any base run/)
  assert.match(reasonFor([1], [null]), /any candidate run/)
  assert.match(reasonFor([1, null], [null, 1]), /no block/)
})

test('a count that is zero on one side only keeps the interval of its differences', () => {
  const sides = [side('a', Array(8).fill(0)), side('a', Array(8).fill(3))] as const
  assert.deepEqual(effect('a', ...sides).effect?.interval, [3, 3])
})
