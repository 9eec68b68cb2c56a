import assert from 'node:assert/strict'
import { test } from 'node:test'
import { attribute } from '../../../../analysis/judgement/failures/attribute.ts'
import { fisherP } from '../../../../analysis/statistics/fisher.ts'
import { seededRandom } from '../../../../analysis/statistics/seeded-random.ts'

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

/** The share of measurements that blame the candidate, if they ask after every pair of runs and never give up early. */
function blamedShare(candidateRate, baseRate, runs, tries) {
  const random = seededRandom(7)
  const isBlamed = () => {
    const [candidate, base] = [of(0, 0), of(0, 0)]
    while (base.runs < runs) {
      candidate.failed += Number(random() < candidateRate)
      base.failed += Number(random() < baseRate)
      candidate.runs = ++base.runs
      if (attribute({ candidate, base, runsMax: 0 }).status === 'new') return true
    }
    return false
  }
  return Array.from({ length: tries }, isBlamed).filter(Boolean).length / tries
}

test('a commit that changes nothing is blamed for a flaky failure in under 2 % of measurements', () => {
  for (const rate of [0.02, 0.1, 0.2, 0.35, 0.5, 0.8]) {
    const share = blamedShare(rate, rate, 48, 1500)
    assert.ok(share < 0.02, `${rate}: ${share}`)
  }
})

test('a new failure is blamed, also if the base has it now and then', () => {
  assert.ok(blamedShare(0.2, 0, 48, 200) > 0.9)
  assert.ok(blamedShare(0.9, 0.1, 24, 200) > 0.99)
})
