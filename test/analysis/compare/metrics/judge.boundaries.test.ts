import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import {
  compareSides,
  countsForVerdict,
} from '../../../../analysis/compare/metrics/compare-sides.ts'
import { judge, noiseFloors, optionsProblem } from '../../../../analysis/compare/metrics/judge.ts'
import { sequentialDesign } from '../../../../analysis/compare/metrics/sequential.ts'
import { threshold, times } from '../../../support/thresholds.ts'

const BAR = { better: 'lower', margin: 5, alpha: 0.05, tests: 1 } as const
const [OPEN, WORSE, BETTER, SAME] = ['inconclusive', 'regression', 'improvement', 'equivalent']
const effect = (more: object) =>
  ({ count: 6, test: 'sign-flip', reachOf: (blocks) => 100 / blocks, ...more }) as never

describe('the verdict at a margin of 5', () => {
  for (const [estimate, low, high, p, verdict, mirrored] of [
    [5, 0.1, 9, 0.05, WORSE, BETTER],
    [4.9, 0.1, 9, 0.05, OPEN, OPEN],
    [5, 0, 9, 0.05, OPEN, OPEN],
    [5, 0.1, 9, 0.051, OPEN, OPEN],
    [9, 8, 10, null, OPEN, OPEN],
    [0, -5, 5, 1, SAME, SAME],
    [3, 2, 4, 0.001, SAME, SAME],
    [0, -5, 5.1, 1, OPEN, OPEN],
  ] as const) {
    test(`of ${estimate} in [${low}, ${high}] with p = ${p} is ${verdict}`, () => {
      const [rise, fall] = [
        effect({ estimate, interval: [low, high] }),
        effect({ estimate: -estimate, interval: [-high, -low] }),
      ]
      const higher = { ...BAR, better: 'higher' } as const
      assert.deepEqual(
        [
          judge(rise, p, BAR),
          judge(fall, p, BAR),
          judge(rise, p, higher),
          judge(fall, p, higher),
        ].map(({ verdict }) => verdict),
        [verdict, mirrored, mirrored, verdict],
      )
    })
  }

  test('gives a different reason for each way of being inconclusive', () => {
    const reason = (estimate: number, low: number, p: number) =>
      judge(effect({ estimate, interval: [low, 9] }), p, BAR).reason ?? ''
    assert.match(reason(4, -1, 0.01), /zero/)
    assert.match(reason(4, 1, 0.01), /smaller than the margin/)
    assert.match(reason(6, 1, 0.5), /not significant/)
  })
})

describe('the advice on the number of blocks', () => {
  const blocks = (more: object, tests = 1) =>
    judge(effect({ estimate: 0, interval: [-99, 99], ...more }), 1, { ...BAR, tests })
      .blocksToDecide

  threshold(
    'is the fewest that bring the interval inside the margin or off zero',
    (estimate) => blocks({ estimate }),
    {
      0: 20,
      '-3': 50,
      4.875: 800,
      4.9375: null,
      5: 20,
      '-10': 10,
      50: 7,
    },
  )
  threshold(
    'needs six blocks, and asks for more than there are',
    (count) => blocks({ count, estimate: 50 }),
    {
      5: null,
      6: 7,
      9: 10,
    },
  )

  test('lets a sign-flip test of a change reach the level that six metrics share', () => {
    assert.equal(blocks({ count: 6, estimate: 50 }, 6), 8)
    assert.equal(blocks({ count: 6, estimate: 50, test: 'welch' }, 6), 7)
    assert.equal(blocks({ count: 6, reachOf: () => 0 }, 6), 7)
  })
})

test('a bounded metric holds up the verdict only if it appears worse by the margin', () => {
  const counts = (change: number, interval: number[] | null, more = {}, bounded = ['rtt.p99']) => {
    const metric = { role: 'primary', metric: 'rtt.p99', verdict: OPEN, better: 'lower', margin: 5 }
    return countsForVerdict({ ...metric, change, interval, ...more } as never, { bounded } as never)
  }
  assert.deepEqual(
    [counts(5, [1, 9]), counts(-5, [-9, -1], { better: 'higher' }), counts(0, [-9, 9], {}, [])],
    [true, true, true],
  )
  assert.equal(counts(0, [-1, 1], { verdict: SAME }), true)
  assert.deepEqual(
    [counts(4.9, [1, 9]), counts(5, [0, 9]), counts(5, null), counts(-5, [-9, -1])],
    [false, false, false, false],
  )
})

const OPTIONS = { margin: 0.05, normalizeBy: 'none', design: 'interleaved', seed: 1 } as const

test('the worst verdict is a regression, then inconclusive, then an improvement', () => {
  const factors = { [WORSE]: [2, 2.1], [OPEN]: [0.5, 2], [BETTER]: [0.5, 0.51], [SAME]: [1, 1.001] }
  const side = (value: (pair: number[], block: number) => number) => ({
    label: 'side',
    runs: times(8, (block) => ({
      id: `${block}`,
      block,
      startedAt: null,
      bareRttP50S: null,
      values: Object.fromEntries(
        Object.entries(factors).map(([id, pair]) => [id, value(pair, block)]),
      ),
    })),
  })
  const [base, candidate] = [side(() => 1), side((pair, block) => pair[block % 2])]
  const order = Object.keys(factors)
  for (const [at, verdict] of order.entries()) {
    const primary = order.slice(at, at + 2).reverse()
    assert.equal(compareSides(base, candidate, { ...OPTIONS, primary }).verdict, verdict)
  }
  const { metrics } = compareSides(base, candidate, { ...OPTIONS, primary: [WORSE, BETTER] })
  assert.deepEqual(
    metrics.slice(0, 2).map(({ p, pAdjusted, q }) => [p, pAdjusted, q]),
    Array(2).fill([2 / 256, 4 / 256, null]),
  )
})

test('a noise floor needs six runs on each side of a ratio metric, and covers the farther end', () => {
  const floor = (more: object) => {
    const metric = {
      metric: 'm',
      scale: 'ratio',
      interval: [-0.5, 0.25],
      test: 'welch',
      blocks: [],
    }
    const sides = { base: { runs: 6 }, candidate: { runs: 9 } }
    return noiseFloors({ metrics: [{ ...metric, ...sides, ...more }] } as never).get('m')
  }
  assert.deepEqual(
    [{}, { base: { runs: 5 } }, { scale: 'difference' }, { interval: null }].map(floor),
    [1, undefined, undefined, undefined],
  )
})

test('options may have three primary metrics and a margin at the noise floor, but no infinite margin', () => {
  const options = { ...OPTIONS, primary: ['rtt.p50', 'rtt.p90', 'rtt.p99'] }
  assert.equal(optionsProblem({ ...options, noiseFloor: 0.05 }), undefined)
  assert.match(optionsProblem({ ...options, margin: Number.POSITIVE_INFINITY }) ?? '', /margin/)
})

test('the level of a look is the same in every comparison with the same plan', () => {
  assert.deepEqual(sequentialDesign(8), { looks: [8], alpha: 0.05 })
  assert.deepEqual(sequentialDesign(12), { looks: [8, 10, 12], alpha: 0.0248 })
})
