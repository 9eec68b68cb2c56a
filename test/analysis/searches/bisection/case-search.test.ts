import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seededRandom } from '../../../../agent/index.ts'
import {
  decideCaseCommit,
  decideCaseEnds,
} from '../../../../analysis/searches/bisection/case-search.ts'
import { type Look, planLooks } from '../../../../analysis/searches/bisection/decide.ts'

const LOOKS = planLooks(8, [8, 16, 32]) as [Look, Look, Look]
const [FIRST, , LAST] = LOOKS
const runs = (failed: number, runs: number, exited = 0) => ({
  runs,
  failed,
  exited,
  observed: null,
})

test('the ends differ only if their failure rates do, in either direction', () => {
  const verdict = (good: number, bad: number, look: Look) =>
    decideCaseEnds(
      { good: runs(good, look.blocks), bad: runs(bad, look.blocks) },
      look,
      look === LAST,
    ).verdict
  assert.deepEqual(
    [
      verdict(0, 8, FIRST),
      verdict(8, 0, FIRST),
      verdict(0, 3, FIRST),
      verdict(0, 0, FIRST),
      verdict(8, 8, FIRST),
    ],
    ['bad', 'bad', 'undecided', 'undecided', 'good'],
  )
  assert.deepEqual(
    [verdict(0, 10, LAST), verdict(0, 2, LAST), verdict(0, 0, LAST), verdict(9, 12, LAST)],
    ['bad', 'undecided', 'good', 'undecided'],
  )
  assert.equal(
    decideCaseEnds({ good: runs(0, 1), bad: runs(0, 32) }, LAST, true).verdict,
    'undecided',
  )
})

test('the confidence is that of the exact test, corrected for the looks', () => {
  const { confidence } = decideCaseEnds({ good: runs(0, 8), bad: runs(8, 8) }, FIRST, false)
  // There are 12,870 ways to choose 8 of 16 runs, and the first look has a seventh of the error budget.
  assert.ok(Math.abs((confidence ?? 0) - (1 - (2 * 7) / 12_870)) < 1e-9)
})

test('a commit gets the name of the end that it is like', () => {
  const breaks = { good: runs(0, 8), bad: runs(8, 8) }
  const fixes = { good: runs(8, 8), bad: runs(0, 8) }
  const verdicts = (ends: typeof breaks) =>
    [runs(0, 8), runs(8, 8), runs(1, 8), runs(8, 8, 8)].map(
      (commit) => decideCaseCommit(commit, ends, FIRST, false).verdict,
    )
  assert.deepEqual(verdicts(breaks), ['good', 'bad', 'undecided', 'skipped'])
  assert.deepEqual(verdicts(fixes), ['bad', 'good', 'undecided', 'skipped'])
  assert.equal(
    decideCaseCommit(runs(8, 8, 8), { ...breaks, bad: runs(8, 8, 8) }, FIRST, false).verdict,
    'bad',
  )
})

test('a commit that fails as rarely as BAD is almost never called good', () => {
  const random = seededRandom(1, 0)
  for (const rate of [0.2, 0.4, 0.7]) {
    const verdicts = Array.from({ length: 500 }, () => {
      const [commit, bad] = [0, 1].map(() => Array.from({ length: 32 }, () => random() < rate))
      const count = (failures: boolean[] = [], n: number) =>
        runs(failures.slice(0, n).filter(Boolean).length, n)
      return LOOKS.map(
        (look) =>
          decideCaseCommit(
            count(commit, look.blocks),
            { good: runs(0, look.blocks), bad: count(bad, look.blocks) },
            look,
            look === LAST,
          ).verdict,
      ).find((verdict) => verdict !== 'undecided')
    })
    assert.ok(verdicts.filter((one) => one === 'good').length <= 5, `at ${rate}`)
    if (rate >= 0.4) assert.ok(verdicts.filter((one) => one === 'bad').length >= 480, `at ${rate}`)
  }
})
