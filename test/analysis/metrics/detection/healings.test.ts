import assert from 'node:assert/strict'
import { test } from 'node:test'
import { healingsOf } from '../../../../analysis/metrics/detection/healings.ts'
import { faultOf } from '../../../support/fault-of.ts'

const over = (endedAtS: number, agreedAtS: number | null) => ({
  ...faultOf('cut', 'a', 1, endedAtS),
  agreedAtS,
})

test('faults before the same convergence are one recovery, timed from the end of the last', () => {
  const { agreedAfterS, never } = healingsOf([over(5, 8), over(6, 8), over(20, 24)]) ?? {}
  assert.deepEqual([agreedAfterS?.count, agreedAfterS?.mean, never], [2, 3, 0])
})

test('faults without reconvergence are counted, and faults that never ended are ignored', () => {
  assert.equal(healingsOf([over(5, null), faultOf('crash', 'a', 9)])?.never, 1)
  assert.equal(healingsOf([faultOf('crash', 'a', 9)]), undefined)
})
