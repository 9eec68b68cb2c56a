import assert from 'node:assert/strict'
import { test } from 'node:test'
import { changesOf } from '../../../../analysis/compare/judgement/rows.ts'
import { compareSides } from '../../../../analysis/compare/metrics/compare-sides.ts'

test('a secondary change that is the same in every block is established despite a large drift', () => {
  const side = (factor: number) => ({
    label: '',
    runs: [1, 2, 3, 4, 5, 6].map((block) => ({ block, values: { a: factor * 2 ** block } })),
  })
  const options = { margin: 0.05, primary: [], normalizeBy: 'none', design: 'interleaved', seed: 1 }
  const changes = changesOf(compareSides(side(1), side(1.2), options, {}))
  assert.deepEqual(
    changes?.map(({ name, verdict }) => [name, verdict]),
    [['a', 'regression']],
  )
})
