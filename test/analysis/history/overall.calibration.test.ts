import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seededRandom } from '../../../agent/runtime/random.ts'
import { curvedHistory } from '../../support/sample-history.ts'

/** How many of 200 histories have a relevant overall change. */
function alarms(levelAt, count, noise) {
  const random = seededRandom(1, count)
  const histories = Array.from({ length: 200 }, () =>
    curvedHistory(levelAt, { count, noise, random }),
  )
  return histories.filter(({ series }) => series[0].overall.isRelevant).length
}

for (const [count, noise] of [
  [20, 0.1],
  [60, 0.3],
  [120, 0.1],
]) {
  test(`at most 5 % of flat histories of ${count} runs have changed`, () => {
    assert.ok(alarms(() => 100, count, noise) <= 10)
  })
}

test('a steady rise by half is found in 95 % of histories with 10 % of noise', () => {
  assert.ok(alarms((progress) => 100 + 50 * progress, 40, 0.1) >= 190)
})
