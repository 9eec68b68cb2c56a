import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isSharp } from '../../../analysis/statistics/ramp.ts'

for (const [name, levelAt, expected] of [
  ['a step', (at: number) => (at < 30 ? 0 : 10), true],
  ['a step during a ramp', (at: number) => at + (at < 30 ? 0 : 10), true],
  ['a straight ramp', (at: number) => at / 7, false],
  ['a late ramp', (at: number) => Math.max(22, at) / 3, false],
  ['a ramp between two levels', (at: number) => Math.min(35, Math.max(25, at)), false],
] as const) {
  test(`${name} is ${expected ? 'sharp' : 'not sharp'}, with and without noise`, () => {
    for (const noise of [0, 1]) {
      const values = Array.from({ length: 45 }, (_, at) => levelAt(at) + noise * Math.sin(at * at))
      assert.equal(isSharp([values.slice(0, 30), values.slice(30)], 0), expected)
    }
  })
}
