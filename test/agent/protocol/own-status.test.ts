import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { B, Bench, SELF } from '../../support/bench.ts'
import { drain, piggybacked, update } from '../../support/protocol-steps.ts'

/** An agent at incarnation 1 with no queued updates. */
function agent(): Bench {
  const bench = new Bench({}, [B])
  bench.hear(update(SELF, 'alive', 0))
  bench.feed({ kind: 'set-metadata', metadata: 'm' })
  drain(bench, B)
  return bench
}

describe('an update about the agent itself', () => {
  for (const [status, claimed, expected] of [
    ['suspect', 1, { incarnation: 2, refutations: 1, queued: 1, refused: 0 }],
    ['dead', 101, { incarnation: 102, refutations: 1, queued: 1, refused: 0 }],
    ['dead', 102, { incarnation: 1, refutations: 0, queued: 0, refused: 1 }],
    ['alive', 5, { incarnation: 6, refutations: 0, queued: 1, refused: 0 }],
    ['alive', 1, { incarnation: 1, refutations: 0, queued: 0, refused: 0 }],
    ['alive', 0, { incarnation: 1, refutations: 0, queued: 0, refused: 0 }],
    ['suspect', 0, { incarnation: 1, refutations: 0, queued: 1, refused: 0 }],
  ] as const) {
    test(`"${status}" at incarnation ${claimed} results in ${JSON.stringify(expected)}`, () => {
      const bench = agent()
      bench.hear(update(SELF, status, claimed))
      const { incarnation, localHealth, newsQueued: queued } = bench.swim.totals()
      const refutations = bench.swim.counters.selfRefutations
      const refused = bench.swim.refused.incarnations
      assert.deepEqual({ incarnation, refutations, queued, refused }, expected)
      assert.equal(localHealth, expected.refutations)
    })
  }

  test('does not restart the retransmissions of a refutation that is still queued', () => {
    const bench = agent()
    bench.hear(update(SELF, 'suspect', 1))
    for (let sent = 0; sent < 5; sent++) piggybacked(bench, B)
    bench.hear(update(SELF, 'suspect', 1))
    assert.deepEqual([piggybacked(bench, B).length, piggybacked(bench, B).length], [1, 0])
  })

  test('is not counted as refused if it is merely very old', () => {
    const bench = agent()
    for (const incarnation of [100, 200]) bench.hear(update(SELF, 'suspect', incarnation))
    bench.hear(update(SELF, 'suspect', 0))
    assert.equal(bench.swim.refused.incarnations, 0)
  })
})
