import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seededRandom } from '../../../../agent/runtime/random.ts'
import { parseSchedule } from '../../../../analysis/check/random/schedule.ts'
import { Shrinker } from '../../../../analysis/check/random/shrink.ts'
import { drawn, leavesWhileCut, REPERTOIRE } from '../../../support/random-schedules.ts'

const hasBug = (schedule) => leavesWhileCut(schedule) && schedule.features.label === 'a'

function shrink(schedule, rate, random) {
  const shrinker = new Shrinker(schedule, REPERTOIRE.features, random)
  let rounds = 0
  for (let attempts = shrinker.propose(12); attempts.length > 0; attempts = shrinker.propose(12)) {
    for (const one of attempts) assert.ok(parseSchedule(JSON.stringify(one.schedule)).ok)
    const failing = attempts.filter((one) => hasBug(one.schedule) && random() < rate)
    shrinker.learn(
      failing,
      attempts.filter((one) => !failing.includes(one)),
      rate,
    )
    assert.ok(++rounds < 40)
  }
  return shrinker.schedule
}

for (const rate of [1, 0.6]) {
  test(`a failure that repeats in ${rate * 100} % of runs keeps only what it needs`, () => {
    const failing = drawn(2000).filter(hasBug)
    assert.ok(failing.length >= 10)
    const shortest = failing.map((one, index) => shrink(one, rate, seededRandom(index, 0)))
    assert.ok(shortest.every(hasBug))
    const minimal = shortest.filter(({ steps, members }) => steps.length === 2 && members === 2)
    assert.ok(minimal.length >= 0.7 * failing.length, `${minimal.length} of ${failing.length}`)
    // A feature without a default cannot be dropped.
    assert.ok(shortest.every(({ features }) => features.reconnectMs === 500))
  })
}
