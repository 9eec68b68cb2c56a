import assert from 'node:assert/strict'
import { test } from 'node:test'
import { conclude, locationOf } from '../../../analysis/bisect/conclude.ts'

/** Each letter is a commit after GOOD: `x` crashes, `.` does not, `?` only probably does not, and `!` does not build. Returns the culprit and the commits measured. */
function bisect(history, hasStack, reverts = undefined) {
  const commits = [...history].map((_, index) => ({ sha: `${index}`, subject: '' }))
  const sought = [{ kind: 'exit', signature: 'exited: SIGSEGV', hasStack }]
  const search = { commits, steps: [], sought, reverts, case: { good: { runs: 8, failed: 0 } } }
  for (let sha = commits.at(-1).sha; sha !== undefined; sha = locationOf(search).next) {
    const fails = history[sha] === 'x'
    const caseRuns = { runs: 8, failed: fails ? 8 : 0 }
    const verdict = history[sha] === '!' ? 'skipped' : fails ? 'bad' : 'good'
    search.steps.push({ sha, verdict, caseRuns, confidence: history[sha] === '?' ? 0.99 : 0.9999 })
  }
  return [Number(conclude(search).culprit?.sha), search.steps.length]
}

test('a crash without a stack is followed past an earlier one that was fixed', () => {
  assert.equal(bisect('xxxx.x', false)[0], 5)
  assert.equal(bisect('..xxxxxxxxxxxxxxx......xxxxxxx', false)[0], 23)
})

test('that takes at most seven more commits, and none if the crash has a stack', () => {
  for (let culprit = 0; culprit < 40; culprit++) {
    const history = '.'.repeat(culprit).padEnd(40, 'x')
    const [[withStack, usual], [without, steps]] = [true, false].map((one) => bisect(history, one))
    assert.deepEqual([withStack, without], [culprit, culprit])
    assert.ok(usual <= 7 && steps <= usual + 7, `${usual} and ${steps}`)
  }
})

test('a bug that was added, reverted and added again is blamed on the commit that BAD has it from', () => {
  for (let length = 3; length <= 14; length++)
    for (let added = 0; added < length; added++)
      for (let reverted = added + 1; reverted < length; reverted++)
        for (let again = reverted + 1; again < length; again++) {
          const history = '.'
            .repeat(added)
            .padEnd(reverted, 'x')
            .padEnd(again, '.')
            .padEnd(length, 'x')
          assert.equal(bisect(history, true, { [added]: [`${reverted}`] })[0], again, history)
          // Without a hint from the diffs, it is found if BAD's parent or a third of the later commits is good.
          const isEvident =
            again === length - 1 || again - reverted >= Math.max(2, (length - added) / 3)
          if (isEvident) assert.equal(bisect(history, true, {})[0], again, history)
        }
})

test('confirming a culprit takes at most four more commits, and does not change it', () => {
  for (let culprit = 0; culprit < 40; culprit++) {
    const history = '.'.repeat(culprit).padEnd(40, 'x')
    const [[, usual], [found, steps]] = [undefined, {}].map((one) => bisect(history, true, one))
    assert.equal(found, culprit)
    assert.ok(steps <= usual + 4, `${usual} and ${steps}`)
  }
})

test('a neighbour stands in for a revert or a parent of BAD that does not build', () => {
  assert.equal(bisect('..xxxxxxx!..xxxxxxx', true, { 2: ['9'] })[0], 12)
  assert.equal(bisect('..xxxxxxx!!.xxxxxxx', true, { 2: ['9'] })[0], 12)
  // The change came back in one of the last two commits, so the first is not named.
  assert.equal(bisect('..xxxxxxxxxxxxxx.!x', true, {})[0], Number.NaN)
})

test('one doubtful good verdict among bad ones blames nobody', () => {
  assert.equal(bisect('..xxxxxxxxxxxxxx?x', true, {})[0], Number.NaN)
  assert.equal(bisect('..xxxxxxxxxxxxxx.x', true, {})[0], 17)
})
