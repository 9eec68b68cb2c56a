import assert from 'node:assert/strict'
import { test } from 'node:test'
import { decideByFailures } from '../../../../analysis/searches/bisection/failure-search.ts'

const count = (failed: number, runs: number, name = 'exit') => ({
  failed,
  runs,
  exited: name === 'exit' ? failed : 0,
  example: { name },
})

for (const [name, commit, bad, isLastLook, verdict, confidence] of [
  ['fails as BAD does', count(4, 4), count(4, 4), false, 'bad', 69 / 70],
  ['fails in another way', count(4, 4, 'convergence'), count(4, 4), false, 'skipped', null],
  ['has four runs without a failure', count(0, 4), count(4, 4), true, 'undecided', null],
  ['has five runs without a failure', count(0, 5), count(4, 4), false, 'good', 125 / 126],
  ['failed once, before the last look', count(1, 20), count(4, 4), false, 'undecided', null],
  ['failed once, at the last look', count(1, 20), count(4, 4), true, 'good', 1 - 5 / 10_626],
  ['fails half as often as BAD', count(20, 40), count(40, 40), true, 'undecided', null],
] as const) {
  test(`a commit that ${name} is ${verdict}`, () => {
    const decision = decideByFailures(
      { base: count(0, 4), candidate: commit } as never,
      bad as never,
      isLastLook,
    )
    assert.deepEqual(
      [decision.verdict, decision.confidence?.toFixed(6)],
      [verdict, confidence?.toFixed(6)],
    )
  })
}
