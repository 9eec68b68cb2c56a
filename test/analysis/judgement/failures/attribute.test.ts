import assert from 'node:assert/strict'
import { test } from 'node:test'
import { attribute } from '../../../../analysis/judgement/failures/attribute.ts'
import { fisherP } from '../../../../analysis/statistics/fisher.ts'

const of = (failed, runs) => ({ failed, runs })

test("Fisher's test gives the exact values for the lady tasting tea", () => {
  const ps = [4, 3, 0].map((right) => fisherP(of(right, 4), of(4 - right, 4)) * 70)
  assert.deepEqual(
    ps.map((p) => Number(p.toFixed(6))),
    [1, 17, 70],
  )
})

// The columns are the candidate, the base, further inputs, the status, the runs needed, and whether it is suspicious.
for (const [candidate, base, more, ...expected] of [
  [of(0, 1), of(0, 1), {}, 'absent', 0, false],
  [of(1, 1), of(0, 1), {}, 'undecided', 3, true],
  [of(3, 3), of(0, 3), {}, 'undecided', 1, true],
  [of(4, 4), of(0, 4), {}, 'new', 0, false],
  [of(4, 4), of(0, 4), { rank: 2 }, 'undecided', 1, true],
  [of(5, 5), of(0, 5), { rank: 3 }, 'new', 0, false],
  [of(5, 5), of(0, 5), { rank: 4 }, 'undecided', 1, true],
  [of(5, 5), of(0, 5), { seenElsewhere: { base: true } }, 'undecided', 1, true],
  [of(6, 6), of(0, 6), { seenElsewhere: { base: true } }, 'new', 0, false],
  [of(1, 1), of(0, 100), {}, 'undecided', 3, true],
  [of(6, 30), of(0, 30), {}, 'new', 0, false],
  [of(5, 30), of(0, 30), {}, 'undecided', 0, true],
  [of(5, 30), of(0, 30), { runsMax: 100 }, 'undecided', 3, true],
  [of(5, 30), of(0, 30), { isRelative: true }, 'undecided', 0, false],
  [of(1, 12), of(0, 12), {}, 'undecided', 0, false],
  [of(0, 4), of(0, 4), { seenElsewhere: { candidate: true } }, 'undecided', 8, false],
  [of(1, 1), of(1, 1), {}, 'known', 5, false],
  [of(1, 1), of(1, 1), { isRelative: true }, 'known', 0, false],
  [of(6, 6), of(6, 6), {}, 'known', 0, false],
  [of(6, 6), of(5, 6), {}, 'known', 18, false],
  [of(6, 6), of(1, 6), {}, 'undecided', 2, true],
  [of(8, 8), of(1, 8), {}, 'new', 0, false],
  [of(0, 1), of(1, 1), {}, 'absent', 3, false],
  [of(0, 4), of(4, 4), {}, 'fixed', 0, false],
  [of(0, 6), of(1, 6), {}, 'absent', 0, false],
  [of(6, 6), of(0, 0), {}, 'undecided', 4, true],
]) {
  const counts = `${candidate.failed}/${candidate.runs} against ${base.failed}/${base.runs}`
  test(`${counts} with ${JSON.stringify(more)} is ${expected[0]}`, () => {
    const { status, runsNeeded, isSuspicious } = attribute({ candidate, base, ...more })
    assert.deepEqual([status, runsNeeded, isSuspicious], expected)
  })
}
