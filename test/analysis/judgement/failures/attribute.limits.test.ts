import assert from 'node:assert/strict'
import { test } from 'node:test'
import { attribute } from '../../../../analysis/judgement/failures/attribute.ts'

// The columns are the failed and all runs of the candidate and of the base, further inputs, and the answer.
for (const [candidate, base, more, ...expected] of [
  [[3, 3], [0, 5], {}, 'undecided', 1, true],
  [[3, 3], [0, 6], {}, 'new', 0, false],
  [[2, 2], [0, 30], {}, 'new', 0, false],
  [[1, 1], [0, 100], {}, 'undecided', 3, true],
  [[7, 7], [1, 7], {}, 'undecided', 1, true],
  [[8, 8], [1, 8], {}, 'new', 0, false],
  [[8, 8], [1, 8], { rank: 3 }, 'undecided', 1, true],
  [[6, 6], [1, 6], { isRelative: true }, 'undecided', 2, false],
  [[5, 5], [1, 5], {}, 'known', 4, false],
  [[1, 11], [0, 11], {}, 'undecided', 1, true],
  [[1, 12], [0, 12], {}, 'undecided', 0, false],
  [[2, 12], [0, 12], {}, 'undecided', 12, true],
  [[2, 5], [2, 5], {}, 'known', 1, false],
  [[2, 5], [2, 5], { runsMax: 5 }, 'known', 0, false],
  [[0, 4], [4, 4], {}, 'fixed', 0, false],
  [[0, 4], [4, 4], { seenElsewhere: { candidate: true } }, 'known', 2, false],
  [[4, 4], [0, 4], { seenElsewhere: { base: true } }, 'known', 2, false],
  [[4, 4], [0, 4], { seenElsewhere: { candidate: true } }, 'new', 0, false],
  [[1, 7], [7, 7], {}, 'known', 0, false],
  [[1, 8], [8, 8], {}, 'fixed', 0, false],
]) {
  test(`${candidate.join('/')} against ${base.join('/')} with ${JSON.stringify(more)} is ${expected[0]}`, () => {
    const of = ([failed, runs]) => ({ failed, runs })
    const { status, runsNeeded, isSuspicious } = attribute({
      candidate: of(candidate),
      base: of(base),
      ...more,
    })
    assert.deepEqual([status, runsNeeded, isSuspicious], expected)
  })
}
