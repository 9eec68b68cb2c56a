import assert from 'node:assert/strict'
import { test } from 'node:test'
import { attribute } from '../../../../analysis/judgement/failures/attribute.ts'
import { seededRandom } from '../../../../analysis/statistics/seeded-random.ts'

const of = (failed, runs) => ({ failed, runs })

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
