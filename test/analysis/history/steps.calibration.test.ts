import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seededRandom } from '../../../agent/runtime/random.ts'
import { isAbrupt } from '../../../analysis/history/overall.ts'
import { curvedHistory } from '../../support/sample-history.ts'

const straight = (x: number): number => 100 + 50 * x
const late = (x: number): number => Math.max(100, 25 + 125 * x)
const stepOf = (ratio: number) => (x: number) => (x > 0.5 ? ratio : 1)

for (const [name, levelAt, count, noise, least, most] of [
  ['a straight ramp', straight, 60, 0.1, 0, 10],
  ['a late ramp', late, 60, 0.05, 0, 10],
  ['a short late ramp', late, 24, 0.03, 0, 10],
  ['a step of twice the noise', stepOf(1.1), 60, 0.05, 120, 200],
  ['a step of three times the noise', stepOf(1.16), 60, 0.05, 180, 200],
  ['a step of six times the noise', stepOf(1.35), 30, 0.05, 196, 200],
  ['a step during a ramp', (x: number) => straight(x) * stepOf(1.3)(x), 60, 0.03, 190, 200],
] as const) {
  test(`a commit is named in ${least} to ${most} of 200 histories with ${name}`, (t) => {
    const random = seededRandom(2, count)
    const histories = Array.from({ length: 200 }, () =>
      curvedHistory(levelAt, { count, noise, random }),
    )
    const named = histories.filter(({ series }) => series[0]?.steps.some(isAbrupt)).length
    t.diagnostic(`${named} named`)
    assert.ok(named >= least && named <= most, `${named}`)
  })
}
