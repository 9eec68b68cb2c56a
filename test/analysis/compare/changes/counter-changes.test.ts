import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { seededRandom } from '../../../../agent/runtime/random.ts'
import { counterChanges } from '../../../../analysis/compare/changes/counter-changes.ts'
import type { Side } from '../../../../analysis/records/comparison.ts'
import type { Counters } from '../../../../analysis/records/counters.ts'

type Counted = (block: number) => Partial<Counters>

function changes(base: Counted, candidate: Counted, { blocks = 8, design = 'interleaved' } = {}) {
  const side = (of: Counted): Side => ({
    label: '',
    runs: Array.from({ length: blocks }, (_, block) => ({
      ...{ id: '', values: {}, startedAt: null, bareRttP50S: null, block },
      counters: { values: [], gauges: [], ...of(block) },
    })),
  })
  return counterChanges(side(base), side(candidate), { margin: 0.05, design } as never)
}

const counter = (total: number, { cycles = 1, updates = 0 } = {}) => ({
  values: [
    {
      name: 'n',
      total,
      perSecond: total,
      perCycle: total / cycles,
      perUpdate: updates ? total / updates : null,
    },
  ],
})
const gauge = (mean: number) => ({ gauges: [{ name: 'g', mean, max: mean }] })

describe('changes in counters', () => {
  test('are per update under load, and otherwise per cycle', () => {
    const change = { kind: 'counter', name: 'n', unit: 'count' }
    assert.partialDeepStrictEqual(
      changes(
        () => counter(1000, { updates: 10 }),
        () => counter(1020, { updates: 10 }),
      ),
      [{ ...change, base: 100, candidate: 102, per: 'update', verdict: 'regression' }],
    )
    assert.deepEqual(
      changes(
        () => counter(8, { cycles: 2 }),
        () => counter(0, { cycles: 2 }),
      ),
      [
        {
          ...change,
          base: 4,
          candidate: 0,
          interval: [-4, -4],
          per: 'cycle',
          verdict: 'improvement',
        },
      ],
    )
  })

  test('start at a fifth of the margin, at twice the margin for a gauge, and at four times that for recorded runs', () => {
    for (const [of, least, design] of [
      [counter, 1, 'interleaved'],
      [gauge, 10, 'interleaved'],
      [counter, 4, 'recorded'],
    ] as const) {
      const found = [0.9, 1.1].map(
        (share) =>
          changes(
            () => of(100),
            () => of(100 + share * least),
            { design },
          ).length,
      )
      assert.deepEqual(found, [0, 1], `${least} %`)
    }
  })

  test('are found despite a spread that both sides of a block share', () => {
    assert.equal(
      changes(
        (block) => counter(100 + 30 * block),
        (block) => counter(1.03 * (100 + 30 * block)),
      ).length,
      1,
    )
  })

  test('have the t interval of their difference', () => {
    const [{ interval }] = changes(
      () => counter(100),
      (block) => counter(block % 2 ? 190 : 210),
    )
    // The differences have a standard error of 10 / √7, and t is 2.365.
    assert.deepEqual(
      interval.map((end) => end.toFixed(1)),
      ['91.1', '108.9'],
    )
  })

  test('need six blocks, both sides, and more than another cycle count', () => {
    assert.deepEqual(
      changes(
        () => counter(1),
        () => counter(9),
        { blocks: 5 },
      ),
      [],
    )
    assert.deepEqual(
      changes(
        () => ({}),
        () => counter(9),
      ),
      [],
    )
    assert.deepEqual(
      changes(
        () => counter(9),
        () => counter(9, { cycles: 2 }),
      ),
      [],
    )
  })

  test('are rarely claimed for identical builds, even with rare events or heavy tails', () => {
    const random = seededRandom(1, 0)
    const noises = [
      () => 100 * (1 + random()),
      () => Math.floor(2 * random()),
      () => 1 / random() ** 2,
    ]
    for (const noise of noises) {
      for (const design of ['interleaved', 'recorded']) {
        const of = () => ({ ...counter(noise()), ...gauge(noise()) })
        const claims = Array.from({ length: 2000 }, () => changes(of, of, { design })).flat()
        assert.ok(claims.length <= 8, `${claims.length} false claims in 2000: ${noise}, ${design}`)
      }
    }
  })
})
