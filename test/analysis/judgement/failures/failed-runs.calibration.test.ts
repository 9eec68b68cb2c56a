import assert from 'node:assert/strict'
import { test } from 'node:test'
import { blamedSide } from '../../../../analysis/judgement/failures/failed-runs.ts'
import { seededRandom } from '../../../../analysis/statistics/seeded-random.ts'

const of = (failed: number, runs: number) => ({ failed, runs, exited: 0 })

/** The share of measurements of 30 blocks that blame the candidate. A failed run is repeated once. */
function blamedShare(chances: Record<string, number>, isDuet: boolean): number {
  const random = seededRandom(7)
  const measure = () => {
    const counts = { base: of(0, 0), candidate: of(0, 0) }
    const attempt = (sides: string[]) =>
      sides.filter((side) => {
        counts[side].runs++
        return random() < chances[side] && ++counts[side].failed
      })
    for (let block = 0; block < 30; block++) {
      const failed = attempt(['base', 'candidate'])
      attempt(isDuet && failed.length > 0 ? ['base', 'candidate'] : failed)
      if (blamedSide(counts) === 'candidate') return true
    }
    return false
  }
  return Array.from({ length: 1000 }, measure).filter(Boolean).length / 1000
}

test('members that exit equally often on both sides are called a regression in at most 2.5 % of measurements', () => {
  for (const isDuet of [true, false]) {
    for (const chance of [0.05, 0.1, 0.2, 0.5]) {
      const share = blamedShare({ base: chance, candidate: chance }, isDuet)
      assert.ok(share <= 0.025, `${chance}: ${share}`)
    }
    assert.ok(blamedShare({ base: 0, candidate: 0.3 }, isDuet) > 0.95)
  }
})
